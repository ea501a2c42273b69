import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { CHANGED_MARKER, changed, DIFFERS_MARKER } from '../entries/data-version.js'
import { explainFull } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'

/** How long new transactions get their write results from rqlited after a private view gave a wrong result. A retry on a view would fail again. */
const DISTRUST_MS = 60_000

/** Builds the client's error for a statement that succeeded in an open transaction, but failed when the commit ran it again. */
export const commitFailure = (execution: Execution, error: DbClusterError): DbClusterError => {
  const { database, sizeLimit } = execution
  // Pass `OUTCOME_UNKNOWN` on unchanged. The local replica could not apply the commit, but the commit is in the Raft log and may take effect.
  if (error.code === 'OUTCOME_UNKNOWN') return error
  if (error.message.includes(CHANGED_MARKER)) return changed()
  return (sizeLimit && explainFull(error, database.name, sizeLimit)) ?? differs(execution, error)
}

/**
 * Builds a retryable error for a write whose result in rqlited differs from its result on the private view. Different SQLite versions can cause this.
 * Also makes the database's new transactions get their write results from rqlited for `DISTRUST_MS`.
 */
export const differs = ({ database }: Execution, cause: DbClusterError): DbClusterError => {
  database.distrustsViewsUntilMs = monotonicMs() + DISTRUST_MS
  const why = cause.message.includes(DIFFERS_MARKER) ? 'it changes another number of rows' : cause.message
  return new DbClusterError('SQLITE_BUSY_SNAPSHOT', `a statement does not do the same as before: ${why}`, {
    hint: 'nothing of the transaction was applied: run it again from its first statement',
    cause,
  })
}
