import type { NodeMessageOf } from '@dbcluster/protocol'
import type { HostAnswer, RaftSeen } from '../host-questions.js'
import { tooLargeToSleep } from './large.js'
import type { ReconcileContext } from './reconcile-context.js'
import { idleAfterRepair, staysAwakeFor } from './repair-wake.js'
import { isAdmitted, keyOf, NEVER, NEW_RUN, type RunEnd, runOf } from './replica.js'
import { reopen, wake } from './waking.js'

/** Interval between the idle reports of a replica. */
const IDLE_AGAIN_MS = 5_000
/** How long an idle report is valid. */
const IDLE_HOLDS_MS = 12_000
/** The shortest pause between two checks whether a database is idle. */
const CHECK_AT_LEAST_MS = 50
/** The pause of an idle database while too many others are falling asleep. */
const STOP_AGAIN_MS = 500
/** How long the leader waits for the other replicas to stop. */
const LEADER_WAIT_MS = 1_500
/** During a drain, the interval between checks whether the running queries have ended. */
const DRAIN_POLL_MS = 25

/*
 * How a database falls asleep. Its replicas report that they are idle. The leader's node closes its gate. If no query is in progress, it
 * announces the end of the run, and all replicas stop. A node that has a query by then, or knows a later leader, begins the next run instead.
 * The highest run wins.
 */

/** Used when a run has ended, but this node has no announcement of where the leader's log ended. */
export const UNKNOWN_END: RunEnd = { lastIndex: 0, lastTerm: Number.MAX_SAFE_INTEGER }

/** Polls the gate for idleness. */
export const checkIdle = (pass: ReconcileContext): boolean => {
  const { replica, nowMs } = pass
  // A replica that waits for its turn or for ports does not keep the others awake.
  const lacksRoom = !isAdmitted(replica) || replica.ports === 'released'
  const waits = replica.phase === 'up' && lacksRoom && replica.failures === 0 && pass.isServedWithout
  if (!mayClose(pass) && !waits) return false
  const { hibernationTimeoutMs } = pass
  const hasChanged = hibernationTimeoutMs !== (replica.checkedForMs ?? hibernationTimeoutMs)
  if (hibernationTimeoutMs === 0 || !(hasChanged || pass.isDue(replica.checkAtMs))) return false
  pass.become({ checkAtMs: nowMs + IDLE_AGAIN_MS, checkedForMs: hibernationTimeoutMs })
  pass.emit({ type: 'checkIdle', ...keyOf(replica) })
  return true
}

export const onIdleChecked = (pass: ReconcileContext, { answer }: HostAnswer<'checkIdle'>): void => {
  const { replica, nowMs, hibernationTimeoutMs } = pass
  if (replica.phase !== 'up' || answer === undefined) return
  const { inFlight, idleMs } = answer
  if (inFlight > 0 || idleMs < hibernationTimeoutMs) {
    const leftMs = hibernationTimeoutMs - (inFlight > 0 ? 0 : idleMs)
    return pass.become({ isIdle: false, checkAtMs: nowMs + Math.max(CHECK_AT_LEAST_MS, leftMs) })
  }
  if ((staysAwakeFor(pass.hosting, replica) ?? tooLargeToSleep(pass.context, replica)) !== undefined)
    return pass.become({ isIdle: false })
  if (!replica.isIdle) pass.log('info', 'Database is idle', { idle_time: `${Math.round(idleMs / 1_000)}s` })
  pass.become({ isIdle: true })
  const message = { type: 'DATABASE_IDLE_NOTIFICATION', ...keyOf(replica), idleMs: Math.round(idleMs) } as const
  for (const { peerId } of pass.placed) pass.send(peerId, message)
}

/** A node reports that its replica is idle, or that its user wants the database asleep. */
export const onIdle = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_IDLE_NOTIFICATION'>,
): void => {
  const { replica, saved, nowMs } = pass
  // The report counts even while this replica is still starting, because it is repeated only every few seconds.
  if (message.run !== saved.run) return
  if (message.demand !== true)
    return pass.become({ idleReportedMs: new Map([...replica.idleReportedMs, [from, nowMs]]) })
  if (mayClose(pass)) close(pass, 0, from)
}

