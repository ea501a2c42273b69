import type { Logger } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { type NetworkInit, resolveConfig } from './config.js'
import { startHost, stopHost } from './host/host.js'
import type { Network } from './network.js'
import { Parts } from './parts.js'
import { usableAddresses } from './peers/address-book.js'

/**
 * Makes a host, without starting it.
 * @throws DbClusterError `KEY_INVALID` or `CONFIG_INVALID` naming the setting
 */
export const createNetwork =
  (init: NetworkInit) =>
  ({ logger }: { readonly logger: Logger }): Network => {
    const config = resolveConfig(init)
    const parts = new Parts(config, logger)
    const { addresses, connections, health, protocols, redialer, requests, gossip } = parts
    const want = (peerId: string, multiaddrs: readonly string[]): void => {
      if (peerId === parts.self) return
      // The configured addresses come first: when all nodes have moved, the others are old and may drop packets.
      const configured = config.bootstrapPeers.flatMap((peer) => (peer.peerId === peerId ? peer.address : []))
      addresses.want(peerId, [...new Set([...configured, ...usableAddresses(peerId, multiaddrs, logger)])])
      redialer.want(peerId)
      health.track(peerId)
    }
    for (const { peerId } of config.bootstrapPeers) want(peerId, [])
    // Starts and stops follow each other, however they are called.
    const transitions = pLimit(1)
    return {
      peerId: parts.self,
      start: () => transitions(() => startHost(parts)),
      stop: () => transitions(() => stopHost(parts)),
      multiaddrs: () => connections.libp2p?.getMultiaddrs().map(String) ?? [],
      connectedPeers: () => connections.peers(),
      want,
      unwant: (peerId) => {
        if (config.bootstrapPeers.some((bootstrap) => bootstrap.peerId === peerId)) return
        redialer.unwant(peerId)
        // Still known, in case that something is asked of the peer.
        addresses.learn(peerId, addresses.of(peerId))
        addresses.want(peerId, [])
        health.untrack(peerId)
      },
      knownAddresses: (peerId) => addresses.of(peerId),
      onPeerConnected: (listener) => parts.connected.add(listener),
      onPeerDisconnected: (listener) => parts.disconnected.add(listener),
      onKeyMismatch: (listener) => parts.keyMismatch.add(listener),
      publish: (topic, payload) => gossip.publish(topic, payload),
      subscribe: (topic, handler, { allow = () => true } = {}) =>
        gossip.subscribe(topic, (message) => (allow(message.from) ? handler(message) : undefined)),
      handle: (protocol, handler, options) => protocols.handle(protocol, handler, options),
      handleMessages: (protocol, handler, options) => protocols.handleMessages(protocol, handler, options),
      request: (peerId, protocol, payload, options) => requests.request(peerId, protocol, payload, options),
      notify: (peerId, protocol, payload) => requests.notify(peerId, protocol, payload),
      health: (peerId) => health.of(peerId),
      onHealthChanged: (listener) => parts.healthChanged.add(listener),
      stats: () => ({
        ...parts.counts,
        connections: connections.all().length,
        requestsInFlight: requests.inFlight,
      }),
    }
  }
