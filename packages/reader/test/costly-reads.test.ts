import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { COSTLY_READS, CostlyReads } from './support/costly-reads.js'
import { readerProgram } from './support/reader-program.js'

/** Unbounded, most of these reads take seconds. `pnpm bench costly` measures them against 20 ms. */
const HELD_MAX_MS = 200

let reads: CostlyReads
beforeAll(() => {
  reads = new CostlyReads(readerProgram())
})
afterAll(() => reads.close())

it.each(Object.entries(COSTLY_READS))('%s soon leaves the calling process, also behind a view', async (_, read) => {
  for (const isBehindView of [false, true]) {
    const { outcome, heldMs, afterwards } = await reads.run(read, isBehindView)
    expect(outcome).toMatch(/^(?:budget|new|function|size|error|\[\])$/)
    expect(heldMs).toBeLessThan(HELD_MAX_MS)
    expect(afterwards).toBe('[[7]]')
  }
})
