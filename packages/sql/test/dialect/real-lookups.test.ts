import { expect, test } from '@jest/globals'
import { withRealLookups, writtenText } from '../../src/dialect/real-lookups.js'
import { planStatement } from '../../src/index.js'
import { openReader } from './reader.js'

test.each([
  0.1 + 0.2,
  -2.5,
  100.5,
  1e-4,
  1e-5,
  1e15,
  1e15 - 0.125,
  123456789012345.6,
  1735689600123456,
  -1e100,
  5e-324,
])('the text of %d has the 15 digits of a write', (real) =>
  expect([[writtenText(real)]]).toEqual(openReader()(`SELECT printf('%!.15g', ${real.toExponential()})`)),
)

test.each([
  ['SELECT 1 FROM t WHERE a = ? AND b = ?', [7, { $real: 1735689600123 }]],
  ['SELECT 1 FROM t WHERE a = ? AND b BETWEEN ? AND ?', ['x', 0.5, 1.5]],
  ['SELECT 1 FROM t WHERE a * 2 = ? OR ? IN (a, b)', [0.5, 0.5]],
])('a read that looks up no such REAL stays as it is: %s', (sql, values) => {
  const read = { plan: planStatement(sql), values }
  expect(withRealLookups(read)).toBe(read)
})

test('a statement keeps its text for other values, and stays within the limit of parameters', () => {
  const plan = planStatement('SELECT 1 FROM t WHERE a = ?')
  expect(withRealLookups({ plan, values: [0.5] }).plan.sql).toBe(
    withRealLookups({ plan, values: [0.1 + 0.2] }).plan.sql,
  )
  const values = Array<number>(20_000).fill(0.5)
  const long = withRealLookups({ plan: planStatement(`SELECT 1 FROM t WHERE a IN (${values.map(() => '?')})`), values })
  expect([long.values.length, long.plan.parameters.count]).toEqual([32_766, 32_766])
})