/** The leader's node checks whether the run may end. All nodes that are not dead must have reported idle recently, and be a majority. */
export const closeWhenIdle = (pass: ReconcileContext): boolean => {
  const { replica, nowMs } = pass
  if (!mayClose(pass) || replica.idleReportedMs.size === 0 || pass.hibernationTimeoutMs === 0) return false
  const { health } = pass.hosting
  const living = pass.placed.filter(({ peerId }) => !health.isDead(peerId))
  const isIdle = ({ peerId }: { readonly peerId: string }): boolean =>
    nowMs - (replica.idleReportedMs.get(peerId) ?? Number.NEGATIVE_INFINITY) < IDLE_HOLDS_MS
  if (living.length < pass.majority || !living.every(isIdle)) return false
  // The gate is still open, so no query waits while other databases stop first.
  if (!pass.hosting.places.mayStop) return pass.isDue(nowMs + STOP_AGAIN_MS)
  close(pass, pass.hibernationTimeoutMs)
  return true
}

/** A database that woke for a repair sleeps again as soon as that is done, unless it is in use. */
export const closeAfterRepair = (pass: ReconcileContext): boolean => {
  const idleForMs = mayClose(pass) ? idleAfterRepair(pass) : undefined
  if (idleForMs !== undefined) close(pass, idleForMs)
  return idleForMs !== undefined
}

/** The host has closed the gate, or found queries in progress. */
export const onQueriesHeld = (pass: ReconcileContext, { question, answer }: HostAnswer<'holdQueries'>): void => {
  const { closing, end, phase } = pass.replica
  // A query or a later run came meanwhile, and its handler has opened the gate again.
  if (phase !== 'up' || closing?.attempt !== question.attempt) return
  if (answer === 'busy' && closing.drains && pass.nowMs < pass.replica.drainUntilMs)
    return pass.become({ closing: { ...closing, againAtMs: pass.nowMs + DRAIN_POLL_MS } })
  const raft = answer === 'busy' ? undefined : answer
  if (end !== undefined) {
    const hasLaterLeader = raft !== undefined && raft.lastLogTerm > end.lastTerm
    return answer !== 'busy' && !hasLaterLeader ? endRun(pass, end, 0) : wake(pass)
  }
  const refusal = answer === 'busy' ? 'queries are in progress' : obstacle(pass, raft)
  if (raft !== undefined && refusal === undefined) {
    const { lastLogIndex: lastIndex, lastLogTerm: lastTerm } = raft
    pass.sendOthers({ type: 'DATABASE_SHUTDOWN_COORDINATED', ...keyOf(pass.replica), lastIndex, lastTerm })
    return endRun(pass, { lastIndex, lastTerm }, LEADER_WAIT_MS)
  }
  reopen(pass)
  if (raft?.isLeader === false || refusal === undefined) return
  pass.become({ refusal })
  if (closing.askedBy !== undefined)
    pass.send(closing.askedBy, { type: 'DATABASE_STAYS_AWAKE', ...keyOf(pass.replica), reason: refusal })
}

/** During a drain, checks again whether the running queries have ended. */
export const drain = (pass: ReconcileContext): boolean => {
  const { phase, closing } = pass.replica
  if (phase !== 'up' || closing === undefined || !pass.isDue(closing.againAtMs)) return false
  pass.become({ closing: { ...closing, againAtMs: NEVER } })
  pass.emit({ type: 'holdQueries', ...keyOf(pass.replica), attempt: closing.attempt, idleForMs: 0, drains: true })
  return true
}

/** The leader's node announces the end of a run. */
export const onEnd = (
  pass: ReconcileContext,
  _from: string,
  message: NodeMessageOf<'DATABASE_SHUTDOWN_COORDINATED'>,
): void => {
  const { run, lastIndex, lastTerm } = message
  if (pass.saved.run > run || pass.replica.phase !== 'up' || pass.saved.role === 'warm') return
  if (run > pass.saved.run) pass.save({ run })
  follow(pass, { lastIndex, lastTerm })
}

