import { compareBallots, type NodeMessageOf } from '@dbcluster/protocol'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import type { PendingCopy } from '../events.js'
import type { HostAnswer } from '../host-questions.js'
import type { BallotStep } from '../replica/copy-steps.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'
import { close, onPropose } from './holding.js'

/*
 * The proposer of Paxos for one copy. Only the first ballot can bring up the outcome `replace`, and it needs the promises of all
 * participants for that. A later ballot needs a majority of them: it repeats the highest vote, or proposes `keep`.
 */

/** Each ballot gets more time than the last one, up to this many times `successorAfterMs`. */
const PATIENCE_MAX = 4

/** When this node stops waiting for the present ballot. */
export const ballotDeadline = ({ context, saved, nowMs }: ReconcileContext): number => {
  const patience = Math.min(PATIENCE_MAX, saved.copy?.promised.round || PATIENCE_MAX)
  return nowMs + context.config.successorAfterMs * patience * (1 + context.stagger)
}

/** Begins a ballot. The local replica promises first, so this node never uses a ballot twice. */
export const beginBallot = (
  pass: ReconcileContext,
  { newcomer, plan }: Pick<PendingCopy, 'newcomer' | 'plan'>,
): void => {
  const { name, clusterId, copy } = pass.saved
  const ballot = { round: (copy?.promised.round ?? 0) + 1, proposer: pass.context.self.peerId }
  const request = { type: 'DATABASE_COPY_PROPOSE', name, clusterId, newcomer, plan, ballot } as const
  propose(pass, { step: 'promising', request, isFirst: copy === undefined })
}

export const onVote = (pass: ReconcileContext, from: string, vote: NodeMessageOf<'DATABASE_COPY_VOTE'>): void => {
  const { copying } = pass.replica
  if (copying?.step !== 'promising' && copying?.step !== 'accepting') return
  const { newcomer, plan, ballot, outcome } = copying.request
  const { accepted } = vote
  const answered = outcome === undefined ? vote.promised : accepted?.ballot
  if (vote.newcomer !== newcomer || answered === undefined || compareBallots(answered, ballot) !== 0) return
  const isHigher = accepted && (!copying.highest || compareBallots(accepted.ballot, copying.highest.ballot) > 0)
  const silent = copying.silent.filter((peerId) => peerId !== from)
  const counted = { ...copying, silent, highest: isHigher ? accepted : copying.highest }
  pass.become({ copying: counted })

  if (silent.length >= plan.participants.length / 2) return
  if (outcome === 'keep') close(pass, copying.request)
  else if (outcome === 'replace') pass.placement = plan.placement
  else if (!copying.isFirst) requestVotes(pass, counted, counted.highest?.outcome ?? 'keep')
  else if (silent.length === 0) {
    pass.become({ copying: { ...counted, step: 'endingLeases' } })
    pass.emit({ type: 'endLeases', ...keyOf(pass.replica), newcomer, voters: plan.stopped.voters })
  }
}

/** No read lease of the old voters is left. None can begin, because a held replica proves no sleep. */
export const onLeasesEnded = (pass: ReconcileContext, { question, answer }: HostAnswer<'endLeases'>): void => {
  const { copying } = pass.replica
  if (copying?.step !== 'endingLeases' || copying.request.newcomer !== question.newcomer) return
  if (answer === true) requestVotes(pass, copying, 'replace')
  else close(pass, copying.request)
}

const requestVotes = (pass: ReconcileContext, { request, isFirst }: BallotStep, outcome: 'replace' | 'keep'): void =>
  propose(pass, { step: 'accepting', request: { ...request, outcome }, isFirst })

const propose = (pass: ReconcileContext, step: Pick<BallotStep, 'step' | 'request' | 'isFirst'>): void => {
  const { self, config } = pass.context
  const { request } = step
  pass.become({ copying: undefined })
  onPropose(pass, self.peerId, request)
  if (!pass.context.mayVote || pass.saved.copy?.newcomer !== request.newcomer) return
  const silent = request.plan.participants.map(peerOfRaftId)
  for (const to of silent) if (to !== self.peerId) pass.emit({ type: 'send', to, message: request })
  pass.become({ copying: { ...step, silent, againMs: pass.nowMs + config.retryMs, untilMs: ballotDeadline(pass) } })
}
