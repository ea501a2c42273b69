/** The bounds of an exponential backoff. */
export interface Backoff {
  /** The delay before the first retry. Greater than 0. */
  readonly firstMs: number
  readonly maxMs: number
}

/** The delay before the next retry: `firstMs` when `retries` is 0, doubled for each retry, at most `maxMs`. */
export const backoffMs = (retries: number, { firstMs, maxMs }: Backoff): number =>
  Math.min(maxMs, firstMs * 2 ** retries)

/**
 * A delay between half of `delayMs` and all of it, so that many callers do not retry at the same moment.
 * @param random 0 (included) to 1 (excluded)
 */
export const withJitter = (delayMs: number, random: number): number => delayMs / 2 + (delayMs / 2) * random
