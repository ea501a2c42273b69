import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, LIMITS, type OperationName } from '@dbcluster/protocol'
import type { ReplicaHost } from '@dbcluster/rqlite'
import { late, limitWait, type Patience, refusalOf } from './held-limits.js'

/** Interval between wake requests to the coordinator. */
const WAKE_REQUEST_INTERVAL_MS = 500

/** How many times to poll for running operations to end, in each attempt to stop a replica. The polls take 250 ms in total. */
const LEAVE_POLLS = 50
const LEAVE_POLL_MS = 5
/** The pause between two attempts to stop a busy replica. */
const LEAVE_PAUSE_MS = 1_000
/** How long to wait before stopping a replica that stays busy. This is long enough for any query to end, though not for every transaction. */
const LEAVE_LIMIT_MS = LIMITS.queryTimeoutMs

/** The activity of a database's replica on this node. */
export interface DatabaseActivity {
  readonly inFlight: number
  /** The time at which an operation last began or ended. Undefined if no operation has run since the node started. */
  readonly lastQueryAt: Date | undefined
  readonly lastOperation: OperationName | undefined
}

/** The result of waiting at a gate. */
export interface Passed {
  /** True if the database was woken while the gate was closed. False if the database stayed awake. */
  readonly woke: boolean
}

type Waiter = { pass(passed: Passed): void; fail(error: unknown): void }

interface Gate {
  inFlight: number
  /** The start of the idle time: when an operation last began or ended, or when the replica woke. */
  busyAtMs: number
  queriedAtMs: number | undefined
  lastOperation: OperationName | undefined
  closed: boolean
  /** The number of tasks that currently keep the gate closed. Such a task stops the replica or transfers Raft leadership. */
  holds: number
  /** The time at which this database's eviction began. An eviction forces a database to sleep, so that another app's database can wake. */
  wantedSinceMs?: number | undefined
  /** When the database was last seen waiting for its turn to wake. */
  queuedAtMs?: number
  /** An array, because each sleeping replica has a gate, and an empty set is five times as large. */
  waiters: readonly Waiter[]
  timer: NodeJS.Timeout | undefined
}

/**
 * The gates of this node's replicas. A gate counts the operations in progress, so that its database falls asleep only when idle.
 * While a gate is closed, new operations wait, and the gate asks the coordinator to wake the database.
 */
export class QueryGates {
  readonly #replicas: Pick<ReplicaHost, 'get'>
  readonly #gates = new Map<string, Gate>()
  readonly #listeners = new Set<(name: string) => void>()
  #sweepAtSize = 0
  #lastTouchMs = Number.NEGATIVE_INFINITY
  readonly #waitsBecause: (name: string) => string | undefined
  readonly #turnWaitMs: (name: string) => number | undefined
  /** Operations that were refused with `DATABASE_WAKING`, at once or after their wait. */
  refusals = 0

  /**
   * @param waitsBecause returns the reason to show when a wake times out, namely which nodes have too many awake databases
   * @param turnWaitMs returns how long a database would wait for its turn to wake
   */
  constructor(
    replicas: Pick<ReplicaHost, 'get'>,
    waitsBecause: (name: string) => string | undefined = () => undefined,
    turnWaitMs: (name: string) => number | undefined = () => 0,
  ) {
    this.#turnWaitMs = turnWaitMs
    this.#waitsBecause = waitsBecause
    this.#replicas = replicas
  }

  /** Counts an operation as in progress. @returns an idempotent function to call when the operation ends; undefined if the gate is closed */
  enter(name: string, operation?: OperationName): (() => void) | undefined {
    return this.isClosed(name) ? undefined : this.enterAsleep(name, operation)
  }

  /** Counts an operation as in progress even if the gate is closed. This lets a read use a sleeping replica without waking it. */
  enterAsleep(name: string, operation?: OperationName): () => void {
    const gate = this.#gate(name)
    gate.inFlight += 1
    gate.lastOperation = operation
    this.#touch(gate)
    let left = false
    return () => {
      if (left) return
      left = true
      gate.inFlight -= 1
      this.#touch(gate)
    }
  }

