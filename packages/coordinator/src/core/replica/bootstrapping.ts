import type { Decree, ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaStart } from '@dbcluster/rqlite'
import { raftAddress } from '../network/addresses.js'
import { awaitsSeal, hasPlace, peersOf } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'

/*
 * How the replicas of a decree without `byFiles` begin: each takes a place, the first bootstraps a Raft cluster, and the others join it.
 * Only a program that embeds the coordinator creates databases so, because its host may lack `newReplicas`. All other replicas begin in `forming.ts`.
 */

/** How the rqlited of such a replica starts for the first time. */
export const firstStart = ({ replicas }: Decree, own: ReplicaAssignment): ReplicaStart => {
  const [first = own] = replicas
  return first.raftId === own.raftId ? { kind: 'bootstrap' } : { kind: 'join', addresses: [raftAddress(first)] }
}

/** During a creation, tells the other nodes whether this replica is waiting for a place to run. The creation gets more time while it waits. */
export const reportWait = (pass: ReconcileContext): boolean => {
  const { replica, known, context } = pass
  if (known?.established !== false || replica.phase !== 'up') return false
  const own = pass.stateOf(context.self.peerId)
  // A replica that never had to wait reports in only two cases: the others need it to bootstrap the cluster, or another replica is waiting.
  const isAwaited =
    bootstrapperOf(pass) === context.self.peerId || peersOf(pass).some(({ peerId }) => pass.stateOf(peerId)?.waits)
  const isNews = own === undefined ? !replica.hasPlace || isAwaited : replica.hasPlace && own.waits === true
  if (!isNews || pass.reported !== undefined || awaitsSeal(pass)) return false
  pass.report({ status: 'starting', ...(replica.hasPlace ? {} : { waits: true }) })
  return true
}

/** Whether this replica must wait for the replica that bootstraps the new cluster. An rqlited that starts too early fails to join, and gives up. */
export const awaitsBootstrap = (pass: ReconcileContext): boolean => {
  const first = bootstrapperOf(pass)
  if (first === undefined || first === pass.context.self.peerId) return false
  return !hasPlace(pass.stateOf(first), pass.saved.run)
}

/** Returns the node whose replica starts the new Raft cluster. Undefined unless the database is being created. */
const bootstrapperOf = ({ known }: ReconcileContext): string | undefined =>
  known?.established === false ? known.decree.replicas[0]?.peerId : undefined
