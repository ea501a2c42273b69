import { DbClusterError, type ErrorCode, type SqlArgument } from '@dbcluster/protocol'
import type { ViewOutcome, ViewStep } from '@dbcluster/reader'
import { assertionSql, statementError } from '@dbcluster/rqlite'
import { bindTyped, isRead, returningAsQuery, setClock } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { checkSize } from '../entries/size-limit.js'
import { mayKeepOldId } from '../entries/write-units.js'
import { countsAfter, type StatementOutcome } from '../results.js'

export const BEGIN: ViewStep = { sql: 'BEGIN' }
const NOTHING: ViewStep = { sql: 'SELECT 1 WHERE 0' }

/** SQLite's extended error codes that cannot be derived from the error message (https://sqlite.org/rescode.html). */
const EXACT_CODES: ReadonlyMap<number, ErrorCode> = new Map([
  [1555, 'SQLITE_CONSTRAINT_PRIMARYKEY'],
  [1811, 'SQLITE_CONSTRAINT_TRIGGER'],
  [2579, 'SQLITE_CONSTRAINT_ROWID'],
])

/**
 * Converts a rewritten statement into a step for a private view. The step has the same SQL, clock and checks that rqlited gets.
 * @param isAtomic whether a failure must undo all changes of the statement
 * @param nowMs the time of a statement that has no fixed moment
 */
export const stepOf = (statement: CheckedStatement, isAtomic: boolean, nowMs = Date.now()): ViewStep => {
  const { plan, args, assert, check, before = [], after = [], ceilingBytes, given = statement, moment } = statement
  // A trial skips VACUUM, which changes no row but would rewrite the whole database.
  if (statement.refusal !== undefined || (plan.verb === 'VACUUM' && !isAtomic)) return NOTHING
  const { sql, params } = bindTyped(plan, args)
  const clock = setClock(moment?.().nowMs ?? nowMs)
  const checks = ceilingBytes === undefined ? after : [...after, checkSize(ceilingBytes)]
  const query = plan.kind === 'read' && assert !== true ? statement.writtenSql : undefined
  return {
    sql: assert === true ? assertionSql(sql) : sql,
    params: params.map(asSent),
    before: check === undefined ? [clock, ...before] : [clock, ...before, check],
    after: checks,
    isAtomic: !isRead(plan) && (isAtomic || checks.length > 0),
    reportsOwnId: mayKeepOldId(statement),
    writtenSql: plan.returning ? returningAsQuery(given.plan) : query,
  }
}

/** Encodes a blob as hexadecimal text, which is also how rqlited receives it. The SQL decodes the text with `unhex(?)`. */
const asSent = (value: SqlArgument): SqlArgument =>
  value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value

/** Converts the outcome of a statement on a private view into the result or error for the caller. */
export const outcomeOnView = (statement: CheckedStatement, outcome: ViewOutcome): StatementOutcome => {
  if ('failure' in outcome) {
    const error = statementError(outcome.failure, 0)
    // Ignore SQLite's extended code for a foreign key error: for a RESTRICT violation, that code misleadingly says that a trigger failed.
    const code = error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' ? undefined : EXACT_CODES.get(outcome.code)
    return { error: code === undefined ? error : new DbClusterError(code, outcome.failure) }
  }
  const [{ plan, assert }, { columns, rows, types, reals }] = [statement, outcome]
  const counts = countsAfter(statement, plan.kind === 'write' ? outcome.changes : 0, outcome.lastInsertId)
  if (assert === true || (!plan.returning && !isRead(plan))) return { result: counts }
  return {
    result: statement.types === true ? { columns, rows, types, reals, ...counts } : { columns, rows, ...counts },
  }
}
