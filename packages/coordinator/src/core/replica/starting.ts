import { backoffMs } from '@dbcluster/base/portable'
import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'
import type { RaftPeer, ReplicaStart } from '@dbcluster/rqlite'
import { standingsOf } from '../database/placement/repair-facts.js'
import { raftAddress, replicasKnown } from '../network/addresses.js'
import { disownedBy } from './disowned.js'
import { leniencyOf } from './leniency.js'
import { awaitsAddresses, hasAddress, hasReported, takeAddress } from './ports.js'
import type { ReconcileContext } from './reconcile-context.js'
import { isAdmitted, isRecovering, NEVER } from './replica.js'

/** The earliest time after its start at which a replica without a leader is restarted because addresses have changed. */
const SEEK_MS = 1_000
/** Replaces `SEEK_MS` if the replica has the right addresses of a majority. They may be about to elect a leader, which a restart would delay. */
const SEEK_WITH_MAJORITY_MS = 2_500
/** A replica that knows no leader for this long while the others serve is restarted, because they may have its former address. */
const STRANDED_MS = 6_000
/** Replaces `STRANDED_MS` if the replica's address has never changed. Its machine is then probably overloaded, and a restart adds load. */
const STRANDED_UNMOVED_MS = 60_000
/** Pauses after starts that failed. */
const START_PAUSES_MS = { firstMs: 500, maxMs: 15_000 } as const

/** Starts the rqlited of a replica when its time has come, with the state that it has. */
export const start = (pass: ReconcileContext): boolean => {
  const { replica, saved, nowMs, record, context } = pass
  if (replica.phase !== 'up' || !context.mayStart || !pass.isDue(replica.actAtMs) || !isAdmitted(replica)) return false
  // A held replica does not know its voters. A recovery needs none of them.
  if (saved.copy !== undefined && !isRecovering(replica) && !pass.isAhead) return false
  // An obsolete replica is removed once the metadata is synced. It must not start before that, or it could rejoin as a voter just
  // before its removal.
  if (record === undefined || disownedBy(record, saved) !== undefined || replica.unwantedMs !== undefined) return false
  const leniency = leniencyOf(pass)
  if (leniency === undefined) return false
  const { name, assignment } = saved
  if (!hasAddress(pass)) return takeAddress(pass, record)
  if (!isRecovering(replica) && awaitsAddresses(pass)) return false
  const how = startOf(pass, record)
  const { decree, placement } = record
  const voters = standingsOf(pass.hosting, record)
  // The replica with rank 0 stands for election, so rank only replicas that stay, and whose nodes are up.
  const staying = voters.filter(({ condition }) => condition === 'sound')
  const raftIds = (staying.length > 0 ? staying : voters).map(({ raftId }) => raftId)
  const rank = how.kind === 'restart' ? startRank(name, raftIds, assignment.raftId) : undefined
  // Report the address without the claim, because Raft's configuration may list it from now on.
  if (saved.role === 'joining' && pass.stateOf(context.self.peerId)?.claim) pass.report({ status: 'starting' })
  const recovery = replica.recovering ?? Math.max(saved.recovery ?? 0, placement?.recovery ?? 0)
  pass.emit({
    type: 'startReplica',
    name,
    decree,
    assignment,
    start: how,
    ...leniency,
    ...(saved.copied && { copied: saved.copied }),
    ...(recovery === 0 ? {} : { recovery }),
    ...(rank === undefined ? {} : { rank }),
  })
  pass.become({
    process: 'starting',
    processSinceMs: nowMs,
    actAtMs: NEVER,
    hasSlept: false,
    ports: 'held',
    hasMoved: replica.hasMoved && how.kind !== 'rejoin',
  })
  pass.watch({ pollAtMs: Math.max(replica.watch.pollAtMs, nowMs + SEEK_MS) })
  if (leniency.despiteDamage) pass.noteIntegrity({ startedDamaged: true })
  if (!saved.spawned) pass.save({ spawned: true })
  return true
}

/**
 * Restarts a replica that knows no leader, if old addresses may be the cause. Either its rqlited has old addresses of the other
 * replicas, or the others serve and have an old address of this one.
 * @param voters the configuration of the local rqlited
 */
export const onLeaderless = (pass: ReconcileContext, voters: readonly RaftPeer[], sinceMs: number): void => {
  const { replica, saved, nowMs, record } = pass
  if (replica.phase !== 'up' || saved.role !== undefined || record === undefined || isRecovering(replica)) return
  if (pass.context.info?.stopping === true) return
  const runsMs = nowMs - replica.processSinceMs
  const known = votersOf(record, saved.assignment)
  const moved = voters.filter(({ id, address }) => known.some((own) => own.id === id && own.address !== address))
  const reachable = pass.others.filter(
    ({ peerId, raftId }) =>
      pass.context.isLive(peerId) && hasReported(pass, peerId) && !moved.some(({ id }) => id === raftId),
  )
  const areElsewhere = moved.length > 0 && (reachable.length + 1 < pass.majority || runsMs >= SEEK_WITH_MAJORITY_MS)
  const hadNoPorts = saved.stopped?.run === 0 || saved.copied !== undefined
  const mayBeUnknown = replica.hasMoved || hadNoPorts || pass.stateOf(pass.context.self.peerId)?.former !== undefined
  const strandedMs = mayBeUnknown ? STRANDED_MS : STRANDED_UNMOVED_MS
  const isStranded = pass.isServedWithout && Math.min(runsMs, nowMs - sinceMs) >= strandedMs
  if (runsMs < SEEK_MS || !(areElsewhere || isStranded)) return
  pass.log('warn', 'A replica cannot reach the other replicas, and is started again', {
    reason: areElsewhere
      ? `it has old addresses of ${moved.length} of them`
      : `they have served without it for ${strandedMs / 1_000} s, and may have an old address of it`,
  })
  pass.become({ process: 'down', actAtMs: 0, hasMoved: true })
}

/** The start failed. The next one follows after a pause, as soon as the database can be used. */
export const startLater = (pass: ReconcileContext): void => {
  const { nowMs, replica } = pass
  const { phase, failures, wakingSinceMs = nowMs } = replica
  pass.become({ process: 'down', failures: failures + 1, wakingSinceMs })
  if (phase === 'up') pass.become({ actAtMs: nowMs + backoffMs(failures, START_PAUSES_MS) })
}

/** Chooses how to start the replica's rqlited. */
const startOf = (pass: ReconcileContext, record: DatabaseRecord): ReplicaStart => {
  const { replica, saved } = pass
  const { assignment, role } = saved
  if (isRecovering(replica)) return { kind: 'recover' }
  if (role === 'warm') return { kind: 'warm' }
  const voters = votersOf(record, assignment)
  const others = voters.filter(({ id }) => id !== assignment.raftId).map(({ address }) => address)
  if (role === 'joining') return { kind: 'join', addresses: others }
  if (replica.hasMoved && pass.isServedWithout) return { kind: 'rejoin', addresses: others, voters }
  return { kind: 'restart', voters }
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
 * A replica's position in the start order of its database, from 0. All nodes compute the same order. The order depends on the
 * database's name, so that the nodes share the work.
 */
export const startRank = (name: string, raftIds: readonly string[], own: string): number | undefined => {
  const position = [...raftIds].sort().indexOf(own)
  const shift = [...name].reduce((sum, letter) => sum + (letter.codePointAt(0) ?? 0), 0)
  return position < 0 ? undefined : (position + shift) % raftIds.length
}
