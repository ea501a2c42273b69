import { around, type Edit, insertion } from './syntax/edits.js'
import { child, childrenOf, descendants, type Node, operandsOf } from './syntax/node.js'
import { tryParse } from './syntax/parse.js'
import { hasKeyword } from './syntax/queries.js'
import type { Tree } from './syntax/tree.js'

/*
 * SQLite gives each column of a subquery one affinity, that of the first SELECT of a compound
 * (https://sqlite.org/datatype3.html#column_affinity_for_compound_views). If it is REAL, all integers in the column become reals.
 * A statement that stands by itself has no such step. So a query that we put into a subquery gets a first SELECT without rows,
 * whose columns have the affinity BLOB, which changes nothing.
 */

/** A text that does not match needs no edits. */
export const MAY_MIX = /union|intersect|except|values|full/i

const emptySelect = (columnCount: number): string =>
  `SELECT ${Array.from({ length: columnCount }, () => 'CAST(NULL AS BLOB)').join(',')} WHERE 0 UNION ALL `

const EMPTY_SELECT = /^SELECT (?:CAST\(NULL AS BLOB\),?)+ WHERE 0 UNION ALL /

/** The insertions that let a query give the same values as a subquery as by itself. Most queries need none. */
export const withoutAffinity = (tree: Tree, query: Node, columnCount: number): readonly Edit[] => {
  const hasAffinity = descendants(query).some(({ kind }) => kind === 'from' || kind === 'cast')
  const first = firstCoreOf(query)
  if (first === undefined || !hasAffinity || !mixes(tree, query) || !takesFirstSelect(tree, query)) return []
  return [insertion(tree.span(first).start, emptySelect(columnCount)), ...plainValues(tree, first)]
}

/**
 * For a simple SELECT with ORDER BY, which takes no other SELECT before it: a unary plus takes the affinity from each result column
 * that is a compound subquery. A column keeps it if its alias stands elsewhere, because a comparison with it could change.
 */
export const plainSubqueries = (tree: Tree): readonly Edit[] => {
  const { root } = tree
  if (child(root, 'order') === undefined || child(root, 'compound') !== undefined) return []
  const select = child(root, 'select')
  const clauses = select?.children.filter(({ kind }) => kind !== 'result') ?? []
  const used = new Set(clauses.flatMap(descendants).map((node) => (node.kind === 'column' ? tree.nameOf(node) : '')))
  return childrenOf(select, 'result').flatMap((result) => {
    const [value, alias] = result.children
    const isEnclosed = value !== undefined && tree.type(value.from) === 'lparen' && value.kind !== 'operation'
    const isAlone = alias === undefined || !used.has(tree.nameOf(alias))
    return isEnclosed && isAlone && mixes(tree, value) ? [insertion(tree.span(value).start, '+')] : []
  })
}

/** A query without the SELECT that {@link withoutAffinity} has put first. */
export const withoutEmptySelect = (query: string): string => {
  const tree = tryParse(query)
  const first = tree && firstCoreOf(tree.root)
  const start = first === undefined ? 0 : (tree?.span(first).start ?? 0)
  return query.slice(0, start) + query.slice(start).replace(EMPTY_SELECT, '')
}

const firstCoreOf = (query: Node): Node | undefined => childrenOf(query, 'select', 'values')[0]

/** Whether a column within this node can get its values from several sources. */
const mixes = (tree: Tree, node: Node): boolean =>
  descendants(node).some(
    (one) => one.kind === 'compound' || one.kind === 'values' || (one.kind === 'join' && hasKeyword(tree, one, 'FULL')),
  )

/** Whether the ORDER BY of a query, if it has one, means the same with another SELECT before the first. */
const takesFirstSelect = (tree: Tree, query: Node): boolean => {
  const order = child(query, 'order')
  if (order === undefined) return true
  const compounds = childrenOf(query, 'compound')
  // A compound can be ordered only by its result columns, a simple SELECT by anything.
  if (compounds.every(({ end }) => tree.keyword(end - 1) === 'ALL')) return compounds.length > 0
  // With COLLATE, SQLite itself makes a subquery of such a compound, and looks for the names in its first SELECT.
  return !descendants(order).some((node) => tree.operatorOf(node) === 'COLLATE')
}

/** Behind UNION ALL, SQLite makes a subquery of the rows of VALUES. A unary plus takes the affinity from a value. */
const plainValues = (tree: Tree, core: Node): readonly Edit[] =>
  childrenOf(core, 'row')
    .flatMap(operandsOf)
    .filter(({ from }) => tree.type(from) === 'lparen' || tree.keyword(from) === 'CAST')
    .flatMap((value) => around(tree.span(value), '+(', ')'))