  /** The milliseconds since an operation last began or ended on any database of this node. */
  quietMs(): number {
    return performance.now() - this.#lastTouchMs
  }

  /** Whether the database's gate is closed, so that new operations must wait. */
  isClosed(name: string): boolean {
    const gate = this.#gates.get(name)
    return gate?.closed === true || (gate?.holds ?? 0) > 0
  }

  /**
   * Holds an operation until the database `name` is awake and its gate is open. Rejects with the signal's reason if `signal` aborts.
   * @throws DbClusterError `DATABASE_WAKING` if too many operations are waiting, or if the wait takes too long
   */
  pass(name: string, signal: AbortSignal, { leftMs, mayReadFile }: Patience = { leftMs: Infinity }): Promise<Passed> {
    const gate = this.#gate(name)
    if (!this.isClosed(name)) return Promise.resolve({ woke: false })
    const turnWaitMs = mayReadFile ? 0 : (this.#turnWaitMs(name) ?? 0)
    const refusal = refusalOf(name, { held: gate.waiters.length, turnWaitMs, leftMs })
    if (refusal !== undefined) return Promise.reject(this.#counted(refusal))
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancelLimit()
        signal.removeEventListener('abort', onAbort)
        gate.waiters = gate.waiters.filter((other) => other !== waiter)
        if (gate.waiters.length === 0) this.#stopNotifying(gate)
      }
      const fail = (error: unknown): void => {
        end()
        reject(error)
      }
      const waiter: Waiter = {
        pass: (passed) => {
          end()
          resolve(passed)
        },
        fail,
      }
      const onAbort = (): void => fail(signal.reason)
      const onLate = (limitMs: number): void => fail(this.#counted(late(name, limitMs, this.#waitsBecause(name))))
      const cancelLimit = limitWait(gate, leftMs, onLate)
      gate.waiters = [...gate.waiters, waiter]
      if (signal.aborted) return onAbort()
      signal.addEventListener('abort', onAbort, { once: true })
      this.#notify(name, gate)
    })
  }

  /** Returns the number of operations in progress on a database, and the time of the last operation. */
  of(name: string): DatabaseActivity {
    const { inFlight = 0, queriedAtMs, lastOperation } = this.#gates.get(name) ?? {}
    const lastQueryAt = queriedAtMs === undefined ? undefined : new Date(Date.now() - (performance.now() - queriedAtMs))
    return { inFlight, lastQueryAt, lastOperation }
  }

  /** Returns the number of operations in progress, and how long the database has been idle since its last operation or wake. */
  activity(name: string): { readonly inFlight: number; readonly idleMs: number } {
    const { inFlight, busyAtMs } = this.#gate(name)
    return { inFlight, idleMs: inFlight > 0 ? 0 : performance.now() - busyAtMs }
  }

  /** Closes the gate if the database has been idle for `idleForMs`. @returns true if the gate is now closed and has no running or waiting operation */
  hold(name: string, idleForMs: number): boolean {
    const gate = this.#gate(name)
    if (gate.inFlight > 0 || gate.waiters.length > 0) return false
    if (gate.closed) return true
    if (performance.now() - gate.busyAtMs < idleForMs) return false
    gate.closed = true
    return true
  }

  /** Closes the gate, even with operations in progress. @param isWanted true if the replica must sleep so that another app's database can wake */
  close(name: string, isWanted = false): void {
    const gate = this.#gate(name)
    gate.closed = true
    if (isWanted) gate.wantedSinceMs ??= performance.now()
  }

  /** The time since this database began to give its place to another app's database. 0 if no such eviction is in progress. */
  wantedMs(name: string): number {
    const sinceMs = this.#gates.get(name)?.wantedSinceMs
    return sinceMs === undefined ? 0 : performance.now() - sinceMs
  }

