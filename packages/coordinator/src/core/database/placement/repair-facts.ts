import { effectiveReplicas, pendingMove, toldState, wantedReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { Health } from '../../network/health.js'
import { mayHost } from './log-hosts.js'
import type { RepairFacts, VoterCondition, VoterStanding } from './repair-plan.js'
import { candidateOf } from './spread.js'

/** What this node knows of the other nodes. */
export interface NetworkView {
  readonly context: CoreContext
  readonly health: Pick<Health, 'isDead' | 'misses' | 'awaitsZone'>
}

/** The peer id in a Raft id, which has the form `peerId.incarnation.random`. */
export const peerOfRaftId = (raftId: string): string => raftId.split('.')[0] ?? ''

/** Returns the condition of each voter in `raftIds`, as far as this node knows. `raftIds` defaults to the voters listed in the metadata. */
export const standingsOf = (
  view: NetworkView,
  record: DatabaseRecord,
  raftIds = effectiveReplicas(record).map(({ raftId }) => raftId),
): readonly VoterStanding[] => {
  const { decree, placement } = record
  const placed = [...decree.replicas, ...(placement?.replicas ?? [])]
  const voters = raftIds.map((raftId): VoterStanding => {
    const peerId = peerOfRaftId(raftId)
    const state = toldState(record, peerId)
    // Find out which replica the node's report is about. A report without an address is about the replica made at the database's creation.
    const subject = state && (state.address ?? decree.replicas.find((replica) => replica.peerId === peerId))
    const status = subject?.raftId === raftId ? state?.status : undefined
    // The node has replaced this voter if it now reports a different Raft id.
    // Such a report cannot predate the voter, because a voter enters `placed` only after its node has reported the voter's id.
    const isReplaced = subject !== undefined && subject.raftId !== raftId && placed.some((one) => one.raftId === raftId)
    const barsPorts = status === 'lost' && state?.former !== undefined
    const isLost = isReplaced || status === 'lost'
    // The voter's node has lost its metadata store or left the roster. Even if that node is back, it has forgotten this replica.
    const hasLeft = !view.context.members.some((member) => raftId.startsWith(`${member.peerId}.${member.incarnation}.`))
    const condition = (isSharedLog(record.name) ? conditionInLog : conditionOf)(view, peerId, isLost || hasLeft)
    const host = placed.find((one) => one.raftId === raftId)?.host
    const caughtUp = status === 'active'
    return {
      raftId,
      condition,
      caughtUp,
      isLost,
      hasLeft,
      barsPorts,
      ...candidateOf(view.context, peerId, host),
    }
  })
  const move = pendingMove(record)
  if (move === undefined || !view.context.isMember(move.to) || nodeCondition(view, move.to) !== 'sound') return voters
  // Ignore the move if a repair has already put a voter on the target node. A voter added by the move would raise the count above `wantedReplicas`.
  if (voters.some(({ peerId }) => peerId === move.to) && voters.length <= wantedReplicas(record)) return voters
  return voters.map((voter) =>
    voter.peerId === move.from && voter.condition === 'sound'
      ? { ...voter, condition: 'leaving', movesTo: move.to }
      : voter,
  )
}

const conditionOf = (view: NetworkView, peerId: string, isGone: boolean): VoterCondition =>
  isGone ? 'dead' : nodeCondition(view, peerId)

/** Only the same node can replace a voter of a shared log. So none is leaving, and none is dead while its node is down. */
const conditionInLog = (view: NetworkView, peerId: string, isGone: boolean): VoterCondition => {
  const condition = nodeCondition(view, peerId)
  if (condition === 'dead' || condition === 'away' || !view.context.isMember(peerId)) return 'away'
  return isGone ? 'dead' : 'sound'
}

/** Returns the node to which a replica is being moved. Undefined if there is no move, or if a voter must first be added or replaced. */
export const moveTarget = (voters: readonly VoterStanding[], wanted: number): string | undefined => {
  const needsMore = voters.some(
    ({ condition, movesTo }) => condition === 'dead' || (condition === 'leaving' && !movesTo),
  )
  return needsMore || voters.length < wanted ? undefined : voters.find(({ movesTo }) => movesTo)?.movesTo
}

/** Returns the nodes that may host a new replica: the target node during a move, and otherwise the live nodes without a working replica. */
export const candidates = (
  context: CoreContext,
  { name, voters, wanted }: { readonly name: string } & Pick<RepairFacts, 'voters' | 'wanted'>,
): readonly string[] => {
  const holding = new Set(voters.filter(({ condition }) => condition !== 'dead').map(({ peerId }) => peerId))
  const target = moveTarget(voters, wanted)
  return (target === undefined ? context.liveMembers() : [target]).filter((peerId) => {
    const info = context.table.node(peerId)?.info.value
    const isWilling = isSharedLog(name) ? mayHost(name, peerId) : info?.draining !== true
    return !holding.has(peerId) && isWilling && info?.stopping !== true
  })
}

/** Returns the sorted peer ids of the live nodes that host a voter. The first node in the list does the repair if the leader's node is dead. */
export const nodesUp = (voters: readonly VoterStanding[]): readonly string[] => {
  const up = voters.filter(({ condition }) => condition === 'sound' || condition === 'leaving')
  return up.map(({ peerId }) => peerId).sort()
}

/** Classifies a node as `dead`, `away` (not responding), `leaving` (being drained) or `sound` (healthy). */
export const nodeCondition = ({ context, health }: NetworkView, peerId: string): VoterCondition => {
  if (health.isDead(peerId) && !health.awaitsZone(peerId)) return 'dead'
  if (health.misses(peerId) || !context.isLive(peerId)) return 'away'
  return context.table.node(peerId)?.info.value.draining === true ? 'leaving' : 'sound'
}

/**
 * Returns the major rqlite versions that the voters run, in ascending order. A new replica must match, because snapshot formats differ by version.
 * Dead voters do not count, because a repair removes them before it adds the new replica.
 */
export const majorsOf = (context: CoreContext, voters: readonly VoterStanding[]): readonly number[] => {
  const living = voters.filter(({ condition }) => condition !== 'dead')
  // Use the nodes' current records. The version saved at the database's creation is outdated after an upgrade.
  const majors = living.flatMap(({ peerId }) => context.table.node(peerId)?.info.value.rqliteMajor ?? [])
  return [...new Set(majors)].sort((a, b) => a - b)
}
