import { expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { alterColumn, knownSchemaOf, planStatement, type SchemaRow } from '../src/index.js'
import { dialectOf } from './dialect/reader.js'

const TABLES = [
  't(id, c $)',
  't(id, c $, g AS (c || 1) STORED, UNIQUE (c), UNIQUE (c COLLATE NOCASE))',
  't(id, c $, PRIMARY KEY (c))',
  't(id, c $, PRIMARY KEY (c DESC, id)) WITHOUT ROWID',
  't(id INT, c $) STRICT',
]
const DEFINITIONS = [
  'ANY',
  'INT DEFAULT 3',
  '"INTEGER"',
  'TEXT NOT NULL COLLATE NOCASE',
  'REAL DEFAULT 1 CHECK (c > 0)',
  '"INTEGER"(5)',
  'INTEGER          ALWAYS',
  'TEXT UNIQUE',
  'INT UNIQUE COLLATE NOCASE',
  'INT PRIMARY KEY',
  'INTEGER PRIMARY KEY',
  'INTEGER PRIMARY KEY DESC',
]
const VALUES = ['10', "'9'", '2.5', "'a'", "'B'", "x'00'", 'NULL']
const DEFINED = 'SELECT type, name, tbl_name AS "table", sql FROM sqlite_schema WHERE sql NOT NULL'

const dialect = dialectOf()

/** @returns whether SQLite has run it */
const attempt = (database: { exec(sql: string): unknown }, sql: string): boolean => {
  try {
    database.exec(sql)
    return true
  } catch (error) {
    if (/malformed/.test(String(error))) throw error
    return false
  }
}

test.each(TABLES)('each change of the column in %s leaves a sound database, or is refused', (table) => {
  let altered = 0
  for (const [old, next] of DEFINITIONS.flatMap((one) => DEFINITIONS.map((other) => [one, other] as const))) {
    const database = new DatabaseSync(':memory:', { defensive: false })
    const all = (sql: string): unknown[] => database.prepare(sql).all()
    if (attempt(database, `CREATE TABLE ${table.replace('$', old)}`)) {
      database.exec("CREATE INDEX plain ON t(c); CREATE INDEX part ON t(id) WHERE c > '9'")
      for (const [id, value] of VALUES.entries()) attempt(database, `INSERT INTO t(id, c) VALUES (${id}, ${value})`)
      const ids = all('SELECT id FROM t ORDER BY id')
      const schema = knownSchemaOf(all(DEFINED) as SchemaRow[])
      const { plan, after } = alterColumn(planStatement(`ALTER TABLE t ALTER COLUMN c TO c ${next}`), {
        schema,
        dialect,
      })
      database.exec(`BEGIN; ${plan.sql}`)
      const hasRun = attempt(database, after.join(';'))
      database.exec(hasRun ? 'COMMIT' : 'ROLLBACK')
      altered += Number(hasRun && old !== next)
      const found = { old, next, check: all('PRAGMA integrity_check'), ids: all('SELECT id FROM t ORDER BY id') }
      expect(found).toEqual({ old, next, check: [{ integrity_check: 'ok' }], ids })
      expect(JSON.stringify(all(DEFINED))).toContain(JSON.stringify(hasRun ? next : old).slice(1, -1))
    }
    database.close()
  }
  expect(altered).toBeGreaterThan(0)
})
