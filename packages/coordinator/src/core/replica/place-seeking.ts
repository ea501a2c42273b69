import { settingsOf } from '@dbcluster/metadata'
import { awaitsSeal, hasPlace, peersOf, wantsPlace } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { wake, wakeFor } from './waking.js'

/*
 * A replica needs a place (the node's permission to run an rqlited) before it starts. A sleeping replica waits for its place in the
 * phase `asleep`. That keeps its file readable, and lets the node cancel the wake if no query needs it any more.
 * Two kinds of replica wait in the phase `up`: new ones, and those whose database is already awake on other nodes.
 */

/** Lets a replica start without queuing if the node has plenty of free capacity. If the wake request is outdated, drops the request instead. */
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

/** Gives the replica permission to run its rqlited, and wakes the replica if a wake request is pending. */
export const occupy = (pass: ReconcileContext): void => {
  const { phase, wish, failures } = pass.replica
  pass.become({ hasPlace: true })
  if (phase === 'asleep' && wish !== undefined) wakeFor(pass, wish.run)
  // Do not report `starting` after a failure, because the failure must stay visible until the replica serves.
  else if (pass.record !== undefined && failures === 0) pass.report({ status: 'starting' })
}

/**
 * Tells the other nodes whether this replica of a new database must wait for capacity. If it must, the creation gets more time.
 * The replica that bootstraps the cluster always reports, because the others start after it. The others report only if some replica must wait.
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

/** Whether this replica must wait for the replica that bootstraps the new cluster. An rqlited that starts too early fails to join, and gives up. */
export const awaitsBootstrap = (pass: ReconcileContext): boolean => {
  const first = bootstrapperOf(pass)
  if (first === undefined || first === pass.context.self.peerId) return false
  return !hasPlace(pass.stateOf(first), pass.saved.run)
}

/** Returns the node whose replica starts the new Raft cluster. Undefined unless the database is being created. */
const bootstrapperOf = ({ known }: ReconcileContext): string | undefined =>
  known?.established === false ? known.decree.replicas[0]?.peerId : undefined

/** Wakes a database whose `hibernation_timeout` is 0. Also wakes a database that has just replaced another: starting it renames its directory. */
export const keepAwake = (pass: ReconcileContext): boolean => {
  const { phase, wish, takesName } = pass.replica
  if (phase !== 'asleep' || wish !== undefined || !pass.hosting.sync.synced) return false
  if (!takesName && settingsOf(pass.record).hibernationTimeoutMs !== 0) return false
  wake(pass)
  return true
}
