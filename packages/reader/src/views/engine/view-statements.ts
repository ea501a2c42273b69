import { LruMap } from '@dbcluster/base'
import { isWhole, isWholeReal, type SqlArgument, type SqlValue } from '@dbcluster/protocol'
import type { ViewRows, ViewStep } from '../types.js'
import { ViewFailure } from '../view-failure.js'
import type { Pointer, WasmSqlite } from './wasm-sqlite.js'

/** Prepared statements that a view keeps, and the characters of each. */
const KEPT_MAX = 32
const KEPT_MAX_CHARS = 4_096
/** Statements that leave the schema as it is. Any other one may change the columns of those that are kept. */
const REUSABLE = /^(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|WITH|VALUES)\b/i
/** A build without UTF-16 ignores this PRAGMA. */
const ENCODING = /^PRAGMA\W+(?:main\W+)?encoding\W*$/i
/** https://sqlite.org/c3ref/constlist.html */
const [INTEGER, REAL, TEXT, BLOB, ROW, DONE, TRANSIENT] = [1, 2, 3, 4, 100, 101, -1]

/** The failure of a statement, with SQLite's extended result code. */
export class SqliteError extends Error {
  readonly code: number

  constructor(message: string, code: number) {
    super(message)
    this.code = code
  }
}

/** What the results of a job may still have. */
export interface Budget {
  rows: number
  bytes: number
}

type Prepared = Pick<ViewRows, 'columns' | 'types'> & { readonly statement: Pointer }

/** Runs statements on one connection, with values as SQLite holds them. */
export class ViewStatements {
  readonly #sqlite: WasmSqlite
  readonly #database: Pointer
  readonly #kept = new LruMap<Prepared>(KEPT_MAX, { onEvict: (prepared) => this.#finalize(prepared) })

  constructor(sqlite: WasmSqlite, database: Pointer) {
    this.#sqlite = sqlite
    this.#database = database
  }

  /** Runs a text without parameters, and drops its rows. @throws SqliteError */
  exec(sql: string): void {
    this.#check(this.#sqlite.withCopy(sql, (text) => this.#sqlite.c.sqlite3_exec(this.#database, text, 0, 0, 0)))
  }

