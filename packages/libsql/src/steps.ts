import { type DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import {
  type ConnectionCall,
  checkInTransaction,
  connectionCalls,
  foreignKeysPragma,
  isRead,
  type SqlPlanner,
  type StatementPlan,
  splitStatements,
  transactionControl,
} from '@dbcluster/sql'
import type { Statement } from './executor.js'
import { readArguments } from './values.js'
import type { WireCondition, WireStatement } from './wire.js'

/** A statement that reads or writes. */
export interface StatementAction {
  readonly kind: 'statement'
  readonly statement: Statement
  readonly plan: StatementPlan
  /** Where it uses what the connection remembers. */
  readonly calls: readonly ConnectionCall[]
  /** It reads `PRAGMA foreign_keys`. */
  readonly readsForeignKeys: boolean
  /** Why it cannot run outside a transaction: it names a temporary table. */
  readonly refusalOutside?: DbClusterError
}

/** What the text of a step does. */
type Action =
  | StatementAction
  | { readonly kind: 'savepoint' | 'release' | 'rollbackTo'; readonly name: string; readonly statement: Statement }
  | { readonly kind: 'begin'; readonly immediate: boolean; readonly readOnly?: boolean }
  | { readonly kind: 'commit' | 'rollback' }
  /** PRAGMA foreign_keys = OFF or ON. */
  | { readonly kind: 'foreignKeys'; readonly on: boolean }
  /** Only white space, comments and semicolons. Tools that split a file send such pieces. */
  | { readonly kind: 'blank' }
  /** It is refused before it is sent. */
  | { readonly kind: 'fault'; readonly error: DbClusterError }

/** One statement of a batch, and when it runs. */
export type Step = Action & { readonly condition: WireCondition | null | undefined }

/** Makes a step of a statement and its text. */
export const stepOf = (
  planner: SqlPlanner,
  sql: string,
  given: WireStatement,
  condition?: WireCondition | null,
): Step => {
  try {
    return { condition, ...actionOf(planner, sql, given) }
  } catch (error) {
    if (!isDbClusterError(error)) throw error
    const isBlank = error.code === 'SQL_ERROR' && splitStatements(sql).length === 0
    return isBlank ? { condition, kind: 'blank' } : { condition, kind: 'fault', error }
  }
}

const actionOf = (planner: SqlPlanner, sql: string, given: WireStatement): Action => {
  const control = transactionControl(sql)
  if (control !== undefined)
    return 'name' in control ? { statement: { sql, args: [], isRead: true }, ...control } : control
  const pragma = foreignKeysPragma(sql)
  if (pragma?.on !== undefined) return { kind: 'foreignKeys', on: pragma.on }
  const args = readArguments(given)
  const { plan, ...outside } = planOf(planner, sql)
  const statement = { sql, args, isRead: isRead(plan), returning: plan.returning }
  const calls = connectionCalls(sql, plan)
  return { kind: 'statement', statement, plan, calls, readsForeignKeys: pragma !== undefined, ...outside }
}

const planOf = (planner: SqlPlanner, sql: string): Pick<StatementAction, 'plan' | 'refusalOutside'> => {
  try {
    return { plan: planner.plan(sql) }
  } catch (error) {
    if (!isDbClusterError(error) || error.code !== 'SQL_FORBIDDEN') throw error
    return { plan: checkInTransaction(planner, sql), refusalOutside: error }
  }
}
