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
  const { networkKey, clusterKey } = await loadOrCreateKeys({
    networkKeyFile: join(dataDir, 'keys', 'network.key'),
    clusterKeyFile: join(dataDir, 'keys', 'cluster.key'),
    bootstrapPeers: [],
    firstStart: false,
    logger: createLogger({ level: 'warn' }),
  })
  const secret = deriveKey(clusterKey, OPERATOR_PURPOSE, 32)
  return { ...announcement, networkKey, operatorToken: (app = NO_APP) => createOperatorToken(secret, app) }
}

/** Creates the error that says that the node of `dataDir` is not running. */
export const notRunning = (dataDir: string, cause: unknown): DbClusterError =>
  new DbClusterError('NODE_UNREACHABLE', `the node of ${dataDir} is not running`, {
    hint: 'start it, or name the data directory of another node on this machine with --data-dir',
    cause,
  })

/** Reads the peer id and the addresses that the node wrote to `node.json` when it started. */
const readAnnouncement = async (dataDir: string): Promise<Pick<NodeAccess, 'peerId' | 'multiaddrs' | 'httpUrl'>> => {
  try {
    const { peer_id, multiaddrs, http_url } = JSON.parse(await readFile(join(dataDir, 'node.json'), 'utf8')) as {
      readonly peer_id: string
      readonly multiaddrs: readonly string[]
      readonly http_url?: string
    }
    return { peerId: peer_id, multiaddrs, httpUrl: http_url }
  } catch (cause) {
    throw notRunning(dataDir, cause)
  }
}
