import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { CHANGED_MARKER, changed, DIFFERS_MARKER } from '../entries/data-version.js'
import { explainFull } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'

/** After rqlited and a private view have disagreed, new transactions take their results from rqlited for this long, so that a retry succeeds. */
const DISTRUST_MS = 60_000

/** The caller's error for a statement that has succeeded in an open transaction, and then failed in its commit. */
export const commitFailure = (execution: Execution, error: DbClusterError): DbClusterError => {
  const { database, sizeLimit } = execution
  // Keep `OUTCOME_UNKNOWN`, because the commit is in the Raft log, although the local replica could not apply it.
  if (error.code === 'OUTCOME_UNKNOWN') return error
  if (error.message.includes(CHANGED_MARKER)) return changed()
  return (sizeLimit && explainFull(error, database.name, sizeLimit)) ?? differs(execution, error)
}

/** Records that a write behaved differently in rqlited and on the private view, whose SQLite versions may differ. @returns the caller's error */
export const differs = ({ database }: Execution, cause: DbClusterError): DbClusterError => {
  database.distrustsViewsUntilMs = monotonicMs() + DISTRUST_MS
  const why = cause.message.includes(DIFFERS_MARKER) ? 'it changes another number of rows' : cause.message
  return new DbClusterError('SQLITE_BUSY_SNAPSHOT', `a statement does not do the same as before: ${why}`, {
    hint: 'nothing of the transaction was applied: run it again from its first statement',
    cause,
  })
}
