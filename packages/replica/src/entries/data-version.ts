import { randomInt } from 'node:crypto'
import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteStatement } from '@dbcluster/rqlite'
import { isRead } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { READ_VERSION } from '../reads/schema.js'
import type { StatementOutcome } from '../results.js'

/**
 * The upper bound for data versions. A data version is a random number that each write replaces, so equal versions mean equal data.
 * It is stored in the SQLite header field `application_id`, which needs no extra table and is committed together with the write.
 */
const VERSION_MAX = 2 ** 31

/**
 * Returns a random data version, to be stored as the file's `application_id`.
 * Avoids the values that users typically store there (small numbers and four-letter ASCII codes), so that an import can tell the two apart.
 */
export const newVersion = (): number => {
  const version = randomInt(2 ** 24, VERSION_MAX)
  const text = String.fromCharCode(version >> 24, (version >> 16) & 0xff, (version >> 8) & 0xff, version & 0xff)
  return /\W/.test(text) ? version : newVersion()
}

/** Builds the statement that sets a new data version. Send it last in a request, so that the version changes only after all writes are visible. */
export const raiseVersion = (version = newVersion()): RqliteStatement => ({ sql: `PRAGMA application_id=${version}` })

/** Whether a statement's outcome shows that it changed no data. Outcomes omit changes by triggers, so callers must also check {@link SIDE_EFFECTS}. */
export const isWithoutEffect = ({ plan }: CheckedStatement, outcome: StatementOutcome): boolean => {
  if (isRead(plan)) return true
  if ('error' in outcome) return outcome.error.code !== 'OUTCOME_UNKNOWN' && !/(?<!')\bfail\b/i.test(plan.sql)
  // An insert counts as a change even if it adds no row, because it may raise an AUTOINCREMENT counter.
  return plan.kind === 'write' && !plan.isInsert && outcome.result.rowsAffected === 0
}

const hasWord = (word: string): string => `lower(sql) GLOB '*[^a-z0-9_]${word}[^a-z0-9_]*'`
/** An SQL condition that matches schema entries with the keyword FAIL. It does not match the string literal 'fail'. */
const HAS_FAIL = "lower(sql) GLOB '*[^a-z0-9_'']fail[^a-z0-9_]*'"

/**
 * A query that returns a row if the schema allows side effects. With those, even a write that fails or reports 0 rows may change data.
 * The causes are `ON CONFLICT FAIL`, `RAISE(FAIL)`, and triggers that run before or instead of the write.
 */
export const SIDE_EFFECTS = `SELECT 1 FROM sqlite_schema WHERE ${HAS_FAIL} OR type = 'trigger' AND (${hasWord('instead')} OR ${hasWord('ignore')} OR ${hasWord('before')} OR NOT ${hasWord('after')}) LIMIT 1`

/** SQLite's error message contains this text when {@link checkVersion} fails. */
export const CHANGED_MARKER = 'dbcluster data has changed'

/** SQLite's error message contains this text when a statement changes more or fewer rows than it did in its trial run. */
export const DIFFERS_MARKER = 'dbcluster tried it with another result'

/** Returns SQL that evaluates `changes()`. If an expected row count (`changed`) is given, the SQL raises an error for any other count. */
export const changesOf = (changed: number | undefined): string =>
  changed === undefined
    ? 'changes()'
    : `CASE changes() WHEN ${changed} THEN ${changed} ELSE json_extract('{}','${DIFFERS_MARKER}') END`

/** Builds a query that reads the data version. If `expected` is given and the version differs, the query fails with {@link CHANGED_MARKER}. */
export const checkVersion = (expected: number | undefined): RqliteStatement =>
  expected === undefined
    ? { sql: READ_VERSION }
    : {
        sql: `SELECT CASE (${READ_VERSION}) WHEN ${expected} THEN ${expected} ELSE json_extract('{}','${CHANGED_MARKER}') END`,
      }

/** The error for an open transaction if another request has changed the database since the transaction began to read. */
export const changed = (): DbClusterError =>
  new DbClusterError('SQLITE_BUSY_SNAPSHOT', 'database is locked: it has changed since the transaction began to read', {
    hint: 'nothing of the transaction was applied: run it again from its first statement, with BEGIN IMMEDIATE if it writes',
  })
