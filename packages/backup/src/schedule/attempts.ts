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

  /** Whether the task may run now. Also true if the clock was set back to before the pause, because the pause would otherwise last too long. */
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

  /** Counts a failure, and delays the next attempt. @param thrown the error; omit it if this node just could not do the task */
  onFailed(nowMs: number, thrown?: unknown): void {
    this.pause(nowMs, backoffMs(this.failures, this.#backoff))
    this.failures += 1
    this.reason = thrown === undefined ? undefined : toDbClusterError(thrown).message
  }

  /** Ends the pause. */
  retryNow(): void {
    this.pause(0, 0)
  }
}
