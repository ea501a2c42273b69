import { LIMITS, normalizeInteger, type WriteResult } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { KEYS_TABLE, type StatementPlan } from '@dbcluster/sql'
import { NOTES } from './counts.js'

/*
 * The idempotency keys of a database are rows of a hidden table. A key is inserted in the same transaction as its write, so every replica,
 * backup and replay has both or neither. The table is persistent, so later releases must be able to read this format.
 */

/** The idempotency key of a request. */
export interface WriteKey {
  /** The hash of the caller's key, in hex. The key is hashed because it may contain customer data, and anyone with read access sees the table. */
  readonly id: string
  /** Hash of the statements and their arguments, in hex. */
  readonly request: string
  /** The time of the request. */
  readonly nowMs: number
  /** Keys expire by the time that a majority has reached. The SQL contains it as a literal, so that all replicas delete the same keys. */
  readonly reachedMs: number
}

/** A statement, and the idempotency key of its request. */
interface Keyed {
  readonly plan: StatementPlan
  readonly key?: WriteKey | undefined
}

/** The maximum number of expired keys to delete when a new key is stored. The limit keeps a write fast even if many keys have expired. */
const REMOVED_PER_KEY = 32

/** Creates the table, unless it exists. */
export const CREATE_KEYS = [
  `CREATE TABLE IF NOT EXISTS ${KEYS_TABLE}(id BLOB PRIMARY KEY, request BLOB, expires_at INTEGER, counts TEXT) WITHOUT ROWID`,
  `CREATE INDEX IF NOT EXISTS ${KEYS_TABLE}_expiry ON ${KEYS_TABLE}(expires_at)`,
]

/** Whether a statement's row count and last rowid are stored with its idempotency key. This applies only to statements that change rows. */
export const keepsCounts = ({ plan, key }: Keyed): boolean => key !== undefined && plan.kind === 'write'

/**
 * Builds the SQL that stores each request's idempotency key, row counts and rowids. The SQL must follow the writes, and fails if a key is in use.
 * @param statements the statements of one request, or of a group of requests
 */
export const storeKeys = (statements: readonly Keyed[]): readonly string[] => {
  const keys = [...new Set(statements.flatMap(({ key }) => key ?? []))]
  if (keys.length === 0) return []
  const reachedMs = Math.min(...keys.map((key) => key.reachedMs))
  const oldest = `SELECT id FROM ${KEYS_TABLE} WHERE expires_at <= ${reachedMs} ORDER BY expires_at, id LIMIT ${REMOVED_PER_KEY * keys.length}`
  const reused = `VALUES ${keys.map(({ id }) => `(x'${id}')`).join()}`
  return [
    ...CREATE_KEYS,
    `DELETE FROM ${KEYS_TABLE} WHERE id IN (SELECT id FROM (${oldest}) UNION ALL ${reused}) AND +expires_at <= ${reachedMs}`,
    `INSERT INTO ${KEYS_TABLE} VALUES ${keys.map((key) => rowOf(key, statements)).join()}`,
  ]
}

/**
 * Builds the SQL for one row of the key table. In the `counts` column, `0:2:17` means that statement 0 changed 2 rows, with last rowid 17.
 * The column is a space-separated list of such items, one for each write that changed rows.
 */
const rowOf = (key: WriteKey, statements: readonly Keyed[]): string => {
  const first = statements.findIndex((one) => one.key === key)
  const positions = (isWanted: (one: Keyed) => boolean): string =>
    statements.flatMap((one, at) => (one.key === key && keepsCounts(one) && isWanted(one) ? at : [])).join()
  const id = `CASE WHEN at IN (${positions(({ plan }) => plan.isInsert)}) THEN id ELSE 0 END`
  const counts = `SELECT group_concat((at - ${first}) || ':' || changes || ':' || ${id}, ' ') FROM ${NOTES} WHERE at IN (${positions(() => true)}) AND changes > 0`
  return `(x'${key.id}', x'${key.request}', ${key.nowMs + LIMITS.idempotencyKeyMs}, (${counts}))`
}

/** Builds the query that looks up an unexpired idempotency key. Column 1 is true if the stored request hash matches. Column 2 has the row counts. */
export const findKey = ({ id, request, reachedMs }: WriteKey): ReadStatement => ({
  sql: `SELECT request = x'${request}', coalesce(counts, '') FROM ${KEYS_TABLE} WHERE id = x'${id}' AND expires_at > ${reachedMs}`,
  params: [],
})

/** Parses the key table's `counts` column (`text`) into one result per statement. `count` is the number of results to return. */
export const storedCounts = (text: string, count: number): readonly WriteResult[] => {
  const stored = new Map(text.split(' ').map((one) => [one.split(':', 1)[0], one.split(':')]))
  return Array.from({ length: count }, (_, at) => {
    const [, changes = '0', id = '0'] = stored.get(String(at)) ?? []
    return { rowsAffected: Number(changes), lastInsertId: normalizeInteger(BigInt(id)) }
  })
}
