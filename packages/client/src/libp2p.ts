import * as network from '@dbcluster/network'
import { checkOptions } from './check-options.js'
import { createNodeTransport, type Libp2pTransport } from './libp2p/create.js'
import { LIBP2P_OPTIONS, type Libp2pTransportInit } from './peer-options.js'

export type { Libp2pTransport } from './libp2p/create.js'
export type { Libp2pTransportInit } from './peer-options.js'
export type { Transport, TransportAnswer, TransportCallOptions, TransportStatus } from './transport.js'

/**
 * A transport that speaks libp2p to the nodes.
 * @throws DbClusterError `KEY_INVALID` for an invalid `networkKey`, `CONFIG_INVALID` for invalid `bootstrapPeers`
 */
export const createLibp2pTransport = (init: Libp2pTransportInit): Libp2pTransport => {
  checkOptions('createLibp2pTransport', init, LIBP2P_OPTIONS, 'CONFIG_INVALID')
  return createNodeTransport(network, init)
}
