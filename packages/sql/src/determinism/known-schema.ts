import { hasPhrase } from '../find-code.js'
import { asciiLower, nameOf } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { type Source, sourceOf } from './source.js'
import {
  alterActionOf,
  columnsOf,
  type Reference,
  readColumn,
  readTableDefinition,
  referencesOf,
  type SchemaRow,
  sameName,
} from './table-definition.js'
import { volatileDefaultOf } from './volatile.js'

/** A column whose default differs by time or call. */
export interface VolatileDefault {
  readonly column: string
  /** The default's expression as it was written. */
  readonly expression: string
  /** Whether REPLACE uses it in the place of NULL too. @default false */
  readonly notNull?: boolean
}

/** What is known of a table. */
export interface KnownTable {
  readonly defaults: readonly VolatileDefault[]
  /** Whether `INSERT … VALUES` sets last_insert_rowid() or fails: it has rowids, and nothing on it ignores rows. */
  readonly surelyInserts: boolean
  /** Columns that an INSERT without a list gives values to, in lower case. */
  readonly columns: readonly string[]
  /** Names under which rowids are written that SQLite chooses itself where they are left out, in lower case. */
  readonly rowidNames: readonly string[]
  /** The primary key of a table without rowids, in lower case. */
  readonly key?: readonly string[] | undefined
  /** The declared type of each column, by its name in lower case; empty if it has none. */
  readonly types?: ReadonlyMap<string, string>
  /** Its foreign keys that change its rows when those that they refer to are deleted. */
  readonly references: readonly Reference[]
}

/** A database's tables, by name in lower case. */
export type KnownSchema = ReadonlyMap<string, KnownTable> & {
  /** The rows of `sqlite_schema`, in its order. After an ALTER TABLE in the same request, their texts are only estimates. */
  readonly definitions?: readonly SchemaRow[]
}

/** The same tables with other definitions. */
export const withDefinitions = (
  tables: Iterable<readonly [string, KnownTable]>,
  definitions: readonly SchemaRow[],
): KnownSchema => Object.assign(new Map(tables), { definitions })

/** What the rows of sqlite_schema tell. */
export const knownSchemaOf = (rows: readonly SchemaRow[]): KnownSchema => {
  const ignoring = new Set(
    rows.filter(({ type, sql }) => type === 'trigger' && skipsRows(sql)).map(({ table }) => asciiLower(table)),
  )
  const tables = rows.filter(({ type }) => type === 'table')
  return withDefinitions(
    tables.map(({ name, sql }) => {
      const table = knownTableOf(sql)
      const key = asciiLower(name)
      return [key, ignoring.has(key) ? { ...table, surelyInserts: false } : table] as const
    }),
    rows,
  )
}

const skipsRows = (trigger: string): boolean => hasPhrase(trigger, 'IGNORE')

const ROWID_NAMES = ['rowid', 'oid', '_rowid_']
const VIRTUAL_TABLE: KnownTable = {
  defaults: [],
  surelyInserts: false,
  columns: [],
  rowidNames: [...ROWID_NAMES, 'docid'],
  references: [],
}

/** What the text of a CREATE TABLE tells; stored defaults are read as what they stand for. */
export const knownTableOf = (sql: string): KnownTable => {
  const source = sourceOf(sql)
  const open = columnsOf(source)
  // A virtual table: FTS keeps its rows under rowids that it lets SQLite choose.
  if (open === undefined) return VIRTUAL_TABLE
  const { columns, references, primaryKey, options } = readTableDefinition(source, open)
  const hasRowid = !hasPhrase(source.slice(options), 'WITHOUT')
  // With DESC behind PRIMARY KEY, the column is an ordinary one (https://sqlite.org/lang_createtable.html#rowid).
  const mayNameRowid =
    hasRowid && !source.tokens.some((_, at) => source.keyword(at) === 'DESC' && source.keyword(at - 1) === 'KEY')
  const defaults = columns.flatMap(({ name, type, integerKey, notNull, defaults: ranges }) => {
    // SQLite ignores the default of the rowid.
    const last = mayNameRowid && integerKey && /^\W?integer\W?$/i.test(type) ? undefined : ranges.at(-1)
    const expression = last === undefined ? undefined : volatileDefaultOf(source, last)
    return expression === undefined ? [] : [{ column: name, expression, ...(notNull && { notNull }) }]
  })
  const keys = columns.filter(({ integerKey }) => integerKey).map(({ name }) => asciiLower(name))
  // With AUTOINCREMENT the largest rowid is an error for what comes after it.
  const chosen = hasRowid && !hasPhrase(sql, 'AUTOINCREMENT')
  return {
    defaults,
    surelyInserts: hasRowid && !hasPhrase(sql, 'ON CONFLICT IGNORE'),
    columns: columns.filter(({ generated }) => !generated).map(({ name }) => asciiLower(name)),
    rowidNames: chosen ? [...ROWID_NAMES, ...keys] : [],
    key: hasRowid ? undefined : primaryKey,
    types: new Map(columns.map(({ name, type }) => [asciiLower(name), type])),
    references,
  }
}

