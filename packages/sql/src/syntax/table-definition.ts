import { asciiLower } from '../identifier.js'
import type { TokenRange } from '../token.js'
import { child, childrenOf, type Node, operandsOf, unwrapped } from './node.js'
import type { Tree } from './tree.js'

/** One column as CREATE TABLE or ALTER TABLE defines it. */
export interface ColumnDefinition {
  readonly node: Node
  /** Unquoted, as it is written. */
  readonly name: string
  /** Its declared type as it is written; empty if it has none. */
  readonly type: string
  /** The first word of that type, in lower case. */
  readonly typeName: string
  /** Each DEFAULT clause. The last one counts. */
  readonly defaults: readonly Node[]
  /** Computed from others: no INSERT gives it a value. */
  readonly generated: boolean
  readonly notNull: boolean
}

/** The columns of a CREATE TABLE, or the column that an ALTER TABLE defines. */
export const columnsOf = (tree: Tree): readonly ColumnDefinition[] =>
  childrenOf(tree.root, 'columnDefinition').map((node) => {
    const type = typeOf(tree, node)
    return {
      node,
      name: tree.writtenName(node),
      type: type === undefined ? '' : tree.slice(type),
      typeName: asciiLower(tree.unquoted(type?.from ?? -1)),
      defaults: childrenOf(node, 'default'),
      generated: child(node, 'generated') !== undefined,
      notNull: child(node, 'notNull') !== undefined,
    }
  })

/** The grammar takes GENERATED ALWAYS for words of the type, and SQLite cuts them off. */
const typeOf = (tree: Tree, column: Node): TokenRange | undefined => {
  const { from = 0, end = 0 } = child(column, 'type') ?? {}
  const last = tree.keyword(end - 2) === 'GENERATED' && tree.keyword(end - 1) === 'ALWAYS' ? end - 2 : end
  return from < last ? { from, end: last } : undefined
}

/** What follows the keyword of a DEFAULT clause, with its parentheses. */
export const defaultValueOf = ({ from, end }: Node): TokenRange => ({ from: from + 1, end })

/** The columns of the PRIMARY KEY of a CREATE TABLE, in lower case. */
export const primaryKeyOf = (tree: Tree): readonly string[] =>
  tree.all('primaryKey').flatMap((key) => {
    if (key.parent?.kind === 'columnDefinition') return [tree.nameOf(key.parent)]
    return childrenOf(key, 'sortTerm').map((term) => {
      // It may be a string, or have a collation.
      let name = operandsOf(term)[0] ?? term
      while (operandsOf(name).length > 0) name = unwrapped(operandsOf(name)[0] ?? name)
      return asciiLower(tree.unquoted(name.end - 1))
    })
  })

/** Whether a CREATE TABLE has this option. `rowid` stands for WITHOUT ROWID. */
export const hasOption = (tree: Tree, option: 'rowid' | 'strict'): boolean =>
  childrenOf(tree.root, 'tableOption').some((node) => tree.nameOf(node) === option)

/** A foreign key. */
export interface Reference {
  /** The table that it refers to, in lower case. */
  readonly to: string
  /** The columns that have it, unquoted, as they are written. */
  readonly columns: readonly string[]
}

/** The foreign keys of a definition that change rows when those that they refer to are deleted. */
export const changingReferencesOf = (tree: Tree): readonly Reference[] => {
  const changesRows = ({ from }: Node): boolean =>
    tree.keyword(from + 1) === 'DELETE' && ['CASCADE', 'SET'].includes(tree.keyword(from + 2))
  return tree
    .all('references')
    .filter((clause) => childrenOf(clause, 'action').some(changesRows))
    .map((clause) => {
      const { parent } = clause
      const columns = parent?.kind === 'foreignKey' ? childrenOf(child(parent, 'names'), 'name') : [parent]
      return { to: tree.nameOf(child(clause, 'name')), columns: columns.map((one) => tree.writtenName(one)) }
    })
}

/** What an ALTER TABLE does. `redefineColumn` is libSQL's ALTER COLUMN. */
export interface Alteration {
  readonly action: 'addColumn' | 'constraint' | 'dropColumn' | 'redefineColumn' | 'renameColumn' | 'renameTable'
  /** The token of its first keyword. */
  readonly at: number
  /** The existing column that it changes. */
  readonly column: Node | undefined
  /** The new name of a RENAME. */
  readonly to: Node | undefined
}

/** Reads an ALTER TABLE. */
export const alterationOf = (tree: Tree): Alteration => {
  const at = child(tree.root, 'objectName')?.end ?? 0
  const [first, second] = childrenOf(tree.root, 'name')
  const isDefined = child(tree.root, 'columnDefinition') !== undefined
  const keyword = tree.keyword(at)
  if (keyword === 'RENAME' && second === undefined) return { action: 'renameTable', at, column: undefined, to: first }
  if (keyword === 'RENAME') return { action: 'renameColumn', at, column: first, to: second }
  const isDrop = keyword === 'DROP' && tree.keyword(at + 1) !== 'CONSTRAINT'
  const defining = keyword === 'ADD' ? 'addColumn' : 'redefineColumn'
  return { action: isDefined ? defining : isDrop ? 'dropColumn' : 'constraint', at, column: first, to: undefined }
}

/** The name of the table or view that a CREATE TRIGGER or CREATE INDEX is on. */
export const tableUnder = ({ root }: Tree): Node | undefined =>
  root.kind === 'createIndex' ? child(root, 'name') : childrenOf(root, 'objectName')[1]
