/** How many counters below the highest one are tracked. Older ones count as seen. */
export const WINDOW = 1_024n

/** Accepts each counter once, in any order within the window. Its memory is bounded for any input. */
export class ReplayWindow {
  readonly #seen = new Set<bigint>()
  #highest = 0n

  /** Whether the counter is new. False if it was seen before, or is too old to be sure. */
  take(counter: bigint): boolean {
    if (counter <= 0n || counter + WINDOW <= this.#highest || this.#seen.has(counter)) return false
    this.#seen.add(counter)
    if (counter > this.#highest) {
      this.#highest = counter
      if (this.#seen.size > 2 * Number(WINDOW)) this.#forget()
    }
    return true
  }

  #forget(): void {
    for (const counter of this.#seen) if (counter + WINDOW <= this.#highest) this.#seen.delete(counter)
  }
}
