import { backoffMs } from '@dbcluster/base/portable'
import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'
import type { RaftPeer, ReplicaStart } from '@dbcluster/rqlite'
import { raftAddress, replicasKnown, wasAt } from '../database/repair/repair-facts.js'
import type { PortOffer } from '../host-questions.js'
import type { Room } from '../network/consensus/leases.js'
import { disownedBy } from './disowned.js'
import { isRecovering, NEVER } from './replica.js'
import type { Turn } from './turn.js'

/** So long after its start, a replica without a leader is started again if it or the others have moved. */
const SEEK_MS = 1_000
/** One that has known no leader for so long while the others serve is started again in any case: they cannot find it. */
const STRANDED_MS = 6_000
/** A replica that its database can do without waits so long for the others to serve. They come up sooner if it does not start with them. */
const SPARE_WAITS_MS = 5_000
/** Pauses after starts that failed. */
const START_PAUSES_MS = { firstMs: 500, maxMs: 15_000 } as const

/** Starts the rqlited of a replica when its time has come, with the state that it has. Nothing is agreed upon before. */
export const start = (turn: Turn): boolean => {
  const { replica, saved, nowMs, known, context } = turn
  if (replica.phase !== 'up' || !context.mayStart || !turn.isDue(replica.actAtMs)) return false
  // While its cluster is being created, the coordinator of that proposes again without this node.
  if (replica.failures > 0 && turn.record === undefined) return false
  // What the record disowns goes once records have been compared. Until then it must not join the others again: Raft would have it as a
  // voter while it goes.
  if (known === undefined || disownedBy(known, saved) !== undefined || replica.unwantedMs !== undefined) return false
  const { name, assignment } = saved
  if (assignment.host !== context.host) {
    // Its node has another host than before. It keeps its ports there, if it can.
    const here = { ...assignment, host: context.host }
    if (wasAt(known, here)) seekPorts(turn)
    else moveTo(turn, here)
    return true
  }
  const how = startOf(turn, known)
  const { decree, established, placement } = known
  const bootstraps = decree.replicas[0]?.raftId === assignment.raftId
  const raftIds = effectiveReplicas(known).map(({ raftId }) => raftId)
  const rank = established && how.kind === 'restart' ? startRank(name, raftIds, assignment.raftId) : undefined
  if (rank !== undefined && letsOthersFirst(turn, rank)) return false
  const recovery = replica.recovering ?? Math.max(saved.recovery ?? 0, placement?.recovery ?? 0)
  turn.do({
    type: 'startReplica',
    name,
    decree,
    assignment,
    start: how,
    ...(recovery === 0 ? {} : { recovery }),
    ...(bootstraps && !established ? { gather: decree.replicationFactor } : {}),
    ...(rank === undefined ? {} : { rank }),
    ...(rank !== undefined && replica.hasSlept && turn.isServedWithout ? { isSpare: true } : {}),
  })
  // Who wanted a database made from a file here has gone with this node's last run.
  const isForsaken = bootstraps && saved.spawned && decree.seed !== undefined
  const { successorAfterMs, abandonMs } = context.config
  turn.become({
    process: 'starting',
    processSinceMs: nowMs,
    actAtMs: NEVER,
    hasSlept: false,
    hasMoved: replica.hasMoved && how.kind !== 'rejoin',
    abandonAtMs: nowMs + (isForsaken ? successorAfterMs : abandonMs * (1 + 0.2 * context.turn)),
  })
  turn.watch({ lookAtMs: Math.max(replica.watch.lookAtMs, nowMs + SEEK_MS) })
  if (!saved.spawned) turn.save({ spawned: true })
  return true
}

/** Whether its database can do without it for now: the others are a majority, and about to serve. */
const letsOthersFirst = (turn: Turn, rank: number): boolean => {
  const { replica, others, majority, context } = turn
  if (rank < majority || !replica.hasSlept || turn.isServedWithout || replica.takesName) return false
  const coming = others.filter(({ peerId }) => context.isLive(peerId) && turn.stateOf(peerId)?.status !== 'lost')
  return coming.length >= majority && !turn.isDue((replica.comesSinceMs ?? Number.NEGATIVE_INFINITY) + SPARE_WAITS_MS)
}

/**
 * Its rqlited knows no leader. If it has old addresses of the others, this node starts it again with the new ones. If the others serve and
 * have its old address, it joins them again.
 * @param voters as its rqlited has them
 */
