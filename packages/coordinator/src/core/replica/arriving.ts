import { type DatabaseRecord, finalName, type ReplicaAssignment, successorName } from '@dbcluster/protocol'
import type { Hosting } from './reconcile-context.js'
import { newReplica, type Replica, vacant } from './replica.js'
import { report } from './report.js'

/**
 * Handles the record of a name that has no replica here. If its decree places a replica here, this node starts it, but only with the ports
 * that it offered for it. So one offer starts one process at most, even after a restart or lost messages.
 */
export const adopt = (hosting: Pick<Hosting, 'context' | 'replicas' | 'leases'>, record: DatabaseRecord): void => {
  const { context, replicas, leases } = hosting
  const { name, decree, established } = record
  const { clusterId } = decree
  if (replicas.get(finalName(name))?.takesName === true) return
  const successor = replicas.get({ name: successorName(name), clusterId })
  if (established && successor !== undefined && successor.phase !== 'removing') {
    // Its directory gets the new name with the next start, so that must come at once.
    if (context.mayStart) succeed(hosting, successor, name)
    return
  }
  const assignment = placedHere(context.self.peerId, record)
  if (assignment === undefined) return
  if (established) {
    // Its cluster has gathered without us: this store is younger than the replica. It counts as dead.
    context.log('error', 'The data of a replica is gone: the replica counts as lost', { database: name })
    return report(context, name, { clusterId, status: 'lost', assignment })
  }
  if (leases.take(name, assignment)) return replicas.begin(newReplica(vacant(record, assignment)))
  const error = 'the ports that this node offered are no longer held'
  report(context, name, { clusterId, status: 'failed', error, assignment })
}

/** What a record places on a node which hosts nothing of that name; undefined where that is nothing, or was dealt with. */
const placedHere = (peerId: string, record: DatabaseRecord): ReplicaAssignment | undefined => {
  const { decree, established, deleted, placement, replicas } = record
  const state = replicas[peerId]?.value
  // After a replacing restore, the state may still be that of the old cluster.
  const own = state?.clusterId === decree.clusterId ? state : undefined
  const placed = (placement?.replicas ?? decree.replicas).find((replica) => replica.peerId === peerId)
  // A newcomer that was lost when this node restarted.
  const assignment = placed ?? (own?.address && { peerId, ...own.address })
  const isReported = own !== undefined && (own.address?.raftId ?? assignment?.raftId) === assignment?.raftId
  // It was started and lost, or refused, before. Waiting for a place does not count.
  const isDone = isReported && (established ? own?.status === 'lost' : own?.status !== 'starting')
  return deleted || isDone ? undefined : assignment
}

/**
 * A successor takes this database's place. It gets the name in one write. After a crash at any point, the host
 * finds its directory under either name.
 */
const succeed = (
  { context, replicas }: Pick<Hosting, 'context' | 'replicas'>,
  { saved, hasPlace }: Replica,
  name: string,
): void => {
  const renamed = { ...saved, name }
  replicas.forget(saved.name)
  context.persist(`replica/${name}`, renamed)
  context.persist(`replica/${saved.name}`, undefined)
  context.emit({ type: 'openGate', name: saved.name, woke: true })
  replicas.begin({ ...newReplica(renamed), phase: 'found', takesName: true, hasPlace })
}
