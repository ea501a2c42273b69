import { isUtf8Database } from '@dbcluster/base'
import { quoteIdentifier } from '@dbcluster/sql'
import type { Pointer } from '../../wasm/c-api.js'
import { execute } from '../../wasm/statements.js'
import type { ViewEngine, ViewWork } from '../engine/view-engine.js'
import { lastError, SqliteError } from '../engine/view-statements.js'
import { MarkedPages, moved, type SumsOf } from '../marked-pages.js'
import { PrivateFile } from '../private-file.js'
import { ViewFailure } from '../view-failure.js'
import { ChangedFile } from './changed-file.js'
import { CommandTexts } from './command-texts.js'
import { runCommand } from './run-command.js'
import type { CommandJob, CommandResult } from './types.js'

/**
 * The connection has a private write-ahead log, because with a rollback journal SQLite would leave other bytes in free pages than
 * rqlited does. An exclusive lock spares it the shared index.
 */
const SETTINGS = `PRAGMA locking_mode=EXCLUSIVE; PRAGMA synchronous=OFF; PRAGMA temp_store=FILE; PRAGMA cache_size=-2000;
  PRAGMA wal_autocheckpoint=64`
/** Moves the log into the file, and empties the cache. So the next command reads each page from the state that it is given. */
const FINISH = 'PRAGMA main.wal_checkpoint(TRUNCATE); PRAGMA shrink_memory'
const TEMPORARY_TABLES = { sql: "SELECT name FROM temp.sqlite_schema WHERE type = 'table'" }
/** Only a statement can set `changes()` to 0, and it needs a table. */
const NOTHING = '_dbcluster_nothing'
const CREATE_NOTHING = { sql: `CREATE TEMP TABLE IF NOT EXISTS ${NOTHING}(a)` }
const NO_CHANGES = { sql: `DELETE FROM temp.${NOTHING} WHERE 0` }
/** Triggers read the time from this setting. */
const NO_CLOCK = 'PRAGMA journal_size_limit=-1; PRAGMA temp.journal_size_limit=-1'
/** The log, a sort or a temporary table may take this many times the bytes that a command may change. */
const PRIVATE_TIMES = 8
const PRIVATE_BLOCK_BYTES = 4_096

/** A connection that runs one command after the other for a file, each as the new connection of an rqlited would. */
export class CommandConnection implements ViewWork {
  readonly #engine: ViewEngine
  readonly #marked: MarkedPages
  readonly #file: ChangedFile
  readonly #source: Pick<CommandJob, 'file' | 'foreignKeys' | 'spillDirectory' | 'limits'>
  #open: { readonly database: Pointer; readonly texts: CommandTexts } | undefined
  /** The header that the last command has left. What SQLite remembers, such as the schema, is true only for that content. */
  #header: string | undefined
  #failure: unknown
  /** The processor time at which the command must end, and the earliest moment at which it can have taken that. */
  #until = { processorMs: 0, checkAtMs: 0 }

  /** @throws ViewFailure `moved`, `damaged` */
  constructor(engine: ViewEngine, { file, foreignKeys, spillDirectory, limits }: CommandJob, sumsOf: SumsOf) {
    this.#engine = engine
    this.#source = { file, foreignKeys, spillDirectory, limits }
    this.#marked = new MarkedPages({ path: file.path, file }, sumsOf)
    this.#file = new ChangedFile(this.#marked.pages)
  }

