import { DATABASE_HEADER } from '@dbcluster/base'
import type { JsonRows, ValueFormat } from '@dbcluster/protocol'
import { isOlder } from '@dbcluster/sql'
import { readOnce } from './connection.js'
import { DEFAULT_BUDGET_MS } from './inline/budget.js'
import { schemaVersionOf } from './inline/inline-connection.js'
import { type InlineJob, InlineReads } from './inline/inline-reads.js'
import type { MoveReason } from './inline/moves.js'
import { TurnBudget } from './inline/turn-budget.js'
import { PageChecks } from './page-checks.js'
import type { ReaderPoolInit } from './process/process-pool.js'
import { ReadScheduler } from './process/read-scheduler.js'
import { isDamage, ReadFailure } from './read-failure.js'
import type { RewriteJob, RewriteOutcome } from './rewrite-job.js'
import { isSleeping, mismatch, type SleepingFile, stampOf } from './sleeping-files.js'
import type { Times } from './times.js'
import type { Abortable, DatabaseFile, ReadJob, ReadOutcome, ReadStatement, ReadsJob } from './types.js'
import { PrivateViews } from './views/private-views.js'

/** Of a table of the node that is read in this process. */
const HIDDEN_LIMITS = { rowsMax: 1_000, bytesMax: 256 * 1024 } as const
/** A reader process verifies a sleeper's file up to this size when it opens it, in a few milliseconds. It could be killed during a longer pass. */
const VERIFIED_AT_OPEN_MAX_BYTES = 4 * 1024 * 1024

type MovedJob = Pick<ReadJob, 'file' | 'schema'> & { readonly admits?: ReadsJob['statements'] | undefined }

/** Reads files that rqlited writes. A read begins in this process, and moves to a reader process if it takes long. */
export class FileReader {
  /** Runs statements on these files without changing them. */
  readonly views: PrivateViews
  readonly #budgetMs: number
  readonly #needsRealTexts: boolean
  readonly #inline = new InlineReads()
  readonly #turn = new TurnBudget()
  readonly #pages = new PageChecks()
  readonly #scheduler: ReadScheduler
  readonly #damageListeners = new Set<(file: SleepingFile) => void>()

