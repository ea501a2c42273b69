import type { Fleet } from './fleet.js'
import type { Row } from './measure-rows.js'
import { rates, SPREAD_READS, withBare } from './rates.js'

const OURS = { ...SPREAD_READS, workload: 'many' } as const
const BARE = { ...OURS, target: 'rqlited-spread' } as const
/** From this count on, the idle cost of bare clusters is so high that ours must be faster. */
const AHEAD_FROM = 60

/** Reads and a few inserts. Idle replicas use the processor, so only one side has processes at a time. */
export const mixedRow = (fleet: Fleet, count: number): Row => ({
  title: `5 % inserts over ${count} databases, to as many bare clusters`,
  unit: 'requests/s',
  target: { min: count < AHEAD_FROM ? 1 : 1.5 },
  measure: async (figures) => {
    figures.value = (await rates(await fleet.awake(count), [OURS], fleet.config))[0]
    figures.base = (await withBare(await fleet.asleep(count), (servers) => rates(servers, [BARE], fleet.config)))[0]
  },
})
