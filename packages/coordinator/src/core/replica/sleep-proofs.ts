import { type NodeMessageOf, type StopRecord, UNSURE_OF_SLEEP } from '@dbcluster/protocol'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import type { ReconcileContext } from './reconcile-context.js'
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
