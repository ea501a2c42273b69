import type { NodeMessageOf } from '@dbcluster/protocol'
import { hasEarlierFiles } from '../upgrader.js'
import { wantComparison } from './due-comparisons.js'
import { hasPlace } from './place-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { isAdmitted, keyOf, NEVER, NEW_RUN, runOf } from './replica.js'

/** A replica that still sleeps gets another request to wake after this time. */
const WAKE_AGAIN_MS = 500
/** A sleeping replica waits this long for a place after the last request to wake. A gate repeats its request twice a second. */
const WISH_MS = 2_500
/** Delay of the first poll after a wake. The members have not changed, and a poll slows down other wakes. */
const FIRST_POLL_MS = 2_000

/** Starts the replica, once it has a place, with the state and the address that it has. A majority is enough to serve, and the rest follows. */
export const bringUp = (pass: ReconcileContext): void => {
  const { nowMs, replica, saved } = pass
  const wokeUnverified = replica.phase === 'asleep' && saved.stopped?.checksum === undefined && hasEarlierFiles(pass)
  pass.become({ phase: 'up', process: 'down', actAtMs: 0, failures: 0, wakingSinceMs: nowMs, isOpen: false })
  pass.become({ hasSlept: replica.phase === 'asleep', wakeAgainAtMs: nowMs + WAKE_AGAIN_MS, drainUntilMs: 0 })
  if (wokeUnverified) pass.noteIntegrity({ wokeUnverified })
  if (isAdmitted(replica)) pass.report({ status: 'starting' })
  // The report from before the node's restart would say that it has had its turn.
  else if (pass.record !== undefined && hasPlace(pass.stateOf(pass.context.self.peerId), saved.run))
    pass.report({ status: 'starting', waits: true })
}

/**
 * Moves the replica into a later run. It is started if it sleeps, and keeps its process if that still runs.
 * @returns whether anything changed
 */
export const wakeFor = (pass: ReconcileContext, run: number): boolean => {
  const { phase, process, saved } = pass.replica
  const isHere = phase === 'up' || phase === 'stopping' || phase === 'asleep'
  if (!isHere || run <= saved.run || saved.role === 'warm' || givesPlaceUp(pass)) return false
  pass.save({ run, asleep: false })
  if (phase === 'asleep') bringUp(pass)
  else {
    if (phase === 'stopping') pass.become({ phase: 'up', actAtMs: process === 'down' ? pass.nowMs : NEVER })
    pass.become(NEW_RUN)
    if (isAdmitted(pass.replica)) pass.report({ status: process === 'ready' ? 'active' : 'starting' })
  }
  return true
}

/** Whether nothing cancels the stop: rqlited is ending, or another database needs the place. The replica then waits for its next turn asleep. */
const givesPlaceUp = ({ replica }: ReconcileContext): boolean =>
  replica.phase === 'stopping' && (replica.actAtMs === NEVER || replica.drainUntilMs === NEVER)

/** Requests that the replica wakes in this run. A sleeping replica first waits for a place. */
const wishFor = (pass: ReconcileContext, run: number): void => {
  const { phase, wish } = pass.replica
  if (phase === 'up' && !isAdmitted(pass.replica)) pass.become({ wantedUntilMs: pass.nowMs + WISH_MS })
  if (phase !== 'asleep' && phase !== 'forming' && !givesPlaceUp(pass)) wakeFor(pass, run)
  else if (run > pass.saved.run)
    pass.become({ wish: { run: Math.max(run, wish?.run ?? 0), untilMs: pass.nowMs + WISH_MS } })
}

/** Wakes the database on all nodes, in a run in which no replica has slept yet. Repeat it while the replica waits for a place. */
export const wake = (pass: ReconcileContext): void => {
  const { replica, saved } = pass
  const stopped = pass.states.filter(({ status }) => status === 'stopped')
  const run = Math.max(1 + Math.max(saved.run, ...stopped.map(runOf)), ...pass.states.map(runOf))
  pass.log('debug', 'Waking a database', { run, from: replica.phase })
  pass.sendOthers({ type: 'DATABASE_WAKEUP_REQUEST', ...keyOf(replica), run })
  wishFor(pass, run)
}

/** Queries pass again, in the same run. */
export const reopen = (pass: ReconcileContext): void => {
  pass.become({ closing: undefined, end: undefined, isOpen: true })
  pass.emit({ type: 'openGate', name: pass.saved.name, woke: false })
}

/** Handles a query that waits at the replica's gate: wakes the database or reopens the gate, if needed. */
export const onQueryHeld = (pass: ReconcileContext): void => {
  const { phase, closing, end, isOpen, saved } = pass.replica
  if (closing?.drains === true) return
  if (phase === 'forming' || phase === 'asleep' || phase === 'stopping' || end !== undefined) return wake(pass)
  const isClosed = phase === 'up' && saved.role !== 'warm' && !isOpen && closing === undefined
  if (isClosed) hurry(pass)
  else reopen(pass)
}

