import { canonicalText, wantedReplicas } from '@dbcluster/metadata'
import { isSharedLog, type NodeMessageOf } from '@dbcluster/protocol'
import { nodesUp, peerOfRaftId, standingsOf } from '../database/placement/repair-facts.js'
import { needOf } from '../database/placement/repair-need.js'
import {
  byId,
  planRepair,
  type RepairFacts,
  type RepairMove,
  type VoterStanding,
} from '../database/placement/repair-plan.js'
import type { HostAnswer, RaftSeen } from '../host-questions.js'
import { hasPorts, NO_PORTS, replicasKnown } from '../network/addresses.js'
import { confirmPlacement } from '../replica/address-claim.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'
import { onLeaderless } from '../replica/starting.js'
import { onQueryHeld } from '../replica/waking.js'
import { UNWATCHED } from '../replica/watch.js'
import { abandonRepair, cancel, hasJoined, instruct, seekNewcomer } from './replacing.js'
import { endRest, rest } from './resting.js'

/*
 * The leader's node adds and removes the members of a database's cluster. It polls Raft's committed configuration, makes one change,
 * and polls again. It saves no progress, because after an election the new leader's node can continue from Raft's configuration alone.
 */

/** The interval between polls of Raft while the members of the cluster change. */
const BUSY_POLL_MS = 150
/** The interval between polls while rqlited starts. A starting rqlited can be slow to respond, because it may dial outdated addresses of peers. */
const START_POLL_MS = 500
/** The timeout for a poll of Raft, and for the removal of a voter. */
const ANSWER_MS = 15_000
/** A database counts as unavailable after this time without a leader, because any election would have ended by then. */
const UNAVAILABLE_MS = 10_000
/** How long to wait for an active replica to reappear among Raft's voters. A voter whose address changes is absent for about one round trip. */
const ABSENT_MS = 1_000
/** How long to wait for a starting replica to reappear among Raft's voters. Matches rqlited's time limit for joining (see `joinLimitMs`). */
const STARTING_MS = 12_000
/** How long the leader's node waits before it tries again to remove its own replica. The removal is refused while queries are running. */
const HANDOVER_PAUSE_MS = 1_000
/** How long a node that is being drained waits for queries and transactions to finish. It then removes its leader replica anyway. */
const HANDOVER_MS = 60_000

/** Polls the Raft state of the local rqlited periodically, while the replica is awake. */
export const pollRaft = (pass: ReconcileContext): boolean => {
  const { phase, saved, process, watch, closing } = pass.replica
  const isAwake = (phase === 'up' || phase === 'stopping') && saved.role !== 'warm'
  if (!isAwake) {
    if (watch === UNWATCHED) return false
    abandonRepair(pass, 'the replica here is down')
    pass.become({ watch: UNWATCHED })
    return true
  }
  if (watch.restsWith !== undefined && watch.restsWith !== pass.record) endRest(pass)
  // Do not poll while the database falls asleep. A poll can add an entry to the Raft log, and replicas that have stopped would miss that entry.
  const fallsAsleep = phase === 'stopping' || closing !== undefined
  if (process === 'down' || fallsAsleep || !pass.isDue(pass.replica.watch.pollAtMs)) return false
  // While a new replica joins, the leader's node also reads through Raft at each poll, to confirm that the list of voters is committed.
  // Followers skip that read, because it fails without a leader. A follower's poll must still be able to report that the leader is gone.
  poll(pass, watch.repair?.phase === 'joining' && watch.leads === true)
  return true
}

