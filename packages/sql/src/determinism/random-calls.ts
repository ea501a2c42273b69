import type { SqlValue } from '@dbcluster/protocol'
import { quoteIdentifier } from '../identifier.js'
import { type Edit, insertion } from '../syntax/edits.js'
import { contains, type Node, operandsOf, walk } from '../syntax/node.js'
import { namedByText } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'
import type { Scopes } from './scopes.js'
import { refuse } from './volatile.js'
import { RANDOM_FUNCTIONS, UUID_FUNCTIONS } from './volatile-names.js'

/** As many characters as the longest integer has. */
const INTEGER_CHARS = 20
const UUID_CHARS = 36

/** How the values of a random call stand in a blob, one after the other. All but the type `blob` are texts. */
export interface RandomForm {
  readonly type: 'blob' | 'integer' | 'uuid' | 'uuid7'
  /** Bytes of one value. */
  readonly size: number
}

/** The outermost calls of random functions. */
export const randomCalls = (tree: Tree): readonly Node[] => {
  const calls: Node[] = []
  walk(tree.root, (node) => {
    if (node.kind !== 'call' || !RANDOM_FUNCTIONS.has(tree.nameOf(node))) return undefined
    calls.push(node)
    return 'skip'
  })
  return calls
}

/**
 * @param values the value of each placeholder, by its offset
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for a size that is not known beforehand
 */
export const formOf = (tree: Tree, call: Node, values: () => ReadonlyMap<number, SqlValue>): RandomForm => {
  const name = tree.nameOf(call)
  if (UUID_FUNCTIONS.has(name)) return { type: name === 'uuid7' ? name : 'uuid', size: UUID_CHARS }
  // Random blobs are in a random order too, and smaller than integers as digits.
  if (name === 'random')
    return isWholeOrder(call) ? { type: 'blob', size: 8 } : { type: 'integer', size: INTEGER_CHARS }
  const [size, second] = operandsOf(call)
  const text = size?.kind === 'parameter' ? String(values().get(tree.span(size).start)) : tree.slice(size ?? call)
  if (second === undefined && /^\d{1,9}$/.test(text)) return { type: 'blob', size: Math.max(1, Number(text)) }
  return refuse('randomblob() of a size that is no plain number', 'write the size as a number or a parameter')
}

const isWholeOrder = ({ parent, end }: Node): boolean => {
  const order = parent?.kind === 'sortTerm' ? parent.parent : undefined
  return order?.parent?.kind === 'query' && order.children.length === 1 && order.end === end
}

/** The value that some bytes stand for. Unlike CAST alone, the unary plus has no affinity, as the function has none. */
export const asValue = ({ type }: RandomForm, bytes: string): string =>
  type === 'blob' ? bytes : `(+CAST(${bytes}AS ${type === 'integer' ? 'INTEGER' : 'TEXT'}))`

/** Aliases for the result columns with these calls that SQLite names by their text. */
export const keptNames = ({ tree, positionOf }: Scopes, calls: readonly Node[]): readonly Edit[] =>
  namedByText(tree, positionOf)
    .filter((column) => calls.some((call) => contains(column, call)))
    .map((column) => insertion(tree.span(column).end, ` AS ${quoteIdentifier(tree.slice(column))} `))
