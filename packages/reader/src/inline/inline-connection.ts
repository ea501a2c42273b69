import { createHash } from 'node:crypto'
import { DATABASE_HEADER, LruMap } from '@dbcluster/base'
import type { JsonRows, SqlArgument } from '@dbcluster/protocol'
import type { FilePages } from '../file-pages.js'
import type { ReadStatement } from '../types.js'
import { hasBareNames } from '../values.js'
import { type Pointer, ROW } from '../wasm/c-api.js'
import type { WriterOptions } from '../wasm/engine.js'
import { type Arguments, bindArguments, type Compiled, compile, execute } from '../wasm/statements.js'
import type { Form, FormSource } from './forms.js'
import type { InlineEngine } from './inline-engine.js'
import { type MoveReason, Moves } from './moves.js'
import { type Wanted, writeRows } from './write-rows.js'

/** Prepared statements that are kept. The least recently used one is evicted first. */
const PREPARED_MAX = 200
/** https://sqlite.org/c3ref/c_limit_attached.html */
const LIMIT = { value: 0, sql: 1, columns: 2, depth: 3, instructions: 5 } as const
/** A schema or a statement beyond one of these is read by reader processes. */
const MAX = { schemaBytes: 1024 * 1024, sqlBytes: 16 * 1024, columns: 500, depth: 200, instructions: 3_000 } as const
/** Instructions between two checks of the budget. Each definition of a schema takes about five. */
const CHECK_EVERY = { loading: 5, reading: 24 } as const
/** The memory of one compiled statement. A column's name and type count several times, because callers keep them as JSON too. */
const KEPT = { maxBytes: 512 * 1024, bytesPerChar: 16 } as const
const [TOO_BIG, MEMORY_USED] = [18, 99]

const SCHEMA =
  "SELECT json_group_array(sql), max(type = 'view'), max(type = 'trigger'), max(name = 'sqlite_stat1') FROM sqlite_schema"

/** A schema without one of these has no `ON DELETE` or `ON UPDATE`. */
const KEY_ACTIONS = [/references/i, /(?:delete|update)\b/i] as const

/** A compiled statement, and the longest value that it may handle. */
export type Ready = Compiled & { readonly valueMaxBytes: number }

/** A text on one connection. */
export interface Prepared {
  readonly moves: Moves
  ready?: Ready
}

/** A connection of the engine to one file, under one schema. Its statements and its cached pages outlive each read. */
export class InlineConnection implements FormSource {
  readonly database: Pointer
  schemaHash = ''
  hasViews = false
  hasActions = false
  hasStatistics = false
  readonly mayWrite: boolean
  readonly #foreignKeys: boolean
  readonly #engine: InlineEngine
  readonly #file: FilePages
  readonly #schemaVersion: number
  readonly #prepared = new LruMap<Prepared>(PREPARED_MAX, { onEvict: (prepared) => this.#finalize(prepared) })
  /** The version of the file that the open transaction reads. */
  #version = 0

  /** @param view if it serves private views */
  constructor(engine: InlineEngine, file: FilePages, view?: WriterOptions) {
    this.mayWrite = view !== undefined
    this.#foreignKeys = view?.foreignKeys === true
    this.#engine = engine
    this.#file = file
    this.#schemaVersion = schemaVersionOf(file)
    this.database = engine.connect(file, view)
    this.#limit(LIMIT.sql, MAX.sqlBytes)
    this.#limit(LIMIT.columns, MAX.columns)
    this.#limit(LIMIT.depth, MAX.depth)
    this.#limit(LIMIT.instructions, MAX.instructions)
  }

  get sqlite(): FormSource['sqlite'] {
    return this.#engine.sqlite
  }

