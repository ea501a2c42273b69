import { pendingMove, toldState, wantedReplicas } from '@dbcluster/metadata'
import { isSharedLog, type NodeInfo } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import { chooseVoters } from '../database/placement/prefer-sets.js'
import { refusalOf } from '../database/placement/refusal.js'
import { standingsOf } from '../database/placement/repair-facts.js'
import { type Candidate, candidateOf, crowding } from '../database/placement/spread.js'
import type { Hosting } from '../replica/reconcile-context.js'
import type { Replica } from '../replica/replica.js'

/** Two loads count as equal if they differ by at most this fraction of the higher one. */
export const TOLERANCE = 0.05

type View = Pick<Hosting, 'context' | 'replicas' | 'health'>

/** A replica of this node, and the node that it should move to. */
export interface BalancingMove {
  readonly name: string
  readonly to: string
  /** True if the move spreads the database over more zones or hosts; false if it only balances the load. */
  readonly mends: boolean
}

export interface Target extends Candidate {
  /** Whether the target has so much less load than this node that a replica should move there. */
  readonly isEmptier: boolean
}

/** The fraction of `max_databases` that a node would use with `more` additional replicas. */
export const fillOf = ({ databases, maxDatabases }: NodeInfo, more = 0): number =>
  (databases + more) / Math.max(1, maxDatabases)

/** The nodes that can take a replica from this one. */
export const targetsOf = (context: CoreContext): readonly Target[] => {
  const own = context.table.node(context.self.peerId)?.info.value
  return context.members.flatMap(({ peerId }) => {
    const info = context.table.node(peerId)?.info.value
    if (own === undefined || info === undefined || peerId === context.self.peerId) return []
    const isAlike = info.rqliteMajor === own.rqliteMajor && info.sqliteVersion === own.sqliteVersion
    if (!isAlike || info.balancer === 'off' || refusalOf(context, peerId) !== undefined) return []
    const isEmptier = fillOf(info, 1) <= fillOf(own, -1) && fillOf(info) < fillOf(own) * (1 - TOLERANCE)
    return { ...candidateOf(context, peerId), isEmptier }
  })
}

/** Whether some placements could span more zones or hosts than others. False, for example, if all nodes share a zone and each has its own host. */
export const canSpreadDiffer = (context: CoreContext): boolean => {
  const sites = context.members.map(({ peerId }) => candidateOf(context, peerId))
  const hosts = new Set(sites.map(({ host }) => host)).size
  return new Set(sites.map(({ zone }) => zone)).size > 1 || (hosts > 1 && hosts < sites.length)
}

/** The best move of a replica to one of these targets; undefined if none is an improvement. */
export const moveOf = (
  view: View,
  { saved: { name, clusterId, role } }: Replica,
  targets: readonly Target[],
): BalancingMove | undefined => {
  const { self } = view.context
  const record = view.context.usable(name)
  if (record?.decree.clusterId !== clusterId || role !== undefined || pendingMove(record) !== undefined)
    return undefined
  if (isSharedLog(name)) return undefined
  const marks = Object.keys(record.replicas).map((peerId) => toldState(record, peerId)?.move)
  if (marks.some((move) => move?.to === self.peerId && move.by === 'operator')) return undefined
  const voters = standingsOf(view, record)
  const own = voters.find(({ peerId }) => peerId === self.peerId)
  const isWell = voters.every(
    ({ peerId, condition, caughtUp }) =>
      condition === 'sound' && (caughtUp || toldState(record, peerId)?.status === 'stopped'),
  )
  if (own === undefined || !isWell || voters.length !== wantedReplicas(record)) return undefined
  const staying = voters.filter((voter) => voter !== own)
  const present = crowding(own, staying)
  const better = targets.filter((target) => {
    if (staying.some(({ peerId }) => peerId === target.peerId)) return false
    // The earlier move of this database away from `target`, if there was one.
    const left = toldState(record, target.peerId)?.move
    const gain = present - crowding(target, staying)
    // Undo that move only to span more zones or hosts, and never if an operator ordered it.
    return gain > 0 ? left?.by !== 'operator' : gain === 0 && target.isEmptier && left === undefined
  })
  const [target] = chooseVoters(view.context, { candidates: better, staying })
  return target && { name, to: target.peerId, mends: crowding(target, staying) < present }
}
