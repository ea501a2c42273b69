import { asciiLower, nameOf } from '../identifier.js'
import type { TokenRange } from '../split.js'
import { type Source, splitAtCommas } from './source.js'

/** One row of sqlite_schema. */
export interface SchemaRow {
  readonly type: string
  readonly name: string
  /** The table that a trigger or index is on. */
  readonly table: string
  readonly sql: string
  /** The text is what the node expects after a RENAME of the same request. SQLite may have changed it differently. */
  readonly isEstimate?: boolean
}

/** One column as CREATE TABLE or ALTER TABLE ADD defines it. */
export interface ColumnDefinition {
  /** Unquoted, as it is written. */
  readonly name: string
  /** The expression behind each DEFAULT (the last one counts), its parentheses included. */
  readonly defaults: readonly TokenRange[]
  /** Its declared type as it is written; empty if it has none. */
  readonly type: string
  /** Computed from others: no INSERT gives it a value. */
  readonly generated: boolean
  readonly notNull: boolean
  /** Another name of the rowid. */
  readonly integerKey: boolean
}

/** A foreign key that changes rows when those that they refer to are deleted. */
export interface Reference {
  /** The table that it refers to, in lower case. */
  readonly to: string
  /** The columns that have it, unquoted, as they are written. */
  readonly columns: readonly string[]
}

/** A CREATE TABLE with its columns. */
export interface TableDefinition {
  readonly columns: readonly ColumnDefinition[]
  readonly references: readonly Reference[]
  /** The columns of its PRIMARY KEY, in lower case. */
  readonly primaryKey: readonly string[]
  /** What follows the closing parenthesis. */
  readonly options: TokenRange
}

const TABLE_CONSTRAINTS: ReadonlySet<string> = new Set(['CONSTRAINT', 'PRIMARY', 'UNIQUE', 'CHECK', 'FOREIGN'])

/** Reads `( … )` of a CREATE TABLE; `open` is its parenthesis (https://sqlite.org/lang_createtable.html). */
export const readTableDefinition = (source: Source, open: number): TableDefinition => {
  const close = source.close(open)
  const items = splitAtCommas(source, { from: open + 1, end: close })
  const columns = items.filter(({ from }) => !TABLE_CONSTRAINTS.has(source.keyword(from)))
  const primaryKey = items.flatMap((item) => keyColumnsOf(source, item))
  return {
    columns: columns.map((item) => {
      const column = readColumn(source, item)
      const isKey = isInteger(source, item) && primaryKey.length === 1 && primaryKey[0] === asciiLower(column.name)
      return { ...column, integerKey: column.integerKey || isKey }
    }),
    references: items.flatMap((item) => referencesOf(source, item)),
    primaryKey,
    options: { from: close + 1, end: source.tokens.length },
  }
}

/** The foreign keys in the definition of a column, or in a constraint of a table. */
export const referencesOf = (source: Source, { from, end }: TokenRange): readonly Reference[] => {
  const found: Reference[] = []
  let columns = [from]
  for (let at = from; at < end; at++) {
    if (source.keyword(at) === 'FOREIGN' && source.keyword(at + 1) === 'KEY') {
      columns = splitAtCommas(source, { from: at + 3, end: source.close(at + 2) }).map((column) => column.from)
    }
    if (source.type(at) === 'lparen') at = source.close(at)
    if (source.keyword(at) !== 'REFERENCES') continue
    const isChanging = actionsAfter(source, at, end).some((action) => ['CASCADE', 'SET'].includes(action))
    const names = columns.flatMap((column) => source.tokens[column] ?? []).map((token) => nameOf(source.sql, token))
    if (isChanging) found.push({ to: source.identifier(at + 1), columns: names })
  }
  return found
}

/** What follows each ON DELETE of one REFERENCES. */
const actionsAfter = (source: Source, references: number, end: number): readonly string[] => {
  const actions: string[] = []
  for (let at = references + 1; at < end && source.keyword(at) !== 'REFERENCES'; at++) {
    if (source.keyword(at) === 'ON' && source.keyword(at + 1) === 'DELETE') actions.push(source.keyword(at + 2))
  }
  return actions
}