export const onLeaderless = (turn: Turn, voters: readonly RaftPeer[], sinceMs: number): void => {
  const { replica, saved, nowMs, record } = turn
  if (replica.phase !== 'up' || saved.role !== undefined || record === undefined || isRecovering(replica)) return
  const runsMs = nowMs - replica.processSinceMs
  const known = votersOf(record, saved.assignment)
  const areElsewhere = voters.some(({ id, address }) => known.some((own) => own.id === id && own.address !== address))
  const isStranded = replica.hasMoved || Math.min(runsMs, nowMs - sinceMs) >= STRANDED_MS
  if (runsMs < SEEK_MS || !(areElsewhere || (isStranded && turn.isServedWithout))) return
  turn.log('warn', 'A replica cannot reach the other replicas, and is started again')
  turn.become({ process: 'down', actAtMs: 0, hasMoved: true })
}

/** It did not come up: it is started again after a pause, as soon as its database can be used. */
export const startLater = (turn: Turn): void => {
  const { nowMs, replica } = turn
  const { phase, failures, comesSinceMs = nowMs } = replica
  turn.become({ process: 'down', failures: failures + 1, comesSinceMs })
  if (phase === 'up') turn.become({ actAtMs: nowMs + backoffMs(failures, START_PAUSES_MS) })
}

/** Another program has its ports, or a replica of its database was at this address before: it gets others. */
export const seekPorts = (turn: Turn): void => {
  const { context, saved } = turn
  const { leases, replicas } = context.parts
  turn.become({ process: 'down', actAtMs: NEVER })
  const answer = (room: Room): void => replicas.turn(saved, (later) => onRoom(later, room))
  leases.begin({ from: context.self.peerId, name: saved.name, answer })
}

const onRoom = (turn: Turn, room: Room): void => {
  if (turn.replica.phase !== 'up') return
  if ('declined' in room) {
    turn.log('error', 'A replica cannot start: no ports are free', { reason: room.declined })
    return startLater(turn)
  }
  const { host, httpPort, raftPort } = room.offer
  turn.log('warn', 'A replica moves to other ports: another program has its own', {
    raft_port: raftPort,
    former_raft_port: turn.saved.assignment.raftPort,
  })
  turn.context.parts.leases.take(turn.saved.name, room.offer)
  turn.become({ actAtMs: 0 })
  moveTo(turn, { host, httpPort, raftPort })
}

const moveTo = (turn: Turn, address: PortOffer): void => {
  turn.save({ assignment: { ...turn.saved.assignment, ...address } })
  turn.become({ hasMoved: true })
  turn.tell({ status: 'starting' })
}

/** How its rqlited is to come up. */
const startOf = (turn: Turn, record: DatabaseRecord): ReplicaStart => {
  const { replica, saved } = turn
  const { assignment, role, spawned } = saved
  if (isRecovering(replica)) return { kind: 'recover' }
  if (role === 'warm') return { kind: 'warm' }
  const voters = votersOf(record, assignment)
  const others = voters.filter(({ id }) => id !== assignment.raftId).map(({ address }) => address)
  if (role === 'joining') return { kind: 'join', addresses: others }
  if (replica.hasMoved && turn.isServedWithout) return { kind: 'rejoin', addresses: others }
  if (spawned) return { kind: 'restart', voters }
  const [first = assignment] = record.decree.replicas
  return first.raftId === assignment.raftId ? { kind: 'bootstrap' } : { kind: 'join', addresses: [raftAddress(first)] }
}

/** Where each voter of a database is, as far as this node knows. */
const votersOf = (record: DatabaseRecord, own: ReplicaAssignment): readonly RaftPeer[] => {
  const known = [own, ...replicasKnown(record)]
  return effectiveReplicas(record).map((placed) => ({
    id: placed.raftId,
    address: raftAddress(known.find(({ raftId }) => raftId === placed.raftId) ?? placed),
  }))
}

/**
 * A replica's place among those of its database that start together, from 0. All nodes compute the same order. Each name has
 * another one, so that the nodes share the work.
 */
export const startRank = (name: string, raftIds: readonly string[], own: string): number | undefined => {
  const position = [...raftIds].sort().indexOf(own)
  const shift = [...name].reduce((sum, letter) => sum + (letter.codePointAt(0) ?? 0), 0)
  return position < 0 ? undefined : (position + shift) % raftIds.length
}
