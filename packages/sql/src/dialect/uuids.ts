import { UUID_FUNCTIONS } from '../determinism/volatile-names.js'
import { sql, type Template } from '../syntax/rewrites.js'
import type { Expression } from './expressions.js'
import type { Statement } from './statement.js'

/** The functions of Turso that convert a UUID. They give NULL for any other value. */
export const UUID_CONVERSION = /^(?:uuid_blob|uuid_str|uuid7_timestamp_ms)$/

/** Replaces such a call by an expression with the same value. */
export const rewriteUuid = (statement: Statement, call: Expression): void => {
  const [x, second] = call.operands
  if (x === undefined || second !== undefined) return
  // A generator must not be repeated, and its value needs no check.
  const isNew = x.kind === 'call' && UUID_FUNCTIONS.has(x.name)
  if (isNew && call.name === 'uuid_str') return statement.replace(call, sql`${x}`)
  if (isNew && call.name === 'uuid_blob') return statement.replace(call, sql`unhex(${x},'-')`)
  const bytes = sql`iif(typeof(${x})='blob',${x},unhex(${x},'-{}'))`
  statement.replace(call, sql`iif(length(${bytes})=16,${converted(call.name, bytes)},NULL)`)
}

const converted = (name: string, bytes: Template): Template => {
  const part = (from: number, length: number): Template => sql`substr(hex(${bytes}),${`${from},${length}`})`
  if (name === 'uuid_blob') return bytes
  if (name === 'uuid_str')
    return sql`lower(printf('%s-%s-%s-%s-%s',${part(1, 8)},${part(9, 4)},${part(13, 4)},${part(17, 4)},${part(21, 12)}))`
  return sql`iif(${part(13, 1)}='7',json_extract('0x'||${part(1, 12)},'$'),NULL)`
}
