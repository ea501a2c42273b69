import { child, childrenOf, type Node } from './node.js'
import type { Tree } from './tree.js'

/** How an INSERT or REPLACE is built. */
export interface InsertShape {
  /** In lower case. */
  readonly table: string
  /** `ignore`, `replace` and their like; empty without one. */
  readonly resolution: string
  /** Column names in lower case, and their list; undefined without a list. */
  readonly columns: { readonly names: readonly string[]; readonly list: Node } | undefined
  /** `values` is a VALUES that stands by itself, and `select` every other query. */
  readonly kind: 'defaults' | 'values' | 'select'
  /** The query, or DEFAULT VALUES. */
  readonly body: Node
  /** The rows of the kind `values`. */
  readonly rows: readonly Node[]
  readonly isUpsert: boolean
}

/** Undefined for a statement that is no INSERT or REPLACE. */
export const insertShapeOf = (tree: Tree, statement: Node = tree.root): InsertShape | undefined => {
  const [body] = statement.kind === 'insert' ? childrenOf(statement, 'query', 'defaultValues') : []
  if (body === undefined) return undefined
  const list = child(statement, 'names')
  const values = body.children.length === 1 ? child(body, 'values') : undefined
  return {
    table: tree.nameOf(statement),
    resolution: tree.nameOf(child(statement, 'resolution')),
    columns: list && { names: list.children.map((name) => tree.nameOf(name)), list },
    kind: body.kind === 'defaultValues' ? 'defaults' : values === undefined ? 'select' : 'values',
    body,
    rows: values?.children ?? [],
    isUpsert: child(statement, 'upsert') !== undefined,
  }
}

/** Whether an INSERT certainly has one row at most. */
export const hasOneRow = ({ kind, body, rows }: InsertShape): boolean =>
  kind === 'select'
    ? childrenOf(body, 'values', 'compound').length === 0 && child(child(body, 'select'), 'from') === undefined
    : rows.length <= 1
