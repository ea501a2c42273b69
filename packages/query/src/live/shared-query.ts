import { setTimeout as pause } from 'node:timers/promises'
import { Deadline, type LruMap } from '@dbcluster/base'
import { type DbClusterError, LIMITS, toDbClusterError, type WatchChange } from '@dbcluster/protocol'
import { type ReadSince, type RequestContext, withoutState } from '@dbcluster/replica'
import type { LiveQuery, Peek } from './live-query.js'

/** A query runs at most ten times a second. */
const RUN_INTERVAL_MS = 100
/** After a slow run, a query rests as long as it has run, up to this time. Constant writes would otherwise keep a reader busy. */
const REST_MAX_MS = 1_000
/** A query that uses the time runs again this long after its last run, also without a write. */
const REFRESH_MS = 1_000

type Rows = Partial<ReadSince<unknown>> & Pick<WatchChange, 'result'>

/** One request that waits for another result. */
export interface Waiter {
  readonly context: RequestContext
  /** The id of the result that the caller already has. */
  readonly seen: string | undefined
  /** The last data version at which the query's result was still `seen`. */
  confirmedFor?: string | undefined
  /** Whether the wait has expired. The request then ends as soon as a run confirms `seen`. */
  isDue: boolean
  /** Answers the request. Without an outcome, its caller sends it again. */
  end(outcome?: WatchChange | DbClusterError): void
}

/** What a node remembers of a query between two requests. It has no rows. */
export interface LastRun {
  readonly nextAtMs: number
  readonly id?: string
  readonly version?: string
  /** When the result needs another run even at this version. Absent: never. */
  readonly untilMs?: number
}

/** What the queries of one database work with. */
export interface SharedQueryComponents {
  /** The version of the data, as far as this node has heard; undefined before the first one. */
  version(): string | undefined
  /** Waits until a run may begin, and calls it. */
  inSlot(run: () => Promise<void>): Promise<void>
  peek(context: RequestContext, read: Peek): Promise<{ readonly result: unknown }>
  readonly lastRuns: LruMap<LastRun>
  /** Called when the query has no waiter and is not running. */
  onUnused(key: string): void
}

/**
 * Runs one query for all requests that wait for it. A request gets only rows from a run that began after its arrival. So a caller that
 * comes from another node never goes back in time, and a slow one gets the newest result.
 */
export class SharedQuery {
  readonly waiters = new Set<Waiter>()
  readonly #query: LiveQuery
  readonly #components: SharedQueryComponents
  #isRunning = false
  #deadline: Deadline | undefined
  #refresh: NodeJS.Timeout | undefined

  constructor(query: LiveQuery, components: SharedQueryComponents) {
    this.#query = query
    this.#components = components
  }

  add(waiter: Waiter): void {
    this.waiters.add(waiter)
    if (!this.#confirm(waiter, this.#components.version())) this.#start()
  }

  remove(waiter: Waiter): void {
    if (!this.waiters.delete(waiter) || this.waiters.size > 0) return
    this.#deadline?.cancel()
    this.#cancelRefresh()
    if (!this.#isRunning) this.#components.onUnused(this.#query.key)
  }

  /** Call it when the data version has changed. */
  onChanged(): void {
    const version = this.#components.version()
    for (const waiter of [...this.waiters]) this.#confirm(waiter, version)
    this.#start()
  }

  /** Confirms that a waiter's result is current, if the last run returned the same result at this version. */
  #confirm(waiter: Waiter, version: string | undefined): boolean {
    const last = this.#components.lastRuns.get(this.#query.key)
    if (version === undefined || last?.version !== version || last.id !== waiter.seen) return false
    if (last.untilMs !== undefined) {
      const leftMs = last.untilMs - performance.now()
      if (leftMs <= 0) return false
      this.#refresh ??= setTimeout(() => this.#onRefreshDue(), leftMs)
    }
    waiter.confirmedFor = version
    if (waiter.isDue) waiter.end()
    return true
  }

  #onRefreshDue(): void {
    this.#refresh = undefined
    for (const waiter of this.waiters) waiter.confirmedFor = undefined
    this.#start()
  }

  #cancelRefresh(): void {
    clearTimeout(this.#refresh)
    this.#refresh = undefined
  }

  #needsRun(): boolean {
    const version = this.#components.version()
    if (version !== undefined) for (const { confirmedFor } of this.waiters) if (confirmedFor !== version) return true
    return false
  }

  #start(): void {
    if (this.#isRunning || !this.#needsRun()) return
    this.#isRunning = true
    void this.#runWhileNeeded()
  }

  async #runWhileNeeded(): Promise<void> {
    const { lastRuns, inSlot, onUnused } = this.#components
    const { key } = this.#query
    while (this.#needsRun()) {
      const waitMs = (lastRuns.get(key)?.nextAtMs ?? 0) - performance.now()
      await (waitMs > 0 ? pause(Math.ceil(waitMs)) : inSlot(() => this.#run()))
    }
    this.#isRunning = false
    if (this.waiters.size === 0) onUnused(key)
  }

  /** Never rejects: the waiters get the error. */
  async #run(): Promise<void> {
    const { lastRuns, peek } = this.#components
    const { key, read, idOf, keyAfter } = this.#query
    const present = [...this.waiters]
    const [first, version] = [present[0], this.#components.version()]
    if (first === undefined || version === undefined) return
    const startedMs = performance.now()
    const nextAtMs = (): number => {
      const nowMs = performance.now()
      return Math.max(startedMs + RUN_INTERVAL_MS, nowMs + Math.min(nowMs - startedMs, REST_MAX_MS))
    }
    const deadline = new Deadline(LIMITS.queryTimeoutMs)
    this.#deadline = deadline
    try {
      const answer = (await peek({ ...first.context, deadline }, read)).result
      // Without a position, the query may use the time.
      const { position, result } = (read.since === undefined ? { result: answer } : answer) as Rows
      const change = { id: idOf(result), result }
      const mayUseTime = position === undefined || position === withoutState(position)
      const until = mayUseTime && { untilMs: performance.now() + REFRESH_MS }
      const last = { id: change.id, version, nextAtMs: nextAtMs(), ...until }
      this.#cancelRefresh()
      lastRuns.set(key, last)
      // A feed continues under a new key after each result. The new key inherits the earliest time of the next run.
      const next = keyAfter(change.id)
      if (next !== key && lastRuns.peek(next) === undefined) lastRuns.set(next, { nextAtMs: last.nextAtMs })
      for (const waiter of present) if (waiter.seen !== change.id) waiter.end(change)
      for (const waiter of [...this.waiters]) this.#confirm(waiter, version)
    } catch (error) {
      lastRuns.set(key, { nextAtMs: nextAtMs() })
      for (const waiter of present) waiter.end(toDbClusterError(error))
    } finally {
      deadline.end()
      this.#deadline = undefined
    }
  }
}
