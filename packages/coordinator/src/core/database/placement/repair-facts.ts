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

/** The peer id in a Raft id, which has the form `peerId.incarnation.random`. */
export const peerOfRaftId = (raftId: string): string => raftId.split('.')[0] ?? ''

/** The condition of each voter, as far as this node knows. @param raftIds the voters in Raft's configuration; by default those in the metadata */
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
    // Find the replica that the node's report is about. A report without an address is about the replica assigned at the database's creation.
    const subject = state && (state.address ?? decree.replicas.find((replica) => replica.peerId === peerId))
    const status = subject?.raftId === raftId ? state?.status : undefined
    // If the voter's node now reports a different replica, the voter has been replaced. That report cannot be the outdated one,
    // because a voter enters the placement only after its node has reported it.
    const isReplaced = subject !== undefined && subject.raftId !== raftId && placed.some((one) => one.raftId === raftId)
    const barsPorts = status === 'lost' && state?.former !== undefined
    const condition = isReplaced || status === 'lost' ? 'dead' : conditionOf(view, raftId)
    const host = placed.find((one) => one.raftId === raftId)?.host
    return { raftId, condition, caughtUp: status === 'active', barsPorts, ...candidateOf(view.context, peerId, host) }
  })
  const move = pendingMove(record)
  if (move === undefined || !view.context.isMember(move.to) || nodeCondition(view, move.to) !== 'sound') return voters
  // Ignore the move if the target node has joined and there are not too many voters. The target has then replaced some other voter.
  if (voters.some(({ peerId }) => peerId === move.to) && voters.length <= wantedReplicas(record)) return voters
  return voters.map((voter) =>
    voter.peerId === move.from && voter.condition === 'sound'
      ? { ...voter, condition: 'leaving', movesTo: move.to }
      : voter,
  )
}

/** The node to which a replica is being moved. Undefined if there is no move, or if the database also needs another change of its voters. */
export const moveTarget = (voters: readonly VoterStanding[], wanted: number): string | undefined => {
  const needsMore = voters.some(
    ({ condition, movesTo }) => condition === 'dead' || (condition === 'leaving' && !movesTo),
  )
  return needsMore || voters.length < wanted ? undefined : voters.find(({ movesTo }) => movesTo)?.movesTo
}

/** Nodes that may host the next new replica: the target of a move, or else all live members without a working replica. */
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

/** The sorted peer ids of the voters' nodes that are up. If the leader's node is dead, the first node in this list carries out the repair. */
export const nodesUp = (voters: readonly VoterStanding[]): readonly string[] => {
  const up = voters.filter(({ condition }) => condition === 'sound' || condition === 'leaving')
  return up.map(({ peerId }) => peerId).sort()
}

const conditionOf = (view: NetworkView, raftId: string): VoterCondition => {
  const { members } = view.context
  const isKnown = members.some((member) => raftId.startsWith(`${member.peerId}.${member.incarnation}.`))
  // The voter is dead if its node lost its store or was removed from the roster. Even if that node is back, it no longer knows this replica.
  return isKnown ? nodeCondition(view, peerOfRaftId(raftId)) : 'dead'
}

/** The condition of a node, which applies to all voters on it. */
export const nodeCondition = ({ context, health }: NetworkView, peerId: string): VoterCondition => {
  if (health.isDead(peerId)) return 'dead'
  if (health.misses(peerId) || !context.isLive(peerId)) return 'away'
  return context.table.node(peerId)?.info.value.draining === true ? 'leaving' : 'sound'
}

/**
 * The major versions of rqlite that the nodes of these voters run now, in ascending order. The version in the decree may be
 * outdated, because nodes are upgraded one by one. A new replica joins only if all voters run its own major version, because the
 * format of snapshots differs between versions. Dead voters do not count, because they are removed first.
 */
export const majorsOf = (context: CoreContext, voters: readonly VoterStanding[]): readonly number[] => {
  const living = voters.filter(({ condition }) => condition !== 'dead')
  const majors = living.flatMap(({ peerId }) => context.table.node(peerId)?.info.value.rqliteMajor ?? [])
  return [...new Set(majors)].sort((a, b) => a - b)
}
