import { expect, test } from '@jest/globals'
import { claimIn, type ProofRow, recordEntry, sumOf, valueOfEntry } from '../src/proof/proof-table.js'
import { isPastState, judge } from '../src/proof/verdict.js'

const sumBelow = (open: number, failed: readonly number[] = []): number =>
  sumOf(Array.from({ length: open }, (_, at) => (at === 0 || failed.includes(at) ? 0 : valueOfEntry(at))))
/** @param failed at the leader */
const claim = (number: number, open = number, failed: readonly number[] = []) => ({
  ...{ origin: 7, number, open, sum: sumBelow(open, failed) },
})
const row = (of: ReturnType<typeof claim>, misses = 0): ProofRow => {
  const value = valueOfEntry(of.number, misses)
  return { ...of, value, total: value }
}
const [one, two, three] = [claim(1), claim(2), claim(3)]

test.each([
  ['has all entries', [row(one), row(two)], [two, one], false, []],
  ['lacks an earlier entry', [row(one), row(three)], [three, two], true, []],
  ['lacks the last two entries', [row(one)], [three, two], true, [3]],
  ['lacks the last entry', [row(one)], [two, one], false, [2]],
  ['lacks a write of the last entry', [row(one), row(two, 5)], [two, one], false, [2]],
  ['lacks an entry that has failed at the leader', [row(one), row(claim(3, 3, [2]))], [claim(3, 3, [2])], false, []],
  ['has an entry that has failed at the leader', [row(one), row(two), row(claim(3, 3, [2]))], [], true, []],
  ['lacks an entry that has overtaken the last one', [row(one), row(two)], [two, claim(3, 2), one], false, [3]],
  ['waits for an entry that was overtaken', [row(one), row(claim(3, 2))], [claim(3, 2), one], false, []],
  ['is from another cluster', [{ ...row(three), origin: 6 }], [], false, []],
])('the verdict on a file that %s', (_, rows, logged, differs, doubts) => {
  expect(judge(7, rows, logged)).toMatchObject({ differs, doubts })
})

test('without the log, only a state that the database has had passes', () => {
  const states = [[], [row(one)], [row(one), row(three)], [row(one), row(claim(3, 2))], [row(one), row(two, 5)]]
  expect(states.map((rows) => isPastState(7, rows))).toEqual([true, true, false, false, false])
})

test('the claim is found in both forms of the statement, and in no text of a caller', () => {
  const { sql } = recordEntry(three)
  expect([sql, recordEntry(three, '1').sql, `SELECT '${sql}'`].map(claimIn)).toEqual([three, three, undefined])
})
