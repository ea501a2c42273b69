import type { NetworkView } from '../database/placement/repair-facts.js'
import { needOf, needsRepair } from '../database/placement/repair-need.js'
import type { ReconcileContext } from './reconcile-context.js'
import type { Replica } from './replica.js'

/*
 * A database that wakes while it needs a repair is repaired at once, and then sleeps again. The wake request does not mention the
 * repair, because each node can see in the metadata that a repair is needed.
 */

/** The longest time that a database stays awake to wait for its repair to begin. */
export const KEPT_AWAKE_MS = 20_000
/** How long a database is safe from eviction while it waits for a new replica. Each node multiplies this time by its own factor from 1 to 2. */
const KEEPS_PLACE_MS = 3_000
/** A time window that begins when a database wakes. A need for repair that shows up in this window counts as the reason for the wake. */
const NEWS_MS = 1_000
/** How many times to try putting a repaired database to sleep. Each try first waits `SLEEP_AGAIN_MS`, so that followers can commit the last entry. */
const SLEEP_TRIES = 10
const SLEEP_AGAIN_MS = 200

/** Why a database should not fall asleep now; undefined when it may. */
export const staysAwakeFor = (view: NetworkView, { saved, watch }: Replica): string | undefined => {
  const { context } = view
  const isKept = watch.woken !== undefined && context.nowMs < watch.woken.atMs + KEPT_AWAKE_MS
  const isWaiting = isKept && needsRepair(view, context.usable(saved.name))
  return watch.repair !== undefined || isWaiting ? 'it is being repaired' : undefined
}

/** Returns why a repair forbids evicting this database; undefined if eviction is allowed. Eviction puts a database to sleep to free its place. */
export const keepsPlaceFor = (pass: ReconcileContext): string | undefined => {
  const { repair, woken } = pass.replica.watch
  const reason = staysAwakeFor(pass.hosting, pass.replica)
  const hasNewcomer = repair !== undefined && repair.phase !== 'asking' && repair.phase !== 'starting'
  if (reason === undefined || hasNewcomer) return reason
  // Allow eviction after a while. Otherwise two repairs could deadlock: each database would hold the place that the other one needs.
  const sinceMs = repair?.startedMs ?? woken?.atMs ?? 0
  return pass.isDue(sinceMs + KEEPS_PLACE_MS * (1 + pass.context.stagger)) ? undefined : reason
}

/** Schedules an immediate poll of Raft's status. A poll in progress needs no repeat, because it sees the latest metadata when it ends. */
export const pollSoon = (pass: ReconcileContext): void => {
  const { process, watch } = pass.replica
  if (process === 'ready' && watch.isPolling !== true) pass.watch({ pollAtMs: 0 })
}

/** Records the time at which a replica woke. If the database needs a repair, also polls Raft's status at once. */
export const noteWake = (pass: ReconcileContext): boolean => {
  const { phase, process, processSinceMs, hasSlept, watch } = pass.replica
  if (phase !== 'up') return false
  if (watch.woken === undefined) {
    if (hasSlept) pass.watch({ woken: { atMs: pass.nowMs } })
    return hasSlept
  }
  const isFresh = process === 'ready' && pass.nowMs < processSinceMs + NEWS_MS
  if (!isFresh || watch.woken.sleep !== undefined || !needsRepair(pass.hosting, pass.record)) return false
  noteRepairWake(pass)
  pollSoon(pass)
  return true
}

/** Records that the database woke for a repair, so that the leader's node puts it back to sleep afterwards. */
export const noteRepairWake = (pass: ReconcileContext): void => {
  const { atMs = pass.nowMs, sleep = { triesLeft: SLEEP_TRIES } } = pass.replica.watch.woken ?? {}
  pass.watch({ woken: { atMs, sleep } })
}

/**
 * Begins an attempt to put a repaired database back to sleep, if an attempt is due. Only the leader's node makes these attempts.
 * @returns the idle time that the database needs before it may sleep; undefined if no attempt is due
 */
export const idleAfterRepair = (pass: ReconcileContext): number | undefined => {
  const { replica, record, nowMs } = pass
  const { woken, leads, repair, isPolling } = replica.watch
  if (woken?.sleep === undefined || woken.sleep.triesLeft === 0 || record === undefined) return undefined
  if (leads !== true || repair !== undefined || isPolling === true) return undefined
  const serving = pass.activeOthers + 1
  if (serving < pass.placed.length || needOf(pass.hosting, record) !== undefined) return undefined
  const { triesLeft, atMs = nowMs + SLEEP_AGAIN_MS } = woken.sleep
  const isDue = pass.isDue(atMs)
  pass.watch({ woken: { ...woken, sleep: isDue ? { triesLeft: triesLeft - 1 } : { triesLeft, atMs } } })
  if (!isDue) return undefined
  // The database may sleep only if nobody has used it since it woke. Its idle time is then close to rqlited's uptime.
  // Require only half of the uptime, because the idle timer starts a little later than rqlited.
  return (nowMs - replica.processSinceMs) / 2
}
