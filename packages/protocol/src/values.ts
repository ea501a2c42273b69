import { fromBase64, toBase64 } from './encoding/base64.js'
import { DbClusterError } from './errors.js'

/**
 * A value as SQLite stores it. Integers within ±(2^53-1) are numbers, beyond that bigints of at most 64 bits; a
 * blob is bytes. SQLite has no booleans or dates; `true` and `false` are accepted as 1 and 0 where values come in.
 */
export type SqlValue = null | number | bigint | string | Uint8Array

/** An argument that is bound as a REAL although it has no fraction. A plain number without one is bound as an INTEGER. */
export interface WholeReal {
  readonly $real: number
}

/** The value of a parameter. */
export type SqlArgument = SqlValue | WholeReal

/** The argument that binds a number as a REAL. -0 needs no mark, because no integer has that value. */
export const asReal = (value: number): number | WholeReal => (isWhole(value) ? { $real: value } : value)

/** Whether a number stands for an INTEGER, unless it is marked as a REAL. */
export const isWhole = (value: unknown): value is number => Number.isSafeInteger(value) && !Object.is(value, -0)

/** Whether a value is a {@link WholeReal}. */
export const isWholeReal = (value: unknown): value is WholeReal =>
  typeof value === 'object' && value !== null && isWhole((value as WholeReal).$real) && Object.keys(value).length === 1

/** Arguments of a statement: positional for `?` and `?NNN`, or by name (without the sigil) for `:n`, `@n` and `$n`. */
export type SqlArgs = readonly SqlValue[] | Readonly<Record<string, SqlValue>>

/** {@link SqlArgs} that may mark numbers as REALs. The arguments of any request may, so read them with `argumentValues` of `@dbcluster/sql`. */
export type TypedArgs = readonly SqlArgument[] | Readonly<Record<string, SqlArgument>>

const INT64_MIN = -(2n ** 63n)
const INT64_MAX = 2n ** 63n - 1n
const SAFE_MIN = BigInt(Number.MIN_SAFE_INTEGER)
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER)

/** Whether a bigint fits SQLite's 64-bit integers. */
export const isInt64 = (value: bigint): boolean => value >= INT64_MIN && value <= INT64_MAX

const LONE_SURROGATE = /\p{Surrogate}/u

/** Whether half of a surrogate pair stands alone: UTF-8 cannot carry it, and it would silently become U+FFFD. */
export const hasLoneSurrogate = (text: string): boolean => LONE_SURROGATE.test(text)

/** The plain form of an integer: a number when it is safe, a bigint otherwise. */
export const normalizeInteger = (value: bigint): number | bigint =>
  value >= SAFE_MIN && value <= SAFE_MAX ? Number(value) : value

/**
 * Checks and normalises one value from a caller.
 * @throws DbClusterError `INVALID_VALUE` for `undefined`, NaN, integers over 64 bits, halves of surrogate
 * pairs, and other types
 */
export const checkSqlValue = (value: unknown, where: string): SqlValue => {
  const refuse = (what: string, hint: string): never => {
    throw new DbClusterError('INVALID_VALUE', `${where} is ${what}`, { hint })
  }
  switch (typeof value) {
    case 'string':
      if (!hasLoneSurrogate(value)) return value
      return refuse(
        'a text with invalid Unicode (half of a surrogate pair)',
        'SQLite stores UTF-8, which cannot represent it; pass bytes',
      )
    case 'boolean':
      return value ? 1 : 0
    case 'number':
      // A number without a fraction is an integer, and integers have no -0.
      if (!Number.isNaN(value)) return value === 0 ? 0 : value
      return refuse('NaN', 'pass null for NULL')
    case 'bigint':
      if (isInt64(value)) return normalizeInteger(value)
      return refuse(`${value}, outside 64 bits`, 'SQLite integers have 64 bits; pass a text')
    case 'object':
      if (value === null || value instanceof Uint8Array) return value
      if (value instanceof ArrayBuffer) return new Uint8Array(value)
      if (value instanceof Date) return refuse('a Date', 'SQLite has no type for dates; pass its toISOString()')
      if (ArrayBuffer.isView(value))
        return refuse(
          'a typed array',
          'pass bytes as a Uint8Array; the SDK also takes a vector: Float32Array.from(array)',
        )
      return refuse('an object', 'pass it as a text, with JSON.stringify(object)')
    case 'undefined':
      return refuse('undefined', 'pass null for NULL')
    default:
      return refuse(`a ${typeof value}`, 'pass a string, number, bigint, Uint8Array or null')
  }
}

/** A value as JSON has it: tagged where JSON has no form of its own. */
export type JsonSqlValue =
  | null
  | number
  | string
  | boolean
  | { readonly $int: string }
  | { readonly $blob: string }
  | { readonly $real: string }

/** Encodes one value for JSON: bigints as `{"$int":"…"}`, blobs as `{"$blob":"<base64>"}`, infinities as `{"$real":"Infinity"}`. */
export const toJsonValue = (value: SqlValue): JsonSqlValue => {
  if (typeof value === 'bigint') return { $int: value.toString() }
  if (value instanceof Uint8Array) return { $blob: toBase64(value) }
  return isInfinite(value) ? { $real: String(value) } : value
}

const isInfinite = (value: unknown): boolean => typeof value === 'number' && Math.abs(value) > Number.MAX_VALUE

const INT = /^-?\d{1,20}$/
const REAL = /^-?(?:Infinity|\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)$/

/**
 * Decodes one JSON value.
 * @throws DbClusterError `INVALID_VALUE` when a tag's content is malformed, a number is too large, or the value is none of ours
 */
export const fromJsonValue = (value: unknown, where: string): SqlValue => {
  if (isInfinite(value)) {
    throw new DbClusterError('INVALID_VALUE', `${where} is ${value}`, { hint: `write {"$real":"${value}"}` })
  }
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return checkSqlValue(value, where)
  const names = Object.keys(value)
  const tag = names[0] ?? ''
  const content = (value as Record<string, unknown>)[tag]
  if (names.length === 1 && typeof content === 'string') {
    if (tag === '$int' && INT.test(content)) return checkSqlValue(BigInt(content), where)
    if (tag === '$real' && REAL.test(content)) return Number(content)
    const bytes = tag === '$blob' ? fromBase64(content) : undefined
    if (bytes !== undefined) return bytes
  }
  throw new DbClusterError('INVALID_VALUE', `${where} is an object, which SQLite cannot store`, {
    hint: 'use {"$int":"123"} for a large integer, {"$real":"5"} for a REAL, {"$blob":"<base64>"} for bytes, or JSON text as a string',
  })
}

/** Decodes one argument. Unlike a value, `{"$real":"5"}` stays a REAL. @throws DbClusterError as {@link fromJsonValue} does */
export const fromJsonArgument = (value: unknown, where: string): SqlArgument => {
  const decoded = fromJsonValue(value, where)
  return typeof decoded === 'number' && typeof value === 'object' && '$real' in (value ?? {})
    ? asReal(decoded)
    : decoded
}
