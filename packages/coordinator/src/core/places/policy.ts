import { compareText } from '@dbcluster/protocol'
import type { CoordinatorConfig } from '../config.js'
import type { Claim } from '../replica/place-claim.js'

/*
 * Decides which replicas get a place and a turn on this node, and which give their places up. DESIGN.md, "Places", says why this cannot deadlock.
 */

/** A database without a query for this long is idle. Any app may have its place. */
const IDLE_MS = 1_000
/** The app with the most awake databases must let a database sleep after this idle time. */
const PAUSE_MS = 250
/** When a replica has waited this long for a place, the node drains a busy database that has served at least as long. */
const DRAIN_AFTER_MS = 2_000
/** On a busy machine, the request that woke a database reaches the leader late. So a slow start delays the first drain, at most by this time. */
const SLOW_START_MAX_MS = 5_000
/** Limits on how long a drain may block new requests. Within them, a drain gets half the time that the replica has waited for a place. */
const DRAIN_MS = { min: 1_000, max: 8_000 } as const
/** When a replica has waited this long, the drain of another app's database also ends open transactions, and gets the maximum time. */
const END_TRANSACTIONS_AFTER_MS = 5_000
/** When a replica has waited this long and the app with most places cannot free one, the next largest app must. */
const NEXT_APP_AFTER_MS = 5_000
/** A database that cannot serve keeps its place for this long. Its other nodes may have to drain a database first. */
const STUCK_MS = 8_000
/**
 * How long a database is safe from eviction after it begins to serve, so that the queries that woke it can run. The time is
 * longer if one of its replicas is still waiting or starting.
 */
const SERVES_MS = { all: 500, waiting: 2_000, starting: 10_000 } as const

/** A claim, and what this node remembers of it. */
export interface Entry extends Claim {
  readonly name: string
  /** When the replica entered its current state. */
  readonly sinceMs: number
  /** How long the replica was in the state `starting` before its current one. @default 0 */
  readonly startedInMs?: number
  /** The latest known time at which the database was used. */
  readonly usedAtMs: number
  /** Until this time, the node expects its eviction request to free the place. */
  readonly askedUntilMs: number
  /** The earliest time for another eviction request. */
  readonly askAgainAtMs: number
}

/** How many places and turns a node has. */
export interface PlaceLimits {
  readonly max: number
  /** The places that are not reserved for repairs. */
  readonly ordinary: number
  /** Replicas that start at the same time. */
  readonly turns: number
}

/** Who had the last turns. */
export interface Rotation {
  /** Whether the next turn belongs to a replica with `isSecond`. */
  readonly isSecondDue: boolean
  /** The later an app's last turn, the higher this number. */
  lastOf(app: string): number
}

/** All that the policy decides on, besides the time. */
export interface Standing {
  readonly entries: readonly Entry[]
  readonly limits: PlaceLimits
  readonly rotation: Rotation
}

/** How a database is made to give up its place. */
export type Eviction =
  /** The database sleeps if it has had no query for `idleForMs`. */
  | { readonly reason: 'idle'; readonly idleForMs: number }
  /** New requests wait up to `drainMs`, so that running requests can end. */
  | { readonly reason: 'busy'; readonly drainMs: number; readonly endsTransactions?: true }
  /** The database cannot serve, so the local replica stops without waiting for a leader. */
  | { readonly reason: 'stuck' }

/** Reserves one place for repairs, if that leaves at least two for users and the node can have more replicas than places. */
export const limitsOf = (config: Pick<CoordinatorConfig, 'maxAwake' | 'maxDatabases' | 'wakesAtOnce'>): PlaceLimits => {
  const { maxAwake: max, maxDatabases, wakesAtOnce: turns } = config
  return { max, ordinary: max >= 3 && maxDatabases > max ? max - 1 : max, turns }
}

/**
 * The waiting replica that gets a free place and a turn now. Newcomers and recoveries need no free turn, because they are few. A wake
 * that another node has begun may exceed the turns here, because its replicas should start together: a late one may have to start twice.
 */
export const nextGrant = (standing: Standing): Entry | undefined => {
  const { entries, limits } = standing
  const holders = entries.filter(({ state }) => state !== 'waiting')
  const hasRoom = roomAmong(holders, limits)
  const starting = holders.filter(({ hasTurn }) => hasTurn)
  const hasTurnFor = ({ isUrgent, isInOrder, isSecond, demand }: Entry): boolean => {
    const turns = demand === 'needed' || (demand === 'spare' && !isSecond) ? 2 * limits.turns : limits.turns
    return isUrgent || (starting.length < turns && (isInOrder || leavesOne(starting, turns)))
  }
  const waiters = entries.filter(
    (entry) => isInQueue(entry) && (entry.state === 'queued' || hasRoom(entry)) && hasTurnFor(entry),
  )
  return firstOf(waiters, holders, standing)
}

