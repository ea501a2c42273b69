import { type Affinity, affinityOf } from '../affinity.js'
import { asciiLower } from '../identifier.js'
import { child, childrenOf, type Node } from '../syntax/node.js'
import { type ColumnDefinition, columnsOf, hasOption, primaryKeyOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import type { Refusal } from './failures.js'

/** A column within the CREATE TABLE of its table. */
export interface TableColumn extends ColumnDefinition {
  readonly tree: Tree
}

/** What a new definition of a column means for the rows that exist. */
export interface ColumnChange {
  /** Values must get the new affinity, or fit the new type of a STRICT table. */
  readonly converts: boolean
  /** Indexes have another order, and comparisons other results. */
  readonly reorders: boolean
  /** Rows that are older than the column do not store its value. They would show the new default. */
  readonly movesDefault: boolean
  /** Those rows have NULL, which the new definition forbids. They get its default, as in libSQL. */
  readonly fillsDefault: boolean
  readonly isInKey: boolean
}

/** The column of a table with this name in lower case. */
export const columnIn = (tree: Tree, name: string): TableColumn | undefined => {
  const column = columnsOf(tree).find((one) => asciiLower(one.name) === name)
  return column && { ...column, tree }
}

/** Compares two definitions of a column. */
export const changeOf = (old: TableColumn, next: TableColumn): ColumnChange => {
  const differs = (aspect: (column: TableColumn) => unknown): boolean => aspect(old) !== aspect(next)
  const isInKey = primaryKeyOf(old.tree).includes(asciiLower(old.name))
  const mayBeAdded = !isInKey && child(old.node, 'unique') === undefined && old.node.from > firstColumnAt(old.tree)
  const converts = differs(storageOf)
  return {
    converts,
    reorders: differs(collationOf),
    movesDefault: mayBeAdded && differs(defaultOf),
    fillsDefault: mayBeAdded && next.notNull && !hasDefault(old) && hasDefault(next),
    isInKey,
  }
}

/** Why the b-trees of the table do not fit the new definition. SQLite derives them from the text, and could not open the database. */
export const obstacleTo = (old: TableColumn, next: TableColumn): Refusal | undefined => {
  const differs = (aspect: (column: TableColumn) => unknown): boolean => aspect(old) !== aspect(next)
  const { tree, name } = old
  if (old.generated || next.generated) return ['generated', name]
  if (differs(ownKeyOf)) return ['key', 'PRIMARY KEY']
  if (differs(({ node }) => child(node, 'unique') === undefined)) return ['key', 'UNIQUE']
  const { converts, reorders, isInKey } = changeOf(old, next)
  const movesRows = hasOption(tree, 'rowid')
    ? converts || reorders || differs(integerKindOf)
    : primaryKeyOf(tree).length === 1 && differs(integerKindOf)
  // Keys share an index if their columns and collations are equal.
  const mayShareIndex = childrenOf(tree.root, 'primaryKey', 'unique').some(namesCollation)
  return (isInKey && movesRows) || (reorders && mayShareIndex) ? ['keyOrder', name] : undefined
}

const firstColumnAt = ({ root }: Tree): number => child(root, 'columnDefinition')?.from ?? 0

const namesCollation = (key: Node): boolean =>
  childrenOf(key, 'sortTerm').some(({ children: [term] }) => term?.kind !== 'column')

/** The type without quotes, in lower case. Undefined where SQLite cuts parts off, as in `"INTEGER"(5)` or `INTEGER ALWAYS`. */
const typeOf = ({ tree, node, type, typeName }: TableColumn): string | undefined => {
  const { from = 0, end = 0 } = child(node, 'type') ?? {}
  if (asciiLower(type).endsWith('always')) return undefined
  if (end - from === 1) return typeName
  return type === '' || tree.type(from) === 'word' ? asciiLower(type) : undefined
}

/** Only a key of the type INTEGER is the rowid. A type that is not understood equals only itself. */
const integerKindOf = (column: TableColumn): boolean | string => {
  const type = typeOf(column)
  return type === undefined ? column.type : type === 'integer'
}

/** INTEGER and NUMERIC store the same values. */
export type StoredAffinity = Exclude<Affinity, 'integer'>

/** Of a type that begins with a quote, SQLite keeps the quoted part. */
export const affinityIn = (column: TableColumn): StoredAffinity => {
  const type = /^["'`[]/.test(column.type) ? column.typeName : asciiLower(column.type)
  if (type === '' || (type === 'any' && hasOption(column.tree, 'strict'))) return 'blob'
  const affinity = affinityOf(type)
  return affinity === 'integer' ? 'numeric' : affinity
}

/** Equal for two types that take the same values. */
const storageOf = (column: TableColumn): string => {
  const type = typeOf(column)
  if (type === undefined) return column.type
  if (hasOption(column.tree, 'strict')) return type.includes('int') ? 'int' : type
  return affinityIn(column)
}

const hasDefault = (column: TableColumn): boolean => !/^(?:DEFAULT[\s(]*NULL[\s)]*)?$/i.test(defaultOf(column))

const collationOf = ({ tree, node }: TableColumn): string =>
  tree.nameOf(childrenOf(node, 'collation').at(-1)) || 'binary'

const defaultOf = ({ tree, defaults }: TableColumn): string => defaults.map((one) => tree.slice(one)).join()

/** A UNIQUE before the key decides the direction of the index that they share. */
const ownKeyOf = ({ tree, node }: TableColumn): string => {
  const key = child(node, 'primaryKey')
  if (key === undefined) return ''
  const isDescending = tree.keyword(child(key, 'direction')?.from ?? -1) === 'DESC'
  const isFirst = childrenOf(node, 'primaryKey', 'unique')[0] === key
  return [isDescending, isDescending && isFirst, child(key, 'autoincrement') !== undefined].join()
}
