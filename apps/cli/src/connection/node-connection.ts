import { createHttpTransport, type Transport } from '@dbcluster/client'
import { createLibp2pTransport } from '@dbcluster/client/libp2p'
import { isDbClusterError } from '@dbcluster/protocol'
import { ownerOf } from '../dev/leftovers.js'
import { type NodeAccess, notRunning, readNodeAccess } from './data-directory.js'

const CONNECT_MS = 10_000
/** The connect timeout if the node's process was not found. The node may still be running, for example in a container. */
const CONNECT_TO_STOPPED_MS = 2_000

/** A connection to a local node, together with the node's addresses and credentials. */
export interface NodeConnection {
  readonly access: NodeAccess
  readonly transport: Transport
}

/**
 * Connects to the node that owns `dataDir`, runs `task`, and closes the connection.
 * @param over the preferred transport. `http` connects faster, but supports fewer operations. If the node serves no HTTP, libp2p is used
 * @throws DbClusterError `NODE_UNREACHABLE` if the node is not running; also `NETWORK_MISMATCH`, `KEY_MISSING`, `KEY_INVALID`, or the task's errors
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
