import { randomBytes } from 'node:crypto'
import type { CheckedStatement } from '../check-statements.js'
import { RetryHints } from '../rewrite/retry-hints.js'

/** Gives a statement the same current time and the same random bytes each time it runs. */
export const fixedMoment = (nowMs: number): NonNullable<CheckedStatement['moment']> => {
  const given: Buffer[] = []
  const hints = new RetryHints()
  return () => {
    let calls = 0
    return {
      nowMs,
      hints,
      randomBytes: (count) => {
        const known = given[calls] ?? Buffer.alloc(0)
        // Keep the earlier random bytes, and append new ones if this attempt needs more.
        const bytes = known.length >= count ? known : Buffer.concat([known, randomBytes(count - known.length)])
        given[calls] = bytes
        calls += 1
        return bytes.subarray(0, count)
      },
    }
  }
}
