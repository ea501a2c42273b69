import type { NodeConfig } from '@dbcluster/config'
import { createNetwork, type Network, type NetworkInit } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { timingOf } from '@dbcluster/rqlite'
import { deriveKey, type NodeKeys } from '@dbcluster/runtime'

/** The libp2p side of a node, not started yet. */
export const openNetwork = (
  config: NodeConfig,
  { keys, identity, others }: NodeKeys,
  { logger, ...hooks }: { readonly logger: Logger } & Pick<NetworkInit, 'entrances' | 'healthNotes'>,
): Network =>
  createNetwork({
    mode: 'node',
    privateKey: identity.privateKey,
    networkKey: keys.networkKey,
    acceptedNetworkKeys: keys.acceptedNetworkKeys,
    memberKeys: [keys.clusterKey, ...keys.acceptedClusterKeys].map((key) => deriveKey(key, 'dbcluster/members/1', 32)),
    ...hooks,
    listenAddresses: config.node.listenAddresses,
    bootstrapPeers: others,
    maxConnections: config.node.maxConnections,
    discoveryIntervalMs: config.discovery.discoveryIntervalMs,
    healthCheckIntervalMs: config.discovery.healthCheckIntervalMs,
    silenceMs: 1.5 * Math.max(1_000, timingOf(config.rqlite.timing).electionMs),
  })({ logger })
