import { DbClusterError, OLDEST_LEVEL, type OperationName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { QueryNode } from './components.js'

/** With these operations, an operator finds the members that hold the level back, and removes the dead ones. */
const WHILE_DORMANT: ReadonlySet<OperationName> = new Set([
  'networkStatus',
  'overview',
  'whoami',
  'forgetNode',
  'recoverNetwork',
])

/** Whether the network is too old for this release, or this node has not learnt its level. */
export const isDormant = ({ coordinator }: Pick<QueryNode, 'coordinator'>): boolean => coordinator.level < OLDEST_LEVEL

/**
 * Refuses requests while the node is dormant. Code after this check may rely on all features of `OLDEST_LEVEL`.
 * @throws DbClusterError `NOT_ADMITTED` to a client, `NOT_REPLICA` to a node. Clients and nodes of every release then try another node
 */
export const refuseIfDormant = (node: Pick<QueryNode, 'coordinator'>, { request, hops }: RequestContext): void => {
  if (!isDormant(node) || WHILE_DORMANT.has(request.operation.op)) return
  if (hops === 0) return node.coordinator.requireLevel(OLDEST_LEVEL, 'this release')
  throw new DbClusterError(
    'NOT_REPLICA',
    'the request was forwarded to a node whose release is too new for its network',
    {
      hint: '`dbcluster status` on that node shows how to finish the upgrade',
    },
  )
}
