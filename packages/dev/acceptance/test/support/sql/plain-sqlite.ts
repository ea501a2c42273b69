import sqlite3InitModule from '@sqlite.org/sqlite-wasm'
import type { BoundStatement, Outcome, Value } from './statement.js'

/** A SQLite in memory that shares no code with the product, and is another version than both of the product's. */
export interface PlainSqlite {
  run(statement: Pick<BoundStatement, 'sql' | 'args'>): Outcome
  close(): void
}

type Library = Awaited<ReturnType<typeof sqlite3InitModule>>

/** Functions of the C library that take pointers, or that the library's types lack. */
interface Exports {
  sqlite3_set_last_insert_rowid(database: number, rowid: bigint): void
  sqlite3_column_decltype(statement: number, at: number): number
  sqlite3_value_text(value: number): number
  sqlite3_strglob(pattern: number, text: number): number
  sqlite3_strlike(pattern: number, text: number, escaper: number): number
}

const WRITE = /^(?:WITH\b.*\) )?(?:INSERT|REPLACE|UPDATE|DELETE)\b/s
/** No test inserts this rowid. */
const NO_ROWID = -77_777_777n

/** `packages/sql/SPEC.md` states SQLite's bug with `IS TRUE` in the later rows of VALUES. A row with a subquery does not have it. */
const withTrueTests = (sql: string): string =>
  WRITE.test(sql) || sql.startsWith('VALUES')
    ? sql.replace(/\bVALUES .*?(?= RETURNING |$)/s, (rows) => rows.replaceAll(' IS TRUE)', ' IS TRUE OR (SELECT 0))'))
    : sql

/** Loads the library. @returns a function that opens an empty database */
export const loadPlainSqlite = async (): Promise<() => PlainSqlite> => {
  const library = await sqlite3InitModule({ print: () => undefined, printErr: () => undefined })
  const functions = (['like', 'glob'] as const).map((name) => [name, patternFunction(library, name)] as const)
  const all = [...functions, ['concat_ws', concatFunction(library)] as const]
  return () => open(library, all)
}

const open = (library: Library, functions: readonly (readonly [string, number])[]): PlainSqlite => {
  const { capi, oo1 } = library
  const database = new oo1.DB(':memory:')
  const handle = database.pointer as number
  // SQLite's usual settings, which this build changes. A new database of dbcluster has foreign keys on.
  database.exec('PRAGMA recursive_triggers = OFF; PRAGMA foreign_keys = ON')
  for (const option of [capi.SQLITE_DBCONFIG_DQS_DDL, capi.SQLITE_DBCONFIG_DQS_DML]) {
    capi.sqlite3_db_config(handle, option, 1, 0)
  }
  const flags = (capi.SQLITE_UTF8 | capi.SQLITE_DETERMINISTIC | capi.SQLITE_INNOCUOUS) as 1
  for (const [name, pointer] of functions) {
    for (const count of name === 'concat_ws' ? [-1] : [2, 3])
      capi.sqlite3_create_function(handle, name, count, flags, 0, pointer, 0, 0)
  }
  const exports = library.wasm.exports as Exports

  const run: PlainSqlite['run'] = ({ sql, args }) => {
    const before = BigInt(capi.sqlite3_last_insert_rowid(handle))
    // Without the mark, an insert that gets the same rowid as the one before would look like none.
    const marks = !sql.includes('last_insert_rowid')
    if (marks) exports.sqlite3_set_last_insert_rowid(handle, NO_ROWID)
    let prepared: ReturnType<typeof database.prepare> | undefined
    try {
      prepared = database.prepare(withTrueTests(sql))
      const statement = prepared.pointer as number
      for (const [at, value] of args.entries()) database.checkRc(bind(library, statement, [at + 1, value]))
      // ALTER TABLE reports the columns of the queries with which it checks the rows.
      const places = Array.from({ length: sql.startsWith('ALTER') ? 0 : prepared.columnCount }, (_, at) => at)
      const rows: Value[][] = []
      let code = capi.sqlite3_step(statement)
      for (; code === capi.SQLITE_ROW; code = capi.sqlite3_step(statement)) {
        rows.push(places.map((at) => valueAt(library, statement, at)))
      }
      if (code !== capi.SQLITE_DONE) return failure()
      const changes = WRITE.test(sql) ? capi.sqlite3_changes(handle) : 0
      const rowid = BigInt(capi.sqlite3_last_insert_rowid(handle))
      const hasInserted = changes > 0 && rowid !== NO_ROWID && sql.includes(' INTO ')
      return {
        columns: places.map((at) => capi.sqlite3_column_name(statement, at)),
        types: places.map((at) => library.wasm.cstrToJs(exports.sqlite3_column_decltype(statement, at))),
        rows,
        changes,
        rowid: hasInserted ? rowid : 0n,
      }
    } catch (error) {
      if (prepared !== undefined) throw error
      return failure()
    } finally {
      prepared?.finalize()
      // After a DROP COLUMN has failed in a transaction, SQLite can keep the schema without that column in its memory.
      // After this reset, a rollback no longer reads the schema again by itself.
      if (/^(?:ALTER|ROLLBACK)/.test(sql)) database.exec('PRAGMA writable_schema = RESET')
      const isUnchanged = BigInt(capi.sqlite3_last_insert_rowid(handle)) === NO_ROWID
      if (isUnchanged) exports.sqlite3_set_last_insert_rowid(handle, before)
    }
  }

  const failure = (): Outcome => ({
    code: capi.sqlite3_js_rc_str(capi.sqlite3_extended_errcode(handle)),
    message: capi.sqlite3_errmsg(handle),
  })
  return { run, close: () => database.close() }
}

