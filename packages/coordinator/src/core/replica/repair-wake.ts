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
/** How long a database that waits for a new replica is safe from being put to sleep to make room. Each node uses its own multiple, from 1 to 2. */
const KEEPS_PLACE_MS = 3_000
/** How long after a woken replica becomes ready the node checks whether it needs a repair. If it does, the wake counts as a wake for that repair. */
const NEWS_MS = 1_000
/** The number of attempts to put a repaired database to sleep, and the pause before each. The pause lets followers commit the last entry. */
const SLEEP_TRIES = 10
const SLEEP_AGAIN_MS = 200

/** Why a database should not fall asleep now; undefined when it may. */
export const staysAwakeFor = (view: NetworkView, { saved, watch }: Replica): string | undefined => {
  const { context } = view
  const isKept = watch.woken !== undefined && context.nowMs < watch.woken.atMs + KEPT_AWAKE_MS
  const isWaiting = isKept && needsRepair(view, context.usable(saved.name))
  return watch.repair !== undefined || isWaiting ? 'it is being repaired' : undefined
}

/**
 * Protects a database under repair from being put to sleep to make room. Returns the reason for the protection, or undefined if there is none.
 * A stalled repair is not protected. Otherwise two repairs on full nodes could wait forever for each other's database to sleep.
 */
export const keepsPlaceFor = (pass: ReconcileContext): string | undefined => {
  const { repair, woken } = pass.replica.watch
  const reason = staysAwakeFor(pass.hosting, pass.replica)
  if (reason === undefined || repair?.phase === 'shortening' || repair?.phase === 'joining') return reason
  const sinceMs = repair?.startedMs ?? woken?.atMs ?? 0
  return pass.isDue(sinceMs + KEEPS_PLACE_MS * (1 + pass.context.stagger)) ? undefined : reason
}

/** Makes the next poll of Raft's status due now. Does nothing during a poll, because that poll's result will be compared with the newest metadata. */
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
 * Decides whether the leader's node should now try to put a database back to sleep after its repair, and counts the attempt.
 * @returns how long the database must have been idle to fall asleep; undefined if no attempt is due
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
  // Require an idle time of half the uptime of the process, as a sign that nobody has used the database since it woke.
  // The full uptime would never be reached, because the idle timer starts a little later than the process.
  return (nowMs - replica.processSinceMs) / 2
}
