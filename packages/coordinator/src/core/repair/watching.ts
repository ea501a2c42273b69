import { canonicalText, wantedReplicas } from '@dbcluster/metadata'
import type { NodeMessageOf } from '@dbcluster/protocol'
import { nodesUp, peerOfRaftId, standingsOf } from '../database/placement/repair-facts.js'
import {
  byId,
  planRepair,
  type RepairFacts,
  type RepairMove,
  type VoterStanding,
} from '../database/placement/repair-plan.js'
import type { HostAnswer, RaftSeen } from '../host-questions.js'
import { replicasKnown } from '../network/addresses.js'
import { confirmPlacement } from '../replica/address-claim.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'
import { onLeaderless } from '../replica/starting.js'
import { onQueryHeld } from '../replica/waking.js'
import { UNWATCHED } from '../replica/watch.js'
import { abandonRepair, cancel, hasJoined, instruct, seekNewcomer } from './replacing.js'

/*
 * The node whose rqlited leads a database maintains the members of its cluster. It polls Raft's committed configuration, makes
 * one change, and polls again. It stores nothing: the node of the next leader continues from Raft's configuration.
 */

/** Interval between polls of Raft during a change. */
const BUSY_POLL_MS = 150
/** How soon this node asks an rqlited again that starts and does not answer yet. It may be looking for the others at old addresses. */
const START_POLL_MS = 500
/** Time limit of a poll or a removal. */
const ANSWER_MS = 15_000
/** A database is unavailable after this time without a leader: every election is over by then. */
const UNAVAILABLE_MS = 10_000
/** A member that changes its address leaves the configuration for about a round trip, even if its node reports it as active. */
const ABSENT_MS = 1_000
/** A replica that reports `starting` may still be joining. rqlited tries for this long, see `joinLimitMs`. */
const STARTING_MS = 12_000
/** Pause before a leader tries again to find a moment without queries, in which it removes its own replica. */
const HANDOVER_PAUSE_MS = 1_000
/** After this time a drain no longer waits for that moment. No transaction stays open for longer. */
const HANDOVER_MS = 60_000

/** Looks at Raft from time to time, while the replica is awake. */
export const pollRaft = (pass: ReconcileContext): boolean => {
  const { phase, saved, process, watch, closing } = pass.replica
  const isAwake = (phase === 'up' || phase === 'stopping') && saved.role !== 'warm'
  if (!isAwake) {
    if (watch === UNWATCHED) return false
    abandonRepair(pass, 'the replica here is down')
    pass.become({ watch: UNWATCHED })
    return true
  }
  // A proof writes an entry to the log. Replicas that already sleep would lack it.
  const fallsAsleep = phase === 'stopping' || closing !== undefined
  if (process === 'down' || fallsAsleep || !pass.isDue(watch.pollAtMs)) return false
  // A proof fails without a leader. The plain poll after it finds that out.
  poll(pass, watch.repair?.phase === 'joining' && watch.leads === true)
  return true
}

/** Handles the local rqlited's view of its cluster. With `prove` it was read through Raft, so it is committed. */
export const onRaftSeen = (pass: ReconcileContext, { question, answer: view }: HostAnswer<'lookAtRaft'>): void => {
  const { record, context, saved, nowMs } = pass
  const isBusy = pass.replica.watch.repair !== undefined
  const isComingUp = view === undefined && pass.replica.process === 'starting'
  // The leader may be about to remove itself. Its successor has to publish that.
  const mayLeadSoon = record !== undefined && pass.placed.length > wantedReplicas(record)
  const pauseMs = Math.min(
    context.config.repairLookMs,
    isComingUp || mayLeadSoon ? START_POLL_MS : Number.POSITIVE_INFINITY,
  )
  // Such polls cost less than their timers, so they share one.
  const nextMs = view?.rests === true ? (Math.round(nowMs / pauseMs) + 1) * pauseMs : nowMs + pauseMs
  pass.watch({ pollAtMs: isBusy ? nowMs + BUSY_POLL_MS : nextMs, leads: view?.isLeader === true })
  pass.watch({ isPolling: false, awaitsTurn: false, ...(view && { dataBytes: view.dataBytes }) })
  if (record === undefined || view === undefined) return
  // Its rqlited runs, so its directory has the name of the database. That may have lost its majority, and then never serves.
  pass.become({ takesName: false })
  // An operator recovered this database from another replica. Ours is obsolete, so its voters are ignored.
  if ((saved.recovery ?? 0) < (record.placement?.recovery ?? 0)) return
  noteLeader(pass, view)
  // Before that, this node does not know which recovery the directory belongs to. A placement without it would disown this replica.
  if (pass.replica.process !== 'ready') return
  confirmPlacement(pass, view)
  if (isFleetingAbsence(pass, view)) return pass.watch({ pollAtMs: nowMs + BUSY_POLL_MS })
  const raftIds = view.voters.map(({ id }) => id)
  const voters = standingsOf(pass.hosting, record, raftIds)
  if (!mayAct(pass, view, voters)) return abandonRepair(pass, 'another node leads now')
  const { phase, newcomer } = pass.replica.watch.repair ?? {}
  const newcomerReady = phase === 'joining' && !voters.some(({ raftId }) => raftId === newcomer?.raftId)
  const { wanted = wantedReplicas(record) } = question
  const facts = { voters, wanted, leaderRaftId: view.leaderId, ownRaftId: view.raftId, newcomerReady }
  const placement = newPlacement(pass, view, wanted)
  const action = nextAction(pass, facts)
  const leftovers = leftoversOf(pass, voters)
  // A proof writes to Raft's log, so this node asks for one only when there is something to do.
  if (action === undefined && placement === undefined && leftovers.length === 0) return
  if (!question.prove) return poll(pass, true, question.wanted)
  pass.placement = placement
  if (hasJoined(pass, voters)) return
  for (const leftover of leftovers) cancel(pass, leftover)
  action?.()
}

