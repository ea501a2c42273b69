import { settingsOf } from '@dbcluster/metadata'
import type { ReplicaAssignment, ReplicaState } from '@dbcluster/protocol'
import { needsRepair } from '../database/placement/repair-need.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keepsPlaceFor } from './repair-wake.js'
import { isRecovering, runOf } from './replica.js'

/** Each 25 MiB of data adds 1 to a replica's `wakeCost`. Large databases wake slowly, because rqlite 8 rewrites the whole file at each start. */
const WAKE_COST_BYTES = 25 * 1024 * 1024
/** The maximum of `wakeCost`. A high cost delays eviction, but even the largest database must be evicted when nobody uses it. */
const WAKE_COST_MAX = 8

/** The eviction policy's view of a replica that has a place or waits for one. A place is the node's permission to run an rqlited. */
export interface Claim {
  readonly app: string
  /**
   * - `waiting`: the replica waits for a place (the node's permission to run an rqlited)
   * - `incomplete`: the replica has a place, but too few other replicas have one for the database to serve
   * - `stalled`: enough replicas have places, but the database has no leader
   * - `starting`: enough replicas have places, but the database does not serve yet
   * - `serving`: a majority of the replicas is ready
   * - `leaving`: the replica's process is stopping
   */
  readonly state: 'waiting' | 'incomplete' | 'stalled' | 'starting' | 'serving' | 'leaving'
  /** Whether the replica starts ahead of other waiting replicas. True if it is joining an existing cluster, or if an operator is recovering it. */
  readonly isUrgent: boolean
  /** Whether the replica may use the part of the node's capacity (`database.max_awake`) that is reserved for repairs. */
  readonly isForRepair: boolean
  /** Whether the replica is exempt from eviction. */
  readonly isPinned: boolean
  /**
   * Whether this replica can start without risking a deadlock. In a deadlock, partly started databases fill the nodes and wait for each other.
   * A start is safe if it lets the database serve. It is also safe if no node with a lower peer id has a waiting replica of this database.
   */
  readonly isInOrder: boolean
  /** How much the database needs this replica. `new`: no other replica has permission to run. `needed`: too few have it. `spare`: enough have it. */
  readonly demand: 'needed' | 'spare' | 'new'
  /** Why the database is not fully awake. `starting`: some replica is not ready yet. `waiting`: none is starting, but one awaits permission to run. */
  readonly laggard: 'waiting' | 'starting' | undefined
  /** The relative cost of waking the replica again: 1 for a small database, at most `WAKE_COST_MAX`. */
  readonly wakeCost: number
}

/** Describes a replica for the eviction policy. Returns undefined if the replica neither holds nor wants permission to run its rqlited. */
export const claimOf = (pass: ReconcileContext): Claim | undefined => {
  const { replica, saved, record, hosting } = pass
  if (!replica.hasPlace && !wantsPlace(pass)) return undefined
  const isUrgent = saved.role !== undefined || isRecovering(replica)
  const run = replica.wish?.run ?? saved.run
  // Creating a database starts all its replicas. So until the database first sleeps, a replica that has reported no state counts as `starting`.
  const unreported =
    record !== undefined && run === 1 ? { clusterId: saved.clusterId, status: 'starting' as const } : undefined
  const peers = peersOf(pass).map(({ peerId }) => ({ peerId, state: pass.stateOf(peerId) ?? unreported }))
  const without = peers.filter(({ state }) => !hasPlace(state, run))
  const elsewhere = peers.length - without.length
  // A new cluster needs all its replicas. An established one needs a majority.
  const needed = record === undefined ? (pass.known?.decree.replicas.length ?? 1) : pass.majority
  const isComplete = isUrgent || elsewhere + 1 >= needed
  const awaited = without.filter(({ state }) => state?.status !== 'lost' && state?.status !== 'failed')
  const isStarting = replica.process !== 'ready' || peers.some(({ state }) => state?.status === 'starting')
  const state = stateOf(pass, isComplete)
  const isWanted = state === 'serving' && pinnedBy(pass) !== undefined
  return {
    app: saved.name.slice(0, saved.name.indexOf('_')),
    state,
    isUrgent,
    isForRepair: isUrgent || needsRepair(hosting, record),
    isPinned: isUrgent || record === undefined || replica.takesName || isWanted,
    isInOrder: isComplete || awaited.every(({ peerId }) => peerId > pass.context.self.peerId),
    demand: elsewhere === 0 ? 'new' : elsewhere < needed ? 'needed' : 'spare',
    laggard: isStarting ? 'starting' : awaited.length > 0 ? 'waiting' : undefined,
    wakeCost: Math.min(1 + Math.floor((replica.watch.dataBytes ?? 0) / WAKE_COST_BYTES), WAKE_COST_MAX),
  }
}

/** Whether the replica would start now if the node allowed one more rqlited to run. */
export const wantsPlace = (pass: ReconcileContext): boolean => {
  const { replica, context, nowMs } = pass
  return replica.phase === 'asleep'
    ? replica.wish !== undefined
    : replica.phase === 'up' && replica.actAtMs <= nowMs && context.mayStart && !awaitsSeal(pass)
}

/**
 * Whether this replica must wait for a seal. Before an import replaces an empty database, the empty one is sealed so that it refuses new tables.
 * Sealing wakes the empty database. If this replica started first, the node might have no capacity left for that wake.
 * The node that hosts the first new replica sets the seal. The other nodes wait until the first replica reports a status.
 */
export const awaitsSeal = (pass: ReconcileContext): boolean => {
  const { known, context, hosting } = pass
  if (known?.established !== false || !known.decree.ifEmpty) return false
  const first = known.decree.replicas[0]?.peerId ?? ''
  return first === context.self.peerId ? hosting.creations.lacksSeal(known) : pass.stateOf(first) === undefined
}

/** Why a database cannot be evicted; undefined if it can. */
export const pinnedBy = (pass: ReconcileContext): string | undefined =>
  settingsOf(pass.record).hibernationTimeoutMs === 0 ? 'its hibernation_timeout is 0' : keepsPlaceFor(pass)

/** The other replicas of the database, except those on nodes that do not respond. */
export const peersOf = ({ known, record, others, context, hosting }: ReconcileContext): readonly ReplicaAssignment[] =>
  (record === undefined ? (known?.decree.replicas ?? []) : others).filter(
    ({ peerId }) => peerId !== context.self.peerId && context.isLive(peerId) && !hosting.health.misses(peerId),
  )

/** Whether a replica has reported that it may run its rqlited. `run` is the number of an awake period; reports from earlier periods are ignored. */
export const hasPlace = (state: ReplicaState | undefined, run: number): boolean =>
  (state?.status === 'active' || state?.status === 'starting') && state.waits !== true && runOf(state) >= run

const stateOf = (pass: ReconcileContext, isComplete: boolean): Claim['state'] => {
  const { phase, process, watch, hasPlace } = pass.replica
  if (!hasPlace) return 'waiting'
  if (phase === 'stopping' || phase === 'removing') return 'leaving'
  if (!isComplete) return 'incomplete'
  if (watch.isUnavailable) return 'stalled'
  const serves = pass.record !== undefined && pass.activeOthers + (process === 'ready' ? 1 : 0) >= pass.majority
  return serves ? 'serving' : 'starting'
}
