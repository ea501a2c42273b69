import { originalDefinition } from './determinism/original-definition.js'
import { applyEdits, type Edit } from './syntax/edits.js'
import { contains, type Node, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import type { Tree } from './syntax/tree.js'
import { isVectorIndex } from './vectors/vector-index.js'

const MAY_BE_NEW = /\b\d\w*_|\b(?:iif|raise)\b|\bif\b\W*\(/i

/**
 * A stored definition as an embedded replica gets it: as its owner wrote it, but without syntax that is newer than SQLite 3.45.
 * libSQL has that version, and one such definition would make the whole file unreadable.
 */
export const clientDefinition = (stored: string): string => {
  // With the original text, libSQL would look for the tables of its own index.
  if (isVectorIndex(stored)) return stored
  const sql = originalDefinition(stored)
  if (!MAY_BE_NEW.test(sql)) return sql
  const tree = parse(sql)
  // Triggers run only on the server, so a client needs no computed message.
  const messages = tree.all('raise').flatMap(({ children }) => children.filter((one) => !isString(tree, one)))
  const edits = tree
    .all('literal', 'call')
    .filter((node) => !messages.some((message) => contains(message, node)))
    .flatMap((node) => (node.kind === 'call' ? asCase(tree, node) : withoutSeparators(tree, node)))
  return applyEdits(sql, [...edits, ...messages.map((message) => ({ ...tree.span(message), text: "''" }))])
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
