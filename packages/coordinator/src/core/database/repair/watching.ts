import { canonicalText, wantedReplicas } from '@dbcluster/metadata'
import type { NodeMessageOf } from '@dbcluster/protocol'
import type { HostAnswer, RaftSeen } from '../../host-questions.js'
import { keyOf } from '../../replica/replica.js'
import { onLeaderless } from '../../replica/starting.js'
import type { Turn } from '../../replica/turn.js'
import { onQueryHeld } from '../../replica/waking.js'
import { nodesUp, peerOfRaftId, replicasKnown, standingsOf } from './repair-facts.js'
import { byId, planRepair, type RepairFacts, type RepairMove, type VoterStanding } from './repair-plan.js'
import { abandonRepair, cancel, hasJoined, instruct, seekNewcomer } from './replacing.js'
import { UNWATCHED } from './watch.js'

/*
 * The node whose rqlited leads a database keeps the members of its cluster as they should be. It looks at Raft's committed configuration, makes
 * the next change, and looks again. It remembers nothing over a restart: the node of the next leader goes on from what Raft says.
 */

/** How soon Raft is looked at again while something is being changed. */
const BUSY_LOOK_MS = 150
/** How soon this node asks an rqlited again that starts and does not answer yet. It may be looking for the others at old addresses. */
const START_LOOK_MS = 500
/** After this time without an answer, a look or a removal counts as lost. */
const ANSWER_MS = 15_000
/** A database is unavailable after this time without a leader: every election is over by then. */
const UNAVAILABLE_MS = 10_000
/** A member that changes its address is out of the configuration for about a round trip, whatever its node has told. */
const ABSENT_MS = 1_000
/** One that says it comes up may be trying to: rqlited tries for as long, see `joinLimitMs`. */
const STARTING_MS = 12_000

/** Looks at Raft from time to time, while the replica is awake. */
export const lookAtRaft = (turn: Turn): boolean => {
  const { phase, saved, process, watch, closing } = turn.replica
  const isAwake = (phase === 'up' || phase === 'stopping') && saved.role !== 'warm'
  if (!isAwake) {
    if (watch === UNWATCHED) return false
    abandonRepair(turn, 'the replica here is down')
    turn.become({ watch: UNWATCHED })
    return true
  }
  // A proof writes an entry to the log. Replicas that already sleep would lack it.
  const fallsAsleep = phase === 'stopping' || closing !== undefined
  if (process === 'down' || fallsAsleep || !turn.isDue(watch.lookAtMs)) return false
  look(turn, watch.repair?.phase === 'joining')
  return true
}

/** What the local rqlited says of its cluster; with `prove` it was read through Raft, and so holds. */
export const onRaftSeen = (turn: Turn, { question, answer: view }: HostAnswer<'lookAtRaft'>): void => {
  const { record, context, saved, nowMs } = turn
  const isBusy = turn.replica.watch.repair !== undefined
  const isComingUp = view === undefined && turn.replica.process === 'starting'
  const pauseMs = isComingUp ? START_LOOK_MS : context.config.repairLookMs
  turn.watch({ lookAtMs: nowMs + (isBusy ? BUSY_LOOK_MS : pauseMs), leads: view?.isLeader === true })
  if (record === undefined || view === undefined) return
  // Its rqlited runs, so its directory has the name of the database. That may have lost its majority, and then never serves.
  turn.become({ takesName: false })
  // An operator recovered this database from another replica. Ours is obsolete, so its voters are ignored.
  if ((saved.recovery ?? 0) < (record.placement?.recovery ?? 0)) return
  noteLeader(turn, view)
  // Before that, this node does not know which recovery the directory belongs to. A placement without it would disown this replica.
  if (turn.replica.process !== 'ready') return
  if (isFleetingAbsence(turn, view)) return turn.watch({ lookAtMs: nowMs + BUSY_LOOK_MS })
  const raftIds = view.voters.map(({ id }) => id)
  const voters = standingsOf(context, record, raftIds)
  if (!mayAct(turn, view, voters)) return abandonRepair(turn, 'another node leads now')
  const { phase, newcomer } = turn.replica.watch.repair ?? {}
  const newcomerReady = phase === 'joining' && !voters.some(({ raftId }) => raftId === newcomer?.raftId)
  const { wanted = wantedReplicas(record) } = question
  const facts = { voters, wanted, leaderRaftId: view.leaderId, ownRaftId: view.raftId, newcomerReady }
  const placement = newPlacement(turn, view, wanted)
  const action = nextAction(turn, facts)
  const leftovers = leftoversOf(turn, voters)
  // A proof writes to Raft's log, so this node asks for one only when there is something to do.
  if (action === undefined && placement === undefined && leftovers.length === 0) return
  if (!question.prove) return look(turn, true, question.wanted)
  turn.placement = placement
  if (hasJoined(turn, voters)) return
  for (const leftover of leftovers) cancel(turn, leftover)
  action?.()
}

