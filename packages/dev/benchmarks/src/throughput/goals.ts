import type { Cell } from './comparison.js'
import type { TargetName } from './targets.js'
import type { WorkloadName } from './workloads.js'

interface Goal {
  readonly workloads: readonly WorkloadName[]
  readonly targets: readonly TargetName[]
  /** The least ratio, by the number of connections. */
  readonly ratios: Readonly<Record<number, number>>
}

const WRITES = { 1: 0.6, 64: 1.1 }

const GOALS: readonly Goal[] = [
  { workloads: ['key'], targets: ['node', 'node-libsql'], ratios: { 1: 0.8, 64: 1 } },
  { workloads: ['key'], targets: ['follower', 'follower-libsql'], ratios: { 1: 1.2, 64: 1.5 } },
  { workloads: ['insert', 'returning'], targets: ['node', 'follower'], ratios: WRITES },
  // ORMs connect through a libSQL client.
  { workloads: ['orm'], targets: ['node-libsql', 'follower-libsql'], ratios: WRITES },
]

/** The least ratio of requests per second to bare rqlited with the same flags, in the same role. Most cells have none. */
export const goalOf = ({ target, workload, connections }: Cell): number | undefined =>
  GOALS.find(({ workloads, targets }) => workloads.includes(workload) && targets.includes(target))?.ratios[connections]
