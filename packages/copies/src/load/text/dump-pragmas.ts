import type { SqlPlanner } from '@dbcluster/sql'
import type { Database } from '../../open-database.js'

/** Connection settings that dumps contain. The loader ignores them, and checks foreign keys at the end. */
const OF_THE_CONNECTION: ReadonlySet<string> = new Set([
  'auto_vacuum',
  'busy_timeout',
  'cache_size',
  'defer_foreign_keys',
  'encoding',
  'foreign_keys',
  'journal_mode',
  'legacy_alter_table',
  'locking_mode',
  'page_size',
  'recursive_triggers',
  'synchronous',
  'temp_store',
  'writable_schema',
])

/** Numbers that an application keeps in its database. */
const OF_THE_DATABASE = /^PRAGMA\s+(user_version|application_id)\s*(?:=\s*'?(-?\d+)'?|\(\s*'?(-?\d+)'?\s*\))$/i

/** Runs a PRAGMA of a dump. @throws DbClusterError `SQL_FORBIDDEN` for one that neither dumps nor applications use */
export const readPragma = (sql: string, database: Database, planner: SqlPlanner): void => {
  const [, number, assigned, called] = OF_THE_DATABASE.exec(sql) ?? []
  if (number !== undefined) return database.exec(`PRAGMA ${number} = ${assigned ?? called}`)
  const name = /^PRAGMA\s+(?:main\s*\.\s*)?(\w+)/i.exec(sql)?.[1]?.toLowerCase()
  if (name === undefined || !OF_THE_CONNECTION.has(name)) planner.plan(sql)
}
