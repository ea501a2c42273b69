import { BLOB, INTEGER, type Pointer, REAL, TEXT, TRANSIENT, type Value } from './c-api.js'
import type { SqliteInstance } from './instance.js'

/** Flags of `sqlite3_create_function` (https://sqlite.org/c3ref/c_deterministic.html). */
export const FUNCTION = { utf8: 0x1, deterministic: 0x800, directOnly: 0x80000 } as const

/** Computes a function of SQL. The message of what it throws is the error of the statement. @returns undefined in a step of an aggregate */
type Compute = (values: readonly Value[], context: Pointer) => Value | undefined

/** Gives a function of SQL an address. @param signature `iv` for the result of an aggregate, which takes no arguments */
export const functionOf = (sqlite: SqliteInstance, compute: Compute, signature: 'iiiv' | 'iv' = 'iiiv'): Pointer =>
  sqlite.addressOf(signature, (context: Pointer, count = 0, first: Pointer = 0) => {
    try {
      const values: Value[] = []
      for (let at = 0; at < count; at += 1) values.push(valueAt(sqlite, sqlite.pointerAt(first + 4 * at)))
      setResult(sqlite, context, compute(values, context) ?? null)
    } catch (error) {
      sqlite.withCopy((error as Error).message, (text, bytes) => sqlite.c.sqlite3_result_error(context, text, bytes))
    }
  })

const valueAt = (sqlite: SqliteInstance, value: Pointer): Value => {
  const { c } = sqlite
  const type = c.sqlite3_value_type(value)
  if (type === INTEGER) return BigInt(c.sqlite3_value_int64(value))
  if (type === REAL) return c.sqlite3_value_double(value)
  if (type === TEXT) return sqlite.textAt(c.sqlite3_value_text(value))
  if (type !== BLOB) return null
  const start = c.sqlite3_value_blob(value)
  const end = start + c.sqlite3_value_bytes(value)
  return new Uint8Array(sqlite.heap.subarray(start, end))
}

/** Without a call, the result is NULL. */
const setResult = (sqlite: SqliteInstance, context: Pointer, result: Value): void => {
  const { c } = sqlite
  if (typeof result === 'number') c.sqlite3_result_double(context, result)
  else if (typeof result === 'bigint') c.sqlite3_result_int64(context, result)
  else if (result !== null) {
    const set = typeof result === 'string' ? c.sqlite3_result_text : c.sqlite3_result_blob
    sqlite.withCopy(result, (address, bytes) => set(context, address, bytes, TRANSIENT))
  }
}
