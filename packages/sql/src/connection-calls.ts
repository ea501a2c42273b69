import { callAt } from './determinism/calls.js'
import { insertShapeOf } from './determinism/insert-shape.js'
import { type Source, sourceOf } from './determinism/source.js'
import type { StatementPlan } from './plan.js'

/** A call of a function that reports on earlier statements of the connection. Offsets are in UTF-16 code units. */
export interface ConnectionCall {
  readonly name: 'changes' | 'last_insert_rowid'
  readonly start: number
  readonly end: number
}

const NONE: readonly ConnectionCall[] = []
const MAY_CALL = /changes|last_insert_rowid/i
const SEVERAL_ROWS: ReadonlySet<string> = new Set(['FROM', 'UNION', 'VALUES'])

/**
 * The calls of `changes()` and `last_insert_rowid()` whose values are certain before the statement begins. A caller that knows
 * these values may write them in their place.
 * @param plan of this text
 */
export const connectionCalls = (sql: string, plan: StatementPlan): readonly ConnectionCall[] => {
  if ((plan.kind !== 'read' && plan.kind !== 'write') || !MAY_CALL.test(sql)) return NONE
  const source = sourceOf(sql)
  const { tokens } = source
  const rowidChangesAt = plan.isInsert ? firstAfterAnInsert(source) : tokens.length
  return tokens.flatMap(({ start }, at): readonly ConnectionCall[] => {
    const name = source.name(at)
    if (name !== 'changes' && (name !== 'last_insert_rowid' || at >= rowidChangesAt)) return NONE
    const call = callAt(source, at, tokens.length)
    return call === undefined || call.args.length > 0 ? NONE : [{ name, start, end: tokens[call.close]?.end ?? start }]
  })
}

/** The first token that SQLite may evaluate after the statement has inserted a row. Each row sets `last_insert_rowid()`. */
const firstAfterAnInsert = (source: Source): number => {
  const from = source.tokens.findIndex(({ type }) => type !== 'semicolon')
  const end = source.tokens.findLastIndex(({ type }) => type !== 'semicolon') + 1
  const rows = insertShapeOf(source, { from, end })?.rows
  if (rows === undefined) return 0
  if (rows.kind === 'values' && rows.rows.length > 1) return rows.rows[0]?.close ?? 0
  if (rows.kind === 'select' && findKeyword(source, rows.range.from, SEVERAL_ROWS) < rows.range.end) return 0
  return findKeyword(source, from, new Set(['RETURNING']))
}

/** The first of these keywords outside of parentheses, or the end. */
const findKeyword = (source: Source, from: number, keywords: ReadonlySet<string>): number => {
  let at = from
  while (at < source.tokens.length && !keywords.has(source.keyword(at)))
    at = source.type(at) === 'lparen' ? source.close(at) + 1 : at + 1
  return at
}
