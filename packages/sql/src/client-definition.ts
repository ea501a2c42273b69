import { isDbClusterError, LIMITS } from '@dbcluster/protocol'
import { originalDefinition } from './determinism/original-definition.js'
import type { Engine } from './dialect/engine.js'
import { type Expression, visitExpressions } from './dialect/expressions.js'
import { ARGUMENTS_MAX, rewriteCall } from './dialect/functions.js'
import { MATH_FUNCTION } from './dialect/missing-functions.js'
import { rewriteNumbers, rewriteWholeDefaults } from './dialect/numbers.js'
import { rewriteArrow, rewriteLike } from './dialect/operators.js'
import { type Position, positionsOf } from './dialect/positions.js'
import { MAY_DIFFER, shapeOf } from './dialect/quick-tests.js'
import { type Evaluate, Statement } from './dialect/statement.js'
import { UUID_CONVERSION } from './dialect/uuids.js'
import { quoteIdentifier } from './identifier.js'
import { child, descendants, type Node, type NodeKind, operandsOf } from './syntax/node.js'
import { parse, tryParse } from './syntax/parse.js'
import { Rewrites, sql } from './syntax/rewrites.js'
import type { Tree } from './syntax/tree.js'
import { isVectorIndex } from './vectors/vector-index.js'

/** The SQLite of libSQL. Its own math functions give other results, and no index or generated column may call them. */
const CLIENT_ENGINE: Engine = { version: '3.45.1', options: ['geopoly', 'soundex'] }
/** The math functions that no client has. SQLite loads a call of an unknown function. */
const UNKNOWN_MATH = /^(?:log2|mod|pow|trunc)$/
/** The client's other math functions take one argument. */
const OTHER_COUNTS: Readonly<Record<string, number>> = { atan2: 2, pi: 0, power: 2 }
/** What {@link MAY_DIFFER} does not find. */
const MAY_BE_NEW = /\b(?:raise|case|sign)\b|\bdefault\W*\d*[.ex]/i
const CHARS_MAX = 4 * LIMITS.sqlBytes
const NO_PARAMETERS = { parameters: { count: 0, uses: [], names: new Map() } }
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

/** Why an embedded replica cannot load a definition. */
export interface Unloadable {
  /** The function that it must not call there. Undefined if the definition exceeds a limit. */
  readonly call: string | undefined
}

/**
 * A stored definition as an embedded replica gets it: as its owner wrote it, except where SQLite 3.45 in libSQL would refuse it, or
 * compute other values for an index or a generated column. One definition that it refuses makes the whole file unreadable.
 */
export const clientDefinition = (stored: string, evaluate: Evaluate): string | Unloadable => {
  // With the original text, libSQL would look for the tables of its own index.
  const isVectors = isVectorIndex(stored)
  const written = isVectors ? stored : originalDefinition(stored)
  const { depth, items } = shapeOf(written)
  const isPlain = !MAY_DIFFER.test(written) && !MAY_BE_NEW.test(written) && depth < 6 && items <= ARGUMENTS_MAX
  const tree = isPlain ? undefined : tryParse(written)
  if (tree === undefined || tree.root.kind === 'createVirtualTable') return written
  try {
    const served = withoutSign(translated(tree, evaluate, isVectors))
    if (exceedsLimits(served)) return { call: undefined }
    const call = refusedCall(served)
    return call === undefined ? served.sql : { call }
  } catch (error) {
    if (isDbClusterError(error)) return { call: undefined }
    throw error
  }
}

/** Applies the rules for an old rqlited. @throws DbClusterError `SQL_TOO_LARGE` */
const translated = (tree: Tree, evaluate: Evaluate, isVectors: boolean): Tree => {
  const init = { plan: NO_PARAMETERS, tree, engine: CLIENT_ENGINE, evaluate, values: [], charsMax: CHARS_MAX }
  const statement = new Statement(init)
  rewriteNumbers(statement, [])
  if (tree.root.kind === 'createTable') rewriteWholeDefaults(statement)
  // Triggers run only on the server, so a client needs neither their functions nor a computed message.
  for (const message of tree.all('raise').flatMap(({ children }) => children))
    if (!isString(tree, message)) statement.replace(message, ["''"])
  for (const position of tree.root.kind === 'createTrigger' ? [] : positionsOf(tree)) {
    // The key of a vector index has a form for all versions already.
    const root = isVectors ? child(position.node, 'where') : position.node
    if (root !== undefined) visitExpressions(tree, root, (found) => translate(statement, found, position))
  }
  return rewritten(tree, statement.rewrites)
}

const translate = (statement: Statement, found: Expression, position: Position): void => {
  const [{ tree, rewrites }, { kind, name }] = [statement, found]
  // A client never enforces a CHECK, and tools compare its text. So that keeps all that the client can run.
  const isCheckedMath = position.node.kind === 'check' && MATH_FUNCTION.test(name)
  const isComputed = position.node.kind === 'generated' || position.node.kind === 'indexKey'
  const isNew = /^i?if$/.test(name) || UUID_CONVERSION.test(name)
  try {
    if (kind === 'call' && (isComputed || isCheckedMath || isNew)) rewriteCall(statement, found, position)
    else if (kind === 'operation' && isComputed && name.startsWith('->')) rewriteArrow(statement, found, position)
    else if (kind === 'operation' && isComputed && /LIKE|GLOB/.test(name)) rewriteLike(statement, found, position)
    else if (kind === 'result' && rewrites.touches(found))
      rewrites.add(found, [found, ` AS ${quoteIdentifier(tree.slice(found))}`])
  } catch (error) {
    // An expression without an older form stays. The checks of the result show whether a client can load it.
    if (!isDbClusterError(error)) throw error
  }
}

/** The client replaces `sign()` with a function of its own too. This comes last, because other translations call it. */
const withoutSign = (tree: Tree): Tree => {
  const rewrites = new Rewrites(tree, CHARS_MAX)
  for (const call of loadedCalls(tree).reverse()) {
    const [x] = operandsOf(call)
    if (x !== undefined && tree.nameOf(call) === 'sign')
      rewrites.add(call, sql`(iif(${x}<>CAST(${x} AS NUMERIC),NULL,(${x}*1>0)-(${x}*1<0)))`)
  }
  return rewritten(tree, rewrites)
}

const rewritten = (tree: Tree, rewrites: Rewrites): Tree => (rewrites.count === 0 ? tree : parse(rewrites.text(false)))

/** The calls whose functions SQLite looks up when it loads the schema, each before those in its arguments. */
const loadedCalls = (tree: Tree, kinds: readonly NodeKind[] = ['check', 'generated', 'indexKey']): Node[] =>
  (tree.root.kind === 'createTrigger' ? [] : tree.all(...kinds))
    .flatMap(descendants)
    .filter(({ kind }) => kind === 'call')

/** A math function that has no translation. Only an rqlited that was built with these functions accepts such a definition. */
const refusedCall = (tree: Tree): string | undefined => {
  const hasOtherCount = (call: Node): boolean => operandsOf(call).length !== (OTHER_COUNTS[tree.nameOf(call)] ?? 1)
  return [...loadedCalls(tree, ['generated', 'indexKey']), ...loadedCalls(tree, ['check']).filter(hasOtherCount)]
    .map((call) => tree.nameOf(call))
    .find((name) => MATH_FUNCTION.test(name) && !UNKNOWN_MATH.test(name))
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
