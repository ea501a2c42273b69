import { join } from 'node:path'
import { type Identity, loadOrCreateIdentity, readIdentity } from './identity.js'
import { type KeysInit, loadOrCreateKeys, type NetworkKeys } from './keys.js'

/** Who a node is, and which network it belongs to. */
export interface NodeKeys {
  readonly keys: NetworkKeys
  readonly identity: Identity
  /** The bootstrap peers without this node. */
  readonly others: readonly string[]
}

/** Where a node's keys are. */
export interface NodeKeysInit extends Omit<KeysInit, 'firstStart'> {
  /** Holds the node's identity. */
  readonly dataDir: string
}

/** Reads the keys of a node, or makes them at its first start. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const openNodeKeys = async (init: NodeKeysInit): Promise<NodeKeys> => {
  const { dataDir, networkKeyFile, clusterKeyFile, bootstrapPeers, mayFound, logger } = init
  const identityFile = join(dataDir, 'keys', 'identity.key')
  const known = await readIdentity(identityFile, logger)
  const isOwn = (peer: string, peerId: string | undefined): boolean =>
    peerId !== undefined && peer.endsWith(`/p2p/${peerId}`)
  const keys = await loadOrCreateKeys({
    networkKeyFile,
    clusterKeyFile,
    bootstrapPeers: bootstrapPeers.filter((peer) => !isOwn(peer, known?.peerId)),
    mayFound,
    firstStart: known === undefined,
    logger,
  })
  // Made after the keys: a first start that lacks them leaves nothing behind that makes the next look like a second.
  const identity = await loadOrCreateIdentity(identityFile, logger)
  const others = bootstrapPeers.filter((peer) => !isOwn(peer, identity.peerId))
  return { keys, identity, others }
}
