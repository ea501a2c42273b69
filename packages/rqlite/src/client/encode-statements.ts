import type { RqliteParameter, RqliteStatement } from './types.js'

/**
 * The body of `/db/execute`, `/db/query` and `/db/request` (https://rqlite.io/docs/api/api/). Written by hand, since
 * JSON.stringify knows neither 64-bit integers nor the difference between 1e17 the REAL and the INTEGER.
 */
export const encodeStatements = (statements: readonly RqliteStatement[]): Uint8Array => {
  const blobs: Uint8Array[] = []
  const write = (value: RqliteParameter): string => {
    if (!(value instanceof Uint8Array)) return encodeValue(value)
    blobs.push(value)
    return BLOB
  }
  const text = `[${statements.map(({ sql, params = [] }) => `[${[JSON.stringify(sql), ...params.map(write)].join(',')}]`).join(',')}]`
  return blobs.length === 0 ? Buffer.from(text) : withBlobs(text, blobs)
}

const encodeValue = (value: Exclude<RqliteParameter, Uint8Array>): string => {
  if (value === null) return 'null'
  if (typeof value === 'bigint') return value.toString()
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'object') return `${value.$real}.0`
  if (Object.is(value, -0)) return '-0.0'
  // Integers beyond 2^53 are bigints here, so such a number is a REAL; an exponent makes rqlite see that too.
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? value.toExponential() : String(value)
}

/** The placeholder of a blob. JSON has no line break within a text, and we write none elsewhere. */
const BLOB = '"\n"'
/** Bytes whose digits are one short text: their memory is used again at once. */
const PIECE_BYTES = 8_192

/** Writes the digits of blobs to where they are sent from. As one text, they would be scanned and copied several times. */
const withBlobs = (text: string, blobs: readonly Uint8Array[]): Uint8Array => {
  const parts = text.split('\n')
  const digits = blobs.reduce((sum, { length }) => sum + 2 * length, 0)
  const body = Buffer.allocUnsafe(Buffer.byteLength(text) - blobs.length + digits)
  let at = 0
  for (const [index, part] of parts.entries()) {
    at += body.write(part, at)
    const { buffer, byteOffset, length } = blobs[index] ?? NO_BYTES
    const bytes = Buffer.from(buffer, byteOffset, length)
    for (let from = 0; from < length; from += PIECE_BYTES) {
      at += body.write(bytes.toString('hex', from, from + PIECE_BYTES), at, 'latin1')
    }
  }
  return body
}

const NO_BYTES = new Uint8Array(0)
