import { Engine, loadModule, type Work } from '@dbcluster/reader'

const [INTEGER, TEXT, ROW, DONE, STABLE_PLANS, TRANSIENT] = [1, 3, 100, 101, 1007, -1]
/** Long, because nothing here takes a read over. The checks still cost their time. */
const BUDGET = { ms: 10_000, instructions: 2_000 } as const

export type Value = string | number | bigint | null

const engine = new Engine<Work>(loadModule('views'))
const { sqlite } = engine
const { c } = sqlite
let untilMs = 0
engine.work = { isLate: () => performance.now() > untilMs }

/** What a connection reads. */
export interface Pages {
  readonly bytes: number
  read(target: Uint8Array, at: number): unknown
}

/** A connection whose statements outlive writes. It is its own file for SQLite, and keeps the pages that it writes in memory. */
export class Connection {
  /** The pages by their offsets. */
  readonly written = new Map<number, Uint8Array>()
  readonly #pages: Pages
  readonly #database: number
  readonly #statements = new Map<
    string,
    { readonly statement: number; readonly width: number; readonly head: string }
  >()

  constructor(pages: Pages) {
    this.#pages = pages
    this.#database = engine.open(this, { foreignKeys: true })
    engine.checkEvery(this.#database, BUDGET.instructions)
    c.sqlite3__wasm_db_config_ip(this.#database, STABLE_PLANS, 1, 0)
    this.run('PRAGMA journal_mode=MEMORY')
  }

  get bytes(): number {
    let { bytes } = this.#pages
    for (const [at, page] of this.written) bytes = Math.max(bytes, at + page.length)
    return bytes
  }

  /** The rows that the last statement has changed. */
  get changes(): number {
    return c.sqlite3_changes(this.#database)
  }

  write(bytes: Uint8Array, at: number): void {
    this.written.set(at, bytes.slice())
  }

  read(target: Uint8Array, at: number): true {
    const own = this.written.get(at)
    if (own === undefined) this.#pages.read(target, at)
    else target.set(own)
    return true
  }

  /** @returns the beginning of libSQL's result, up to its counts. The rows are encoded once, and never become objects */
  run(sql: string, args: readonly Value[] = []): string {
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

  /** Not named `close`, which SQLite would call. */
  end(): void {
    for (const { statement } of this.#statements.values()) c.sqlite3_finalize(statement)
    c.sqlite3_close_v2(this.#database)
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

export const NO_COUNTS = tailOf(0)
