export const DEFAULT_BUDGET_MS = 2
/** Work ends when it has waited this long for the disk or for a processor, after the first half of its budget. */
const WAIT_MAX_MS = 20

/** The processor time that this process has used, in milliseconds. */
const processorMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

/**
 * The time that SQLite may still work. The first half is measured by the clock, which is cheap, and the second half in processor
 * time. So a quick read does not move merely because a busy machine has interrupted it.
 */
export class Budget {
  /** Whether {@link check} has ended the work. */
  isSpent = false
  #halfMs = 0
  #checkAtMs = 0
  #secondHalf: { readonly atMs: number; readonly processorMs: number } | undefined

  start(ms: number): void {
    this.isSpent = false
    this.#halfMs = ms / 2
    this.#checkAtMs = performance.now() + ms / 2
    this.#secondHalf = undefined
  }

  /** @returns whether the work must end */
  check(): boolean {
    const atMs = performance.now()
    if (atMs < this.#checkAtMs) return this.isSpent
    const usedMs = processorMs()
    this.#secondHalf ??= { atMs, processorMs: usedMs }
    const leftMs = this.#halfMs - (usedMs - this.#secondHalf.processorMs)
    this.#checkAtMs = atMs + leftMs
    this.isSpent ||= leftMs <= 0 || atMs - this.#secondHalf.atMs > this.#halfMs + WAIT_MAX_MS
    return this.isSpent
  }
}
