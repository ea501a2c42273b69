import type { ConnectionCall } from '@dbcluster/sql'
import { hasFailed, insertedId, type Outcome, type Statement } from './executor.js'
import type { StatementAction, Step } from './steps.js'

/** What SQLite's functions of these names give. */
export type Past = Readonly<Record<ConnectionCall['name'], number | bigint>>

/** What a connection to SQLite remembers. The nodes share their connections among all clients, so each stream keeps this itself. */
export interface Session {
  /** Whether foreign keys count in what begins from now on. */
  foreignKeys: boolean
  /** Whether the leader knows of a `PRAGMA foreign_keys=OFF` that no write of this stream has used yet. */
  isReported: boolean
  /**
   * Undefined before the first write. The nodes then refuse the functions. Many clients open a new stream for each statement, and
   * their users would take a 0 for an answer about the previous one.
   */
  past: Past | undefined
  /** Whether the open transaction must not write. */
  readOnly: boolean
  /** The savepoints of the open transaction, if the first of them began it. */
  savepoints: readonly string[] | undefined
}

const FOREIGN_KEYS_OFF: Statement = { sql: 'SELECT 0 AS foreign_keys', args: [], isRead: true }

/** A value instead of a call. The sum keeps ORDER BY from taking it for the number of a column. */
const literalOf = (value: number | bigint, call: number): string => `(0+${value}/*call ${call}*/)`
const LITERALS = /\(0\+-?\d+\/\*call (\d+)\*\/\)/g

/**
 * The statement of a step, with the values that the session remembers written into it.
 * @param outdated functions whose values an earlier statement of the same request sets. The node evaluates them
 */
export const statementIn = (
  { past, foreignKeys }: Session,
  { statement, calls, readsForeignKeys }: StatementAction,
  outdated?: ReadonlySet<ConnectionCall['name']>,
): Statement => {
  if (readsForeignKeys && !foreignKeys) return FOREIGN_KEYS_OFF
  if (past === undefined || calls.length === 0) return statement
  let sql = ''
  let from = 0
  for (const [at, { name, start, end }] of calls.entries()) {
    if (outdated?.has(name) === true) continue
    sql += statement.sql.slice(from, start) + literalOf(past[name], at)
    from = end
  }
  return { ...statement, sql: sql + statement.sql.slice(from) }
}

/** SQLite names a column by its text. This gives the name that it has without {@link statementIn}. */
export const nameAsWritten = ({ statement, calls }: StatementAction, name: string): string =>
  name.replace(LITERALS, (literal: string, at: string) => {
    const call = calls[Number(at)]
    return call === undefined ? literal : statement.sql.slice(call.start, call.end)
  })

/** Notes what a step has done. @returns its outcome for the client */
export const remember = (session: Session, step: Step, outcome: Outcome): Outcome => {
  if (!hasFailed(outcome)) session.savepoints = savepointsAfter(session.savepoints, step)
  if (step.kind !== 'statement') return outcome
  if (step.plan.kind === 'write') session.past = pastAfter(session.past, outcome)
  if (step.calls.length === 0 || hasFailed(outcome) || outcome.columns === undefined) return outcome
  return { ...outcome, columns: outcome.columns.map((name) => nameAsWritten(step, name)) }
}

const pastAfter = (past: Past | undefined, outcome: Outcome): Past | undefined => {
  const last_insert_rowid = past?.last_insert_rowid ?? 0
  if (!hasFailed(outcome))
    return { changes: outcome.rowsAffected, last_insert_rowid: insertedId(outcome) ?? last_insert_rowid }
  // A write that fails while it runs has changed no rows. A write that does not compile changes nothing.
  return outcome.error.code.startsWith('SQLITE_CONSTRAINT') ? { changes: 0, last_insert_rowid } : past
}

/** The savepoints after a step that succeeds. ROLLBACK TO keeps the savepoint that it names. */
export const savepointsAfter = (savepoints: Session['savepoints'], step: Step): Session['savepoints'] => {
  if (savepoints === undefined || !('name' in step)) return savepoints
  if (step.kind === 'savepoint') return [...savepoints, step.name]
  const at = savepoints.lastIndexOf(step.name)
  return at < 0 ? savepoints : savepoints.slice(0, step.kind === 'release' ? at : at + 1)
}

/** Whether a step commits: COMMIT, or RELEASE of the savepoint that began the transaction. */
export const commits = (savepoints: Session['savepoints'], step: Step): boolean =>
  step.kind === 'commit' || (step.kind === 'release' && savepoints?.lastIndexOf(step.name) === 0)