  /** Opens the gate and resumes the waiting operations. If `leave` or `whenQuiet` is keeping the gate closed, the operations continue to wait. */
  open(name: string, passed: Passed): void {
    const gate = this.#gate(name)
    gate.closed = false
    gate.wantedSinceMs = undefined
    if (gate.holds > 0) return
    if (passed.woke) gate.busyAtMs = performance.now()
    for (const waiter of gate.waiters) waiter.pass(passed)
  }

  /** Fails the operations that wait at a gate, because the database cannot wake. */
  refuse(name: string, error: DbClusterError): void {
    for (const waiter of this.#gates.get(name)?.waiters ?? []) waiter.fail(error)
  }

  /**
   * Calls `go` to stop the replica once no operation is in progress, or after {@link LEAVE_LIMIT_MS} at the latest.
   * Each attempt closes the gate briefly to let operations drain. The gate reopens between attempts, so one slow operation cannot block the rest.
   */
  async leave(name: string, go: () => Promise<void>): Promise<void> {
    const untilMs = performance.now() + LEAVE_LIMIT_MS
    while (!(await this.#holdFor(name, go, untilMs))) await pause(LEAVE_PAUSE_MS)
  }

  /** Closes the gate, and runs `work` once the operations in progress have ended. @throws DbClusterError `CONFLICT` if they do not end soon */
  async whenQuiet(name: string, work: () => PromiseLike<void>): Promise<void> {
    if (!(await this.#holdFor(name, work))) throw new DbClusterError('CONFLICT', `${name} has queries in progress`)
  }

  /** Calls the listener when the first operation begins to wait at a gate, and then at intervals until no operation waits there. */
  onHeld(listener: (name: string) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /**
   * Closes the gate, waits briefly for operations to end, and runs `work`.
   * @param untilMs the time from which `work` runs even if operations are still in progress
   * @returns false if `work` was skipped because operations were still in progress
   */
  async #holdFor(name: string, work: () => PromiseLike<void>, untilMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const gate = this.#gate(name)
    gate.holds += 1
    try {
      for (let polls = 0; gate.inFlight > 0 && polls < LEAVE_POLLS; polls += 1) await pause(LEAVE_POLL_MS)
      if (gate.inFlight > 0 && performance.now() < untilMs) return false
      await work()
      return true
    } finally {
      gate.holds -= 1
      if (!gate.closed) this.open(name, { woke: false })
    }
  }

  #counted(refusal: DbClusterError): DbClusterError {
    this.refusals += 1
    return refusal
  }

  #touch(gate: Gate): void {
    gate.busyAtMs = performance.now()
    gate.queriedAtMs = gate.busyAtMs
    this.#lastTouchMs = gate.busyAtMs
  }

  #notify(name: string, gate: Gate): void {
    if (gate.timer !== undefined) return
    const notify = (): void => {
      if (this.#turnWaitMs(name)) gate.queuedAtMs = performance.now()
      for (const listener of this.#listeners) listener(name)
    }
    gate.timer = setInterval(notify, WAKE_REQUEST_INTERVAL_MS)
    notify()
  }

  #stopNotifying(gate: Gate): void {
    clearInterval(gate.timer)
    gate.timer = undefined
  }

  /** Deletes the unused gates of removed replicas. This scans all gates, so it runs again only after the map has grown by 10 %. */
  #sweep(): void {
    for (const [name, { inFlight, waiters }] of this.#gates)
      if (inFlight === 0 && !this.isClosed(name) && waiters.length === 0 && this.#replicas.get(name) === undefined)
        this.#gates.delete(name)
    this.#sweepAtSize = 1.1 * this.#gates.size
  }

  #gate(name: string): Gate {
    const known = this.#gates.get(name)
    if (known !== undefined) return known
    if (this.#gates.size >= this.#sweepAtSize) this.#sweep()
    const nowMs = performance.now()
    const gate: Gate = {
      inFlight: 0,
      busyAtMs: nowMs,
      queriedAtMs: undefined,
      lastOperation: undefined,
      closed: false,
      holds: 0,
      waiters: [],
      timer: undefined,
    }
    this.#gates.set(name, gate)
    return gate
  }
}
