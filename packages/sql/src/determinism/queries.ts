import type { TokenRange } from '../split.js'
import { isConflictClause } from './insert-shape.js'
import { type Source, splitAtCommas } from './source.js'

/*
 * The outline of a statement: its queries, their SELECTs and their clauses (https://sqlite.org/lang_select.html). Expressions are
 * not parsed.
 */

/** `target` is the table of UPDATE and DELETE. `other` is what belongs to no clause, such as `INSERT INTO t`. */
export type Clause =
  | 'other'
  | 'with'
  | 'results'
  | 'target'
  | 'set'
  | 'from'
  | 'where'
  | 'group'
  | 'having'
  | 'window'
  | 'order'
  | 'limit'

/** The statement itself, or a query in parentheses. */
export interface Query {
  /** A `table` stands in FROM or WITH. A `value` stands in an expression. */
  readonly role: 'statement' | 'table' | 'value'
  readonly range: TokenRange
  /** The token of a common table's name. */
  readonly nameAt: number | undefined
  readonly parent: Place | undefined
  /** How many queries are around it. */
  readonly depth: number
}

/** A part of a query with its own rows: one SELECT of a compound, an UPDATE, the DO UPDATE of an upsert. */
export interface Core {
  readonly kind: 'other' | 'select' | 'values' | 'update' | 'delete' | 'upsert' | 'returning'
  readonly query: Query
  /** Its first token. */
  readonly from: number
  /** Without their keywords. */
  readonly clauses: ReadonlyMap<Clause, TokenRange>
}

/** Where a token stands. */
export interface Place {
  readonly core: Core
  readonly clause: Clause
  /** Within the parentheses of an aggregate or window function. */
  readonly inAggregate: boolean
}

/** The outline of one statement. */
export interface Outline {
  readonly cores: readonly Core[]
  /** By token. */
  readonly places: readonly Place[]
}

type OpenCore = Omit<Core, 'clauses'> & { readonly clauses: Map<Clause, { readonly from: number; end: number }> }

interface Frame extends Place {
  readonly core: OpenCore
  /** Keywords begin clauses only directly within a query. */
  readonly level: 'query' | 'join' | 'expression'
}

/** Reads the outline. It takes linear time, and accepts any text. */
export const outlineOf = (source: Source): Outline => {
  const cores: Core[] = []
  const places: Place[] = []
  const stack: Frame[] = []
  const begin = (query: Query, kind: Core['kind'], from: number): Frame => {
    const core = { kind, query, from, clauses: new Map() }
    cores.push(core)
    return { core, clause: 'other', inAggregate: false, level: 'query' }
  }
  const range = { from: 0, end: source.tokens.length }
  let frame = begin({ role: 'statement', range, nameAt: undefined, parent: undefined, depth: 0 }, 'other', 0)
  for (let at = 0; at < range.end; at++) {
    if (source.type(at) === 'rparen') frame = stack.pop() ?? frame
    const next = frame.level === 'query' ? clauseAt(source, at, frame) : undefined
    if (next !== undefined) {
      frame = { ...(next.kind === undefined ? frame : begin(frame.core.query, next.kind, at)), clause: next.clause }
      frame.core.clauses.set(next.clause, { from: at + next.words, end: at + next.words })
    }
    places.push(frame)
    const own = frame.core.clauses.get(frame.clause)
    if (own !== undefined) own.end = Math.max(own.end, at + 1)
    if (source.type(at) !== 'lparen') continue
    stack.push(frame)
    frame = beginsQuery(source, at + 1) ? begin(queryAt(source, at, frame), 'other', at + 1) : within(source, at, frame)
  }
  return { cores, places }
}

/** Whether a query begins at this token. */
export const beginsQuery = (source: Source, at: number): boolean =>
  ['SELECT', 'VALUES', 'WITH'].includes(source.keyword(at))

