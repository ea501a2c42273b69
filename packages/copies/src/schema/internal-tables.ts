import { HIDDEN_TABLES, quoteIdentifier } from '@dbcluster/sql'
import type { Database } from '../open-database.js'
import { schemaObjects } from './schema-objects.js'
import { vectorShadowTables } from './vector-indexes.js'

/** No application can make a table with such a name. Few builds of SQLite read the samples of sqlite_stat4. */
const OWN = /^(?:_dbcluster|_rqlite|sqlite_stat[234]$)/i

/**
 * Tables in which Cloudflare D1, Litestream, libSQL and Turso keep their own state, in lower case. Only whole names count: a migration
 * tool keeps the state of an application in `libsql_migrations`.
 */
const OF_OTHER_SYSTEMS: ReadonlySet<string> = new Set([
  '_cf_kv',
  '_cf_metadata',
  '_litestream_lock',
  '_litestream_seq',
  'libsql_wasm_func_table',
  '__turso_internal_mvcc_meta',
])

/** Whether a table belongs to dbcluster or rqlite. Exports leave out these tables, and no others. */
export const isOwnTable = (name: string): boolean => OWN.test(name)

/** Drops the tables that an export leaves out, and overwrites their pages. */
export const dropOwnTables = (database: Database): void => {
  database.exec('PRAGMA secure_delete = ON')
  dropTables(database, isOwnTable)
}

/** Drops the tables that an import leaves out. @returns their names, without SQLite's statistics and the tables that nodes hide */
export const dropInternalTables = (database: Database): readonly string[] => {
  const others = new Set([...OF_OTHER_SYSTEMS, ...vectorShadowTables(database)])
  return dropTables(database, (name) => isOwnTable(name) || others.has(name.toLowerCase())).filter(
    (name) => !/^sqlite_/i.test(name) && !HIDDEN_TABLES.includes(name),
  )
}

const dropTables = (database: Database, isDropped: (name: string) => boolean): readonly string[] => {
  const tables = schemaObjects(database).filter(({ type, name }) => type === 'table' && isDropped(name))
  // The tables behind a virtual table go with it.
  for (const { name } of tables) database.exec(`DROP TABLE IF EXISTS ${quoteIdentifier(name)}`)
  return tables.map(({ name }) => name)
}
