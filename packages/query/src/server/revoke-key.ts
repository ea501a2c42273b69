import { manageKeys } from '@dbcluster/admin'
import { DbClusterError, type Operation, type Principal } from '@dbcluster/protocol'
import type { QueryComponents } from './components.js'

/**
 * Revokes an API key. A node that is cut off revokes it too, but the majority would go on accepting the key.
 * @throws DbClusterError `OUTCOME_UNKNOWN` on such a node, and the errors of `manageKeys`
 */
export const revokeKey = async (
  node: QueryComponents,
  principal: Principal,
  operation: Extract<Operation, { op: 'revokeKey' }>,
): ReturnType<typeof manageKeys> => {
  const result = await manageKeys(node, principal, operation)
  const { coordinator, network } = node
  const members = coordinator.roster?.members.map(({ peerId }) => peerId) ?? []
  // A broken link closes no connection.
  const answers = (peerId: string): boolean => {
    const { state, silent } = network.health(peerId)
    return state !== 'unhealthy' && silent !== true
  }
  const reached = 1 + network.connectedPeers().filter((one) => members.includes(one) && answers(one)).length
  if (reached > members.length / 2) return result
  throw new DbClusterError(
    'OUTCOME_UNKNOWN',
    `this node has revoked the API key ${operation.id}, but reaches only ${reached} of the ${members.length} nodes, so others may still accept it`,
    { hint: 'revoke it on another node too. Nodes that are down learn of it when they return' },
  )
}
