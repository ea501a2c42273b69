import { DbClusterError } from '@dbcluster/protocol/client'
import { createNodeTransport } from './libp2p/create.js'
import type { Libp2pTransportInit } from './peer-options.js'
import type { Transport } from './transport.js'

/**
 * The libp2p transport of `createClient`. `@dbcluster/network` is an optional peer dependency. Bundlers accept a
 * missing package if its import is inside of `try`, so programs that use only HTTP are bundled without it.
 * @throws DbClusterError `CONFIG_INVALID` when the package is not installed
 */
export const createLibp2pTransport = async (init: Libp2pTransportInit): Promise<Transport> => {
  let network: typeof import('@dbcluster/network')
  try {
    network = await import('@dbcluster/network')
  } catch (cause) {
    throw new DbClusterError('CONFIG_INVALID', 'a client over libp2p needs the package @dbcluster/network', {
      hint: 'run "npm install @dbcluster/network", or pass the url of a gateway instead of bootstrapPeers',
      cause,
    })
  }
  return createNodeTransport(network, init)
}
