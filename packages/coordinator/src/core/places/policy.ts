import { compareText } from '@dbcluster/protocol'
import type { Claim } from '../replica/place-claim.js'

/*
 * Decides which replicas get a place on this node, and which give theirs up. DESIGN.md, "Places", says why this cannot deadlock.
 */

/** A database without a query for this long is idle. Any app may have its place. */
const IDLE_MS = 1_000
/** A database of the app with most places needs only such a pause between two requests. */
const PAUSE_MS = 250
/** After this wait, a busy database is drained. It has served at least as long by then. */
const DRAIN_AFTER_MS = 2_000
/** How long a drain may hold new requests. It is half of the wait so far, within these limits. */
const DRAIN_MS = { min: 1_000, max: 8_000 } as const
/** After this wait, a drain for another app ends open transactions, and lasts long enough for that. */
const END_TRANSACTIONS_AFTER_MS = 5_000
/** After this wait, the app with most places seems unable to give one up, and the next one does. */
const NEXT_APP_AFTER_MS = 5_000
/** A database that cannot serve keeps its place for this long. Its other nodes may have to drain a database first. */
const STUCK_MS = 8_000
/** A database that has begun to serve keeps its place for the queries that woke it, and longer for a replica that has yet to catch up. */
const SERVES_MS = { all: 500, waiting: 2_000, starting: 10_000 } as const

/** A claim, and what this node remembers of it. */
export interface Entry extends Claim {
  readonly name: string
  /** When its state began. */
  readonly sinceMs: number
  /** Its database was used at this time, or later. */
  readonly usedAtMs: number
  /** Until then, this node counts on its request to give the place up. */
  readonly askedUntilMs: number
  /** Before then, this node does not repeat that request. */
  readonly askAgainAtMs: number
}

/** How many places a node has. */
export interface PlaceLimits {
  readonly max: number
  /** Those that are not kept for repairs. */
  readonly ordinary: number
}

/** How a database is to give its place up. */
export type Eviction =
  /** If it has had no query for this long. */
  | { readonly reason: 'idle'; readonly idleForMs: number }
  /** New requests wait, for this long at most, until those in progress have ended. */
  | { readonly reason: 'busy'; readonly drainMs: number; readonly endsTransactions?: true }
  /** It cannot serve, so the replica here stops by itself. */
  | { readonly reason: 'stuck' }

/** A place is kept for repairs only where that leaves two for users, and where the replicas can outnumber the places. */
export const limitsOf = (config: { readonly maxAwake: number; readonly maxDatabases: number }): PlaceLimits => {
  const { maxAwake: max, maxDatabases } = config
  return { max, ordinary: max >= 3 && maxDatabases > max ? max - 1 : max }
}

/** The waiting replica that gets a free place now. */
export const nextGrant = (entries: readonly Entry[], limits: PlaceLimits): Entry | undefined => {
  const holders = entries.filter(({ state }) => state !== 'waiting')
  const hasRoom = roomAmong(holders, limits)
  const waiters = entries.filter((entry) => entry.state === 'waiting' && hasRoom(entry))
  return firstOf(waiters, holders, limits)
}

