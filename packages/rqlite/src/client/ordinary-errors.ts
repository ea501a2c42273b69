import { freeBytes } from '@dbcluster/base'
import { DbClusterError, type ErrorCode, type SqlValue } from '@dbcluster/protocol'
import { isReplicaFault } from '../internals/statement-error.js'
import type { Outcome } from './request-error.js'
import type { RqliteResult, RqliteStatement } from './types.js'

/** With less free space than this, the disk may have caused the error. */
const FREE_MIN_BYTES = 16 * 1024 * 1024
/** A larger database is not checked for damage, because its writes would wait for the check. */
const CHECKED_MAX_BYTES = 128 * 1024 * 1024
/** No statement inserts enough rows to get from a smaller key to the largest one, 2^63 - 1. */
const NEAR_LARGEST_KEY = 9_223_372_030_000_000_000n
/** The same numbers in the text of a statement. */
const NEAR_LARGEST_TEXT = /922337203\d{10}|0x7fffffff[0-9a-f]{8}/i

/** How an ordinary error is reported. */
interface Cause {
  readonly code: ErrorCode
  readonly hint?: string
  readonly details?: { readonly outcome: Outcome }
}

/** SQLite has no other code for this than that of a full disk. The outcome in the details distinguishes the two. */
const NO_KEY_LEFT: Cause = {
  code: 'SQLITE_FULL',
  hint: 'an AUTOINCREMENT key has reached 9223372036854775807: copy the rows into a new table with smaller keys',
  details: { outcome: 'notApplied' },
}

const DAMAGED_INDEX: Cause = {
  code: 'SQLITE_CORRUPT_VTAB',
  hint: "the index of a virtual table does not match its rows; for full-text search, run INSERT INTO name(name) VALUES ('rebuild')",
}

/** What shows whether the application caused an error. */
export interface Evidence {
  /** The request in which a statement failed. */
  readonly statements: readonly RqliteStatement[]
  /** Reads rows from the replica that ran the request. */
  readonly read: (sql: string) => Promise<readonly (readonly SqlValue[])[]>
  /** A directory on the disk of the replica; undefined if it is not known. */
  readonly directory: string | undefined
}

/**
 * rqlite reports only the text of an error, and SQLite uses the texts of a bad disk for some ordinary errors, too. Such an error is
 * the same on every replica. An error counts as ordinary only if the database or the request shows its cause: a needless restart
 * costs a second, but a missed fault leaves a replica without a write.
 * @returns the results with the ordinary errors corrected, and the first error for which the replica may be at fault
 */
export const separateFaults = async (
  reported: readonly RqliteResult[],
  evidence: Evidence,
): Promise<{ readonly results: readonly RqliteResult[]; readonly fault?: DbClusterError }> => {
  const causes = new Map<string, Cause>()
  for (const { error } of reported) {
    if (error === undefined || !isReplicaFault(error.code) || causes.has(error.message)) continue
    // A replica that cannot answer the reads is at fault.
    const cause = await causeOf(error, evidence).catch(() => undefined)
    if (cause === undefined) return { results: reported, fault: error }
    causes.set(error.message, cause)
  }
  if (causes.size === 0) return { results: reported }
  const corrected = (error: DbClusterError): DbClusterError => {
    const { message, statementIndex } = error
    const cause = causes.get(message)
    return cause === undefined ? error : new DbClusterError(cause.code, message, { ...cause, statementIndex })
  }
  return { results: reported.map((result) => (result.error ? { ...result, error: corrected(result.error) } : result)) }
}

const causeOf = async ({ code, message }: DbClusterError, evidence: Evidence): Promise<Cause | undefined> => {
  if (!(await hasFreeSpace(evidence.directory))) return undefined
  const schema = await evidence.read(
    "SELECT sql FROM sqlite_schema WHERE sql LIKE '%raise%' OR sql LIKE '%autoincrement%' OR sql LIKE '%virtual%'",
  )
  // The request counts too, because a transaction that failed has left nothing in the schema.
  const texts = [...schema.map(([sql]) => String(sql)), ...evidence.statements.map(({ sql }) => sql)]
  const has = (pattern: RegExp): boolean => texts.some((sql) => pattern.test(sql))
  if (texts.some((sql) => raises(sql, message))) return { code: 'SQL_ERROR' }
  if (code === 'SQLITE_FULL' && has(/\bautoincrement\b/i) && (await hasNoKeyLeft(evidence))) return NO_KEY_LEFT
  if (code === 'SQLITE_CORRUPT' && has(/\bvirtual\s*(?:table\b|\/\*|--)/i) && (await isFileIntact(evidence)))
    return DAMAGED_INDEX
  return undefined
}

const hasFreeSpace = async (directory: string | undefined): Promise<boolean> => {
  if (directory === undefined) return false
  return (await freeBytes(directory)) >= FREE_MIN_BYTES
}

/** RAISE takes its text in any of SQLite's quotes. */
const raises = (sql: string, message: string): boolean =>
  /\braise\b/i.test(sql) &&
  [`[${message}]`, ...["'", '"', '`'].map((quote) => quoted(message, quote))].some((literal) => sql.includes(literal))

const quoted = (text: string, quote: string): string => `${quote}${text.replaceAll(quote, quote + quote)}${quote}`

const hasNoKeyLeft = async ({ statements, read }: Evidence): Promise<boolean> => {
  const namesLargeKey = ({ sql, params = [] }: RqliteStatement): boolean =>
    [sql, ...params].some((value) => !(value instanceof Uint8Array) && NEAR_LARGEST_TEXT.test(String(value)))
  if (statements.some(namesLargeKey)) return true
  // SQLite goes on from the counter or from the largest key, whichever is larger. An UPDATE changes only the key.
  for (const [name, isNear] of await read(`SELECT name, seq >= ${NEAR_LARGEST_KEY} FROM sqlite_sequence`)) {
    if (isNear === 1) return true
    const rows = await read(`SELECT 1 FROM ${quoted(String(name), '"')} WHERE _rowid_ >= ${NEAR_LARGEST_KEY} LIMIT 1`)
    if (rows.length > 0) return true
  }
  return false
}

/** Findings of `integrity_check` about the content of a virtual table. */
const ABOUT_VIRTUAL_TABLE = /^(?:(?:malformed|unable to validate the) inverted index for|fts5:|In RTree) /
/** A value that breaks a constraint never makes a statement report damage. SQLite 3.45 also finds NULLs that are not there. */
const ABOUT_VALUE = /^(?:[\w-]+ value in|CHECK constraint failed in) /
/** Each row can have such a finding, and the check ends after this many. */
const FINDINGS_MAX = 100_000

const isFileIntact = async ({ read }: Evidence): Promise<boolean> => {
  const [size] = await read('SELECT page_count * page_size FROM pragma_page_count, pragma_page_size')
  if (Number(size?.[0]) > CHECKED_MAX_BYTES) return false
  const findings = (await read(`PRAGMA integrity_check(${FINDINGS_MAX})`)).map(([text]) => String(text))
  return findings.every((text) => text === 'ok' || ABOUT_VIRTUAL_TABLE.test(text) || ABOUT_VALUE.test(text))
}
