import { gossipsub } from '@chainsafe/libp2p-gossipsub'
import { identify } from '@libp2p/identify'
import type { Libp2p } from '@libp2p/interface'
import { type KadDHTComponents, kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { type PingComponents, ping } from '@libp2p/ping'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { membersOnly, override } from '../admission/members-only.js'
import type { Parts } from '../parts.js'
import { bareAddress } from '../peers/address-book.js'

const MIB = 1024 * 1024

/** The libp2p of a node, with what only nodes use. A client never loads this file, nor gossipsub and kad-dht with it. */
export const createNode = async (options: Libp2pOptions, parts: Parts): Promise<Libp2p> => {
  const { addresses, admission, config, connections, gossip, logger } = parts
  const libp2p = await createLibp2p({
    ...options,
    services: {
      identify: identify(),
      // kad-dht checks its contacts with it; for others it would be an echo of any size.
      ping: (components: PingComponents) =>
        ping({ maxInboundStreams: 16, maxOutboundStreams: 16 })(membersOnly(components, parts)),
      routing: (components: KadDHTComponents) =>
        routing(config.discoveryIntervalMs)(membersOnly(withoutRecords(components), parts)),
      pubsub: (components: Parameters<typeof pubsub>[0]) => pubsub(membersOnly(components, parts)),
    },
  })
  libp2p.addEventListener('start', () => gossip.attach(libp2p.services.pubsub))
  // A node learns from members only: of other peers nothing is kept beyond their connections.
  libp2p.addEventListener('peer:identify', ({ detail: { peerId, connection, listenAddrs } }) => {
    admission.onReady(connection, () => addresses.learn(peerId.toString(), listenAddrs.map(bareAddress)))
  })
  libp2p.addEventListener('peer:discovery', ({ detail: { id, multiaddrs } }) => {
    const peer = id.toString()
    // libp2p calls every peer that connects discovered, too.
    if (connections.of(peer).length > 0) return
    addresses.learn(peer, multiaddrs.map(bareAddress))
    // Every member should be connected to every other, while there is room: it is what makes gossip one hop.
    if (connections.all().length >= config.maxConnections / 2) return
    connections.connect(peer).catch((error: unknown) => {
      logger.debug('Dialling a discovered peer failed', { peer, error: String(error) })
    })
  })
  return libp2p
}

/**
 * Gossipsub for networks of 1 to some dozen nodes, most of them all connected to each other: the publisher sends to
 * every subscriber at once, and `Dlo` stays at 4, since a lower one switches off grafting at the moment of connecting.
 * @see https://github.com/libp2p/specs/blob/master/pubsub/gossipsub/gossipsub-v1.1.md
 */
const pubsub = gossipsub({
  globalSignaturePolicy: 'StrictSign',
  emitSelf: false,
  fallbackToFloodsub: false,
  floodPublish: true,
  allowPublishToZeroTopicPeers: true,
  D: 6,
  Dlo: 4,
  Dhi: 12,
  heartbeatInterval: 300,
  // Many members may share one address (one machine, one NAT).
  scoreParams: { IPColocationFactorWeight: 0 },
  doPX: false,
  maxInboundStreams: 4,
  maxOutboundStreams: 4,
  maxOutboundBufferSize: 16 * MIB,
  maxInboundDataLength: 4 * MIB,
  maxTopicBytesPerPeer: 64 * 1024,
  decodeRpcLimits: {
    maxSubscriptions: 128,
    maxMessages: 1_024,
    maxIhaveMessageIDs: 5_000,
    maxIwantMessageIDs: 5_000,
    maxIdontwantMessageIDs: 1_024,
    maxControlMessages: 1_024,
    maxPeerInfos: 16,
  },
})

/**
 * kad-dht as a table of peers and their addresses, and nothing else: every record is refused, and provider records go
 * nowhere, so that no peer can fill memory or disk through it.
 * @see https://github.com/libp2p/specs/tree/master/kad-dht
 */
const routing = (discoveryIntervalMs: number) =>
  kadDHT({
    // Of its own, so that no public DHT ever mixes with a private one.
    protocol: '/dbcluster/kad/1.0.0',
    clientMode: false,
    // Without it private and loopback addresses would be dropped.
    peerInfoMapper: passthroughMapper,
    allowQueryWithZeroPeers: true,
    querySelfInterval: discoveryIntervalMs,
    initialQuerySelfInterval: Math.min(1_000, discoveryIntervalMs),
    validators: { pk: refuseRecord, ipns: refuseRecord },
    maxInboundStreams: 16,
    maxOutboundStreams: 16,
    pingOldContactMaxQueueSize: 100,
    routingTableUpdateMaxQueueSize: 256,
  })

const refuseRecord = async (): Promise<void> => {
  throw new Error('this network keeps no records in its routing table')
}

const withoutRecords = (components: KadDHTComponents): KadDHTComponents =>
  override(components, { datastore: override(components.datastore, { put: async (key: unknown) => key }) })
