import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { BOUNDS } from '../bounds.js'
import { serveEntrance } from '../entrance/serve-entrance.js'
import type { Parts } from '../parts.js'
import { announcedAddresses, loopbackLast } from '../peers/announced-addresses.js'
import { privateNetwork } from '../pnet/private-network.js'
import { BoundedDatastore } from './bounded-datastore.js'
import { boundedMuxer } from './bounded-muxer.js'

/** Starts libp2p, unless it runs. @throws DbClusterError `LISTEN_FAILED` */
export const startHost = async (parts: Parts): Promise<void> => {
  const { config, connections, admission, protocols, redialer, seeker, health } = parts
  if (connections.libp2p !== undefined) return
  const options = hostOptions(parts)
  // Only nodes load gossipsub and kad-dht.
  const libp2p = await (config.mode === 'client'
    ? createLibp2p(options)
    : import('./node.js').then(({ createNode }) => createNode(options, parts)))
  connections.libp2p = libp2p
  // Handlers are registered before the first connection can come.
  await Promise.all([admission.attach(libp2p), protocols.attach(libp2p)])
  try {
    await libp2p.start()
  } catch (error) {
    connections.libp2p = undefined
    throw listenFailed(error, config.listenAddresses)
  }
  redialer.start()
  seeker.start()
  health.start()
}

export const stopHost = async ({
  connections,
  gossip,
  health,
  protocols,
  redialer,
  requests,
  seeker,
  silence,
}: Parts): Promise<void> => {
  const { libp2p } = connections
  if (libp2p === undefined) return
  redialer.stop()
  seeker.stop()
  health.stop()
  gossip.detach()
  connections.libp2p = undefined
  await protocols.leave(libp2p)
  requests.endAll('the host is stopping')
  silence.stop()
  await libp2p.stop()
}

const hostOptions = ({ config, limit, mismatches, seeker }: Parts): Libp2pOptions => ({
  start: false,
  privateKey: config.privateKey,
  nodeInfo: { name: 'dbcluster', userAgent: 'dbcluster' },
  datastore: new BoundedDatastore(BOUNDS.notedPeers),
  addresses: {
    listen: [...config.listenAddresses],
    announce: [...config.announceAddresses],
    announceFilter: (addresses) => announcedAddresses(addresses, config.advertisedHost),
  },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [boundedMuxer()],
  connectionProtector: privateNetwork({
    keys: config.networkKeys,
    detours: () =>
      config.entrances().map((entrance) => ({
        key: entrance.key,
        serve: (connection) => serveEntrance(entrance, connection, config.privateKey),
      })),
    onMismatch: (address) => mismatches.report(address),
  }),
  connectionGater: {
    ...limit.gater(),
    denyOutboundEncryptedConnection: (peerId, { remoteAddr }) => seeker.answered(remoteAddr, peerId.toString()),
  },
  connectionManager: {
    // `ConnectionLimit` decides; libp2p would close connections in use to get below its own limit.
    maxConnections: 2 * config.maxConnections + 2 * BOUNDS.pendingConnections + BOUNDS.knownPeers,
    // `ConnectionLimit` lets the oldest handshake give way; libp2p would refuse the newest.
    maxIncomingPendingConnections: 4 * BOUNDS.pendingConnections,
    // Per host and second: a whole network may be on one machine, or behind one address.
    inboundConnectionThreshold: 2 * (config.maxConnections + LIMITS.rosterMembers),
    inboundUpgradeTimeout: BOUNDS.dialTimeoutMs,
    addressDialTimeout: BOUNDS.dialTimeoutMs,
    reconnectRetries: 0,
    // The given order stays, so a peer's name comes before its IP addresses.
    addressSorter: (one, other) => loopbackLast(one.multiaddr, other.multiaddr),
    maxPeerAddrsToDial: 2 * BOUNDS.addressesPerPeer,
  },
  // The health checks do it, over a stream that is open already.
  connectionMonitor: { enabled: false },
})

const listenFailed = (cause: unknown, addresses: readonly string[]): unknown => {
  if (!(cause instanceof Error) || cause.name !== 'UnsupportedListenAddressesError') return cause
  const { message } = cause
  const failed = addresses.filter((address) => message.includes(address))
  const named = (failed.length > 0 ? failed : addresses).join(', ')
  const reason = message.match(/E[A-Z]{3,}[^\n]*/)?.[0].trim() ?? (message.split('\n').at(-1) ?? message).trim()
  return new DbClusterError('LISTEN_FAILED', `can't listen on ${named}: ${reason}`, {
    hint: 'stop what uses that port (another node?), or set another address under node.listen_addresses',
    details: { addresses: failed },
    cause,
  })
}
