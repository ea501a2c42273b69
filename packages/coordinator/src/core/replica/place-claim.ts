import { settingsOf } from '@dbcluster/metadata'
import type { ReplicaAssignment, ReplicaState } from '@dbcluster/protocol'
import { needsRepair } from '../database/placement/repair-need.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keepsPlaceFor } from './repair-wake.js'
import { isRecovering, runOf } from './replica.js'

/** The wake cost of a database grows by 1 for every 25 MiB, because rqlite 8 rewrites the whole file at each start. */
const WAKE_COST_BYTES = 25 * 1024 * 1024
/** With this bound, even the largest database gives its place up when nobody uses it. */
const WAKE_COST_MAX = 8

/** What the policy needs to know of a replica that has a place, or waits for one. */
export interface Claim {
  readonly app: string
  /**
   * - `waiting`: it has no place
   * - `incomplete`: its database has too few places on other nodes to serve
   * - `stalled`: its database has enough places, and no leader
   * - `starting`: its database has enough places, and does not serve yet
   * - `serving`
   * - `leaving`: its process ends
   */
  readonly state: 'waiting' | 'incomplete' | 'stalled' | 'starting' | 'serving' | 'leaving'
  /** A newcomer, or a replica that an operator recovers. It comes first in the queue. */
  readonly isUrgent: boolean
  /** Whether the replica may use the place that is reserved for repairs. */
  readonly isForRepair: boolean
  /** Whether the replica is exempt from eviction. */
  readonly isPinned: boolean
  /**
   * Whether this replica can take a place without the risk of a deadlock. That holds if the database then has enough places to
   * serve, or if its replicas on all nodes with a lower peer id have places.
   */
  readonly isInOrder: boolean
  /** How many replicas on other nodes have places: none (`new`), too few to serve (`needed`), or enough (`spare`). */
  readonly demand: 'needed' | 'spare' | 'new'
  /** Set if a replica of the database is still starting, or else if one is waiting for a place. */
  readonly laggard: 'waiting' | 'starting' | undefined
  /** The cost of its next wake: 1 for a small database, at most `WAKE_COST_MAX`. */
  readonly wakeCost: number
}

/** Undefined if the replica neither has a place nor waits for one. */
export const claimOf = (pass: ReconcileContext): Claim | undefined => {
  const { replica, saved, record, hosting } = pass
  if (!replica.hasPlace && !wantsPlace(pass)) return undefined
  const isUrgent = saved.role !== undefined || isRecovering(replica)
  const run = replica.wish?.run ?? saved.run
  // All replicas of a newly established cluster are running, even if their first reports have not arrived yet.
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

/** Whether a replica without a place would start now if it had one. */
export const wantsPlace = (pass: ReconcileContext): boolean => {
  const { replica, context, nowMs } = pass
  return replica.phase === 'asleep'
    ? replica.wish !== undefined
    : replica.phase === 'up' && replica.actAtMs <= nowMs && context.mayStart && !awaitsSeal(pass)
}

/**
 * Whether a successor must wait until the empty database that it replaces is sealed. That database must be awake for the seal, so
 * the successor takes no place before then. The first replica is on the node that seals; the other replicas wait for its first
 * report.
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

/** The other replicas of its database, on nodes that answer. */
export const peersOf = ({ known, record, others, context, hosting }: ReconcileContext): readonly ReplicaAssignment[] =>
  (record === undefined ? (known?.decree.replicas ?? []) : others).filter(
    ({ peerId }) => peerId !== context.self.peerId && context.isLive(peerId) && !hosting.health.misses(peerId),
  )

/** A node reports `starting` for a run only when the replica has a place. */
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
