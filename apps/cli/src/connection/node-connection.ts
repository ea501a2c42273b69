import { createHttpTransport, type Transport } from '@dbcluster/client'
import { createLibp2pTransport } from '@dbcluster/client/libp2p'
import { isDbClusterError } from '@dbcluster/protocol'
import { ownerOf } from '../dev/leftovers.js'
import { type NodeAccess, notRunning, readNodeAccess } from './data-directory.js'

const CONNECT_MS = 10_000
/** A shorter timeout for a node whose process is not visible on this machine. The node may still run in a container. */
const CONNECT_TO_STOPPED_MS = 2_000

/** The node of a data directory, and a connection to it. */
export interface NodeConnection {
  readonly access: NodeAccess
  readonly transport: Transport
}

/**
 * Connects to the node of a data directory for one task.
 * @param over `http` starts faster, and is for operations that the HTTP API has; libp2p replaces it if the node serves no HTTP
 * @throws DbClusterError `NODE_UNREACHABLE` if it does not run, `NETWORK_MISMATCH`, `KEY_MISSING`, `KEY_INVALID`, and what the task throws
 */
export const withNode = async <T>(
  dataDir: string,
  over: 'http' | 'libp2p',
  task: (connection: NodeConnection) => Promise<T>,
): Promise<T> => {
  const access = await readNodeAccess(dataDir)
  const isRunning = (await ownerOf(dataDir)) !== undefined
  const transport =
    over === 'http' && access.httpUrl !== undefined
      ? createHttpTransport({ url: access.httpUrl })
      : createLibp2pTransport({
          bootstrapPeers: access.multiaddrs,
          networkKey: access.networkKey,
          connectTimeoutMs: isRunning ? CONNECT_MS : CONNECT_TO_STOPPED_MS,
        })
  try {
    await transport.connect().catch((error: unknown) => {
      const isSilent = isDbClusterError(error) && error.code === 'NODE_UNREACHABLE'
      throw isSilent && !isRunning ? notRunning(dataDir, error) : error
    })
    return await task({ access, transport })
  } finally {
    await transport.close()
  }
}
