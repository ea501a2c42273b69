import { Selection, viewOf } from '@dbcluster/monitor'
import { type ListRequest, type OperationResults, type Principal, splitInternalName } from '@dbcluster/protocol'
import type { AdminComponents } from './components.js'

type Network = AdminComponents['network']

/** Lists the names of the databases that a credential may use. The list can be paged. @throws DbClusterError `INVALID_VALUE` */
export const listDatabases = async (
  { coordinator, network }: Pick<AdminComponents, 'coordinator' | 'network'>,
  principal: Principal,
  request: ListRequest,
): Promise<OperationResults['list']> => {
  const selection = new Selection(viewOf(principal, principal.app), request, nodesUp(network))
  const { items, paged } = await selection.read(coordinator)
  return { databases: items.map(({ name }) => splitInternalName(name).database), ...paged }
}

/** Selects the databases for a list request. An operator sees all apps, unless `app` is set. @throws DbClusterError `INVALID_VALUE`, `INVALID_NAME` */
export const selectionFor = (
  network: Network,
  principal: Principal,
  request: ListRequest & { readonly app?: string },
): Selection =>
  new Selection(viewOf(principal, principal.operator === true ? request.app : undefined), request, nodesUp(network))

/** The peer ids of this node and of all connected nodes that have not failed their health checks. */
export const nodesUp = (network: Network): ReadonlySet<string> =>
  new Set([
    network.peerId,
    ...network.connectedPeers().filter((peerId) => network.health(peerId).state !== 'unhealthy'),
  ])