/** Reads one column's definition. */
export const readColumn = (source: Source, { from, end }: TokenRange): ColumnDefinition => {
  const token = source.tokens[from]
  const defaults: TokenRange[] = []
  let generated = false
  let key = false
  let notNull = false
  for (let at = from + 1; at < end; at++) {
    if (source.keyword(at) === 'AS' && source.type(at + 1) === 'lparen') generated = true
    if (source.keyword(at) === 'PRIMARY' && source.keyword(at + 1) === 'KEY') key = true
    if (source.keyword(at) === 'NOT' && source.keyword(at + 1) === 'NULL') notNull = true
    if (source.type(at) === 'lparen') {
      at = source.close(at)
      continue
    }
    // ON DELETE SET DEFAULT is no definition of one.
    if (source.keyword(at) !== 'DEFAULT' || source.keyword(at - 1) === 'SET') continue
    const first = at + 1
    const last = source.type(first) === 'lparen' ? source.close(first) : isSign(source, first) ? first + 1 : first
    defaults.push({ from: first, end: Math.min(end, last + 1) })
    at = last
  }
  const name = token === undefined ? '' : nameOf(source.sql, token)
  return {
    name,
    type: typeOf(source, { from, end }),
    defaults,
    generated,
    notNull,
    integerKey: key && isInteger(source, { from, end }),
  }
}

const BEGINS_CONSTRAINT = /^(?:CONSTRAINT|PRIMARY|NOT|NULL|UNIQUE|CHECK|DEFAULT|COLLATE|REFERENCES|GENERATED|AS)$/

const typeOf = (source: Source, { from, end }: TokenRange): string => {
  let at = from + 1
  while (at < end && !BEGINS_CONSTRAINT.test(source.keyword(at))) at += 1
  return at === from + 1 ? '' : source.slice({ from: from + 1, end: at })
}

/** Only the type INTEGER itself makes a primary key the rowid. */
const isInteger = (source: Source, { from }: TokenRange): boolean => source.identifier(from + 1) === 'integer'

/** The columns that a column's definition or a constraint makes the primary key, in lower case. */
const keyColumnsOf = (source: Source, { from, end }: TokenRange): readonly string[] => {
  for (let at = from; at < end; at++) {
    if (source.keyword(at) !== 'PRIMARY' || source.keyword(at + 1) !== 'KEY') continue
    if (source.type(at + 2) !== 'lparen') return [source.identifier(from)]
    return splitAtCommas(source, { from: at + 3, end: source.close(at + 2) }).map((column) =>
      source.identifier(column.from),
    )
  }
  return []
}

const isSign = (source: Source, at: number): boolean => ['-', '+'].includes(source.text(at))

/** Index of the parenthesis behind the name of a CREATE TABLE; undefined for CREATE TABLE … AS SELECT. */
export const columnsOf = (source: Source): number | undefined => {
  let at = source.keyword(0) === 'CREATE' && source.keyword(1) === 'TABLE' ? 2 : source.tokens.length
  if (source.keyword(at) === 'IF') at += 3
  if (source.type(at + 1) === 'dot') at += 2
  return source.type(at + 1) === 'lparen' ? at + 1 : undefined
}

/** ADD, DROP or RENAME of an ALTER TABLE, and the token of the name that follows. */
export const alterActionOf = (source: Source): { readonly keyword: string; readonly at: number } => {
  const action = source.type(3) === 'dot' ? 5 : 3
  const next = ['COLUMN', 'TO'].includes(source.keyword(action + 1)) && source.tokens.length > action + 2
  return { keyword: source.keyword(action), at: action + (next ? 2 : 1) }
}

/** Whether two names are the same to SQLite. */
export const sameName = (one: string, other: string): boolean => asciiLower(one) === asciiLower(other)
