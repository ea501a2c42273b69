import { LruMap } from '@dbcluster/base'
import { ReadFailure } from '../read-failure.js'
import type { Times } from '../times.js'
import { type Outcome, type ReaderMethods, type ReadResponse, SLOW_READ_MS, type Task } from './messages.js'
import { PoolProcess } from './pool-process.js'

/** A process cannot close a file during a read. It is killed if that read takes this much more processor time. */
const CLOSE_LIMIT_MS = 500

/** The processor time that a read gets after its caller has gone. A new process would cost about as much. */
const ABANDONED_LIMIT_MS = 100

/** One read, and the caller that waits for it. */
export interface Job {
  readonly read: Task
  readonly settle: (outcome: Outcome | ReadFailure) => void
  readonly times: Times
  /** How often its process ended while it was being read. */
  lost: number
  /** Whether its caller still waits. */
  isWanted: boolean
}

/** What a {@link ReaderProcess} needs of its scheduler. */
export interface ReaderProcessInit {
  readonly program: string
  readonly filesMax: number
  /** Called after each response. @param skipped the process has not run this job */
  onResponse(skipped: Job | undefined): void
}

/** One reader process as its parent sees it: the reads that it has got, and the files that it has open. */
export class ReaderProcess extends PoolProcess<ReaderMethods> {
  readonly #init: ReaderProcessInit
  /** By the id of the attempt, in the order in which the process reads them. The first one is running. */
  readonly #jobs = new Map<number, Job>()
  readonly #files: LruMap<true>
  #lastId = 0
  /** When the first of the jobs began. */
  #sinceMs = 0
  /** Called at the next response. */
  #onProgress: (() => void) | undefined

  constructor(init: ReaderProcessInit) {
    super(init.program, 'reads')
    this.#init = init
    this.#files = new LruMap(init.filesMax, { onEvict: (_, path) => this.child.channel.notify('close', path) })
  }

  get jobCount(): number {
    return this.#jobs.size
  }

  get fileCount(): number {
    return this.#files.size
  }

  get running(): Job | undefined {
    return this.#jobs.values().next().value
  }

  /** For how long the running read has run. */
  get runningMs(): number {
    return performance.now() - this.#sinceMs
  }

  /** Whether the reads behind the running one should move to another process. */
  get isSlow(): boolean {
    return this.#jobs.size > 0 && this.runningMs >= SLOW_READ_MS
  }

  has(path: string): boolean {
    return this.#files.peek(path) !== undefined
  }

  /** Gives an idle process its next reads. */
  send(batch: readonly Job[]): void {
    const { channel } = this.child
    this.#sinceMs = performance.now()
    for (const { file } of batch.map(({ read }) => read)) {
      // Such a read takes no lock and leaves the file closed, so rqlited need not wait for it. A fold must, because SQLite opens the log by its name.
      if (file.isReadOnce !== true || file.isImmutable !== true || file.frames) this.#files.set(file.path, true)
    }
    for (const job of batch) {
      this.#lastId += 1
      const id = this.#lastId
      this.#jobs.set(id, job)
      channel.request('read', job.read).then(
        (response) => response && this.#onResponse(id, response),
        (error: unknown) => this.#onResponse(id, { type: 'failure', reason: 'sqlite', message: String(error) }),
      )
    }
    channel.flush()
  }

  /** Fails the reads of a file. Resolves when the process has closed it, or has ended. */
  async release(path: string): Promise<void> {
    for (const job of this.#jobs.values()) if (job.read.file.path === path) job.settle(released(path))
    if (!this.has(path)) return
    this.#files.delete(path)
    const closed = this.child.channel.request('close', path).catch(() => this.ended)
    await this.child.killUnless<unknown>(closed, CLOSE_LIMIT_MS)
  }

  /** Kills the process unless the running read ends soon. Its start does not count: the next process would need that time too. */
  abandon(onKill: () => void): void {
    if (this.#onProgress !== undefined) return
    const answered = new Promise<void>((resolve) => {
      this.#onProgress = resolve
    })
    void this.started.then(() => this.child.killUnless(answered, ABANDONED_LIMIT_MS, onKill))
  }

  /** Takes back its unanswered reads, in their order. @param from 1 leaves the running one */
  takeJobs(from: number): readonly Job[] {
    if (from === 0) this.#onProgress?.()
    const taken = [...this.#jobs].slice(from)
    for (const [id] of taken) this.#jobs.delete(id)
    return taken.map(([, job]) => job)
  }

  #onResponse(id: number, response: ReadResponse): void {
    const job = this.#jobs.get(id)
    if (job === undefined) return
    this.#jobs.delete(id)
    this.#onProgress?.()
    this.#onProgress = undefined
    this.#sinceMs = performance.now()
    if (response.type !== 'skipped') Object.assign(job.times, response.times)
    if (response.type === 'result') job.settle(response.result)
    if (response.type === 'failure') job.settle(new ReadFailure(response.reason, response.message))
    this.#init.onResponse(response.type === 'skipped' ? job : undefined)
  }
}

/** The failure of a read whose file was released. */
export const released = (path: string): ReadFailure => new ReadFailure('moved', `${path} is being closed`)
