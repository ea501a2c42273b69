import type { TableSchema } from '@dbcluster/client'

/** One line in the list of tables: a table, a view, or a column below one of them. */
export interface TreeLine {
  /** Differs for each line, and stays the same when other lines come and go. */
  readonly id: string
  readonly table: TableSchema
  /** Absent in the line of the table itself. */
  readonly column?: string
  /** Whether the columns of a table follow. Absent for a column, and for a table without known columns. */
  readonly isOpen?: boolean
}

const ORDER = new Intl.Collator('en', { numeric: true })

/**
 * The tables by name, each open one followed by its columns. A table that matches `search` only by columns begins open, with those columns.
 * @param opened by the name of a table, whether the user has opened or closed it
 */
export const linesOf = (
  tables: readonly TableSchema[],
  search: string,
  opened: ReadonlyMap<string, boolean>,
): readonly TreeLine[] => {
  const wanted = search.trim().toLowerCase()
  const matches = (name: string): boolean => name.toLowerCase().includes(wanted)
  return tables
    .toSorted((a, b) => ORDER.compare(a.name, b.name))
    .flatMap((table): readonly TreeLine[] => {
      const id = JSON.stringify([table.name])
      const isNamed = matches(table.name)
      const columns = isNamed ? table.columns : table.columns.filter(matches)
      if (columns.length === 0) return isNamed ? [{ id, table }] : []
      const isOpen = opened.get(table.name) ?? !isNamed
      const below = (isOpen ? columns : []).map((column) => ({
        id: JSON.stringify([table.name, column]),
        table,
        column,
      }))
      return [{ id, table, isOpen }, ...below]
    })
}
