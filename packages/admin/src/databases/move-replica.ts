import { DbClusterError, type MoveRequest, type MoveStatus } from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'

type Coordinator = AdminComponents['coordinator']

/**
 * Starts to move one replica to another node. The status of the database shows the move while it is in progress.
 * @throws DbClusterError `NODE_NOT_FOUND`, `INVALID_REQUEST`, `CONFLICT`, `OUTCOME_UNKNOWN`
 */
export const moveReplica = async (
  coordinator: Coordinator,
  name: string,
  request: MoveRequest,
): Promise<MoveStatus> => {
  const to = peerIdOf(coordinator, request.to)
  const from = request.from === undefined ? undefined : peerIdOf(coordinator, request.from)
  const { details } = await coordinator.ask({ kind: 'move', name, to, from })
  return { from: String(details.from), to }
}

/** Converts a node's name to its peer id. If no member has that name, the text is assumed to be a peer id already. */
const peerIdOf = (coordinator: Coordinator, given: string): string => {
  const members = new Set(coordinator.roster?.members.map(({ peerId }) => peerId))
  const named = coordinator.nodes().filter(({ peerId, info }) => members.has(peerId) && info.value.name === given)
  if (named.length <= 1) return named[0]?.peerId ?? given
  throw new DbClusterError('INVALID_REQUEST', `${named.length} nodes have the name ${given}`, {
    hint: `use the peer id of one of them: ${named.map(({ peerId }) => peerId).join(', ')}`,
  })
}
