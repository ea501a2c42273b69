import type { JsonRows } from '@dbcluster/protocol'
import { simpleTableOf } from './cheap-reads.js'
import { openTrial, type Trial } from './deprecated-copy.js'
import { Lookups } from './lookups.js'
import { PageChecks } from './page-checks.js'
import { ReaderPool, type ReaderPoolInit } from './process/reader-pool.js'
import { ReadFailure } from './read-failure.js'
import type { Times } from './times.js'
import type { Caller, DatabaseFile, ReadJob, ReadOutcome, ReadsJob } from './types.js'
import { PrivateViews } from './views/private-views.js'

/** More cheap statements than this would block the calling process for too long. */
const INLINE_STATEMENTS_MAX = 32

/** A read that waits for the end of this turn of the event loop. */
interface Waiting {
  readonly path: string
  readonly run: () => void
  readonly reject: (error: unknown) => void
}

/**
 * Reads files that rqlited writes. Cheap reads run in this process. All others run in a reader process, which is
 * killed when the read times out.
 */
export class FileReader {
  /** Runs statements on these files without changing them. */
  readonly views: PrivateViews
  readonly #lookups = new Lookups()
  readonly #pages = new PageChecks(this.#lookups)
  readonly #pool: ReaderPool
  /** Cheap reads that run at the end of this turn of the event loop. */
  #waiting: Waiting[] = []

  constructor(init: ReaderPoolInit) {
    this.#pool = new ReaderPool(init)
    this.views = new PrivateViews(init)
  }

  /** False if the text alone shows that {@link readCheap} will not run a statement. @internal */
  static mayBeCheap(sql: string): boolean {
    return simpleTableOf(sql) !== undefined
  }

  /** @throws ReadFailure `sqlite`, `rows`, `bytes`, `unsupported`, `moved`; the reason of the caller's signal when it is aborted */
  async read(job: ReadJob, caller: Caller, times?: Times): Promise<JsonRows> {
    if (job.schema !== undefined) return this.#pool.read(job, caller.signal, times)
    return (await this.readCheap(job, times)) ?? this.#pool.read(job, caller.signal, times)
  }

  /**
   * Runs several reads in one read transaction: in this process if there are at most 32 and all are cheap, otherwise in a
   * reader process.
   * @throws ReadFailure as {@link FileReader.read} does, except `sqlite`: that is the outcome of its statement
   */
  async readTogether(job: ReadsJob, caller: Caller, times?: Times): Promise<readonly ReadOutcome[]> {
    const isShort = job.statements.length <= INLINE_STATEMENTS_MAX && job.schema === undefined
    const outcomes = isShort
      ? await this.#atEndOfTurn(job.file, () => this.#lookups.readTogether(job, times))
      : undefined
    return outcomes ?? this.#pool.read(job, caller.signal, times)
  }

  /**
   * The rows of a cheap read, or undefined for any other read. All cheap reads of one turn of the event loop run at
   * its end under one lock, because locking the file costs several times as much as such a read.
   * @throws ReadFailure as {@link FileReader.read} does
   */
  readCheap(job: ReadJob, times?: Times): Promise<JsonRows | undefined> {
    return this.#atEndOfTurn(job.file, () => this.#lookups.read(job.file, job.statement, job.limits, times))
  }

  /** Changes with each change of the schema. @throws ReadFailure `moved` */
  schemaVersion(file: DatabaseFile): unknown {
    return this.#lookups.schemaVersion(file)
  }

  /** The number that `PRAGMA application_id` stores in the file's header. @throws ReadFailure `moved` */
  applicationId(file: DatabaseFile): number {
    return this.#lookups.applicationId(file)
  }

  /** The rows of a query on a small table of the node, which holds only numbers; none if the table is missing. @throws ReadFailure */
  hiddenRows(file: DatabaseFile, sql: string): readonly (readonly number[])[] {
    return this.#lookups.hiddenRows(file, sql)
  }

  /** Whether a small file has a malformed page. @internal */
  isDamaged(file: DatabaseFile): boolean {
    return this.#pages.isDamaged(file)
  }

  /** Call this after this process has opened and closed the file by other means. That drops SQLite's lock on it. @internal */
  reopen(path: string): void {
    this.#lookups.release(path)
  }

  /** Closes the file, as rqlited requires before it stops. Reads in progress fail with `moved`. */
  release(path: string): Promise<void> {
    const moved = this.#waiting.filter((read) => read.path === path)
    this.#waiting = this.#waiting.filter((read) => read.path !== path)
    for (const { reject } of moved) reject(new ReadFailure('moved', `rqlited is about to close ${path}`))
    this.#lookups.release(path)
    this.views.release(path)
    return this.#pool.release(path)
  }

  /**
   * @deprecated Use `views.open`.
   * @returns undefined where that is not possible at the moment
   */
  copy(path: string, foreignKeys: boolean): Promise<Trial | undefined> {
    return openTrial(this.views, path, foreignKeys)
  }

  /** Closes all files and ends all processes. */
  async close(): Promise<void> {
    this.#lookups.close()
    await Promise.all([this.views.close(), this.#pool.close()])
  }

  #atEndOfTurn<T>({ path }: DatabaseFile, read: () => T): Promise<T> {
    if (this.#waiting.length === 0) setImmediate(() => this.#readAll())
    return new Promise((resolve, reject) => this.#waiting.push({ path, run: () => resolve(read()), reject }))
  }

  #readAll(): void {
    const all = this.#waiting
    this.#waiting = []
    const read = ({ run, reject }: Waiting): void => {
      try {
        run()
      } catch (error) {
        reject(error)
      }
    }
    this.#lookups.together(() => all.forEach(read))
  }
}
