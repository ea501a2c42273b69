import { isBare, type TargetName } from './targets.js'
import type { WorkloadName } from './workloads.js'

/** What one way to the data should reach, beside bare rqlited in the same rounds. */
export type Goal =
  | { readonly kind: 'ratio'; readonly least: number; readonly aim?: number }
  /** Milliseconds that it may add at the median to what {@link ADDED_TO} takes. */
  | { readonly kind: 'added'; readonly mostMs: number }

/** A gateway and the SDK over libp2p add their hop to the HTTP API of a node. */
export const ADDED_TO: TargetName = 'node'

const ratio = (least: number, aim?: number): Goal => ({ kind: 'ratio', least, ...(aim === undefined ? {} : { aim }) })

const SLOW_READS = { 1: ratio(0.65, 0.75), 64: ratio(0.75, 0.9) }
const NODE: Readonly<Partial<Record<WorkloadName, Readonly<Record<number, Goal>>>>> = {
  key: { 1: ratio(0.8), 64: ratio(1, 1.2) },
  scan: SLOW_READS,
  rows: SLOW_READS,
  strong: { 1: ratio(0.6, 0.7), 64: ratio(1.2, 1.4) },
  insert: { 1: ratio(0.65, 0.75), 64: ratio(1.1, 1.25) },
}

/** The goal of a target, if there is one for this load. Followers have none. */
export const goalOf = (target: TargetName, workload: WorkloadName, connections: number): Goal | undefined => {
  const direct = NODE[workload]?.[connections]
  if (isBare(target) || target === 'follower' || direct === undefined) return undefined
  if (target === 'node') return direct
  return connections === 1 ? { kind: 'added', mostMs: 0.5 } : ratio(workload === 'insert' ? 0.9 : 0.5)
}

/** Whether what was measured reaches a goal. */
export const isMet = (goal: Goal, measured: number): boolean =>
  goal.kind === 'ratio' ? measured >= goal.least : measured <= goal.mostMs