/** How many turns a replica will wait for, if a query wants it now. Each other app gets as many turns as its own. */
export const turnsAhead = (entries: readonly Entry[], { name, app }: Pick<Entry, 'name' | 'app'>): number => {
  const own = entries.find((entry) => entry.name === name)
  if (own !== undefined && (!isInQueue(own) || own.demand !== 'new')) return 0
  const waiters = entries.filter((entry) => isInQueue(entry) && !entry.isSecond && entry !== own)
  const sinceMs = own === undefined || own.isSecond ? Number.POSITIVE_INFINITY : own.sinceMs
  const ofOwnApp = waiters.filter((entry) => entry.app === app && entry.sinceMs <= sinceMs).length
  const others = [...countByApp(waiters)].filter(([other]) => other !== app)
  return others.reduce((sum, [, count]) => sum + Math.min(count, ofOwnApp + 1), ofOwnApp)
}

/**
 * Chooses the replicas that must give up their places to waiting ones. Places that will soon be free are used first. Only the
 * replicas whose turns are near count, so a long queue causes no flood of stops.
 */
export const planEvictions = (standing: Standing, nowMs: number): ReadonlyMap<string, Eviction> => {
  const { entries, limits } = standing
  const evictions = new Map<string, Eviction>()
  let waiters = entries.filter(({ state }) => state === 'waiting')
  let holders = entries.filter((entry) => entry.state !== 'waiting' && !isLeaving(entry, nowMs))
  for (let left = 2 * limits.turns; left > 0; ) {
    const first = firstOf(waiters, holders, standing)
    if (first === undefined) break
    if (roomAmong(holders, limits)(first)) {
      left -= 1
      waiters = waiters.filter((other) => other !== first)
      holders.push({ ...first, state: first.demand === 'spare' ? 'starting' : 'incomplete', isPinned: true })
      continue
    }
    const [victim, eviction] = victimFor(first, holders, nowMs) ?? []
    if (victim !== undefined && eviction !== undefined) {
      evictions.set(victim.name, eviction)
      holders = holders.filter((other) => other !== victim)
    } else if (first.demand === 'spare') waiters = waiters.filter(({ demand }) => demand !== 'spare')
    else break
  }
  return evictions
}

/** Whether a replica waits for its turn. */
export const isInQueue = ({ state }: Claim): boolean => state === 'waiting' || state === 'queued'

/** Whether the place will soon be free. A removal may hang, so it counts only for `STUCK_MS`. */
const isLeaving = ({ state, sinceMs, askedUntilMs }: Entry, nowMs: number): boolean =>
  state === 'leaving' ? nowMs < sinceMs + STUCK_MS : nowMs < askedUntilMs

const roomAmong = (holders: readonly Entry[], { max, ordinary }: PlaceLimits): ((waiter: Entry) => boolean) => {
  const isOrdinaryFree = holders.filter(({ isForRepair }) => !isForRepair).length < ordinary
  return ({ isForRepair }) => holders.length < max && (isForRepair || isOrdinaryFree)
}

/** Whether one more incomplete database would leave one of these places or turns. Only then can it be out of order without a deadlock. */
const leavesOne = (holders: readonly Entry[], limit: number): boolean =>
  holders.filter(({ state }) => state === 'incomplete').length + 1 < limit

/** The first waiting replica. While places are short, the app with fewest places goes first. Otherwise the apps take turns. */
const firstOf = (
  waiters: readonly Entry[],
  holders: readonly Entry[],
  { limits, rotation }: Standing,
): Entry | undefined => {
  const mayBeOutOfOrder = leavesOne(holders, limits.ordinary)
  const placesOf = placesByApp(holders.length + waiters.length > limits.ordinary ? holders : [])
  const rankOf = ({ demand, isSecond, isUnreadable }: Entry): number => {
    if (demand === 'needed') return isSecond ? 1 : 0
    if (isSecond) return rotation.isSecondDue ? 3 : 5
    return demand === 'spare' || isUnreadable ? 2 : 4
  }
  const compare = (a: Entry, b: Entry): number =>
    Number(b.isUrgent) - Number(a.isUrgent) ||
    placesOf(a.app) - placesOf(b.app) ||
    rankOf(a) - rankOf(b) ||
    rotation.lastOf(a.app) - rotation.lastOf(b.app) ||
    a.sinceMs - b.sinceMs ||
    compareText(a.name, b.name)
  let first: Entry | undefined
  for (const waiter of waiters)
    if ((waiter.isInOrder || mayBeOutOfOrder) && (first === undefined || compare(waiter, first) < 0)) first = waiter
  return first
}

