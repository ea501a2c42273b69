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
import { ReadFailure } from './read-failure.js'
import type { RewriteJob, RewriteOutcome } from './rewrite-job.js'
import type { Times } from './times.js'
import type { Abortable, DatabaseFile, ReadJob, ReadOutcome, ReadStatement, ReadsJob } from './types.js'
import { PrivateViews } from './views/private-views.js'

/** Of a table of the node that is read in this process. */
const HIDDEN_LIMITS = { rowsMax: 1_000, bytesMax: 256 * 1024 } as const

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

  constructor(init: ReaderPoolInit) {
    this.#budgetMs = init.budgetMs ?? DEFAULT_BUDGET_MS
    this.#needsRealTexts = isOlder(init.writerVersion, '3.53.0')
    this.#scheduler = new ReadScheduler(init)
    this.views = new PrivateViews(init)
  }

  /**
   * Reads at once, in this process.
   * @returns the rows, or why {@link read} has to get them. `busy`: reads have used up this turn of the event loop
   */
  readNow(job: ReadJob, times?: Times, format?: ValueFormat): JsonRows | MoveReason | 'busy' {
    return this.#turn.hasTime ? this.#readOne(this.#forWriter(job), times, format) : 'busy'
  }

  /** @throws ReadFailure `sqlite`, `rows`, `bytes`, `unsupported`, `moved`; the reason of the caller's signal when it is aborted */
  read(given: ReadJob, caller: Abortable, times?: Times): Promise<JsonRows> {
    const job = this.#forWriter(given)
    if (job.file.isReadOnce === true) return this.#scheduler.read(job, caller.signal, times)
    return this.#turn.run(job.file.path, async () => {
      const rows = this.#readOne(job, times)
      if (typeof rows !== 'string') return rows
      const result = await this.#scheduler.read(job, caller.signal, times)
      if (rows === 'new') void this.#admit(job.file, [job.statement])
      return result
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
      if (typeof results !== 'string') return results
      const outcomes = await this.#scheduler.read(job, caller.signal, times)
      if (results === 'new') void this.#admit(job.file, job.statements)
      return outcomes
    })
  }

  /** Lets a reader process rewrite a long statement. @throws ReadFailure `killed`, `unavailable`; the reason of the caller's signal */
  rewrite(job: RewriteJob, caller: Abortable): Promise<RewriteOutcome> {
    return this.#scheduler.read(job, caller.signal)
  }

  /** Changes with each change of the schema. @throws ReadFailure `moved` */
  schemaVersion(file: DatabaseFile): unknown {
    return schemaVersionOf(this.#inline.files.get(file).pages)
  }

  /** The number that `PRAGMA application_id` stores in the file's header. @throws ReadFailure `moved` */
  applicationId(file: DatabaseFile): number {
    return this.#inline.files.get(file).pages.header.readInt32BE(DATABASE_HEADER.applicationIdAt)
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
      throw error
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
    this.views.release(path)
    return this.#scheduler.release(path)
  }

  /** Closes all files and ends all processes. */
  async close(): Promise<void> {
    this.#turn.release()
    this.#inline.files.closeAll()
    await Promise.all([this.views.close(), this.#scheduler.close()])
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
    return results
  }
}

const withOwnTexts = (statement: ReadStatement): ReadStatement => ({ ...statement, realArguments: undefined })
