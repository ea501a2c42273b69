import { expect, test } from '@jest/globals'
import { clientDefinition as withEvaluator } from '../src/index.js'

const clientDefinition = (stored: string) => withEvaluator(stored, () => 3)

const trigger = (message: string) => `CREATE TRIGGER r BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT,${message}); END`

test.each([
  [
    "CREATE TABLE t (a_1 DEFAULT -1_000, b CHECK (b < 1_0.0_1 OR b = '1_0'))",
    "CREATE TABLE t (a_1 DEFAULT -1000, b CHECK (b < 10.01 OR b = '1_0'))",
  ],
  ['CREATE INDEX i ON t (iif(a,1_0))', 'CREATE INDEX i ON t ((CASE WHEN(a)THEN(10) END))'],
  [
    'CREATE VIEW v AS SELECT if(a,iif(c,2,3)), 1_0 AS b, floor(a)',
    'CREATE VIEW v AS SELECT (CASE WHEN(a)THEN(iif(c,2,3)) END) AS "if(a,iif(c,2,3))", 10 AS b, floor(a)',
  ],
  ['CREATE TABLE t (a VARCHAR(1_000), b AS (log(2,8)))', 'CREATE TABLE t (a VARCHAR(1000), b AS (((3*1.0))))'],
  [trigger("'over '||1_000"), trigger("''")],
  [trigger("'too much'"), trigger("'too much'")],
])('an embedded replica gets %s in a form of SQLite 3.45', (stored, served) => {
  expect(clientDefinition(stored)).toBe(served)
})

test.each([`json_array(${Array(128).fill(1)})`, `${'(SELECT '.repeat(20)}1${')'.repeat(20)}`])(
  'a definition beyond its limits has no such form (%#)',
  (value) => {
    expect(clientDefinition(`CREATE VIEW v AS SELECT ${value}`)).toEqual({ call: undefined })
  },
)

test.each([
  "CREATE TABLE t (a CHECK (a LIKE 'x%' AND sqrt(a) > 1), b DEFAULT (uuid4()), c AS (pow(a, 2)))",
  'CREATE TRIGGER r AFTER INSERT ON t BEGIN UPDATE t SET a = sign(log(2, a)) || uuid7(); END',
  'CREATE VIRTUAL TABLE f USING fts5 (a, prefix = 1_0)',
])('an embedded replica gets %s as it is', (stored) => {
  expect(clientDefinition(stored)).toBe(stored)
})

test.each([
  ['CREATE TABLE t (a, b AS (sqrt(a)) STORED)', 'sqrt'],
  ['CREATE TABLE t (a CHECK (log(2, a) > 1))', 'log'],
  ['CREATE INDEX i ON t (a) WHERE "EXP"(a) > 1', 'exp'],
])('%s has no such form, and its function is named', (stored, call) => {
  expect(clientDefinition(stored)).toEqual({ call })
})
