import type { ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaStart } from '../../arguments/replica-spec.js'
import { raftStateOf } from '../../process/raft-state.js'
import type { HostedReplicaRequest } from '../replica-host.js'

/** Whether this start is one of a member, which has a directory to come back with. */
export const isOfMember = ({ kind }: ReplicaStart): boolean =>
  kind === 'restart' || kind === 'rejoin' || kind === 'recover'

/**
 * How a replica really is to start. A member restarts. One whose first start was cut short, though its cluster may
 * already count it in, repeats that start: rqlited takes a repeated one for done.
 * @returns undefined when it should have Raft state and has none
 */
export const startOf = async (
  { start, decree, assignment }: HostedReplicaRequest,
  directory: string,
): Promise<ReplicaStart | undefined> => {
  if (start.kind === 'warm' || (start.kind === 'bootstrap' && decree.seed === undefined)) return start
  const state = await raftStateOf(directory)
  // A replica that begins from a file is a member as soon as that is loaded.
  if (start.kind === 'bootstrap') return state === 'member' ? { kind: 'restart' } : start
  // Its first start as a member got further than its node heard.
  if (start.kind === 'join') return state === 'member' ? { kind: 'restart' } : start
  if (state === 'member') return start
  if (state === 'absent') return undefined
  const [first] = decree.replicas
  if (first === undefined || first.raftId === assignment.raftId) return { kind: 'bootstrap' }
  return { kind: 'join', addresses: membersOf(start, assignment.raftId, first) }
}

/** The join addresses of a replica whose first start was cut short: the first replica of the database, or else its present ones. */
const membersOf = (start: ReplicaStart, own: string, first: ReplicaAssignment): readonly string[] => {
  const voters = (start.kind === 'restart' ? start.voters : undefined) ?? []
  const present = voters.find(({ id }) => id === first.raftId)
  const others = voters.filter(({ id }) => id !== own)
  if (present !== undefined || others.length === 0) return [present?.address ?? `${first.host}:${first.raftPort}`]
  return others.map(({ address }) => address)
}
