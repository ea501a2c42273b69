import { settingsOf } from '@dbcluster/metadata'
import { isSharedLog } from '@dbcluster/protocol'
import { isEnding } from '../network/consensus/acceptor-memory.js'
import { wantsPlace } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { isAdmitted } from './replica.js'
import { wake, wakeFor } from './waking.js'

/*
 * These rules obtain a place for a replica. A place is the node's permission to run an rqlited.
 * A replica normally waits for its place in the phase `asleep`, where its file stays readable and an unneeded wake can still be cancelled.
 * A replica waits in the phase `up` instead if it joins a cluster, or if a majority runs without it.
 * A replica that was awake when its node stopped has its place already, and waits only for its turn.
 */

/** Drops an outdated wake request (`wish`). Otherwise gives a waiting replica a place, if plenty of places and turns are free. Returns whether anything changed. */
export const seekPlace = (pass: ReconcileContext): boolean => {
  const { wish } = pass.replica
  if (wish !== undefined && (wish.run <= pass.saved.run || pass.isDue(wish.untilMs))) {
    pass.become({ wish: undefined })
    return true
  }
  if (isAdmitted(pass.replica) || !wantsPlace(pass) || !isPlaceFree(pass)) return false
  occupy(pass)
  return true
}

/** A shared log has a place of its own. It does not start during a vote on its end, which relies on its sleep (`unused-logs.ts`). */
const isPlaceFree = (pass: ReconcileContext): boolean => {
  const { saved, context, hosting, nowMs } = pass
  if (!isSharedLog(saved.name)) return hosting.places.hasPlenty
  return !isEnding(context.acceptors.get(saved.name), saved.generation) || pass.isDue(nowMs + context.config.retryMs)
}

/** Gives the replica permission to run its rqlited, and wakes the replica if a wake request is pending. */
export const occupy = (pass: ReconcileContext): void => {
  const { phase, wish, failures } = pass.replica
  pass.become({ hasPlace: true, turnSinceMs: pass.nowMs })
  if (phase === 'asleep' && wish !== undefined) wakeFor(pass, wish.run)
  // Do not report `starting` after a failure. That status would overwrite the failure, which must stay visible until the replica serves requests.
  else if (pass.record !== undefined && failures === 0) pass.report({ status: 'starting' })
}

/** Wakes a replica if its `hibernation_timeout` is 0, or if its directory must be renamed (`takesName`). Renaming happens only during a start. */
export const keepAwake = (pass: ReconcileContext): boolean => {
  const { phase, wish, takesName } = pass.replica
  if (phase !== 'asleep' || wish !== undefined || !pass.hosting.sync.synced) return false
  if (!takesName && settingsOf(pass.record).hibernationTimeoutMs !== 0) return false
  wake(pass)
  return true
}
