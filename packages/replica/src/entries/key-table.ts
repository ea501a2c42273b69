import { LIMITS, normalizeInteger, type WriteResult } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { KEYS_TABLE, type StatementPlan } from '@dbcluster/sql'
import { NOTES } from './counts.js'

/*
 * The idempotency keys of a database are rows of a hidden table. A row is written in the transaction of its write, so every replica,
 * backup and replay has both or neither. The table is stored: later releases must read this form.
 */

/** The idempotency key of a request. */
export interface WriteKey {
  /** Hash of the caller's key, in hex. Every reader of the database can read the table, and a key may hold a customer's data. */
  readonly id: string
  /** Hash of the statements and their arguments, in hex. */
  readonly request: string
  /** The time of the request on this node. It is written into the statements, so that all replicas expire the same keys. */
  readonly nowMs: number
}

/** A statement, and the key of its request. */
interface Keyed {
  readonly plan: StatementPlan
  readonly key?: WriteKey | undefined
}

/** The most expired keys that are deleted for each new key. The limit keeps the first write after a busy hour fast. */
const REMOVED_PER_KEY = 32

const CREATE = [
  `CREATE TABLE IF NOT EXISTS ${KEYS_TABLE}(id BLOB PRIMARY KEY, request BLOB, expires_at INTEGER, counts TEXT) WITHOUT ROWID`,
  `CREATE INDEX IF NOT EXISTS ${KEYS_TABLE}_expiry ON ${KEYS_TABLE}(expires_at)`,
]

/** Whether the counts of a statement are stored with its idempotency key. Only statements that change rows have counts. */
export const keepsCounts = ({ plan, key }: Keyed): boolean => key !== undefined && plan.kind === 'write'

/**
 * The last statements of a transaction, which store its keys with the counts from {@link NOTES}. They fail if a key is in use.
 * @param statements the statements of one request, or of a group of requests
 */
export const storeKeys = (statements: readonly Keyed[]): readonly string[] => {
  const keys = [...new Set(statements.flatMap(({ key }) => key ?? []))]
  if (keys.length === 0) return []
  const nowMs = Math.min(...keys.map((key) => key.nowMs))
  const oldest = `SELECT id FROM ${KEYS_TABLE} WHERE expires_at <= ${nowMs} ORDER BY expires_at, id LIMIT ${REMOVED_PER_KEY * keys.length}`
  const reused = `VALUES ${keys.map(({ id }) => `(x'${id}')`).join()}`
  return [
    ...CREATE,
    `DELETE FROM ${KEYS_TABLE} WHERE id IN (SELECT id FROM (${oldest}) UNION ALL ${reused}) AND +expires_at <= ${nowMs}`,
    `INSERT INTO ${KEYS_TABLE} VALUES ${keys.map((key) => rowOf(key, statements)).join()}`,
  ]
}

/** The counts are `index:changes:id` for each write that changed rows, with spaces between them. */
const rowOf = (key: WriteKey, statements: readonly Keyed[]): string => {
  const first = statements.findIndex((one) => one.key === key)
  const positions = (isWanted: (one: Keyed) => boolean): string =>
    statements.flatMap((one, at) => (one.key === key && keepsCounts(one) && isWanted(one) ? at : [])).join()
  const id = `CASE WHEN at IN (${positions(({ plan }) => plan.isInsert)}) THEN id ELSE 0 END`
  const counts = `SELECT group_concat((at - ${first}) || ':' || changes || ':' || ${id}, ' ') FROM ${NOTES} WHERE at IN (${positions(() => true)}) AND changes > 0`
  return `(x'${key.id}', x'${key.request}', ${key.nowMs + LIMITS.idempotencyKeyMs}, (${counts}))`
}

/** Gives one row if the key is in use: whether it belongs to the same request, and the text for {@link storedCounts}. */
export const findKey = ({ id, request, nowMs }: WriteKey): ReadStatement => ({
  sql: `SELECT request = x'${request}', coalesce(counts, '') FROM ${KEYS_TABLE} WHERE id = x'${id}' AND expires_at > ${nowMs}`,
  params: [],
})

/** Parses stored counts into the results of the request's first `count` statements. */
export const storedCounts = (text: string, count: number): readonly WriteResult[] => {
  const stored = new Map(text.split(' ').map((one) => [one.split(':', 1)[0], one.split(':')]))
  return Array.from({ length: count }, (_, at) => {
    const [, changes = '0', id = '0'] = stored.get(String(at)) ?? []
    return { rowsAffected: Number(changes), lastInsertId: normalizeInteger(BigInt(id)) }
  })
}
