/** Announces that the data of a replica may have changed, or that a lease on it may have ended. Live queries wait for that. */
export class Changes {
  /** A write has failed, and rqlited may still apply it. A reader clears this before it sends a read through Raft. */
  isUnsettled = false
  /** Counts the writes of this node that may have changed a row or the schema. */
  effects = 0
  /** The number of writes that wait for rqlited's response. If a caller has given up, its write still counts here, but holds no lock. */
  openWrites = 0
  /** When a write last ended without an outcome, by `monotonicMs`. */
  unknownAtMs = Number.NEGATIVE_INFINITY
  readonly #listeners = new Set<() => void>()
  #count = 0

  /** The number of announcements so far. */
  get count(): number {
    return this.#count
  }

  announce(): void {
    this.#count += 1
    for (const listener of this.#listeners) listener()
  }

  /** @returns a function that stops listening */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
}
