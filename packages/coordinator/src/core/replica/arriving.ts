import { type DatabaseRecord, finalName, type ReplicaAssignment, successorName } from '@dbcluster/protocol'
import { isBootstrapped } from '../upgrader.js'
import { formingReplica } from './forming.js'
import type { Hosting } from './reconcile-context.js'
import { newReplica, type Replica } from './replica.js'
import { report } from './report.js'

/**
 * Handles the record of a name that has no replica here. If its decree places a replica here, this node makes it, but only while its
 * offer stands. So one offer gives one replica at most, even after a restart or lost messages.
 */
export const adopt = (hosting: Pick<Hosting, 'context' | 'replicas' | 'leases'>, record: DatabaseRecord): void => {
  const { context, replicas, leases } = hosting
  const { name, decree, established } = record
  const { clusterId } = decree
  if (replicas.get(finalName(name))?.takesName === true) return
  const successor = replicas.get({ name: successorName(name), clusterId })
  if (established && successor !== undefined && successor.phase !== 'removing') {
    // Rename the replica only if the host may rename its directory at once.
    if (context.mayStart) succeed(hosting, successor, name)
    return
  }
  const assignment = placedHere(context.self.peerId, record)
  if (assignment === undefined) return
  if (established) {
    // The cluster is established, but this node's store does not know the replica. So the store was lost, and the replica counts as dead.
    context.log('error', 'The data of a replica is gone: the replica counts as lost', { database: name })
    return report(context, name, { clusterId, status: 'lost', assignment })
  }
  if (!isBootstrapped(decree) && leases.take(name, assignment))
    return replicas.begin(formingReplica(record, assignment))
  const error = 'the ports that this node offered are no longer held'
  report(context, name, { clusterId, status: 'failed', error, assignment })
}

/** The replica that the record assigns to this node; undefined if there is none, or if this node has already reported its outcome. */
const placedHere = (peerId: string, record: DatabaseRecord): ReplicaAssignment | undefined => {
  const { decree, established, deleted, placement, replicas } = record
  const state = replicas[peerId]?.value
  // After a replacing restore, the state may still be that of the old cluster.
  const own = state?.clusterId === decree.clusterId ? state : undefined
  const placed = (placement?.replicas ?? decree.replicas).find((replica) => replica.peerId === peerId)
  // A reported address that is not in the placement belongs to a newcomer that was lost when this node restarted.
  const assignment = placed ?? (own?.address && { peerId, ...own.address })
  const isReported = own !== undefined && (own.address?.raftId ?? assignment?.raftId) === assignment?.raftId
  // This node has already reported an outcome for the replica. A replica that only waited for a place has none yet.
  const isDone = isReported && (established ? own?.status === 'lost' : own?.status !== 'starting')
  return deleted || isDone ? undefined : assignment
}

/**
 * Renames a successor to the database that it replaces, in one write to the store. After a crash at any point, the host finds the
 * directory under either name.
 */
const succeed = (
  { context, replicas }: Pick<Hosting, 'context' | 'replicas'>,
  { saved, hasPlace, turnSinceMs }: Replica,
  name: string,
): void => {
  const renamed = { ...saved, name, ...(saved.run === 0 && { takesName: true as const }) }
  replicas.forget(saved.name)
  context.persist(`replica/${name}`, renamed)
  context.persist(`replica/${saved.name}`, undefined)
  context.emit({ type: 'openGate', name: saved.name, woke: true })
  replicas.begin({ ...newReplica(renamed), phase: 'found', takesName: true, hasPlace, turnSinceMs })
}
