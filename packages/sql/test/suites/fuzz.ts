import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { SCHEMA } from '../support/corpus.js'
import { fuzz } from '../support/fuzz.js'
import { type Judge, openJudge } from '../support/sqlite.js'

/** To see a failure again: DBCLUSTER_TEST_SEED=... as it was printed. */
const seed = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)

/** Random texts for the SQL package; `texts` says how many. */
export const describeFuzz = ({ texts }: { readonly texts: number }): void => {
  let judge: Judge
  beforeAll(async () => {
    judge = await openJudge(`${SCHEMA} ALTER TABLE t ADD COLUMN at; ALTER TABLE t ADD COLUMN r;
      ALTER TABLE users ADD COLUMN at; ALTER TABLE users ADD COLUMN r`)
  })
  afterAll(() => judge?.close())

  test(`${texts} texts do not crash, hang or slow it down, and it agrees with SQLite (DBCLUSTER_TEST_SEED=${seed})`, () => {
    // The seed is printed first, because a text that hangs the process prints nothing later.
    process.stdout.write(`fuzzing ${texts} texts from seed ${seed}\n`)
    const report = fuzz(judge, seed, texts)
    process.stdout.write(`fuzzed from seed ${seed}: ${JSON.stringify(report)}\n`)
    // Texts that are all refused prove little.
    expect(report.accepted).toBeGreaterThan(texts / 50)
    expect(report.rewritten).toBeGreaterThan(0)
  })
}
