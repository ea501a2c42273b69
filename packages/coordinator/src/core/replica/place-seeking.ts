import { settingsOf } from '@dbcluster/metadata'
import { awaitsSeal, hasPlace, peersOf, wantsPlace } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { wake, wakeFor } from './waking.js'

/*
 * How a replica gets a place, which is the node's permission to run an rqlited. A sleeping replica stays asleep while it waits, so its
 * file remains readable, and the wake can be cancelled when no query needs it any more. A replica waits in the phase `up` instead if it
 * is new, or if its database is awake on other nodes.
 */

/** Drops an outdated wake request, or takes a place to stay awake if plenty are free. A replica that still needs a place is queued later. */
export const seekPlace = (pass: ReconcileContext): boolean => {
  const { wish } = pass.replica
  if (wish !== undefined && (wish.run <= pass.saved.run || pass.isDue(wish.untilMs))) {
    pass.become({ wish: undefined })
    return true
  }
  if (pass.replica.hasPlace || !wantsPlace(pass) || !pass.hosting.places.hasPlenty) return false
  occupy(pass)
  return true
}

/** Gives the replica a place to stay awake, and wakes the replica if a wake request is pending. */
export const occupy = (pass: ReconcileContext): void => {
  const { phase, wish, failures } = pass.replica
  pass.become({ hasPlace: true })
  if (phase === 'asleep' && wish !== undefined) wakeFor(pass, wish.run)
  // Do not report `starting` after a failure, because the failure must stay visible until the replica serves.
  else if (pass.record !== undefined && failures === 0) pass.report({ status: 'starting' })
}

/**
 * Reports whether a replica of a new database has a place to stay awake. The bootstrapping replica always reports, because the others
 * wait for it. The others report only if some replica lacks a place, so that the node that proposed the creation allows more time.
 */
export const reportWait = (pass: ReconcileContext): boolean => {
  const { replica, known, context } = pass
  if (known?.established !== false || replica.phase !== 'up') return false
  const own = pass.stateOf(context.self.peerId)
  const isAwaited =
    bootstrapperOf(pass) === context.self.peerId || peersOf(pass).some(({ peerId }) => pass.stateOf(peerId)?.waits)
  const isNews = own === undefined ? !replica.hasPlace || isAwaited : replica.hasPlace && own.waits === true
  if (!isNews || pass.reported !== undefined || awaitsSeal(pass)) return false
  pass.report({ status: 'starting', ...(replica.hasPlace ? {} : { waits: true }) })
  return true
}

/** Whether this replica of a new database must wait for the bootstrapping replica. Started earlier, rqlited would fail to join and give up. */
export const awaitsBootstrap = (pass: ReconcileContext): boolean => {
  const first = bootstrapperOf(pass)
  if (first === undefined || first === pass.context.self.peerId) return false
  return !hasPlace(pass.stateOf(first), pass.saved.run)
}

/** The node whose replica bootstraps, while the database is being created. */
const bootstrapperOf = ({ known }: ReconcileContext): string | undefined =>
  known?.established === false ? known.decree.replicas[0]?.peerId : undefined

/** Wakes a database if its own `hibernation_timeout` is 0, or if it replaces another database and its directory is not renamed yet. */
export const keepAwake = (pass: ReconcileContext): boolean => {
  const { phase, wish, takesName } = pass.replica
  if (phase !== 'asleep' || wish !== undefined || !pass.hosting.sync.synced) return false
  if (!takesName && settingsOf(pass.record).hibernationTimeoutMs !== 0) return false
  wake(pass)
  return true
}
