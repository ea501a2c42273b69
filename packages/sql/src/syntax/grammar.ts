import { DbClusterError } from '@dbcluster/protocol'
import { createEngine, keywordDefs, type LalrPopped, parserDefs, type Span, type TokenId } from 'sqlite3-parser'
import type { Node, NodeKind } from './node.js'
import { type Step, shapeOf } from './shapes.js'
import type { Steps } from './steps.js'

/*
 * The only file that knows `sqlite3-parser`. It uses the tables that the library generates from SQLite's grammar, and its engine.
 * DESIGN.md says why the tokens and the nodes are ours.
 */

/** A symbol of the grammar that stands for some tokens. It has none if an extension of the grammar has added it. */
export interface Terminal {
  readonly symbol: string
  readonly from: number
  readonly count: number
}

/** Depth of a tree, not counting parentheses. SQLite allows 1,000 in an expression. */
export const DEPTH_MAX = 1_200
/** Parts that have begun and not ended. It is SQLite's own limit. */
const STACK_MAX = 2_500
/** The engine takes about 20 ms for them. */
const TERMINALS_PER_STEP = 20_000

const { symbols, tables } = parserDefs
const IDS: ReadonlyMap<string, TokenId> = new Map(symbols.map((symbol, id) => [symbol, id as TokenId]))
const END_OF_INPUT = 0 as TokenId

/** The terminal of each keyword. Only a SQLite that is compiled with ordered-set aggregates has WITHIN. */
export const KEYWORDS: ReadonlyMap<string, string> = new Map(
  keywordDefs.keywords.flatMap(({ name, token }) => (name === 'WITHIN' ? [] : [[name, token] as const])),
)

/** Whether a terminal can be a name. The grammar takes most keywords for names where they do not fit as keywords. */
export const mayBeName = (symbol = 'SEMI'): boolean =>
  ['ID', 'STRING', 'JOIN_KW'].includes(symbol) || tables.yyFallback?.[IDS.get(symbol) ?? 0] === IDS.get('ID')

/**
 * Runs the grammar over the terminals of some statements.
 * @param terminals each statement ends with `SEMI`
 * @returns a node for each statement, or the first terminal that does not fit
 * @throws DbClusterError `SQL_TOO_LARGE` as soon as the nesting is too deep
 */
export function* runGrammar(
  terminals: readonly Terminal[],
): Steps<readonly Node[] | { readonly unexpected: Terminal }> {
  const engine = createEngine<undefined, Nodes>(reduce, undefined)
  for (let at = 0, count = 1; at < terminals.length; at++, count++) {
    if (count % TERMINALS_PER_STEP === 0) yield
    const terminal = terminals[at] as Terminal
    engine.next(IDS.get(terminal.symbol) ?? END_OF_INPUT, undefined, spanOf(terminal.from, terminal.count))
    if (engine.phase === 'errored') return { unexpected: terminal }
    if (engine.stack.length > STACK_MAX) throw tooDeep()
    if (terminal.symbol === 'COMMA') at = passPlainItems(terminals, at, engine.stack.at(-2))
  }
  const end = terminals.at(-1) ?? { symbol: 'SEMI', from: 0, count: 0 }
  engine.next(END_OF_INPUT, undefined, spanOf(end.from, 0))
  return engine.root ?? { unexpected: end }
}

const ITEM_READERS: Readonly<Record<string, typeof valueAt>> = { mvalues: rowAt, nexprlist: valueAt }
const LITERALS: ReadonlySet<string | undefined> = new Set(['BLOB', 'INTEGER', 'NULL', 'STRING'])

/**
 * Adds the plain values or rows behind a comma to their list, without the engine. They are most of a long statement. An item with its
 * comma would leave the engine in the state that it is in.
 * @returns the position of the last comma that it has passed
 */
const passPlainItems = (terminals: readonly Terminal[], comma: number, list: LalrPopped<Nodes> | undefined): number => {
  const itemAt = ITEM_READERS[symbols[list?.major ?? 0] ?? '']
  if (itemAt === undefined || list?.minor === undefined) return comma
  for (let at = comma; ; ) {
    const item = itemAt(terminals, at + 1)
    const next = at + 1 + (item === undefined ? 0 : item.end - item.from)
    if (item === undefined || terminals[next]?.symbol !== 'COMMA') return at
    list.minor.push(item)
    at = next
  }
}

