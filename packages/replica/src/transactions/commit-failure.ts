import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { lostRowsIn } from '@dbcluster/sql'
import { CHANGED_MARKER, changed, DIFFERS_MARKER } from '../entries/data-version.js'
import { explainFull } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'
import { explainMarker } from '../failures.js'

/** How long new transactions avoid relying on private views, after a view and rqlited have disagreed about a write. */
const DISTRUST_MS = 60_000

/** Builds the client's error for a statement that succeeded in an open transaction, but failed when the commit ran it again. */
export const commitFailure = (execution: Execution, error: DbClusterError): DbClusterError => {
  const { database, sizeLimit } = execution
  // Keep `OUTCOME_UNKNOWN` as it is. The commit failed on the local replica, but it is in the Raft log and may still take effect.
  if (error.code === 'OUTCOME_UNKNOWN') return error
  if (error.message.includes(CHANGED_MARKER)) return changed()
  if (lostRowsIn(error.message) !== undefined) return explainMarker(error)
  return (sizeLimit && explainFull(error, database.name, sizeLimit)) ?? differs(execution, error)
}

/** Builds a retryable error for a write whose results on the private view and in rqlited differ. Different SQLite versions can cause that. */
export const differs = ({ database }: Execution, cause: DbClusterError): DbClusterError => {
  // A private view would disagree with rqlited again. So for a while, new transactions run their writes in rqlited instead.
  database.distrustsViewsUntilMs = monotonicMs() + DISTRUST_MS
  const why = cause.message.includes(DIFFERS_MARKER) ? 'it changes another number of rows' : cause.message
  return new DbClusterError('SQLITE_BUSY_SNAPSHOT', `a statement does not do the same as before: ${why}`, {
    hint: 'nothing of the transaction was applied: run it again from its first statement',
    cause,
  })
}
