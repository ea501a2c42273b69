import { PoolProcess } from '../process/pool-process.js'
import { type Owner, ProcessPool, type ReaderPoolInit } from '../process/process-pool.js'
import type { ViewMethods } from './messages.js'
import { ViewFailure } from './view-failure.js'

/** When a job takes longer, the jobs behind it go to another process. */
const SLOW_MS = 100
/** When it takes this long, that process starts even if no job waits yet. */
const VERY_SLOW_MS = 1_000
/** A view whose writes took longer gets its process for itself. Moving it would cost more than another process. */
const PIN_MS = 500
/** A process ends after this time without a job, unless it is the only one. */
const IDLE_MS = 60_000
/** SQLite checks the time between its instructions, but a single one can take minutes. Its process is killed after this much more processor time. */
export const GRACE_MS = 500

/** A process that holds views. */
export class ViewProcess extends PoolProcess<ViewMethods> {
  job: (Owner & { readonly sinceMs: number }) | undefined
  pin: (Owner & { readonly view: object }) | undefined
  idleTimer: NodeJS.Timeout | undefined

  get busyMs(): number {
    return this.job === undefined ? 0 : performance.now() - this.job.sinceMs
  }
}

/** What a job needs. */
export interface Claim extends Owner {
  /** The process that has its view. */
  readonly home: ViewProcess | undefined
  readonly view: object
}

interface Waiter extends Claim {
  readonly resolve: (process: ViewProcess) => void
  readonly reject: (failure: ViewFailure) => void
}

/** Gives each process one job of a view at a time, and serves tenants round-robin. Another process starts only when all are busy with slow jobs. */
export class ViewScheduler {
  readonly #init: ReaderPoolInit
  readonly #pool: ProcessPool<ViewProcess>
  /** By tenant. The tenant that has waited longest for its turn is the first. */
  readonly #waiting = new Map<Owner['tenant'], Set<Waiter>>()

  constructor(init: ReaderPoolInit) {
    this.#init = init
    this.#pool = new ProcessPool(init.processesMax, () => this.#dispatch())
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
    process.job = undefined
    process.idleTimer?.refresh()
    this.#dispatch()
  }

  /** Keeps other jobs from the process of a running job, if its view is costly to build. Each tenant can do so for one view. */
  pin(view: object, process: ViewProcess, buildMs: number): void {
    if (buildMs < PIN_MS) return
    const pins = this.#pool.processes.flatMap(({ pin }) => pin ?? [])
    if (process.job === undefined || 2 * (pins.length + 1) > this.#init.processesMax) return
    const { tenant, path } = process.job
    if (pins.every((pin) => pin.tenant !== tenant)) process.pin = { tenant, path, view }
  }

  unpin(view: object): void {
    for (const process of this.#pool.processes) if (process.pin?.view === view) process.pin = undefined
  }

  /** Kills a process. Its views are built again at their next jobs. */
  end(process: ViewProcess): void {
    this.#pool.end(process)
  }

  /** Ends all processes. */
  close(): Promise<void> {
    this.#refuseAll('the reader is closed')
    return this.#pool.close()
  }

  #dispatch(): void {
    while (this.#admitOne());
    const { processes, hasRoom } = this.#pool
    if (this.#waiting.size === 0 && processes.every(({ job }) => job === undefined)) return
    const slowMs = this.#waiting.size > 0 ? SLOW_MS : VERY_SLOW_MS
    const isTaken = ({ busyMs, pin }: ViewProcess): boolean =>
      busyMs > slowMs || (pin !== undefined && this.#waiting.size > 0)
    if (hasRoom && processes.every(isTaken)) this.#start()
    this.#pool.pollLater()
  }

  #admitOne(): boolean {
    if (this.#pool.processes.every(({ job }) => job !== undefined)) return false
    for (const [tenant, waiters] of this.#waiting) {
      for (const waiter of waiters) {
        const process = this.#processFor(waiter)
        if (process === undefined || process.job !== undefined) continue
        process.job = { tenant, path: waiter.path, sinceMs: performance.now() }
        waiters.delete(waiter)
        this.#waiting.delete(tenant)
        if (waiters.size > 0) this.#waiting.set(tenant, waiters)
        waiter.resolve(process)
        return true
      }
    }
    return false
  }

  #processFor(claim: Claim): ViewProcess | undefined {
    const { processes } = this.#pool
    const own = processes.find((process) => process === claim.home)
    if (own?.pin?.view === claim.view) return own
    if (!this.#pool.hasShare(claim, ({ job, pin }) => job ?? pin)) return undefined
    if (own !== undefined && own.pin === undefined && own.busyMs <= SLOW_MS) return own
    return processes.find(({ hasStarted, job, pin }) => hasStarted && job === undefined && pin === undefined)
  }

  #start(): void {
    const process = new ViewProcess(this.#init.program, 'views')
    const endIfSpare = (): void => {
      if (process.job === undefined && this.#pool.processes.length > 1) this.end(process)
    }
    process.idleTimer = setTimeout(endIfSpare, IDLE_MS).unref()
    void process.ended.then(() => clearTimeout(process.idleTimer))
    void process.started.then(() => process.hasStarted && this.#dispatch())
    this.#pool.add(process, ({ what }) => {
      if (!process.hasStarted) this.#refuseAll(`its new process ${what}`)
    })
  }

  #refuseAll(why: string): void {
    for (const waiters of this.#waiting.values())
      for (const { reject } of waiters) reject(new ViewFailure('unavailable', why))
    this.#waiting.clear()
  }
}
