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
/** How long a database may wait for a new replica before it can be evicted. Each node multiplies this by its own factor between 1 and 2. */
const KEEPS_PLACE_MS = 3_000
/** If a database is found to need a repair within this time after waking, the node assumes that the database was woken for that repair. */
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

/** Returns the reason why a database under repair cannot be evicted (put to sleep so that another can wake), or undefined if it can be. */
export const keepsPlaceFor = (pass: ReconcileContext): string | undefined => {
  const { repair, woken } = pass.replica.watch
  const reason = staysAwakeFor(pass.hosting, pass.replica)
  if (reason === undefined || repair?.phase === 'shortening' || repair?.phase === 'joining') return reason
  // Protect a waiting repair only for a limited time. Otherwise two repairs on full nodes could each wait forever for the other's database to sleep.
  const sinceMs = repair?.startedMs ?? woken?.atMs ?? 0
  return pass.isDue(sinceMs + KEEPS_PLACE_MS * (1 + pass.context.stagger)) ? undefined : reason
}

/** Schedules an immediate poll of Raft's status, unless one is running. The running poll suffices: its result is checked against fresh metadata. */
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
  // Let the database sleep only if it looks unused since it woke. Ideally, its idle time would then equal rqlited's uptime.
  // But the idle timer starts a little later than rqlited, so require only half of the uptime.
  return (nowMs - replica.processSinceMs) / 2
}
