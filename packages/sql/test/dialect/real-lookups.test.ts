import { asReal, isWholeReal, type SqlArgument } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import fc from 'fast-check'
import { withRealLookups } from '../../src/dialect/real-lookups.js'
import { mayHaveOtherText, writtenText } from '../../src/dialect/written-text.js'
import { planStatement } from '../../src/index.js'
import { type Judge, openJudge } from '../support/sqlite.js'

const LONG = 1735689600123456
const VALUES = [LONG, 0.1 + 0.2, -1e-7 / 3, 98.58825367410995]
const TEXTS = [...VALUES.map(writtenText), `${LONG}.0`, `${0.1 + 0.2}`, '0.3 ', 'a']
const SCHEMA = `CREATE TABLE t (id INTEGER PRIMARY KEY, k TEXT, n NUMERIC, r REAL, x, c VARCHAR(30) COLLATE RTRIM);
  INSERT INTO t SELECT NULL, v, v, v, v, v FROM (SELECT column1 AS v FROM (VALUES ${TEXTS.map((text) => `('${text}')`)}, (NULL)));
  INSERT INTO t SELECT NULL, NULL, column1, column1, column1, NULL FROM (VALUES ${VALUES.map((value) => `(${value.toExponential()})`)});
  CREATE TABLE u (id INTEGER PRIMARY KEY, k REAL); INSERT INTO u SELECT id, r FROM t;
  CREATE INDEX by_k ON t (k); CREATE INDEX by_r ON t (r); CREATE INDEX partly ON t (c) WHERE id > 0;
  CREATE VIEW v AS SELECT id, k AS name FROM t`

/** It has the SQLite of rqlite 8.43.4. */
let writer: Judge
const reader = new DatabaseSync(':memory:', { returnArrays: true })
beforeAll(async () => {
  writer = await openJudge(SCHEMA)
  reader.exec(SCHEMA)
})
afterAll(() => writer.close())

const rewritten = (sql: string, values: readonly SqlArgument[]) => withRealLookups({ plan: planStatement(sql), values })
const read = (sql: string, given: readonly SqlArgument[], prefix = '') => {
  const { plan, values } = rewritten(sql, given)
  const statement = reader.prepare(prefix + plan.sql)
  const rows = statement.all(...(values.map((value) => (isWholeReal(value) ? value.$real : value)) as never[]))
  return { columns: statement.columns().map(({ name }) => name), rows: JSON.parse(JSON.stringify(rows)) as unknown }
}

test('a REAL gets the text of a write, unless a read has that text too', () => {
  const short = fc
    .tuple(fc.integer(), fc.integer({ min: -25, max: 25 }))
    .map(([digits, power]) => Number(`${digits}e${power}`))
  const any = fc.double({ noNaN: true, noDefaultInfinity: true })
  const textOf = reader.prepare("SELECT ? || ''")
  const examples = [...VALUES, 1e-4, 1e-5, 1e15, 1e15 - 0.125, 1e17, 5e-324, Number.MAX_VALUE].map((real): [number] => [
    real,
  ])
  const property = fc.property(fc.oneof(short, any).filter(Boolean), (real) => {
    // The judge would bind a whole number as an INTEGER.
    const scale = Number.isInteger(real) ? 2 ** -1024 : 1
    const written = writer.rows("SELECT (? / ?) || ''", [real * scale, scale])[0]?.[0]
    expect(writtenText(real)).toBe(written)
    if (!mayHaveOtherText(real)) expect(textOf.get(real)[0]).toBe(written)
  })
  fc.assert(property, { numRuns: 500, examples })
})

const CONDITIONS = [
  ...['k', 'n', 'r', 'x', 'c'].flatMap((column) => [`${column} = ?1`, `${column} < ?1`, `${column} IN (7, (?1), 'a')`]),
  '?1 IS NOT (t.k COLLATE NOCASE)',
  'k NOT BETWEEN ?1 AND ?1',
  '?1 BETWEEN k AND c',
  'k = -(-?1)',
  '+k = ?1',
  'k NOT IN (?1, NULL) IS NULL',
  'k IN (?1, id)',
  '(k, id) >= (?1, 0)',
  '(k, c) IN ((?1, ?1), (1, 2))',
  '(k, c) IN (VALUES (?1, ?1), (1, 2))',
  'k IN (VALUES (?1))',
  'CASE k WHEN ?1 THEN 1 END',
  'CASE WHEN k THEN ?1 END = r',
  '?1 IN (SELECT name FROM v WHERE v.id = t.id)',
  '?1 IN (k, r)',
  '(SELECT name FROM v WHERE v.id = t.id) = ?1',
  'EXISTS (SELECT 1 FROM u WHERE u.id = t.id AND (k = ?1 OR t.k = ?1))',
]