  /** Moves to the job's state of the file. @returns false unless that is what the last command has left */
  follows({ file, foreignKeys }: CommandJob): boolean {
    const { run, checksum } = this.#source.file
    if (file.run !== run || file.checksum !== checksum || foreignKeys !== this.#source.foreignKeys) return false
    try {
      if (!this.#marked.pages.isCurrent()) return false
      this.#marked.moveOn(file)
      return this.#file.header === this.#header
    } catch {
      return false
    }
  }

  /** Whether it can run another command. */
  get isReusable(): boolean {
    return this.#header !== undefined
  }

  /** @throws ViewFailure the connection must be closed then */
  run(job: CommandJob): CommandResult {
    const { header, bytes } = this.#marked.pages
    if (!isUtf8Database(header)) throw new ViewFailure('unsupported', 'the database is not in UTF-8')
    if (bytes > job.limits.databaseBytes) throw new ViewFailure('large', `the database has ${bytes} bytes`)
    this.#engine.work = this
    this.#engine.sqlite.lacks.isOutOfMemory = false
    this.#until = { processorMs: processorMs() + job.limits.timeMs, checkAtMs: performance.now() + job.limits.timeMs }
    this.#file.reset(job.limits.changedBytes)
    try {
      return this.#run(job)
    } catch (error) {
      // Only the connection's own statements throw this here.
      throw this.#failure ?? (error instanceof SqliteError ? new ViewFailure('damaged', error.message) : error)
    } finally {
      this.#file.reset()
    }
  }

  close(): void {
    this.#engine.work = this
    this.onFailure(new ViewFailure('moved', 'the connection is closed'))
    this.#open?.texts.clear()
    if (this.#open !== undefined) this.#engine.sqlite.c.sqlite3_close_v2(this.#open.database)
    this.#open = undefined
    this.#marked.pages.close()
  }

  openTemporary(): PrivateFile {
    const { spillDirectory, limits } = this.#source
    const maxBytes = PRIVATE_TIMES * limits.changedBytes
    return new PrivateFile({ blockBytes: PRIVATE_BLOCK_BYTES, spillDirectory, maxBytes })
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined
  }

  onFailure(error: unknown): void {
    this.#failure ??= error
  }

  onStandIn(): void {
    this.onFailure(new ViewFailure('unsupported', 'a statement uses an FTS3, FTS4 or Geopoly table'))
  }

  isLate(): boolean {
    if (performance.now() < this.#until.checkAtMs) return this.hasFailed
    // A busy machine must not wake databases, which would make it busier.
    const leftMs = this.#until.processorMs - processorMs()
    this.#until.checkAtMs = performance.now() + leftMs
    if (leftMs <= 0) this.onFailure(new ViewFailure('timeout', 'its time is over'))
    return this.hasFailed
  }

  #run({ command, limits }: CommandJob): CommandResult {
    const { sqlite } = this.#engine
    if (this.#open !== undefined) this.#forget(this.#open.database, this.#open.texts)
    const { database, texts } = this.#open ?? this.#connect()
    const before = this.#header ?? this.#file.header
    // SQLite hides some faults: in the rows of `integrity_check`, or behind the error of a virtual table.
    const check = (): void => {
      if (sqlite.lacks.isOutOfMemory) this.onFailure(new ViewFailure('memory', 'out of memory'))
      if (this.isLate()) throw this.#failure
    }
    const budget = { rows: Number.POSITIVE_INFINITY, bytes: limits.resultBytes }
    const { results, failure } = runCommand(texts, command, { budget, check })
    if (sqlite.c.sqlite3_get_autocommit(database) === 0)
      throw new ViewFailure('unsupported', 'the command leaves a transaction open')
    this.#execute(database, FINISH)
    check()
    const [changes, after] = [this.#file.changes(), this.#file.header]
    if (!this.#marked.isIntact()) throw moved()
    const isNamed = after !== before || changes.changed.length === 0
    this.#header = isNamed && !texts.isSpent ? after : undefined
    return { results, failure, changes }
  }

  #connect(): { readonly database: Pointer; readonly texts: CommandTexts } {
    // Without the functions that rqlited may lack.
    const database = this.#engine.connectPlain(this.#file, this.#source)
    this.#open = { database, texts: new CommandTexts(this.#engine.sqlite, database) }
    this.#execute(database, SETTINGS)
    return this.#open
  }

  /** Removes all that the last command has left in the connection, except for empty temporary tables. */
  #forget(database: Pointer, texts: CommandTexts): void {
    const unlimited = { rows: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY }
    const names = texts.query(TEMPORARY_TABLES, unlimited).rows.map(([name]) => String(name))
    // With a condition, SQLite does not write the page of an empty table.
    for (const name of names)
      if (name !== NOTHING) texts.execute({ sql: `DELETE FROM temp.${quoteIdentifier(name)} WHERE 1` })
    if (!names.includes(NOTHING)) texts.execute(CREATE_NOTHING)
    texts.execute(NO_CHANGES)
    this.#execute(database, NO_CLOCK)
    this.#engine.sqlite.c.sqlite3_set_last_insert_rowid(database, 0n)
  }

  #execute(database: Pointer, sql: string): void {
    if (execute(this.#engine.sqlite, database, sql) !== 0) throw lastError(this.#engine.sqlite, database)
  }
}

const processorMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}
