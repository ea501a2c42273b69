import { openSync, readSync } from 'node:fs'
import { addFrames, DATABASE_HEADER, FRAME_HEADER, frameOffset, JOURNAL_MODE, readWalIndex } from '@dbcluster/base'
import { installViewVfs, WasmSqlite } from '@dbcluster/reader/internal'

const PAGE_BYTES = 4_096
const [INTEGER, TEXT, ROW, DONE, READ_WRITE, TRANSIENT] = [1, 3, 100, 101, 2, -1]
/** Long, because nothing here takes a read over. The checks still cost their time. */
const BUDGET = { ms: 10_000, instructions: 2_000 } as const

export type Value = string | number | bigint | null

const sqlite = await WasmSqlite.load()
const { c } = sqlite
let running: Connection
let untilMs = 0
installViewVfs(sqlite, () => running as never)
const onProgress = sqlite.library.wasm.installFunction('i(p)', () => Number(performance.now() > untilMs))

/** The pages of a replica. Its rqlited never takes a snapshot, so its log only grows. */
export class LiveFile {
  bytes = 0
  readonly #first = Buffer.alloc(PAGE_BYTES)
  readonly #frames = new Map<number, number>()
  readonly #descriptors: Readonly<Record<'main' | 'log' | 'index', number>>
  #known = 0

  constructor(path: string) {
    const open = (end: string): number => openSync(path + end, 'r')
    this.#descriptors = { main: open(''), log: open('-wal'), index: open('-shm') }
    this.refresh()
  }

  /** The random number that each write stores. */
  get version(): number {
    return this.#first.readUInt32BE(DATABASE_HEADER.applicationIdAt)
  }

  /** Takes the new frames. A new change counter makes each connection drop its cached pages. */
  refresh(): void {
    const state = readWalIndex(this.#descriptors.index)
    if (state === undefined || state.frames === this.#known) return
    addFrames(this.#descriptors.index, { from: this.#known, to: state.frames }, this.#frames)
    this.#known = state.frames
    this.bytes = state.pages * PAGE_BYTES
    this.#readPage(1, this.#first)
    const { journalModeAt, changeCounterAt, validForAt } = DATABASE_HEADER
    this.#first.fill(JOURNAL_MODE.rollback, journalModeAt, journalModeAt + 2).writeUInt32BE(0, validForAt)
    this.#first.writeUInt32BE(state.commits, changeCounterAt)
  }

  read(target: Uint8Array, at: number): void {
    if (at < PAGE_BYTES) this.#first.copy(target, 0, at, at + target.length)
    else this.#readPage(1 + at / PAGE_BYTES, target)
  }

  #readPage(page: number, target: Uint8Array): void {
    const [frame, { main, log }] = [this.#frames.get(page), this.#descriptors]
    if (frame === undefined) readSync(main, target, 0, PAGE_BYTES, (page - 1) * PAGE_BYTES)
    else readSync(log, target, 0, PAGE_BYTES, frameOffset(frame, PAGE_BYTES) + FRAME_HEADER.bytes)
  }
}

/** A connection whose statements outlive writes. It is its own file for SQLite, and keeps the pages that it writes in memory. */
export class Connection {
  readonly written = new Map<number, Uint8Array>()
  readonly hasFailed = false
  readonly #file: LiveFile
  readonly #database: number
  readonly #statements = new Map<
    string,
    { readonly statement: number; readonly width: number; readonly head: string }
  >()

  constructor(file: LiveFile) {
    this.#file = file
    running = this
    sqlite.withCopy('view', (name) => c.sqlite3_open_v2(name, sqlite.out, READ_WRITE, 0))
    this.#database = sqlite.pointerAt(sqlite.out)
    c.sqlite3_progress_handler(this.#database, BUDGET.instructions, onProgress, 0)
    c.sqlite3__wasm_db_config_ip(this.#database, sqlite.library.capi.SQLITE_DBCONFIG_ENABLE_QPSG, 1, 0)
    this.run('PRAGMA journal_mode=MEMORY')
    this.run('PRAGMA foreign_keys=ON')
  }

  get bytes(): number {
    return this.#file.bytes
  }

  /** The rows that the last statement has changed. */
  get changes(): number {
    return c.sqlite3_changes(this.#database)
  }

  open(): this {
    return this
  }

  onFailure(error: unknown): never {
    throw error
  }

  write(bytes: Uint8Array, at: number): void {
    this.written.set(at, bytes.slice())
  }

  read(target: Uint8Array, at: number): true {
    const own = this.written.get(at)
    if (own === undefined) this.#file.read(target, at)
    else target.set(own)
    return true
  }

  /** @returns the beginning of libSQL's result, up to its counts. The rows are encoded once, and never become objects */
  run(sql: string, args: readonly Value[] = []): string {
    running = this
    untilMs = performance.now() + BUDGET.ms
    const { statement, width, head } = this.#statements.get(sql) ?? this.#prepare(sql)
    for (const [at, value] of args.entries()) {
      if (typeof value === 'number') c.sqlite3_bind_int64(statement, at + 1, BigInt(value))
      else
        sqlite.withCopy(String(value), (text, bytes) => c.sqlite3_bind_text(statement, at + 1, text, bytes, TRANSIENT))
    }
    let [rows, code] = ['', 0]
    for (code = c.sqlite3_step(statement); code === ROW; code = c.sqlite3_step(statement)) {
      rows += rows === '' ? '[' : ',['
      for (let at = 0; at < width; at += 1) rows += (at === 0 ? '' : ',') + writeValue(valueAt(statement, at))
      rows += ']'
    }
    c.sqlite3_reset(statement)
    if (code !== DONE) throw this.#error()
    return head + rows
  }

  #prepare(sql: string) {
    if (sqlite.withCopy(sql, (text, bytes) => c.sqlite3_prepare_v2(this.#database, text, bytes + 1, sqlite.out, 0)))
      throw this.#error()
    const statement = sqlite.pointerAt(sqlite.out)
    const width = c.sqlite3_column_count(statement)
    const names = Array.from({ length: width }, (_, at) => sqlite.textAt(c.sqlite3_column_name(statement, at)))
    const prepared = { statement, width, head: headOf(names) }
    this.#statements.set(sql, prepared)
    return prepared
  }

  #error(): Error {
    return new Error(sqlite.textAt(c.sqlite3_errmsg(this.#database)))
  }
}

const valueAt = (statement: number, at: number): Value => {
  const type = c.sqlite3_column_type(statement, at)
  if (type === INTEGER) return c.sqlite3_column_int64(statement, at)
  if (type !== TEXT) return null
  const start = c.sqlite3_column_blob(statement, at)
  return sqlite.heap.toString('utf8', start, start + c.sqlite3_column_bytes(statement, at))
}

export const writeValue = (value: Value): string => {
  if (value === null) return '{"type":"null"}'
  return typeof value === 'string'
    ? `{"type":"text","value":${JSON.stringify(value)}}`
    : `{"type":"integer","value":"${value}"}`
}

export const headOf = (names: readonly string[]): string =>
  `{"type":"ok","response":{"type":"execute","result":{"cols":${JSON.stringify(names.map((name) => ({ name })))},"rows":[`

export const tailOf = (changes: number, rowid: Value = null): string =>
  `],"affected_row_count":${changes},"last_insert_rowid":${rowid === null ? null : `"${rowid}"`}}}}`
