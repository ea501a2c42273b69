import type { NodeConfig } from '@dbcluster/config'
import { createNetwork, type Network, type NetworkInit } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { timingOf } from '@dbcluster/rqlite'
import { memberKeyOf, type NodeKeys, openNodeKeys } from '@dbcluster/runtime'

/** The keys and the identity of a node. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const openKeys = ({ node, network, discovery }: NodeConfig, logger: Logger): Promise<NodeKeys> =>
  openNodeKeys({
    ...network,
    networkKeyFile: network.keyFile,
    dataDir: node.dataDir,
    bootstrapPeers: discovery.bootstrapPeers,
    mayFound: discovery.mayFound,
    hasFounders: discovery.founders.length > 0,
    logger,
  })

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
    memberKeys: [keys.clusterKey, ...keys.acceptedClusterKeys].map(memberKeyOf),
    ...hooks,
    listenAddresses: config.node.listenAddresses,
    advertisedHost: config.node.advertiseAddress,
    bootstrapPeers: [
      ...others,
      ...config.discovery.founders.flatMap(({ name, address }) => (name === config.node.name ? [] : address)),
    ],
    maxConnections: config.node.maxConnections,
    discoveryIntervalMs: config.discovery.discoveryIntervalMs,
    healthCheckIntervalMs: config.discovery.healthCheckIntervalMs,
    silenceMs: 1.5 * Math.max(1_000, timingOf(config.rqlite.timing).electionMs),
  })({ logger })
