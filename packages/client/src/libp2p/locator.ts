import type { CancelSignal } from '@dbcluster/protocol/client'
import { startDeadline } from '../deadline.js'
import { exchange, type Nodes } from './exchange.js'
import type { Placements } from './placements.js'

/** Most placements that we ask for at the same time. For others, the next call to the database asks again. */
const LOCATES_MAX = 16
const LOCATE_TIMEOUT_MS = 5_000

/** Asks in the background which nodes hold a database, so that no call waits for the answer. */
export class Locator {
  readonly #nodes: Nodes
  readonly #placements: Placements
  readonly #closing: CancelSignal
  readonly #running = new Set<string>()

  constructor(nodes: Nodes, placements: Placements, closing: CancelSignal) {
    this.#nodes = nodes
    this.#placements = placements
    this.#closing = closing
  }

  locate(key: string, database: string, credential: string | undefined): void {
    const { network } = this.#nodes
    const peerId = network.connectedPeers().find((peer) => !network.health(peer).silent)
    if (peerId === undefined || this.#running.has(key) || this.#running.size >= LOCATES_MAX) return
    this.#running.add(key)
    void this.#ask(peerId, database, credential)
      .then((placement) => this.#placements.set(key, placement))
      // Without a placement, calls go to any node, which forwards them.
      .catch(() => undefined)
      .finally(() => this.#running.delete(key))
  }

  async #ask(peerId: string, database: string, credential: string | undefined): Promise<readonly string[]> {
    const deadline = startDeadline({ timeoutMs: LOCATE_TIMEOUT_MS, closing: this.#closing })
    try {
      const { result } = await exchange<'locate'>(
        this.#nodes,
        peerId,
        { op: 'locate', database },
        { credential, requestId: 'locate', deadline },
      )
      const connected = new Set(this.#nodes.network.connectedPeers())
      for (const replica of result.replicas) {
        if (!connected.has(replica.peerId) && replica.multiaddrs.length > 0)
          this.#nodes.network.want(replica.peerId, replica.multiaddrs)
      }
      return result.replicas.map((replica) => replica.peerId)
    } finally {
      deadline.release()
    }
  }
}
