import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { VoterCondition, VoterStanding } from './repair-plan.js'

/** The node that a Raft server is on. Its id begins with the peer id, and has the incarnation of that node's store next. */
export const peerOfRaftId = (raftId: string): string => raftId.split('.')[0] ?? ''

/** How the node of each voter is doing, as far as this node knows. @param raftIds the voters: those that are placed, unless Raft says otherwise */
export const standingsOf = (
  context: CoreContext,
  record: DatabaseRecord,
  raftIds = effectiveReplicas(record).map(({ raftId }) => raftId),
): readonly VoterStanding[] => {
  const { decree, placement, replicas } = record
  const placed = [...decree.replicas, ...(placement?.replicas ?? [])]
  return raftIds.map((raftId) => {
    const peerId = peerOfRaftId(raftId)
    const told = replicas[peerId]?.value
    const state = told?.clusterId === decree.clusterId ? told : undefined
    // Without an address it is the one that was decreed.
    const subject = state && (state.address ?? decree.replicas.find((replica) => replica.peerId === peerId))
    const status = subject?.raftId === raftId ? state?.status : undefined
    // A leader places a voter only after that voter's node has told of it. What the node tells of another replica is newer then.
    const isReplaced = subject !== undefined && subject.raftId !== raftId && placed.some((one) => one.raftId === raftId)
    const condition = isReplaced || status === 'lost' ? 'dead' : conditionOf(context, raftId)
    return { raftId, peerId, condition, caughtUp: status === 'active', load: context.loadOf(peerId) }
  })
}

/** Nodes with a voter that are up, the lowest peer id first: that one acts where no leader's node does. */
export const nodesUp = (voters: readonly VoterStanding[]): readonly string[] => {
  const up = voters.filter(({ condition }) => condition === 'sound' || condition === 'leaving')
  return up.map(({ peerId }) => peerId).sort()
}

const conditionOf = (context: CoreContext, raftId: string): VoterCondition => {
  const { parts, members } = context
  const peerId = peerOfRaftId(raftId)
  const isKnown = members.some((member) => raftId.startsWith(`${member.peerId}.${member.incarnation}.`))
  // A node that lost its store, or was forgotten and came back, does not know this replica any more.
  if (!isKnown || parts.health.isDead(peerId)) return 'dead'
  if (parts.health.misses(peerId) || !context.isLive(peerId)) return 'away'
  return context.table.node(peerId)?.info.value.draining === true ? 'leaving' : 'sound'
}

/** Replicas that a database has, or had. What a replica's node tells comes before the placement, a copy of what a leader believed. */
export const replicasKnown = (record: DatabaseRecord): readonly ReplicaAssignment[] => {
  const told = Object.entries(record.replicas).flatMap(([peerId, { value }]) =>
    value.address === undefined ? [] : [{ peerId, ...value.address }],
  )
  return [...told, ...(record.placement?.replicas ?? []), ...record.decree.replicas]
}

/** `host:port`, with the brackets that an IPv6 address needs. */
export const raftAddress = ({ host, raftPort }: { readonly host: string; readonly raftPort: number }): string =>
  host.includes(':') ? `[${host}]:${raftPort}` : `${host}:${raftPort}`

/**
 * Whether a replica of this database was at this Raft address before. A member that has been away knows the others by
 * their addresses: a newcomer there, whose log is empty, would give it its vote in the place of the one that is gone, and
 * what was committed meanwhile would be lost.
 */
export const wasAt = (
  record: DatabaseRecord,
  { host, raftPort }: Pick<ReplicaAssignment, 'host' | 'raftPort'>,
): boolean => replicasKnown(record).some((replica) => replica.host === host && replica.raftPort === raftPort)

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