/**
 * Chooses the database to evict: the one that has been idle longest relative to its size. If none is idle, it chooses from the
 * app with most places.
 */
const victimFor = (waiter: Entry, holders: readonly Entry[], nowMs: number): [Entry, Eviction] | undefined => {
  const candidates = holders
    .filter((holder) => nowMs >= evictableAtMs(holder))
    .sort((a, b) => a.usedAtMs - b.usedAtMs || compareText(a.name, b.name))
  const placesOf = placesByApp(holders)
  const idle = idlest(candidates, IDLE_MS, { nowMs, placesOf })
  // Evict no busy database for a spare replica, because the spare's database already serves without it.
  if (idle !== undefined || (waiter.demand === 'spare' && !waiter.isUrgent)) return idle
  const waitedMs = nowMs - waiter.sinceMs
  const rivals = candidates.filter(({ app }) => app === waiter.app || placesOf(app) > placesOf(waiter.app))
  const most = Math.max(...(waitedMs < NEXT_APP_AFTER_MS ? holders : rivals).map(({ app }) => placesOf(app)))
  const ofLargest = rivals.filter(({ app }) => placesOf(app) === most)
  const pausing = idlest(ofLargest, PAUSE_MS, { nowMs, placesOf })
  if (pausing !== undefined || waitedMs < DRAIN_AFTER_MS) return pausing
  const busy = ofLargest.find(
    ({ sinceMs, startedInMs = 0 }) =>
      nowMs - sinceMs >= Math.max(DRAIN_AFTER_MS, Math.min(startedInMs, SLOW_START_MAX_MS)),
  )
  if (busy !== undefined && busy.app !== waiter.app && waitedMs >= END_TRANSACTIONS_AFTER_MS)
    return [busy, { reason: 'busy', drainMs: DRAIN_MS.max, endsTransactions: true }]
  const drainMs = Math.round(Math.min(Math.max(waitedMs / 2, DRAIN_MS.min), DRAIN_MS.max))
  return busy && [busy, { reason: 'busy', drainMs }]
}

/**
 * Among the candidates that have been idle for `leastMs`, chooses the one with the highest ratio of idle time to wake cost. Its
 * app must have at least as many places as the app of the first candidate. So large databases cannot push out a smaller app
 * (invariant I10).
 *
 * Other nodes may have used the database more recently. So `idleForMs` is the idle time that it needs to remain the best choice.
 * If a node refuses, its answer corrects the known idle time.
 * @param candidates the longest idle first
 */
const idlest = (
  candidates: readonly Entry[],
  leastMs: number,
  { nowMs, placesOf }: { readonly nowMs: number; readonly placesOf: (app: string) => number },
): [Entry, Eviction] | undefined => {
  const idleMs = ({ usedAtMs }: Entry): number => nowMs - usedAtMs
  const weighedMs = (entry: Entry): number => idleMs(entry) / (entry.state === 'serving' ? entry.wakeCost : 1)
  const [first] = candidates
  if (first === undefined || idleMs(first) < leastMs) return undefined
  const victim = candidates
    .filter((entry) => idleMs(entry) >= leastMs && placesOf(entry.app) >= placesOf(first.app))
    .reduce((best, entry) => (weighedMs(entry) > weighedMs(best) ? entry : best))
  if (victim.state !== 'serving') return [victim, { reason: 'stuck' }]
  const aheadOfMs = (other: Entry): number =>
    Math.max(weighedMs(other) * victim.wakeCost, placesOf(other.app) > placesOf(victim.app) ? idleMs(other) : 0)
  const aheadMs = Math.max(leastMs, ...candidates.filter((other) => other !== victim).map(aheadOfMs))
  return [victim, { reason: 'idle', idleForMs: Math.floor(Math.min(aheadMs, idleMs(victim))) }]
}

const evictableAtMs = ({ state, sinceMs, laggard, isPinned, askAgainAtMs }: Entry): number => {
  if (isPinned || state === 'queued' || state === 'starting' || state === 'leaving') return Number.POSITIVE_INFINITY
  return Math.max(askAgainAtMs, sinceMs + (state === 'serving' ? SERVES_MS[laggard ?? 'all'] : STUCK_MS))
}

const placesByApp = (holders: readonly Entry[]): ((app: string) => number) => {
  const counts = countByApp(holders)
  return (app) => counts.get(app) ?? 0
}

const countByApp = (entries: readonly Entry[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>()
  for (const { app } of entries) counts.set(app, (counts.get(app) ?? 0) + 1)
  return counts
}
