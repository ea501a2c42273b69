import type { SqlValue } from '@dbcluster/client'
import { fromTyped, type Typed } from '../values.js'
import {
  idOfRow,
  type PageRow,
  type SeenRow,
  type Statement,
  seenOnPage,
  type TableColumn,
  type TableInfo,
  updateRow,
} from './table-sql.js'

/** A page of a table. */
export interface Sheet {
  readonly table: TableInfo
  readonly rows: readonly PageRow[]
}

/** One cell that the user is changing. */
export interface Edit {
  /** As it was when the edit began. Its rows keep their positions until the edit ends. */
  readonly sheet: Sheet
  readonly id: string
  readonly column: TableColumn
  /** The value that the user means to replace. */
  readonly old: SqlValue
  readonly typed: Typed
  /** The edit began with a typed character. */
  readonly isReplacing: boolean
  /** A save was refused, and the user was asked to check the row. */
  readonly isWarned?: true
}

/** The statement that saves an edit, and the row that it expects. @param live the page as it is now */
export const updateOfEdit = (
  edit: Edit,
  live: Sheet,
): Statement & { readonly table: TableInfo; readonly row: SeenRow } => {
  const { id, column, old, typed } = edit
  // A new row that has taken the rowid looks like a changed one. So only the user can accept the present values.
  const { table, rows } = edit.isWarned ? withPresentValues(edit.sheet, live)[0] : edit.sheet
  const row = rows.find((one) => idOfRow(table, one) === id) ?? []
  const seen = seenOnPage(table, row.with(table.key.length + table.columns.indexOf(column), old))
  return { table, row: seen, ...updateRow(table, seen, new Map([[column.name, fromTyped(typed, column.name)]])) }
}

/** The rows of a sheet in their positions with the values of `live`, and the rows of `live` by their ids. */
export const withPresentValues = (
  { table, rows }: Sheet,
  live: Sheet,
): readonly [Sheet, ReadonlyMap<string, PageRow>] => {
  const isSameTable = JSON.stringify(table) === JSON.stringify(live.table)
  const present = new Map(isSameTable ? live.rows.map((row) => [idOfRow(table, row), row]) : [])
  return [{ table, rows: rows.map((row) => present.get(idOfRow(table, row)) ?? row) }, present]
}
