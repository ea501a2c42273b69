import { DbClusterError, type MoveRequest, type MoveStatus } from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'

type Coordinator = AdminComponents['coordinator']

/**
 * Begins to move one replica. The status of the database shows the move until it is over.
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

/** The member with this name. Any other text counts as a peer id. */
const peerIdOf = (coordinator: Coordinator, given: string): string => {
  const members = new Set(coordinator.roster?.members.map(({ peerId }) => peerId))
  const named = coordinator.nodes().filter(({ peerId, info }) => members.has(peerId) && info.value.name === given)
  if (named.length <= 1) return named[0]?.peerId ?? given
  throw new DbClusterError('INVALID_REQUEST', `${named.length} nodes have the name ${given}`, {
    hint: `use the peer id of one of them: ${named.map(({ peerId }) => peerId).join(', ')}`,
  })
}