/** The tables after a definition. */
export const tablesAfter = (schema: KnownSchema, plan: StatementPlan): KnownSchema => {
  if (plan.kind !== 'ddl' || plan.target === undefined) return schema
  const name = asciiLower(plan.target)
  const known = schema.get(name)
  const next = new Map(schema)
  switch (plan.verb) {
    case 'CREATE TABLE':
    case 'CREATE VIRTUAL TABLE':
      return known === undefined ? next.set(name, knownTableOf(plan.sql)) : schema
    case 'DROP TABLE':
      next.delete(name)
      return next
    case 'ALTER TABLE':
      return known === undefined ? schema : afterAlter(next, name, known, sourceOf(plan.sql))
    case 'CREATE TRIGGER':
      if (!skipsRows(plan.sql)) return schema
      return new Map([...schema].map(([key, table]) => [key, { ...table, surelyInserts: false }]))
    default:
      return schema
  }
}

const afterAlter = (next: Map<string, KnownTable>, name: string, known: KnownTable, source: Source): KnownSchema => {
  const { keyword, at } = alterActionOf(source)
  const column = nameAt(source, at)
  const lower = asciiLower(column)
  const without = known.defaults.filter((one) => !sameName(one.column, column))
  switch (keyword) {
    case 'ADD': {
      const { defaults, generated, type, notNull } = readColumn(source, { from: at, end: source.tokens.length })
      const last = defaults.at(-1)
      const expression = last === undefined ? undefined : volatileDefaultOf(source, last)
      const columns = generated ? known.columns : [...known.columns, lower]
      const added =
        expression === undefined ? without : [...without, { column, expression, ...(notNull && { notNull }) }]
      const references = [...known.references, ...referencesOf(source, { from: at, end: source.tokens.length })]
      return next.set(name, {
        ...known,
        columns,
        defaults: added,
        references,
        types: new Map(known.types).set(lower, type),
      })
    }
    case 'DROP': {
      const types = new Map([...(known.types ?? [])].filter(([one]) => one !== lower))
      return next.set(name, {
        ...known,
        defaults: without,
        types,
        columns: known.columns.filter((one) => one !== lower),
      })
    }
    case 'RENAME': {
      if (source.keyword(at - 1) === 'TO') {
        next.delete(name)
        return withNewName(next.set(lower, known), name, lower)
      }
      const renamed = nameAt(source, at + 2)
      const defaults = known.defaults.map((one) => (sameName(one.column, column) ? { ...one, column: renamed } : one))
      const rename = (one: string): string => (one === lower ? asciiLower(renamed) : one)
      const [columns, rowidNames] = [known.columns.map(rename), known.rowidNames.map(rename)]
      const references = known.references.map((one) => ({
        ...one,
        columns: one.columns.map((own) => (sameName(own, column) ? renamed : own)),
      }))
      const types = new Map([...(known.types ?? [])].map(([one, type]) => [rename(one), type]))
      return next.set(name, { ...known, defaults, columns, rowidNames, references, types, key: known.key?.map(rename) })
    }
    default:
      return next
  }
}

/** Foreign keys follow the table that they refer to. */
const withNewName = (schema: KnownSchema, from: string, to: string): KnownSchema =>
  new Map(
    [...schema].map(([name, table]) => {
      const references = table.references.map((one) => (one.to === from ? { ...one, to } : one))
      return [name, { ...table, references }]
    }),
  )

const nameAt = (source: Source, at: number): string => {
  const token = source.tokens[at]
  return token === undefined ? '' : nameOf(source.sql, token)
}
