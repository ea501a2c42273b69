import { normalizeInteger, type SqlStatement, type SqlValue } from '@dbcluster/protocol'
import sqlite3InitModule from '@sqlite.org/sqlite-wasm'

/** The rows of one statement. */
export type Rows = readonly (readonly SqlValue[])[]

/** A SQLite in memory that shares no code with the product, and is another version than both of the product's. */
export interface PlainSqlite {
  run(statement: SqlStatement): Rows
  close(): void
}

/** Opens an empty database. Texts go in and out as bytes, so that no decoder of the library changes them. */
export const openPlainSqlite = async (): Promise<PlainSqlite> => {
  const { capi, wasm, oo1 } = await sqlite3InitModule({ print: () => undefined, printErr: () => undefined })
  const database = new oo1.DB(':memory:')

  const bind = (statement: number, at: number, value: SqlValue): number => {
    if (value === null) return capi.sqlite3_bind_null(statement, at)
    if (typeof value === 'bigint') return capi.sqlite3_bind_int64(statement, at, value)
    // The API takes a number without a fraction for an integer, also -0.
    if (Number.isSafeInteger(value)) return capi.sqlite3_bind_int64(statement, at, BigInt(value as number))
    if (typeof value === 'number') return capi.sqlite3_bind_double(statement, at, value)
    const bytes = typeof value === 'string' ? Buffer.from(value) : value
    const memory = wasm.alloc(bytes.length + 1)
    wasm.heap8u().set(bytes, memory)
    const bindBytes = typeof value === 'string' ? capi.sqlite3_bind_text : capi.sqlite3_bind_blob
    return bindBytes(statement, at, memory, bytes.length, capi.SQLITE_WASM_DEALLOC)
  }

  const valueAt = (statement: number, at: number): SqlValue => {
    const type = capi.sqlite3_column_type(statement, at)
    if (type === capi.SQLITE_NULL) return null
    if (type === capi.SQLITE_INTEGER) return normalizeInteger(BigInt(capi.sqlite3_column_int64(statement, at)))
    if (type === capi.SQLITE_FLOAT) return capi.sqlite3_column_double(statement, at)
    const start = capi.sqlite3_column_blob(statement, at)
    const bytes = wasm.heap8u().slice(start, start + capi.sqlite3_column_bytes(statement, at))
    return type === capi.SQLITE_TEXT ? Buffer.from(bytes).toString() : bytes
  }

  const run = ({ sql, args = [] }: SqlStatement): Rows => {
    const prepared = database.prepare(sql)
    const statement = prepared.pointer as number
    try {
      // Named parameters are numbered in the order of their first use, and the generator lists them in that order.
      for (const [at, value] of Object.values(args).entries()) database.checkRc(bind(statement, at + 1, value))
      const rows: SqlValue[][] = []
      while (prepared.step()) rows.push(Array.from({ length: prepared.columnCount }, (_, at) => valueAt(statement, at)))
      return rows
    } finally {
      prepared.finalize()
    }
  }
  return { run, close: () => database.close() }
}
