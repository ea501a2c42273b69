import { comparePlacements } from '@dbcluster/metadata'
import { compareBallots, type NodeMessageOf, type StopRecord, ZERO_BALLOT } from '@dbcluster/protocol'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import type { PendingCopy } from '../events.js'
import type { HostAnswer } from '../host-questions.js'
import { raftAddress } from '../network/addresses.js'
import { comparisonOf } from '../replica/comparing.js'
import { wantComparison } from '../replica/due-comparisons.js'
import { leave } from '../replica/leaving.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'

/*
 * A voter's part in a copy. From its first promise until it knows the outcome, the replica is held: it does not start, and it proves
 * no sleep. All responses go through `pass.emit`, so they leave after the replica's state is on disk.
 */

type Attempt = Pick<PendingCopy, 'newcomer' | 'plan'>

/** Checks whether the replica can take part. While that may still change, it does not respond, and the sender repeats the request. */
export const onCheck = (pass: ReconcileContext, from: string, message: NodeMessageOf<'DATABASE_COPY_CHECK'>): void => {
  const { replica, saved, hosting } = pass
  const { newcomer, stopped } = message
  const fallsAsleep = replica.phase === 'stopping' || (replica.phase === 'up' && saved.run === stopped.run)
  if (fallsAsleep || saved.copy !== undefined || !hosting.sync.synced) return
  const about = { ...keyOf(replica), from, newcomer }
  if (!sleepsAt(pass, stopped)) return sendReady(pass, about, 'its replica does not sleep at the same end of the log')
  const comparison = comparisonOf(pass, false)
  if (comparison === 'pending') return wantComparison(pass)
  if (comparison === 'agrees') pass.emit({ type: 'checkCopy', ...about, raftId: saved.assignment.raftId })
  else sendReady(pass, about, 'its replica is not known to have the same rows as the others')
}

export const onChecked = (pass: ReconcileContext, { question, answer, error }: HostAnswer<'checkCopy'>): void =>
  sendReady(pass, question, answer ?? error?.message ?? 'its host cannot copy replicas')

/** Responds to a check or a fetch, with the term in the replica's files, or with an obstacle. */
export const sendReady = (
  pass: ReconcileContext,
  { from, newcomer }: { readonly from: string; readonly newcomer: string },
  found: number | string,
): void => {
  const { record } = pass
  const { name, clusterId, copyTerm = 0 } = pass.saved
  if (record === undefined) return
  const result =
    typeof found === 'string' ? { obstacle: found.slice(0, 500) } : { term: Math.max(found, copyTerm), record }
  pass.emit({ type: 'send', to: from, message: { type: 'DATABASE_COPY_READY', name, clusterId, newcomer, result } })
}

/** The acceptor of Paxos. The first proposal holds the replica. */
export const onPropose = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_COPY_PROPOSE'>,
): void => {
  const { name, clusterId, newcomer, plan, ballot, outcome } = message
  if (!isParticipant(pass, message)) return
  const before = pass.saved.copy ?? (mayHold(pass, message) ? { newcomer, plan, promised: ZERO_BALLOT } : undefined)
  if (before?.newcomer !== newcomer) return close(pass, message)
  const order = compareBallots(ballot, before.promised)
  if (order < 0) return
  const copy: PendingCopy = { ...before, promised: ballot, ...(outcome && { accepted: { ballot, outcome } }) }
  pass.save({ copy, copyTerm: termAfter(pass, message) })
  // A higher ballot ends this node's own work.
  if (order > 0) pass.become({ copying: undefined })
  const { plan: _, ...vote } = copy
  pass.emit({ type: 'send', to: from, message: { type: 'DATABASE_COPY_VOTE', name, clusterId, ...vote } })
}

export const onDoubt = (pass: ReconcileContext, _from: string, message: NodeMessageOf<'DATABASE_COPY_DOUBT'>): void => {
  if (isParticipant(pass, message) && pass.saved.copy?.newcomer !== message.newcomer) close(pass, message)
}

