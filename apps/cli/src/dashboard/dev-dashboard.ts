import { createLibp2pTransport } from '@dbcluster/client/libp2p'
import type { Logger } from '@dbcluster/protocol'
import { readNodeAccess } from '../connection/data-directory.js'
import type { ClusterFile } from '../dev/cluster.js'

/**
 * Serves the dashboard of a development cluster until this process ends. The dashboard connects to a node only on its first request.
 * @returns the link that opens the dashboard
 */
export const serveDevDashboard = async ({ nodes }: ClusterFile, logger: Logger): Promise<string> => {
  const { serveDashboard } = await import('./serve-dashboard.js')
  const access = await readNodeAccess(nodes[0]?.data_dir ?? '')
  const bootstrapPeers = nodes.flatMap(({ multiaddrs }) => multiaddrs)
  const transport = createLibp2pTransport({ bootstrapPeers, networkKey: access.networkKey })
  return (await serveDashboard({ port: 0, access, transport, logger })).link
}
