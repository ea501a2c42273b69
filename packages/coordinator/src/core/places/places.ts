import { isSharedLog, type NodeInfo } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { appOf, type Claim, claimOf } from '../replica/place-claim.js'
import { occupy } from '../replica/place-seeking.js'
import type { AwakePlaces, LocalReplicas, ReconcileContext } from '../replica/reconcile-context.js'
import { evict } from './evicting.js'
import {
  type Entry,
  type Eviction,
  isInQueue,
  limitsOf,
  nextGrant,
  type PlaceLimits,
  planEvictions,
  type Standing,
  turnsAhead,
} from './policy.js'
import { Turns } from './turns.js'

/** While replicas wait, the policy runs at least this often, because its decisions depend on the time. */
const PLAN_EVERY_MS = 100
/** How long to wait for the answer to an eviction request, in addition to the time for the drain. */
const ANSWER_MS = 3_000
/** Pause after a request without an answer, and after a drain that failed. The database serves undisturbed meanwhile. */
const ASK_AGAIN_MS = 3_000
/** Each node stores the published number of awake replicas. It is urgent only near the limit, where it explains a wait. */
const PUBLISH_EVERY_MS = { nearLimit: 1_000, otherwise: 5_000 } as const

/** The places of a node, for metrics. */
export interface PlaceCounts {
  readonly max: number
  readonly used: number
  /** Replicas that wait for a place or a turn. */
  readonly waiting: number
  /** How many replicas may start at once, how many have since the node's start, the time of one, and the wait of the next. */
  readonly turns?: Readonly<Record<'max' | 'total' | 'meanMs' | 'waitMs', number>>
  /** Replicas that gave their places up at the request of this node, since its start. */
  readonly evictions: Readonly<Record<Eviction['reason'], number>>
}

/**
 * Manages this node's `maxAwake` places. A replica holds a place from before its rqlited starts until that process has ended.
 * With the place it gets one of `wakesAtOnce` turns, which ends when it serves.
 * This class tracks only the replicas that have a place or wait for one, and carries out the decisions of `policy.ts`.
 */
export class Places extends Part implements AwakePlaces {
  readonly #limits: PlaceLimits
  readonly #update: LocalReplicas['update']
  readonly #entries = new Map<string, Entry>()
  /** The reason of the last eviction request for each replica. A refusal removes the entry. */
  readonly #asked = new Map<string, Eviction['reason']>()
  readonly #evictions = { idle: 0, busy: 0, stuck: 0 }
  readonly #turns = new Turns()
  #stopping = 0
  /** Replicas with a place, and replicas that wait for a turn. After a restart of the node, a replica can count in both. */
  #used = 0
  #waiting = 0
  #planAtMs = 0
  #published = { awake: 0, atMs: Number.NEGATIVE_INFINITY }

  constructor(context: CoreContext, update: LocalReplicas['update']) {
    super(context)
    this.#limits = limitsOf(context.config)
    this.#update = update
  }

  get hasPlenty(): boolean {
    return this.#waiting === 0 && !this.isFull && this.#turns.size + 1 < this.#limits.turns
  }

  get isFull(): boolean {
    return this.#used + 1 >= this.#limits.ordinary
  }

  get mayStop(): boolean {
    return this.#stopping < this.#limits.turns
  }

