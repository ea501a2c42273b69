import { checkSqlValue, type SqlValue } from '@dbcluster/protocol/client'

/** A value as callers may give it. Booleans become 1 and 0. */
export type SqlInput = SqlValue | boolean | ArrayBuffer

/** An argument. A `Float32Array` becomes the BLOB of a vector. */
export type SqlArgument = SqlInput | Float32Array

/** Arguments: positional for `?` and `?NNN`, or by name, without the sigil, for `:n`, `@n` and `$n`. */
export type SqlInputArgs = readonly SqlArgument[] | Readonly<Record<string, SqlArgument>>

/** Checks one value. @throws TypeError for `undefined` @throws DbClusterError `INVALID_VALUE` for NaN, dates, objects … */
export const toSqlValue = (value: unknown, where: string): SqlValue => {
  if (value === undefined) throw new TypeError(`${where} is undefined; pass null for NULL`)
  if (value instanceof Float32Array) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  return checkSqlValue(value, where)
}
