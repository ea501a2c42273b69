import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import {
  type BackupStore,
  checkStoreIdentity,
  DirectoryStore,
  EncryptedStore,
  probeStore,
  readBackupKeys,
  S3Store,
} from '@dbcluster/backup'
import { createLibp2pTransport } from '@dbcluster/client/libp2p'
import type { NodeConfig } from '@dbcluster/config'
import {
  FIRST_LEVEL,
  isDbClusterError,
  type Logger,
  type NetworkStatus,
  OLDEST_LEVEL,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  deriveKey,
  type NetworkKeys,
  publicKeyOf,
  readIdentity,
  readNetworkKeys,
  readSecretFile,
} from '@dbcluster/runtime'
import { onWarnings } from '../../terminal/warnings.js'
import { checkWritable, type Finding, failure, tooOld } from './machine.js'

/* The checks of `dbcluster doctor` for keys, peers and the backup store. They contact only addresses from the configuration. */

const ANSWER_MS = 10_000
const STORE_MS = 30_000

interface Membership {
  /** The bootstrap peers or founders, without this node. */
  readonly others: readonly string[]
  /** The keys of the network. Undefined if the node will create a new network, and its keys, at its first start. */
  readonly keys: NetworkKeys | undefined
}

/** Reads the keys in the same way as a node, but never creates missing keys. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
const readMembership = async ({ node, network, discovery }: NodeConfig, logger: Logger): Promise<Membership> => {
  const identity = await readIdentity(join(node.dataDir, 'keys', 'identity.key'), logger)
  const others = [
    ...discovery.bootstrapPeers.filter((peer) => !peer.endsWith(`/p2p/${identity?.peerId}`)),
    ...discovery.founders.flatMap(({ name, address }) => (name === node.name ? [] : address)),
  ]
  const { keyFile: networkKeyFile, clusterKeyFile } = network
  const isNew = identity === undefined && !existsSync(networkKeyFile) && !existsSync(clusterKeyFile)
  const { mayFound } = discovery
  const hasSecret = (network.secret ?? network.secretFile) !== undefined
  if (isNew && !hasSecret && others.length === 0 && mayFound) return { others, keys: undefined }
  const source = { ...network, networkKeyFile, mayFound, hasFounders: discovery.founders.length > 0 }
  return { others, keys: await readNetworkKeys({ ...source, bootstrapPeers: others, firstStart: false, logger }) }
}

/** Checks that the node has the keys that it needs to start. */
export const checkKeys = async (config: NodeConfig): Promise<Finding> => {
  const warnings: string[] = []
  const { keys } = await readMembership(
    config,
    onWarnings((message) => warnings.push(message)),
  )
  const { certFile, keyFile } = config.http?.tls ?? {}
  const named = [certFile, keyFile, ...config.auth.jwt.map((issuer) => issuer.keyFile)].filter(
    (path) => path !== undefined,
  )
  try {
    await Promise.all(named.map((path) => readFile(path)))
  } catch (error) {
    const hint =
      'correct http.tls_cert_file, http.tls_key_file or key_file in auth.jwt, or let the user of the node read the file'
    return { status: 'failed', message: `a key cannot be read: ${(error as Error).message}`, hint }
  }
  if (warnings.length > 0)
    return { status: 'warning', message: [...new Set(warnings)].join('\n'), hint: 'keep key files at mode 0600' }
  const message = keys
    ? 'the network key and the cluster key are valid'
    : 'the first start creates the keys of a new network'
  return { status: 'ok', message }
}

/** Checks that each bootstrap peer responds, has the same keys as this node, and has a clock that shows about the same time. */
export const checkPeers = async (config: NodeConfig, signal: AbortSignal): Promise<Finding> => {
  const { bootstrapPeers, founders } = config.discovery
  if (bootstrapPeers.length + founders.length === 0) return NO_PEERS
  const { others, keys } = await readMembership(config, onWarnings()).catch(() => ({
    others: undefined,
    keys: undefined,
  }))
  if (others?.length === 0) return NO_PEERS
  if (others === undefined || keys === undefined) return { status: 'skipped', message: 'the keys are needed for that' }
  const findings = await Promise.all(others.map((peer) => checkPeer(peer, keys, signal)))
  const bad = findings.filter(({ status }) => status !== 'ok')
  if (bad.length === 0)
    return { status: 'ok', message: `${others.length} of ${others.length} answer, with the same keys and time` }
  // Only a new node depends on its bootstrap peers. Later, its metadata has the addresses of all members.
  // Founders wait for each other, so one of them must start first.
  const cannotJoin =
    founders.length === 0 &&
    findings.every(({ isSilent }) => isSilent) &&
    !existsSync(join(config.node.dataDir, 'metadata'))
  const isFailed = cannotJoin || bad.some(({ status }) => status === 'failed')
  return {
    status: isFailed ? 'failed' : 'warning',
    message: bad.map(({ message }) => message).join('\n'),
    hint: [...new Set(bad.map(({ hint }) => hint))].join('; '),
  }
}

const NO_PEERS: Finding = { status: 'skipped', message: 'discovery.bootstrap_peers names no other node' }

/** How far to backdate the token that tests a peer's clock. The token is then expired, so only a peer with a lagging clock accepts it. */
const BEHIND_MS = 10 * 60_000
const CENTURY_MS = 100 * 365 * 86_400_000

