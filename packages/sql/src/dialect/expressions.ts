import { child, isExpression, type Node, operandsOf } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'

/** An expression as the rules see it. As an operand, its range has the parentheses around it. */
export interface Expression extends TokenRange {
  /** `result` is a result column without an alias, and `table` a table-valued function. */
  readonly kind: Node['kind']
  /** The function, the column or the type of a CAST in lower case; an operator in upper case, such as `NOT LIKE`. */
  readonly name: string
  /** The token of a literal, parameter or column. */
  readonly at: number
  readonly operands: readonly Expression[]
  /** Without the parentheses. */
  readonly node: Node
}

/**
 * Visits the expressions below a node, each after its operands. It passes over conflict targets.
 * @returns the last child of the node, if that is an expression
 */
export const visitExpressions = (
  tree: Tree,
  root: Node,
  visit: (found: Expression) => void,
): Expression | undefined => {
  const nodes: Node[] = []
  for (const pending = [...root.children]; pending.length > 0; ) {
    const node = pending.pop() as Node
    if (node.kind === 'indexKey') continue
    nodes.push(node)
    for (const one of node.children) pending.push(one)
  }
  const known = new Map<Node | undefined, Expression>()
  for (const node of nodes.reverse()) {
    const inner = node.kind === 'parentheses' ? known.get(node.children[0]) : undefined
    const found = inner === undefined ? expressionOf(tree, node, known) : { ...inner, from: node.from, end: node.end }
    if (found === undefined) continue
    known.set(node, found)
    if (inner === undefined && found.kind !== 'column') visit(found)
  }
  return known.get(root.children.at(-1))
}

const expressionOf = (
  tree: Tree,
  node: Node,
  known: ReadonlyMap<Node | undefined, Expression>,
): Expression | undefined => {
  const { kind, from, end } = node
  const owner = kind === 'table' ? child(node, 'list') : node
  const isResult = kind === 'result' && child(node, 'alias') === undefined
  if (owner === undefined || !(isExpression(node) || isResult || kind === 'table')) return undefined
  const operands = operandsOf(owner).flatMap((operand) => known.get(operand) ?? [])
  const name =
    kind === 'cast' ? tree.name(child(node, 'type')?.from ?? -1) : tree.operatorOf(node) || nameOf(tree, node)
  return { kind, name, at: end - 1, from, end: owner.end, operands, node }
}

const nameOf = (tree: Tree, node: Node): string => (node.kind === 'now' ? '' : tree.nameOf(node))
