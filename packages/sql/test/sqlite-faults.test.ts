import { expect, test } from '@jest/globals'
import { oldestVersion } from '../src/dialect/engine.js'
import { createSqlPlanner, refusingSqliteFaults } from '../src/index.js'

// These statements are only planned; no SQLite runs them.
const plan = (version: string | undefined, sql: string) => () =>
  refusingSqliteFaults(createSqlPlanner(), () => version).plan(sql)
const refused = (advisory: string) =>
  expect.objectContaining({ code: 'SQL_FORBIDDEN', message: expect.stringContaining(advisory) })
const list = (count: number, item: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => item(index)).join(',')

test.each([
  'SELECT concat_ws(a, b, c) FROM t',
  'INSERT INTO t VALUES (CONCAT_WS /**/ (?, 1, 2))',
  `UPDATE t SET a = "concat_ws"("b", 1, 2)`,
  `SELECT [concat_ws](',' || a, 1, 2) FROM t`,
  'SELECT CAST(concat_ws(a, 1, 2) AS MATERIALIZED(1)) FROM t',
  `SELECT concat_ws(',', concat_ws(a, 1, 2)) FROM t`,
  'CREATE VIEW v AS SELECT concat_ws(a, b, c) FROM t',
  'CREATE TABLE u (a, b AS (concat_ws(a, 1, 2)))',
  'CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT concat_ws(new.a, 1, 2); END',
])('%s is refused before SQLite 3.49.1', (sql) => {
  for (const version of ['3.45.1', '3.49.0', undefined]) expect(plan(version, sql)).toThrow(refused('CVE-2025-3277'))
  for (const version of ['3.49.1', '3.100.0']) expect(plan(version, sql)).not.toThrow()
})

test('a long literal is refused as a separator, too', () => {
  expect(plan('3.45.1', `SELECT concat_ws('${'x'.repeat(1_001)}', 1, 2)`)).toThrow(refused('CVE-2025-29087'))
})

test.each([
  `SELECT concat_ws(', ', a, b), concat_ws(NULL, a), concat_ws(0, a, b) FROM t`,
  `SELECT concat(a, b), 'concat_ws(a, b)', concat_ws FROM t -- concat_ws(a, b)`,
])('%s passes on every version', (sql) => {
  expect(plan('3.45.1', sql)).not.toThrow()
})

test.each([
  ['calls', `SELECT 1 FROM t ORDER BY 1 IN (${list(32_001, () => 'sum(a)')})`],
  [
    'columns',
    `SELECT 1 IN (${list(32_001, (index) => `t${index % 20}.c${Math.floor(index / 20)}`)}) FROM t GROUP BY a`,
  ],
])('an aggregate query with too many %s is refused before SQLite 3.50.2', (_, sql) => {
  expect(plan('3.50.1', sql)).toThrow(refused('CVE-2025-6965'))
  expect(plan('3.50.2', sql)).not.toThrow()
})

test('a long statement with few aggregate terms passes', () => {
  expect(plan('3.45.1', `SELECT count(*) FROM t WHERE a IN (${list(40_000, (index) => `'${index}'`)})`)).not.toThrow()
})

test('a remembered plan is judged by the version of the moment', () => {
  let version = '3.50.4'
  const planner = refusingSqliteFaults(createSqlPlanner(), () => version)
  const sql = 'SELECT concat_ws(?, 1, 2)'
  planner.plan(sql)
  version = '3.45.1'
  expect(() => planner.plan(sql)).toThrow(expect.objectContaining({ hint: expect.stringContaining("concat_ws(', '") }))
})

test('the oldest version is found by its numbers, and an unknown one hides the others', () => {
  expect(oldestVersion(['3.50.4', '3.9.0', '3.45.1'])).toBe('3.9.0')
  expect(oldestVersion(['3.50.4', undefined])).toBeUndefined()
})
