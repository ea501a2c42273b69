import type { QueryResult, SqlValue } from '@dbcluster/client'
import { quoteIdentifier as quote } from '@dbcluster/sql'
import { type Bound, fromTyped, type Kind, mayBeCut, readNumber, SHOWN_CHARS } from '../values.js'
import { FOREIGN_KEYS, type Link, linksOf, type Match } from './links.js'

export interface TableColumn {
  readonly name: string
  /**
   * Its name for expressions, with that of its table. SQLite takes a lone name in double quotes for a string if the column is gone,
   * and `"id" = 'id'` would match every row.
   */
  readonly sql: string
  /** As it was declared. */
  readonly type: string
  readonly isKey: boolean
  readonly isRequired: boolean
  readonly isGenerated: boolean
}

/** A table or view, and how to name one of its rows. */
export interface TableInfo {
  readonly name: string
  readonly columns: readonly TableColumn[]
  /** SQL expressions whose values identify a row. Empty where rows cannot be edited, as in a view. */
  readonly key: readonly string[]
  readonly links: readonly Link[]
}

export interface Statement {
  readonly sql: string
  readonly args: readonly SqlValue[]
}

interface Reader {
  query(sql: string, args: readonly SqlValue[], options: { peek: true }): Promise<Pick<QueryResult<unknown>, 'values'>>
}

/** Reads the columns and the foreign keys of a table, without a trace. */
export const readTable = async (database: Reader, name: string): Promise<TableInfo> => {
  const peek = async (sql: string): Promise<readonly (readonly SqlValue[])[]> =>
    (await database.query(sql, [name], { peek: true })).values
  const [described, [[kind, withoutRowid] = []], foreignKeys] = await Promise.all([
    peek('SELECT name, type, "notnull", pk, hidden FROM pragma_table_xinfo(?) ORDER BY cid'),
    peek("SELECT type, wr FROM pragma_table_list(?) WHERE schema = 'main'"),
    peek(FOREIGN_KEYS),
  ])
  if (described.length === 0) throw new Error(`There is no table ${JSON.stringify(name)}. Choose one of the list.`)
  const columns = described
    .filter(([, , , , hidden]) => hidden !== 1)
    .map(([column, type, notNull, pk, hidden]) => ({
      name: String(column),
      sql: `${quote(name)}.${quote(String(column))}`,
      type: String(type),
      isRequired: notNull === 1,
      isKey: pk !== 0,
      isGenerated: hidden !== 0,
    }))
  // A column may have taken a name of the rowid.
  const rowid = ['rowid', '_rowid_', 'oid'].filter(
    (alias) => !described.some(([column]) => String(column).toLowerCase() === alias),
  )
  const primaryKey = columns.filter(({ isKey }) => isKey).map(({ sql }) => sql)
  const isEditable = kind === 'table' || kind === 'virtual'
  const key = !isEditable ? [] : withoutRowid === 1 ? primaryKey : rowid.slice(0, 1)
  return { name, columns, key, links: linksOf(name, foreignKeys) }
}

/** The kind of values that a column takes, by SQLite's rules of affinity (https://sqlite.org/datatype3.html). Dates count as texts. */
export const naturalKind = ({ type }: TableColumn): Kind =>
  /int|real|floa|doub|num|dec|bool/i.test(type) ? 'number' : /blob/i.test(type) ? 'blob' : 'text'

export const TESTS = ['contains', '=', '≠', '<', '>', 'is null', 'is not null'] as const

/** Which rows are wanted, and in which order. */
export interface Selection {
  /** Exact values, from a link along a foreign key. They hold beside the test. */
  readonly matches?: readonly Match[]
  /** Absent: any column. */
  readonly column?: TableColumn | undefined
  readonly test: (typeof TESTS)[number]
  /** Empty: no filter, unless the test needs no value. */
  readonly text: string
  readonly sort?: TableColumn | undefined
  readonly isDescending: boolean
}

/** SQLite refuses expressions that are deeper than 1,000, so a long list becomes a balanced tree. */
const joined = (terms: readonly string[], operator: 'AND' | 'OR'): string => {
  if (terms.length <= 50) return terms.join(` ${operator} `)
  const half = terms.length >> 1
  return `(${joined(terms.slice(0, half), operator)}) ${operator} (${joined(terms.slice(half), operator)})`
}

const whereOf = (table: TableInfo, selection: Selection): Statement => {
  const tested = testOf(table, selection)
  const [terms, args] = [tested.sql === '' ? [] : [`(${tested.sql})`], [...tested.args]]
  for (const match of selection.matches ?? []) {
    const { sql, value } = fromTyped(match, match.column)
    terms.push(`${quote(table.name)}.${quote(match.column)} = ${sql.replace('?', `?${args.push(value)}`)}`)
  }
  return { sql: terms.length === 0 ? '' : ` WHERE ${joined(terms, 'AND')}`, args }
}

const testOf = (table: TableInfo, { column, test, text }: Selection): Statement => {
  const needsValue = !test.startsWith('is')
  if (needsValue && text === '') return { sql: '', args: [] }
  const operator = test === '≠' ? 'IS NOT' : test
  const isBlob = test !== 'contains' && /^x'(?:[0-9a-f]{2})*'$/i.test(text)
  const termOf = ({ sql, type }: TableColumn): string => {
    if (!needsValue) return `${sql} ${test.toUpperCase()}`
    if (test === 'contains') return `instr(lower(${sql}), lower(?1))`
    const asText = `${sql} ${operator} ?1`
    // The text is a literal, as the pattern has shown.
    if (isBlob) return `iif(typeof(${sql}) = 'blob', ${sql} ${operator} ${text}, ${asText})`
    // These columns convert nothing, and a number never equals a text.
    if (readNumber(text) === undefined || !/^$|^any$|blob/i.test(type)) return asText
    return `iif(typeof(${sql}) = 'text', ${asText}, ${sql} ${operator} CAST(?1 AS NUMERIC))`
  }
  return {
    sql: joined((column ? [column] : table.columns).map(termOf), 'OR'),
    args: needsValue ? [text] : [],
  }
}

