import { type Backoff, backoffMs } from '@dbcluster/base/portable'
import { toDbClusterError } from '@dbcluster/protocol'

/** Tracks when a repeated task may run next, and why its last attempt failed. */
export class Attempts {
  readonly #backoff: Backoff
  #pause = { fromMs: 0, untilMs: 0 }
  /** Failures since the last success. */
  failures = 0
  /** The error message of the last attempt. Undefined if that attempt threw no error. */
  reason: string | undefined

  constructor(backoff: Backoff) {
    this.#backoff = backoff
  }

  /** Whether the next attempt may run. If the clock jumps back to before the pause began, the pause is ignored, to avoid a long wait. */
  isDue(nowMs: number): boolean {
    return nowMs >= this.#pause.untilMs || nowMs < this.#pause.fromMs
  }

  pause(fromMs: number, durationMs: number): void {
    this.#pause = { fromMs, untilMs: fromMs + durationMs }
  }

  onSucceeded(): void {
    this.failures = 0
    this.reason = undefined
  }

  /** Counts a failure, and delays the next attempt. @param thrown the error to keep in `reason`; omit it if there is no error to report */
  onFailed(nowMs: number, thrown?: unknown): void {
    this.pause(nowMs, backoffMs(this.failures, this.#backoff))
    this.failures += 1
    this.reason = thrown === undefined ? undefined : toDbClusterError(thrown).message
  }

  /** Lets the next attempt run at once. */
  retryNow(): void {
    this.pause(0, 0)
  }
}
