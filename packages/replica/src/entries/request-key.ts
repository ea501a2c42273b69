import { createHash } from 'node:crypto'
import type { NetworkTime } from '@dbcluster/base'
import type { KeyedOperation, Statement } from '@dbcluster/protocol'
import type { WriteKey } from './key-table.js'

/** The length of a stored hash in hex digits (128 bits). */
const HASH_CHARS = 32

/** An idempotency key, plus the data that the node needs to answer a retry of the request. */
export interface RequestKey extends WriteKey {
  /** The key as the caller gave it. */
  readonly text: string
  /** How many statements the caller gave. */
  readonly count: number
}

/** Hashes the idempotency key and the content of a write. Databases store these hashes, so later releases must compute the same values. */
export const keyOf = (operation: KeyedOperation, time: NetworkTime, isNarrow = false): RequestKey => {
  const { op, idempotencyKey: text } = operation
  const statements = (op === 'execute' ? [operation.statement] : operation.statements) as readonly Statement[]
  const hasKeysOff = op === 'transaction' && operation.foreignKeys === false
  const request = hashOf(JSON.stringify([op, hasKeysOff, statements.map(contentOf)]))
  // Narrow tokens have their own keys. Otherwise a browser could take a key that the server is going to use.
  const id = hashOf(isNarrow ? `narrow\0${text}` : text)
  return { id, request, nowMs: time.nowMs(), reachedMs: time.reachedMs(), text, count: statements.length }
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, HASH_CHARS)

/** Converts a statement to the form that is hashed. That form depends neither on the transport (HTTP or libp2p) nor on the order of named arguments. */
const contentOf = ({ sql, args = [], assert = false }: Statement): unknown => [
  sql,
  assert,
  Object.entries(args)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => [name, valueText(value)]),
]

const valueText = (value: unknown): string => {
  if (value instanceof Uint8Array) return `x${Buffer.from(value).toString('hex')}`
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : JSON.stringify(value)
}
