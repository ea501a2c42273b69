import { buildNode, type Cleanup } from './node.js'
import type { NodeInit } from './node-init.js'

/** One node: its processes, its part in the network, its query path. */
export interface Node {
  /** Begins to read the TLS certificate again. The log has the outcome. */
  reload(): void
  /**
   * Stops this node's rqlited processes, each when nothing is under way on it, answers what is left, and leaves. Nothing
   * acknowledged is lost. Idempotent.
   */
  stop(): Promise<void>
}

/**
 * Builds one node from its configuration and starts it.
 * @throws DbClusterError `DATA_DIR_LOCKED`, `KEY_MISSING`, `KEY_INVALID`, `RQLITED_NOT_FOUND`, `RQLITED_REFUSED`,
 * `STORE_CORRUPT`, `STORE_WRITE_FAILED`, `VERSION_TOO_OLD`, `LISTEN_FAILED`
 */
export const startNode = async (init: NodeInit): Promise<Node> => {
  const cleanups: Cleanup[] = []
  const stop = async (): Promise<void> => {
    for (let cleanup = cleanups.pop(); cleanup !== undefined; cleanup = cleanups.pop()) await cleanup()
  }
  try {
    const reload = await buildNode(init, (cleanup) => {
      cleanups.push(cleanup)
    })
    return { reload, stop }
  } catch (error) {
    await stop()
    throw error
  }
}
