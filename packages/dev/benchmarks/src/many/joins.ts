import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { rates, readsOfOne, SPREAD_READS } from './rates.js'

/** Reads that go to reader processes, unlike those by key. */
export const joinsRow = (fleet: ManyFleet): Row => ({
  title: `joins over ${fleet.config.awake} awake databases, to joins of one`,
  unit: 'reads/s',
  target: { min: 0.7 },
  measure: async (figures) => {
    const servers = await fleet.awake(fleet.config.awake)
    const loads = [SPREAD_READS, await readsOfOne(servers)].map((load) => ({ ...load, workload: 'join' }) as const)
    const [value, base] = await rates(servers, loads, fleet.config)
    Object.assign(figures, { value, base })
  },
})
