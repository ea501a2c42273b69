import { LruMap } from '@dbcluster/base'
import type { RateState } from '@dbcluster/protocol'

/** Callers whose rate is remembered. At the limit, the least recently seen caller is forgotten. */
const CALLERS_MAX = 10_000

/** The decision about one request. */
export interface RateOutcome {
  readonly state: RateState
  /** Time until the request would be admitted; 0 if it was. */
  readonly waitMs: number
}

/**
 * How many requests a second each caller may make, in bursts of one second's worth: the generic cell rate algorithm
 * (ITU-T I.371), one number per caller and no timers.
 */
export class RateLimiter {
  readonly #perSecond: number
  readonly #nowMs: () => number
  /** When each caller may send a full burst again. */
  readonly #wholeAtMs = new LruMap<number>(CALLERS_MAX)

  /** @param perSecond the allowed requests per second, which is also the size of a burst */
  constructor(perSecond: number, nowMs: () => number) {
    this.#perSecond = perSecond
    this.#nowMs = nowMs
  }

  take(caller: string): RateOutcome {
    const nowMs = this.#nowMs()
    const wholeAtMs = Math.max(this.#wholeAtMs.get(caller) ?? 0, nowMs)
    const next = wholeAtMs + 1_000 / this.#perSecond
    // The extra 0.001 ms prevents rounding errors from refusing the last request of a burst.
    const waitMs = next - nowMs - 1_000.001
    // Rounding could otherwise report one request as remaining.
    if (waitMs > 0) return { state: { ...this.#state(wholeAtMs - nowMs), remaining: 0 }, waitMs }
    this.#wholeAtMs.set(caller, next)
    return { state: this.#state(next - nowMs), waitMs: 0 }
  }

  /** Counts requests that were already served, and returns what remains. */
  charge(caller: string, requests: number): RateState {
    const nowMs = this.#nowMs()
    const wholeAtMs = Math.max(this.#wholeAtMs.get(caller) ?? 0, nowMs) + (requests * 1_000) / this.#perSecond
    this.#wholeAtMs.set(caller, wholeAtMs)
    return this.#state(wholeAtMs - nowMs)
  }

  #state(owedMs: number): RateState {
    const used = Math.ceil((owedMs * this.#perSecond) / 1_000 - 0.001)
    return {
      limit: this.#perSecond,
      remaining: Math.max(0, this.#perSecond - used),
      resetSeconds: Math.ceil(owedMs / 1_000),
    }
  }
}
