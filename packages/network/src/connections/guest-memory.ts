import type { Logger } from '@dbcluster/protocol'
import type { NetworkConfig } from '../config.js'
import type { NetworkCounts } from '../network.js'
import type { Connections } from './connections.js'

/** Measuring memory use visits every stream. So it is repeated only after traffic that amounts to this fraction of `guestMaxBytes`. */
const COUNT_EVERY = 1 / 16

/** The memory that one incoming stream takes. */
interface HeldMemory {
  readonly peerId: string
  readonly isGuest: boolean
  readonly heldBytes: number
}

/** The parts of the host that {@link GuestMemory} uses. */
export interface GuestMemoryParts {
  readonly config: NetworkConfig
  readonly logger: Logger
  readonly counts: NetworkCounts
  readonly connections: Connections
  readonly protocols: { readonly channels: Iterable<HeldMemory> }
}

/**
 * Limits the total memory held for guests (peers that are not members). A limit per peer would not help, because anyone with the
 * network key can connect under many peer ids. Above the limit, the guests that use the most memory are disconnected.
 */
export class GuestMemory {
  readonly #parts: GuestMemoryParts
  #sinceCount = 0

  constructor(parts: GuestMemoryParts) {
    this.#parts = parts
  }

  /** Records that a stream has received these bytes, or queued them for sending. */
  passed(bytes: number): void {
    this.#sinceCount += bytes
    if (this.#sinceCount < this.#parts.config.guestMaxBytes * COUNT_EVERY) return
    this.#sinceCount = 0
    this.#count()
  }

  #count(): void {
    const { logger, connections, counts, protocols, config } = this.#parts
    const held = new Map<string, number>()
    for (const { isGuest, peerId, heldBytes } of protocols.channels) {
      if (isGuest) held.set(peerId, (held.get(peerId) ?? 0) + heldBytes)
    }
    let total = [...held.values()].reduce((sum, bytes) => sum + bytes, 0)
    for (const [peer, bytes] of [...held].sort((a, b) => b[1] - a[1])) {
      if (total <= config.guestMaxBytes) return
      total -= bytes
      counts.guestsDisconnected++
      const fields = { peer, bytes, max_bytes: config.guestMaxBytes }
      logger.warn('Disconnected an application that used too much memory of this node', fields)
      const text = `more than ${config.guestMaxBytes} bytes are held for applications, ${bytes} of them for this one`
      connections.abort(peer, new Error(text))
    }
  }
}
