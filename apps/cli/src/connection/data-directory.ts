import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import { DbClusterError } from '@dbcluster/protocol'
import { createLogger, deriveKey, loadOrCreateKeys } from '@dbcluster/runtime'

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
  // If the node runs in a container, the path that it has announced may not exist here.
  const keyFile = (announced: string | undefined, name: string): string =>
    announced !== undefined && existsSync(announced) ? announced : join(dataDir, 'keys', name)
  const { networkKey, clusterKey } = await loadOrCreateKeys({
    networkKeyFile: keyFile(announcement.network_key_file, 'network.key'),
    clusterKeyFile: keyFile(announcement.cluster_key_file, 'cluster.key'),
    bootstrapPeers: [],
    firstStart: false,
    logger: createLogger({ level: 'warn' }),
  })
  const secret = deriveKey(clusterKey, OPERATOR_PURPOSE, 32)
  const { peer_id: peerId, multiaddrs, http_url: httpUrl } = announcement
  return { peerId, multiaddrs, httpUrl, networkKey, operatorToken: (app = NO_APP) => createOperatorToken(secret, app) }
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
}

const readAnnouncement = async (dataDir: string): Promise<Announcement> => {
  try {
    return JSON.parse(await readFile(join(dataDir, 'node.json'), 'utf8')) as Announcement
  } catch (cause) {
    throw notRunning(dataDir, cause)
  }
}
