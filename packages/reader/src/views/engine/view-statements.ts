import { LruMap } from '@dbcluster/base'
import { isWhole, type SqlValue } from '@dbcluster/protocol'
import { BLOB, DONE, INTEGER, type Pointer, REAL, ROW, TEXT } from '../../wasm/c-api.js'
import type { SqliteInstance } from '../../wasm/instance.js'
import { bindArguments, type Compiled, compile, execute } from '../../wasm/statements.js'
import type { ViewRows, ViewStep } from '../types.js'
import { ViewFailure } from '../view-failure.js'

/** Prepared statements that a view keeps, and the characters of each. */
const KEPT_MAX = 32
const KEPT_MAX_CHARS = 4_096
/** Statements that leave the schema as it is. Any other one may change the columns of those that are kept. */
const REUSABLE = /^(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|WITH|VALUES)\b/i
/** A build without UTF-16 ignores this PRAGMA. */
const ENCODING = /^PRAGMA\W+(?:main\W+)?encoding\W*$/i
/** Errors that another SQLite may not have. */
export const LACKS = /\b(?:no such (?:module|function|tokenizer|table: (?:jsonb_|pragma_encoding))|unknown function)/

/** The failure of a statement, with SQLite's extended result code. */
export class SqliteError extends Error {
  readonly code: number

  constructor(message: string, code: number) {
    super(message)
    this.code = code
  }
}

type Columns = Omit<Compiled, 'rest'>

/** What the results of a job may still have. */
export interface Budget {
  rows: number
  bytes: number
}

/** Runs statements on one connection, with values as SQLite holds them. */
export class ViewStatements {
  readonly #sqlite: SqliteInstance
  readonly #database: Pointer
  readonly #kept = new LruMap<Compiled>(KEPT_MAX, { onEvict: (prepared) => this.#finalize(prepared) })

  constructor(sqlite: SqliteInstance, database: Pointer) {
    this.#sqlite = sqlite
    this.#database = database
  }

  /** Runs a text without parameters, and drops its rows. @throws SqliteError */
  exec(sql: string): void {
    this.#check(execute(this.#sqlite, this.#database, sql))
  }

  /** Runs the statement of a step. @throws SqliteError; ViewFailure `rows`, `bytes` */
  run(step: ViewStep, budget: Budget): ViewRows {
    const key = `${step.sql}\0${step.writtenSql ?? ''}`
    const isKept = key.length <= KEPT_MAX_CHARS && REUSABLE.test(key)
    if (!isKept) this.clear()
    const prepared = this.#kept.get(key) ?? this.#prepare(step)
    if (isKept) this.#kept.set(key, prepared)
    try {
      return this.runCompiled(prepared, step, budget)
    } finally {
      if (!isKept) this.#finalize(prepared)
    }
  }

  /** The same for a statement that the caller keeps. */
  runCompiled(prepared: Columns, step: ViewStep, budget: Budget): ViewRows {
    const [{ c }, database] = [this.#sqlite, this.#database]
    const { statement, columns, types } = prepared
    const earlierId = c.sqlite3_last_insert_rowid(database)
    if (step.reportsOwnId === true) c.sqlite3_set_last_insert_rowid(database, NO_ID)
    try {
      this.#check(bindArguments(this.#sqlite, statement, step))
      const { rows, reals } = collectRows(this.#sqlite, prepared, budget)
      const id = c.sqlite3_last_insert_rowid(database)
      const lastInsertId = step.reportsOwnId === true && id === NO_ID ? 0 : narrowed(id)
      return { columns, types, rows, reals, changes: c.sqlite3_changes(database), lastInsertId }
    } finally {
      c.sqlite3_reset(statement)
      c.sqlite3_clear_bindings(statement)
      if (c.sqlite3_last_insert_rowid(database) === NO_ID) c.sqlite3_set_last_insert_rowid(database, earlierId)
    }
  }

  /** Drops the prepared statements. */
  clear(): void {
    for (const prepared of this.#kept.values()) this.#finalize(prepared)
    this.#kept.clear()
  }

  #prepare({ sql, writtenSql = sql }: ViewStep): Compiled {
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

  #compile(sql: string): Compiled {
    const compiled = compile(this.#sqlite, this.#database, sql)
    if (compiled === undefined) throw lastError(this.#sqlite, this.#database)
    return compiled
  }

  #finalize({ statement }: Compiled): void {
    this.#sqlite.c.sqlite3_finalize(statement)
  }

  #check(code: number): void {
    if (code !== 0) throw lastError(this.#sqlite, this.#database)
  }
}

/** Steps through all rows. @throws SqliteError; ViewFailure `rows`, `bytes` */
export const collectRows = (
  sqlite: SqliteInstance,
  { statement, columns }: Columns,
  budget: Budget,
): Pick<ViewRows, 'rows' | 'reals'> => {
  const { c } = sqlite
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
    const { heap } = sqlite
    return type === TEXT
      ? heap.toString('utf8', start, start + bytes)
      : new Uint8Array(heap.subarray(start, start + bytes))
  }
  for (let code = c.sqlite3_step(statement); code !== DONE; code = c.sqlite3_step(statement)) {
    if (code !== ROW) throw lastError(sqlite, c.sqlite3_db_handle(statement))
    budget.rows -= 1
    if (budget.rows < 0) throw new ViewFailure('rows', 'too many rows')
    rows.push(columns.map(valueAt))
  }
  return { rows, reals }
}

/** The error of a connection's last call. */
export const lastError = (sqlite: SqliteInstance, database: Pointer): SqliteError =>
  new SqliteError(sqlite.textAt(sqlite.c.sqlite3_errmsg(database)), sqlite.c.sqlite3_extended_errcode(database))

/** A rowid that nobody chooses. */
const NO_ID = -0x5dbc_1057_e24b_91a3n

/** An integer as a number, if that is exact. */
export const narrowed = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value
