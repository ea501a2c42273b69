import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { alterColumn, explainAlteration, knownSchemaOf, planStatement, type SchemaRow } from '../src/index.js'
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

test.each([
  ['c', 'c REFERENCES p', 'ON', 'SQLITE_CONSTRAINT_FOREIGNKEY'],
  ['c REFERENCES t (id)', 'c REFERENCES p (id)', 'ON', 'SQLITE_CONSTRAINT_FOREIGNKEY'],
  ['c', 'c REFERENCES missing', 'ON', 'SQLITE_CONSTRAINT_FOREIGNKEY'],
  ['c', 'c REFERENCES t', 'ON', undefined],
  ['c', 'c REFERENCES p', 'OFF', undefined],
  ['c REFERENCES p', 'c REFERENCES "P" ON DELETE CASCADE', 'ON', undefined],
])('from %s to %s with foreign keys %s, a row without a parent gives %s', (old, next, keys, code) => {
  const database = new DatabaseSync(':memory:', { defensive: false, enableForeignKeyConstraints: false })
  database.exec(`CREATE TABLE p (id INTEGER PRIMARY KEY); CREATE TABLE t (id INTEGER PRIMARY KEY, ${old}, d REFERENCES p);
    INSERT INTO t VALUES (1, 1, 7), (2, NULL, 7); PRAGMA foreign_keys = ${keys}`)
  const schema = knownSchemaOf(database.prepare(DEFINED).all() as SchemaRow[])
  const { plan, after } = alterColumn(planStatement(`ALTER TABLE t ALTER COLUMN c TO ${next}`), { schema, dialect })
  const codeOf = (): string | undefined => {
    try {
      return void database.exec(['BEGIN', plan.sql, ...after].join(';'))
    } catch (error) {
      return explainAlteration(new DbClusterError('SQL_ERROR', String(error)))?.code ?? String(error)
    }
  }
  expect(codeOf()).toBe(code)
  database.close()
})
