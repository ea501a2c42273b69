import { setTimeout as pause } from 'node:timers/promises'

/** The interval between two file parts while this node's databases are in use. With parts of 1 MiB, the rate is 20 MB/s. */
const PART_INTERVAL_MS = 50
/** The multiplier of `PART_INTERVAL_MS` for libp2p transfers. They cost more, because both sides copy each part several times. */
const LIBP2P_FACTOR = 5
/** Databases count as in use for this long after their last operation. */
const USED_MS = 500

/** Slows down a file transfer while databases are in use, so that the transfer does not delay queries. */
export class Throttle {
  readonly #quietMs: () => number
  #nextAtMs = 0

  /** Creates a throttle. `quietMs` must return how long all databases on this node have been idle. */
  constructor(quietMs: () => number) {
    this.#quietMs = quietMs
  }

  /** Resolves when the next file part may be transferred. @param overLibp2p whether the part travels over libp2p. @default false */
  async wait({ overLibp2p = false } = {}): Promise<void> {
    const nowMs = performance.now()
    const atMs = this.#quietMs() > USED_MS ? nowMs : Math.max(nowMs, this.#nextAtMs)
    this.#nextAtMs = atMs + PART_INTERVAL_MS * (overLibp2p ? LIBP2P_FACTOR : 1)
    if (atMs > nowMs) await pause(atMs - nowMs)
  }
}
