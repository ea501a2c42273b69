import { insertShapeOf } from './insert-shape.js'
import { childrenOf, type Node, operandsOf } from './node.js'
import type { Tree } from './tree.js'

/** What an INSERT, REPLACE or UPDATE gives columns. */
export interface WrittenValues {
  /** The table that is written, in lower case. */
  readonly table: string
  /** Each expression in VALUES and behind SET, with the columns that get it. */
  readonly values: readonly WrittenValue[]
  /** A query whose rows are inserted. */
  readonly select: { readonly query: Node; readonly columns: readonly string[] | undefined } | undefined
}

/** One expression, and what gets its value. */
export interface WrittenValue {
  readonly node: Node
  /** The column, in lower case; several for `SET (a, b) = (SELECT …)`; none where its position in the row says which. */
  readonly columns: readonly string[]
  /** Which value of its row it is, from 0. */
  readonly position: number
}

/** Reads what a statement writes; undefined unless it is an INSERT, REPLACE or UPDATE. @param wantsRow selects rows of VALUES */
export const writtenValuesOf = (
  tree: Tree,
  statement: Node = tree.root,
  wantsRow = (_: Node): boolean => true,
): WrittenValues | undefined => {
  if (statement.kind !== 'insert' && statement.kind !== 'update') return undefined
  const shape = insertShapeOf(tree, statement)
  const names = shape?.columns?.names
  const assigned = [statement, ...childrenOf(statement, 'upsert')]
    .flatMap((part) => childrenOf(part, 'assignment'))
    .flatMap((assignment) => assignedBy(tree, assignment))
  return {
    table: tree.nameOf(statement),
    values: [...(shape?.rows.filter(wantsRow).flatMap((row) => valuesOf(row, names)) ?? []), ...assigned],
    select: shape?.kind === 'select' ? { query: shape.body, columns: names } : undefined,
  }
}

/** A literal or a placeholder: its value is known before the statement runs. */
export const isPlain = (tree: Tree, { kind, from, end }: Node): boolean =>
  kind === 'literal' ||
  kind === 'parameter' ||
  (end - from === 2 && tree.text(from) === '-' && tree.type(from + 1) === 'number')

/** Stands for whatever columns are given values by their position in the row. */
export const ANY_COLUMN = '*'

/**
 * The columns that get values nobody knows before the statement runs: expressions, or what a SELECT gives; in lower
 * case, with `ANY_COLUMN` for those that are not named.
 */
export const computedColumnsOf = (tree: Tree): readonly string[] => {
  const written = writtenValuesOf(tree, tree.root, (row) => !row.children.every((node) => isPlain(tree, node)))
  if (written === undefined) return []
  const names = written.values
    .filter(({ node }) => !isPlain(tree, node))
    .flatMap(({ columns }) => (columns.length === 0 ? [ANY_COLUMN] : columns))
  const selected = written.select === undefined ? [] : (written.select.columns ?? [ANY_COLUMN])
  return [...new Set([...names, ...selected])]
}

const valuesOf = (row: Node, names: readonly string[] | undefined): readonly WrittenValue[] =>
  row.children.map((node, position) => ({
    node,
    columns: names === undefined ? [] : [names[position] ?? ''],
    position,
  }))

const assignedBy = (tree: Tree, assignment: Node): readonly WrittenValue[] => {
  const columns = childrenOf(assignment, 'name').map((name) => tree.nameOf(name))
  return operandsOf(assignment).flatMap((node) =>
    columns.length > 1 && node.kind === 'list' ? valuesOf(node, columns) : [{ node, columns, position: 0 }],
  )
}