/**
 * A LIKE or GLOB that is false for a blob, as with the build option `SQLITE_LIKE_DOESNT_MATCH_BLOBS`. `docs/sql.md` states that.
 * @returns a pointer to the function
 */
const patternFunction = ({ capi, wasm }: Library, name: 'like' | 'glob'): number => {
  const { sqlite3_value_text: textOf, sqlite3_strglob: glob, sqlite3_strlike: like } = wasm.exports as Exports
  const call = (context: number, count: number, list: number): void => {
    const values = Array.from({ length: count }, (_, at) => wasm.peekPtr(list + at * 4))
    const types = values.map((value) => capi.sqlite3_value_type(value))
    if (types.includes(capi.SQLITE_BLOB)) return capi.sqlite3_result_int(context, 0)
    if (types.includes(capi.SQLITE_NULL)) return capi.sqlite3_result_null(context)
    const [pattern = 0, text = 0, escaper] = values.map((value) => textOf(value))
    const code = name === 'glob' ? glob(pattern, text) : like(pattern, text, escaper ? wasm.peek8(escaper) : 0)
    capi.sqlite3_result_int(context, code === 0 ? 1 : 0)
  }
  return wasm.installFunction('v(iii)', call)
}

/**
 * `concat_ws()` as SQLite documents it, and as 3.53 has it. This version leaves out the empty texts at the beginning.
 * @returns a pointer to the function
 */
const concatFunction = ({ capi, wasm }: Library): number => {
  const bytesOf = (value: number): Uint8Array | undefined => {
    if (capi.sqlite3_value_type(value) === capi.SQLITE_NULL) return undefined
    const start = (wasm.exports as Exports).sqlite3_value_text(value)
    return wasm.heap8u().slice(start, start + capi.sqlite3_value_bytes(value))
  }
  const call = (context: number, count: number, list: number): void => {
    const [separator, ...values] = Array.from({ length: count }, (_, at) => bytesOf(wasm.peekPtr(list + at * 4)))
    if (separator === undefined) return capi.sqlite3_result_null(context)
    const text = Buffer.concat(values.flatMap((value) => (value === undefined ? [] : [separator, value])).slice(1))
    const memory = wasm.alloc(text.length + 1)
    wasm.heap8u().set(text, memory)
    capi.sqlite3_result_text(context, memory, text.length, capi.SQLITE_WASM_DEALLOC)
  }
  return wasm.installFunction('v(iii)', call)
}

/** Texts go in and out as bytes, so that no decoder of the library changes them. */
const bind = ({ capi, wasm }: Library, statement: number, [at, value]: readonly [number, Value]): number => {
  if (value === null) return capi.sqlite3_bind_null(statement, at)
  if (typeof value === 'bigint') return capi.sqlite3_bind_int64(statement, at, value)
  if (typeof value === 'number') return capi.sqlite3_bind_double(statement, at, value)
  const bytes = typeof value === 'string' ? Buffer.from(value) : value
  const memory = wasm.alloc(bytes.length + 1)
  wasm.heap8u().set(bytes, memory)
  const bindBytes = typeof value === 'string' ? capi.sqlite3_bind_text : capi.sqlite3_bind_blob
  return bindBytes(statement, at, memory, bytes.length, capi.SQLITE_WASM_DEALLOC)
}

const valueAt = ({ capi, wasm }: Library, statement: number, at: number): Value => {
  const type = capi.sqlite3_column_type(statement, at)
  if (type === capi.SQLITE_NULL) return null
  if (type === capi.SQLITE_INTEGER) return BigInt(capi.sqlite3_column_int64(statement, at))
  if (type === capi.SQLITE_FLOAT) return capi.sqlite3_column_double(statement, at)
  const start = capi.sqlite3_column_blob(statement, at)
  const length = capi.sqlite3_column_bytes(statement, at)
  const bytes = wasm.heap8u().slice(start, start + length)
  return type === capi.SQLITE_TEXT ? Buffer.from(bytes).toString() : bytes
}
