import type { StatementPlan } from './plan.js'
import { hasOneRow, insertShapeOf } from './syntax/insert-shape.js'
import { child, operandsOf } from './syntax/node.js'
import { parse } from './syntax/parse.js'
import type { Tree } from './syntax/tree.js'

/** A call of a function that reports on earlier statements of the connection. Offsets are in UTF-16 code units. */
export interface ConnectionCall {
  readonly name: 'changes' | 'last_insert_rowid'
  readonly start: number
  readonly end: number
}

const NONE: readonly ConnectionCall[] = []
const MAY_CALL = /changes|last_insert_rowid/i

/**
 * The calls of `changes()` and `last_insert_rowid()` whose values are certain before the statement begins. A caller that knows
 * these values may replace the calls with them.
 * @param plan of this text
 */
export const connectionCalls = (sql: string, plan: StatementPlan): readonly ConnectionCall[] => {
  if ((plan.kind !== 'read' && plan.kind !== 'write') || !MAY_CALL.test(sql)) return NONE
  const tree = parse(sql)
  const rowidChangesAt = firstAfterAnInsert(tree)
  return tree.all('call').flatMap((call): readonly ConnectionCall[] => {
    const name = tree.nameOf(call)
    const isCertain = name === 'changes' || (name === 'last_insert_rowid' && call.from < rowidChangesAt)
    return isCertain && operandsOf(call).length === 0 ? [{ name, ...tree.span(call) }] : NONE
  })
}

/** The first token that SQLite may evaluate after the statement has inserted a row. Each row sets `last_insert_rowid()`. */
const firstAfterAnInsert = (tree: Tree): number => {
  const shape = insertShapeOf(tree)
  if (shape === undefined) return tree.tokens.length
  if (!hasOneRow(shape)) return shape.rows[0]?.end ?? 0
  return child(tree.root, 'returning')?.from ?? tree.tokens.length
}
