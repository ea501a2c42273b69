import { leave } from './leaving.js'
import type { ReconcileContext } from './reconcile-context.js'
import { runOf } from './replica.js'

/*
 * A newcomer is a replica that starts as a member of no cluster. It joins when the leader's node requests that.
 */

/**
 * How long after an attempt to join its outcome is certain. The leader gives up a change of members after 10 s, and older reports
 * of Raft's configuration have arrived by this time.
 */
const OVER_MS = 20_000
/** No attempt takes this long with any Raft timing. A newcomer without a result by then has stopped trying. */
const LONGEST_MS = 180_000

/** How long a newcomer waits for the request to join. Its start and the removal of a dead voter take less. */
const WAIT_MS = 90_000

/** Removes a newcomer that cannot join: its address was refused, its database fell asleep without it, or no request to join came. */
export const stopWaiting = (pass: ReconcileContext): boolean => {
  const { phase, process, processSinceMs, ports, saved } = pass.replica
  if (phase === 'up' && ports === 'refused') {
    leave(pass, 'another replica of the database has claimed its address')
    return true
  }
  if (phase === 'asleep' && saved.role === 'joining' && sleepsWithout(pass)) {
    leave(pass, 'its database fell asleep without it')
    return true
  }
  if (saved.role !== 'warm' || phase !== 'up' || process === 'down') return false
  if (!pass.isDue(processSinceMs + WAIT_MS)) return false
  leave(pass, 'it got no request to join')
  return true
}

/**
 * Whether the database has fallen asleep without this newcomer. A leader ends a run only if its voters match the placement, so
 * the newcomer is not a voter. It must remove itself, because no leader is awake to cancel it.
 */
const sleepsWithout = ({ placed, others, states, saved }: ReconcileContext): boolean => {
  const stopped = states.filter((state) => state.status === 'stopped' && runOf(state) >= saved.run)
  return others.length > 0 && others.length === placed.length && stopped.length === placed.length
}

/** Joins a newcomer. After a failed attempt, it tries again. */
export const join = (pass: ReconcileContext): void => {
  const { phase, process, saved } = pass.replica
  const isFailed = saved.role === 'joining' && process === 'down'
  if (phase !== 'up' || pass.record === undefined || !(saved.role === 'warm' || isFailed)) return
  pass.save({ role: 'joining' })
  pass.become({ process: 'down', actAtMs: 0, unwantedMs: undefined })
}

/** A newcomer is a member as soon as a placement holds it. */
export const becomeMember = (pass: ReconcileContext): boolean => {
  const { saved, record } = pass
  const placed = record?.placement?.replicas ?? []
  if (saved.role !== 'joining' || !placed.some(({ raftId }) => raftId === saved.assignment.raftId)) return false
  const { role: _, ...member } = saved
  pass.become({ saved: member, unwantedMs: undefined })
  return true
}

/**
 * Handles the cancellation of a newcomer. A joining newcomer may still become a member (invariant I5), so it is removed only
 * after its attempt has ended. The leader's node repeats the cancellation after each poll of Raft.
 */
export const discard = (pass: ReconcileContext): void => {
  const { replica, saved, nowMs } = pass
  if (saved.role === undefined || saved.role === 'copy' || replica.phase === 'removing') return
  const unwantedMs = replica.unwantedMs ?? nowMs
  const hasTried = replica.process !== 'starting' && nowMs >= replica.processSinceMs + OVER_MS
  const isOver = hasTried || nowMs >= unwantedMs + LONGEST_MS
  if (saved.role === 'joining' && !isOver) return pass.become({ unwantedMs })
  // If the newcomer became a voter after all, this report shows the leader's node that the voter is dead.
  leave(pass, 'its replacement was cancelled')
}
