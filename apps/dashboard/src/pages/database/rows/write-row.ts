import type { Database, SqlValue } from '@dbcluster/client'
import { isCompared, type SeenRow, type Statement, selectRow, type TableInfo } from './table-sql.js'

/**
 * Runs the update or deletion of a row, if the row is still as the user saw it. The statement itself compares short values. For any
 * other value, a transaction reads the row again, because a request may be too small to send the value back.
 * @returns how many rows it has changed
 */
export const writeRow = async (
  database: Pick<Database, 'execute' | 'transaction'>,
  { table, row }: { readonly table: TableInfo; readonly row: SeenRow },
  { sql, args }: Statement,
): Promise<number> => {
  if (row.values.every(isCompared)) return (await database.execute(sql, args)).rowsAffected
  const seen = row.starts ?? row.values
  const select = selectRow(table, row.key, { onlyStarts: row.starts !== undefined })
  return database.transaction(async (transaction) => {
    const [present] = (await transaction.execute(select.sql, select.args)).values ?? []
    const isUnchanged = present?.every((value, at) => isSame(value, seen[at])) === true
    return isUnchanged ? (await transaction.execute(sql, args)).rowsAffected : 0
  })
}

const isSame = (a: SqlValue, b: SqlValue | undefined): boolean =>
  a instanceof Uint8Array && b instanceof Uint8Array
    ? a.length === b.length && a.every((byte, at) => byte === b[at])
    : a === b
