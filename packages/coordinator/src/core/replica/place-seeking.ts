import { settingsOf } from '@dbcluster/metadata'
import { awaitsSeal, hasPlace, peersOf, wantsPlace } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { wake, wakeFor } from './waking.js'

/*
 * How a replica gets a place. A sleeping replica stays asleep while it waits. So its file remains readable, and the wake can be
 * dropped when no query needs it any more. A replica waits in the phase `up` if it is new, or if its database is awake on other
 * nodes.
 */

/** Takes a place at once where there are plenty. Otherwise the replica is in the queue after this pass. */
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

/** The replica has a place from now on. */
export const occupy = (pass: ReconcileContext): void => {
  const { phase, wish, failures } = pass.replica
  pass.become({ hasPlace: true })
  if (phase === 'asleep' && wish !== undefined) wakeFor(pass, wish.run)
  // The report of a failure stays until the replica serves.
  else if (pass.record !== undefined && failures === 0) pass.report({ status: 'starting' })
}

/**
 * Reports whether a replica of a new database has a place. The bootstrapping replica always reports, because the other replicas
 * wait for it. The others report only if some replica has to wait, so that the proposer allows more time.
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

/** Whether this replica of a new database has nothing to join yet. Its rqlited would try in vain, and give up. */
export const awaitsBootstrap = (pass: ReconcileContext): boolean => {
  const first = bootstrapperOf(pass)
  if (first === undefined || first === pass.context.self.peerId) return false
  return !hasPlace(pass.stateOf(first), pass.saved.run)
}

/** The node whose replica bootstraps, while the database is being created. */
const bootstrapperOf = ({ known }: ReconcileContext): string | undefined =>
  known?.established === false ? known.decree.replicas[0]?.peerId : undefined

/** Wakes a database whose own `hibernation_timeout` is 0, and a successor that slept before its directory got its final name. */
export const keepAwake = (pass: ReconcileContext): boolean => {
  const { phase, wish, takesName } = pass.replica
  if (phase !== 'asleep' || wish !== undefined || !pass.hosting.sync.synced) return false
  if (!takesName && settingsOf(pass.record).hibernationTimeoutMs !== 0) return false
  wake(pass)
  return true
}