function valueAt(terminals: readonly Terminal[], at: number): Built | undefined {
  const terminal = terminals[at]
  if (terminal?.count !== 1) return undefined
  const { symbol, from } = terminal
  if (symbol === 'MINUS' && terminals[at + 1]?.symbol === 'INTEGER')
    return parentOf('operation', [valueAt(terminals, at + 1) as Built], { from, end: from + 2 })
  const kind = symbol === 'VARIABLE' ? 'parameter' : LITERALS.has(symbol) ? 'literal' : undefined
  return kind && { kind, from, end: from + 1, children: NO_CHILDREN, parent: undefined, depth: 1 }
}

function rowAt(terminals: readonly Terminal[], open: number): Built | undefined {
  const first = terminals[open]
  if (first?.symbol !== 'LP') return undefined
  const values: Built[] = []
  for (let at = open; at === open || terminals[at]?.symbol === 'COMMA'; ) {
    const value = valueAt(terminals, at + 1)
    if (value === undefined) return undefined
    values.push(value)
    at += 1 + value.end - value.from
    if (terminals[at]?.symbol === 'RP') return parentOf('row', values.slice(), { from: first.from, end: value.end + 1 })
  }
  return undefined
}

/** Gives a node that an extension of the grammar has parsed by itself to its parent. */
export const adopt = (parent: Node, node: Node): void => {
  const children = [...parent.children, node].sort((one, other) => one.from - other.from)
  Object.assign(parent, { children, end: Math.max(parent.end, node.end) })
  Object.assign(node, { parent })
}

interface Built extends Node {
  parent: Node | undefined
  readonly depth: number
}

type Nodes = Built[] | undefined
type Part = Pick<LalrPopped<Nodes>, 'minor' | 'span'>

/** The engine gets indexes of tokens as offsets, so it computes the tokens of each rule. */
const spanOf = (offset: number, length: number): Span => ({ offset, length, line: 0, col: 0 })

/** By the number of the rule. The library names a rule's symbols only when it is used. */
const SHAPES: (readonly Step[])[] = []
const NO_CHILDREN: readonly Built[] = []

const reduce = (_: undefined, rule: number, right: LalrPopped<Nodes>[]): Nodes => {
  SHAPES[rule] ??= shapeOf(
    symbols[tables.yyRuleInfoLhs[rule] ?? 0] ?? '',
    right.map(({ major }) => symbols[major] ?? ''),
  )
  const parts: Part[] = right
  for (const { kind, first, count } of SHAPES[rule]) {
    if (count === parts.length) return [nodeOf(kind, parts)]
    const node = nodeOf(kind, parts.slice(first, first + count))
    parts.splice(first, count, { minor: [node], span: spanOf(node.from, node.end - node.from) })
  }
  return nodesOf(parts)
}

const nodeOf = (kind: NodeKind, parts: readonly Part[]): Built => {
  const last = (parts.at(-1) as Part).span
  return parentOf(kind, nodesOf(parts) ?? NO_CHILDREN, {
    from: (parts[0] as Part).span.offset,
    end: last.offset + last.length,
  })
}

const parentOf = (kind: NodeKind, children: readonly Built[], { from, end }: Pick<Node, 'from' | 'end'>): Built => {
  let below = 0
  for (const { depth } of children) below = Math.max(below, depth)
  const depth = kind === 'parentheses' ? below : below + 1
  if (depth > DEPTH_MAX) throw tooDeep()
  const node = { kind, from, end, children, parent: undefined, depth }
  for (const one of children) one.parent = node
  return node
}

/** Appends to the first list, so that a long list takes linear time. */
const nodesOf = (parts: readonly Part[]): Nodes => {
  let nodes: Nodes
  for (const { minor } of parts) {
    if (nodes === undefined) nodes = minor
    else if (minor !== undefined) for (const node of minor) nodes.push(node)
  }
  return nodes
}

const tooDeep = (): DbClusterError =>
  new DbClusterError('SQL_TOO_LARGE', `the statement is nested too deep: the limit is ${DEPTH_MAX} levels`, {
    hint: 'each operator of a chain such as a OR b OR c is a level: write IN (…), or split the statement into several',
  })
