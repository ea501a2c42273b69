import type { NodeMessageOf, StopRecord } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import type { Hosting, ReconcileContext } from './reconcile-context.js'
import { keyOf } from './replica.js'

/*
 * Proves that the file of a sleeping local replica has every acknowledged write. The proof: a majority of the voters sleeps,
 * including this replica, and none of them has a longer log. This replica would therefore win an election, so its log has every
 * committed entry (section 5.4.1 of the Raft paper). A wake also needs a majority, so at least one of these voters would report
 * it.
 */

/** Callers that may wait at once to read one database; each holds a request open already. */
const MAX_READERS = 2_000
/** The time limit of a proof. The leader may stop 1.5 s after the other replicas, and its node does not answer before that. */
const ANSWER_WITHIN_MS = 2_500
/** Silent nodes are asked again after this time, and later after half the time that has passed. They may be silent because they are busy. */
const ASK_AGAIN_MS = 100

/** The answer has no proof if the database is awake, or too few nodes answer. */
export const onProofAsked = (
  { context, replicas }: Pick<Hosting, 'context' | 'replicas'>,
  askId: string,
  { name }: CallerRequest<'proveAsleep'>,
): void => {
  const readers = replicas.get(name)?.readers
  if (readers === undefined || readers.length >= MAX_READERS)
    return context.answer(askId, { ok: true, proof: undefined })
  const reader = { askId, deadlineMs: context.nowMs + ANSWER_WITHIN_MS }
  replicas.update(name, (pass) => pass.become({ readers: [...readers, reader] }))
}

/**
 * Answers whether the local replica sleeps and its log is not ahead of the sender's. While this node is unsure, it does not
 * answer, and the sender repeats the question.
 */
export const onSleepAsked = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_SLEEP_ASK'>,
): void => {
  if (isUnsure(pass)) return
  const [{ question }, { raftId }] = [message, pass.saved.assignment]
  const vote = votesFor(pass.stopped, from, message)
  pass.send(from, { type: 'DATABASE_SLEEP_TOLD', ...keyOf(pass.replica), question, raftId, vote })
}

/** The stop record of the local replica, if it may begin a proof or vote in one. */
export const certainStop = (pass: ReconcileContext | undefined): StopRecord | undefined =>
  pass === undefined || isUnsure(pass) ? undefined : pass.stopped

/** Where the sleeping replica of another node has stopped. */
export type SleepQuestion = Omit<StopRecord, 'voters' | 'checksum'> & { readonly name: string }

/**
 * The vote for a node that proves many replicas at once. The local replica must also have ended the same run, so that any later
 * write needs a later run.
 * @returns the Raft id of the local replica; undefined if it does not vote
 */
export const voteOnSleep = (
  pass: ReconcileContext | undefined,
  from: string,
  question: SleepQuestion,
): string | undefined => {
  const own = certainStop(pass)
  const isBacked = own?.clusterId === question.clusterId && own.run >= question.run && votesFor(own, from, question)
  return isBacked ? pass?.saved.assignment.raftId : undefined
}

/** A voter that a copy has replaced gets no vote. It has the same log, but counts its majority among the old voters. */
const votesFor = (
  own: StopRecord | undefined,
  from: string,
  log: Pick<StopRecord, 'lastTerm' | 'lastIndex'>,
): boolean =>
  own?.voters.some(({ id }) => peerOfRaftId(id) === from) === true &&
  (own.lastTerm - log.lastTerm || own.lastIndex - log.lastIndex) <= 0

export const onSleepAnswered = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_SLEEP_TOLD'>,
): void => {
  const { question } = pass.replica
  if (question?.number !== message.question) return
  const isVoter = pass.stopped?.voters.some(({ id }) => id === message.raftId) === true
  pass.become({ question: { ...question, votes: new Map([...question.votes, [from, isVoter && message.vote]]) } })
}

/** Asks the nodes of the other replicas, and answers the readers. */
export const prove = (pass: ReconcileContext): boolean => {
  const { replica, nowMs } = pass
  const { readers } = replica
  const [first] = readers
  if (first === undefined) return false
  const isLeaving = replica.phase === 'removing' || replica.phase === 'lost'
  if (isLeaving || pass.isDue(first.deadlineMs)) return answer(pass, readers.length)
  if (isUnsure(pass)) return false
  const own = pass.stopped
  if (own === undefined) return answer(pass, readers.length)
  const question = replica.question ?? {
    number: pass.freshNumber(),
    readers: readers.length,
    votes: new Map<string, boolean>(),
    againMs: 0,
  }
  const { votes } = question
  const missing = Math.floor(own.voters.length / 2) - [...votes.values()].filter(Boolean).length
  if (missing <= 0) return answer(pass, question.readers, own)
  const silent = pass.others.filter(({ peerId }) => !votes.has(peerId))
  if (silent.filter(({ peerId }) => pass.context.isLive(peerId)).length < missing) return answer(pass, readers.length)
  if (!pass.isDue(question.againMs)) return false
  const { lastIndex, lastTerm } = own
  const ask = { type: 'DATABASE_SLEEP_ASK', ...keyOf(replica), question: question.number, lastIndex, lastTerm } as const
  for (const { peerId } of silent) pass.send(peerId, ask)
  const waitedMs = ANSWER_WITHIN_MS - (first.deadlineMs - nowMs)
  pass.become({ question: { ...question, againMs: nowMs + Math.max(ASK_AGAIN_MS, waitedMs / 2) } })
  return true
}

/** Answers the first readers. Readers that arrived after this question get the next one. */
const answer = (pass: ReconcileContext, count: number, proof?: StopRecord): true => {
  const { readers } = pass.replica
  for (const { askId } of readers.slice(0, count)) pass.emit({ type: 'answer', askId, result: { ok: true, proof } })
  pass.become({ readers: readers.slice(count), question: undefined })
  return true
}

/** Whether the answer must wait: the replica is forming, stopping or held for a copy, or this node has not compared its metadata yet, or has an old disk. */
const isUnsure = ({ replica: { phase, saved }, hosting, context }: ReconcileContext): boolean =>
  context.disk === 'old' ||
  saved.copy !== undefined ||
  phase === 'forming' ||
  phase === 'stopping' ||
  (phase === 'asleep' && !hosting.sync.synced)
