import { existsSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { type Identity, loadOrCreateIdentity, readIdentity } from './identity.js'
import { decodeClusterKey, decodeNetworkKey, type KeysInit, loadOrCreateKeys, type NetworkKeys } from './keys.js'
import { readSecretKeys } from './network-secret.js'
import { readSecretFile } from './secret-file.js'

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
  /** The keys follow from it, and no key file is written. */
  readonly secret?: string | undefined
  readonly secretFile?: string | undefined
  /** A node with founders never makes keys. */
  readonly hasFounders?: boolean
}

type KeysSource = KeysInit & Pick<NodeKeysInit, 'secret' | 'secretFile' | 'hasFounders'>

/** Reads the keys of a node, or makes them at its first start. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const openNodeKeys = async (init: NodeKeysInit): Promise<NodeKeys> => {
  const { dataDir, bootstrapPeers, logger } = init
  const identityFile = join(dataDir, 'keys', 'identity.key')
  const known = await readIdentity(identityFile, logger)
  const isOwn = (peer: string, peerId: string | undefined): boolean =>
    peerId !== undefined && peer.endsWith(`/p2p/${peerId}`)
  const source = {
    ...init,
    bootstrapPeers: bootstrapPeers.filter((peer) => !isOwn(peer, known?.peerId)),
    firstStart: known === undefined,
  }
  const keys = await readNetworkKeys(source)
  await retireKeyFiles(source, keys)
  // Made after the keys: a first start that lacks them leaves nothing behind that makes the next look like a second.
  const identity = await loadOrCreateIdentity(identityFile, logger)
  const others = bootstrapPeers.filter((peer) => !isOwn(peer, identity.peerId))
  return { keys, identity, others }
}

/**
 * The keys that follow from the secret, or else those of {@link loadOrCreateKeys}.
 * @throws DbClusterError `KEY_MISSING`; `KEY_INVALID`, also if a key file contradicts the secret
 */
export const readNetworkKeys = async (source: KeysSource): Promise<NetworkKeys> => {
  const keys = await readSecretKeys(source, source.logger)
  if (keys === undefined) {
    const files = [source.networkKeyFile, source.clusterKeyFile].filter((file) => !existsSync(file))
    if (!source.hasFounders || files.length === 0) return await loadOrCreateKeys(source)
    const message = `this node has founders, but no network.secret, and no key in ${files.join(' and ')}`
    throw new DbClusterError('KEY_MISSING', message, {
      hint: 'give all nodes the same DBCLUSTER_NETWORK__SECRET; `dbcluster keys secret` makes one for a new network',
      details: { files },
    })
  }
  const [file] = (await storedKeys(source, keys)).filter(({ rank }) => rank < 0).map((stored) => stored.file)
  if (file === undefined) return keys
  throw new DbClusterError('KEY_INVALID', `the secret does not stand for the key in ${file}`, {
    hint: 'use the secret that `dbcluster keys secret --data-dir DIR` prints for this data directory. If the other nodes have changed to this secret, delete network.key and cluster.key here',
    details: { file },
  })
}

/** The key files that exist, each with the position of its key among the secrets, or -1. */
const storedKeys = async (
  { networkKeyFile, clusterKeyFile, logger }: KeysInit,
  keys: NetworkKeys,
): Promise<readonly { readonly file: string; readonly rank: number }[]> => {
  const stored = []
  for (const [file, decode, known] of [
    [networkKeyFile, decodeNetworkKey, [keys.networkKey, ...keys.acceptedNetworkKeys]],
    [clusterKeyFile, decodeClusterKey, [keys.clusterKey, ...keys.acceptedClusterKeys]],
  ] as const) {
    const text = await readSecretFile(file, logger)
    if (text === undefined) continue
    stored.push({ file, rank: known.findIndex((key) => Buffer.compare(key, decode(file, text)) === 0) })
  }
  return stored
}

/** After the second step of a rotation, the files hold the previous keys. They would contradict the secret of the third. */
const retireKeyFiles = async (source: KeysSource, keys: NetworkKeys): Promise<void> => {
  if (source.secret === undefined && source.secretFile === undefined) return
  for (const { file, rank } of await storedKeys(source, keys)) {
    if (rank === 0) continue
    await rename(file, `${file}.retired`)
    source.logger.info('A new secret has replaced a key file', { key_file: `${file}.retired` })
  }
}
