import { setTimeout as pause } from 'node:timers/promises'

/** Settings of {@link eventually}. */
export interface EventuallyInit {
  /** @default 120_000 */
  readonly limitMs?: number
  /** @default a quarter of the time waited so far, from 20 to 250: each poll costs the nodes processor time */
  readonly everyMs?: number
  /** An error for which it returns false ends the wait. @default every error means "not yet" */
  readonly mayRetry?: (error: unknown) => boolean
}

/**
 * Looks until a value is there, or a condition holds, and returns it. What throws is "not yet".
 * @throws Error after the limit: with what was waited for, and the last reason
 */
export const eventually = async <T>(
  what: string,
  look: () => T | Promise<T>,
  { limitMs = 120_000, everyMs, mayRetry }: EventuallyInit = {},
): Promise<Exclude<T, false | undefined>> => {
  const startedAtMs = performance.now()
  for (;;) {
    let last: unknown
    try {
      const found = await look()
      if (found !== false && found !== undefined) return found as Exclude<T, false | undefined>
    } catch (error) {
      if (mayRetry?.(error) === false) throw new Error(`${what}: failed for good: ${error}`, { cause: error })
      last = error
    }
    const waitedMs = performance.now() - startedAtMs
    if (waitedMs > limitMs) {
      const reason = last === undefined ? '' : `; at last: ${last instanceof Error ? last.message : String(last)}`
      throw new Error(`not within ${limitMs} ms: ${what}${reason}`, { cause: last })
    }
    await pause(everyMs ?? Math.min(250, Math.max(20, waitedMs / 4)))
  }
}
