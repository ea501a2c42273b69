import { settingsOf } from '@dbcluster/metadata'
import { isSharedLog, type ReplicaAssignment, type ReplicaState } from '@dbcluster/protocol'
import { needsRepair } from '../database/placement/repair-need.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keepsPlaceFor } from './repair-wake.js'
import { isAdmitted, isRecovering, NEVER, runOf } from './replica.js'

/** The amount of data that adds 1 to a replica's `wakeCost`. Large databases wake slowly, because rqlite 8 rewrites the whole file at each start. */
const WAKE_COST_BYTES = 25 * 1024 * 1024
/** The maximum of `wakeCost`. A higher cost delays eviction, so without this cap a huge idle database could stay awake far too long. */
const WAKE_COST_MAX = 8
/**
 * The limits of a turn:
 * - `starting`: until the database serves
 * - `spare`: until this replica serves too
 * - `peers`: until the other replicas have their turns. A replica that starts late costs more work, so the nodes keep in step
 * - `alone`: if too few of its nodes are up for it to serve
 */
const TURN_MS = { starting: 8_000, spare: 3_000, peers: 2_000, alone: 500 } as const

/** What the eviction policy knows about a replica that has or wants a place (the node's permission to run an rqlited). */
export interface Claim {
  readonly app: string
  /**
   * - `waiting`: the replica waits for a place (the node's permission to run an rqlited)
   * - `queued`: the replica has kept its place over a restart of the node, and waits for its turn
   * - `incomplete`: the replica has a place, but too few other replicas have one for the database to serve
   * - `stalled`: enough replicas have places, but the database counts as unavailable for lack of a leader
   * - `starting`: enough replicas have places, but fewer than a majority are ready so far
   * - `serving`: a majority of the replicas is ready
   * - `leaving`: the replica's process is stopping
   */
  readonly state: 'waiting' | 'queued' | 'incomplete' | 'stalled' | 'starting' | 'serving' | 'leaving'
  /** Whether the replica starts ahead of other waiting replicas. True if it is joining an existing cluster, or if an operator is recovering it. */
  readonly isUrgent: boolean
  /** Whether no query waits for the replica, or its database has been serving without it for a while. Other starts go first then. */
  readonly isSecond: boolean
  /** Whether it sleeps without a stop record, so that even its reads wait for the wake. */
  readonly isUnreadable: boolean
  /** Whether the replica has just got its place, and its start still takes processor time. */
  readonly hasTurn: boolean
  /** Whether its run is ending. */
  readonly isStopping: boolean
  /** Whether the replica may use the part of the node's capacity (`database.max_awake`) that is reserved for repairs. */
  readonly isForRepair: boolean
  /** Whether the replica is exempt from eviction. */
  readonly isPinned: boolean
  /**
   * Whether the replicas with lower peer ids have their places, or the database can serve once this one runs.
   * Without that order, partly started databases could fill all nodes and deadlock.
   */
  readonly isInOrder: boolean
  /** How many other replicas of the database have permission to run: none (`new`), too few to serve (`needed`), or enough (`spare`). */
  readonly demand: 'needed' | 'spare' | 'new'
  /** Why the database is not fully awake: `starting` if any replica is still starting, or else `waiting` if one awaits permission to run. */
  readonly laggard: 'waiting' | 'starting' | undefined
  /** The relative cost of waking the replica again: 1 for a small database, at most `WAKE_COST_MAX`. */
  readonly wakeCost: number
}

