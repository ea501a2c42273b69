import { child, childrenOf, type Node } from '../syntax/node.js'
import { columnsOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'

/**
 * A part of a statement that contains expressions. Some values of `kind` need explaining:
 * - `column`: a CHECK or a generated column
 * - `index`: an index key. Rewrites change it as little as possible, because SQLite uses the index only if a query's expression matches the key
 * - `unique`: a unique index
 * - `target`: the conflict target of an upsert, which must match a unique index
 */
export interface Position {
  readonly kind: 'statement' | 'view' | 'column' | 'index' | 'unique' | 'target'
  readonly node: Node
  /** The first word of the declared type of a generated column. */
  readonly type?: string
  /** For the kind `target`: the name of the table that the upsert writes to, in lower case. */
  readonly table?: string
}

/** Whether the expressions belong to an index. If so, a rewrite must keep the index usable for queries. */
export const isIndexed = ({ kind }: Position): boolean => kind === 'index' || kind === 'unique'

/** Lists the places where expressions occur within a statement. Each key in an upsert's `ON CONFLICT (...)` is listed separately. */
export const positionsOf = (tree: Tree): readonly Position[] => {
  const { root } = tree
  if (root.kind === 'createView') return [{ kind: 'view', node: root }]
  if (root.kind === 'createIndex') {
    const kind = tree.keyword(1) === 'UNIQUE' ? 'unique' : 'index'
    return childrenOf(root, 'indexKey').map((node) => ({ kind, node }))
  }
  if (root.kind === 'alterTable' || child(root, 'columnDefinition') !== undefined) return positionsOfTable(tree)
  const targets = tree
    .all('indexKey')
    .map((node): Position => ({ kind: 'target', node, table: tree.nameOf(node.parent?.parent) }))
  return [{ kind: 'statement', node: root }, ...targets]
}

const positionsOfTable = (tree: Tree): readonly Position[] => {
  const types = new Map(columnsOf(tree).map(({ node, typeName }) => [node, typeName]))
  return tree.all('default', 'check', 'generated').map((node): Position => {
    if (node.kind !== 'generated') return { kind: node.kind === 'default' ? 'statement' : 'column', node }
    return { kind: 'column', node, type: types.get(node.parent ?? node) ?? '' }
  })
}
