import { type DbClusterError, type EntryOutcome, isDbClusterError } from '@dbcluster/protocol'
import { isReplicaFault, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import { isRead, otherTriggersIn, shortageIn } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { explainMarker } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import { CHANGED_MARKER, DIFFERS_MARKER } from './data-version.js'
import { type NotedWrite, SHOWN_SQL_MAX_CHARS } from './note.js'
import { isFull } from './size-limit.js'

/** The code in a stored outcome if a statement failed because the rewriter guessed wrong. The node retries such a statement. */
export const WRONG_GUESS = 'WRONG_GUESS'

/** Where a statement of a caller is in a request to rqlited. */
export interface StatementPosition {
  readonly statement: CheckedStatement
  /** The index of the SQL text that contains the statement. */
  readonly at: number
  /** The statement as it is sent. */
  readonly sql: string
  /** The offset of `sql` in the text. @default its first occurrence */
  readonly start?: number
}

/** The callers' statements in a request to rqlited. Only a node that keeps a history calls the functions. */
export interface SentWrites {
  /** The subject of the caller's credential. For a group of requests, a list with the subject of each statement. */
  readonly callers: string | readonly string[]
  /** All of the statements are applied, or none. */
  readonly isAtomic: boolean
  /** The position of each statement, including reads. */
  positions(): readonly StatementPosition[]
  /** What each statement did, up to the failure of a transaction. Rows may be missing. @throws DbClusterError `OUTCOME_UNKNOWN` */
  outcomes(results: readonly RqliteResult[]): readonly StatementOutcome[]
}

/** What a note says about these statements. It leaves out reads. */
export const notedWrites = (
  statements: readonly RqliteStatement[],
  positions: readonly StatementPosition[],
  callers: SentWrites['callers'],
): readonly NotedWrite[] => {
  const writes: NotedWrite[] = []
  for (const [index, { statement, at, sql, start }] of positions.entries()) {
    if (isRead(statement.plan)) continue
    const { sql: text, params = [] } = statements[at] as RqliteStatement
    const before = start ?? (text === sql ? 0 : text.indexOf(sql))
    const { plan, args = [] } = statement.given ?? statement
    // A write that cannot run was replaced with a failing SELECT, which has no arguments.
    const count = sql.startsWith('SELECT ') ? 0 : plan.parameters.count
    // Parameters for random values shift the numbers of the caller's named parameters.
    const isRenumbered = (statement.drawnBytes ?? 0) > 0 && !Array.isArray(args)
    writes.push({
      at,
      before,
      after: text.length - before - sql.length,
      caller: typeof callers === 'string' ? callers : (callers[index] ?? ''),
      written: plan.sql === sql ? undefined : plan.sql.slice(0, SHOWN_SQL_MAX_CHARS + 1),
      argumentCount: count > 0 && (isRenumbered || params.length < count) ? -1 : count,
    })
  }
  return writes
}

/** The counts and error codes of the writes of a request. Undefined if the replicas may differ in what they applied. */
export const entryOutcome = (
  sent: SentWrites,
  positions: readonly StatementPosition[],
  answer: readonly RqliteResult[],
): EntryOutcome | undefined => {
  let outcomes: readonly StatementOutcome[]
  try {
    outcomes = sent.outcomes(answer)
  } catch {
    // The error is not lost: the sender of the request gets it when it reads the results.
    return undefined
  }
  // The check of the version may have failed on this replica alone.
  if (outcomes.length === 0 && answer.some(({ error }) => error && isReplicaFault(error.code))) return undefined
  const results: (number | string)[] = []
  let isRolledBack = sent.isAtomic && outcomes.length < positions.length
  for (const [index, outcome] of outcomes.entries()) {
    const result = 'error' in outcome ? codeOf(outcome.error) : outcome.result.rowsAffected
    if (sent.isAtomic && result === 'OUTCOME_UNKNOWN') return undefined
    isRolledBack ||= sent.isAtomic && 'error' in outcome
    if (!isRead((positions[index] as StatementPosition).statement.plan)) results.push(result)
  }
  return isRolledBack ? { results, isRolledBack } : { results }
}

/** The outcome of a request that failed as a whole. It is known only for a deferred foreign key violation, which always rolls back. */
export const failedOutcome = (error: unknown): EntryOutcome | undefined =>
  isDbClusterError(error) && error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY'
    ? { results: [], isRolledBack: true }
    : undefined

const codeOf = (error: DbClusterError): string => {
  if (error.code === 'OUTCOME_UNKNOWN') return error.code
  if (shortageIn(error.message) !== undefined || otherTriggersIn(error.message) !== undefined) return WRONG_GUESS
  if (error.message.includes(CHANGED_MARKER) || error.message.includes(DIFFERS_MARKER)) return 'SQLITE_BUSY_SNAPSHOT'
  return isFull(error) ? 'DATABASE_FULL' : explainMarker(error).code
}
