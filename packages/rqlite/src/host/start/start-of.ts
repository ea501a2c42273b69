import type { ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaStart } from '../../arguments/replica-spec.js'
import { raftStateOf } from '../../process/raft-state.js'
import { beganAsMember } from '../../upgrader.js'
import type { HostedReplicaRequest } from '../replica-host.js'

/** Whether the replica to start is already a member of its Raft cluster. Such a replica must already have a directory. */
export const isOfMember = ({ kind }: ReplicaStart): boolean =>
  kind === 'restart' || kind === 'rejoin' || kind === 'recover'

/**
 * Decides how to start a replica, based on the request and on the replica's directory. A replica that is already a cluster member restarts.
 * An interrupted join runs again. This is safe even if the first attempt has already added the replica to the cluster.
 * @returns undefined if the replica should have Raft state, but has none
 */
export const startOf = async (
  { start, decree, assignment }: HostedReplicaRequest,
  directory: string,
): Promise<ReplicaStart | undefined> => {
  if (start.kind === 'warm' || start.kind === 'bootstrap') return start
  const state = await raftStateOf(directory)
  // Restart if the replica is already a member. An earlier join may have succeeded without the node noticing.
  if (start.kind === 'join') return state === 'member' ? { kind: 'restart' } : start
  if (state === 'member') return start
  if (state === 'absent') return undefined
  const [first] = decree.replicas
  // This replica was a member from its first moment, so its directory is damaged.
  if (first === undefined || beganAsMember(decree, assignment.raftId)) return undefined
  return { kind: 'join', addresses: membersOf(start, assignment.raftId, first) }
}

/** Returns the addresses for retrying a join. Prefers `first`, the first replica of the decree. If `first` has left, uses the other voters. */
const membersOf = (start: ReplicaStart, own: string, first: ReplicaAssignment): readonly string[] => {
  const voters = (start.kind === 'restart' ? start.voters : undefined) ?? []
  const present = voters.find(({ id }) => id === first.raftId)
  const others = voters.filter(({ id }) => id !== own)
  if (present !== undefined || others.length === 0) return [present?.address ?? `${first.host}:${first.raftPort}`]
  return others.map(({ address }) => address)
}
