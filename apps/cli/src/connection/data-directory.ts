import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import { DbClusterError } from '@dbcluster/protocol'
import {
  createLogger,
  deriveKey,
  type KeysInit,
  type NetworkKeys,
  readNetworkKeys,
  type SecretSource,
} from '@dbcluster/runtime'

/** The app name to put in an operator's token when the request is not about a particular app. */
const NO_APP = 'operator'

/** The addresses and credentials that a command needs to send requests to a local node. */
export interface NodeAccess {
  readonly peerId: string
  readonly multiaddrs: readonly string[]
  /** The URL of the node's HTTP API, or undefined if the node serves no HTTP. */
  readonly httpUrl: string | undefined
  readonly networkKey: Uint8Array
  /** Creates an operator's token that is valid for a minute. Pass `app` if the request is about a particular app. */
  operatorToken(app?: string): string
}

/**
 * Reads a node's addresses and keys from its data directory. The command needs the cluster key to sign operator tokens.
 * @throws DbClusterError `NODE_UNREACHABLE` if no node has run there, `KEY_MISSING`, `KEY_INVALID`
 */
export const readNodeAccess = async (dataDir: string): Promise<NodeAccess> => {
  const announcement = await readAnnouncement(dataDir)
  const { networkKey, clusterKey } = await readKeys(dataDir)
  const secret = deriveKey(clusterKey, OPERATOR_PURPOSE, 32)
  const { peer_id: peerId, multiaddrs, http_url: httpUrl } = announcement
  return { peerId, multiaddrs, httpUrl, networkKey, operatorToken: (app = NO_APP) => createOperatorToken(secret, app) }
}

/** The keys of the node of `dataDir`, from its secret or its files. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const readKeys = async (dataDir: string): Promise<NetworkKeys> => {
  const source = (await usesSecret(dataDir)) ? await findSecret(dataDir) : {}
  return await readNetworkKeys({ ...source, ...(await keyFilesOf(dataDir)) })
}

/** The key files of the node of `dataDir`, as settings that never make a key. */
export const keyFilesOf = async (dataDir: string): Promise<KeysInit> => {
  const announcement = await readAnnouncement(dataDir).catch(() => undefined)
  // If the node runs in a container, the path that it has announced may not exist here.
  const keyFile = (announced: string | undefined, name: string): string =>
    announced !== undefined && existsSync(announced) ? announced : join(dataDir, 'keys', name)
  return {
    networkKeyFile: keyFile(announcement?.network_key_file, 'network.key'),
    clusterKeyFile: keyFile(announcement?.cluster_key_file, 'cluster.key'),
    bootstrapPeers: [],
    firstStart: false,
    logger: createLogger({ level: 'warn' }),
  }
}

/** Whether the node had a secret at its last start. A secret in the environment may belong to another network. */
export const usesSecret = async (dataDir: string): Promise<boolean> => {
  const announcement = await readAnnouncement(dataDir).catch(() => undefined)
  if (announcement !== undefined) return announcement.has_secret === true || announcement.secret_file !== undefined
  return secretInEnvironment() !== undefined && !existsSync(join(dataDir, 'keys', 'cluster.key'))
}

const secretInEnvironment = (): SecretSource | undefined => {
  const { DBCLUSTER_NETWORK__SECRET: secret, DBCLUSTER_NETWORK__SECRET_FILE: secretFile } = process.env
  if (secret) return { secret }
  return secretFile ? { secretFile } : undefined
}

const findSecret = async (dataDir: string): Promise<SecretSource> => {
  const secretFile = (await readAnnouncement(dataDir).catch(() => undefined))?.secret_file
  const source = secretFile !== undefined && existsSync(secretFile) ? { secretFile } : secretInEnvironment()
  if (source !== undefined) return source
  throw new DbClusterError(
    'KEY_MISSING',
    `the node of ${dataDir} has its keys from a secret, which this command lacks`,
    {
      hint: "run the command in the node's container, or set DBCLUSTER_NETWORK__SECRET or DBCLUSTER_NETWORK__SECRET_FILE",
    },
  )
}

/** Creates the error that says that the node of `dataDir` is not running. */
export const notRunning = (dataDir: string, cause: unknown): DbClusterError =>
  new DbClusterError('NODE_UNREACHABLE', `the node of ${dataDir} is not running`, {
    hint: 'start it, or name the data directory of another node on this machine with --data-dir',
    cause,
  })

/** What a node writes to `node.json` when it starts. */
interface Announcement {
  readonly peer_id: string
  readonly multiaddrs: readonly string[]
  readonly http_url?: string
  readonly network_key_file?: string
  readonly cluster_key_file?: string
  readonly has_secret?: boolean
  readonly secret_file?: string
}

const readAnnouncement = async (dataDir: string): Promise<Announcement> => {
  try {
    return JSON.parse(await readFile(join(dataDir, 'node.json'), 'utf8')) as Announcement
  } catch (cause) {
    throw notRunning(dataDir, cause)
  }
}