/** Replicas that attempts left behind: their nodes tell of them, but they are no voters, and this node does not wait for them. */
const leftoversOf = ({ context, known, saved, replica }: Turn, voters: readonly VoterStanding[]) =>
  Object.entries(known?.replicas ?? {}).flatMap(([peerId, { value }]) => {
    const { clusterId, status, address } = value
    const isUp = context.isLive(peerId) && context.isMember(peerId) && status !== 'lost'
    if (clusterId !== saved.clusterId || !isUp || address === undefined) return []
    const { raftId } = address
    const isWanted = [...voters, replica.watch.repair?.newcomer].some((one) => one?.raftId === raftId)
    return isWanted ? [] : [{ peerId, raftId }]
  })

/** A voter was removed, or not. */
export const onVoterRemoved = (turn: Turn, { question, error }: HostAnswer<'removeVoter'>): void => {
  const { raftId } = question
  turn.watch({ removingUntilMs: 0, lookAtMs: 0, ...(error === undefined ? { removed: raftId } : {}) })
  if (error !== undefined) turn.log('warn', 'Removing a replica failed', { raft_id: raftId, error: error.message })
}

const look = (turn: Turn, prove: boolean, wanted?: number): void => {
  turn.watch({ lookAtMs: turn.nowMs + ANSWER_MS })
  turn.do({ type: 'lookAtRaft', ...keyOf(turn.replica), prove, ...(wanted === undefined ? {} : { wanted }) })
}

/** An operator wants another number of replicas, and asks until the placement says so. The node of the leader writes it there. */
export const onResize = (turn: Turn, _from: string, message: NodeMessageOf<'DATABASE_RESIZE'>): void => {
  const { replicationFactor } = message
  if (turn.record === undefined || wantedReplicas(turn.record) === replicationFactor) return
  onQueryHeld(turn)
  const { phase, process } = turn.replica
  if (phase === 'up' && process === 'ready') look(turn, false, replicationFactor)
}

/** Says once that a database lost its majority, with what an operator can do, and once that it has it again. */
const noteLeader = (turn: Turn, view: RaftSeen): void => {
  const { nowMs, replica, context } = turn
  const { leaderlessSinceMs = nowMs, saidUnavailable } = replica.watch
  if (view.leaderId !== undefined) {
    if (saidUnavailable) turn.log('info', 'Database is available again')
    return turn.watch({ saidUnavailable: false, leaderlessSinceMs: undefined })
  }
  turn.watch({ leaderlessSinceMs })
  onLeaderless(turn, view.voters, leaderlessSinceMs)
  if (saidUnavailable || nowMs - leaderlessSinceMs < UNAVAILABLE_MS) return
  turn.watch({ saidUnavailable: true })
  const missing = view.voters.map(({ id }) => peerOfRaftId(id)).filter((peerId) => !context.isLive(peerId))
  turn.log('error', 'Database is unavailable: a majority of its replicas cannot be reached', {
    missing_nodes: missing.map((peerId) => context.labelOf(peerId)),
    advice: `bring one of those nodes back; if their data is lost for good, see "dbcluster db recover ${turn.saved.name}"`,
  })
}