/** Handles the result of polling the local rqlited. If `question.prove` is set, a read through Raft has confirmed that the state is committed. */
export const onRaftSeen = (pass: ReconcileContext, { question, answer: view }: HostAnswer<'lookAtRaft'>): void => {
  const { record, context, saved, nowMs } = pass
  const isBusy = pass.replica.watch.repair !== undefined
  const isComingUp = view === undefined && pass.replica.process === 'starting'
  // Poll more often while there are too many voters. The leader may remove itself, and the next leader's node must publish the new placement.
  const mayLeadSoon = record !== undefined && pass.placed.length > wantedReplicas(record)
  const pauseMs = Math.min(
    context.config.repairLookMs,
    isComingUp || mayLeadSoon ? START_POLL_MS : Number.POSITIVE_INFINITY,
  )
  pass.watch({
    pollAtMs: nowMs + (isBusy ? BUSY_POLL_MS : pauseMs),
    leads: view?.isLeader === true,
    restsWith: undefined,
  })
  pass.watch({ isPolling: false, awaitsSlot: false, ...(view && { dataBytes: view.dataBytes }) })
  if (record === undefined || view === undefined) return
  // `takesName` marks a pending rename of the replica's directory. The rename precedes rqlited's start, so a response proves that it is done.
  // Clear the flag now. Waiting for the replica to be ready could take until a majority of the replicas is up.
  pass.become({ takesName: false })
  // Stop if an operator has recovered the database from another replica. This replica's list of voters is then obsolete.
  if ((saved.recovery ?? 0) < (record.placement?.recovery ?? 0)) return
  noteLeader(pass, view)
  // Publish no placement until rqlited is ready. Until then, the replica's count of recoveries (`saved.recovery`) may be wrong.
  // The placement includes that count, and a wrong count would make this replica look obsolete.
  if (pass.replica.process !== 'ready') return
  confirmPlacement(pass, view)
  if (isFleetingAbsence(pass, view)) return pass.watch({ pollAtMs: nowMs + BUSY_POLL_MS })
  const raftIds = view.voters.map(({ id }) => id)
  const voters = standingsOf(pass.hosting, record, raftIds)
  if (!mayAct(pass, view, voters)) {
    abandonRepair(pass, 'another node leads now')
    return rest(pass, view)
  }
  const { phase, newcomer } = pass.replica.watch.repair ?? {}
  const newcomerReady = phase === 'joining' && !voters.some(({ raftId }) => raftId === newcomer?.raftId)
  const { wanted = wantedReplicas(record) } = question
  const facts = { voters, wanted, leaderRaftId: view.leaderId, ownRaftId: view.raftId, newcomerReady }
  const placement = newPlacement(pass, view, wanted)
  const action = nextAction(pass, facts)
  const leftovers = leftoversOf(pass, voters)
  // Avoid the confirming poll below if nothing can change. It adds an entry to the Raft log, and ends all read leases.
  const isFutile = planRepair(facts).kind === 'seek' && needOf(pass.hosting, record)?.obstacle !== undefined
  if ((action === undefined || isFutile) && placement === undefined && leftovers.length === 0) {
    // A shared log that waits for its node is no reason for a warning.
    if (!isSharedLog(saved.name)) action?.()
    return rest(pass, view)
  }
  if (!question.prove) return poll(pass, true, question.wanted)
  pass.placement = placement
  if (hasJoined(pass, voters)) return
  for (const leftover of leftovers) cancel(pass, leftover)
  action?.()
}

/** Returns the replicas left over from earlier repairs: they still exist on a live node, but are neither voters nor currently being added. */
const leftoversOf = ({ context, known, saved, replica }: ReconcileContext, voters: readonly VoterStanding[]) =>
  Object.entries(known?.replicas ?? {}).flatMap(([peerId, { value }]) => {
    const { clusterId, status, address } = value
    const isUp = context.isLive(peerId) && context.isMember(peerId) && status !== 'lost'
    if (clusterId !== saved.clusterId || !isUp || address === undefined) return []
    const { raftId } = address
    const isWanted = [...voters, replica.watch.repair?.newcomer].some((one) => one?.raftId === raftId)
    return isWanted ? [] : [{ peerId, raftId }]
  })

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

/** Handles an operator's request to change the number of replicas. The sender repeats the request until the placement has the new number. */
export const onResize = (pass: ReconcileContext, _from: string, message: NodeMessageOf<'DATABASE_RESIZE'>): void => {
  const { replicationFactor } = message
  if (pass.record === undefined || wantedReplicas(pass.record) === replicationFactor) return
  onQueryHeld(pass)
  const { phase, process } = pass.replica
  if (phase === 'up' && process === 'ready') poll(pass, false, replicationFactor)
}

