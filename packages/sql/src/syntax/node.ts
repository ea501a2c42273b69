import type { TokenRange } from '../token.js'

const EXPRESSIONS = [
  'call',
  'case',
  'cast',
  'column',
  // Expressions in parentheses: a row value, the right side of IN, the arguments of a table.
  'list',
  'literal',
  // CURRENT_TIMESTAMP, CURRENT_DATE or CURRENT_TIME.
  'now',
  'operation',
  'parameter',
  'parentheses',
  'raise',
  'subquery',
] as const

/** `command` is every statement that has no expressions. `insert`, `update` and `delete` also stand in triggers. */
type StatementKind =
  | 'alterTable'
  | 'command'
  | 'createIndex'
  | 'createTable'
  | 'createTrigger'
  | 'createView'
  | 'createVirtualTable'
  | 'delete'
  | 'drop'
  | 'insert'
  | 'update'

/** A `query` has one `select` or `values`, or several with a `compound` between each two. `on` is ON or USING. */
type QueryKind =
  | 'commonTable'
  | 'compound'
  | 'filter'
  | 'from'
  | 'group'
  | 'having'
  | 'indexedBy'
  | 'join'
  | 'limit'
  | 'on'
  | 'order'
  | 'over'
  | 'query'
  | 'result'
  | 'row'
  | 'select'
  | 'sortTerm'
  | 'table'
  | 'values'
  | 'where'
  | 'window'
  | 'with'

/** A `resolution` is `OR IGNORE`, `ON CONFLICT IGNORE` and their like, or the verb REPLACE. An `indexKey` is `(terms) WHERE …`. */
type WriteKind = 'assignment' | 'defaultValues' | 'indexKey' | 'resolution' | 'returning' | 'upsert'

/** An `action` is `ON DELETE CASCADE` and its like. `moduleArguments` are no SQL, so they have no children. */
type TableKind =
  | 'action'
  | 'autoincrement'
  | 'check'
  | 'collation'
  | 'columnDefinition'
  | 'default'
  | 'direction'
  | 'foreignKey'
  | 'generated'
  | 'moduleArguments'
  | 'notNull'
  | 'primaryKey'
  | 'references'
  | 'tableOption'
  | 'type'
  | 'unique'

/** An `objectName` may have a schema. `names` is a list of columns in parentheses. */
type NameKind = 'alias' | 'name' | 'names' | 'objectName'

/** What a node is. `shapes.ts` has the part of SQLite's grammar for each kind. */
export type NodeKind = (typeof EXPRESSIONS)[number] | StatementKind | QueryKind | WriteKind | TableKind | NameKind

/** A part of a statement, with exactly its tokens. Keywords and signs have no nodes. */
export interface Node extends TokenRange {
  readonly kind: NodeKind
  /** In the order of the text. */
  readonly children: readonly Node[]
  readonly parent: Node | undefined
}

const IS_EXPRESSION: ReadonlySet<NodeKind> = new Set(EXPRESSIONS)

export const isExpression = ({ kind }: Node): boolean => IS_EXPRESSION.has(kind)

/** The first child of a kind. */
export const child = (node: Node | undefined, kind: NodeKind): Node | undefined =>
  node?.children.find((one) => one.kind === kind)

/** All children of these kinds. */
export const childrenOf = (node: Node | undefined, ...kinds: readonly NodeKind[]): readonly Node[] =>
  node?.children.filter(({ kind }) => kinds.includes(kind)) ?? []

/** The children that are expressions: the arguments of a call, the values of a row, the condition of WHERE. */
export const operandsOf = (node: Node | undefined): readonly Node[] => node?.children.filter(isExpression) ?? []

/** An expression without the parentheses around it. */
export const unwrapped = (node: Node): Node => {
  let inner = node
  while (inner.kind === 'parentheses' && inner.children[0] !== undefined) inner = inner.children[0]
  return inner
}

/** Whether a range lies within another one. */
export const contains = (outer: TokenRange, { from, end }: TokenRange): boolean =>
  outer.from <= from && end <= outer.end

/**
 * Visits a node and all below it in the order of the text, each before its children. It does not recurse.
 * @param visit returns `skip` to pass over the children
 */
export const walk = (root: Node, visit: (node: Node) => 'skip' | undefined): void => {
  const pending = [root]
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (visit(node) === 'skip') continue
    for (let at = node.children.length - 1; at >= 0; at--) pending.push(node.children[at] as Node)
  }
}

/** A node and all below it, in the order of {@link walk}. */
export const descendants = (root: Node | undefined): readonly Node[] => {
  const nodes: Node[] = []
  if (root !== undefined) walk(root, (node) => void nodes.push(node))
  return nodes
}
