import type { NodeMessageOf } from '@dbcluster/protocol'
import { keyOf, NEVER, NEW_RUN, runOf } from './replica.js'
import type { Turn } from './turn.js'

/** A replica that still sleeps gets another request to wake after this time. */
const CALL_AGAIN_MS = 500
/** Its members are as they were when it fell asleep. To look at them takes time that others need who wake with it. */
const FIRST_LOOK_MS = 2_000

/** It is to come up, with the state and at the address that it has. A majority that comes up is enough, and the rest follows. */
export const comeUp = (turn: Turn): void => {
  const { nowMs, replica } = turn
  turn.become({ phase: 'up', process: 'down', actAtMs: 0, failures: 0, comesSinceMs: nowMs, isOpen: false })
  turn.become({ hasSlept: replica.phase === 'asleep', callAtMs: nowMs + CALL_AGAIN_MS })
  turn.tell({ status: 'starting' })
}

/**
 * Its database is awake in this run, or a query wants it to be: so is this replica, without a restart where it still runs.
 * @returns whether that is news
 */
export const wakeFor = (turn: Turn, run: number): boolean => {
  const { phase, process, actAtMs, saved } = turn.replica
  const isHere = phase === 'up' || phase === 'stopping' || phase === 'asleep'
  if (!isHere || run <= saved.run || saved.role === 'warm') return false
  turn.save({ run, asleep: false })
  if (phase === 'asleep') comeUp(turn)
  else if (phase === 'up' || actAtMs !== NEVER) {
    if (phase === 'stopping') turn.become({ phase: 'up', actAtMs: process === 'down' ? turn.nowMs : NEVER })
    turn.become(NEW_RUN)
    turn.tell({ status: process === 'ready' ? 'active' : 'starting' })
  }
  // Else its process is about to end. It comes up after that.
  return true
}

/** Wakes its database everywhere, in a run that nobody has slept in yet. */
export const wake = (turn: Turn): void => {
  const { replica, saved } = turn
  const stopped = turn.states.filter(({ status }) => status === 'stopped')
  const run = Math.max(1 + Math.max(saved.run, ...stopped.map(runOf)), ...turn.states.map(runOf))
  turn.log('debug', 'Waking a database', { run, from: replica.phase })
  turn.sendOthers({ type: 'DATABASE_WAKEUP_REQUEST', ...keyOf(replica), run })
  wakeFor(turn, run)
}

/** Queries pass again, in the same run. */
export const reopen = (turn: Turn): void => {
  turn.become({ closing: undefined, end: undefined, isOpen: true })
  turn.do({ type: 'openGate', name: turn.saved.name, woke: false })
}

/** A query waits at its gate. */
export const onQueryHeld = (turn: Turn): void => {
  const { phase, closing, end, isOpen, saved } = turn.replica
  if (phase === 'asleep' || phase === 'stopping' || end !== undefined) return wake(turn)
  const isClosed = phase === 'up' && saved.role !== 'warm' && !isOpen && closing === undefined
  if (!isClosed) reopen(turn)
}

/** Another node wakes the database. */
export const onWakeRequest = (turn: Turn, from: string, { run }: NodeMessageOf<'DATABASE_WAKEUP_REQUEST'>): void => {
  const { replica, saved, record, context } = turn
  const isAsleep = replica.phase === 'asleep'
  if (isAsleep && run > saved.run) turn.log('info', 'Received wakeup request')
  // The sender asks for a run that is over. Our record brings it up to date.
  if (isAsleep && run < saved.run && record !== undefined) context.sendRecords(from, [record])
  wakeFor(turn, run)
}

/** A read through Raft has worked, or a newcomer's rqlited is up. */
export const onReady = (turn: Turn, recovery?: number): void => {
  const { replica, nowMs, saved } = turn
  if (recovery !== undefined && recovery !== (saved.recovery ?? 0)) turn.save({ recovery })
  if (replica.phase !== 'up') return
  turn.become({ process: 'ready', processSinceMs: nowMs, actAtMs: NEVER })
  if (saved.role === 'warm') return
  turn.become({ failures: 0, hasMoved: false, takesName: false, comesSinceMs: undefined, checkAtMs: nowMs })
  turn.watch({ lookAtMs: replica.comesSinceMs === undefined ? 0 : nowMs + FIRST_LOOK_MS })
  turn.tell({ status: 'active' })
  if (replica.comesSinceMs !== undefined)
    turn.log('info', 'Database woke up successfully', {
      run: saved.run,
      duration_ms: Math.round(nowMs - replica.comesSinceMs),
    })
  if (replica.closing !== undefined) return
  turn.become({ isOpen: true })
  turn.do({ type: 'openGate', name: saved.name, woke: true })
}

/** This replica follows another one that is awake, or starts, in a later run. */
export const followAwake = (turn: Turn): boolean => {
  const awake = turn.states.filter(({ status }) => status === 'active' || status === 'starting')
  if (!turn.isAhead || turn.replica.phase !== 'asleep') return wakeFor(turn, Math.max(0, ...awake.map(runOf)))
  wake(turn)
  return true
}

/** Replicas that still sleep are called again: a request may have been lost. */
export const callSleepers = (turn: Turn): boolean => {
  const { replica, saved, nowMs, context } = turn
  const asleep = turn.others.filter(({ peerId }) => {
    const state = turn.stateOf(peerId)
    return state?.status === 'stopped' && runOf(state) < saved.run && context.isLive(peerId)
  })
  if (replica.phase !== 'up' || asleep.length === 0 || !turn.isDue(replica.callAtMs)) return false
  for (const { peerId } of asleep) turn.send(peerId, { type: 'DATABASE_WAKEUP_REQUEST', ...keyOf(replica) })
  turn.become({ callAtMs: nowMs + CALL_AGAIN_MS })
  return true
}

/**
 * Queries pass when a majority runs for certain. One that went on while the others stopped may be alone: as leader it would take
 * a write, find no majority, and leave its caller without an outcome.
 */
export const openWithMajority = (turn: Turn): boolean => {
  const { replica, saved } = turn
  const { phase, isOpen, closing, process } = replica
  if (phase !== 'up' || isOpen || closing !== undefined || turn.record === undefined) return false
  const isReady = process === 'ready'
  if (turn.activeOthers + (isReady ? 1 : 0) < turn.majority) return false
  turn.become({ isOpen: true })
  turn.do({ type: 'openGate', name: saved.name, woke: !isReady })
  return true
}
