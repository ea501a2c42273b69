import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { makeDeterministic, planStatement } from '../../src/index.js'
import { RANDOM_CHOICES, RANDOM_TABLES, RANDOM_WRITES } from '../support/random-rows.js'
import { runRewritten, schemaOf } from '../support/replica.js'
import { type Judge, openJudge } from '../support/sqlite.js'

let one: Judge
let other: Judge
beforeAll(async () => {
  // The WebAssembly build warns of each failing step.
  jest.spyOn(console, 'warn').mockImplementation(() => undefined)
  one = await openJudge('SELECT 1')
  other = await openJudge('SELECT 1')
  for (const sqlite of [one, other]) {
    for (const sql of RANDOM_TABLES) runRewritten(sqlite, sql)
    sqlite.rows('SAVEPOINT filled')
  }
})
afterAll(() => {
  jest.restoreAllMocks()
  one?.close()
  other?.close()
})
beforeEach(() => {
  for (const sqlite of [one, other]) sqlite.rows('ROLLBACK TO filled')
})

describe('each row gets its own random value, the same on every replica', () => {
  test.each(RANDOM_WRITES.map(([sql, table, rows, distinct, args]) => ({ sql, table, rows, distinct, args })))(
    '$sql',
    ({ sql, table, rows, distinct, args }) => {
      runRewritten(one, sql, { args })
      // The number of values that the first attempt brings changes nothing.
      runRewritten(other, sql, { args, randomRows: 200 })
      expect(one.rows(`SELECT count(v), count(DISTINCT v) FROM ${table}`)).toEqual([[rows, distinct]])
      expect(other.rows(`SELECT * FROM ${table}`)).toEqual(one.rows(`SELECT * FROM ${table}`))
    },
  )

  test.each(RANDOM_CHOICES)('%s', (sql, count) => {
    for (const sqlite of [one, other]) runRewritten(sqlite, sql)
    expect(one.rows(`SELECT (${count}) BETWEEN 15 AND 45`)).toEqual([[1]])
    for (const table of ['t', 'w', 'o'])
      expect(other.rows(`SELECT * FROM ${table}`)).toEqual(one.rows(`SELECT * FROM ${table}`))
  })
})

test('the values have the types and sizes of SQLite, and no affinity', () => {
  const select = `SELECT typeof(random()) a, typeof(randomblob(3)) b, length(randomblob(3)) c, length(randomblob(0)) d,
    random() < '-9999999999999999999' e FROM t`
  expect(runRewritten(one, select)).toEqual(one.rows(select))
  const range = 'SELECT min(r) < -1e18, max(r) > 1e18 FROM (SELECT random() AS r FROM t)'
  expect(runRewritten(one, range)).toEqual([[1, 1]])
})

test('columns keep their names', () => {
  const select = "SELECT random() % 5, *, hex(randomblob(2)) || 'x', random() r FROM (SELECT n, abs(random()) FROM t)"
  runRewritten(one, `CREATE TABLE made AS ${select}`)
  other.rows(`CREATE TABLE made AS ${select}`)
  const names = "SELECT name FROM pragma_table_info('made')"
  expect(one.rows(names)).toEqual(other.rows(names))
})

test('makeDeterministic writes the values into the text, and takes the same arguments', () => {
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count).fill(1), schema: schemaOf(one) }
  const { sql } = makeDeterministic(planStatement('UPDATE t SET v = hex(randomblob(1)) WHERE n = ?'), [5], context)
  one.rows(sql, [5])
  expect(one.rows('SELECT n, v FROM t WHERE v NOT NULL')).toEqual([[5, '01']])
})

test.each([
  'UPDATE w SET v = random() WHERE a = 1',
  'INSERT INTO w(a, b) VALUES (1, 2), (3, 4) ON CONFLICT (a, b) DO UPDATE SET v = random()',
])('rows find their numbers by an index, also where SQLite expects few: %s', (sql) => {
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema: schemaOf(one) }
  const made = makeDeterministic(planStatement(sql), [], { ...context, randomRows: 1 })
  expect(String(one.rows(`EXPLAIN QUERY PLAN ${made.sql}`))).toContain('AUTOMATIC')
})

test('a statement with more rows than the limit allows fails, and changes nothing', () => {
  expect(() => runRewritten(one, 'UPDATE t SET v = randomblob(200000)')).toThrow('dbcluster too many rows')
  expect(one.rows('SELECT count(v) FROM t')).toEqual([[0]])
})

test.each([
  ['UPDATE t SET v = 1 RETURNING random()', 'in RETURNING of several rows'],
  ['INSERT INTO o SELECT 1, 1 FROM t JOIN w ON random() > 0', 'in FROM or ON'],
  ['INSERT INTO o SELECT *, 1 FROM numbers WHERE random() > 0', 'reads a view or subquery'],
  ['UPDATE numbers SET n = random()', 'rows of a view'],
  [
    'INSERT INTO o WITH c(r, i) AS (SELECT 1, 1 UNION SELECT random(), i + 1 FROM c LIMIT 5) SELECT * FROM c',
    'recursive',
  ],
  ['UPDATE t SET v = randomblob(n)', 'no plain number'],
  ['UPDATE t SET v = randomblob(9000000)', 'too large'],
  [`UPDATE t SET v = ${'random() + '.repeat(101)}1`, 'more than 100 calls'],
])('what cannot be numbered is refused with the reason: %s', (sql, reason) => {
  expect(() => runRewritten(one, sql)).toThrow(
    expect.objectContaining({ code: 'NONDETERMINISTIC_SQL', message: expect.stringContaining(reason) }),
  )
})
