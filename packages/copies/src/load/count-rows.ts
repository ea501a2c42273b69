import { quoteIdentifier } from '@dbcluster/sql'
import type { JobResults, Jobs } from '../jobs.js'
import { type Database, firstValue, openCopy, rowsOf } from '../open-database.js'

const HIDDEN_BYTES =
  "SELECT total(pgsize) FROM temp.dbstat WHERE name IN (SELECT name FROM sqlite_schema WHERE tbl_name GLOB '_dbcluster_*')"

/** Counts the tables and rows of a copy that nobody writes. Runs in a process of its own. */
export const countCopy = ({ file, withHidden }: Jobs['countCopy']): JobResults['countCopy'] => {
  const database = openCopy(file)
  const found = countRows(database)
  const hidden = withHidden && { hiddenBytes: Number(firstValue(database, HIDDEN_BYTES)) }
  database.close()
  return { ...found, ...hidden }
}

/** The tables of the database's owner, and the rows in them. */
export const countRows = (database: Database): JobResults['countCopy'] => {
  const tables = rowsOf<[string, string]>(
    database,
    `SELECT name, type FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'virtual') AND name NOT LIKE 'sqlite~_%' ESCAPE '~' AND name NOT GLOB '_dbcluster_*'`,
  )
  const counts = tables.map(([name, type]) => {
    try {
      return Number(firstValue(database, `SELECT count(*) FROM ${quoteIdentifier(name)}`))
    } catch (error) {
      // Some virtual tables cannot be scanned, such as a full-text index whose content table was dropped.
      if (type === 'virtual') return 0
      throw error
    }
  })
  return { tables: tables.length, rows: counts.reduce((sum, count) => sum + count, 0) }
}
