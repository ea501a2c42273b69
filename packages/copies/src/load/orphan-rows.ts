import type { OrphanRows } from '@dbcluster/protocol'
import { messageOf } from '../failure-of.js'
import { type Database, rowsOf } from '../open-database.js'
import { type OnNote, shown } from '../text/line-error.js'

/** Pairs of tables that a result lists. */
const LISTED_MAX = 100

/** Counts the rows whose foreign key has no parent row. SQLite keeps such rows, and so does an import. */
export const orphanRows = (database: Database, onNote: OnNote): readonly OrphanRows[] => {
  const tables = rowsOf<[string]>(
    database,
    `SELECT DISTINCT s.name FROM sqlite_schema AS s, pragma_foreign_key_list(s.name) WHERE s.type = 'table' ORDER BY 1`,
  )
  const found = tables.flatMap(([table]) => {
    try {
      const sql = 'SELECT parent, count(*) FROM pragma_foreign_key_check(?) GROUP BY 1 ORDER BY 1'
      return rowsOf<[string, bigint]>(database, sql, table).map(([parent, rows]) => ({
        table,
        parent,
        rows: Number(rows),
      }))
    } catch (error) {
      if (!messageOf(error).startsWith('foreign key mismatch')) throw error
      onNote(
        `${messageOf(error)}: writes to ${shown(table)} fail until the columns that it refers to have a unique index`,
      )
      return []
    }
  })
  if (found.length > LISTED_MAX) onNote('more tables have orphan rows; PRAGMA foreign_key_check lists them all')
  return found.slice(0, LISTED_MAX)
}
