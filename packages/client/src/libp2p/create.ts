import type { Logger } from '@dbcluster/protocol/client'
import type { Libp2pTransportInit } from '../peer-options.js'
import type { Transport } from '../transport.js'
import type { NetworkPackage, Nodes } from './exchange.js'
import { NodeTransport } from './transport.js'

const CONNECT_TIMEOUT_MS = 10_000

/** A transport that speaks libp2p to the nodes. */
export interface Libp2pTransport extends Transport {
  /** Its host, which the transport starts and stops. Calls go to every node that it is connected to. */
  readonly network: Nodes['network']
}

/** A transport over a network in client mode: a member that hosts nothing. */
export const createNodeTransport = (
  { createNetwork, decodeMessage, encodeMessage, parseSwarmKey }: NetworkPackage,
  init: Libp2pTransportInit,
): Libp2pTransport => {
  const network = createNetwork({
    mode: 'client',
    networkKey: typeof init.networkKey === 'string' ? parseSwarmKey(init.networkKey) : init.networkKey,
    publicKeys: init.memberPublicKeys,
    listenAddresses: [],
    bootstrapPeers: init.bootstrapPeers,
    ...(init.privateKey === undefined ? {} : { privateKey: init.privateKey }),
  })({ logger: init.logger ?? SILENT })
  return new NodeTransport(
    { network, decodeMessage, encodeMessage },
    {
      bootstrapPeers: init.bootstrapPeers,
      connectTimeoutMs: init.connectTimeoutMs ?? CONNECT_TIMEOUT_MS,
      random: Math.random,
    },
  )
}

const nothing = (): void => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }
