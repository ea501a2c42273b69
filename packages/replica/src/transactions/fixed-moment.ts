import { randomBytes } from 'node:crypto'
import type { CheckedStatement } from '../check-statements.js'
import { RetryHints } from '../rewrite/retry-hints.js'

/** Fixes the time and the random bytes of a statement that runs several times. */
export const fixedMoment = (): NonNullable<CheckedStatement['moment']> => {
  const nowMs = Date.now()
  const given: Buffer[] = []
  const hints = new RetryHints()
  return () => {
    let calls = 0
    return {
      nowMs,
      hints,
      randomBytes: (count) => {
        const known = given[calls] ?? Buffer.alloc(0)
        // A later attempt may need more random bytes than the first.
        const bytes = known.length >= count ? known : Buffer.concat([known, randomBytes(count - known.length)])
        given[calls] = bytes
        calls += 1
        return bytes.subarray(0, count)
      },
    }
  }
}