  constructor(init: ReaderPoolInit) {
    this.#budgetMs = init.budgetMs ?? DEFAULT_BUDGET_MS
    this.#needsRealTexts = isOlder(init.writerVersion, '3.53.0')
    this.#scheduler = new ReadScheduler(init)
    this.views = new PrivateViews(init, this.#inline.files.sleeping, (file) => this.#onDamaged(file))
  }

  /**
   * Reads at once, in this process.
   * @returns the rows, or why {@link read} has to get them. `busy`: reads have used up this turn of the event loop
   */
  readNow(job: ReadJob, times?: Times, format?: ValueFormat): JsonRows | MoveReason | 'busy' {
    return this.#turn.hasTime ? this.#readOne(this.#forWriter(job), times, format) : 'busy'
  }

  /** @throws ReadFailure `sqlite`, `rows`, `bytes`, `unsupported`, `moved`, `damaged`; the reason of the caller's signal when it is aborted */
  read(given: ReadJob, caller: Abortable, times?: Times): Promise<JsonRows> {
    const job = this.#forWriter(given)
    const read = (file: DatabaseFile): Promise<JsonRows> => this.#scheduler.read({ ...job, file }, caller.signal, times)
    if (job.file.isReadOnce === true) return this.#move(job, caller, read)
    return this.#turn.run(job.file.path, async () => {
      const rows = this.#readOne(job, times)
      if (rows === 'damaged') throw mismatch(job.file.path)
      if (typeof rows !== 'string') return rows
      return this.#move({ admits: rows === 'new' ? [job.statement] : undefined, ...job }, caller, read)
    })
  }

  /**
   * Runs several reads in one read transaction. Up to 32 begin in this process, and share one budget.
   * @throws ReadFailure as {@link FileReader.read} does, except `sqlite`: that is the outcome of its statement
   */
  readTogether(given: ReadsJob, caller: Abortable, times?: Times): Promise<readonly ReadOutcome[]> {
    const job = this.#needsRealTexts ? given : { ...given, statements: given.statements.map(withOwnTexts) }
    return this.#turn.run(job.file.path, async () => {
      const results = this.#readHere({ budgetMs: this.#budgetMs, times, ...job })
      if (results === 'damaged') throw mismatch(job.file.path)
      if (typeof results !== 'string') return results
      return this.#move({ admits: results === 'new' ? job.statements : undefined, ...job }, caller, (file) =>
        this.#scheduler.read({ ...job, file }, caller.signal, times),
      )
    })
  }

  /**
   * Gets the checksums of a sleeper's pages, which the synchronous methods need. A large file without a list of them is read once.
   * @throws ReadFailure `damaged`, `unavailable`, `moved`
   */
  async prepare(file: DatabaseFile): Promise<void> {
    if (isSleeping(file) && this.#watching(file, () => this.#inline.files.sleeping.sumsOf(file)) === undefined)
      await this.verify(file)
  }

  /**
   * Verifies the whole main file of a sleeper, and does not block this process.
   * @returns the file for a native connection, which need not verify it again
   * @throws ReadFailure `damaged`, `unavailable`, `moved`
   */
  async verify(file: DatabaseFile): Promise<DatabaseFile> {
    if (!isSleeping(file)) return file
    try {
      await this.#inline.files.sleeping.verify(file, this.#scheduler.isOpen(file.path))
      return { ...file, checksum: undefined }
    } catch (error) {
      throw this.#noted(file, error)
    }
  }

  /** Calls the listener whenever a read, a view or a command finds that a file does not match its checksum, before that read fails. */
  onDamage(listener: (file: SleepingFile) => void): void {
    this.#damageListeners.add(listener)
  }

  /** Lets a reader process rewrite a long statement. @throws ReadFailure `killed`, `unavailable`; the reason of the caller's signal */
  rewrite(job: RewriteJob, caller: Abortable): Promise<RewriteOutcome> {
    return this.#scheduler.read(job, caller.signal)
  }

  /** Changes with each change of the schema. @throws ReadFailure `moved` */
  schemaVersion(file: DatabaseFile): unknown {
    return schemaVersionOf(this.#watching(file, () => this.#inline.files.get(file)).pages)
  }

  /** The number that `PRAGMA application_id` stores in the file's header. @throws ReadFailure `moved`, `damaged` */
  applicationId(file: DatabaseFile): number {
    const { pages } = this.#watching(file, () => this.#inline.files.get(file))
    return pages.header.readInt32BE(DATABASE_HEADER.applicationIdAt)
  }

  /** The rows of a query on a small table of the node, which holds only numbers; none if the table is missing. @throws ReadFailure */
  hiddenRows(file: DatabaseFile, sql: string): readonly (readonly number[])[] {
    const statement = { sql, params: [] }
    const results = this.#inline.read({ file, statements: [statement], limits: HIDDEN_LIMITS, budgetMs: Infinity })
    try {
      const { rows } = typeof results === 'string' ? readOnce(file, statement, HIDDEN_LIMITS) : (results[0] as JsonRows)
      return JSON.parse(rows) as number[][]
    } catch (error) {
      if (error instanceof ReadFailure && error.message.startsWith('no such table')) return []
      throw this.#noted(file, error)
    }
  }

  /** Whether a small file has a malformed page. */
  isDamaged(file: DatabaseFile): boolean {
    return this.#pages.isDamaged(file)
  }

  /** Closes the file, as rqlited requires before it stops. Reads in progress fail with `moved`. */
  release(path: string): Promise<void> {
    this.#turn.release(path)
    this.#inline.files.release(path)
    this.#inline.files.sleeping.release(path)
    this.views.release(path)
    return this.#scheduler.release(path)
  }

  /** Closes all files and ends all processes. */
  async close(): Promise<void> {
    this.#turn.release()
    this.#inline.files.closeAll()
    await Promise.all([this.views.close(), this.#scheduler.close()])
  }

  /** Lets a reader process read. @param job.admits texts that may run in this process afterwards, if they compile quickly */
  async #move<T>(job: MovedJob, caller: Abortable, read: (file: DatabaseFile) => Promise<T>): Promise<T> {
    const { file: given, admits } = job
    const isLarge = (): boolean => stampOf(given.path).bytes > VERIFIED_AT_OPEN_MAX_BYTES
    const needsPass = isSleeping(given) && job.schema === undefined && this.#watching(given, isLarge)
    const file = needsPass ? await unlessAborted(this.verify(given), caller.signal) : given
    try {
      const result = await read(file)
      if (admits !== undefined) void this.#admit(file, admits)
      return result
    } catch (error) {
      throw this.#noted(given, error)
    }
  }

  #watching<T>(file: DatabaseFile, work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw this.#noted(file, error)
    }
  }

  #noted(file: DatabaseFile, error: unknown): unknown {
    if (isDamage(error)) this.#onDamaged(file)
    return error
  }

  /** No earlier pass over the file counts any more. */
  #onDamaged(file: DatabaseFile): void {
    if (!isSleeping(file)) return
    this.#inline.files.sleeping.release(file.path)
    for (const listener of this.#damageListeners) listener(file)
  }

  /** It follows a read that has ended, so a text that never compiles costs no second process. Never rejects. */
  async #admit(file: DatabaseFile, statements: ReadsJob['statements']): Promise<void> {
    for (const statement of statements)
      await this.#inline.admit(file.path, statement, () => this.#scheduler.timeCompilation(file, statement.sql))
  }

  #forWriter(job: ReadJob): ReadJob {
    return this.#needsRealTexts ? job : { ...job, statement: withOwnTexts(job.statement) }
  }

  #readOne({ file, statement, limits, schema }: ReadJob, times?: Times, format?: ValueFormat): JsonRows | MoveReason {
    const job = { file, statements: [statement], limits, schema, budgetMs: this.#budgetMs, times, format }
    const results = this.#readHere(job)
    return typeof results === 'string' ? results : (results[0] as JsonRows)
  }

  #readHere(job: InlineJob): readonly JsonRows[] | MoveReason {
    const startedMs = performance.now()
    const results = this.#inline.read(job)
    this.#turn.use(performance.now() - startedMs)
    if (results === 'damaged') this.#onDamaged(job.file)
    return results
  }
}

const withOwnTexts = (statement: ReadStatement): ReadStatement => ({ ...statement, realArguments: undefined })

/** @throws the reason of the signal. The work goes on */
const unlessAborted = <T>(work: Promise<T>, signal: AbortSignal): Promise<T> =>
  new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error)
    if (signal.aborted) onAbort()
    signal.addEventListener('abort', onAbort, { once: true })
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })
