import { LruMap } from '@dbcluster/base'
import { isWhole, type SqlArgument, type SqlValue } from '@dbcluster/protocol'
import { DONE, OK, type Pointer, ROW } from '../../wasm/c-api.js'
import type { SqliteInstance } from '../../wasm/instance.js'
import { bindArguments, type Compiled, compile } from '../../wasm/statements.js'
import { type Budget, collectRows, LACKS, lastError, narrowed, SqliteError } from '../engine/view-statements.js'
import { ViewFailure } from '../view-failure.js'
import type { CommandText, TextResult } from './types.js'

/** Prepared statements that a connection keeps, and the characters of each. */
const KEPT_MAX = 48
const KEPT_MAX_CHARS = 4_096
/** Statements after which all others compile as before. No SQL of a tenant can use the node's own tables. */
const REUSABLE =
  /^(?:(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|WITH|VALUES|BEGIN|COMMIT|ROLLBACK)\b|CREATE (?:TEMP )?(?:TABLE|INDEX) IF NOT EXISTS _dbcluster_)/i
/** The same is true of these. But a PRAGMA may act while it is compiled, so none is kept. */
const HARMLESS = /^PRAGMA (?:(?:temp\.)?journal_size_limit=|application_id=|incremental_vacuum\()/
/** The answers of these depend on the build. */
const OF_BUILD = /\bpragma[\W_]+(?:main\W+)?(?:encoding|compile_options|(?:collation|function|module|pragma)_list)/i
/** The primary result codes that only a statement and the rows can cause (https://sqlite.org/rescode.html). */
const OF_STATEMENT: ReadonlySet<number> = new Set(Object.values({ error: 1, big: 18, constraint: 19, mismatch: 20 }))
const NOMEM = 7
/** rqlite reports a blob in a column with such a declared type as a text. */
const TEXT_TYPE = /^(?:$|text$|json$|n?varchar|varying character|nchar|native character|clob)/
/** Its driver parses the values of these columns as times. The node never requests them in this form. */
const TIME_TYPE = /^(?:date|datetime|timestamp)$/

/** The first statement of a text. Its pointer is 0 if the text has only comments. */
interface Prepared extends Compiled {
  readonly isKept: boolean
}

/**
 * Runs texts as rqlite 8.43.4 and its driver do (`db/db.go`; `sqlite3.go` of rqlite/go-sqlite3). Entries rely on their peculiarities.
 * Each method throws SqliteError for the failure of a statement, and ViewFailure if rqlited might not have failed, or not so.
 */
export class CommandTexts {
  /** Whether a statement may have changed the schema or a setting. The connection then serves no further command. */
  isSpent = false
  readonly #sqlite: SqliteInstance
  readonly #database: Pointer
  readonly #kept = new LruMap<Prepared>(KEPT_MAX, { onEvict: (prepared) => this.#finalize(prepared) })

  constructor(sqlite: SqliteInstance, database: Pointer) {
    this.#sqlite = sqlite
    this.#database = database
  }

  /** Whether the first statement only reads. */
  isRead(sql: string): boolean {
    const prepared = this.#prepare(sql)
    const isRead = this.#sqlite.c.sqlite3_stmt_readonly(prepared.statement) !== 0
    this.#release(prepared)
    return isRead
  }

  /** Runs each statement up to its first row. The counts are those of the last one. */
  execute(text: CommandText): Omit<TextResult, 'timeMs'> {
    const [{ c }, database] = [this.#sqlite, this.#database]
    let [rowsAffected, id] = [0, 0n]
    this.#each(text, ({ statement }) => {
      if (statement === 0) return
      const code = c.sqlite3_step(statement)
      if (code !== ROW && code !== DONE) throw lastError(this.#sqlite, database)
      rowsAffected = c.sqlite3_changes(database)
      id = c.sqlite3_last_insert_rowid(database)
      // The driver drops an error here, which would be that of the commit.
      if (c.sqlite3_reset(statement) !== OK) throw new ViewFailure('unsupported', 'a statement failed after a row')
    })
    return { columns: [], types: [], rows: [], rowsAffected, lastInsertId: narrowed(id) }
  }

  /** Compiles each statement, and runs only the last one. */
  query(text: CommandText, budget: Budget): Omit<TextResult, 'timeMs'> {
    let result: Omit<TextResult, 'timeMs'> | undefined
    this.#each(text, (prepared, isLast) => {
      if (!isLast) return
      if (prepared.statement === 0) throw new ViewFailure('unsupported', 'a query ends without a statement')
      const { rows, reals } = collectRows(this.#sqlite, prepared, budget)
      const declared = prepared.types.map((type) => type?.toLowerCase() ?? '')
      const types = declared.map((type, at) => type || typeOf(rows[0]?.[at] ?? null, reals.includes(at)))
      const reported = rows.map((row) => row.map((value, at) => asReported(value, types[at] as string)))
      result = { columns: prepared.columns, types, rows: reported, rowsAffected: 0, lastInsertId: 0 }
    })
    return result as Omit<TextResult, 'timeMs'>
  }

  /** Drops the prepared statements. */
  clear(): void {
    for (const prepared of this.#kept.values()) this.#finalize(prepared)
    this.#kept.clear()
  }

  #each({ sql, params = [] }: CommandText, run: (prepared: Prepared, isLast: boolean) => void): void {
    const [sqlite, database] = [this.#sqlite, this.#database]
    for (let [rest, used] = [sql, 0]; rest !== ''; ) {
      const prepared = this.#prepare(rest)
      try {
        const count = sqlite.c.sqlite3_bind_parameter_count(prepared.statement)
        if (used + count > params.length) throw new ViewFailure('unsupported', 'a statement lacks arguments')
        const values = { params: params.slice(used, used + count).map(asBound) }
        if (bindArguments(sqlite, prepared.statement, values) !== OK) throw lastError(sqlite, database)
        used += count
        rest = prepared.rest.trim()
        run(prepared, rest === '')
      } catch (error) {
        throw judged(error)
      } finally {
        this.#release(prepared)
      }
    }
  }

  #prepare(sql: string): Prepared {
    const known = sql.length <= KEPT_MAX_CHARS ? this.#kept.get(sql) : undefined
    if (known !== undefined) return known
    const isReusable = REUSABLE.test(sql)
    if (!isReusable && !HARMLESS.test(sql)) {
      // A kept statement would report at its first step what rqlited finds when it compiles.
      this.clear()
      this.isSpent = true
    }
    const compiled = compile(this.#sqlite, this.#database, sql)
    if (compiled === undefined) throw judged(lastError(this.#sqlite, this.#database))
    const prepared = { isKept: isReusable && !this.isSpent && sql.length <= KEPT_MAX_CHARS, ...compiled }
    if (OF_BUILD.test(sql.slice(0, sql.length - compiled.rest.length))) {
      this.#finalize(prepared)
      throw new ViewFailure('unsupported', 'the answer of a PRAGMA depends on the build')
    }
    if (prepared.isKept) this.#kept.set(sql, prepared)
    return prepared
  }

  #release(prepared: Prepared): void {
    if (!prepared.isKept) return this.#finalize(prepared)
    this.#sqlite.c.sqlite3_reset(prepared.statement)
    this.#sqlite.c.sqlite3_clear_bindings(prepared.statement)
  }

  #finalize({ statement }: Compiled): void {
    this.#sqlite.c.sqlite3_finalize(statement)
  }
}

/** Keeps an error of SQLite only if rqlited would have it too. */
const judged = (error: unknown): unknown => {
  if (!(error instanceof SqliteError)) return error
  const { code, message } = error
  if (!OF_STATEMENT.has(code % 256)) return new ViewFailure(code === NOMEM ? 'memory' : 'damaged', message)
  return LACKS.test(message) ? new ViewFailure('unsupported', message) : error
}

const asBound = (value: SqlArgument): SqlArgument =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length).toString('hex') : value

/** The type that rqlite takes from the first row. */
const typeOf = (value: SqlValue, isWholeReal: boolean): string => {
  if (value === null) return ''
  if (typeof value === 'number') return isWholeReal || !isWhole(value) ? 'real' : 'integer'
  return typeof value === 'bigint' ? 'integer' : 'text'
}

const asReported = (value: SqlValue, type: string): SqlValue => {
  if (value === null) return value
  if (TIME_TYPE.test(type) || value === Number.POSITIVE_INFINITY || value === Number.NEGATIVE_INFINITY)
    throw new ViewFailure('unsupported', 'rqlite would convert or refuse a value')
  if (value instanceof Uint8Array) return TEXT_TYPE.test(type) ? Buffer.from(value).toString() : value
  const isInteger = typeof value === 'bigint' || Number.isInteger(value)
  return type === 'boolean' && isInteger ? Number(Number(value) > 0) : value
}
