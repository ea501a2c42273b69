import { backoffMs } from '@dbcluster/base/portable'
import { finalName } from '@dbcluster/protocol'
import type { CoordinatorEvent } from '../events.js'
import { disownedBy, fateOf } from './disowned.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keyOf, NEVER } from './replica.js'
import { startLater } from './starting.js'
import { reopen } from './waking.js'

/** A replica counts as lost after this many failed starts, if the other replicas serve and `HOPELESS_MS` has passed. */
const HOPELESS_FAILURES = 6
/** How long a replica may fail to start. This leaves time to fix a full disk or a missing program. */
const HOPELESS_MS = 180_000

/** The pauses between attempts to remove a replica. The removal succeeds within a minute after an operator has fixed the cause. */
const REMOVAL_PAUSES_MS = { firstMs: 1_000, maxMs: 60_000 } as const
/** Every tenth failure is logged as a warning, which is every ten minutes. */
const LOG_EVERY = 10

/**
 * Removes a replica once the metadata shows for certain that it is obsolete. For a successor, the record of the database that it
 * would replace counts too.
 */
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

/** Removes a replica, and reports it as lost if its database still exists. Otherwise the leader's node would keep waiting for it. */
export const leave = (pass: ReconcileContext, reason: string): void => {
  remove(pass, reason)
  if (pass.record !== undefined) pass.report({ status: 'lost' })
}

/** Begins the removal of a replica: its process will stop, and its directory will go into quarantine. */
export const remove = (pass: ReconcileContext, reason: string): void => {
  const removal = { reason, ...fateOf(pass.known, pass.saved) }
  releaseQueries(pass)
  pass.become({ phase: 'removing', removal, actAtMs: 0, failures: 0 })
}

export const clear = (pass: ReconcileContext): boolean => {
  const { phase, removal, actAtMs, saved } = pass.replica
  if (phase !== 'removing' || removal === undefined || !pass.isDue(actAtMs)) return false
  pass.become({ actAtMs: NEVER })
  const { name, clusterId, copied } = saved
  pass.emit({ type: 'removeReplica', name, clusterId, ...removal, ...(copied && { voters: copied.voters }) })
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

/** Marks a replica as lost, for example because its directory is missing, empty or too old. Its cluster then replaces it. */
export const lose = (pass: ReconcileContext, reason: string): void => {
  pass.log('error', 'A replica is lost: its cluster removes it and adds a new one', { reason })
  if (pass.replica.process !== 'down') pass.emit({ type: 'haltReplica', ...keyOf(pass.replica) })
  releaseQueries(pass)
  pass.save({ lost: reason.slice(-500) })
  pass.become({ phase: 'lost', hasPlace: false })
  pass.report({ status: 'lost' })
}

/** Handles the failure of the replica's rqlited. */
export const onFailed = (
  pass: ReconcileContext,
  { error, cause, disputes }: Extract<CoordinatorEvent, { type: 'replicaFailed' }>,
): void => {
  const { replica, saved, nowMs } = pass
  if (replica.phase === 'removing' || replica.phase === 'lost') return
  pass.log('error', 'Database instance failed', { error })
  if (saved.role === undefined && cause !== 'noRoom' && isHopeless(pass)) return lose(pass, error)
  pass.become({ processSinceMs: nowMs, recovering: undefined, hasPlace: false })
  startLater(pass)
  if (saved.role === 'warm') return leave(pass, error)
  pass.report({ status: 'failed', error: error.slice(-2_000) })
  if (replica.phase !== 'up') return
  if (disputes && !pass.own?.disputes) {
    // A comparison of the rows shows whether this replica or the leader is wrong.
    pass.publish({ disputes })
    pass.noteIntegrity({ wantsComparison: true })
  }
  if (replica.closing !== undefined) reopen(pass)
  // Change the ports only from the second failure on, because the program that uses them may end soon.
  if (cause === 'portsTaken' && replica.failures > 0 && pass.record !== undefined)
    pass.become({ ports: 'released', actAtMs: 0 })
}

/**
 * Whether to replace a replica that has long failed to start while a majority serves without it. Its directory may have damage
 * that only rqlited detects. The caller excludes a full disk, where the replica is intact and can wait.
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