/** Puts this replica to sleep if another replica has stopped in the same run or a later one. */
export const followStopped = (pass: ReconcileContext): boolean => {
  const { replica, saved } = pass
  if (replica.phase !== 'up' || replica.end !== undefined || saved.role === 'warm') return false
  if (!pass.states.some((state) => state.status === 'stopped' && runOf(state) >= saved.run)) return false
  follow(pass, UNKNOWN_END)
  return true
}

/** Stops rqlited at the end of a run. The leader first waits up to `LEADER_WAIT_MS` for the other replicas. */
export const stop = (pass: ReconcileContext): boolean => {
  const { phase, end, actAtMs } = pass.replica
  if (phase !== 'stopping' || end === undefined || actAtMs === NEVER) return false
  if (!pass.haveOthersStopped && !pass.isDue(actAtMs)) return false
  pass.become({ actAtMs: NEVER })
  pass.emit({ type: 'sleepReplica', ...keyOf(pass.replica), lastIndex: end.lastIndex })
  return true
}

/** Handles the end of the replica's process. The stop record is missing if the replica did not stop cleanly at the requested index. */
export const onSlept = (
  pass: ReconcileContext,
  { question, answer: record, error }: HostAnswer<'sleepReplica'>,
): void => {
  const { run } = question
  if (error !== undefined) pass.log('error', 'A replica could not be put to sleep', { error: error.message })
  if (pass.replica.phase !== 'stopping') return
  pass.log('info', 'Database hibernated successfully', { run, recorded: record?.run === run })
  pass.become({ phase: 'asleep', process: 'down', processSinceMs: pass.nowMs, hasPlace: false, ...NEW_RUN })
  const isRecorded = record?.run === run
  pass.become({ catchUpTries: isRecorded ? undefined : (pass.replica.catchUpTries ?? 0) })
  pass.save({ asleep: true, ...(isRecorded ? { stopped: record } : {}) })
  pass.report({ status: 'stopped' })
}

/** Whether the node may now close the replica's gate to end the run. */
export const mayClose = ({ replica: { phase, process, closing, saved } }: ReconcileContext): boolean =>
  phase === 'up' && process === 'ready' && closing === undefined && saved.role !== 'warm'

/** Closes the gate, to see whether the run may end. */
export const close = (pass: ReconcileContext, idleForMs: number, askedBy?: string): void => {
  const attempt = pass.freshNumber()
  const drains = pass.nowMs < pass.replica.drainUntilMs
  const closing = { attempt, askedBy, drains, againAtMs: drains ? 0 : NEVER }
  pass.become({ isOpen: false, closing, idleReportedMs: new Map() })
  if (drains) pass.emit({ type: 'closeGate', name: pass.saved.name })
  else pass.emit({ type: 'holdQueries', ...keyOf(pass.replica), attempt, idleForMs })
}

/** The run has ended on other nodes. It ends here too, unless a query is in progress. */
export const follow = (pass: ReconcileContext, end: RunEnd): void => {
  if (pass.replica.closing === undefined) close(pass, 0)
  pass.become({ end })
}

const endRun = (pass: ReconcileContext, end: RunEnd, waitMs: number): void => {
  const drainUntilMs = pass.replica.closing?.drains === true ? NEVER : 0
  pass.become({ phase: 'stopping', closing: undefined, end, actAtMs: pass.nowMs + waitMs, drainUntilMs })
}

/** Why the run does not end, although no query is in progress here. */
const obstacle = (pass: ReconcileContext, raft: RaftSeen | undefined): string | undefined => {
  if (raft === undefined) return 'its rqlited does not answer'
  if (!raft.isLeader) return 'another node leads'
  if (raft.commitIndex !== raft.lastLogIndex) return 'a write is not committed yet'
  const placed = pass.placed.map(({ raftId }) => raftId)
  const voters = raft.voters.map(({ id }) => id)
  return voters.sort().join() === placed.sort().join() ? undefined : 'its membership is changing'
}
