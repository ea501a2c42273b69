import { setTimeout as pause } from 'node:timers/promises'
import { processorTimeMs } from '../processor-time.js'
import { locate } from '../throughput/locate.js'
import type { Fleet } from './fleet.js'
import type { Row } from './measure-rows.js'
import { progress } from './progress.js'

/** After work, the nodes collect garbage and let leases end. The measurement begins after the time of so many turns. */
const SETTLE_TURNS = 2

/** What all processes of the nodes use without requests. */
export const idleRow = (fleet: Fleet): Row => ({
  title: `idle processor time with ${fleet.config.awake} awake databases, to that with one`,
  unit: '% of a core',
  target: { max: 2 },
  baseline: () => idlePercent(fleet, 1),
  measure: async (figures) => {
    figures.value = await idlePercent(fleet, fleet.config.awake)
  },
})

/** Uses one long window: a median of short ones would leave out the timers that fire rarely. */
const idlePercent = async (fleet: Fleet, count: number): Promise<number> => {
  const { runs, seconds } = fleet.config
  const servers = await fleet.awake(count)
  await pause(SETTLE_TURNS * seconds * 1_000)
  const first = await locate('spread', servers)
  const before = new Map(
    Object.values(first.processes)
      .flat()
      .map((pid) => [pid, processorTimeMs(pid)]),
  )
  const sinceMs = performance.now()
  await pause(runs * seconds * 1_000)
  const { processes } = await locate('spread', servers)
  const elapsedMs = performance.now() - sinceMs
  const percentOf = (pids: readonly number[] = []): number =>
    (100 * pids.reduce((sum, pid) => sum + Math.max(0, processorTimeMs(pid) - (before.get(pid) ?? 0)), 0)) / elapsedMs
  const [nodes, rqlited] = [percentOf(processes.node), percentOf(processes.rqlited)]
  progress(`  % of a core: nodes ${nodes.toFixed(1)}, rqlited ${rqlited.toFixed(1)}`)
  await fleet.checkProcesses()
  return nodes + rqlited
}
