import { setTimeout as pause } from 'node:timers/promises'
import { watchProcessorTime } from '../processor-time.js'
import type { Servers } from '../throughput/clusters.js'
import { locate } from '../throughput/locate.js'
import type { ManyConfig } from './options.js'
import { progress } from './progress.js'

/** After work, the nodes collect garbage and let leases end. */
const SETTLE_MS = 10_000

/** What all processes use without requests. Uses one long window: a median of short ones would leave out the timers that fire rarely. */
export const idlePercent = async (
  servers: Servers,
  target: 'spread' | 'rqlited-spread',
  { runs, seconds }: Pick<ManyConfig, 'runs' | 'seconds'>,
): Promise<number> => {
  if (target === 'spread') await pause(SETTLE_MS)
  return percentOfCore(servers, target, runs * seconds)
}

/** The share of one core that all processes of a target use in the next seconds. */
export const percentOfCore = async (
  servers: Servers,
  target: 'spread' | 'rqlited-spread',
  seconds: number,
): Promise<number> => {
  const usedSince = watchProcessorTime((await locate(target, servers)).processes)
  const sinceMs = performance.now()
  await pause(seconds * 1_000)
  const [{ node = 0, rqlited = 0 }, elapsedMs] = [usedSince(), performance.now() - sinceMs]
  const percentOf = (usedMs: number): number => (100 * usedMs) / elapsedMs
  progress(`  % of a core: nodes ${percentOf(node).toFixed(1)}, rqlited ${percentOf(rqlited).toFixed(1)}`)
  return percentOf(node + rqlited)
}
