/** A comment, a text or the quotes of a name never change what the node concludes from a statement. */
import { randomBytes } from 'node:crypto'
import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { readingOwnersApplicationId } from '../src/application-id.js'
import { usesCatalogTexts } from '../src/determinism/catalog-texts.js'
import { knownTableOf, tablesAfter } from '../src/determinism/known-schema.js'
import { explainDialect } from '../src/dialect/errors.js'
import { mayDiffer, shapeOf } from '../src/dialect/quick-tests.js'
import { knownSchemaOf, makeDeterministic, OWNERS_APPLICATION_ID, planStatement, returnsOwnRows } from '../src/index.js'
import { withCode } from './support/with-code.js'

const tableOf = (body: string) => ({ type: 'table', name: 't', table: 't', sql: `CREATE TABLE t ${body}` })
const rewritten = (sql: string, body: string): string =>
  makeDeterministic(planStatement(sql), [], { nowMs: 0, randomBytes, schema: knownSchemaOf([tableOf(body)]) }).sql

test.each([
  '(id INTEGER PRIMARY KEY, -- no AUTOINCREMENT\n v)',
  "(id INTEGER PRIMARY KEY, v DEFAULT 'autoincrement')",
  '(id INTEGER PRIMARY KEY, "autoincrement")',
  '(id INTEGER PRIMARY KEY, äautoincrement)',
  '(id INTEGER PRIMARY KEY) STRICT, /* WITHOUT ROWID */ STRICT',
  "(id 'INTEGER' PRIMARY KEY)",
  "(id INTEGER, PRIMARY KEY ('id'))",
])('the largest rowid is refused in %j', (body) => {
  expect(() => rewritten('INSERT INTO t (id) VALUES (9223372036854775807)', body)).toThrow(
    withCode('NONDETERMINISTIC_SQL'),
  )
})

test.each([
  "UPDATE t SET 'id' = 9223372036854775807",
  "UPDATE t SET ('id', v) = (9223372036854775807, 1)",
  "UPDATE 't' SET id = 9223372036854775807",
  "INSERT INTO 't' ('id') VALUES (9223372036854775807)",
])('the largest rowid is refused in %s', (sql) => {
  expect(() => rewritten(sql, '(id INTEGER PRIMARY KEY, v)')).toThrow(withCode('NONDETERMINISTIC_SQL'))
})

test.each([
  ["(ignore DEFAULT 'ignore' /* ON CONFLICT IGNORE */)", { surelyInserts: true }],
  ['(a UNIQUE ON CONFLICT /**/ IGNORE)', { surelyInserts: false }],
  ["(a REFERENCES 'p' ON DELETE CASCADE)", { references: [{ to: 'p' }] }],
  ["('a' PRIMARY KEY) WITHOUT ROWID", { key: ['a'] }],
])('the table %s has %j', (body, known) => {
  expect(knownTableOf(tableOf(body).sql)).toMatchObject(known)
})

test.each([
  ["RAISE(ABORT, 'do not ignore this')", true],
  ['RAISE(/**/ignore)', false],
])('with a trigger that has %s, an insert is sure: %s', (call, isSure) => {
  const sql = `CREATE TRIGGER r BEFORE INSERT ON t BEGIN SELECT ${call}; END`
  const stored = knownSchemaOf([tableOf('(a)'), { type: 'trigger', name: 'r', table: 't', sql }])
  const expected = tablesAfter(knownSchemaOf([tableOf('(a)')]), planStatement(sql))
  expect([stored, expected].map((schema) => schema.get('t')?.surelyInserts)).toEqual([isSure, isSure])
})

test('REPLACE uses a default that has the word random in a text', () => {
  expect(rewritten('REPLACE INTO t VALUES (NULL)', "(a NOT NULL DEFAULT ('random' || date()))")).toContain('ifnull(')
})

test('an upsert with a comment may return older rows', () => {
  const sql = 'INSERT INTO t VALUES (1) ON CONFLICT DO /**/ UPDATE SET a = 1 RETURNING b'
  expect(returnsOwnRows(planStatement(sql))).toBe(false)
})

test.each([
  ['b AS /**/ (a) NOT /**/ NULL', 'SQL_ERROR'],
  ["b NOT NULL DEFAULT 1.5 CHECK (b <> 'as (x)')", 'SQL_FORBIDDEN'],
])('a NULL in ADD COLUMN %s gives %s', (column, code) => {
  const error = new DbClusterError('SQL_ERROR', 'NOT NULL constraint failed')
  expect(explainDialect(error, planStatement(`ALTER TABLE t ADD ${column}`)).code).toBe(code)
})

test.each(['IS/**/TRUE', 'IS NOT -- yes\n FALSE'])('the dialect examines %j', (condition) => {
  expect(mayDiffer(planStatement(`UPDATE t SET a = b ${condition}`))).toBe(true)
})

test('a parenthesis in quotes or in a comment ends no list', () => {
  expect(shapeOf(`f(')', ")", /* ) */ [)], g(1))`)).toEqual({ depth: 2, items: 4 })
})

test('a text or a comment does not pass for a rewrite of the node', () => {
  const sql = `SELECT /* pragma_application_id AS (${OWNERS_APPLICATION_ID}) */ * FROM pragma_application_id`
  expect(readingOwnersApplicationId(planStatement(sql), {}).sql).toMatch(/^WITH /)
  const search = "SELECT name FROM sqlite_schema WHERE instr(sql, '/*dbcluster restored*/')"
  expect(usesCatalogTexts(planStatement(search))).toBe(true)
})

test.each([
  ['a IN ', false],
  ['a NOT in', false],
  ['min', true],
  ['"f in"', true],
  ['f -- in\n', true],
])('a long list behind %j needs a rewrite: %s', (before, isCall) => {
  expect(shapeOf(`DELETE FROM t WHERE ${before}(${Array(200).fill(1)})`).items > 127).toBe(isCall)
})
