import type { SqlValue } from '@dbcluster/client'
import { fromHex, toHex } from '@exodus/bytes/hex.js'

/** A cell shows this many characters of a text, and fewer bytes of a blob. */
export const SHOWN_CHARS = 200
const SHOWN_BYTES = 16

/** The start of a value, on one line. */
export const toShown = (value: SqlValue): string => {
  if (value === null) return 'NULL'
  if (value instanceof Uint8Array)
    return `x'${toHex(value.subarray(0, SHOWN_BYTES))}${value.length > SHOWN_BYTES ? '…' : ''}'`
  const text = String(value)
  return `${text.slice(0, SHOWN_CHARS)}${text.length > SHOWN_CHARS ? '…' : ''}`.replaceAll(/\r?\n/g, '↵')
}

/** Whether a value of a page may be only the start of the stored one. */
export const mayBeCut = (value: SqlValue): boolean =>
  (typeof value === 'string' || value instanceof Uint8Array) && value.length > SHOWN_CHARS

/** Whether a field of one line gives a value of a page back unchanged. U+FFFD may stand for bytes that are not UTF-8. */
export const fitsOneLine = (value: SqlValue): boolean =>
  !mayBeCut(value) && !(typeof value === 'string' && /[\r\n\ufffd]/.test(value))

/** How the user says what a typed text means. `default` leaves the column out of an INSERT. */
export type Kind = 'text' | 'number' | 'blob' | 'null' | 'default'

/** A value as a form has it. */
export interface Typed {
  readonly kind: Kind
  readonly text: string
}

export const toTyped = (value: SqlValue): Typed => {
  if (value === null) return { kind: 'null', text: '' }
  if (value instanceof Uint8Array) return { kind: 'blob', text: toHex(value) }
  // With all its digits, it would be read as an integer.
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    return { kind: 'number', text: value.toExponential() }
  return { kind: typeof value === 'string' ? 'text' : 'number', text: String(value) }
}

/** A value for a statement: its position in the SQL, and its argument. */
export interface Bound {
  readonly sql: string
  readonly value: SqlValue
}

const INTEGER = /^[+-]?\d+$/
const REAL = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i

/** A typed number; undefined for a text that is none, or that SQLite cannot hold. Integers keep all 64 bits. */
export const readNumber = (text: string): Bound | undefined => {
  if (INTEGER.test(text)) {
    const value = BigInt(text)
    return BigInt.asIntN(64, value) === value ? { sql: '?', value } : undefined
  }
  // Without the cast, 1.0 would arrive as the integer 1.
  return REAL.test(text) && Number.isFinite(Number(text)) ? { sql: 'CAST(? AS REAL)', value: Number(text) } : undefined
}

/** @throws Error that names the column and the text */
export const fromTyped = ({ kind, text }: Typed, column: string): Bound => {
  const refuse = (what: string): never => {
    throw new Error(
      `The value of ${column} is ${JSON.stringify(text.slice(0, 40))}. Type ${what}, or choose the type text.`,
    )
  }
  if (kind === 'number')
    return readNumber(text.trim()) ?? refuse('a number such as 42 or 1.5; an integer has at most 64 bits')
  if (kind !== 'blob') return { sql: '?', value: kind === 'text' ? text : null }
  const hex = text.replaceAll(/\s/g, '')
  if (hex.length % 2 === 1 || /[^0-9a-f]/i.test(hex)) refuse('two hexadecimal digits for each byte')
  return { sql: '?', value: fromHex(hex) }
}
