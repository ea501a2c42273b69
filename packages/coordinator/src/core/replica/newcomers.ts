import type { DeclineReason, NodeMessageOf } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import { majorsOf, standingsOf } from '../database/repair/repair-facts.js'
import type { MessageHandler } from '../handlers.js'
import { leave, remove } from './leaving.js'
import { newReplica, vacant } from './replica.js'
import type { Turn } from './turn.js'

/*
 * This node as a host of newcomers. It offers room, starts rqlited as a member of nothing, and lets it join when the leader's node says so.
 */

/**
 * After this time a try to join is over for certain: the leader gives a change of members up after 10 s, and what was said of Raft's
 * configuration before that has arrived.
 */
const OVER_MS = 20_000
/** No try takes so long, in whatever profile: what has not said by then how it ended is not trying. */
const LONGEST_MS = 180_000

/** How long a newcomer waits for the word to join: longer than its start and room may take. */
const WAIT_MS = 90_000

export const onNeeded: MessageHandler<'NODE_REPLACEMENT_NEEDED'> = (context, from, message) => {
  context.merge([message.record])
  const { name, clusterId, repairId } = message
  const answer = (room: Partial<NodeMessageOf<'NODE_REPLACEMENT_OFFER'>>): void =>
    context.send(from, { type: 'NODE_REPLACEMENT_OFFER', name, clusterId, repairId, ...room })
  const declined = declines(context, name, clusterId)
  if (declined !== undefined) return answer({ declined })
  context.parts.leases.begin({ from, name, answer })
}

/** The leader's node repeats this until there is a place for the replica, until it runs, and until it has joined. */
export const onConfirm: MessageHandler<'NODE_REPLACEMENT_CONFIRM'> = (context, from, message) => {
  const { name, clusterId, repairId, assignment, joins } = message
  const { replicas, leases } = context.parts
  const before = replicas.get(name)
  if (before?.phase === 'removing') return
  if (before?.saved.assignment.raftId === assignment.raftId) return replicas.turn(name, (turn) => joins && join(turn))
  const record = context.usable(name)
  if (!leases.has(assignment.raftId) || record?.decree.clusterId !== clusterId || !isFree(context, name)) {
    leases.release(assignment.raftId)
    return context.send(from, { type: 'NODE_REPLACEMENT_OFFER', name, clusterId, repairId, declined: 'busy' })
  }
  if (before !== undefined) return replicas.turn(name, (turn) => remove(turn, 'it is replaced by a new one'))
  leases.take(name, assignment)
  const newcomer = newReplica({ ...vacant(record, assignment), role: 'warm' })
  replicas.begin(newcomer, (turn) => turn.tell({ status: 'starting' }))
}

/** Nobody waits for a newcomer, or it was not chosen. */
export const onCancel: MessageHandler<'NODE_REPLACEMENT_CANCEL'> = (context, _from, { name, raftId }) => {
  const { replicas, leases } = context.parts
  leases.release(raftId)
  if (replicas.get(name)?.saved.assignment.raftId === raftId) replicas.turn(name, discard)
}

const declines = (context: CoreContext, name: string, clusterId: string): DeclineReason | undefined => {
  const { replicas, voting, leases } = context.parts
  const record = context.usable(name)
  if (record?.decree.clusterId !== clusterId || !isFree(context, name)) return 'busy'
  const { rqliteMajor } = context.config
  if (majorsOf(context, standingsOf(context, record)).some((major) => major !== rqliteMajor)) return 'rqlite_major'
  const offered = leases.all().filter(({ generation }) => generation === undefined)
  const waiting = replicas.all().filter(({ saved }) => saved.role === 'warm')
  const isBusy = offered.length + waiting.length >= context.config.replacementsAtOnce
  return voting.declines({ name, rqliteMajor }) ?? (isBusy ? 'busy' : undefined)
}

/** Whether a newcomer may have this name here: there is no replica of it, or it is of no use. */
const isFree = ({ parts }: CoreContext, name: string): boolean => {
  const { phase = 'removing' } = parts.replicas.get(name) ?? {}
  return phase === 'removing' || phase === 'lost'
}

/** Gives up a newcomer that nobody lets join. */
export const stopWaiting = (turn: Turn): boolean => {
  const { phase, process, processSinceMs, saved } = turn.replica
  if (saved.role !== 'warm' || phase !== 'up' || process === 'down') return false
  if (!turn.isDue(processSinceMs + WAIT_MS)) return false
  leave(turn, 'nobody let it join')
  return true
}

/** Lets a newcomer join; one that failed to join tries again. */
const join = (turn: Turn): void => {
  const { phase, process, saved } = turn.replica
  const isFailed = saved.role === 'joining' && process === 'down'
  if (phase !== 'up' || turn.record === undefined || !(saved.role === 'warm' || isFailed)) return
  turn.save({ role: 'joining' })
  turn.become({ process: 'down', actAtMs: 0, unwantedMs: undefined })
}

/** A newcomer is a member as soon as a placement holds it. */
export const becomeMember = (turn: Turn): boolean => {
  const { saved, record } = turn
  const placed = record?.placement?.replicas ?? []
  if (saved.role !== 'joining' || !placed.some(({ raftId }) => raftId === saved.assignment.raftId)) return false
  const { role: _, ...member } = saved
  turn.become({ saved: member, unwantedMs: undefined })
  return true
}

/**
 * The leader's node saw that it is no member. One that was told to join may get in right after that (I5), so it goes only once its try is
 * over for certain. The leader's node says it again with every look at Raft.
 */
const discard = (turn: Turn): void => {
  const { replica, saved, nowMs } = turn
  if (saved.role === undefined || replica.phase === 'removing') return
  const unwantedMs = replica.unwantedMs ?? nowMs
  const hasTried = replica.process !== 'starting' && nowMs >= replica.processSinceMs + OVER_MS
  const isOver = hasTried || nowMs >= unwantedMs + LONGEST_MS
  if (saved.role === 'joining' && !isOver) return turn.become({ unwantedMs })
  // If it is a voter all the same, the leader's node learns from this that it is dead.
  leave(turn, 'its replacement was cancelled')
}
