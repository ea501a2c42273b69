import { DbClusterError, type JsonRows, type SqlValue, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement, Trial } from '@dbcluster/reader'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import type { SentWrites } from '../notes/sent-writes.js'
import type { StatementOutcome } from '../results.js'
import { CHANGED_MARKER, checkVersion } from '../writes/data-version.js'
import { runWithoutForeignKeys, tryWithoutForeignKeys } from '../writes/without-foreign-keys.js'
import {
  AS_QUERY,
  type PlannedStatement,
  type SentResult,
  type SentStatement,
  UNDO,
  writeUnits,
} from '../writes/write-units.js'

/** The outcomes of statements, up to the first failure. */
export interface FencedOutcome {
  /** The version of the data that they found. */
  readonly version: number
  readonly outcomes: readonly StatementOutcome[]
}

/** Runs statements as one transaction. @returns undefined if a copy cannot answer */
type Send = (
  statements: readonly SentStatement[],
  sentBy: (caller: string) => SentWrites,
) => Promise<readonly SentResult[] | undefined>

/**
 * Runs statements as one transaction, if the data still has this version. The results are the same whether or not it is rolled back.
 * @param version undefined for the present one
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT`; why rqlited did not answer, or why the commit failed
 */
export const runFenced = async (
  planned: readonly PlannedStatement[],
  version: number | undefined,
  send: Send,
): Promise<FencedOutcome | undefined> => {
  const { statements, collect, sentBy } = writeUnits(planned, true, true)
  const [found, ...results] = (await send([checkVersion(version), ...statements], (caller) => sentBy(caller, 1))) ?? []
  if (found?.error?.message.includes(CHANGED_MARKER) === true) throw changed()
  if (found?.error !== undefined) throw found.error
  return found && { version: Number(found.rows[0]?.[0]), outcomes: collect(results.slice(0, statements.length)) }
}

/** Through the leader's rqlited. @param keeps whether what the statements do stays. Without foreign keys it never does */
export const onLeader =
  (execution: Execution, keeps: boolean): Send =>
  (statements, sentBy) => {
    const { database, deadline, caller, suspendsForeignKeys } = execution
    if (suspendsForeignKeys === true) return tryWithoutForeignKeys(execution, statements)
    return database.commit(keeps ? statements : [...statements, UNDO], {
      deadline,
      transaction: true,
      returnsRows: true,
      writes: keeps ? sentBy(caller) : undefined,
    })
  }

/**
 * Commits writes that were tried without foreign keys, if the data still has this version.
 * @throws DbClusterError as {@link runFenced} does
 */
export const commitWithoutForeignKeys = async (
  execution: Execution,
  writes: readonly CheckedStatement[],
  version: number | undefined,
): Promise<FencedOutcome> => {
  if (version === undefined) throw new DbClusterError('INTERNAL', 'the writes were not tried before their commit')
  const outcomes = await runWithoutForeignKeys(execution, writes, checkVersion(version).sql)
  const last = outcomes.at(-1)
  if (last !== undefined && 'error' in last && last.error.message.includes(CHANGED_MARKER)) throw changed()
  return { version, outcomes }
}

/** On a copy of the database. If a statement fails or takes too long there, rqlited must run it. */
export const onCopy =
  (copy: Trial): Send =>
  async (statements) =>
    (await copy.try(statements.map(asRead)))?.map(asResult)

/** rqlited takes bytes as a text of hexadecimal digits, and so the statements say `unhex(?)`. */
const asRead = ({ sql, params = [], ...options }: SentStatement): ReadStatement => ({
  ...options,
  sql: sql.startsWith(AS_QUERY) ? sql.slice(AS_QUERY.length) : sql,
  params: params.map((value) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('hex') : (value as SqlValue),
  ),
})

const asResult = (result: JsonRows): SentResult => {
  const exact = valuesOf(result)
  return { columns: exact.columns, types: [], rows: exact.rows, rowsAffected: 0, lastInsertId: 0, exact }
}

/** The error of a transaction whose data another request has changed. */
export const changed = (): DbClusterError =>
  new DbClusterError('SQLITE_BUSY_SNAPSHOT', 'database is locked: it has changed since the transaction began to read', {
    hint: 'nothing of the transaction was applied: run it again from its first statement, with BEGIN IMMEDIATE if it writes',
  })
