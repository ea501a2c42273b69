import { DbClusterError, type ErrorCode } from '@dbcluster/protocol'

/** The text that an assertion within a transaction fails with ({@link assertionSql}); SQLite quotes it back. */
export const ASSERTION_MARKER = 'dbcluster assertion failed'

/**
 * An assertion as SQL: give it a condition, put it into a transaction; when the condition isn't true the transaction
 * ends there with `ASSERTION_FAILED`. The bad JSON path is what makes SQLite fail with a text of ours.
 */
export const assertionSql = (condition: string): string =>
  `SELECT CASE WHEN (${condition}\n) THEN 1 ELSE json_extract('{}', '${ASSERTION_MARKER}') END`

/** SQLite's messages (sqlite3ErrStr and its constraint texts), by the result code that stands behind them. */
const BY_TEXT: readonly (readonly [RegExp, ErrorCode])[] = [
  [new RegExp(ASSERTION_MARKER), 'ASSERTION_FAILED'],
  [/^attempt to (?:change database via query operation|write a readonly database)/, 'SQL_NOT_A_READ'],
  [/^UNIQUE constraint failed/, 'SQLITE_CONSTRAINT_UNIQUE'],
  [/^NOT NULL constraint failed/, 'SQLITE_CONSTRAINT_NOTNULL'],
  [/^CHECK constraint failed/, 'SQLITE_CONSTRAINT_CHECK'],
  [/^FOREIGN KEY constraint failed/, 'SQLITE_CONSTRAINT_FOREIGNKEY'],
  [/^cannot store .* value in .* column/, 'SQLITE_CONSTRAINT_DATATYPE'],
  [/constraint failed/, 'SQLITE_CONSTRAINT'],
  [/^datatype mismatch/, 'SQLITE_MISMATCH'],
  [/^database or disk is full/, 'SQLITE_FULL'],
  // No statement of a caller names a file, so SQLite has failed to open or lock one of its own.
  [
    /^(?:disk I\/O error|unable to open (?:a temporary )?database|access permission denied|locking protocol)/,
    'SQLITE_IOERR',
  ],
  [/^(?:database disk image is malformed|file is not a database)/, 'SQLITE_CORRUPT'],
  [/^database is locked/, 'SQLITE_BUSY'],
  [/^database table is locked/, 'SQLITE_LOCKED'],
  [/^out of memory/, 'SQLITE_NOMEM'],
  [/^string or blob too big/, 'SQLITE_TOOBIG'],
  [/^interrupted/, 'SQLITE_INTERRUPT'],
]

/** What to do about errors that everybody meets. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/^no such table/, 'check both names: a database that did not exist is created, without tables'],
  [/^no such column/, 'check the name; a text stands in single quotes'],
  [/^table .* already exists/, 'CREATE TABLE IF NOT EXISTS keeps the one that is there'],
  [
    /^FOREIGN KEY constraint failed/,
    'a row refers to one that does not exist, or others still refer to a row that you delete',
  ],
  [new RegExp(ASSERTION_MARKER), 'its condition was not true; nothing of the transaction was applied'],
]

/** The error of one statement, from SQLite's text as rqlite passes it on. */
export const statementError = (text: string, statementIndex: number): DbClusterError => {
  const code = BY_TEXT.find(([pattern]) => pattern.test(text))?.[1] ?? 'SQL_ERROR'
  const hint = HINTS.find(([pattern]) => pattern.test(text))?.[1]
  return new DbClusterError(code, code === 'ASSERTION_FAILED' ? 'an assertion of the transaction failed' : text, {
    statementIndex,
    hint,
  })
}

const REPLICA_FAULTS = new Set(['SQLITE_FULL', 'SQLITE_IOERR', 'SQLITE_CORRUPT', 'SQLITE_NOMEM', 'SQLITE_BUSY'])

/**
 * Whether a write with this code may have failed because of this replica's disk or memory, or because another process had its file
 * locked. Its copy may then differ from the others, so the host rebuilds it from snapshot and log. The exception is an error whose
 * `outcomeOf` is `notApplied`: the client has found its cause in the data.
 */
export const isReplicaFault = (code: string): boolean => REPLICA_FAULTS.has(code)
