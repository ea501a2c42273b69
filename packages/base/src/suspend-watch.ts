/** The two clocks are read one after the other, and one has whole milliseconds. So a smaller difference means nothing. */
const NOISE_MS = 20

/**
 * Notices that the machine was suspended. The monotonic clock stands still meanwhile, and the system sets the wall clock forward before any
 * process continues. A correction of the wall clock looks the same, so a caller may only end its own rights early.
 */
export class SuspendWatch {
  readonly #monotonicMs: () => number
  #wallMs = Date.now()
  #offsetMs: number

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs
    this.#offsetMs = this.#wallMs - monotonicMs()
  }

  /** How long the machine may have been suspended since the last call; usually 0. */
  takeMs(): number {
    const wallMs = Date.now()
    if (wallMs === this.#wallMs) return 0
    const offsetMs = wallMs - this.#monotonicMs()
    const jumpMs = offsetMs - this.#offsetMs
    this.#wallMs = wallMs
    this.#offsetMs = offsetMs
    return jumpMs > NOISE_MS ? jumpMs : 0
  }
}