/** Tracks whether the database has a leader. Logs once when the database becomes unavailable, and once when it is available again. */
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
  const nodes = view.voters.map(({ id }) => peerOfRaftId(id))
  const missing = nodes.filter((peerId) => !context.isLive(peerId))
  const usable = nodes.filter((peerId) => context.isLive(peerId) && pass.stateOf(peerId)?.status !== 'lost')
  // A recovery can lose writes, and busy nodes need none.
  if (usable.length > view.voters.length / 2)
    return pass.log('warn', 'Database has no leader, although a majority of its nodes is up', {
      advice: 'wait: its replicas may still be starting. If this lasts, read the logs of its other nodes',
    })
  pass.log('error', 'Database is unavailable: a majority of its replicas cannot be reached', {
    missing_nodes: missing.map((peerId) => context.labelOf(peerId)),
    advice: `bring one of those nodes back; if their data is lost for good, see "dbcluster db recover ${pass.saved.name}"`,
  })
}

/**
 * Whether a replica is missing from Raft's voters, but may soon be back. rqlited changes a voter's address by removing and re-adding the voter.
 * A placement published between those two steps would omit the replica, and its node would then discard the data (invariant I5).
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
 * Whether this node may change the cluster's members. Normally only the leader's node may. But a node can die while its rqlited keeps leading.
 * Among the live nodes with a voter, the one with the lowest peer id then takes over. It first removes the orphaned leader.
 */
const mayAct = ({ context }: ReconcileContext, view: RaftSeen, voters: readonly VoterStanding[]): boolean => {
  if (view.isLeader) return true
  const leader = voters.find((voter) => voter.raftId === view.leaderId)
  return leader?.condition === 'dead' && nodesUp(voters)[0] === context.self.peerId
}

/**
 * Builds a placement from Raft's voters. The placement's `epoch` is Raft's last log index, because that index grows with every change of voters.
 * @returns undefined if the placement has not changed, or if this node does not know the address of a voter
 */
const newPlacement = (
  { record, placed, isAhead, saved }: ReconcileContext,
  view: RaftSeen,
  wanted: number,
): ReconcileContext['placement'] => {
  const known = record === undefined ? [] : replicasKnown(record)
  const replicas = view.voters.flatMap(({ id }) => known.find(({ raftId }) => raftId === id) ?? []).sort(byId)
  if (record === undefined || replicas.length < view.voters.length) return undefined
  // A replica that was placed without ports reports them itself, so they need no new placement.
  const portless = placed.filter((one) => !hasPorts(one)).map(({ raftId }) => raftId)
  const compared = replicas.map((one) => (portless.includes(one.raftId) ? { ...one, ...NO_PORTS } : one))
  const isSame = canonicalText(compared) === canonicalText([...placed].sort(byId))
  if (!isAhead && isSame && wanted === wantedReplicas(record)) return undefined
  const { recovery = 0 } = saved
  // A replica that is held for a copy learns from this field that the copy was chosen.
  const { copyTerm } = record.placement ?? {}
  return {
    ...(recovery === 0 ? {} : { recovery }),
    ...(copyTerm && { copyTerm }),
    epoch: view.lastLogIndex,
    replicationFactor: wanted,
    replicas,
  }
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
      const awaitsSlot = pass.hosting.replicas.repairsInProgress >= context.config.replacementsAtOnce
      pass.watch({ awaitsSlot })
      return awaitsSlot ? undefined : () => seekNewcomer(pass, facts)
    }
    case 'remove':
      return () => remove(pass, move, facts)
    case 'join':
      return () => instruct(pass, true)
  }
}

/**
 * Removes a voter. If the voter is this node's own replica (the leader), the node waits for running queries and holds new ones back.
 * Removing a busy leader would break open transactions, and leave writes with an unknown outcome.
 */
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
