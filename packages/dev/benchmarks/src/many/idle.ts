import { setTimeout as pause } from 'node:timers/promises'
import { processorTimeMs } from '../processor-time.js'
import type { Servers } from '../throughput/clusters.js'
import { locate } from '../throughput/locate.js'
import type { ManyConfig } from './options.js'
import { progress } from './progress.js'

/** After work, the nodes collect garbage and let leases end. The measurement begins after the time of so many turns. */
const SETTLE_TURNS = 2

/** What all processes use without requests. Uses one long window: a median of short ones would leave out the timers that fire rarely. */
export const idlePercent = async (
  servers: Servers,
  target: 'spread' | 'rqlited-spread',
  { runs, seconds }: ManyConfig,
): Promise<number> => {
  if (target === 'spread') await pause(SETTLE_TURNS * seconds * 1_000)
  const first = await locate(target, servers)
  const before = new Map(
    Object.values(first.processes)
      .flat()
      .map((pid) => [pid, processorTimeMs(pid)]),
  )
  const sinceMs = performance.now()
  await pause(runs * seconds * 1_000)
  const { processes } = await locate(target, servers)
  const elapsedMs = performance.now() - sinceMs
  const percentOf = (pids: readonly number[] = []): number =>
    (100 * pids.reduce((sum, pid) => sum + Math.max(0, processorTimeMs(pid) - (before.get(pid) ?? 0)), 0)) / elapsedMs
  const [nodes, rqlited] = [percentOf(processes.node), percentOf(processes.rqlited)]
  progress(`  % of a core: nodes ${nodes.toFixed(1)}, rqlited ${rqlited.toFixed(1)}`)
  return nodes + rqlited
}
