import type { BareCluster } from '@dbcluster/testkit'
import { type Servers, startBare } from '../throughput/clusters.js'
import { idlePercent } from './idle.js'
import type { ManyFleet } from './many-fleet.js'
import type { ManyConfig } from './options.js'
import { type Point, titleOf } from './points.js'
import { progress } from './progress.js'
import { rates, readsOfOne, SPREAD_READS } from './rates.js'

/** Measures the points of `planSweep`. Idle replicas use the processor, so only one side has processes at a time. */
export const sweep = async (fleet: ManyFleet, plan: readonly Point[]): Promise<readonly Point[]> => {
  const bare: BareCluster[] = []
  const prepare = async ({ side, count }: Point): Promise<Servers> => {
    if (side === 'ours') return fleet.awake(count)
    const servers = await fleet.asleep(0)
    await startBare('bare', count - bare.length, bare)
    return { ...servers, bare }
  }
  const points: Point[] = []
  try {
    for (const point of plan) {
      progress(titleOf(point))
      try {
        const figures = await measure(await prepare(point), point, fleet.config)
        await fleet.checkProcesses()
        points.push({ ...figures, ...point })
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

const measure = async (
  servers: Servers,
  { side, metric, count }: Point,
  config: ManyConfig,
): Promise<Pick<Point, 'value' | 'ofOne'>> => {
  const target = side === 'ours' ? 'spread' : 'rqlited-spread'
  if (metric === 'idle') return { value: await idlePercent(servers, target, config) }
  const load = { ...SPREAD_READS, target, workload: metric === 'reads' ? 'key' : 'many' } as const
  const isCompared = side === 'ours' && metric === 'reads' && count === config.awake
  const [value = 0, ofOne] = await rates(servers, isCompared ? [load, await readsOfOne(servers)] : [load], config)
  return { value, ...(ofOne !== undefined && { ofOne }) }
}
