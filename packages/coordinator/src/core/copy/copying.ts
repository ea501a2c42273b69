import { wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeMessageOf } from '@dbcluster/protocol'
import { peerOfRaftId } from '../database/placement/repair-facts.js'
import { byId } from '../database/placement/repair-plan.js'
import type { PendingCopy } from '../events.js'
import type { CopyChoice, CopyStep } from '../replica/copy-steps.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import type { Replica } from '../replica/replica.js'
import { currentStop } from '../written-files.js'
import { ballotDeadline, beginBallot } from './ballots.js'
import { close, isOver } from './holding.js'

/*
 * Replaces one voter of a sleeping database with a copy, without any rqlited. The node that owns the repair checks the participants,
 * lets the newcomer fetch the files, and then runs a ballot. Until that ballot, the database can wake at any time.
 */

/** The time limits of the steps that hold no replica. */
const LIMITS_MS = { checking: 5_000, fetching: 60_000 } as const

/** Whether this node is at work on a copy that it has begun. */
export const leadsCopy = (replica: Replica | undefined): boolean => {
  const copying = replica?.copying
  return copying !== undefined && ('isFirst' in copying ? copying.isFirst : copying.step !== 'waiting')
}

/** Begins a copy. Does nothing if the local replica has no stop record, or is held. */
export const beginCopy = (pass: ReconcileContext, choice: CopyChoice): void => {
  const { name, clusterId, copy } = pass.saved
  const stopped = currentStop(pass.context.files, pass.saved)
  if (stopped === undefined || copy !== undefined) return
  const request = { type: 'DATABASE_COPY_CHECK', name, clusterId, newcomer: choice.newcomer.raftId, stopped } as const
  const [silent, untilMs] = [choice.participants.map(peerOfRaftId), pass.nowMs + LIMITS_MS.checking]
  pass.become({ copying: { step: 'checking', request, choice, term: stopped.lastTerm, silent, againMs: 0, untilMs } })
}

/** Handles the response to a check or a fetch. The caller has merged its record. */
export const onCopyReady = (
  pass: ReconcileContext,
  from: string,
  { newcomer, result }: NodeMessageOf<'DATABASE_COPY_READY'>,
): void => {
  const { copying } = pass.replica
  if (copying?.step !== 'checking' && copying?.step !== 'fetching') return
  if (copying.request.newcomer !== newcomer || !copying.silent.includes(from) || pass.record === undefined) return
  if ('obstacle' in result) return giveUp(pass, copying, `${pass.context.labelOf(from)}: ${result.obstacle}`)
  if (copying.step === 'fetching') return beginBallot(pass, copying.request)
  const silent = copying.silent.filter((peerId) => peerId !== from)
  const checked = { ...copying, silent, term: Math.max(copying.term, result.term) }
  pass.become({ copying: silent.length > 0 ? checked : fetchStep(pass, pass.record, checked) })
}

const fetchStep = (
  { placed, context, nowMs }: ReconcileContext,
  record: DatabaseRecord,
  { request, choice, term }: Extract<CopyStep, { step: 'checking' }>,
): CopyStep => {
  const { stopped, ...about } = request
  const { leaver, newcomer, participants } = choice
  const placement = {
    ...record.placement,
    epoch: Math.max(record.placement?.epoch ?? 0, stopped.lastIndex),
    copyTerm: Math.max(record.placement?.copyTerm ?? 0, term) + 1,
    replicationFactor: wantedReplicas(record),
    replicas: [...placed.filter(({ raftId }) => raftId !== leaver), newcomer].sort(byId),
  }
  // Copy the leaver if it is up. Unnoticed damage in the source then stays in one replica.
  const source = participants.includes(leaver) ? peerOfRaftId(leaver) : context.self.peerId
  const plan = { stopped, participants: [...participants], placement }
  return {
    step: 'fetching',
    request: { ...about, type: 'DATABASE_COPY_FETCH', plan, source, record },
    silent: [newcomer.peerId],
    againMs: 0,
    untilMs: nowMs + LIMITS_MS.fetching,
  }
}

/** Handles the timers of a copy: repeats a request, gives the copy up, or takes over from a silent proposer. */
export const continueCopy = (pass: ReconcileContext): boolean => {
  const { copying } = pass.replica
  const { copy } = pass.saved
  if (copy !== undefined && isOver(pass, copy)) return false
  if (copying === undefined) {
    if (copy !== undefined) pass.become({ copying: { step: 'waiting', untilMs: ballotDeadline(pass) } })
    return copy !== undefined
  }
  const obstacle = obstacleOf(pass, copying)
  if (obstacle !== undefined) giveUp(pass, copying, obstacle)
  else if (copy !== undefined && pass.isDue(copying.untilMs)) seekOutcome(pass, copy)
  else if (copying.step !== 'waiting' && pass.isDue(copying.againMs)) {
    const live = copying.silent.filter((peerId) => pass.context.isLive(peerId))
    for (const to of live) pass.emit({ type: 'send', to, message: copying.request })
    pass.become({ copying: { ...copying, againMs: pass.nowMs + pass.context.config.retryMs } })
  } else return false
  return true
}

/** Why this node gives up a copy that it has begun. It may do so by itself only until it requests votes. */
const obstacleOf = (pass: ReconcileContext, copying: CopyStep): string | undefined => {
  const { replica, context } = pass
  if (!leadsCopy(replica) || copying.step === 'accepting' || copying.step === 'waiting') return undefined
  if (replica.phase !== 'asleep') return 'the replica here does not sleep any more'
  const isLate = pass.isDue(copying.untilMs) || copying.silent.some((peerId) => !context.isLive(peerId))
  const silent = copying.silent.map((peerId) => context.labelOf(peerId)).join(', ')
  return isLate ? `no response from ${silent || 'the holders of read leases'}` : undefined
}

const giveUp = (pass: ReconcileContext, copying: CopyStep, reason: string): void => {
  pass.log('info', 'A sleeping replica is not copied', { reason })
  pass.become({ copying: undefined })
  if (copying.step !== 'checking' && copying.step !== 'waiting') close(pass, copying.request)
}

/** A participant runs a ballot of its own. The newcomer has no vote, so it asks the participants. */
const seekOutcome = (pass: ReconcileContext, { newcomer, plan }: PendingCopy): void => {
  const { name, clusterId, role } = pass.saved
  const live = plan.participants.map(peerOfRaftId).filter((peerId) => pass.context.isLive(peerId))
  pass.become({ copying: undefined })
  if (role === 'copy')
    for (const to of live) pass.send(to, { type: 'DATABASE_COPY_DOUBT', name, clusterId, newcomer, plan })
  else if (live.length > 1) beginBallot(pass, { newcomer, plan })
}
