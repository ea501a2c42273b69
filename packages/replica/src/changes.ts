/** Notifies live queries when the data of a replica may have changed, or when a read lease on the replica may have ended. */
export class Changes {
  /** Whether Raft might still apply a write that was reported as failed. If true, the next live query first waits for Raft's pending writes. */
  isUnsettled = false
  /** Counts the writes of this node that may have changed a row or the schema. */
  effects = 0
  /** The number of writes that await rqlited's response. This includes writes whose callers have stopped waiting and released the write lock. */
  openWrites = 0
  /** The last time (from `monotonicMs`) at which a write ended with an unknown outcome. */
  unknownAtMs = Number.NEGATIVE_INFINITY
  readonly #listeners = new Set<() => void>()
  #count = 0

  /** The number of calls to `announce` so far. */
  get count(): number {
    return this.#count
  }

  get isWatched(): boolean {
    return this.#listeners.size > 0
  }

  announce(): void {
    this.#count += 1
    for (const listener of this.#listeners) listener()
  }

  /** Calls `listener` at each `announce`. @returns a function that removes the listener */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
}