  /** Whether the file has another schema by now. */
  get isOutdated(): boolean {
    return schemaVersionOf(this.#file) !== this.#schemaVersion
  }

  /** Parses the schema. Call it once, before any read. @param settings PRAGMAs that must precede the first transaction */
  load(cacheKiB: number, settings = ''): MoveReason | undefined {
    const { sqlite, database } = this
    const { c } = sqlite
    this.allowSchemaValues()
    this.#engine.checkEvery(database, CHECK_EVERY.loading)
    const isBegun = execute(sqlite, database, `${settings}; PRAGMA cache_size = ${-cacheKiB}`) === 0 && this.begin()
    const statement = isBegun ? compile(sqlite, database, SCHEMA)?.statement : undefined
    if (statement === undefined) return this.#reasonOfError()
    const failure = c.sqlite3_step(statement) === ROW ? undefined : this.#reasonOfError()
    const start = c.sqlite3_column_blob(statement, 0)
    const definitions = sqlite.heap.subarray(start, start + c.sqlite3_column_bytes(statement, 0))
    this.schemaHash = createHash('sha256').update(definitions).digest('base64') + Number(this.#foreignKeys)
    const [hasViews, hasTriggers, hasStatistics] = [1, 2, 3].map((at) => c.sqlite3_column_double(statement, at) === 1)
    this.hasViews = hasViews === true
    this.hasActions =
      hasTriggers === true ||
      (this.#foreignKeys && KEY_ACTIONS.every((word) => word.test(definitions.toString('latin1'))))
    this.hasStatistics = hasStatistics === true
    c.sqlite3_finalize(statement)
    this.#engine.checkEvery(database, CHECK_EVERY.reading)
    return failure
  }

  /**
   * Keeps one transaction open for each version of the file, because beginning one costs more than a read by key. It locks nothing.
   * SQLite drops its cached pages when it begins the next one.
   */
  begin(): boolean {
    if (this.#version === this.#file.version) return true
    const isOpen = this.sqlite.c.sqlite3_get_autocommit(this.database) === 0
    if (execute(this.sqlite, this.database, isOpen ? 'ROLLBACK; BEGIN' : 'BEGIN') !== 0) return false
    this.#version = this.#file.version
    return true
  }

  /** Rolls the transaction back. @returns whether that has worked */
  end(): boolean {
    this.#version = 0
    const { sqlite, database } = this
    sqlite.c.sqlite3_set_last_insert_rowid(database, 0n)
    return sqlite.c.sqlite3_get_autocommit(database) !== 0 || execute(sqlite, database, 'ROLLBACK') === 0
  }

  /** Lets the next statement handle a value as large as a whole schema. */
  allowSchemaValues(): void {
    this.#limit(LIMIT.value, MAX.schemaBytes)
  }

  /** What the connection knows of a text. */
  prepared(sql: string): Prepared {
    const known = this.#prepared.get(sql)
    if (known !== undefined) return known
    const prepared = { moves: new Moves() }
    // V8 would keep the whole request for as long as a slice of it lives.
    this.#prepared.set(Buffer.from(sql).toString(), prepared)
    this.#engine.keptBytes += 2 * sql.length
    return prepared
  }

  /** Makes a text ready to run, if its form allows that. */
  compile(prepared: Prepared, sql: string, formOf: () => Form): MoveReason | undefined {
    this.#limit(LIMIT.value, MAX.sqlBytes * 2)
    const form = formOf()
    if (typeof form === 'string') return form === 'error' ? this.#reasonOfError() : form
    const compiled = compile(this.sqlite, this.database, form.sql ?? sql)
    if (compiled === undefined) return this.#reasonOfError()
    const { c } = this.sqlite
    const chars = [...compiled.columns, ...compiled.types].reduce((sum, text) => sum + (text?.length ?? 0), 0)
    const bytes = c.sqlite3_stmt_status(compiled.statement, MEMORY_USED, 0) + KEPT.bytesPerChar * chars
    if (bytes > KEPT.maxBytes) {
      c.sqlite3_finalize(compiled.statement)
      return 'size'
    }
    this.#engine.keptBytes += bytes
    prepared.ready = { valueMaxBytes: form.valueMaxBytes, ...compiled }
    return undefined
  }

  /** Why a statement cannot run with these arguments. Otherwise it must run next. */
  refusalOf({ statement, valueMaxBytes }: Ready, { params = [], named }: Arguments): MoveReason | undefined {
    const { sqlite } = this.#engine
    const values = named === undefined ? params : [...params, ...Object.values(named)]
    if (values.length !== sqlite.c.sqlite3_bind_parameter_count(statement)) return 'error'
    this.#limit(LIMIT.value, valueMaxBytes)
    sqlite.lacks.hasCalledSystem = false
    return refusalOfValues(values, valueMaxBytes)
  }

  run(ready: Ready, read: ReadStatement, wanted: Wanted): JsonRows | MoveReason {
    const { sqlite } = this.#engine
    const { statement, columns, types } = ready
    if (read.describesOnly === true) return { count: 0, rows: '[]', columns, types }
    const refusal = read.named !== undefined && hasBareNames(read) ? 'statement' : this.refusalOf(ready, read)
    if (refusal !== undefined) return refusal
    const result = bindArguments(sqlite, statement, read) || writeRows(sqlite, ready, wanted)
    const outcome = typeof result === 'number' ? this.#reasonOfError() : result
    sqlite.c.sqlite3_reset(statement)
    sqlite.c.sqlite3_clear_bindings(statement)
    // The modifier `localtime` needs the time zone.
    return sqlite.lacks.hasCalledSystem ? 'function' : outcome
  }

  forgetTexts(): void {
    for (const prepared of this.#prepared.values()) this.#finalize(prepared)
    this.#prepared.clear()
  }

  close(): void {
    this.forgetTexts()
    this.sqlite.c.sqlite3_close_v2(this.database)
  }

  #reasonOfError(): MoveReason {
    if (this.#engine.budget.isSpent) return 'budget'
    return this.sqlite.c.sqlite3_extended_errcode(this.database) === TOO_BIG ? 'size' : 'error'
  }

  #limit(kind: number, value: number): void {
    this.sqlite.c.sqlite3_limit(this.database, kind, value)
  }

  #finalize({ ready }: Prepared): void {
    if (ready !== undefined) this.sqlite.c.sqlite3_finalize(ready.statement)
  }
}

export const schemaVersionOf = ({ header }: FilePages): number => header.readInt32BE(DATABASE_HEADER.schemaVersionAt)

const refusalOfValues = (values: readonly SqlArgument[], valueMaxBytes: number): MoveReason | undefined => {
  let bytes = 0
  for (const value of values) {
    // A reader process refuses such a text.
    if (typeof value === 'string' && value.includes('\0')) return 'error'
    if (typeof value === 'string' || value instanceof Uint8Array) bytes += value.length
  }
  return bytes > valueMaxBytes ? 'size' : undefined
}
