/** Notices when events come often: at least `count` of them within `windowMs`. */
export class BurstDetector {
  readonly #windowMs: number
  /** The times of the last events, as a ring. */
  readonly #timesMs: number[]
  #oldest = 0

  /** @param count with 0, it always reports a burst */
  constructor(count: number, windowMs: number) {
    this.#windowMs = windowMs
    this.#timesMs = new Array<number>(count).fill(Number.NEGATIVE_INFINITY)
  }

  record(nowMs: number): void {
    if (this.#timesMs.length === 0) return
    this.#timesMs[this.#oldest] = nowMs
    this.#oldest = (this.#oldest + 1) % this.#timesMs.length
  }

  isBurst(nowMs: number): boolean {
    return nowMs - (this.#timesMs[this.#oldest] ?? nowMs) <= this.#windowMs
  }
}
