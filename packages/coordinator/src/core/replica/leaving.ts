import { backoffMs } from '@dbcluster/base/portable'
import { finalName } from '@dbcluster/protocol'
import type { CoordinatorEvent } from '../events.js'
import { disownedBy, fateOf } from './disowned.js'
import type { ReconcileContext } from './reconcile-context.js'
import { NEVER } from './replica.js'
import { startLater } from './starting.js'
import { reopen } from './waking.js'

/** A replica that failed to start so often counts as lost where the others serve, */
const HOPELESS_FAILURES = 6
/** but not before so much time: a full disk or a missing program is mended by then. */
const HOPELESS_MS = 180_000

/** An operator mends what prevents a removal. Within a minute after that, the removal goes on. */
const REMOVAL_PAUSES_MS = { firstMs: 1_000, maxMs: 60_000 } as const
/** One of so many failures is a warning in the log: that is every ten minutes. */
const LOG_EVERY = 10

/** Gives up what its record disowns, once that is certain; a successor also goes by the record of the database that it is to replace. */
export const leaveWhenDisowned = (pass: ReconcileContext): boolean => {
  const { replica, saved } = pass
  if (replica.phase === 'removing') return false
  const { table } = pass.context
  const records = [pass.hasSucceeded ? undefined : pass.known, table.database(finalName(saved.name))]
  const [reason] = records.flatMap((record) => (record && disownedBy(record, saved)) ?? [])
  if (reason === undefined || (replica.isRemembered && !pass.hosting.sync.synced)) return false
  leave(pass, reason)
  return true
}

/** Removes a replica, and reports that if its database lives on. Otherwise the leader's node would keep waiting for it. */
export const leave = (pass: ReconcileContext, reason: string): void => {
  remove(pass, reason)
  if (pass.record !== undefined) pass.report({ status: 'lost' })
}

/** Its process ends, and its directory is set aside. */
export const remove = (pass: ReconcileContext, reason: string): void => {
  const removal = { reason, ...fateOf(pass.known, pass.saved) }
  releaseQueries(pass)
  pass.become({ phase: 'removing', removal, actAtMs: 0, failures: 0 })
}

export const clear = (pass: ReconcileContext): boolean => {
  const { phase, removal, actAtMs, saved } = pass.replica
  if (phase !== 'removing' || removal === undefined || !pass.isDue(actAtMs)) return false
  pass.become({ actAtMs: NEVER })
  pass.emit({ type: 'removeReplica', name: saved.name, clusterId: saved.clusterId, ...removal })
  return true
}

/** Tries again until the removal works. Until then, the name of the replica is taken here. */
export const onNotRemoved = (pass: ReconcileContext, error: string): void => {
  const { failures } = pass.replica
  const pauseMs = backoffMs(failures, REMOVAL_PAUSES_MS)
  pass.become({ failures: failures + 1, actAtMs: pass.nowMs + pauseMs, hasPlace: false })
  pass.log(failures % LOG_EVERY === 0 ? 'warn' : 'debug', 'A replica could not be removed, and is tried again', {
    error,
    failures: failures + 1,
    retry_ms: pauseMs,
    advice: 'see that node.data_dir has room and may be written by the node; until then its name is taken here',
  })
}

/** Its directory is missing, emptied, or too old. The replica counts as dead, and its cluster replaces it. */
export const lose = (pass: ReconcileContext, reason: string): void => {
  pass.log('error', 'A replica is lost: its cluster removes it and adds a new one', { reason })
  releaseQueries(pass)
  pass.save({ lost: reason.slice(-500) })
  pass.become({ phase: 'lost', hasPlace: false })
  pass.report({ status: 'lost' })
}

/** Its rqlited gave up. */
export const onFailed = (
  pass: ReconcileContext,
  { error, cause }: Extract<CoordinatorEvent, { type: 'replicaFailed' }>,
): void => {
  const { replica, saved, nowMs } = pass
  if (replica.phase === 'removing') return
  pass.log('error', 'Database instance failed', { error })
  if (saved.role === undefined && cause !== 'noRoom' && isHopeless(pass)) return lose(pass, error)
  pass.become({ processSinceMs: nowMs, recovering: undefined, hasPlace: false })
  startLater(pass)
  if (saved.role === 'warm') return leave(pass, error)
  pass.report({ status: 'failed', error: error.slice(-2_000) })
  if (replica.phase !== 'up') return
  if (replica.closing !== undefined) reopen(pass)
  // The program that has its ports may end in a moment, so the first failure does not move the replica.
  if (cause === 'portsTaken' && replica.failures > 0 && pass.record !== undefined)
    pass.become({ ports: 'released', actAtMs: 0 })
}

/**
 * Whether it has failed to start for so long, while a majority of the others serves, that it is better replaced: its directory
 * may have damage that only rqlited detects. On a full disk it is whole, and waits.
 */
const isHopeless = ({ replica, nowMs, isServedWithout }: ReconcileContext): boolean => {
  const { phase, wakingSinceMs, failures } = replica
  if (phase !== 'up' || wakingSinceMs === undefined || failures < HOPELESS_FAILURES) return false
  return nowMs - wakingSinceMs >= HOPELESS_MS && isServedWithout
}

/** Queries that wait pass the gate, and find out that the replica is gone. */
const releaseQueries = (pass: ReconcileContext): void => {
  const { phase, saved } = pass.replica
  pass.become({ process: 'down', actAtMs: NEVER, closing: undefined, end: undefined, isOpen: true })
  if (phase !== 'found' && phase !== 'lost') pass.emit({ type: 'openGate', name: saved.name, woke: true })
}