/**
 * Whether a placed member is missing among the voters for a moment only. rqlited gives a member a new address by removing
 * it and adding it again: a placement copied in between would have it disown its data (design invariant I5).
 */
const isFleetingAbsence = (turn: Turn, view: RaftSeen): boolean => {
  const { context, nowMs, replica } = turn
  const { absentSinceMs = nowMs, removed } = replica.watch
  const absent = turn.placed.filter(
    ({ peerId, raftId }) =>
      context.isLive(peerId) && raftId !== removed && !view.voters.some(({ id }) => id === raftId),
  )
  turn.watch({ absentSinceMs: absent.length === 0 ? undefined : absentSinceMs })
  const isStarting = absent.some(({ peerId }) => turn.known?.replicas[peerId]?.value.status === 'starting')
  return absent.length > 0 && nowMs - absentSinceMs < (isStarting ? STARTING_MS : ABSENT_MS)
}

/**
 * The leader's node acts. A node that died may leave its rqlited behind, which goes on leading. Then the lowest of the
 * others acts through that leader, and removes it first.
 */
const mayAct = ({ context }: Turn, view: RaftSeen, voters: readonly VoterStanding[]): boolean => {
  if (view.isLeader) return true
  const leader = voters.find((voter) => voter.raftId === view.leaderId)
  return leader?.condition === 'dead' && nodesUp(voters)[0] === context.self.peerId
}

/**
 * Membership is copied from Raft. The placement's epoch is the log's index at the look: the configuration seen is no younger.
 * @returns the placement to publish; undefined if it is known already, or while this node does not know where a voter is
 */
const newPlacement = ({ record, placed, isAhead, saved }: Turn, view: RaftSeen, wanted: number): Turn['placement'] => {
  const known = record === undefined ? [] : replicasKnown(record)
  const replicas = view.voters.flatMap(({ id }) => known.find(({ raftId }) => raftId === id) ?? []).sort(byId)
  if (record === undefined || replicas.length < view.voters.length) return undefined
  const isSame = canonicalText(replicas) === canonicalText([...placed].sort(byId))
  if (!isAhead && isSame && wanted === wantedReplicas(record)) return undefined
  const { recovery = 0 } = saved
  return { ...(recovery === 0 ? {} : { recovery }), epoch: view.lastLogIndex, replicationFactor: wanted, replicas }
}

/** The next change that this node makes to the members; undefined if it has nothing to do now. */
const nextAction = (turn: Turn, facts: RepairFacts): (() => void) | undefined => {
  const { nowMs, replica, context } = turn
  const { repair, removingUntilMs, retryAtMs } = replica.watch
  const move = planRepair(facts)
  if (nowMs < removingUntilMs) return undefined
  switch (move.kind) {
    case 'nothing':
      return repair && (() => abandonRepair(turn, 'it is no longer needed'))
    case 'wait':
      turn.watch({ lookAtMs: nowMs + BUSY_LOOK_MS })
      return undefined
    case 'seek': {
      const { parts, config } = context
      const hasTime = nowMs >= retryAtMs && parts.replicas.repairsUnderWay < config.replacementsAtOnce
      return repair === undefined && hasTime ? () => seekNewcomer(turn, facts.voters) : undefined
    }
    case 'remove':
      return () => remove(turn, move)
    case 'join':
      return () => instruct(turn, true)
  }
}

const remove = (turn: Turn, { raftId, why }: Extract<RepairMove, { kind: 'remove' }>): void => {
  const node = turn.context.labelOf(peerOfRaftId(raftId))
  turn.watch({ removingUntilMs: turn.nowMs + ANSWER_MS })
  turn.log('info', 'Removing a replica', { node, reason: why })
  turn.do({ type: 'removeVoter', ...keyOf(turn.replica), raftId })
}