/** Replicas left from earlier attempts: their nodes report them, but they are no voters, and this node does not wait for them. */
const leftoversOf = ({ context, known, saved, replica }: ReconcileContext, voters: readonly VoterStanding[]) =>
  Object.entries(known?.replicas ?? {}).flatMap(([peerId, { value }]) => {
    const { clusterId, status, address } = value
    const isUp = context.isLive(peerId) && context.isMember(peerId) && status !== 'lost'
    if (clusterId !== saved.clusterId || !isUp || address === undefined) return []
    const { raftId } = address
    const isWanted = [...voters, replica.watch.repair?.newcomer].some((one) => one?.raftId === raftId)
    return isWanted ? [] : [{ peerId, raftId }]
  })

/** A voter was removed, or not. */
export const onVoterRemoved = (pass: ReconcileContext, { question, error }: HostAnswer<'removeVoter'>): void => {
  const { raftId, whenQuiet } = question
  if (whenQuiet === true && error?.code === 'CONFLICT') {
    const againMs = pass.nowMs + HANDOVER_PAUSE_MS
    return pass.watch({ removingUntilMs: againMs, pollAtMs: againMs })
  }
  pass.watch({ removingUntilMs: 0, pollAtMs: 0, ...(error === undefined ? { removed: raftId } : {}) })
  if (error !== undefined) pass.log('warn', 'Removing a replica failed', { raft_id: raftId, error: error.message })
}

const poll = (pass: ReconcileContext, prove: boolean, wanted?: number): void => {
  pass.watch({ pollAtMs: pass.nowMs + ANSWER_MS, isPolling: true })
  pass.emit({ type: 'lookAtRaft', ...keyOf(pass.replica), prove, ...(wanted === undefined ? {} : { wanted }) })
}

/** An operator wants another number of replicas. The request repeats until the leader's node has written it to the placement. */
export const onResize = (pass: ReconcileContext, _from: string, message: NodeMessageOf<'DATABASE_RESIZE'>): void => {
  const { replicationFactor } = message
  if (pass.record === undefined || wantedReplicas(pass.record) === replicationFactor) return
  onQueryHeld(pass)
  const { phase, process } = pass.replica
  if (phase === 'up' && process === 'ready') poll(pass, false, replicationFactor)
}

/** Logs once that a database lost its majority, with advice, and once that it has recovered. */
const noteLeader = (pass: ReconcileContext, view: RaftSeen): void => {
  const { nowMs, replica, context } = pass
  const { leaderlessSinceMs = nowMs, isUnavailable } = replica.watch
  if (view.leaderId !== undefined) {
    if (isUnavailable) pass.log('info', 'Database is available again')
    return pass.watch({ isUnavailable: false, leaderlessSinceMs: undefined })
  }
  pass.watch({ leaderlessSinceMs })
  onLeaderless(pass, view.voters, leaderlessSinceMs)
  if (isUnavailable || nowMs - leaderlessSinceMs < UNAVAILABLE_MS) return
  pass.watch({ isUnavailable: true })
  const missing = view.voters.map(({ id }) => peerOfRaftId(id)).filter((peerId) => !context.isLive(peerId))
  pass.log('error', 'Database is unavailable: a majority of its replicas cannot be reached', {
    missing_nodes: missing.map((peerId) => context.labelOf(peerId)),
    advice: `bring one of those nodes back; if their data is lost for good, see "dbcluster db recover ${pass.saved.name}"`,
  })
}

