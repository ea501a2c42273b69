import type { Deadline } from '@dbcluster/base'
import { DbClusterError, isDbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { outcomeOf } from '@dbcluster/rqlite'
import {
  explainAlteration,
  explainDialect,
  explainSchemaSize,
  lostRowsIn,
  type Marker,
  markerIn,
  RANDOM_ROWS_MAX_BYTES,
  type StatementPlan,
} from '@dbcluster/sql'

/**
 * Converts a write's failure into the error for the client. A timeout or cancellation becomes `OUTCOME_UNKNOWN` if the write may still be applied.
 * A cancellation during forwarding always becomes `OUTCOME_UNKNOWN`. The network layer does not say whether it has already sent the write.
 */
export const writeFailure = (thrown: unknown, deadline: Deadline, isTransaction = false): DbClusterError => {
  const error = toDbClusterError(thrown)
  if (error.code === 'RESULT_TOO_LARGE')
    return isTransaction ? unreadResult(error) : tooLarge('too many bytes to be read', true)
  if (error.code !== 'TIMEOUT' && error.code !== 'CANCELLED') return error
  if (outcomeOf(error) !== 'unknown') return deadline.error ?? error
  return new DbClusterError('OUTCOME_UNKNOWN', 'the request timed out during the write, which may have been applied', {
    hint: 'read the data before you repeat the write, and allow more time',
    details: { outcome: 'unknown' },
    cause: error,
  })
}

/** The error for a response from rqlited that is too large to read. Without the response, the node cannot tell whether the transaction committed. */
const unreadResult = (cause: DbClusterError): DbClusterError =>
  new DbClusterError(
    'OUTCOME_UNKNOWN',
    'the rows of the transaction are too large to be read, so it may have been applied or not',
    {
      hint: 'read the data before you repeat the write, and let RETURNING give fewer or smaller columns',
      details: { outcome: 'unknown' },
      cause,
    },
  )

/** Converts a read's failure into the error for the client. A timeout or cancellation is replaced with `deadline.error`, if that is set. */
export const readFailure = (thrown: unknown, deadline: Deadline): DbClusterError => {
  const error = toDbClusterError(thrown)
  return (error.code === 'TIMEOUT' || error.code === 'CANCELLED' ? deadline.error : undefined) ?? error
}

/** Copies the error and sets `statementIndex`, the position of the failed statement in the caller's request. */
export const atIndex = (error: DbClusterError, statementIndex: number | undefined): DbClusterError => {
  const { code, message, hint, details } = error
  return new DbClusterError(code, message, { hint, details, cause: error, statementIndex })
}

/** A copy of the error without a statement index, for a request with a single statement. */
export const withoutIndex = (error: DbClusterError): DbClusterError => atIndex(error, undefined)

/** Runs `work`, and adds the statement's index to any DbClusterError that it throws. */
export const atStatement = <T>(index: number, work: () => T): T => {
  try {
    return work()
  } catch (error) {
    throw isDbClusterError(error) ? atIndex(error, index) : error
  }
}

const EXPLANATIONS: Readonly<Record<Marker, { readonly message: string; readonly hint: string }>> = {
  default: {
    message:
      'the statement uses a default such as CURRENT_TIMESTAMP where the node cannot insert its value, so replicas would differ',
    hint: 'give the column a value in the statement. ON CONFLICT REPLACE and SET DEFAULT cannot use such a default. If a trigger of an earlier release inserts the row, drop the trigger and create it again',
  },
  time: {
    message: "a view or trigger of an earlier release computes a time from the text 'now', so replicas would differ",
    hint: 'when all nodes are upgraded, drop the view or trigger and create it again',
  },
  rowid: {
    message:
      'the statement uses the largest rowid, 9223372036854775807; after it SQLite chooses rowids at random, so replicas would differ',
    hint: 'take another number, or declare the key INTEGER PRIMARY KEY AUTOINCREMENT',
  },
  rows: {
    message: `the statement has too many rows for a random value in each: the limit is ${RANDOM_ROWS_MAX_BYTES / 2 ** 20} MiB of values, and random() counts 20 bytes`,
    hint: 'divide the rows among several statements, with a condition such as id BETWEEN 1 AND 100000',
  },
  unnumbered: {
    message: 'a random value for each row is not possible for rows that depend on changes of the same statement',
    hint: 'in an upsert, name inserted columns behind ON CONFLICT. In an UPDATE, select the keys first, and update the rows by key',
  },
  triggers: {
    message: 'another request has changed the triggers that depend on this table',
    hint: 'nothing of the statement was applied: send it again',
  },
}

/** Replaces a failed guard's cryptic error with a clear error. Guards are checks that the node adds to SQL, e.g. to keep replicas identical. */
export const explainMarker = (error: DbClusterError, plan?: StatementPlan): DbClusterError => {
  const lost = lostRowsIn(error.message)
  if (lost !== undefined) return losesRows(lost, error)
  const marker = markerIn(error.message)
  if (marker === undefined) return explainSchemaSize(error) ?? explainAlteration(error) ?? explainDialect(error, plan)
  const { message, hint } = EXPLANATIONS[marker]
  return new DbClusterError('NONDETERMINISTIC_SQL', message, {
    hint,
    cause: error,
    statementIndex: error.statementIndex,
  })
}

const losesRows = (lost: string, cause: DbClusterError): DbClusterError =>
  new DbClusterError(
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    `DROP TABLE would also delete or change rows of other tables that refer to this one: ${lost}`,
    {
      hint: 'to rebuild the table, send PRAGMA foreign_keys=OFF and BEGIN in one script or batch of a libSQL client without syncUrl, then the migration and COMMIT (docs/libsql.md#migrations); to drop it for good, delete those rows first, or drop their tables in the same transaction',
      cause,
      statementIndex: cause.statementIndex,
    },
  )

/** Builds the error for a result that exceeds the limits. If `isApplied` is true, the error says that the write was applied nevertheless. */
export const tooLarge = (what: string, isApplied: boolean): DbClusterError =>
  isApplied
    ? new DbClusterError('RESULT_TOO_LARGE', `the statements were carried out, but their rows have ${what}`, {
        hint: 'do not send them again; let RETURNING give fewer columns, or read the rows in pages',
        details: { applied: true },
      })
    : new DbClusterError('RESULT_TOO_LARGE', `the result has ${what}`, {
        hint: 'page through it with LIMIT and a condition on the last key seen',
      })

/** The error for a request that needs the leader but reached another replica. The router retries the request. */
export const notLeader = (name: string): DbClusterError =>
  new DbClusterError('NOT_LEADER', `the replica of ${name} on this node is not its leader`)

/** @throws DbClusterError `NOT_REPLICA` */
export const notRunning = (name: string): never => {
  throw new DbClusterError('NOT_REPLICA', `this node holds no running replica of ${name}`, {
    hint: 'ask a node that does: the status of the database lists them',
  })
}

/** The error codes after which a retry is safe and may succeed. They mean that no replica has served the request, so nothing was applied. */
const ROUTE_CODES: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'NOT_LEADER',
  'NOT_REPLICA',
  'NODE_UNREACHABLE',
  'DATABASE_UNAVAILABLE',
  'RQLITED_START_FAILED',
  'SHUTTING_DOWN',
  'OVERLOADED',
])

/** Whether a request may be retried after this error. A write is retried only if it was certainly not applied. */
export const mayRetry = (error: DbClusterError, readOnly: boolean): boolean =>
  ROUTE_CODES.has(error.code) || (readOnly && error.code === 'OUTCOME_UNKNOWN')
