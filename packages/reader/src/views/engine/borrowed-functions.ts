import { DatabaseSync } from '@photostructure/sqlite'
import type { Pointer, WasmSqlite } from './wasm-sqlite.js'

/** The optional functions that reads have and this build lacks. Type `s` is a scalar one. */
const BORROWED = `SELECT name, narg, type = 's' FROM pragma_function_list
  WHERE name IN ('soundex', 'median') OR name GLOB 'percentile*' OR name GLOB 'geopoly_*'`

type Row = readonly (null | number | bigint | string | Uint8Array)[]

/**
 * Lets the reader's SQLite compute those functions, in an empty database in memory.
 * @returns a function that adds them to a connection
 */
export const borrowFunctions = (sqlite: WasmSqlite): ((database: Pointer) => void) => {
  const [{ c }, { capi, wasm }] = [sqlite, sqlite.library]
  const native = new DatabaseSync(':memory:', { returnArrays: true })
  const functions = native.prepare(BORROWED).all() as unknown as readonly (readonly [string, number, number])[]
  /** The arguments of each aggregate that is being computed. */
  const collected = new Map<Pointer, Row[]>()

  const rowOf = (count: number, values: Pointer): Row =>
    Array.from({ length: count }, (_, at) => {
      const value = sqlite.pointerAt(values + 4 * at)
      const isInteger = capi.sqlite3_value_type(value) === capi.SQLITE_INTEGER
      return (isInteger ? capi.sqlite3_value_int64(value) : capi.sqlite3_value_to_js(value)) as Row[number]
    })

  const answer = (context: Pointer, rows: readonly Row[]): void => {
    const columns = rows[0]?.map((_, at) => `c${at}`)
    if (columns === undefined) return
    try {
      native.exec(`BEGIN; CREATE TABLE t (${columns})`)
      const insert = native.prepare(`INSERT INTO t VALUES (${columns.map(() => '?')})`)
      for (const row of rows) insert.run(...row)
      const query = native.prepare(`SELECT ${functions[c.sqlite3_user_data(context)]?.[0]}(${columns}) FROM t`)
      query.setReadBigInts(true)
      const [value] = query.get() as unknown as Row
      if (typeof value === 'number') capi.sqlite3_result_double(context, value)
      else capi.sqlite3_result_js(context, value as never)
    } catch (error) {
      capi.sqlite3_result_error(context, (error as Error).message, -1)
    } finally {
      native.exec('ROLLBACK')
    }
  }

  const rowsOf = (context: Pointer): Row[] => {
    const key = c.sqlite3_aggregate_context(context, 1)
    const rows = collected.get(key) ?? []
    collected.set(key, rows)
    return rows
  }
  const withRow = (use: (context: Pointer, row: Row) => unknown): Pointer =>
    wasm.installFunction('v(pip)', (context: Pointer, count: number, values: Pointer) =>
      use(context, rowOf(count, values)),
    )
  const scalar = withRow((context, row) => answer(context, [row]))
  const step = withRow((context, row) => rowsOf(context).push(row))
  const inverse = withRow((context) => rowsOf(context).shift())
  const value = wasm.installFunction('v(p)', (context: Pointer) => answer(context, rowsOf(context)))
  const final = wasm.installFunction('v(p)', (context: Pointer) => {
    answer(context, rowsOf(context))
    collected.delete(c.sqlite3_aggregate_context(context, 1))
  })

  const flags = capi.SQLITE_UTF8 | capi.SQLITE_DETERMINISTIC
  return (database) => {
    for (const [at, [name, count, isScalar]] of functions.entries()) {
      sqlite.withCopy(name, (text) =>
        isScalar
          ? c.sqlite3_create_function(database, text, count, flags, at, scalar, 0, 0)
          : c.sqlite3_create_window_function(database, text, count, flags, at, step, final, value, inverse, 0),
      )
    }
  }
}