interface Beginning {
  /** Of the core that begins, if one does. */
  readonly kind?: Core['kind']
  readonly clause: Clause
  /** How many keywords introduce the clause. */
  readonly words: number
}

const CLAUSES: ReadonlyMap<string, Beginning> = new Map<string, Beginning>([
  ['VALUES', { kind: 'values', clause: 'results', words: 1 }],
  ['RETURNING', { kind: 'returning', clause: 'results', words: 1 }],
  ['DELETE', { kind: 'delete', clause: 'target', words: 2 }],
  ['SET', { clause: 'set', words: 1 }],
  ['WHERE', { clause: 'where', words: 1 }],
  ['GROUP', { clause: 'group', words: 2 }],
  ['HAVING', { clause: 'having', words: 1 }],
  ['ORDER', { clause: 'order', words: 2 }],
  ['LIMIT', { clause: 'limit', words: 1 }],
  ...['INTO', 'UNION', 'INTERSECT', 'EXCEPT'].map(
    (word) => [word, { kind: 'other', clause: 'other', words: 1 }] as const,
  ),
])

const clauseAt = (source: Source, at: number, { core, clause }: Frame): Beginning | undefined => {
  const keyword = source.keyword(at)
  switch (keyword) {
    case 'WITH':
      return core.kind === 'other' ? { clause: 'with', words: 1 } : undefined
    case 'SELECT':
      return { kind: 'select', clause: 'results', words: ['DISTINCT', 'ALL'].includes(source.keyword(at + 1)) ? 2 : 1 }
    case 'UPDATE':
      if (source.keyword(at - 1) === 'DO') return { kind: 'upsert', clause: 'other', words: 1 }
      return { kind: 'update', clause: 'target', words: source.keyword(at + 1) === 'OR' ? 3 : 1 }
    case 'FROM':
      return clause === 'target' || source.keyword(at - 1) === 'DISTINCT' ? undefined : { clause: 'from', words: 1 }
    case 'WINDOW':
      return source.keyword(at + 2) === 'AS' ? { clause: 'window', words: 1 } : undefined
    case 'ON':
      return isConflictClause(source, at) ? { kind: 'other', clause: 'other', words: 2 } : undefined
    default:
      return CLAUSES.get(keyword)
  }
}

const standsForTable = (source: Source, open: number, { clause, level }: Frame): boolean =>
  clause === 'from' &&
  level !== 'expression' &&
  (['FROM', 'JOIN'].includes(source.keyword(open - 1)) || [',', '('].includes(source.text(open - 1)))

const queryAt = (source: Source, open: number, parent: Frame): Query => {
  const isCommon = parent.clause === 'with'
  return {
    role: isCommon || standsForTable(source, open, parent) ? 'table' : 'value',
    range: { from: open + 1, end: source.close(open) },
    nameAt: isCommon ? commonName(source, open) : undefined,
    parent,
    depth: parent.core.query.depth + 1,
  }
}

/** `name [(columns)] AS [[NOT] MATERIALIZED] (` */
const commonName = (source: Source, open: number): number => {
  let at = open - 1
  while (['MATERIALIZED', 'NOT'].includes(source.keyword(at))) at -= 1
  if (source.type(at - 1) === 'rparen') while (at > 0 && source.type(at) !== 'lparen') at -= 1
  return at - 1
}

const AGGREGATES = /^(?:avg|count|sum|total|group_concat|string_agg|jsonb?_group_\w+|median|percentile\w*|filter|over)$/

const within = (source: Source, open: number, frame: Frame): Frame => {
  const name = source.name(open - 1)
  const close = source.close(open)
  const isAggregate =
    AGGREGATES.test(name) ||
    source.keyword(close + 1) === 'OVER' ||
    (['min', 'max'].includes(name) && splitAtCommas(source, { from: open + 1, end: close }).length === 1)
  const level = standsForTable(source, open, frame) ? 'join' : 'expression'
  return { ...frame, level, inAggregate: frame.inAggregate || isAggregate }
}
