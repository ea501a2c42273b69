/** Notifies live queries when the data of a replica may have changed, or when a read lease on the replica may have ended. */
export class Changes {
  /** True after a failed write, which rqlited may still apply. A live query clears the flag, and reads through Raft to wait for that write. */
  isUnsettled = false
  /** Counts the writes of this node that may have changed a row or the schema. */
  effects = 0
  /** The number of writes that wait for rqlited's response. It includes writes whose callers have given up, although those hold no lock. */
  openWrites = 0
  /** The last time (from `monotonicMs`) at which a write ended with an unknown outcome. */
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