/** A row of a page: its key, and then the start of each value. */
export type PageRow = readonly SqlValue[]

/** A text that differs for each row of a table. */
export const idOfRow = ({ key }: TableInfo, row: PageRow): string =>
  JSON.stringify(row.slice(0, key.length).map((value) => `${typeof value} ${value}`))

/** What a page shows of a row for certain. */
export const seenOnPage = ({ key }: TableInfo, row: PageRow): SeenRow => ({
  key: row.slice(0, key.length),
  values: row.slice(key.length).map((value) => (mayBeCut(value) ? undefined : value)),
  starts: row.slice(key.length),
})

const startOf = ({ sql }: TableColumn): string =>
  `iif(length(${sql}) > ${SHOWN_CHARS}, substr(${sql}, 1, ${SHOWN_CHARS + 1}), ${sql})`

/** One page of rows. */
export const selectPage = (
  table: TableInfo,
  selection: Selection,
  { limit, offset }: { readonly limit: number; readonly offset: number },
): Statement => {
  const where = whereOf(table, selection)
  const starts = table.columns.map(startOf)
  const order = [...(selection.sort ? [selection.sort.sql] : []), ...table.key].map(
    (term) => `${term}${selection.isDescending ? ' DESC' : ''}`,
  )
  const orderBy = order.length === 0 ? '' : ` ORDER BY ${order.join(', ')}`
  return {
    sql: `SELECT ${[...table.key, ...starts].join(', ')} FROM ${quote(table.name)}${where.sql}${orderBy} LIMIT ${limit} OFFSET ${offset}`,
    args: where.args,
  }
}

export const countRows = (table: TableInfo, selection: Selection): Statement => {
  const { sql, args } = whereOf(table, selection)
  return { sql: `SELECT count(*) FROM ${quote(table.name)}${sql}`, args }
}

const byKey = (table: TableInfo): readonly string[] => table.key.map((term) => `${term} = ?`)

/** The whole values of one row, or their starts as on a page. */
export const selectRow = (table: TableInfo, key: readonly SqlValue[], { onlyStarts = false } = {}): Statement => ({
  sql: `SELECT ${table.columns.map(onlyStarts ? startOf : ({ sql }) => sql).join(', ')} FROM ${quote(table.name)} WHERE ${byKey(table).join(' AND ')}`,
  args: key,
})

/** A row as the user saw it. */
export interface SeenRow {
  readonly key: readonly SqlValue[]
  /** One for each column; undefined where the user has seen only a part. */
  readonly values: readonly (SqlValue | undefined)[]
  /** The start of each value, if the user saw the row on a page. */
  readonly starts?: readonly SqlValue[]
}

/** New values by the name of their column. */
export type Changes = ReadonlyMap<string, Bound>

/** Longer values are not sent back for a comparison. */
const COMPARED_MAX_LENGTH = 64 * 1024

/** Whether the statements that change a row compare this value themselves. */
export const isCompared = (value: SqlValue | undefined): boolean => {
  if (value === undefined) return false
  // U+FFFD may stand for bytes that are not UTF-8, and would never be equal.
  if (typeof value === 'string') return value.length <= COMPARED_MAX_LENGTH && !value.includes('\ufffd')
  return value instanceof Uint8Array
    ? value.length <= COMPARED_MAX_LENGTH
    : typeof value !== 'number' || Number.isFinite(value)
}

/**
 * Matches a row only while it is as the user saw it. Otherwise a save would undo somebody else's change, or hit a new row that has
 * taken the rowid of a deleted one.
 */
const whereUnchanged = (table: TableInfo, { key, values }: SeenRow): Statement => {
  const compared = table.columns
    .map((column, at) => ({ column, value: values[at] ?? null }))
    .filter(({ column }, at) => !column.isGenerated && isCompared(values[at]))
  const terms = [...byKey(table), ...compared.map(({ column }) => `${column.sql} IS ? COLLATE BINARY`)]
  return { sql: ` WHERE ${joined(terms, 'AND')}`, args: [...key, ...compared.map(({ value }) => value)] }
}

export const insertRow = (table: TableInfo, changes: Changes): Statement => {
  const values = [...changes.values()]
  const list = `(${[...changes.keys()].map(quote).join(', ')}) VALUES (${values.map(({ sql }) => sql).join(', ')})`
  return {
    sql: `INSERT INTO ${quote(table.name)} ${changes.size === 0 ? 'DEFAULT VALUES' : list}`,
    args: values.map(({ value }) => value),
  }
}

export const updateRow = (table: TableInfo, row: SeenRow, changes: Changes): Statement => {
  const where = whereUnchanged(table, row)
  const sets = [...changes].map(([name, { sql }]) => `${quote(name)} = ${sql}`)
  return {
    sql: `UPDATE ${quote(table.name)} SET ${sets.join(', ')}${where.sql}`,
    args: [...[...changes.values()].map(({ value }) => value), ...where.args],
  }
}

export const deleteRow = (table: TableInfo, row: SeenRow): Statement => {
  const { sql, args } = whereUnchanged(table, row)
  return { sql: `DELETE FROM ${quote(table.name)}${sql}`, args }
}
