import { type NodeMessageOf, type StopRecord, UNSURE_OF_SLEEP } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import type { Hosting, ReconcileContext } from './reconcile-context.js'
import { keyOf } from './replica.js'

/*
 * The rules of the proof that the file of a sleeping replica has every acknowledged write. The proof: a majority of the voters sleeps,
 * including this replica, and none of them has a longer log. This replica would therefore win an election, so its log has every
 * committed entry (section 5.4.1 of the Raft paper). A wake also needs a majority, so at least one of these voters would report
 * it. `SleepProver` gathers the votes, and needs no step of the core.
 */

/** Where the sleeping replica of another node has stopped. With a `run`, the voter must have ended that run too. */
export type SleepQuestion = Omit<StopRecord, 'voters' | 'checksum'> & { readonly name: string }

/** The stop record of the local replica, if it may begin a proof or vote in one. */
export const certainStop = (pass: ReconcileContext | undefined): StopRecord | undefined =>
  pass === undefined || isUnsure(pass) ? undefined : pass.stopped

/**
 * Answers whether the local replica sleeps, and its log is not ahead of the sender's.
 * @returns the Raft id of the local replica; `UNSURE_OF_SLEEP` if the sender should ask again; undefined if it does not vote
 */
export const voteOnSleep = (
  pass: ReconcileContext | undefined,
  from: string,
  { clusterId, run, lastTerm, lastIndex }: SleepQuestion,
): string | undefined => {
  if (pass === undefined || pass.replica.phase === 'removing' || pass.replica.phase === 'lost') return undefined
  const own = certainStop(pass)
  if (own === undefined && isUnsure(pass)) return UNSURE_OF_SLEEP
  if (own?.clusterId !== clusterId || own.run < run) return undefined
  // A voter that a copy has replaced gets no vote. It has the same log, but counts its majority among the old voters.
  if (!own.voters.some(({ id }) => peerOfRaftId(id) === from)) return undefined
  return (own.lastTerm - lastTerm || own.lastIndex - lastIndex) <= 0 ? pass.saved.assignment.raftId : undefined
}

/** Answers a node of release 0.6.0, which asks for each read on its own. It repeats a question that gets no answer. */
export const onSleepAsked = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_SLEEP_ASK'>,
): void => {
  const [{ question }, { raftId }] = [message, pass.saved.assignment]
  const answer = voteOnSleep(pass, from, { ...message, run: 0 })
  if (answer === UNSURE_OF_SLEEP) return
  pass.send(from, { type: 'DATABASE_SLEEP_TOLD', ...keyOf(pass.replica), question, raftId, vote: answer === raftId })
}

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

/**
 * Whether the answer must wait: the replica is forming, stopping or held for a copy, or this node has not compared its metadata yet, or has
 * an old disk. This withholds every vote, also that of a node in its own proof.
 */
const isUnsure = ({ replica: { phase, saved }, hosting, context }: ReconcileContext): boolean =>
  context.disk === 'old' ||
  saved.copy !== undefined ||
  phase === 'forming' ||
  phase === 'stopping' ||
  (phase === 'asleep' && !hosting.sync.synced)
