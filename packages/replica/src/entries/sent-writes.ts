import { type DbClusterError, type EntryOutcome, isDbClusterError } from '@dbcluster/protocol'
import { isReplicaFault, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import { isRead, otherTriggersIn, shortageIn } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { explainMarker } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import { CHANGED_MARKER, DIFFERS_MARKER } from './data-version.js'
import { type NotedWrite, SHOWN_SQL_MAX_CHARS } from './note.js'
import { isFull } from './size-limit.js'

/** Stands in an outcome for the code of a statement that has failed because the node guessed wrong. The node sends it again. */
export const WRONG_GUESS = 'WRONG_GUESS'

/** Where a statement of a caller is in a request to rqlited. */
export interface Place {
  readonly statement: CheckedStatement
  /** The index of the text that holds it. */
  readonly at: number
  /** The form in which it is sent. */
  readonly sql: string
  /** Where that begins in the text. @default where it first occurs */
  readonly start?: number
}

/** The callers' statements in a request to rqlited. Only a node that keeps a history calls the functions. */
export interface SentWrites {
  /** The subject of the credential; one for each statement if they come from several requests. */
  readonly callers: string | readonly string[]
  /** All of the statements are applied, or none. */
  readonly isAtomic: boolean
  /** One for each statement, reads included. */
  places(): readonly Place[]
  /** What each statement did, up to the failure of a transaction. Rows may be missing. @throws DbClusterError `OUTCOME_UNKNOWN` */
  outcomes(results: readonly RqliteResult[]): readonly StatementOutcome[]
}

/** What a note says about these statements. It leaves out reads. */
export const notedWrites = (
  statements: readonly RqliteStatement[],
  places: readonly Place[],
  callers: SentWrites['callers'],
): readonly NotedWrite[] => {
  const writes: NotedWrite[] = []
  for (const [index, { statement, at, sql, start }] of places.entries()) {
    if (isRead(statement.plan)) continue
    const { sql: text, params = [] } = statements[at] as RqliteStatement
    const before = start ?? (text === sql ? 0 : text.indexOf(sql))
    const { plan, args = [] } = statement.given ?? statement
    // A query that fails stands in for a write that cannot run. It has none of the arguments.
    const count = sql.startsWith('SELECT ') ? 0 : plan.parameters.count
    // The names of random values take numbers between those of the caller's names.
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
  places: readonly Place[],
  answer: readonly RqliteResult[],
): EntryOutcome | undefined => {
  let outcomes: readonly StatementOutcome[]
  try {
    outcomes = sent.outcomes(answer)
  } catch {
    // The sender gets the same error when it reads the results.
    return undefined
  }
  // The check of the version may have failed on this replica alone.
  if (outcomes.length === 0 && answer.some(({ error }) => error && isReplicaFault(error.code))) return undefined
  const results: (number | string)[] = []
  let isRolledBack = sent.isAtomic && outcomes.length < places.length
  for (const [index, outcome] of outcomes.entries()) {
    const result = 'error' in outcome ? codeOf(outcome.error) : outcome.result.rowsAffected
    if (sent.isAtomic && result === 'OUTCOME_UNKNOWN') return undefined
    isRolledBack ||= sent.isAtomic && 'error' in outcome
    if (!isRead((places[index] as Place).statement.plan)) results.push(result)
  }
  return isRolledBack ? { results, isRolledBack } : { results }
}

/** The outcome of a request that has failed as a whole. Only a deferred foreign key leaves no doubt. */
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
