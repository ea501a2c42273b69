/** A process without free descriptors would fail again at once. */
const RETRY_MS = 100

/** How `node:cluster` passes a connection to a worker (lib/internal/cluster/round_robin_handle.js of Node.js). */
interface HandleMessage {
  readonly cmd: string
  readonly msg?: { readonly act?: string; readonly seq?: number }
}

/**
 * A process without a free descriptor gets the message about a new connection, but not its socket. Node.js then sends no response, so
 * the node would never pass this process another connection. This declines the connection instead, and the node offers it again.
 */
export const returnLostConnections = (): void => {
  process.on('internalMessage', ({ cmd, msg }: HandleMessage, socket: unknown) => {
    if (cmd !== 'NODE_HANDLE' || socket || msg?.act !== 'newconn') return
    setTimeout(() => process.send?.({ cmd: 'NODE_CLUSTER', ack: msg.seq, accepted: false }), RETRY_MS)
  })
}
