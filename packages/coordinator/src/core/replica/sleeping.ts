import type { NodeMessageOf } from '@dbcluster/protocol'
import { staysAwakeFor } from '../database/repair/repair-sleepers.js'
import type { HostAnswer, RaftSeen } from '../host-questions.js'
import { keyOf, NEVER, NEW_RUN, type RunEnd, runOf } from './replica.js'
import type { Turn } from './turn.js'
import { comeUp, reopen, wake } from './waking.js'

/** A replica that is idle says so again this often, until everybody sleeps. */
const IDLE_AGAIN_MS = 5_000
/** What a node said of its replica's idleness holds for so long. */
const IDLE_HOLDS_MS = 12_000
/** The shortest pause between two looks at whether a database is idle. */
const CHECK_AT_LEAST_MS = 50
/** The leader waits so long for the others to stop. */
const LEADER_WAIT_MS = 1_500

/*
 * How a database falls asleep. Its replicas report that they are idle. The leader's node closes its gate. If no query is in progress, it
 * announces the end of the run, and all replicas stop. A node that has a query by then, or knows a later leader, begins the next run instead.
 * The highest run wins.
 */

/** Others sleep in our run, and nobody said where the log ended. */
const SOMEWHERE: RunEnd = { lastIndex: 0, lastTerm: Number.MAX_SAFE_INTEGER }

/** Its gate is looked at from time to time, to see whether it is idle. */
export const checkIdle = (turn: Turn): boolean => {
  const { replica, nowMs, context } = turn
  if (!mayClose(turn) || context.config.hibernationTimeoutMs === 0 || !turn.isDue(replica.checkAtMs)) return false
  turn.become({ checkAtMs: nowMs + IDLE_AGAIN_MS })
  turn.do({ type: 'checkIdle', ...keyOf(replica) })
  return true
}

export const onIdleChecked = (turn: Turn, { answer }: HostAnswer<'checkIdle'>): void => {
  const { replica, nowMs, context } = turn
  if (replica.phase !== 'up' || answer === undefined) return
  const { inFlight, idleMs } = answer
  const { hibernationTimeoutMs } = context.config
  if (inFlight > 0 || idleMs < hibernationTimeoutMs) {
    const leftMs = hibernationTimeoutMs - (inFlight > 0 ? 0 : idleMs)
    return turn.become({ isIdle: false, checkAtMs: nowMs + Math.max(CHECK_AT_LEAST_MS, leftMs) })
  }
  if (staysAwakeFor(context, replica) !== undefined) return turn.become({ isIdle: false })
  if (!replica.isIdle) turn.log('info', 'Database is idle', { idle_time: `${Math.round(idleMs / 1_000)}s` })
  turn.become({ isIdle: true })
  const message = { type: 'DATABASE_IDLE_NOTIFICATION', ...keyOf(replica), idleMs: Math.round(idleMs) } as const
  for (const { peerId } of turn.placed) turn.send(peerId, message)
}

/** A node says that its replica is idle, or that its user wants the database asleep. */
export const onIdle = (turn: Turn, from: string, message: NodeMessageOf<'DATABASE_IDLE_NOTIFICATION'>): void => {
  const { replica, saved, nowMs } = turn
  // Also of the run in which our own replica still comes up: the others say it only every few seconds.
  if (message.run !== saved.run) return
  if (message.demand !== true) return turn.become({ idleSaidMs: new Map([...replica.idleSaidMs, [from, nowMs]]) })
  if (mayClose(turn)) close(turn, 0, from)
}

/** The leader's node checks whether the run may end. All nodes that are not dead must have reported idle recently, and be a majority. */
export const closeWhenIdle = (turn: Turn): boolean => {
  const { replica, nowMs } = turn
  if (!mayClose(turn) || replica.idleSaidMs.size === 0) return false
  const { health } = turn.context.parts
  const living = turn.placed.filter(({ peerId }) => !health.isDead(peerId))
  const isIdle = ({ peerId }: { readonly peerId: string }): boolean =>
    nowMs - (replica.idleSaidMs.get(peerId) ?? Number.NEGATIVE_INFINITY) < IDLE_HOLDS_MS
  if (living.length < turn.majority || !living.every(isIdle)) return false
  close(turn, turn.context.config.hibernationTimeoutMs)
  return true
}

