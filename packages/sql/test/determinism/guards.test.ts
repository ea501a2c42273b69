import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { knownSchemaOf, makeDeterministic, originalDefinition, planStatement, type SchemaRow } from '../../src/index.js'
import { type Judge, openJudge } from '../support/sqlite.js'

const TABLES = [
  'CREATE TABLE t (id INTEGER PRIMARY KEY, at TEXT, n, "a b")',
  'CREATE TABLE log (id INTEGER PRIMARY KEY, at TEXT, n)',
]

/** Each gets guards when it is stored. */
const DEFINITIONS = [
  'CREATE VIEW v AS SELECT date(at) FROM t',
  "CREATE VIEW v AS SELECT id, strftime( '%Y' , at ,'+1 day' /* tomorrow */ ) || '!', n FROM t -- all of them\n WHERE n",
  'CREATE VIEW v(one, two) AS SELECT unixepoch(at, \'auto\') AS "a", (julianday(at) - julianday(n)) * 86400 FROM t',
  'CREATE VIEW v AS SELECT n, max(date( datetime(at), "a b" )) FROM t GROUP BY n HAVING time(n) > 5',
  'CREATE TRIGGER v AFTER INSERT ON t BEGIN INSERT INTO log (id, at) VALUES (NEW.id+1 , date(NEW.at)); END',
  'CREATE TRIGGER v AFTER UPDATE OF at ON t WHEN date(NEW.at) > 5 BEGIN UPDATE log SET id = id + 1, n=( 1 ) WHERE at = NEW.at; END',
  'CREATE TRIGGER v AFTER INSERT ON t BEGIN INSERT INTO log (n, id) SELECT n, id * 2 FROM t WHERE true ON CONFLICT (id) DO UPDATE SET id = excluded.id + 1; SELECT 1; END',
  'CREATE TRIGGER v AFTER INSERT ON t BEGIN INSERT INTO log (id, n) WITH w AS (SELECT 1) SELECT id, n FROM t UNION ALL SELECT 5, 6; END',
]

let judge: Judge
let plainSqlite: Judge
beforeAll(async () => {
  judge = await openJudge('SELECT 1')
  plainSqlite = await openJudge('SELECT 1')
})
afterAll(() => {
  judge?.close()
  plainSqlite?.close()
})
beforeEach(() => {
  for (const sqlite of [judge, plainSqlite]) {
    for (const sql of [
      'DROP VIEW IF EXISTS v',
      'DROP TABLE IF EXISTS t',
      'DROP TABLE IF EXISTS "other table"',
      'DROP TABLE IF EXISTS log',
      ...TABLES,
    ])
      sqlite.rows(sql)
  }
})

const stored = (sql: string): string => {
  const rows = TABLES.map((text): SchemaRow => {
    const name = text.split(' ')[2] ?? ''
    return { type: 'table', name, table: name, sql: text }
  })
  const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema: knownSchemaOf(rows) }
  return makeDeterministic(planStatement(sql), undefined, context).sql
}

const shown = (sqlite: Judge): string => String(sqlite.rows("SELECT sql FROM sqlite_schema WHERE name = 'v'")[0]?.[0])

describe('a trigger or view with guards', () => {
  test.each(DEFINITIONS)('is shown as it was written: %s', (sql) => {
    const text = stored(sql)
    expect(text).not.toBe(sql)
    expect(originalDefinition(text)).toBe(sql)
    judge.rows(text)
    plainSqlite.rows(sql)
    expect(originalDefinition(shown(judge))).toBe(shown(plainSqlite))
  })

  test.each(DEFINITIONS.slice(2))('follows new names of tables and columns: %s', (sql) => {
    judge.rows(stored(sql))
    plainSqlite.rows(sql)
    for (const sqlite of [judge, plainSqlite]) {
      sqlite.rows('ALTER TABLE t RENAME TO "other table"')
      sqlite.rows('ALTER TABLE "other table" RENAME COLUMN n TO "new column"')
      sqlite.rows('ALTER TABLE log RENAME COLUMN at TO since')
    }
    expect(shown(judge)).not.toBe(shown(plainSqlite))
    expect(originalDefinition(shown(judge))).toBe(shown(plainSqlite))
  })

  test('keeps what only looks like a guard', () => {
    const sql = `CREATE VIEW v AS SELECT CASE WHEN lower(printf('%s',(at)))IN('now','subsec','subsecond')THEN 1 ELSE at END, date(at) AS d FROM t`
    expect(originalDefinition(stored(sql))).toBe(sql)
  })
})
