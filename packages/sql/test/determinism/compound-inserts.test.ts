import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { knownSchemaOf, makeDeterministic, planStatement } from '../../src/index.js'
import { type Judge, openJudge } from '../support/sqlite.js'

const TABLES = {
  prices: 'CREATE TABLE prices (x REAL)',
  timed: 'CREATE TABLE timed (id INTEGER PRIMARY KEY, v TEXT, at DEFAULT CURRENT_TIMESTAMP)',
  keyed: 'CREATE TABLE keyed (id INTEGER PRIMARY KEY, v TEXT, tag DEFAULT (randomblob(4)))',
  plain: 'CREATE TABLE plain (id INTEGER PRIMARY KEY, v TEXT)',
}
const schema = knownSchemaOf(Object.entries(TABLES).map(([name, sql]) => ({ type: 'table', name, table: name, sql })))

const rewritten = (sql: string): string =>
  makeDeterministic(planStatement(sql), [], { nowMs: 0, randomBytes: (count) => new Uint8Array(count), schema }).sql

let judge: Judge
beforeAll(async () => {
  judge = await openJudge(`${Object.values(TABLES).join(';')}; INSERT INTO prices VALUES (1.5)`)
})
afterAll(() => judge?.close())

const stored = (table: string, ...statements: readonly string[]): unknown[] => {
  judge.rows('BEGIN')
  try {
    for (const sql of statements) judge.rows(rewritten(sql))
    return judge.rows(`SELECT v FROM ${table} ORDER BY id`).flat()
  } finally {
    judge.rows('ROLLBACK')
  }
}

test.each([
  ['timed', '(v) SELECT x FROM prices UNION ALL SELECT 5'],
  ['keyed', '(v) SELECT x FROM prices UNION ALL SELECT 5'],
  ['timed', '(v) WITH p AS (SELECT x FROM prices) SELECT x FROM p UNION SELECT 5 ORDER BY x'],
  ['timed', '(v) VALUES ((SELECT x FROM prices)), (5) UNION ALL SELECT 6 WHERE 0'],
  ['timed', '(id, v) SELECT 1, x FROM prices UNION ALL SELECT 2, 5 WHERE true ON CONFLICT DO NOTHING'],
  ['plain', 'SELECT 1, x FROM prices UNION ALL SELECT 2, 5'],
])('an integer behind a real stays an integer: INSERT INTO %s %s', (table, rows) => {
  expect(stored(table, `INSERT INTO ${table} ${rows}`)).toEqual(['1.5', '5'])
})

test('an integer behind a real stays an integer in a trigger', () => {
  const body = 'INSERT INTO plain SELECT 1, x FROM prices UNION ALL SELECT 2, 5'
  const trigger = `CREATE TRIGGER g AFTER UPDATE ON prices BEGIN ${body}; END`
  expect(stored('plain', trigger, 'UPDATE prices SET x = x')).toEqual(['1.5', '5'])
})

test('as many SELECTs of plain values as SQLite allows can be inserted', () => {
  const select = Array.from({ length: 500 }, (_, at) => `SELECT ${at}`).join(' UNION ALL ')
  expect(stored('timed', `INSERT INTO timed (v) ${select}`)).toHaveLength(500)
})