/** Ends a copy that cannot be chosen any more, here and on the other nodes. The stored term keeps a late proposal from holding the replica. */
export const close = (pass: ReconcileContext, attempt: Attempt): void => {
  const { record, saved } = pass
  const { newcomer, plan } = attempt
  if (record === undefined) return
  if (saved.copy?.newcomer === newcomer) release(pass)
  pass.save({ copyTerm: termAfter(pass, attempt) })
  const message = {
    type: 'DATABASE_COPY_CLOSED',
    name: saved.name,
    clusterId: saved.clusterId,
    newcomer,
    record,
  } as const
  for (const raftId of [...plan.participants, newcomer])
    if (raftId !== saved.assignment.raftId) pass.emit({ type: 'send', to: peerOfRaftId(raftId), message })
}

/** The caller has merged the message's record. So if the copy was chosen, this node knows that. */
export const onClosed = (pass: ReconcileContext, newcomer: string): void => {
  const { copy, role } = pass.saved
  if (copy?.newcomer !== newcomer || isOver(pass, copy)) return
  if (role === 'copy') leave(pass, 'its copy was cancelled')
  else release(pass)
}

/** Whether the record decides the copy: it has that placement or a later one, or the database has ended. */
export const isOver = ({ record, replica }: ReconcileContext, { plan }: Attempt): boolean =>
  record === undefined || replica.phase === 'removing' || comparePlacements(record.placement, plan.placement) >= 0

/** Takes the outcome of a copy from the record. A voter that was replaced stays held until it is removed. */
export const learnCopy = (pass: ReconcileContext): boolean => {
  const { copy, role, assignment } = pass.saved
  const placement = pass.record?.placement
  if (copy === undefined || placement === undefined || pass.replica.phase === 'removing') return false
  if (!isOver(pass, copy)) return false
  if (!placement.replicas.some(({ raftId }) => raftId === assignment.raftId)) {
    if (role === 'copy') leave(pass, 'its copy is no member of its cluster')
    return role === 'copy'
  }
  release(pass)
  const { copyTerm: term, recovery = 0, replicas } = copy.plan.placement
  const voters = replicas.map((voter) => ({ id: voter.raftId, address: raftAddress(voter) }))
  if (placement.copyTerm === term) pass.save({ copied: { term, recovery, voters } })
  return true
}

/** Keeps the voters of the last copy in the stop record, until the log has an entry of a later leader. */
export const keepCopiedVoters = (pass: ReconcileContext): boolean => {
  if (pass.saved.copied === undefined) return false
  const { copied, ...saved } = pass.saved
  const { stopped, recovery = 0 } = saved
  if (stopped === undefined) return false
  if (stopped.lastTerm >= copied.term || recovery !== copied.recovery) pass.become({ saved })
  else if (idsOf(stopped.voters) !== idsOf(copied.voters))
    pass.save({ stopped: { ...stopped, voters: [...copied.voters] } })
  else return false
  return true
}

const release = (pass: ReconcileContext): void => {
  const { copy: _, role: __, ...saved } = pass.saved
  pass.become({ saved, copying: undefined })
}

/** Whether the replica sleeps in this run and at this end of the log, and its voters are the placed replicas. */
const sleepsAt = (pass: ReconcileContext, { run, lastIndex, lastTerm, voters }: StopRecord): boolean => {
  const { stopped: own, placed, replica } = pass
  if (own?.run !== run || own.lastIndex !== lastIndex || own.lastTerm !== lastTerm) return false
  const areVotersSame = [own.voters, placed.map(({ raftId }) => ({ id: raftId }))].every(
    (others) => idsOf(others) === idsOf(voters),
  )
  return areVotersSame && replica.wish === undefined
}

const mayHold = (pass: ReconcileContext, attempt: Attempt): boolean => {
  const { stopped, placement } = attempt.plan
  const isNew = placement.copyTerm > (pass.saved.copyTerm ?? 0) && !isOver(pass, attempt)
  return isNew && sleepsAt(pass, stopped) && pass.context.files.mayHold(pass.saved.name)
}

const isParticipant = ({ context, replica, saved }: ReconcileContext, { plan }: Attempt): boolean =>
  context.mayVote && replica.phase !== 'removing' && plan.participants.includes(saved.assignment.raftId)

const termAfter = ({ saved }: ReconcileContext, { plan }: Attempt): number =>
  Math.max(saved.copyTerm ?? 0, plan.placement.copyTerm)

const idsOf = (voters: readonly { readonly id: string }[]): string =>
  voters
    .map(({ id }) => id)
    .sort()
    .join()
