import { memoized } from '@dbcluster/base/portable'
import { asciiLower, quoteIdentifier, sameName } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal, shown } from '../refusals.js'
import { generatedSizesOf } from '../syntax/generated-sizes.js'
import { child, childrenOf, type Node } from '../syntax/node.js'
import { parse, tryParse } from '../syntax/parse.js'
import {
  alterationOf,
  type ColumnDefinition,
  changingReferencesOf,
  columnsOf,
  hasOption,
  primaryKeyOf,
  type Reference,
} from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { type DefinitionLinks, linksIn } from './definition-links.js'
import { ExtendedMap } from './extended-map.js'
import type { SchemaRow } from './schema-row.js'
import { volatileDefaultOf } from './volatile.js'

/** A column whose default differs by time or call. */
export interface VolatileDefault {
  readonly column: string
  /** The default's expression as it was written. */
  readonly expression: string
  /** Whether REPLACE uses it instead of NULL too. @default false */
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
  /** Whether that key may tell values apart that are equal in the collation of their column. @default false */
  readonly keyHasCollation?: boolean
  /** The declared type of each column, by its name in lower case; empty if it has none. */
  readonly types?: ReadonlyMap<string, string>
  /** The tokens that one use of each virtual generated column adds to a statement. @default it has no such column */
  readonly generatedSizes?: ReadonlyMap<string, number> | undefined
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

/** What the text of one definition tells. */
export interface DefinitionFacts extends DefinitionLinks {
  /** Undefined unless it defines a table. */
  readonly table: KnownTable | undefined
  /** Whether it is a trigger that can skip a row. */
  readonly skipsRows: boolean
}

/** Parses a definition, once for each row. */
export const factsOf: (row: SchemaRow) => DefinitionFacts = memoized(({ type, sql }) => {
  const tree = type === 'table' || type === 'trigger' ? tryParse(sql) : undefined
  return {
    table: type === 'table' ? tableIn(tree, []) : undefined,
    skipsRows: type === 'trigger' && skipsRows(sql),
    ...linksIn(tree),
  }
})

/** What the rows of sqlite_schema tell. */
export const knownSchemaOf = (rows: readonly SchemaRow[]): KnownSchema => {
  const ignoring = new Set(rows.filter((row) => factsOf(row).skipsRows).map(({ table }) => asciiLower(table)))
  const tables = rows.flatMap((row) => {
    const [{ table }, key] = [factsOf(row), asciiLower(row.name)]
    return table === undefined ? [] : [[key, ignoring.has(key) ? { ...table, surelyInserts: false } : table] as const]
  })
  return withDefinitions(tables, rows)
}

/** Whether a name in lower case is that of a view. */
export const isView = (schema: KnownSchema, name: string): boolean => viewText(schema, name) !== undefined

/** The definition of the view with this name in lower case. */
export const viewText = (schema: KnownSchema, name: string): string | undefined =>
  schema.has(name) ? undefined : schema.definitions?.find((one) => one.type === 'view' && sameName(one.name, name))?.sql

/** The columns that identify a row of a table, as SQL with the table's alias. @throws DbClusterError as {@link rowidNameOf} does */
export const keyOf = (
  schema: KnownSchema,
  { name, alias }: { readonly name: string; readonly alias: string },
): readonly string[] => {
  const table = schema.get(name)
  const collation = table?.keyHasCollation === true ? ' COLLATE BINARY ' : ''
  const columns = table?.key ?? [rowidNameOf(schema, name)]
  return columns.map((column) => `${quoteIdentifier(alias)}.${quoteIdentifier(column)}${collation}`)
}

/** A name of a table's rowid that no column hides. @throws DbClusterError `SQL_FORBIDDEN` if there is none */
export const rowidNameOf = (schema: KnownSchema, name: string): string => {
  const free = ['_rowid_', 'rowid', 'oid'].find((one) => schema.get(name)?.types?.has(one) !== true)
  if (free !== undefined) return free
  const message = `this statement needs the rowid of ${shown(name)}, but the columns rowid, _rowid_ and oid hide it`
  throw refusal('SQL_FORBIDDEN', message, 'rename one of these columns')
}

/** Whether a trigger has `RAISE(IGNORE)`, which is the only form without a message. */
const skipsRows = (trigger: string): boolean =>
  /ignore/i.test(trigger) &&
  tryParse(trigger)
    ?.all('raise')
    .some(({ children }) => children.length === 0) !== false

/** The names of a rowid, in lower case. */
export const ROWID_NAMES: readonly string[] = ['rowid', 'oid', '_rowid_']
const VIRTUAL_TABLE: KnownTable = {
  defaults: [],
  surelyInserts: false,
  columns: [],
  rowidNames: [...ROWID_NAMES, 'docid'],
  references: [],
}

/** A table whose columns come from a module or a query. They may hide the rowid if its text or one of the `sources` has such names. */
const withUnknownColumns = (tree: Tree | undefined, sources: Iterable<KnownTable>): KnownTable => {
  const written = tree?.tokens.map((_, at) => asciiLower(tree.unquoted(at))) ?? []
  const others = tree?.root.kind === 'createTable' ? [...sources] : []
  const hidden = ROWID_NAMES.filter((name) => written.includes(name) || others.some(({ types }) => types?.has(name)))
  if (!hidden.includes('_rowid_')) return VIRTUAL_TABLE
  return { ...VIRTUAL_TABLE, types: new Map(hidden.map((name) => [name, ''])) }
}

/**
 * What the text of a CREATE TABLE tells; stored defaults are read as what they stand for.
 * @param sources the tables that a `CREATE TABLE … AS` may read
 */
export const knownTableOf = (sql: string, sources: Iterable<KnownTable> = []): KnownTable =>
  tableIn(tryParse(sql), sources)

const tableIn = (tree: Tree | undefined, sources: Iterable<KnownTable>): KnownTable => {
  const columns = tree === undefined ? [] : columnsOf(tree)
  // A virtual table: FTS keeps its rows under rowids that it lets SQLite choose.
  if (tree === undefined || columns.length === 0) return withUnknownColumns(tree, sources)
  const hasRowid = !hasOption(tree, 'rowid')
  const primaryKey = primaryKeyOf(tree)
  const integerKey = columns.find(
    ({ name, typeName }) => typeName === 'integer' && primaryKey.length === 1 && primaryKey[0] === asciiLower(name),
  )
  // SQLite ignores the default of the rowid.
  const rowid = hasRowid && integerKey !== undefined && namesRowid(tree, integerKey) ? integerKey : undefined
  // With AUTOINCREMENT the largest rowid is an error for what comes after it.
  const chosen = hasRowid && tree.all('autoincrement').length === 0
  return {
    defaults: columns.filter((column) => column !== rowid).flatMap((column) => volatileDefaultsOf(tree, column)),
    surelyInserts: hasRowid && !tree.all('resolution').some((clause) => tree.nameOf(clause) === 'ignore'),
    columns: columns.filter(({ generated }) => !generated).map(({ name }) => asciiLower(name)),
    rowidNames: chosen ? [...ROWID_NAMES, ...(integerKey === undefined ? [] : primaryKey)] : [],
    key: hasRowid ? undefined : primaryKey,
    ...(!hasRowid &&
      childrenOf(child(tree.root, 'primaryKey'), 'sortTerm').some(hasCollation) && { keyHasCollation: true }),
    types: new Map(columns.map(({ name, type }) => [asciiLower(name), type])),
    references: changingReferencesOf(tree),
    generatedSizes: generatedSizesOf(tree),
  }
}

const hasCollation = ({ children: [term] }: Node): boolean => term?.kind !== 'column'

/** With another type than INTEGER itself, or with DESC, the key is an ordinary column (https://sqlite.org/lang_createtable.html#rowid). */
const namesRowid = (tree: Tree, { node, type }: ColumnDefinition): boolean =>
  /^\W?integer\W?$/i.test(type) && tree.keyword(child(child(node, 'primaryKey'), 'direction')?.from ?? -1) !== 'DESC'

const volatileDefaultsOf = (tree: Tree, { name, defaults, notNull }: ColumnDefinition): readonly VolatileDefault[] => {
  const last = defaults.at(-1)
  const expression = last && volatileDefaultOf(tree, last)
  return expression === undefined ? [] : [{ column: name, expression, ...(notNull && { notNull }) }]
}

/** The tables after a definition. */
export const tablesAfter = (schema: KnownSchema, plan: StatementPlan): KnownSchema => {
  if (plan.kind !== 'ddl' || plan.target === undefined) return schema
  const name = asciiLower(plan.target)
  const known = schema.get(name)
  switch (plan.verb) {
    case 'CREATE TABLE':
    case 'CREATE VIRTUAL TABLE':
      return known === undefined ? new ExtendedMap(schema, [[name, knownTableOf(plan.sql, schema.values())]]) : schema
    case 'DROP TABLE': {
      const next = new Map(schema)
      return next.delete(name) ? next : schema
    }
    case 'ALTER TABLE':
      return known === undefined ? schema : afterAlter(new Map(schema), name, known, parse(plan.sql))
    case 'CREATE TRIGGER':
      if (!skipsRows(plan.sql)) return schema
      return new Map([...schema].map(([key, table]) => [key, { ...table, surelyInserts: false }]))
    default:
      return schema
  }
}

const afterAlter = (next: Map<string, KnownTable>, name: string, known: KnownTable, tree: Tree): KnownSchema => {
  const { action, column: old, to } = alterationOf(tree)
  const [defined] = columnsOf(tree)
  const column = old === undefined ? (defined?.name ?? '') : tree.writtenName(old)
  const lower = asciiLower(column)
  const without = known.defaults.filter((one) => !sameName(one.column, column))
  switch (action) {
    case 'addColumn':
      if (defined === undefined) return next
      return next.set(name, {
        ...known,
        columns: defined.generated ? known.columns : [...known.columns, lower],
        defaults: [...without, ...volatileDefaultsOf(tree, defined)],
        references: [...known.references, ...changingReferencesOf(tree)],
        types: new Map(known.types).set(lower, defined.type),
      })
    case 'dropColumn': {
      const types = new Map([...(known.types ?? [])].filter(([one]) => one !== lower))
      return next.set(name, {
        ...known,
        defaults: without,
        types,
        columns: known.columns.filter((one) => one !== lower),
      })
    }
    case 'renameTable':
      next.delete(name)
      return withNewName(next.set(tree.nameOf(to), known), name, tree.nameOf(to))
    case 'renameColumn': {
      const renamed = tree.writtenName(to)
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
      if (!table.references.some((one) => one.to === from)) return [name, table]
      const references = table.references.map((one) => (one.to === from ? { ...one, to } : one))
      return [name, { ...table, references }]
    }),
  )