test.each([
  ...CONDITIONS.map((condition) => `SELECT id FROM t WHERE ${condition} ORDER BY id`),
  'SELECT id FROM t INDEXED BY partly WHERE id > 0 AND c = ?1 ORDER BY id',
  'SELECT v.id, name = ?1 FROM u LEFT JOIN v ON v.id = u.id AND name >= ?1 ORDER BY u.id',
  'SELECT j.id FROM (t JOIN (SELECT 1) ON k = ?1) AS j, u WHERE u.id = j.id',
  'SELECT k AS alias FROM t WHERE alias = ?1',
  'SELECT id, sum(r) AS total FROM t GROUP BY id HAVING total = ?1 OR k = ?1',
  'SELECT id FROM t ORDER BY k = ?1, id',
  'SELECT id, sum(r) OVER (ORDER BY id) AS running FROM t ORDER BY running > ?1, id',
  'SELECT r = ?1 FROM t UNION SELECT 2 ORDER BY r = ?1',
  'SELECT s."k = ?1" FROM (SELECT id, k = ?1 FROM t) AS s ORDER BY id',
  'SELECT id FROM (SELECT id, k FROM t UNION ALL SELECT id, name FROM v) WHERE k = ?1',
  'WITH u AS (SELECT id, k FROM t) SELECT * FROM (WITH b AS (SELECT * FROM u) SELECT id FROM b WHERE k = ?1)',
  'WITH RECURSIVE s(i, k) AS (SELECT 0, k FROM t UNION ALL SELECT i + 1, k FROM s WHERE i < 1 AND k = ?1) SELECT sum(i) FROM s',
  "SELECT id FROM t WHERE k = ?1 AND EXISTS (SELECT 1 FROM json_each('[0]') WHERE value <> ?1)",
])('a read has the rows of a write, with an argument and with a literal: %s', (sql) => {
  for (const value of VALUES) {
    const literal = sql.replaceAll('?1', `(${value.toExponential()})`)
    const rows = JSON.parse(JSON.stringify(writer.rows(literal)))
    const columnsOf = (text: string) =>
      reader
        .prepare(text)
        .columns()
        .map(({ name }) => name)
    expect([value, read(sql, [asReal(value)])]).toEqual([value, { columns: columnsOf(sql), rows }])
    expect([value, read(literal, [])]).toEqual([value, { columns: columnsOf(literal), rows }])
  }
})

test.each([
  ['SELECT * FROM t WHERE k = ?1', 'SEARCH t USING INDEX by_k (k=?)'],
  ['SELECT * FROM t WHERE k IN (?1, 2)', 'SEARCH t USING INDEX by_k (k=?)'],
  ['SELECT * FROM t WHERE id = ?1', 'SEARCH t USING INTEGER PRIMARY KEY (rowid=?)'],
  [
    'WITH w AS (SELECT * FROM t) SELECT * FROM w WHERE r BETWEEN ?1 AND 7 ORDER BY r',
    'SEARCH t USING INDEX by_r (r>? AND r<?)',
  ],
])('an index still serves %s', (sql, search) => {
  const plan = String(read(sql, [0.1 + 0.2], 'EXPLAIN QUERY PLAN ').rows)
  expect(plan).toContain(search)
  expect(plan).not.toMatch(/CORRELATED|MATERIALIZE|B-TREE/)
})

test.each([
  ['SELECT 1 FROM t WHERE a = ? AND b = ?', [LONG, { $real: 1735689600123 }]],
  ['SELECT 1 FROM t WHERE a = ? AND b BETWEEN ? AND 1e100', [19.99, 0.5]],
  ['SELECT 1 FROM t WHERE a * 2 = ? OR a = -9223372036854775808', [0.1 + 0.2]],
])('a read that compares no column with such a REAL stays as it is: %s', (sql, values) => {
  const given = { plan: planStatement(sql), values }
  expect(withRealLookups(given)).toBe(given)
})

test('a statement keeps its text for other values, and stays within the limits of parameters and of copies', () => {
  const sql = 'SELECT 1 FROM t WHERE k = ?'
  expect(rewritten(sql, [1 / 3]).plan.sql).toBe(rewritten(sql, [0.1 + 0.2]).plan.sql)
  const values = Array<number>(17_000).fill(0.1 + 0.2)
  const long = rewritten(`SELECT id FROM t WHERE k IN (${values.map(() => '?')})`, values)
  expect([long.values.length, long.plan.parameters.count]).toEqual([32_766, 32_766])
  const wide = `SELECT id FROM t, (SELECT '${'a'.repeat(300_000)}') WHERE ${Array(20).fill('k = ?1').join(' AND ')}`
  expect(rewritten(wide, [0.1 + 0.2]).plan.sql.length).toBeLessThan(1_000_000)
  expect(read(wide, [0.1 + 0.2]).rows).toEqual([[2]])
})
