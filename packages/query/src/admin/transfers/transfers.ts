import { DbClusterError, type Principal, type TransferStatus } from '@dbcluster/protocol'
import { Throttle } from './throttle.js'
import {
  Transfer,
  type TransferInit,
  type TransferOutcome,
  type TransferSubject,
  type TransferWork,
} from './transfer.js'

/** Transfers that a node has at once, and those of one app. The rest stay free for other apps. */
const FILES = { perNode: 16, perApp: 4, what: 'exports and imports' } as const
/** The same for branches. A test suite makes one for each of its workers, and most are small. */
const BRANCHES = { perNode: 64, perApp: 32, what: 'branches' } as const
/** Results of one app that wait for their callers. Beyond that, the oldest is dropped. */
const RESULTS_PER_APP = 256
/** A transfer without a request for this long ends, and its files are deleted. */
const IDLE_MS = 60_000
/** Checks for idle transfers within that time. */
const IDLE_POLLS = 12
/** How long a status request waits for the work to end before it reports the progress. */
export const STATUS_WAIT_MS = 1_000

/** Settings of {@link Transfers}. */
export interface TransfersInit extends TransferInit {
  /** @default 60_000 */
  readonly idleMs?: number
}

/** The transfers of a node. */
export class Transfers {
  readonly #init: Required<TransfersInit>
  readonly #transfers = new Map<string, Transfer>()
  /** Limits the parts that this node only forwards: the file is on another node. */
  readonly forwardThrottle: Throttle
  readonly #timer: NodeJS.Timeout

  constructor(init: TransfersInit) {
    this.#init = { idleMs: IDLE_MS, ...init }
    this.forwardThrottle = new Throttle(init.quietMs)
    this.#timer = setInterval(() => this.#endIdle(), this.#init.idleMs / IDLE_POLLS)
    this.#timer.unref()
  }

  /**
   * Begins a transfer and its work.
   * @param waitMs the longest wait for the first status. A transfer that has failed by then ends, because the caller never learns its id
   * @throws DbClusterError `CONCURRENCY_LIMITED` if there are too many; why it failed
   */
  async begin(
    subject: TransferSubject,
    work: (given: TransferWork) => Promise<TransferOutcome>,
    waitMs = STATUS_WAIT_MS,
  ): Promise<TransferStatus> {
    this.#checkCount(subject)
    this.#dropOldResults(subject)
    const transfer = new Transfer(this.#init, subject, work)
    this.#transfers.set(transfer.id, transfer)
    try {
      return await transfer.status(waitMs)
    } catch (error) {
      await this.end(transfer)
      throw error
    }
  }

  /** @throws DbClusterError `TRANSFER_NOT_FOUND`, also for one that this principal may not touch */
  get(id: string, { app, databases }: Principal): Transfer {
    const transfer = this.#transfers.get(id)
    const isOwn = transfer?.subject.app === app && databases?.includes(transfer.subject.database) !== false
    if (transfer !== undefined && isOwn) return transfer
    throw new DbClusterError('TRANSFER_NOT_FOUND', `there is no transfer ${id}`, {
      hint: `it was ended, or nothing was asked of it for ${this.#init.idleMs / 1_000} s: begin a new one`,
    })
  }

  /** The branches that this node is making. */
  branches(): readonly TransferSubject[] {
    return [...this.#transfers.values()].flatMap(({ subject, isDone, hasFailed }) =>
      subject.branch === undefined || isDone || hasFailed ? [] : subject,
    )
  }

  /** Stops a transfer and deletes its files. */
  async end(transfer: Transfer): Promise<void> {
    await transfer.end()
    this.#transfers.delete(transfer.id)
  }

  /** Ends all. */
  async close(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all([...this.#transfers.values()].map((transfer) => this.end(transfer)))
  }

  #files(): readonly TransferSubject[] {
    return [...this.#transfers.values()].flatMap(({ subject, isDone }) => (subject.branch || isDone ? [] : subject))
  }

  #checkCount({ app, branch }: TransferSubject): void {
    const { perNode, perApp, what } = branch === undefined ? FILES : BRANCHES
    const working = branch === undefined ? this.#files() : this.branches()
    const own = working.filter((subject) => subject.app === app).length
    if (own < perApp && working.length < perNode) return
    const whose = own < perApp ? `${perNode} ${what}` : `${perApp} ${what} of ${app}`
    throw new DbClusterError('CONCURRENCY_LIMITED', `this node has ${whose} in progress, which is its limit`, {
      hint: 'wait until one of them has ended',
      details: { retry_after: 1 },
    })
  }

  #dropOldResults({ app }: TransferSubject): void {
    const results = [...this.#transfers.values()].filter(({ subject, isDone }) => isDone && subject.app === app)
    for (const transfer of results.slice(0, -RESULTS_PER_APP)) void this.end(transfer).catch(() => undefined)
  }

  #endIdle(): void {
    for (const transfer of this.#transfers.values()) {
      if (transfer.idleMs > this.#init.idleMs) void this.end(transfer).catch(() => undefined)
    }
  }
}