  /** Runs the statement of a step. @throws SqliteError; ViewFailure `rows`, `bytes` */
  run(step: ViewStep, budget: Budget): ViewRows {
    const [{ c }, database] = [this.#sqlite, this.#database]
    const key = `${step.sql}\0${step.writtenSql ?? ''}`
    const isKept = key.length <= KEPT_MAX_CHARS && REUSABLE.test(key)
    if (!isKept) this.clear()
    const prepared = this.#kept.get(key) ?? this.#prepare(step)
    if (isKept) this.#kept.set(key, prepared)
    const { statement, columns, types } = prepared
    const earlierId = c.sqlite3_last_insert_rowid(database)
    if (step.reportsOwnId === true) c.sqlite3_set_last_insert_rowid(database, NO_ID)
    try {
      this.#bind(statement, step)
      const { rows, reals } = this.#collect(prepared, budget)
      const id = c.sqlite3_last_insert_rowid(database)
      const lastInsertId = step.reportsOwnId === true && id === NO_ID ? 0 : narrowed(id)
      return { columns, types, rows, reals, changes: c.sqlite3_changes(database), lastInsertId }
    } finally {
      c.sqlite3_reset(statement)
      c.sqlite3_clear_bindings(statement)
      if (!isKept) this.#finalize(prepared)
      if (c.sqlite3_last_insert_rowid(database) === NO_ID) c.sqlite3_set_last_insert_rowid(database, earlierId)
    }
  }

  /** Drops the prepared statements. */
  clear(): void {
    for (const prepared of this.#kept.values()) this.#finalize(prepared)
    this.#kept.clear()
  }

  #prepare({ sql, writtenSql = sql }: ViewStep): Prepared {
    if (ENCODING.test(sql)) return this.#compile("SELECT 'UTF-8' AS encoding")
    const own = this.#compile(sql)
    if (writtenSql === sql) return own
    try {
      const written = this.#compile(writtenSql)
      this.#finalize(written)
      return { ...written, statement: own.statement }
    } catch (error) {
      this.#finalize(own)
      throw error
    }
  }

  #compile(sql: string): Prepared {
    const sqlite = this.#sqlite
    const { c } = sqlite
    this.#check(
      sqlite.withCopy(sql, (text, bytes) => c.sqlite3_prepare_v2(this.#database, text, bytes + 1, sqlite.out, 0)),
    )
    const statement = sqlite.pointerAt(sqlite.out)
    const length = c.sqlite3_column_count(statement)
    const columns = Array.from({ length }, (_, at) => sqlite.textAt(c.sqlite3_column_name(statement, at)))
    const declared = columns.map((_, at) => c.sqlite3_column_decltype(statement, at))
    return { statement, columns, types: declared.map((type) => (type === 0 ? null : sqlite.textAt(type))) }
  }

  #bind(statement: Pointer, { params = [], named }: ViewStep): void {
    const { c } = this.#sqlite
    const count = c.sqlite3_bind_parameter_count(statement)
    for (let number = 1, next = 0; number <= count; number += 1) {
      const name = named === undefined ? 0 : c.sqlite3_bind_parameter_name(statement, number)
      const byName = name === 0 ? undefined : named?.[this.#sqlite.textAt(name)]
      this.#check(this.#bindValue(statement, number, byName === undefined ? (params[next++] ?? null) : byName))
    }
  }

  #bindValue(statement: Pointer, number: number, value: SqlArgument): number {
    const { c } = this.#sqlite
    if (value === null) return c.sqlite3_bind_null(statement, number)
    if (typeof value === 'bigint') return c.sqlite3_bind_int64(statement, number, value)
    if (typeof value === 'number')
      return isWhole(value)
        ? c.sqlite3_bind_int64(statement, number, BigInt(value))
        : c.sqlite3_bind_double(statement, number, value)
    if (isWholeReal(value)) return c.sqlite3_bind_double(statement, number, value.$real)
    const bind = typeof value === 'string' ? c.sqlite3_bind_text : c.sqlite3_bind_blob
    return this.#sqlite.withCopy(value, (address, bytes) => bind(statement, number, address, bytes, TRANSIENT))
  }

  #collect({ statement, columns }: Prepared, budget: Budget): Pick<ViewRows, 'rows' | 'reals'> {
    const { c } = this.#sqlite
    const rows: SqlValue[][] = []
    const reals: number[] = []
    const valueAt = (_: string, at: number): SqlValue => {
      const type = c.sqlite3_column_type(statement, at)
      const bytes = type === TEXT || type === BLOB ? c.sqlite3_column_bytes(statement, at) : 0
      budget.bytes -= bytes + 2
      if (budget.bytes < 0) throw new ViewFailure('bytes', 'too many bytes')
      if (type === INTEGER) return narrowed(c.sqlite3_column_int64(statement, at))
      if (type === REAL) {
        const real = c.sqlite3_column_double(statement, at)
        if (isWhole(real)) reals.push(rows.length * columns.length + at)
        return real
      }
      if (type !== TEXT && type !== BLOB) return null
      const start = c.sqlite3_column_blob(statement, at)
      const { heap } = this.#sqlite
      return type === TEXT
        ? heap.toString('utf8', start, start + bytes)
        : new Uint8Array(heap.subarray(start, start + bytes))
    }
    for (let code = c.sqlite3_step(statement); code !== DONE; code = c.sqlite3_step(statement)) {
      if (code !== ROW) this.#check(code)
      budget.rows -= 1
      if (budget.rows < 0) throw new ViewFailure('rows', 'too many rows')
      rows.push(columns.map(valueAt))
    }
    return { rows, reals }
  }

  #finalize({ statement }: Prepared): void {
    this.#sqlite.c.sqlite3_finalize(statement)
  }

  #check(code: number): void {
    if (code === 0) return
    const { c } = this.#sqlite
    throw new SqliteError(
      this.#sqlite.textAt(c.sqlite3_errmsg(this.#database)),
      c.sqlite3_extended_errcode(this.#database),
    )
  }
}

/** A rowid that nobody chooses. */
const NO_ID = -0x5dbc_1057_e24b_91a3n

const narrowed = (value: bigint): number | bigint => (Number.isSafeInteger(Number(value)) ? Number(value) : value)
