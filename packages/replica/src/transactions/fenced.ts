import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import { CHANGED_MARKER, checkVersion, DIFFERS_MARKER } from '../entries/data-version.js'
import { plainly } from '../entries/exact-rows.js'
import { explainFull, limitTogether } from '../entries/size-limit.js'
import { type PlannedStatement, UNDO, writeError, writeUnits } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { runWithoutForeignKeys, tryWithoutForeignKeys } from '../writes/without-foreign-keys.js'

/** After rqlited has given another result than a view, it runs the writes of new transactions for this long. So a retry succeeds. */
const DISTRUST_MS = 60_000

/** The outcomes of statements, up to the first failure. */
export interface FencedOutcome {
  /** The version of the data that they found. */
  readonly version: number
  readonly outcomes: readonly StatementOutcome[]
}

/**
 * Commits the writes of an open transaction as one entry of the Raft log, if the data still has this version, and if each write
 * changes as many rows as its caller was told.
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT`, `DATABASE_FULL`, the error of a deferred foreign key, and why rqlited did not answer
 */
export const commitFenced = async (
  execution: Execution,
  writes: readonly CheckedStatement[],
  version: number | undefined,
): Promise<void> => {
  if (version === undefined) throw new DbClusterError('INTERNAL', 'the writes did not run before their commit')
  const { database, sizeLimit, suspendsForeignKeys } = execution
  const limited = limitTogether(writes, sizeLimit)
  const outcomes =
    suspendsForeignKeys === true
      ? await runWithoutForeignKeys(execution, limited, checkVersion(version).sql)
      : (await runFenced(execution, plainly(limited), { version, commits: true })).outcomes
  const error = firstFailure(outcomes)?.error
  if (error === undefined) return
  // The commit is in the Raft log, although the replica here could not apply it.
  if (error.code === 'OUTCOME_UNKNOWN') throw error
  if (error.message.includes(CHANGED_MARKER)) throw changed()
  throw (sizeLimit && explainFull(error, database.name, sizeLimit)) ?? differs(execution, error)
}

/**
 * Runs statements as one transaction of rqlited. Without foreign keys, it cannot commit.
 * @param version that the data must have; undefined for any
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT`; why rqlited did not answer, or why the commit failed
 */
export const runFenced = async (
  execution: Execution,
  planned: readonly PlannedStatement[],
  { version, commits }: { readonly version: number | undefined; readonly commits: boolean },
): Promise<FencedOutcome> => {
  const { database, deadline, caller, suspendsForeignKeys } = execution
  const { statements, proof, collect, sentBy } = writeUnits(planned, true, { wantsRows: true, proves: database.proves })
  const sent = [checkVersion(version), ...statements]
  const call = { deadline, transaction: true, returnsRows: true, ...(commits && { proof, writes: sentBy(caller, 1) }) }
  const [found, ...results] = await (suspendsForeignKeys === true
    ? tryWithoutForeignKeys(execution, sent)
    : database.commit(commits ? sent : [...sent, UNDO], call))
  if (found === undefined) throw new DbClusterError('INTERNAL', 'rqlited left out all results')
  if (found.error !== undefined)
    throw found.error.message.includes(CHANGED_MARKER) ? changed() : writeError(found.error)
  return { version: Number(found.rows[0]?.[0]), outcomes: collect(results.slice(0, statements.length)) }
}

/** The error of a transaction whose data another request has changed. */
export const changed = (): DbClusterError =>
  new DbClusterError('SQLITE_BUSY_SNAPSHOT', 'database is locked: it has changed since the transaction began to read', {
    hint: 'nothing of the transaction was applied: run it again from its first statement, with BEGIN IMMEDIATE if it writes',
  })

/** Notes that rqlited and the view do not agree on a write, as two versions of SQLite may. @returns the caller's error */
export const differs = ({ database }: Execution, cause: DbClusterError): DbClusterError => {
  database.distrustsViewsUntilMs = monotonicMs() + DISTRUST_MS
  const why = cause.message.includes(DIFFERS_MARKER) ? 'it changes another number of rows' : cause.message
  return new DbClusterError('SQLITE_BUSY_SNAPSHOT', `a statement does not do the same as before: ${why}`, {
    hint: 'nothing of the transaction was applied: run it again from its first statement',
    cause,
  })
}
