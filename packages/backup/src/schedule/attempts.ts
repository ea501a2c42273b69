import { type Backoff, backoffMs } from '@dbcluster/base/portable'
import { toDbClusterError } from '@dbcluster/protocol'

/** When a repeated task may run next, and why its last attempt failed. */
export class Attempts {
  readonly #backoff: Backoff
  #pause = { fromMs: 0, untilMs: 0 }
  /** Failures since the last success. */
  failures = 0
  /** Absent: the last attempt did not fail. */
  reason: string | undefined

  constructor(backoff: Backoff) {
    this.#backoff = backoff
  }

  /** Whether the pause is over. It also ends if the clock was set back, which would otherwise prolong it. */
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

  /** @param thrown absent if there was no error, and this node just could not do the task */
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
