import { backoffMs } from '@dbcluster/base/portable'
import type { ReconcileContext } from './reconcile-context.js'
import { wake } from './waking.js'

/** The load that kept the replica from starting should be over first. */
const PAUSES_MS = { firstMs: 60_000, maxMs: 3_600_000 } as const
/** After these, the replica waits for the next write. */
const TRIES_MAX = 8

/**
 * Wakes the database of a replica that has fallen asleep without its stop record. It got no place, or its leader stopped before it had
 * applied the log. Its file cannot be read or copied until it has run again.
 */
export const catchUp = (pass: ReconcileContext): boolean => {
  const { replica, placed, context, hosting } = pass
  const tries = replica.catchUpTries
  if (replica.phase !== 'asleep' || tries === undefined || tries >= TRIES_MAX) return false
  if (!pass.isDue(replica.processSinceMs + backoffMs(tries, PAUSES_MS))) return false
  // A replica that cannot start would keep the others awake.
  const canAllRun = placed.every(
    ({ peerId }) => context.isLive(peerId) && !context.table.node(peerId)?.info.value.diskLow,
  )
  const wakes = pass.record !== undefined && canAllRun && pass.hibernationTimeoutMs > 0 && hosting.places.hasPlenty
  pass.become({ catchUpTries: tries + Number(wakes), processSinceMs: pass.nowMs })
  if (wakes) wake(pass)
  return true
}
