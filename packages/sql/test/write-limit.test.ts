import type { SqlArgs } from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import {
  afterDefinition,
  bind,
  createSqlPlanner,
  makeDeterministic,
  needsKnownSchema,
  planStatement,
  returningAsQuery,
} from '../src/index.js'
import { dropAll, runRewritten, schemaOf } from './support/replica.js'
import { type Judge, openJudge } from './support/sqlite.js'
import { withCode } from './support/with-code.js'

let sqlite: Judge
beforeAll(async () => {
  sqlite = await openJudge('SELECT 1')
})
afterAll(() => sqlite?.close())

const TABLES = {
  'a rowid': 't (id INTEGER PRIMARY KEY, v)',
  'no rowid': 't (id, v, part DEFAULT 0, PRIMARY KEY (part, id)) WITHOUT ROWID',
  'columns with the names of the rowid': 't (id, v, _rowid_ DEFAULT 0, rowid DEFAULT 0)',
  'a generated column with such a name': 't (id, v, _rowid_ AS (0))',
}

describe.each(Object.entries(TABLES))('LIMIT in a write to a table with %s', (_, table) => {
  beforeEach(() => {
    dropAll(sqlite)
    sqlite.rows(`CREATE TABLE ${table}; INSERT INTO t (id, v) VALUES (1, 'd'), (2, 'c'), (3, 'b'), (4, 'a')`)
  })

  test.each<[string, SqlArgs, string, unknown[][]?]>([
    ['DELETE FROM t ORDER BY v LIMIT 2', [], '1d 2c'],
    ['DELETE FROM t AS x WHERE x.id > ? OR 0 ORDER BY id LIMIT ? OFFSET ?', [1, 1, 2], '1d 2c 3b'],
    ['DELETE FROM main.t ORDER BY id DESC LIMIT 1, 2 -- the middle', [], '1d 4a'],
    ['WITH t(id) AS (VALUES (2), (3)) DELETE FROM t WHERE id IN t ORDER BY id DESC LIMIT 1', [], '1d 2c 4a'],
    ['UPDATE t SET v = ? RETURNING id + ? ORDER BY id DESC LIMIT ?', ['x', 10, 1], '1d 2c 3b 4x', [[14]]],
    ['UPDATE t SET v = :v RETURNING :n ORDER BY v LIMIT :most', { most: 1, n: 7, v: 'x' }, '1d 2c 3b 4x', [[7]]],
    ['UPDATE t SET v = n FROM (SELECT 8 n UNION ALL SELECT 8) WHERE id > 1 ORDER BY id LIMIT 2', [], '1d 28 38 4a'],
    ["UPDATE t SET v = length(hex(randomblob(2))) WHERE v < 'c' ORDER BY random() LIMIT 2", [], '1d 2c 34 44'],
    ['UPDATE t SET v = (SELECT 0 LIMIT 1) LIMIT 0', [], '1d 2c 3b 4a'],
    ['DELETE FROM t WHERE id > ?1LIMIT?2', [3, 0], '1d 2c 3b 4a'],
    ['DELETE FROM t WHERE id > ?1ORDER/**/BY(v)LIMIT(1)', [1], '1d 2c 3b'],
  ])('%s', (sql, args, expected, returned = []) => {
    expect(runRewritten(sqlite, sql, { args })).toEqual(returned)
    expect(sqlite.rows('SELECT id || v FROM t ORDER BY id').join(' ')).toBe(expected)
  })
})

test.each(['DELETE FROM orders WHERE order_id = ?', 'UPDATE plans SET rate_limit = ?, limits = ? WHERE border = ?'])(
  'a name that contains a keyword costs no search for a LIMIT: %s',
  (sql) => expect(needsKnownSchema(planStatement(sql), undefined)).toBe(false),
)

describe('a write with LIMIT', () => {
  beforeEach(() => {
    dropAll(sqlite)
    sqlite.rows('CREATE TABLE t (a); INSERT INTO t VALUES (1), (2); CREATE VIEW v AS SELECT * FROM t')
  })

  test('is refused for a view, and ORDER BY without it', () => {
    expect(() => runRewritten(sqlite, 'DELETE FROM v LIMIT 1')).toThrow(withCode('SQL_FORBIDDEN'))
    expect(() => runRewritten(sqlite, 'DELETE FROM t ORDER BY a')).toThrow('ORDER BY without LIMIT on DELETE')
  })

  test('tells rows apart that are equal in the collation of their column, as random values do', () => {
    sqlite.rows('CREATE TABLE w (k COLLATE NOCASE, r, PRIMARY KEY (k COLLATE BINARY)) WITHOUT ROWID')
    sqlite.rows("INSERT INTO w (k) VALUES ('a'), ('A')")
    runRewritten(sqlite, 'UPDATE w SET r = uuid()')
    expect(sqlite.rows('SELECT count(DISTINCT r) FROM w')).toEqual([[2]])
    expect(runRewritten(sqlite, 'DELETE FROM w RETURNING 1 LIMIT 1')).toHaveLength(1)
  })

  test('is refused if columns have all names of the rowid', () => {
    sqlite.rows('CREATE TABLE k (rowid, _rowid_, oid)')
    expect(() => runRewritten(sqlite, 'DELETE FROM k LIMIT 1')).toThrow(withCode('SQL_FORBIDDEN'))
  })

  test.each(['SELECT a, 0 AS _rowid_ FROM t', 'SELECT * FROM h'])('finds the rowid of a new table from %s', (query) => {
    if (query.endsWith('h')) sqlite.rows('CREATE TABLE h AS SELECT a, 0 AS _rowid_ FROM t')
    const create = planStatement(`CREATE TABLE n AS ${query}`)
    const schema = afterDefinition(schemaOf(sqlite), create)
    const context = { nowMs: 0, randomBytes: () => new Uint8Array(), schema }
    sqlite.rows(`${create.sql}; ${makeDeterministic(planStatement('DELETE FROM n LIMIT 1'), [], context).sql}`)
    expect(sqlite.rows('SELECT count(*) FROM n')).toEqual([[1]])
  })

  test('keeps the names of its arguments, is explained, and has the columns of its RETURNING', () => {
    const sql = 'DELETE FROM t RETURNING a + :more AS b ORDER BY a LIMIT :most'
    const args = { more: 10, most: 1 }
    const explained = bind(createSqlPlanner().plan(`EXPLAIN QUERY PLAN ${sql}`), args)
    expect(String(sqlite.rows(explained.sql, explained.params))).toContain('LIST SUBQUERY')
    expect(returningAsQuery(planStatement(sql))).toBe('SELECT a + :more AS b FROM "t"')
    const context = { nowMs: 0, randomBytes: () => new Uint8Array(), schema: schemaOf(sqlite) }
    const bound = bind(makeDeterministic(planStatement(sql), args, context), args)
    expect(sqlite.rows(bound.sql, bound.params)).toEqual([[11]])
  })
})
