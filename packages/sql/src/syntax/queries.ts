import { quoteIdentifier } from '../identifier.js'
import { child, childrenOf, type Node, operandsOf, walk } from './node.js'
import type { Tree } from './tree.js'

/** The statement itself, or a query in parentheses. */
export interface Query {
  /** A `table` stands in FROM or WITH. A `value` stands in an expression. */
  readonly role: 'statement' | 'table' | 'value'
  readonly node: Node
  readonly parent: Position | undefined
  /** How many queries are around it. */
  readonly depth: number
}

/** Where a node stands. */
export interface Position {
  readonly query: Query
  /** The part with the rows that the node is evaluated for: a `select`, `update`, `delete`, `upsert` or `returning`. */
  readonly core: Node | undefined
  /** The kind of the core's child that the node is in. The ORDER BY and LIMIT of a query count as those of its last core. */
  readonly clause: Node['kind'] | undefined
  /** Within an aggregate or window function. */
  readonly inAggregate: boolean
}

/** Finds the position of each node of a statement. */
export const positionsOf = (tree: Tree): ((node: Node) => Position) => {
  const top = outsideOfCores({ role: 'statement', node: tree.root, parent: undefined, depth: 0 })
  const positions = new Map<Node | undefined, Position>()
  for (const node of tree.nodes) positions.set(node, positionWithin(tree, node, positions.get(node.parent) ?? top))
  return (node) => positions.get(node) ?? top
}

const outsideOfCores = (query: Query): Position => ({ query, core: undefined, clause: undefined, inAggregate: false })

const positionWithin = (tree: Tree, node: Node, around: Position): Position => {
  const { kind, parent } = node
  const outer = parent !== undefined && parent === around.core ? { ...around, clause: kind } : around
  switch (kind) {
    case 'query': {
      const role = parent?.kind === 'subquery' ? 'value' : 'table'
      const isNested = role === 'value' || parent?.kind === 'table' || parent?.kind === 'commonTable'
      return isNested ? outsideOfCores({ role, node, parent: outer, depth: outer.query.depth + 1 }) : outer
    }
    case 'select':
    case 'update':
    case 'delete':
    case 'upsert':
    case 'returning':
      return { ...outsideOfCores(outer.query), core: node }
    case 'with':
    case 'indexKey':
      return outsideOfCores(outer.query)
    case 'order':
    case 'limit': {
      const last = parent?.kind === 'query' ? childrenOf(parent, 'select', 'values').at(-1) : undefined
      return last?.kind === 'select' ? { ...outer, core: last, clause: kind } : outer
    }
    default:
      return kind === 'call' && isAggregate(tree, node) ? { ...outer, inAggregate: true } : outer
  }
}

const AGGREGATES = /^(?:avg|count|sum|total|group_concat|string_agg|jsonb?_group_\w+|median|percentile\w*)$/

/** Whether a call is one of an aggregate or window function. */
export const isAggregate = (tree: Tree, call: Node): boolean => {
  const name = tree.nameOf(call)
  const isExtreme = (name === 'min' || name === 'max') && operandsOf(call).length === 1
  return isExtreme || AGGREGATES.test(name) || child(call, 'over') !== undefined
}

/** Whether a result column is `*` or `table.*`. */
export const isStar = (result: Node): boolean => operandsOf(result).length === 0

/**
 * The result columns that SQLite names by their text: those without an alias, in RETURNING and in SELECTs whose names can be seen.
 * A rewrite that changes one must give it that name as an alias.
 */
export const namedByText = (tree: Tree, positionOf = positionsOf(tree)): readonly Node[] =>
  tree.all('result').filter((result) => {
    const { role } = positionOf(result).query
    const isSeen =
      result.parent?.kind === 'returning' || role === 'table' || (role === 'statement' && tree.root.kind !== 'insert')
    return isSeen && child(result, 'alias') === undefined
  })

/** Whether a common table of a statement reads itself (https://sqlite.org/lang_with.html): its rows may have no end. */
export const isRecursive = (tree: Tree): boolean => {
  /** By name, where the definition of a common table ends. */
  const ends = new Map<string, number>()
  return tree.all('commonTable', 'table').some((node) => {
    const name = tree.nameOf(node)
    const end = ends.get(name) ?? 0
    if (node.kind === 'commonTable') ends.set(name, Math.max(end, node.end))
    return node.kind === 'table' && node.from < end && tree.qualifierOf(child(node, 'objectName')) === ''
  })
}

/** A table, view, function or subquery whose rows a core reads. */
export interface TableUse {
  /** In lower case; empty for a subquery. */
  readonly name: string
  /** What qualifies its columns, in lower case; empty for a subquery without an alias. */
  readonly alias: string
  /** Its text without the alias. */
  readonly text: () => string
  /** Its text for a subquery that reads the same rows under the same alias. */
  readonly reference: () => string
  /** The `table`, or the statement that writes it. */
  readonly node: Node
}

/** The tables of a core, also those of joins in parentheses. The table that it writes comes first. */
export const tablesOf = (tree: Tree, core: Node): readonly TableUse[] => {
  const write = core.kind === 'upsert' || core.kind === 'returning' ? core.parent : core
  const read = (from: Node | undefined): readonly Node[] =>
    childrenOf(from, 'table').flatMap((table) => (child(table, 'table') === undefined ? [table] : read(table)))
  const written = write === undefined || write.kind === 'select' ? [] : [write]
  return [...written, ...read(child(core, 'from'))].map((node) => {
    const name = tree.nameOf(node)
    const own = child(node, 'objectName')
    const range = { from: (own ?? node).from, end: (child(node, 'list') ?? own)?.end ?? tree.close(node.from) + 1 }
    const alias = tree.nameOf(child(node, 'alias')) || name
    const text = (): string => tree.slice(range)
    // A common table cannot hide the table that a statement writes.
    const schema = node === write && own?.children.length === 1 && child(node, 'with') !== undefined ? 'main.' : ''
    return { name, alias, node, text, reference: () => `${schema}${text()} AS ${quoteIdentifier(alias)}` }
  })
}

/** Whether a node has one of these keywords. */
export const hasKeyword = (tree: Tree, { from, end }: Node, ...keywords: readonly string[]): boolean =>
  tree.tokens.slice(from, end).some((_, at) => keywords.includes(tree.keyword(from + at)))

/** Whether a node is the NATURAL or the USING of a join, which makes one column of two. */
export const sharesColumns = (tree: Tree, node: Node): boolean =>
  node.kind === 'join' ? hasKeyword(tree, node, 'NATURAL') : node.kind === 'on' && tree.keyword(node.from) === 'USING'

/** The tables of a SELECT, if `alias.*` for each is the same as `*`. A rewrite that adds a column to FROM must not let `*` show it. */
export const starTablesOf = (tree: Tree, core: Node): readonly TableUse[] | undefined => {
  const tables = tablesOf(tree, core)
  let isSame = new Set(['', ...tables.map(({ alias }) => alias)]).size > tables.length
  walk(child(core, 'from') ?? core, (node) => {
    isSame &&= !sharesColumns(tree, node)
    return node.kind === 'query' ? 'skip' : undefined
  })
  return isSame ? tables : undefined
}
