import type { Database } from '@dbcluster/client'
import type { TableColumn, TargetTable } from '@dbcluster/copies/files'

/** The table that gets the rows of a CSV file. */
export interface ImportTarget extends TargetTable {
  readonly columns: readonly (TableColumn & {
    /** Whether it is the whole primary key. */
    readonly isKey: boolean
    /** The expression of its default, if it has one. */
    readonly fallback: string | undefined
  })[]
}

/** The columns of a table or view. @returns undefined if there is none of this name */
export const findImportTarget = async (
  database: Pick<Database, 'query'>,
  table: string,
): Promise<ImportTarget | undefined> => {
  // Hidden is 1 for arguments of virtual tables, 2 and 3 for generated columns.
  const sql = 'SELECT name, type, "notnull", dflt_value, pk, hidden FROM pragma_table_xinfo(?) WHERE hidden <> 1'
  const { values } = await database.query(sql, [table])
  if (values.length === 0) return undefined
  const keys = values.filter(([, , , , pk]) => pk !== 0).length
  const columns = values.map(([name, type, notNull, fallback, pk, hidden]) => ({
    name: String(name),
    type: String(type),
    isGenerated: hidden !== 0,
    isNotNull: notNull === 1,
    isKey: pk === 1 && keys === 1,
    needsValue: pk === 1 && keys === 1 && fallback === null && String(type).toUpperCase() !== 'INTEGER',
    fallback: fallback === null ? undefined : String(fallback),
  }))
  return { name: table, columns }
}
