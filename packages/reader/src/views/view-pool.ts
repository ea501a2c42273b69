import { Child, hasShare } from '@dbcluster/base'
import { describeExit } from '../process/exit-cause.js'
import type { ReaderPoolInit } from '../process/reader-pool.js'
import { VIEWS, type ViewMethods, type ViewParentMethods } from './messages.js'
import { ViewFailure } from './view-failure.js'

/** When a job takes longer, the jobs behind it go to another process. */
const SLOW_MS = 100
/** When it takes this long, that process starts even if no job waits yet. */
const VERY_SLOW_MS = 1_000
/** A view whose writes took longer gets its process for itself. Moving it would cost more than another process. */
const PIN_MS = 500
const POLL_MS = SLOW_MS / 4
/** A process ends after this time without a job, unless it is the only one. */
const IDLE_MS = 60_000
/** Rows pass through the heap of a process. */
const HEAP_MIB = 256

/** A process that holds views. */
export type ViewProcess = Child<ViewMethods, ViewParentMethods>

/** What a job needs. */
export interface Claim {
  readonly tenant: string
  /** Of its database. */
  readonly path: string
  /** The process that has its view. */
  readonly home: ViewProcess | undefined
  readonly view: object
}

interface Waiter extends Claim {
  readonly resolve: (process: ViewProcess) => void
  readonly reject: (failure: ViewFailure) => void
}

interface Worker {
  readonly process: ViewProcess
  readonly idleTimer: NodeJS.Timeout
  isReady: boolean
  isRetired: boolean
  pin: Omit<Claim, 'home'> | undefined
  job: { readonly tenant: string; readonly path: string; readonly sinceMs: number } | undefined
}

/**
 * The processes that hold views. Each runs one job at a time, and serves tenants round-robin. Another process starts only when all are
 * busy with slow jobs. Tenants and their databases have shares of the processes ({@link hasShare}).
 */
export class ViewPool {
  readonly #init: ReaderPoolInit
  #workers: readonly Worker[] = []
  /** By tenant. The tenant that has waited longest for its turn is the first. */
  readonly #waiting = new Map<string, Set<Waiter>>()
  #poll: NodeJS.Timeout | undefined

  constructor(init: ReaderPoolInit) {
    this.#init = init
  }

  /** Waits for a process. The caller must {@link release} it. @throws ViewFailure `unavailable` */
  acquire(claim: Claim): Promise<ViewProcess> {
    return new Promise((resolve, reject) => {
      const waiters = this.#waiting.get(claim.tenant) ?? new Set()
      this.#waiting.set(claim.tenant, waiters.add({ resolve, reject, ...claim }))
      this.#dispatch()
    })
  }

  release(process: ViewProcess): void {
    const worker = this.#workers.find((one) => one.process === process)
    if (worker === undefined) return
    worker.job = undefined
    worker.idleTimer.refresh()
    if (worker.isRetired) this.end(process)
    this.#dispatch()
  }

  /** Keeps other jobs from the process of a running job, if its view is costly to build. Each tenant can do so for one view. */
  pin(view: object, process: ViewProcess, buildMs: number): void {
    if (buildMs < PIN_MS) return
    const worker = this.#workers.find((one) => one.process === process)
    const pins = this.#workers.flatMap(({ pin }) => pin ?? [])
    if (worker?.job === undefined || 2 * (pins.length + 1) > this.#init.processesMax) return
    const { tenant, path } = worker.job
    if (pins.every((pin) => pin.tenant !== tenant)) worker.pin = { tenant, path, view }
  }

  unpin(view: object): void {
    for (const worker of this.#workers) if (worker.pin?.view === view) worker.pin = undefined
  }

  /** Kills a process. Its views are built again at their next jobs. */
  end(process: ViewProcess): void {
    clearTimeout(this.#workers.find((one) => one.process === process)?.idleTimer)
    this.#workers = this.#workers.filter((one) => one.process !== process)
    process.kill()
  }

  /** Ends all processes. */
  async close(): Promise<void> {
    const processes = this.#workers.map(({ process }) => process)
    this.#refuseAll('the reader is closed')
    for (const process of processes) this.end(process)
    await Promise.all(processes.map(({ exited }) => exited))
  }

  #dispatch(): void {
    while (this.#admitOne());
    if (this.#waiting.size === 0 && this.#workers.every(({ job }) => job === undefined)) return
    const slowMs = this.#waiting.size > 0 ? SLOW_MS : VERY_SLOW_MS
    const isTaken = (worker: Worker): boolean =>
      busyMs(worker) > slowMs || (worker.pin !== undefined && this.#waiting.size > 0)
    if (this.#workers.every(isTaken) && this.#workers.length < this.#init.processesMax) this.#start()
    this.#poll ??= setTimeout(() => {
      this.#poll = undefined
      // After a stall of this process, responses may have arrived and be unread.
      setImmediate(() => this.#dispatch())
    }, POLL_MS)
  }

  #admitOne(): boolean {
    if (this.#workers.every(({ job }) => job !== undefined)) return false
    for (const [tenant, waiters] of this.#waiting) {
      for (const waiter of waiters) {
        const worker = this.#workerFor(waiter)
        if (worker === undefined || worker.job !== undefined) continue
        worker.job = { tenant, path: waiter.path, sinceMs: performance.now() }
        waiters.delete(waiter)
        this.#waiting.delete(tenant)
        if (waiters.size > 0) this.#waiting.set(tenant, waiters)
        waiter.resolve(worker.process)
        return true
      }
    }
    return false
  }

  #workerFor({ tenant, path, view, home }: Claim): Worker | undefined {
    const own = this.#workers.find(({ process }) => process === home)
    if (own?.pin?.view === view) return own
    if (!this.#hasShare(tenant, path)) return undefined
    if (own !== undefined && own.pin === undefined && busyMs(own) <= SLOW_MS) return own
    return this.#workers.find(({ isReady, job, pin }) => isReady && job === undefined && pin === undefined)
  }

  #hasShare(tenant: string, path: string): boolean {
    const jobs = this.#workers.flatMap(({ job, pin }) => job ?? pin ?? [])
    const own = jobs.filter((job) => job.tenant === tenant)
    const [size, ofPart] = [this.#init.processesMax, own.filter((job) => job.path === path).length]
    return hasShare({ part: path }, { size, free: size - jobs.length, ofApp: own.length, ofPart })
  }

  #start(): void {
    const nodeOptions = [`--max-old-space-size=${HEAP_MIB}`]
    const process: ViewProcess = new Child<ViewMethods, ViewParentMethods>(
      { kind: 'worker', program: this.#init.program, args: [VIEWS], nodeOptions },
      {
        ready: () => {
          worker.isReady = true
          this.#dispatch()
        },
        retire: () => {
          worker.isRetired = true
        },
      },
    )
    const endIfSpare = (): void => {
      if (worker.job === undefined && this.#workers.length > 1) this.end(process)
    }
    const idleTimer = setTimeout(endIfSpare, IDLE_MS).unref()
    const worker: Worker = { process, idleTimer, isReady: false, isRetired: false, pin: undefined, job: undefined }
    this.#workers = [...this.#workers, worker]
    process.unref()
    void process.exited.then((exit) => {
      this.end(process)
      if (!worker.isReady) this.#refuseAll(`its new process ${describeExit(exit)}`)
    })
  }

  #refuseAll(why: string): void {
    for (const waiters of this.#waiting.values())
      for (const { reject } of waiters) reject(new ViewFailure('unavailable', why))
    this.#waiting.clear()
  }
}

const busyMs = ({ job }: Worker): number => (job === undefined ? 0 : performance.now() - job.sinceMs)