/** The gate is closed, and whatever was under way behind it is done; or it still is. */
export const onQueriesHeld = (turn: Turn, { question, answer }: HostAnswer<'holdQueries'>): void => {
  const { closing, end, phase } = turn.replica
  // A query or a later run came meanwhile, and its handler has opened the gate again.
  if (phase !== 'up' || closing?.attempt !== question.attempt) return
  const raft = answer === 'busy' ? undefined : answer
  if (end !== undefined) {
    const hasLaterLeader = raft !== undefined && raft.lastLogTerm > end.lastTerm
    return answer !== 'busy' && !hasLaterLeader ? endRun(turn, end, 0) : wake(turn)
  }
  const refusal = answer === 'busy' ? 'queries are under way' : obstacle(turn, raft)
  if (raft !== undefined && refusal === undefined) {
    const { lastLogIndex: lastIndex, lastLogTerm: lastTerm } = raft
    turn.sendOthers({ type: 'DATABASE_SHUTDOWN_COORDINATED', ...keyOf(turn.replica), lastIndex, lastTerm })
    return endRun(turn, { lastIndex, lastTerm }, LEADER_WAIT_MS)
  }
  reopen(turn)
  if (raft?.isLeader === false || refusal === undefined) return
  turn.become({ refusal })
  if (closing.askedBy !== undefined)
    turn.send(closing.askedBy, { type: 'DATABASE_STAYS_AWAKE', ...keyOf(turn.replica), reason: refusal })
}

/** The node of the leader says that a run is over. */
export const onEnd = (turn: Turn, _from: string, message: NodeMessageOf<'DATABASE_SHUTDOWN_COORDINATED'>): void => {
  const { run, lastIndex, lastTerm } = message
  if (turn.saved.run > run || turn.replica.phase !== 'up' || turn.saved.role === 'warm') return
  if (run > turn.saved.run) turn.save({ run })
  follow(turn, { lastIndex, lastTerm })
}

/** Others sleep in our run: so shall we. */
export const followStopped = (turn: Turn): boolean => {
  const { replica, saved } = turn
  if (replica.phase !== 'up' || replica.end !== undefined || saved.role === 'warm') return false
  if (!turn.states.some((state) => state.status === 'stopped' && runOf(state) >= saved.run)) return false
  follow(turn, SOMEWHERE)
  return true
}

/** The leader stops when all others have, or after a while. */
export const stop = (turn: Turn): boolean => {
  const { phase, end, actAtMs } = turn.replica
  if (phase !== 'stopping' || end === undefined || actAtMs === NEVER) return false
  if (!turn.haveOthersStopped && !turn.isDue(actAtMs)) return false
  turn.become({ actAtMs: NEVER })
  turn.do({ type: 'sleepReplica', ...keyOf(turn.replica), lastIndex: end.lastIndex })
  return true
}

/** Its process is gone. Without a record it did not stop where it was to. */
export const onSlept = (turn: Turn, { question, answer: record, error }: HostAnswer<'sleepReplica'>): void => {
  const { run } = question
  if (error !== undefined) turn.log('error', 'A replica could not be put to sleep', { error: error.message })
  if (turn.replica.phase !== 'stopping') return
  turn.log('info', 'Database hibernated successfully', { run, recorded: record !== undefined })
  turn.become({ phase: 'asleep', process: 'down', processSinceMs: turn.nowMs, ...NEW_RUN })
  // The database woke meanwhile.
  if (turn.saved.run > run) return comeUp(turn)
  turn.save({ asleep: true, ...(record?.run === run ? { stopped: record } : {}) })
  turn.tell({ status: 'stopped' })
}

const mayClose = ({ replica: { phase, process, closing, saved } }: Turn): boolean =>
  phase === 'up' && process === 'ready' && closing === undefined && saved.role !== 'warm'

/** Closes the gate, to see whether the run may end. */
const close = (turn: Turn, idleForMs: number, askedBy?: string): void => {
  const attempt = turn.freshNumber()
  turn.become({ isOpen: false, closing: { attempt, askedBy }, idleSaidMs: new Map() })
  turn.do({ type: 'holdQueries', ...keyOf(turn.replica), attempt, idleForMs })
}

/** The run is over elsewhere: here too, unless something is under way. */
const follow = (turn: Turn, end: RunEnd): void => {
  if (turn.replica.closing === undefined) close(turn, 0)
  turn.become({ end })
}

const endRun = (turn: Turn, end: RunEnd, waitMs: number): void =>
  turn.become({ phase: 'stopping', closing: undefined, end, actAtMs: turn.nowMs + waitMs })

/** Why the run does not end, though nothing is under way here. */
const obstacle = (turn: Turn, raft: RaftSeen | undefined): string | undefined => {
  if (raft === undefined) return 'its rqlited does not answer'
  if (!raft.isLeader) return 'another node leads'
  if (raft.commitIndex !== raft.lastLogIndex) return 'a write is not committed yet'
  const placed = turn.placed.map(({ raftId }) => raftId)
  const voters = raft.voters.map(({ id }) => id)
  return voters.sort().join() === placed.sort().join() ? undefined : 'its membership is changing'
}
