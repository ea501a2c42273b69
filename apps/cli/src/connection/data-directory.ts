import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import { DbClusterError } from '@dbcluster/protocol'
import { createLogger, deriveKey, loadOrCreateKeys } from '@dbcluster/runtime'

/** The placeholder for the app in a token that is not for a particular app. */
const NO_APP = 'operator'

/** What a command needs to ask the node of a data directory. */
export interface NodeAccess {
  readonly peerId: string
  readonly multiaddrs: readonly string[]
  /** Where the node serves the HTTP API, if it does. */
  readonly httpUrl: string | undefined
  readonly networkKey: Uint8Array
  /** A credential of an operator, valid for a minute, for one app or for none in particular. */
  operatorToken(app?: string): string
}

/**
 * Reads the address and the keys of the node of a data directory. With the cluster key, the command signs credentials of
 * an operator.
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

/** The node of a data directory does not run. */
export const notRunning = (dataDir: string, cause: unknown): DbClusterError =>
  new DbClusterError('NODE_UNREACHABLE', `the node of ${dataDir} is not running`, {
    hint: 'start it, or name the data directory of another node on this machine with --data-dir',
    cause,
  })

/** What the node wrote when it started. */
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
