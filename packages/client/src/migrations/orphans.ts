import { isDbClusterError } from '@dbcluster/protocol/client'
import type { CallOptions } from '../caller.js'
import type { Database } from '../database.js'
import type { CheckedMigration } from './prepare-migration.js'
import { folded, quoted } from './table-changes.js'

/** A table with a foreign key that names no unique columns of its parent. SQLite cannot count its orphans. */
export interface Mismatch {
  readonly table: string
  /** SQLite's words, with the table and the parent. */
  readonly message: string
  /** Whether the migration changes one of the two, as a repair does. */
  readonly isTouched: boolean
}

/**
 * The number of rows whose foreign key has no parent, as an SQL expression. The nodes allow `pragma_foreign_key_check` in a write only in
 * exactly these subqueries.
 */
export const countOrphans = (without: readonly Mismatch[]): string => {
  if (without.length === 0) return '(SELECT count(*) FROM pragma_foreign_key_check)'
  const names = without.map(({ table }) => `'${table.replaceAll("'", "''")}'`)
  return `(SELECT coalesce(sum((SELECT count(*) FROM pragma_foreign_key_check(name))), 0) FROM sqlite_schema
    WHERE type = 'table' AND name NOT IN (${names.join(', ')}))`
}

/** Whether SQLite has failed at a {@link Mismatch}. */
export const isMismatch = (error: unknown): boolean =>
  isDbClusterError(error) && error.code === 'SQL_ERROR' && error.message.includes('foreign key mismatch')

/** Tries each table with a foreign key: SQLite reports only the first mismatch of a database. */
export const findMismatches = async (
  db: Database,
  { changes }: CheckedMigration,
  options: CallOptions,
): Promise<readonly Mismatch[]> => {
  const children = `SELECT DISTINCT s.name FROM sqlite_schema AS s, pragma_foreign_key_list(s.name) WHERE s.type = 'table' ORDER BY 1`
  const found: Mismatch[] = []
  for (const table of (await db.query(children, [], options)).values.flat().map(String)) {
    await db.query('SELECT 1 FROM pragma_foreign_key_check(?) LIMIT 1', [table], options).catch((error: Error) => {
      if (!isMismatch(error)) throw error
      const { message } = error
      found.push({ table, message, isTouched: changes.some((one) => folded(message).includes(quoted(one.table))) })
    })
  }
  return found
}
