import { randomBytes } from 'node:crypto'
import type { CheckedStatement } from '../check-statements.js'
import { Lessons } from '../rewrite/lessons.js'

/** Fixes the time and the random bytes of a statement that runs several times. */
export const fixedMoment = (): NonNullable<CheckedStatement['moment']> => {
  const nowMs = Date.now()
  const given: Buffer[] = []
  const lessons = new Lessons()
  return () => {
    let calls = 0
    return {
      nowMs,
      lessons,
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