/**
 * Whether a placed member is missing among the voters for a moment only. rqlited gives a member a new address by removing
 * it and adding it again: a placement copied in between would have it disown its data (design invariant I5).
 */
const isFleetingAbsence = (pass: ReconcileContext, view: RaftSeen): boolean => {
  const { context, nowMs, replica } = pass
  const { absentSinceMs = nowMs, removed } = replica.watch
  const absent = pass.placed.filter(
    ({ peerId, raftId }) =>
      context.isLive(peerId) && raftId !== removed && !view.voters.some(({ id }) => id === raftId),
  )
  pass.watch({ absentSinceMs: absent.length === 0 ? undefined : absentSinceMs })
  const isStarting = absent.some(({ peerId }) => pass.known?.replicas[peerId]?.value.status === 'starting')
  return absent.length > 0 && nowMs - absentSinceMs < (isStarting ? STARTING_MS : ABSENT_MS)
}

/**
 * The leader's node acts. A node that died may leave its rqlited behind, which goes on leading. Then the lowest of the
 * others acts through that leader, and removes it first.
 */
const mayAct = ({ context }: ReconcileContext, view: RaftSeen, voters: readonly VoterStanding[]): boolean => {
  if (view.isLeader) return true
  const leader = voters.find((voter) => voter.raftId === view.leaderId)
  return leader?.condition === 'dead' && nodesUp(voters)[0] === context.self.peerId
}

/**
 * Copies the members from Raft. The placement's epoch is the log's index at the poll, so the configuration is not newer.
 * @returns the placement to publish; undefined if it is known already, or while this node does not know where a voter is
 */
const newPlacement = (
  { record, placed, isAhead, saved }: ReconcileContext,
  view: RaftSeen,
  wanted: number,
): ReconcileContext['placement'] => {
  const known = record === undefined ? [] : replicasKnown(record)
  const replicas = view.voters.flatMap(({ id }) => known.find(({ raftId }) => raftId === id) ?? []).sort(byId)
  if (record === undefined || replicas.length < view.voters.length) return undefined
  const isSame = canonicalText(replicas) === canonicalText([...placed].sort(byId))
  if (!isAhead && isSame && wanted === wantedReplicas(record)) return undefined
  const { recovery = 0 } = saved
  return { ...(recovery === 0 ? {} : { recovery }), epoch: view.lastLogIndex, replicationFactor: wanted, replicas }
}

/** The next change that this node makes to the members; undefined if it has nothing to do now. */
const nextAction = (pass: ReconcileContext, facts: RepairFacts): (() => void) | undefined => {
  const { nowMs, replica, context } = pass
  const { repair, removingUntilMs, retryAtMs } = replica.watch
  const move = planRepair(facts)
  if (nowMs < removingUntilMs) return undefined
  switch (move.kind) {
    case 'nothing':
      pass.watch({ handoverSinceMs: undefined })
      return repair && (() => abandonRepair(pass, 'it is no longer needed'))
    case 'wait':
      pass.watch({ pollAtMs: nowMs + BUSY_POLL_MS })
      return undefined
    case 'seek': {
      if (repair !== undefined || nowMs < retryAtMs) return undefined
      const awaitsTurn = pass.hosting.replicas.repairsInProgress >= context.config.replacementsAtOnce
      pass.watch({ awaitsTurn })
      return awaitsTurn ? undefined : () => seekNewcomer(pass, facts)
    }
    case 'remove':
      return () => remove(pass, move, facts)
    case 'join':
      return () => instruct(pass, true)
  }
}

/** A leader that removes itself would break open transactions, and leave writes without an outcome. So it holds queries meanwhile. */
const remove = (
  pass: ReconcileContext,
  { raftId, why }: Extract<RepairMove, { kind: 'remove' }>,
  { voters, ownRaftId }: RepairFacts,
): void => {
  const { nowMs, context, replica } = pass
  const { handoverSinceMs = nowMs } = replica.watch
  const isMove = voters.some((voter) => voter.raftId === raftId && voter.movesTo !== undefined)
  const whenQuiet = raftId === ownRaftId && (isMove || nowMs - handoverSinceMs < HANDOVER_MS)
  pass.watch({ removingUntilMs: nowMs + ANSWER_MS, ...(whenQuiet && { handoverSinceMs }) })
  const about = { node: context.labelOf(peerOfRaftId(raftId)), reason: why }
  pass.log(whenQuiet && handoverSinceMs < nowMs ? 'debug' : 'info', 'Removing a replica', about)
  pass.emit({ type: 'removeVoter', ...keyOf(replica), raftId, ...(whenQuiet && { whenQuiet }) })
}
