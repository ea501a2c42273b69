import { originalDefinition } from './determinism/original-definition.js'
import { shapeOf } from './dialect/quick-tests.js'
import { applyEdits, type Edit } from './syntax/edits.js'
import { contains, type Node, type NodeKind, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import type { Tree } from './syntax/tree.js'
import { isVectorIndex } from './vectors/vector-index.js'

const MAY_BE_NEW = /\b\d\w*_|\b(?:iif|raise|case)\b|\bif\b\W*\(/i
const ARGUMENTS_MAX = 127
/** Its parser has a stack of 100 entries, of which the beginning of a definition takes up to 12. */
const STACK_MAX = 88
/** About how many of them a node takes while one of its children is parsed. */
const STACK: Readonly<Partial<Record<NodeKind, number>>> = {
  select: 5,
  table: 2,
  commonTable: 5,
  call: 3,
  case: 6,
  cast: 2,
  list: 1,
  parentheses: 1,
  subquery: 1,
}

/**
 * A stored definition as an embedded replica gets it: as its owner wrote it, but without syntax that is newer than SQLite 3.45.
 * libSQL has that version, and one such definition would make the whole file unreadable.
 * @returns undefined if it exceeds a limit of that version
 */
export const clientDefinition = (stored: string): string | undefined => {
  // With the original text, libSQL would look for the tables of its own index.
  if (isVectorIndex(stored)) return stored
  const sql = originalDefinition(stored)
  const { depth, items } = shapeOf(sql)
  if (!MAY_BE_NEW.test(sql) && depth < 6 && items <= ARGUMENTS_MAX) return sql
  const tree = parse(sql)
  if (exceedsLimits(tree)) return undefined
  // Triggers run only on the server, so a client needs no computed message.
  const messages = tree.all('raise').flatMap(({ children }) => children.filter((one) => !isString(tree, one)))
  const edits = tree
    .all('literal', 'call')
    .filter((node) => !messages.some((message) => contains(message, node)))
    .flatMap((node) => (node.kind === 'call' ? asCase(tree, node) : withoutSeparators(tree, node)))
  return applyEdits(sql, [...edits, ...messages.map((message) => ({ ...tree.span(message), text: "''" }))])
}

const exceedsLimits = (tree: Tree): boolean => {
  const stacks = new Map<Node | undefined, number>()
  return tree.nodes.some((node) => {
    const { parent } = node
    // The operands before this one, and their operator or comma, wait on the stack too.
    const follows =
      parent !== undefined && parent.children[0] !== node && /^(?:operation|call|list|select)$/.test(parent.kind)
    const stack = (stacks.get(parent) ?? 0) + (STACK[node.kind] ?? 0) + (follows ? 2 : 0)
    stacks.set(node, stack)
    return stack > STACK_MAX || (node.kind === 'call' && operandsOf(node).length > ARGUMENTS_MAX)
  })
}

const isString = (tree: Tree, { from, end }: Node): boolean => end - from === 1 && /^['"]/.test(tree.text(from))

/** Turns `1_000` into `1000`. */
const withoutSeparators = (tree: Tree, node: Node): readonly Edit[] =>
  tree.type(node.end - 1) === 'number' ? [{ ...tree.span(node), text: tree.slice(node).replaceAll('_', '') }] : []

/** Rewrites `if()`, and `iif()` with other than three arguments. */
const asCase = (tree: Tree, call: Node): readonly Edit[] => {
  const [name, operands] = [tree.name(call.from), operandsOf(call)]
  if (name !== 'if' && (name !== 'iif' || operands.length === 3)) return []
  const behind = (at: number): string => {
    if (at === operands.length - 1) return ' END)'
    return at % 2 === 0 ? ' THEN ' : at === operands.length - 2 ? ' ELSE ' : ' WHEN '
  }
  return [
    { ...tree.span({ from: call.from, end: call.from + 2 }), text: '(CASE WHEN ' },
    ...operands.map(({ end }, at) => ({ ...tree.span({ from: end, end: end + 1 }), text: behind(at) })),
  ]
}
