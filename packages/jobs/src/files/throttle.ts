import { setTimeout as pause } from 'node:timers/promises'

/** Time between two parts while requests use databases of this node. Parts of 1 MiB then make 20 MB/s. */
const PART_INTERVAL_MS = 50
/** Parts that pass over libp2p wait this many times longer, because both processes copy them several times in memory. */
const LIBP2P_FACTOR = 5
/** Databases count as in use for this long after their last operation. */
const USED_MS = 500

/** Slows down the parts of a file while databases are in use, so that their requests are not delayed. */
export class Throttle {
  readonly #quietMs: () => number
  #nextAtMs = 0

  /** @param quietMs the time since the last request to a database of this node */
  constructor(quietMs: () => number) {
    this.#quietMs = quietMs
  }

  /** Resolves when the next part may pass. @param overLibp2p whether it passes over libp2p. @default false */
  async wait({ overLibp2p = false } = {}): Promise<void> {
    const nowMs = performance.now()
    const atMs = this.#quietMs() > USED_MS ? nowMs : Math.max(nowMs, this.#nextAtMs)
    this.#nextAtMs = atMs + PART_INTERVAL_MS * (overLibp2p ? LIBP2P_FACTOR : 1)
    if (atMs > nowMs) await pause(atMs - nowMs)
  }
}