/** Replicas that were awake when their nodes stopped wait for their turns. This moves those of one database ahead, for a while. */
export const hurry = (pass: ReconcileContext): void => {
  for (const { peerId } of pass.others)
    if (pass.stateOf(peerId)?.waits) pass.send(peerId, { type: 'DATABASE_WAKEUP_REQUEST', ...keyOf(pass.replica) })
  wishFor(pass, pass.saved.run)
}

/** Another node wakes the database. */
export const onWakeRequest = (
  pass: ReconcileContext,
  from: string,
  { run }: NodeMessageOf<'DATABASE_WAKEUP_REQUEST'>,
): void => {
  const { replica, saved, record, context } = pass
  const isAsleep = replica.phase === 'asleep'
  if (isAsleep && run > saved.run && replica.wish === undefined) pass.log('info', 'Received wakeup request')
  // The sender asks for a run that is over. Our record brings it up to date.
  if (isAsleep && run < saved.run && record !== undefined) context.sendRecords(from, [record])
  wishFor(pass, run)
}

/** A read through Raft has worked, or a newcomer's rqlited is up. */
export const onReady = (pass: ReconcileContext, recovery?: number): void => {
  const { replica, nowMs, saved } = pass
  if (recovery !== undefined && recovery !== (saved.recovery ?? 0)) pass.save({ recovery })
  if (replica.phase !== 'up') return
  pass.become({ process: 'ready', processSinceMs: nowMs, actAtMs: NEVER })
  if (saved.role === 'warm') return
  pass.become({ failures: 0, hasMoved: false, takesName: false, wakingSinceMs: undefined, checkAtMs: nowMs })
  // Only a poll publishes a recovery. With a short `hibernation_timeout`, each run would end before a delayed one.
  pass.watch({ pollAtMs: replica.wakingSinceMs === undefined || pass.isAhead ? 0 : nowMs + FIRST_POLL_MS })
  pass.report({ status: 'active' })
  if (pass.integrity.wokeUnverified) wantComparison(pass)
  if (replica.wakingSinceMs !== undefined)
    pass.log('info', 'Database woke up successfully', {
      run: saved.run,
      duration_ms: Math.round(nowMs - replica.wakingSinceMs),
    })
  if (replica.closing !== undefined) return
  pass.become({ isOpen: true })
  pass.emit({ type: 'openGate', name: saved.name, woke: true })
}

/**
 * Wakes this replica if another replica is active or starting in a later run. Until a majority is, it waits for its turn asleep,
 * so its file can still be read.
 */
export const followAwake = (pass: ReconcileContext): boolean => {
  const { phase, wish } = pass.replica
  const awake = pass.states.filter(({ status }) => status === 'active' || status === 'starting')
  const run = Math.max(0, ...awake.map(runOf))
  if (phase !== 'asleep') return wakeFor(pass, run)
  if (pass.isAhead) {
    if (wish === undefined) wake(pass)
  } else if (awake.filter((state) => runOf(state) === run).length >= pass.majority) return wakeFor(pass, run)
  else if (run > (wish?.run ?? 0)) wishFor(pass, run)
  return pass.replica.wish !== wish
}

/** Repeats the wake request to replicas that still sleep, in case it was lost. */
export const wakeSleepers = (pass: ReconcileContext): boolean => {
  const { replica, saved, nowMs, context } = pass
  const asleep = pass.others.filter(({ peerId }) => {
    const state = pass.stateOf(peerId)
    return state?.status === 'stopped' && runOf(state) < saved.run && context.isLive(peerId)
  })
  if (replica.phase !== 'up' || asleep.length === 0 || !pass.isDue(replica.wakeAgainAtMs)) return false
  for (const { peerId } of asleep) pass.send(peerId, { type: 'DATABASE_WAKEUP_REQUEST', ...keyOf(replica) })
  pass.become({ wakeAgainAtMs: nowMs + WAKE_AGAIN_MS })
  return true
}

/**
 * Opens the gate once a majority of the replicas is known to run. A leader that kept running while the others stopped would
 * otherwise accept a write that it cannot commit, and the outcome would be unknown.
 */
export const openWithMajority = (pass: ReconcileContext): boolean => {
  const { replica, saved } = pass
  const { phase, isOpen, closing, process } = replica
  if (phase !== 'up' || isOpen || closing !== undefined || pass.record === undefined) return false
  const isReady = process === 'ready'
  if (pass.activeOthers + (isReady ? 1 : 0) < pass.majority) return false
  pass.become({ isOpen: true })
  pass.emit({ type: 'openGate', name: saved.name, woke: !isReady })
  return true
}

/** Closes the gate again if the majority stops while this replica waits for its turn. Only a query that waits there speeds the turn up. */
export const closeWithoutMajority = (pass: ReconcileContext): boolean => {
  const { replica, saved } = pass
  const { phase, isOpen, failures, wakingSinceMs } = replica
  const waits = phase === 'up' && !isAdmitted(replica) && failures === 0 && wakingSinceMs !== undefined
  if (!waits || !isOpen || pass.record === undefined || pass.isServedWithout) return false
  pass.become({ isOpen: false })
  pass.emit({ type: 'closeGate', name: saved.name })
  return true
}
