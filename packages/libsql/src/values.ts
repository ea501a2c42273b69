import {
  checkSqlValue,
  DbClusterError,
  fromBase64,
  normalizeInteger,
  type SqlArgs,
  type SqlValue,
  toBase64,
} from '@dbcluster/protocol'
import type { WireStatement, WireValue } from './wire.js'

/**
 * The arguments of a statement.
 * @throws DbClusterError `INVALID_VALUE` for positional and named ones together, for invalid Unicode, and for what is no base64
 */
export const readArguments = ({ args, named_args: named }: WireStatement): SqlArgs => {
  const positional = (args ?? []).map(readValue)
  if (named === undefined || named === null || named.length === 0) return positional
  if (positional.length > 0) {
    throw new DbClusterError('INVALID_VALUE', 'the statement has positional and named arguments', {
      hint: 'send either args or named_args',
    })
  }
  return Object.fromEntries(named.map(({ name, value }) => [name.replace(/^[:@$]/, ''), readValue(value)]))
}

const readValue = (value: WireValue): SqlValue => {
  switch (value.type) {
    case 'null':
      return null
    case 'integer':
      return normalizeInteger(BigInt(value.value))
    case 'float':
      return value.value
    case 'text':
      // On the way to a node, half of a surrogate pair would become U+FFFD.
      return checkSqlValue(value.value, 'an argument')
    case 'blob':
      return readBlob(value.base64)
  }
}

/** Clients send base64 with padding and without. */
const readBlob = (base64: string): Uint8Array => {
  const bytes = fromBase64(base64.padEnd(Math.ceil(base64.length / 4) * 4, '='))
  if (bytes !== undefined) return bytes
  throw new DbClusterError('INVALID_VALUE', 'the value of a blob is not base64', {
    hint: 'use the standard alphabet; padding may be left out',
  })
}

/** SQLite's rule for columns that store whole numbers as REAL too (https://sqlite.org/datatype3.html). */
const REAL_COLUMN = /real|floa|doub/i

/** Whether numbers in a column of this declared type are never integers. */
export const isRealColumn = (type: string | null | undefined): boolean =>
  typeof type === 'string' && REAL_COLUMN.test(type) && !/int|char|clob|text|blob/i.test(type)

/** Writes a value. @param isReal the column has no integers */
export const writeValue = (value: SqlValue, isReal: boolean): WireValue | { type: 'float'; value: null } => {
  switch (typeof value) {
    case 'string':
      return { type: 'text', value }
    case 'bigint':
      return { type: 'integer', value: value.toString() }
    case 'number':
      if (Number.isSafeInteger(value) && !isReal) return { type: 'integer', value: String(value) }
      // JSON has no infinities.
      return { type: 'float', value: Number.isFinite(value) ? value : null }
    case 'object':
      if (value === null) return { type: 'null' }
      return { type: 'blob', base64: toBase64(value).replace(/=+$/, '') }
  }
}
