/** How many message counters are tracked, from the highest counter downwards. Lower counters are rejected as replays. */
export const WINDOW = 1_024n

/** Accepts each message counter only once. Counters within the window may arrive in any order. Memory use is bounded for any input. */
export class ReplayWindow {
  readonly #seen = new Set<bigint>()
  #highest = 0n

  /** Records a counter, and returns whether it is new. Returns false for a counter that was seen before, or that is too old to check. */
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
