import { type Database, rowsOf } from '../open-database.js'

/** A table as its rows are read. */
export interface TableShape {
  readonly name: string
  readonly isView: boolean
  /** Columns that hold values of their own. */
  readonly stored: readonly string[]
  /** The stored and the generated columns. */
  readonly visible: readonly string[]
  /** A name by which the rowid can be read; undefined where there is none. */
  readonly rowid: string | undefined
  /** Whether a column is another name of the rowid. */
  readonly hasIntegerKey: boolean
}

const ROWID_NAMES = ['rowid', '_rowid_', 'oid']

/** The shape of a table or view; undefined when there is none of this name. */
export const tableShape = (database: Database, table: string): TableShape | undefined => {
  const [found] = rowsOf<[string, string, bigint]>(
    database,
    `SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND lower(name) = lower(?)`,
    table,
  )
  if (found === undefined) return undefined
  const [name, type, isWithoutRowid] = found
  const columns = rowsOf<[string, bigint, bigint]>(database, 'SELECT name, hidden, pk FROM pragma_table_xinfo(?)', name)
  // Hidden is 1 for arguments of virtual tables, 2 and 3 for generated columns (https://sqlite.org/pragma.html).
  const named = (...hidden: readonly bigint[]): readonly string[] =>
    columns.filter((column) => hidden.includes(column[1])).map(([column]) => column)
  const taken = columns.map(([column]) => column.toLowerCase())
  const isRowidTable = (type === 'table' || type === 'shadow') && isWithoutRowid === 0n
  // A primary key that is no other name of the rowid has an index.
  const keyIndexes = rowsOf(database, `SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'`, name)
  return {
    name,
    isView: type === 'view',
    stored: named(0n),
    visible: named(0n, 2n, 3n),
    rowid: isRowidTable ? ROWID_NAMES.find((one) => !taken.includes(one)) : undefined,
    hasIntegerKey: isRowidTable && keyIndexes.length === 0 && columns.some(([, , key]) => key > 0n),
  }
}
