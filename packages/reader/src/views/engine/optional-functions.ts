import { DatabaseSync } from '@photostructure/sqlite'
import { LIBSQL_FUNCTIONS, type Value } from '../../functions/libsql-functions.js'
import type { Pointer } from '../../wasm/sqlite-memory.js'
import { Percentile } from './percentile.js'
import type { WasmSqlite } from './wasm-sqlite.js'

/** The optional functions that reads have and this build lacks. Type `s` is a scalar one. */
const OPTIONAL = `SELECT name, narg, type = 's' FROM pragma_function_list
  WHERE name IN ('soundex', 'median') OR name GLOB 'percentile*' OR (name GLOB 'geopoly_*' AND type = 's')`

type Row = readonly Value[]

/**
 * Gives views those functions, and the ones of libSQL. The reader's SQLite computes its scalar ones, in an empty database in memory.
 * @returns a function that adds them to a connection
 */
export const createOptionalFunctions = (sqlite: WasmSqlite): ((database: Pointer) => void) => {
  const [{ c }, { capi, wasm }] = [sqlite, sqlite.library]
  const native = new DatabaseSync(':memory:', { returnArrays: true, readBigInts: true })
  const functions = (native.prepare(OPTIONAL).all() as unknown as readonly Row[]).map(([name, count, isScalar]) => ({
    name: String(name),
    count: Number(count),
    isScalar: Boolean(isScalar),
  }))
  const nameOf = (context: Pointer): string => functions[c.sqlite3_user_data(context)]?.name ?? ''

  const argumentAt = (address: Pointer): Row[number] => {
    const value = sqlite.pointerAt(address)
    const type = c.sqlite3_value_type(value)
    if (type === capi.SQLITE_INTEGER) return BigInt(c.sqlite3_value_int64(value))
    if (type === capi.SQLITE_FLOAT) return c.sqlite3_value_double(value)
    if (type === capi.SQLITE_TEXT) return sqlite.textAt(c.sqlite3_value_text(value))
    // The library gives null for an empty blob.
    return type === capi.SQLITE_BLOB ? ((capi.sqlite3_value_to_js(value) as Value) ?? new Uint8Array()) : null
  }
  const callback = (signature: string, compute: (context: Pointer, row: Row) => unknown): Pointer =>
    wasm.installFunction(signature, (context: Pointer, length = 0, values: Pointer = 0) => {
      try {
        const result = compute(
          context,
          Array.from({ length }, (_, at) => argumentAt(values + 4 * at)),
        )
        if (typeof result === 'number') c.sqlite3_result_double(context, result)
        else if (typeof result === 'string')
          sqlite.withCopy(result, (text, bytes) => c.sqlite3_result_text(context, text, bytes, capi.SQLITE_TRANSIENT))
        else if (result !== undefined) capi.sqlite3_result_js(context, result as never)
      } catch (error) {
        capi.sqlite3_result_error(context, (error as Error).message, -1)
      }
    })

  const queries = new Map<string, ReturnType<typeof native.prepare>>()
  const scalar = callback('v(pip)', (context, row) => {
    const sql = `SELECT ${nameOf(context)}(${row.map(() => '?')})`
    const query = queries.get(sql) ?? native.prepare(sql)
    queries.set(sql, query)
    return (query.get(...row) as unknown as Row)[0]
  })

  const own = callback('v(pip)', (context, row) => LIBSQL_FUNCTIONS[c.sqlite3_user_data(context)]?.compute(...row))

  const running = new Map<Pointer, Percentile>()
  const percentileOf = (context: Pointer): Percentile => {
    const key = c.sqlite3_aggregate_context(context, 1)
    const percentile = running.get(key) ?? new Percentile(nameOf(context))
    running.set(key, percentile)
    return percentile
  }
  const step = callback('v(pip)', (context, row) => percentileOf(context).add(row))
  const inverse = callback('v(pip)', (context, row) => percentileOf(context).remove(row))
  const value = callback('v(p)', (context) => percentileOf(context).result())
  const final = callback('v(p)', (context) => {
    const result = percentileOf(context).result()
    running.delete(c.sqlite3_aggregate_context(context, 1))
    return result
  })

  const flags = capi.SQLITE_UTF8 | capi.SQLITE_DETERMINISTIC
  return (database) => {
    for (const [at, { name, count, isScalar }] of functions.entries()) {
      sqlite.withCopy(name, (text) =>
        isScalar
          ? c.sqlite3_create_function(database, text, count, flags, at, scalar, 0, 0)
          : c.sqlite3_create_window_function(database, text, count, flags, at, step, final, value, inverse, 0),
      )
    }
    for (const [at, { name, compute, isDeterministic }] of LIBSQL_FUNCTIONS.entries()) {
      const ownFlags = isDeterministic ? flags : capi.SQLITE_UTF8
      sqlite.withCopy(name, (text) =>
        c.sqlite3_create_function(database, text, compute.length, ownFlags, at, own, 0, 0),
      )
    }
  }
}
