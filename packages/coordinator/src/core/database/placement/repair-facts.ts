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

/** Returns the condition of each voter in `raftIds`, as far as this node knows. Pass the voters of Raft's configuration to override the metadata. */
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
    // Find the replica that the node's reported `state` describes. If `state` has no address, it describes the node's original replica in the decree.
    const subject = state && (state.address ?? decree.replicas.find((replica) => replica.peerId === peerId))
    const status = subject?.raftId === raftId ? state?.status : undefined
    // A voter has been replaced if its node now reports a different replica. The reported replica must be the newer of the two,
    // because a voter enters the placement only after its node has reported that voter.
    const isReplaced = subject !== undefined && subject.raftId !== raftId && placed.some((one) => one.raftId === raftId)
    const barsPorts = status === 'lost' && state?.former !== undefined
    const condition = isReplaced || status === 'lost' ? 'dead' : conditionOf(view, raftId)
    const host = placed.find((one) => one.raftId === raftId)?.host
    return { raftId, condition, caughtUp: status === 'active', barsPorts, ...candidateOf(view.context, peerId, host) }
  })
  const move = pendingMove(record)
  if (move === undefined || !view.context.isMember(move.to) || nodeCondition(view, move.to) !== 'sound') return voters
  // Ignore the move if its target is already a voter and there is no surplus voter to remove. The target has then replaced a different voter.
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

/** Returns the sorted peer ids of the nodes that are up and host a voter. If the leader's node is dead, the first of them repairs the database. */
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

/** Classifies a node as dead, away, leaving or sound. The voters on the node inherit this condition. */
export const nodeCondition = ({ context, health }: NetworkView, peerId: string): VoterCondition => {
  if (health.isDead(peerId)) return 'dead'
  if (health.misses(peerId) || !context.isLive(peerId)) return 'away'
  return context.table.node(peerId)?.info.value.draining === true ? 'leaving' : 'sound'
}

/**
 * Returns the major versions of rqlite that the voters' nodes run now, in ascending order. Skips dead voters, because a repair removes them first.
 * A new replica can join only if it runs the same major version as all voters, because the snapshot format differs between versions.
 * The version in the decree cannot be used for that check, because nodes may have been upgraded since.
 */
export const majorsOf = (context: CoreContext, voters: readonly VoterStanding[]): readonly number[] => {
  const living = voters.filter(({ condition }) => condition !== 'dead')
  const majors = living.flatMap(({ peerId }) => context.table.node(peerId)?.info.value.rqliteMajor ?? [])
  return [...new Set(majors)].sort((a, b) => a - b)
}
