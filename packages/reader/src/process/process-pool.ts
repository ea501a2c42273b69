import { hasShare } from '@dbcluster/base'
import type { PoolMethods, PoolProcess, ProcessEnd } from './pool-process.js'

/** Settings of the processes of a reader. */
export interface ReaderPoolInit {
  /** Path of a program that calls `serveReader`. */
  readonly program: string
  /** The most processes for reads, and the most for views. They start on demand. */
  readonly processesMax: number
  /**
   * The most processes for the reads of one tenant, unless all of them run slow reads of other files. More start only while several
   * tenants read. The last free process is reserved for a tenant that has none.
   * @default reads have no shares
   */
  readonly processesPerTenant?: number
  /** How long a read may run in the calling process, in milliseconds. With 0, reader processes run all. @default 2 */
  readonly budgetMs?: number | undefined
  /** The version of SQLite in rqlited. From 3.53 on, it turns a REAL into the same text as a read. @default an older one */
  readonly writerVersion?: string | undefined
}

/** The database for which a process works. */
export interface Owner {
  readonly tenant?: string | undefined
  readonly path: string
}

/** How often a scheduler checks its processes while jobs wait or run. */
const POLL_MS = 20

/**
 * A bounded set of processes, with the shares of their tenants. A scheduler decides which process gets a job.
 * Reads and views have separate sets: a view closes descriptors of its file, which would drop the locks of a native connection.
 */
export class ProcessPool<P extends Pick<PoolProcess<PoolMethods>, 'ended' | 'kill'>> {
  readonly #size: number
  readonly #onPoll: () => void
  #processes: readonly P[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(size: number, onPoll: () => void) {
    this.#size = size
    this.#onPoll = onPoll
  }

  /** In the order of their starts. */
  get processes(): readonly P[] {
    return this.#processes
  }

  get hasRoom(): boolean {
    return this.#processes.length < this.#size
  }

  /** @param onLost is called if the process ends, unless the pool has ended it */
  add(process: P, onLost: (end: ProcessEnd) => void): P {
    this.#processes = [...this.#processes, process]
    void process.ended.then((end) => this.#remove(process) && onLost(end))
    return process
  }

  /** Kills a process. */
  end(process: P): void {
    this.#remove(process)
    process.kill()
  }

  /** Whether a database may take one more process. Tenants share them as apps do. @param ownerOf undefined for a free process */
  hasShare({ tenant, path }: Owner, ownerOf: (process: P) => Owner | undefined): boolean {
    const owners = this.#processes.flatMap((process) => ownerOf(process) ?? [])
    const own = owners.filter((owner) => owner.tenant === tenant)
    const [size, ofPart] = [this.#size, own.filter((owner) => owner.path === path).length]
    return hasShare({ part: path }, { size, free: size - owners.length, ofApp: own.length, ofPart })
  }

  /** Calls the scheduler once more, soon. */
  pollLater(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      // After a stall of this process, responses may have arrived and be unread.
      setImmediate(this.#onPoll)
    }, POLL_MS)
  }

  /** Ends all processes. */
  async close(): Promise<void> {
    const processes = this.#processes
    clearTimeout(this.#timer)
    this.#timer = undefined
    for (const process of processes) this.end(process)
    await Promise.all(processes.map(({ ended }) => ended))
  }

  #remove(process: P): boolean {
    const before = this.#processes
    this.#processes = before.filter((one) => one !== process)
    return this.#processes.length < before.length
  }
}
