import { effectiveReplicas, pendingMove, wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { Health } from '../../network/health.js'
import type { VoterCondition, VoterStanding } from './repair-plan.js'
import { candidateOf } from './spread.js'

/** What this node knows of the other nodes. */
export interface NetworkView {
  readonly context: CoreContext
  readonly health: Pick<Health, 'isDead' | 'misses'>
}

/** The node that a Raft server is on. Its id begins with the peer id, and has the incarnation of that node's store next. */
export const peerOfRaftId = (raftId: string): string => raftId.split('.')[0] ?? ''

/** The condition of each voter, as far as this node knows. @param raftIds the voters in Raft's configuration; by default the placed ones */
export const standingsOf = (
  view: NetworkView,
  record: DatabaseRecord,
  raftIds = effectiveReplicas(record).map(({ raftId }) => raftId),
): readonly VoterStanding[] => {
  const { decree, placement, replicas } = record
  const placed = [...decree.replicas, ...(placement?.replicas ?? [])]
  const voters = raftIds.map((raftId): VoterStanding => {
    const peerId = peerOfRaftId(raftId)
    const reported = replicas[peerId]?.value
    const state = reported?.clusterId === decree.clusterId ? reported : undefined
    // Without an address it is the address in the decree.
    const subject = state && (state.address ?? decree.replicas.find((replica) => replica.peerId === peerId))
    const status = subject?.raftId === raftId ? state?.status : undefined
    // A leader places a voter only after that voter's node has reported it. So a report of another replica is newer.
    const isReplaced = subject !== undefined && subject.raftId !== raftId && placed.some((one) => one.raftId === raftId)
    const barsPorts = status === 'lost' && state?.former !== undefined
    const condition = isReplaced || status === 'lost' ? 'dead' : conditionOf(view, raftId)
    const host = placed.find((one) => one.raftId === raftId)?.host
    return { raftId, condition, caughtUp: status === 'active', barsPorts, ...candidateOf(view.context, peerId, host) }
  })
  const move = pendingMove(record)
  if (move === undefined || !view.context.isMember(move.to) || nodeCondition(view, move.to) !== 'sound') return voters
  // The target may have taken the place of another replica. Then the moving one is still needed.
  if (voters.some(({ peerId }) => peerId === move.to) && voters.length <= wantedReplicas(record)) return voters
  return voters.map((voter) =>
    voter.peerId === move.from && voter.condition === 'sound'
      ? { ...voter, condition: 'leaving', movesTo: move.to }
      : voter,
  )
}

/** The target of a move, if that is the only change that the voters need. */
export const moveTarget = (voters: readonly VoterStanding[], wanted: number): string | undefined => {
  const needsMore = voters.some(
    ({ condition, movesTo }) => condition === 'dead' || (condition === 'leaving' && !movesTo),
  )
  return needsMore || voters.length < wanted ? undefined : voters.find(({ movesTo }) => movesTo)?.movesTo
}

/** Nodes that may take the next newcomer: the target of a move, or else live members without a replica that is well. */
export const candidates = (
  context: CoreContext,
  voters: readonly VoterStanding[],
  wanted: number,
): readonly string[] => {
  const holding = new Set(voters.filter(({ condition }) => condition !== 'dead').map(({ peerId }) => peerId))
  const target = moveTarget(voters, wanted)
  return (target === undefined ? context.liveMembers() : [target]).filter((peerId) => {
    const info = context.table.node(peerId)?.info.value
    return !holding.has(peerId) && info?.draining !== true && info?.stopping !== true
  })
}

/** Nodes with a voter that are up, the lowest peer id first: that one acts where no leader's node does. */
export const nodesUp = (voters: readonly VoterStanding[]): readonly string[] => {
  const up = voters.filter(({ condition }) => condition === 'sound' || condition === 'leaving')
  return up.map(({ peerId }) => peerId).sort()
}

const conditionOf = (view: NetworkView, raftId: string): VoterCondition => {
  const { members } = view.context
  const isKnown = members.some((member) => raftId.startsWith(`${member.peerId}.${member.incarnation}.`))
  // A node that lost its store, or was forgotten and came back, does not know this replica any more.
  return isKnown ? nodeCondition(view, peerOfRaftId(raftId)) : 'dead'
}

/** The condition that a member gives to its voters. */
export const nodeCondition = ({ context, health }: NetworkView, peerId: string): VoterCondition => {
  if (health.isDead(peerId)) return 'dead'
  if (health.misses(peerId) || !context.isLive(peerId)) return 'away'
  return context.table.node(peerId)?.info.value.draining === true ? 'leaving' : 'sound'
}

/**
 * The major versions of rqlite that the nodes of these voters run now, in ascending order. Members move to a newer major one by one,
 * so the major in the decree is only that of the creation. A newcomer joins only if this is its own major and no other: the leader
 * sends it a snapshot, and the format of that differs between majors. A dead voter is removed first, so it does not count.
 */
export const majorsOf = (context: CoreContext, voters: readonly VoterStanding[]): readonly number[] => {
  const living = voters.filter(({ condition }) => condition !== 'dead')
  const majors = living.flatMap(({ peerId }) => context.table.node(peerId)?.info.value.rqliteMajor ?? [])
  return [...new Set(majors)].sort((a, b) => a - b)
}