/** Checks a peer's keys and clock. Peers do not report their time, so the clock is tested with tokens dated in the past and in the future. */
const checkPeer = async (
  peer: string,
  keys: NetworkKeys,
  signal: AbortSignal,
): Promise<Finding & { readonly isSilent?: boolean }> => {
  const transport = createLibp2pTransport({
    bootstrapPeers: [peer],
    networkKey: keys.networkKey,
    memberPublicKeys: peer.includes('/p2p/') ? [] : [keys.clusterKey, ...keys.acceptedClusterKeys].map(publicKeyOf),
    connectTimeoutMs: ANSWER_MS,
  })
  const secret = deriveKey(keys.clusterKey, OPERATOR_PURPOSE, 32)
  /** Requests the network status with a token dated `offsetMs` from now. Returns undefined if the peer refuses the token. */
  const statusAt = async (offsetMs: number): Promise<NetworkStatus | undefined> => {
    const credential = createOperatorToken(secret, 'operator', Date.now() + offsetMs)
    try {
      const { result } = await transport.call<'networkStatus'>(
        { op: 'networkStatus' },
        { credential, requestId: randomUUID(), timeoutMs: ANSWER_MS, signal },
      )
      return result
    } catch (error) {
      if (isDbClusterError(error) && error.status === 401) return undefined
      throw error
    }
  }
  const clock = (how: string): Finding => ({
    status: 'warning',
    message: `the clock of ${peer} is ${how} the clock of this machine`,
    hint: 'synchronize the clocks with NTP',
  })
  try {
    const status = await statusAt(0)
    const { level = FIRST_LEVEL, nodes = [] } = status ?? {}
    if (nodes.length > 0 && level < OLDEST_LEVEL) return tooOld(`the network of ${peer}`, level)
    if (status !== undefined)
      return (await statusAt(-BEHIND_MS)) ? clock('minutes behind') : { status: 'ok', message: peer }
    if (await statusAt(CENTURY_MS)) return clock('more than a minute ahead of')
    return {
      status: 'failed',
      message: `${peer} has another cluster key`,
      hint: 'copy both key files from a node of the network',
    }
  } catch (error) {
    const { code, message } = toDbClusterError(error)
    if (code === 'NETWORK_MISMATCH') return failure(error)
    const hint = peer.includes('/p2p/')
      ? 'check that the node runs, that its peer id is right, and that no firewall blocks its port. If the node was removed, replace its address in discovery.bootstrap_peers'
      : 'check that the node runs with the same keys, that its name resolves here, and that no firewall blocks its port'
    return {
      status: 'warning',
      message: `${peer} does not answer${code === 'NODE_UNREACHABLE' ? '' : `: ${message}`}`,
      hint,
      isSilent: true,
    }
  } finally {
    await transport.close()
  }
}

/** Checks that the backup store has not been replaced, that the node has all encryption keys of the store, and that the store is writable. */
export const checkBackupStore = async ({ backup, node }: NodeConfig, signal: AbortSignal): Promise<Finding> => {
  if (backup === undefined)
    return {
      status: 'warning',
      message: 'this node makes no backups',
      hint: 'set backup.directory or backup.s3_bucket',
    }
  const inTime = AbortSignal.any([signal, AbortSignal.timeout(STORE_MS)])
  const components = { readSecretFile, logger: onWarnings() }
  const keys = backup.encryption && (await readBackupKeys(backup.encryption.keyFile, components))
  const checkMarks = async (store: BackupStore): Promise<void> => {
    await checkStoreIdentity(store, node.dataDir, inTime)
    await new EncryptedStore(store, { keys }).checkKeys(inTime)
  }
  const withKey = (finding: Finding): Finding =>
    keys === undefined
      ? finding
      : { ...finding, message: `${finding.message}; the node encrypts with the key ${keys[0].id}` }
  if ('directory' in backup.store) {
    // Do not test writing through `DirectoryStore`, because it creates folders. They would belong to the user who runs this command,
    // and a node that runs as another user could not write to them.
    const writable = await checkWritable(backup.store.directory, 'backup.directory')
    if (writable.status === 'failed') return writable
    await checkMarks(new DirectoryStore(backup.store.directory))
    return withKey(writable)
  }
  const { s3 } = backup.store
  const file = s3.secretAccessKeyFile ?? ''
  const secretAccessKey = s3.secretAccessKey ?? (await readSecretFile(file, onWarnings()))?.trim()
  if (secretAccessKey === undefined)
    return { status: 'failed', message: `there is no file ${file}`, hint: 'correct backup.s3_secret_access_key_file' }
  const store = new S3Store({ ...s3, secretAccessKey })
  await checkMarks(store)
  return withKey(await checkBucket(store, inTime))
}

const checkBucket = async (store: S3Store, inTime: AbortSignal): Promise<Finding> => {
  await probeStore(store, inTime)
  const { hasVersions, hasObjectLock, mayDeleteSoftly } = await store.protection(inTime)
  if (hasObjectLock)
    return {
      status: 'warning',
      message: `${store.place} can be written, and has versioning and Object Lock`,
      hint: 'purged and expired data stays in the bucket until its lock ends',
    }
  const versions = hasVersions ? ', and has versioning; nodes erase old versions if their key may' : ''
  if (mayDeleteSoftly === true)
    return {
      status: 'warning',
      message: `${store.place} can be written${versions}. Google Cloud Storage has soft deletion, which dbcluster cannot see`,
      hint: 'by default, purged and erased data stays for 7 days. To prevent that, run `gcloud storage buckets update gs://BUCKET --clear-soft-delete`',
    }
  return { status: 'ok', message: `${store.place} can be written${versions}` }
}
