import { DatabaseSync } from '@photostructure/sqlite'
import { LIBSQL_FUNCTIONS } from '../../functions/libsql-functions.js'
import type { Pointer, Value } from '../../wasm/c-api.js'
import { FUNCTION, functionOf } from '../../wasm/functions.js'
import type { SqliteInstance } from '../../wasm/instance.js'
import { Percentile } from './percentile.js'

/** The optional functions that reads have and this build lacks. Type `s` is a scalar one. */
const OPTIONAL = `SELECT name, narg, type = 's' FROM pragma_function_list
  WHERE name IN ('soundex', 'median') OR name GLOB 'percentile*' OR (name GLOB 'geopoly_*' AND type = 's')`

type Row = readonly Value[]

/**
 * Gives views those functions, and the ones of libSQL. The reader's SQLite computes its scalar ones, in an empty database in memory.
 * @returns a function that adds them to a connection
 */
export const createOptionalFunctions = (sqlite: SqliteInstance): ((database: Pointer) => void) => {
  const { c } = sqlite
  const native = new DatabaseSync(':memory:', { returnArrays: true, readBigInts: true })
  const functions = (native.prepare(OPTIONAL).all() as unknown as readonly Row[]).map(([name, count, isScalar]) => ({
    name: String(name),
    count: Number(count),
    isScalar: Boolean(isScalar),
  }))
  const nameOf = (context: Pointer): string => functions[c.sqlite3_user_data(context)]?.name ?? ''

  const queries = new Map<string, ReturnType<typeof native.prepare>>()
  const scalar = functionOf(sqlite, (row, context) => {
    const sql = `SELECT ${nameOf(context)}(${row.map(() => '?')})`
    const query = queries.get(sql) ?? native.prepare(sql)
    queries.set(sql, query)
    return (query.get(...row) as unknown as Row)[0]
  })

  const own = functionOf(sqlite, (row, context) => LIBSQL_FUNCTIONS[c.sqlite3_user_data(context)]?.compute(...row))

  const running = new Map<Pointer, Percentile>()
  const percentileOf = (context: Pointer): Percentile => {
    const key = c.sqlite3_aggregate_context(context, 1)
    const percentile = running.get(key) ?? new Percentile(nameOf(context))
    running.set(key, percentile)
    return percentile
  }
  const step = functionOf(sqlite, (row, context) => void percentileOf(context).add(row))
  const inverse = functionOf(sqlite, (row, context) => void percentileOf(context).remove(row))
  const value = functionOf(sqlite, (_, context) => percentileOf(context).result(), 'iv')
  const finish = (_: Row, context: Pointer): Value => {
    const result = percentileOf(context).result()
    running.delete(c.sqlite3_aggregate_context(context, 1))
    return result
  }
  const final = functionOf(sqlite, finish, 'iv')

  const flags = FUNCTION.utf8 | FUNCTION.deterministic
  return (database) => {
    for (const [at, { name, count, isScalar }] of functions.entries()) {
      sqlite.withCopy(name, (text) =>
        isScalar
          ? c.sqlite3_create_function(database, text, count, flags, at, scalar, 0, 0)
          : c.sqlite3_create_window_function(database, text, count, flags, at, step, final, value, inverse, 0),
      )
    }
    for (const [at, { name, compute, isDeterministic }] of LIBSQL_FUNCTIONS.entries()) {
      const ownFlags = isDeterministic ? flags : FUNCTION.utf8
      sqlite.withCopy(name, (text) =>
        c.sqlite3_create_function(database, text, compute.length, ownFlags, at, own, 0, 0),
      )
    }
  }
}
