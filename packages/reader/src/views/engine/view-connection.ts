import { isUtf8Database } from '@dbcluster/base'
import { type Times, timed } from '../../times.js'
import type { Pointer } from '../../wasm/c-api.js'
import { capturePages } from '../capture/capture-pages.js'
import { type MarkedPages, unreadable } from '../marked-pages.js'
import { PrivateFile, type PrivateFileInit } from '../private-file.js'
import type { ViewJob, ViewOutcome, ViewResult, ViewSource, ViewStep } from '../types.js'
import { ViewFailure } from '../view-failure.js'
import type { ViewEngine, ViewWork } from './view-engine.js'
import { type Budget, LACKS, SqliteError, ViewStatements } from './view-statements.js'

const SETTINGS =
  'PRAGMA locking_mode=EXCLUSIVE; PRAGMA synchronous=OFF; PRAGMA temp_store=FILE; PRAGMA cache_size=-2000'
/** Each private file may be this many times as large as the database, and this much more. */
const GROWTH_MAX = { times: 4, bytes: 1024 ** 3 } as const
const TEMPORARY_BLOCK_BYTES = 16 * 1024
/** https://sqlite.org/rescode.html */
const [NOMEM, CORRUPT, CORRUPT_INDEX, WRITE_TRANSACTION] = [7, 11, 779, 2]
const CALLS_CHANGES = /\bchanges\b["'`\]]?\s*[(/-]/i

/** One private view in this process: a connection of SQLite to the pages of a file, and to those that it has written. */
export class ViewConnection implements ViewWork {
  readonly marked: MarkedPages
  readonly #engine: ViewEngine
  readonly #source: ViewSource
  readonly #database: Pointer
  readonly #statements: ViewStatements
  /** The database with the view's writes. */
  readonly #file: PrivateFile
  /** The first error that SQLite saw only as an interrupt or an I/O error. */
  #failure: unknown
  #untilMs = Number.POSITIVE_INFINITY
  #isEstimate = false
  #toleratesIndexes = false
  /** A full-text table has written its index at the end of a step. `changes()` then counts those rows. */
  #hasWrongChanges = false
  #buildMs = 0

  /** @throws ViewFailure `unsupported`, `moved` */
  constructor(engine: ViewEngine, marked: MarkedPages, source: ViewSource) {
    this.marked = marked
    this.#engine = engine
    this.#source = source
    if (!isUtf8Database(marked.pages.header)) throw new ViewFailure('unsupported', 'the database is not in UTF-8')
    const { pageBytes, bytes } = marked.pages
    const read = (block: number, target: Uint8Array): void => {
      if (!marked.pages.read(target, block * pageBytes)) throw unreadable(marked.pages)
    }
    this.#file = this.#privateFile({ blockBytes: pageBytes, base: { bytes, read } })
    engine.work = this
    this.#database = engine.connect(this.#file, source)
    this.#statements = new ViewStatements(engine.sqlite, this.#database)
  }

  /** Whether it has a transaction with writes, which a new connection would have to repeat. */
  get hasWrites(): boolean {
    return this.#engine.sqlite.c.sqlite3_txn_state(this.#database, 0) === WRITE_TRANSACTION
  }

  /** How long those writes took. */
  get buildMs(): number {
    return this.#buildMs
  }

  /**
   * @param history of a new connection: the steps that come first, without results
   * @throws ViewFailure the connection must be closed then
   */
  run(job: ViewJob, history: readonly ViewStep[] | undefined): ViewResult {
    this.#engine.work = this
    this.#untilMs = performance.now() + job.timeLimitMs
    this.#isEstimate = this.#toleratesIndexes
    if (history === undefined) this.marked.refresh()
    else this.#repeat([{ before: [SETTINGS], sql: 'SELECT 1' }, ...history])
    const outcomes: ViewOutcome[] = []
    const times: Times = []
    const budget = { rows: job.limits.rowsMax, bytes: job.limits.bytesMax }
    try {
      for (const step of job.steps) {
        const outcome = timed(times, outcomes.length, () => this.#runStep(step, budget))
        outcomes.push(outcome)
        if ('failure' in outcome && job.stopsAtFailure && !this.#isEstimate) break
      }
    } catch (error) {
      if (!(error instanceof ViewFailure)) throw error
      if (error.reason !== 'timeout') this.#checkPages()
      throw new ViewFailure(error.reason, error.message, outcomes.length)
    }
    this.#checkPages()
    const { applicationId } = this.marked
    const result = {
      outcomes,
      times,
      applicationId,
      isInTransaction: this.#isInTransaction(),
      isEstimate: this.#isEstimate,
    }
    if (job.capture === undefined || outcomes.some((one) => 'failure' in one)) return result
    return {
      captured: capturePages({ path: this.#source.path, marked: this.marked, file: this.#file }, job.capture),
      ...result,
    }
  }

  close(): void {
    this.#engine.work = this
    this.onFailure(new ViewFailure('moved', 'the view is closed'))
    this.#statements.clear()
    this.#engine.sqlite.c.sqlite3_close_v2(this.#database)
    this.marked.pages.close()
  }

  openTemporary(): PrivateFile {
    return this.#privateFile({ blockBytes: TEMPORARY_BLOCK_BYTES })
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined
  }

  onFailure(error: unknown): void {
    this.#failure ??= error
  }

  onStandIn(): void {
    this.#isEstimate = true
  }

  isLate(): boolean {
    if (performance.now() > this.#untilMs) this.onFailure(new ViewFailure('timeout', 'its time is over'))
    return this.hasFailed
  }

  #privateFile(init: Pick<PrivateFileInit, 'blockBytes' | 'base'>): PrivateFile {
    const maxBytes = GROWTH_MAX.times * this.marked.pages.bytes + GROWTH_MAX.bytes
    return new PrivateFile({ spillDirectory: this.#source.spillDirectory, maxBytes, ...init })
  }

  #repeat(history: readonly ViewStep[]): void {
    const unlimited = { rows: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY }
    for (const step of history) if ('failure' in this.#runStep(step, unlimited)) this.#isEstimate = true
  }

  #runStep(step: ViewStep, budget: Budget): ViewOutcome {
    if (this.isLate()) throw this.#failure
    const statements = this.#statements
    const { isAtomic = false, before = [], after = [] } = step
    const startedMs = performance.now()
    if (this.#hasWrongChanges && CALLS_CHANGES.test(step.sql)) this.#isEstimate = true
    try {
      if (isAtomic) statements.exec('SAVEPOINT step')
      for (const sql of before) statements.exec(sql)
      const rows = statements.run(step, budget)
      for (const sql of after) statements.exec(sql)
      if (isAtomic) statements.exec('RELEASE step')
      this.#hasWrongChanges ||= this.#engine.sqlite.c.sqlite3_changes(this.#database) !== rows.changes
      if (this.hasWrites && !/^SELECT/i.test(step.sql)) this.#buildMs += performance.now() - startedMs
      return rows
    } catch (error) {
      if (this.hasFailed || !(error instanceof SqliteError)) throw this.#failure ?? error
      const { message, code } = error
      if (code === NOMEM) throw new ViewFailure('memory', message)
      if (code % 256 === CORRUPT || LACKS.test(message)) this.#isEstimate = true
      if (isAtomic && this.#isInTransaction()) this.#repeat([{ before: ['ROLLBACK TO step'], sql: 'RELEASE step' }])
      if (code !== CORRUPT_INDEX || this.#toleratesIndexes) return { failure: message, code }
      // Another version has computed another value for an index on an expression. With this setting, SQLite goes on.
      this.#toleratesIndexes = true
      return this.#runStep({ ...step, before: ['PRAGMA writable_schema=ON', ...before] }, budget)
    }
  }

  #isInTransaction(): boolean {
    return this.#engine.sqlite.c.sqlite3_get_autocommit(this.#database) === 0
  }

  #checkPages(): void {
    if (!this.marked.isIntact()) throw new ViewFailure('moved', 'rqlited has changed its file during the job')
  }
}
