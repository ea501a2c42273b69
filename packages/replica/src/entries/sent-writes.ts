import { type DbClusterError, type EntryOutcome, isDbClusterError } from '@dbcluster/protocol'
import { isReplicaFault, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import { isRead, otherTriggersIn, shortageIn } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { explainMarker } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import { CHANGED_MARKER, DIFFERS_MARKER } from './data-version.js'
import { type NotedWrite, SHOWN_SQL_MAX_CHARS } from './note.js'
import { isFull } from './size-limit.js'

/** The error code in the history for a wrong guess of the SQL rewriter. For example, the write needed more random values than it was given. */
export const WRONG_GUESS = 'WRONG_GUESS'

/** The position of a caller's statement in a request to rqlited. */
export interface StatementPosition {
  readonly statement: CheckedStatement
  /** The index of the request item that contains the statement. One item can contain several statements. */
  readonly at: number
  /** The statement as it is sent. */
  readonly sql: string
  /** The character offset of the statement within the request item at index `at`. @default its first occurrence */
  readonly start?: number
}

/** Describes the callers' statements in a request to rqlited. The methods are called only if the node keeps a history. */
export interface SentWrites {
  /** Who sent the statements (the credential's `subject`). If several requests share a commit, this is a list with one sender per statement. */
  readonly callers: string | readonly string[]
  /** Whether the statements are applied as one transaction. */
  readonly isAtomic: boolean
  /** The position of each statement, including reads. */
  positions(): readonly StatementPosition[]
  /** Parses the statements' outcomes, possibly without rows. For a transaction, stops at the first failure. @throws DbClusterError `OUTCOME_UNKNOWN` */
  outcomes(results: readonly RqliteResult[]): readonly StatementOutcome[]
}

/** Lists the position, the caller and the original SQL of each write in a request, for the history. Reads are skipped. */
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
    // Reads were skipped above, so a SELECT can only be the node's stand-in for a write that cannot run. The stand-in has no arguments.
    const count = sql.startsWith('SELECT ') ? 0 : plan.parameters.count
    // Detect named arguments that no longer match the original SQL. The node renumbers them when it adds parameters for random values.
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

/** Returns the row count or error code of each write in a request. Returns undefined if other replicas may have had a different outcome. */
export const entryOutcome = (
  sent: SentWrites,
  positions: readonly StatementPosition[],
  answer: readonly RqliteResult[],
): EntryOutcome | undefined => {
  let outcomes: readonly StatementOutcome[]
  try {
    outcomes = sent.outcomes(answer)
  } catch {
    // The error is safe to ignore here. The sender of the request also parses these results, and will get the same error.
    return undefined
  }
  // The outcome is unknown if a local fault, such as a disk error, came before the first client statement. Other replicas may have run the writes.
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

/** Returns the outcome of a request that threw, or undefined if it is unknown. Only a deferred foreign key error proves a rollback. */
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