/** The replicas that must give their places up for those that wait. Places that are about to be free count first. */
export const planEvictions = (
  entries: readonly Entry[],
  limits: PlaceLimits,
  nowMs: number,
): ReadonlyMap<string, Eviction> => {
  const evictions = new Map<string, Eviction>()
  let waiters = entries.filter(({ state }) => state === 'waiting')
  let holders = entries.filter((entry) => entry.state !== 'waiting' && !isLeaving(entry, nowMs))
  for (let waiter = firstOf(waiters, holders, limits); waiter; waiter = firstOf(waiters, holders, limits)) {
    const first = waiter
    if (roomAmong(holders, limits)(first)) {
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

/** A removal may hang, so this node does not count on it for long. */
const isLeaving = ({ state, sinceMs, askedUntilMs }: Entry, nowMs: number): boolean =>
  state === 'leaving' ? nowMs < sinceMs + STUCK_MS : nowMs < askedUntilMs

const roomAmong = (holders: readonly Entry[], { max, ordinary }: PlaceLimits): ((waiter: Entry) => boolean) => {
  const isOrdinaryFree = holders.filter(({ isForRepair }) => !isForRepair).length < ordinary
  return ({ isForRepair }) => holders.length < max && (isForRepair || isOrdinaryFree)
}

/** The head of the queue. A replica that is out of order must leave one place that no incomplete database holds. */
const firstOf = (waiters: readonly Entry[], holders: readonly Entry[], limits: PlaceLimits): Entry | undefined => {
  const mayBeOutOfOrder = holders.filter(({ state }) => state === 'incomplete').length + 1 < limits.ordinary
  const placesOf = placesByApp(holders)
  const compare = (a: Entry, b: Entry): number =>
    Number(b.isUrgent) - Number(a.isUrgent) ||
    placesOf(a.app) - placesOf(b.app) ||
    Number(b.demand === 'needed') - Number(a.demand === 'needed') ||
    a.sinceMs - b.sinceMs ||
    compareText(a.name, b.name)
  let first: Entry | undefined
  for (const waiter of waiters)
    if ((waiter.isInOrder || mayBeOutOfOrder) && (first === undefined || compare(waiter, first) < 0)) first = waiter
  return first
}

/** The database that has been idle longest for its size. If none is idle, one of the app with most places. */
const victimFor = (waiter: Entry, holders: readonly Entry[], nowMs: number): [Entry, Eviction] | undefined => {
  const candidates = holders
    .filter((holder) => nowMs >= evictableAtMs(holder))
    .sort((a, b) => a.usedAtMs - b.usedAtMs || compareText(a.name, b.name))
  const placesOf = placesByApp(holders)
  const idle = idlest(candidates, IDLE_MS, { nowMs, placesOf })
  // A database that serves without the replica here loses nothing by waiting.
  if (idle !== undefined || (waiter.demand === 'spare' && !waiter.isUrgent)) return idle
  const waitedMs = nowMs - waiter.sinceMs
  const rivals = candidates.filter(({ app }) => app === waiter.app || placesOf(app) > placesOf(waiter.app))
  const most = Math.max(...(waitedMs < NEXT_APP_AFTER_MS ? holders : rivals).map(({ app }) => placesOf(app)))
  const ofLargest = rivals.filter(({ app }) => placesOf(app) === most)
  const pausing = idlest(ofLargest, PAUSE_MS, { nowMs, placesOf })
  if (pausing !== undefined || waitedMs < DRAIN_AFTER_MS) return pausing
  const busy = ofLargest.find(({ sinceMs }) => nowMs - sinceMs >= DRAIN_AFTER_MS)
  if (busy !== undefined && busy.app !== waiter.app && waitedMs >= END_TRANSACTIONS_AFTER_MS)
    return [busy, { reason: 'busy', drainMs: DRAIN_MS.max, endsTransactions: true }]
  const drainMs = Math.round(Math.min(Math.max(waitedMs / 2, DRAIN_MS.min), DRAIN_MS.max))
  return busy && [busy, { reason: 'busy', drainMs }]
}

/**
 * Of the candidates that may have been idle for `leastMs`, the one with most idle time for the cost of its wake. It goes instead of the first
 * candidate only if its app has at least as many places, so large databases cannot push a smaller app out (design invariant I10).
 *
 * Other nodes may have used it since. So it is to sleep only if its real idle time still puts it ahead of the others; otherwise their refusal
 * corrects its place in the order.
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
  if (isPinned || state === 'starting' || state === 'leaving') return Number.POSITIVE_INFINITY
  return Math.max(askAgainAtMs, sinceMs + (state === 'serving' ? SERVES_MS[laggard ?? 'all'] : STUCK_MS))
}

const placesByApp = (holders: readonly Entry[]): ((app: string) => number) => {
  const counts = new Map<string, number>()
  for (const { app } of holders) counts.set(app, (counts.get(app) ?? 0) + 1)
  return (app) => counts.get(app) ?? 0
}
