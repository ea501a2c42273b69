import {
  asReal,
  checkSqlValue,
  DbClusterError,
  fromBase64,
  isWhole,
  normalizeInteger,
  type SqlArgs,
  type SqlArgument,
  type SqlValue,
  toBase64,
  writeJson,
} from '@dbcluster/protocol'
import type { WireStatement, WireValue } from './wire.js'

/** Numbers that arguments named `?NNN` may skip. Each takes memory for a NULL. */
const GAPS_MAX = 64

/**
 * The arguments of a statement. A float without a fraction is a `WholeReal`, which executors pass on to the nodes as it is.
 * @throws DbClusterError `INVALID_VALUE` for positional and named ones together, for invalid Unicode, and for what is no base64
 */
export const readArguments = ({ args, named_args: named }: WireStatement): SqlArgs => {
  const positional = (args ?? []).map(readValue) as SqlValue[]
  if (named === undefined || named === null || named.length === 0) return positional
  if (positional.length > 0) {
    throw new DbClusterError('INVALID_VALUE', 'the statement has positional and named arguments', {
      hint: 'send either args or named_args',
    })
  }
  // A description calls the parameter `?3` by that name.
  if (named.every(({ name }) => /^\?0*[1-9]\d*$/.test(name) && Number(name.slice(1)) <= named.length + GAPS_MAX)) {
    for (const { name, value } of named) positional[Number(name.slice(1)) - 1] = readValue(value) as SqlValue
    return Array.from(positional, (value) => value ?? null)
  }
  return Object.fromEntries(named.map(({ name, value }) => [name.replace(/^[:@$]/, ''), readValue(value) as SqlValue]))
}

const readValue = (value: WireValue): SqlArgument => {
  switch (value.type) {
    case 'null':
      return null
    case 'integer':
      return normalizeInteger(BigInt(value.value))
    case 'float':
      return asReal(value.value)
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

/** Writes a value for {@link writeMessage}. @param isReal a whole number is a REAL */
export const writeValue = (value: SqlValue, isReal: boolean): WireValue | { type: 'float'; value: string } => {
  switch (typeof value) {
    case 'string':
      return { type: 'text', value }
    case 'bigint':
      return { type: 'integer', value: value.toString() }
    case 'number':
      if (isWhole(value) && !isReal) return { type: 'integer', value: String(value) }
      return Number.isFinite(value) && !Object.is(value, -0)
        ? { type: 'float', value }
        : { type: 'float', value: writeJson(value) }
    case 'object':
      if (value === null) return { type: 'null' }
      return { type: 'blob', base64: toBase64(value).replace(/=+$/, '') }
  }
}

/** No text of a tenant looks like this, because its quotes have backslashes. */
const QUOTED_FLOAT = '{"type":"float","value":"'
const QUOTED_FLOATS = /(\{"type":"float","value":)"([^"]+)"/g

/**
 * Writes a message as JSON. `JSON.stringify` would write null for an infinity, and 0 for -0. They become `1e999` and `-0.0`, which
 * clients in JavaScript read exactly.
 */
export const writeMessage = (message: unknown): string => {
  const text = JSON.stringify(message)
  return text.includes(QUOTED_FLOAT) ? text.replace(QUOTED_FLOATS, '$1$2') : text
}