  get counts(): PlaceCounts {
    const [{ max, turns: maxTurns }, { count, meanMs }] = [this.#limits, this.#turns]
    const wanted =
      this.#waiting === 0 ? [] : [...this.#entries.values()].filter((one) => isInQueue(one) && !one.isSecond)
    const turns = { max: maxTurns, total: count, meanMs, waitMs: (wanted.length * meanMs) / maxTurns }
    return { max, used: this.#used, waiting: this.#waiting, turns, evictions: { ...this.#evictions } }
  }

  /** The figures that this node publishes in its record. */
  get info(): Pick<NodeInfo, 'maxAwake' | 'awake'> {
    return { maxAwake: this.#limits.max, awake: this.#published.awake }
  }

  get #standing(): Standing {
    return { entries: [...this.#entries.values()], limits: this.#limits, rotation: this.#turns }
  }

  /** How long a replica would wait for its turn, if a query wanted it now. */
  expectedWaitMs(name: string): number {
    if (this.#waiting === 0 || isSharedLog(name)) return 0
    return (turnsAhead(this.#standing.entries, { name, app: appOf(name) }) * this.#turns.meanMs) / this.#limits.turns
  }

  track(pass: ReconcileContext): void {
    const { name } = pass.saved
    const claim = claimOf(pass)
    const before = this.#entries.get(name)
    if (claim === undefined) return this.forget(name)
    if (before !== undefined && isSame(claim, before)) return
    const { nowMs } = this.context
    const startedInMs = before?.state === 'starting' ? nowMs - before.sinceMs : 0
    const times = { startedInMs, sinceMs: nowMs, usedAtMs: nowMs, askedUntilMs: 0, askAgainAtMs: 0 }
    if (claim.state === 'waiting' && before?.state !== 'waiting') this.forget(name)
    if (claim.state === 'serving' && before?.state !== 'serving') this.#asked.delete(name)
    // A replica that a query has just begun to wait for queues from now on. So the busiest databases come back first.
    const goesOn = before?.state === claim.state && !(before.isSecond && !claim.isSecond)
    this.#set({ ...(goesOn ? before : times), ...claim, name })
  }

  forget(name: string): void {
    const entry = this.#entries.get(name)
    if (entry === undefined) return
    const reason = this.#asked.get(name)
    if (reason !== undefined) this.#evictions[reason] += 1
    this.#asked.delete(name)
    this.#entries.delete(name)
    this.#onChanged(name, entry, undefined)
  }

  /** A node has refused to let a database sleep. @param idleMs the time since its last query there */
  onRefused(name: string, idleMs = 0): void {
    const { nowMs } = this.context
    const entry = this.#entries.get(name)
    if (entry?.state !== 'serving') return
    const askAgainAtMs = nowMs + (this.#asked.get(name) === 'busy' ? ASK_AGAIN_MS : 0)
    const answered = this.#asked.delete(name) ? { askedUntilMs: 0, askAgainAtMs } : {}
    this.#set({ ...entry, ...answered, usedAtMs: Math.max(entry.usedAtMs, nowMs - idleMs) })
  }

  tick(): void {
    const { context } = this
    if (this.#waiting > 0 && context.isDue(this.#planAtMs)) this.#plan()
    const isNearLimit = Math.max(this.#used, this.#published.awake) >= this.#limits.max - 1
    const everyMs = PUBLISH_EVERY_MS[isNearLimit ? 'nearLimit' : 'otherwise']
    if (this.#published.awake !== this.#used && context.isDue(this.#published.atMs + everyMs))
      this.#published = { awake: this.#used, atMs: context.nowMs }
  }

  #plan(): void {
    const { nowMs } = this.context
    for (let grants = this.#waiting; grants > 0; grants -= 1) {
      const waiter = nextGrant(this.#standing)
      if (waiter === undefined) break
      this.#update(waiter.name, occupy)
    }
    if (this.#entries.size > this.#limits.ordinary)
      for (const [name, eviction] of planEvictions(this.#standing, nowMs)) this.#evict(name, eviction)
    this.#planAtMs = nowMs + PLAN_EVERY_MS
  }

  #evict(name: string, eviction: Eviction): void {
    const entry = this.#entries.get(name)
    if (entry === undefined) return
    const askedUntilMs = this.context.nowMs + ANSWER_MS + (eviction.reason === 'busy' ? eviction.drainMs : 0)
    this.#asked.set(name, eviction.reason)
    this.#set({ ...entry, askedUntilMs, askAgainAtMs: askedUntilMs + ASK_AGAIN_MS })
    this.#update(name, (pass) => evict(pass, eviction))
  }

  #set(entry: Entry): void {
    const before = this.#entries.get(entry.name)
    this.#entries.set(entry.name, entry)
    this.#onChanged(entry.name, before, entry)
  }

  #onChanged(name: string, before: Entry | undefined, after: Entry | undefined): void {
    const changeOf = (holds: (entry: Entry) => boolean): number =>
      Number(after !== undefined && holds(after)) - Number(before !== undefined && holds(before))
    this.#used += changeOf(({ state }) => state !== 'waiting')
    this.#waiting += changeOf(isInQueue)
    this.#stopping += changeOf(({ isStopping }) => isStopping)
    this.#turns.track(name, before, after, this.context.nowMs)
    if (this.#waiting === 0) this.#turns.onQueueEmpty()
    this.#planAtMs = 0
    this.context.isDue(this.context.nowMs)
  }
}

const isSame = (claim: Claim, entry: Entry): boolean =>
  (Object.keys(claim) as (keyof Claim)[]).every((key) => claim[key] === entry[key])
