import { join } from 'node:path'
import type { NodeConfig } from '@dbcluster/config'
import { createNetwork, type Network } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { deriveKey, loadOrCreateIdentity, loadOrCreateKeys, readIdentity } from '@dbcluster/runtime'

/** Who a node is, and which network it belongs to. */
export interface NodeKeys {
  readonly keys: Awaited<ReturnType<typeof loadOrCreateKeys>>
  readonly identity: Awaited<ReturnType<typeof loadOrCreateIdentity>>
  /** The bootstrap peers without this node. */
  readonly others: readonly string[]
}

/** Reads the keys of a node, or makes them at its first start. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const openKeys = async (config: NodeConfig, logger: Logger): Promise<NodeKeys> => {
  const identityFile = join(config.node.dataDir, 'keys', 'identity.key')
  const known = await readIdentity(identityFile, logger)
  const isOwn = (peer: string, peerId: string | undefined): boolean =>
    peerId !== undefined && peer.endsWith(`/p2p/${peerId}`)
  const keys = await loadOrCreateKeys({
    networkKeyFile: config.network.keyFile,
    clusterKeyFile: config.network.clusterKeyFile,
    bootstrapPeers: config.discovery.bootstrapPeers.filter((peer) => !isOwn(peer, known?.peerId)),
    firstStart: known === undefined,
    logger,
  })
  // Made after the keys: a first start that lacks them leaves nothing behind that makes the next look like a second.
  const identity = await loadOrCreateIdentity(identityFile, logger)
  const others = config.discovery.bootstrapPeers.filter((peer) => !isOwn(peer, identity.peerId))
  return { keys, identity, others }
}

/** The libp2p side of a node, not started yet. */
export const openNetwork = (config: NodeConfig, { keys, identity, others }: NodeKeys, logger: Logger): Network =>
  createNetwork({
    mode: 'node',
    privateKey: identity.privateKey,
    networkKey: keys.networkKey,
    acceptedNetworkKeys: keys.acceptedNetworkKeys,
    memberKeys: [keys.clusterKey, ...keys.acceptedClusterKeys].map((key) => deriveKey(key, 'dbcluster/members/1', 32)),
    listenAddresses: config.node.listenAddresses,
    bootstrapPeers: others,
    maxConnections: config.node.maxConnections,
    discoveryIntervalMs: config.discovery.discoveryIntervalMs,
    healthCheckIntervalMs: config.discovery.healthCheckIntervalMs,
  })({ logger })
