import type { BareCluster } from '@dbcluster/testkit'
import { type Servers, startBare } from '../throughput/clusters.js'
import { idlePercent } from './idle.js'
import type { ManyFleet } from './many-fleet.js'
import type { ManyConfig } from './options.js'
import { keysOf, METRICS, type Point, SIDES, titleOf } from './points.js'
import { progress } from './progress.js'
import { rates, SPREAD_READS } from './rates.js'

/** The points of the part `beside`. The counts of a side only rise, so each database and bare cluster starts once. */
export const planSweep = ({ parts, beside }: ManyConfig): readonly Point[] => {
  const counts = parts.includes('beside') ? [...new Set(beside)].sort((a, b) => a - b) : []
  return keysOf(SIDES).flatMap((side) =>
    counts.flatMap((count) => keysOf(METRICS).map((metric) => ({ side, metric, count }))),
  )
}

/** Measures the points of `planSweep`. Idle replicas use the processor, so only one side has processes at a time. */
export const sweep = async (fleet: ManyFleet, plan: readonly Point[]): Promise<readonly Point[]> => {
  const bare: BareCluster[] = []
  const prepare = async ({ side, count }: Point): Promise<Servers> => {
    if (side === 'ours') return fleet.awake(count)
    const servers = await fleet.asleep(0)
    await startBare('bare', { count: count - bare.length }, bare)
    return { ...servers, bare }
  }
  const points: Point[] = []
  try {
    for (const point of plan) {
      progress(titleOf(point))
      try {
        const value = await measure(await prepare(point), point, fleet.config)
        await fleet.checkProcesses()
        points.push({ value, ...point })
      } catch (error) {
        const failure = error instanceof Error ? error.message : String(error)
        progress(`failed: ${failure}`)
        points.push({ failure, ...point })
        await fleet.recover()
      }
    }
  } finally {
    await Promise.all(bare.map((cluster) => cluster.stop()))
  }
  return points
}

const measure = async (servers: Servers, { side, metric }: Point, config: ManyConfig): Promise<number> => {
  const target = side === 'ours' ? 'spread' : 'rqlited-spread'
  if (metric === 'idle') return idlePercent(servers, target, config)
  const load = { ...SPREAD_READS, target, workload: metric === 'reads' ? 'key' : 'mix5' } as const
  const [value = 0] = await rates(servers, [load], config)
  return value
}