/** Describes a replica for the eviction policy. Undefined if it neither has nor wants a place, and for a shared log, which has its own. */
export const claimOf = (pass: ReconcileContext): Claim | undefined => {
  const { replica, saved, record, hosting } = pass
  if ((!replica.hasPlace && !wantsPlace(pass)) || isSharedLog(saved.name)) return undefined
  const isUrgent = saved.role !== undefined || isRecovering(replica)
  const run = replica.wish?.run ?? saved.run
  const peers = peersOf(pass).map(({ peerId }) => ({ peerId, state: pass.stateOf(peerId) }))
  const without = peers.filter(({ state }) => !hasPlace(state, run))
  const elsewhere = peers.length - without.length
  const needed = pass.majority
  const isComplete = isUrgent || elsewhere + 1 >= needed
  const awaited = without.filter(({ state }) => state?.status !== 'lost' && state?.status !== 'failed')
  const isStarting = replica.process !== 'ready' || peers.some(({ state }) => state?.status === 'starting')
  const state = stateOf(pass, isComplete)
  const isWanted = state === 'serving' && pinnedBy(pass) !== undefined
  return {
    app: appOf(saved.name),
    state,
    isUrgent,
    isSecond: !isAdmitted(replica) && isSecond(pass),
    isUnreadable: replica.phase === 'asleep' && saved.stopped?.run !== saved.run,
    hasTurn: hasTurn(pass, { mayServe: isUrgent || peers.length + 1 >= needed, isAhead: awaited.length > 0 }),
    isStopping: replica.phase === 'stopping' || replica.closing !== undefined,
    isForRepair: isUrgent || needsRepair(hosting, record),
    isPinned: isUrgent || record === undefined || replica.takesName || isWanted,
    isInOrder: isComplete || awaited.every(({ peerId }) => peerId > pass.context.self.peerId),
    demand: elsewhere === 0 ? 'new' : elsewhere < needed ? 'needed' : 'spare',
    laggard: isStarting ? 'starting' : awaited.length > 0 ? 'waiting' : undefined,
    wakeCost: Math.min(1 + Math.floor((replica.watch.dataBytes ?? 0) / WAKE_COST_BYTES), WAKE_COST_MAX),
  }
}

export const appOf = (name: string): string => name.slice(0, name.indexOf('_'))

const isSecond = (pass: ReconcileContext): boolean => {
  const { phase, wantedUntilMs = 0, wakingSinceMs = 0 } = pass.replica
  if (phase !== 'up' || pass.record === undefined) return false
  return pass.isDue(pass.isServedWithout ? wakingSinceMs + TURN_MS.peers : wantedUntilMs)
}

/** @param isAhead whether a replica on a node that is up has no place yet */
const hasTurn = (pass: ReconcileContext, { mayServe, isAhead }: { mayServe: boolean; isAhead: boolean }): boolean => {
  const { phase, process, actAtMs, hasPlace, turnSinceMs } = pass.replica
  const pauses = actAtMs !== NEVER && actAtMs > pass.nowMs
  if (turnSinceMs === undefined || !hasPlace || phase !== 'up' || pauses) return false
  if (process === 'ready') return isAhead && !pass.isDue(turnSinceMs + TURN_MS.peers)
  return !pass.isDue(turnSinceMs + TURN_MS[pass.isServedWithout ? 'spare' : mayServe ? 'starting' : 'alone'])
}

/** Whether the replica would start now if the node allowed one more rqlited to run. */
export const wantsPlace = (pass: ReconcileContext): boolean => {
  const { replica, context, nowMs } = pass
  return replica.phase === 'asleep'
    ? replica.wish !== undefined
    : replica.phase === 'up' && replica.actAtMs <= nowMs && context.mayStart
}

/** Why a database cannot be evicted; undefined if it can. */
export const pinnedBy = (pass: ReconcileContext): string | undefined =>
  settingsOf(pass.record).hibernationTimeoutMs === 0 ? 'its hibernation_timeout is 0' : keepsPlaceFor(pass)

/** The other replicas of the database, except those on nodes that do not respond. */
const peersOf = ({ others, context, hosting }: ReconcileContext): readonly ReplicaAssignment[] =>
  others.filter(({ peerId }) => context.isLive(peerId) && !hosting.health.misses(peerId))

/** Whether a replica has reported that it may start its rqlited. `run` is the number of the current awake period; older reports do not count. */
export const hasPlace = (state: ReplicaState | undefined, run: number): boolean =>
  (state?.status === 'active' || state?.status === 'starting') && state.waits !== true && runOf(state) >= run

const stateOf = (pass: ReconcileContext, isComplete: boolean): Claim['state'] => {
  const { phase, process, watch, hasPlace } = pass.replica
  if (!hasPlace) return 'waiting'
  if (phase === 'stopping' || phase === 'removing') return 'leaving'
  if (!isAdmitted(pass.replica) && wantsPlace(pass)) return 'queued'
  if (!isComplete) return 'incomplete'
  if (watch.isUnavailable) return 'stalled'
  const serves = pass.record !== undefined && pass.activeOthers + (process === 'ready' ? 1 : 0) >= pass.majority
  return serves ? 'serving' : 'starting'
}
