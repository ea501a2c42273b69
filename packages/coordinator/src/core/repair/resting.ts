import { needsRepair } from '../database/placement/repair-need.js'
import type { RaftSeen } from '../host-questions.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'

/*
 * An idle database is watched by events. Its Raft state cannot change while it rests, and the host reports the end of that. What the
 * cluster needs changes only with its record, or with the nodes, which the repair queue watches.
 */

/** The interval of the polls that remain. */
const RESTING_POLL_MS = 60_000

/** Suspends the polls if the last poll found the database idle, and no repair is needed or in progress. */
export const rest = (pass: ReconcileContext, view: RaftSeen): void => {
  const { record, nowMs, replica } = pass
  if (view.rests !== true || record === undefined || needsRepair(pass.hosting, record)) return
  if (replica.watch.repair !== undefined || nowMs < replica.watch.removingUntilMs) return
  // All idle replicas share one timer.
  const pollAtMs = (Math.round(nowMs / RESTING_POLL_MS) + 1) * RESTING_POLL_MS
  if (!replica.watch.awaitsActivity) pass.emit({ type: 'awaitActivity', ...keyOf(replica) })
  pass.watch({ pollAtMs, restsWith: record, awaitsActivity: true })
}

/** Resumes the usual polls. */
export const endRest = (pass: ReconcileContext): void => {
  const pollAtMs = Math.min(pass.replica.watch.pollAtMs, pass.nowMs + pass.context.config.repairLookMs)
  pass.watch({ pollAtMs, restsWith: undefined })
}

/** The host reports that the replica no longer rests. */
export const onActive = (pass: ReconcileContext): void => {
  if (!pass.replica.watch.awaitsActivity) return
  pass.watch({ awaitsActivity: false })
  if (pass.replica.watch.restsWith !== undefined) endRest(pass)
}
