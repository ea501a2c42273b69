import type { Client } from '@dbcluster/client'
import { isDbClusterError, type ListFilters } from '@dbcluster/protocol'
import { describeSelection } from '../selection/selector.js'
import type { CollectOutcome, CollectReport } from './collect-report.js'
import { type Destination, openDestination } from './destination.js'

/** What to collect, and where. */
export interface CollectInit {
  readonly path: string
  readonly app: string
  readonly filters: ListFilters
  readonly sql: string
  readonly table: string
  /** Repeats the pass until `signal` aborts. */
  readonly follow: boolean
  /** The time limit for each database. */
  readonly timeoutMs: number
  /** Ends the run after the present page. `collect` then returns. */
  readonly signal: AbortSignal
}

/** How long the end of a run waits for readers that keep the file from being wiped. */
const LAST_WIPE_WAIT_MS = 5_000
/** The same after a pass of `follow`, which tries again later. */
const FOLLOW_WIPE_WAIT_MS = 200
/** A wipe rewrites the file. With `follow`, the pause after a wipe is this many times its duration. */
const WIPE_PAUSE_FACTOR = 9

/**
 * Makes a SQLite file equal to the result of a query in all selected databases. It reads only the databases that have changed.
 * Each page is one transaction, so the next run continues where a killed one has ended.
 * @throws DbClusterError those of {@link openDestination} and of `databases.changes`
 */
export const collect = async (
  databases: Pick<Client['databases'], 'changes'>,
  init: CollectInit,
  observer: CollectReport,
): Promise<CollectOutcome> => {
  const { path, app, filters, sql, table } = init
  const destination = openDestination(path, { app, selection: describeSelection(filters), sql: sql.trim(), table })
  try {
    if (destination.earlier === undefined) await observer.onFirstRun()
    return await new Run(destination, init, observer).perform(databases)
  } finally {
    destination.close()
  }
}

class Run {
  readonly #destination: Destination
  readonly #init: CollectInit
  readonly #observer: CollectReport
  #hasFile: boolean
  /** Whether a pass has ended, and nothing has shown since that the file is behind. */
  #isCurrent = false
  /** The databases that failed in the last pass. */
  #failed: ReadonlySet<string> = new Set()
  #nextWipeAtMs = 0

  constructor(destination: Destination, init: CollectInit, observer: CollectReport) {
    this.#destination = destination
    this.#init = init
    this.#observer = observer
    this.#hasFile = destination.earlier !== undefined
  }

  async perform(databases: Pick<Client['databases'], 'changes'>): Promise<CollectOutcome> {
    try {
      // Each repetition needs a new majority for other columns, so only the databases can keep this loop going.
      while (await this.#readFeed(databases)) this.#init.signal.throwIfAborted()
    } catch (error) {
      const isStopped = this.#init.signal.aborted && isDbClusterError(error) && error.code === 'CANCELLED'
      if (!isStopped) throw error
    }
    if (!this.#hasFile) return { isComplete: false, isInterrupted: true, isWiped: true }
    return this.#destination.use((file) => ({
      isComplete: this.#isCurrent && file.isComplete(),
      isInterrupted: !this.#isCurrent,
      isWiped: file.wipe(LAST_WIPE_WAIT_MS),
    }))
  }

  /** @returns true if the table got other columns, so that a new feed must read databases again */
  async #readFeed(databases: Pick<Client['databases'], 'changes'>): Promise<boolean> {
    const { filters, sql, follow, timeoutMs, signal } = this.#init
    const { use } = this.#destination
    const feed = databases.changes(filters, {
      since: this.#hasFile ? use((file) => file.positions()) : [],
      statement: sql,
      types: true,
      follow,
      signal,
      timeoutMs,
      onRetry: (error) => {
        this.#isCurrent = false
        this.#observer.onRetry(error)
      },
    })
    let counts = { read: 0, removed: 0 }
    for await (const page of feed.pages()) {
      const newColumns = use((file) => file.apply(page))
      this.#hasFile = true
      for (const change of page.changes) {
        if (change.error === undefined) counts[change.change === 'deleted' ? 'removed' : 'read']++
        // A failure that the last pass had too is no news.
        if (change.error === undefined || !this.#failed.has(change.database)) this.#isCurrent = false
      }
      this.#observer.onPage(page)
      if (newColumns !== undefined) {
        this.#isCurrent = false
        this.#observer.onNewColumns(newColumns)
        return true
      }
      if (!page.isLast) continue
      this.#isCurrent = true
      if (follow) this.#wipeIfDue()
      const failures = use((file) => file.failures())
      this.#failed = new Set(failures.map(({ database }) => database))
      this.#observer.onPass({ total: page.total, ...counts, failures })
      counts = { read: 0, removed: 0 }
    }
    return false
  }

  #wipeIfDue(): void {
    const startMs = performance.now()
    if (startMs < this.#nextWipeAtMs) return
    if (!this.#destination.use((file) => file.wipe(FOLLOW_WIPE_WAIT_MS))) this.#observer.onWipeDelayed()
    const endMs = performance.now()
    this.#nextWipeAtMs = endMs + WIPE_PAUSE_FACTOR * (endMs - startMs)
  }
}
