import { memoized } from '@dbcluster/base/portable'
import { toHex } from '@exodus/bytes/hex.js'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import type { KnownSchema } from './known-schema.js'
import { shortageSql } from './marker.js'
import { DRAWN_TABLE, POOL_TABLE } from './pool-tables.js'
import type { SchemaRow } from './schema-row.js'
import { reachedFrom, type WriteGraph, writeGraphOf } from './write-graph.js'

/*
 * A trigger has no arguments, so it takes its random values from a hidden table, the pool. The node fills the pool before each write
 * that can reach such a trigger. `trigger-random.ts` has the trigger's side.
 */

/** WITHOUT ROWID, so that `last_insert_rowid()` keeps its value. A trigger cannot use temporary tables. */
export const CREATE_POOL: readonly string[] = [
  `CREATE TABLE IF NOT EXISTS ${POOL_TABLE}(n INTEGER PRIMARY KEY,hex)WITHOUT ROWID`,
  `CREATE TABLE IF NOT EXISTS ${DRAWN_TABLE}(site,key,n,value,PRIMARY KEY(site,key))WITHOUT ROWID`,
]

/** Ends each entry of the log that has filled the pool. */
export const EMPTY_POOL: readonly string[] = [`DELETE FROM ${POOL_TABLE}`, `DELETE FROM ${DRAWN_TABLE}`]

/** What `shortageIn` names as the numbering when the pool has run out. */
export const POOL_NUMBERING = 999_999
/** The most bytes of one value. */
export const POOL_VALUE_MAX_BYTES = 1_024

/** The digits of the pool's current row. It fails if there is none, or if it has too few. */
export const poolDigits = (bytes: number): string =>
  `iif(length(hex)>=${2 * bytes},hex,${shortageSql(POOL_NUMBERING, '0')})`

const DIGITS = /iif\(length\(hex\)>=(\d+),hex,/g

/** Whether a stored definition takes values from the pool. */
export const usesPool = (sql: string): boolean => sql.includes(`INSERT INTO ${DRAWN_TABLE} `)

/** What the triggers that a statement can reach take from the pool. */
export interface PoolNeed {
  /** Their calls of random functions. */
  readonly calls: number
  /** The size of the largest value. */
  readonly bytes: number
}

/** The statements that replace the content of the pool. They change what `changes()` returns. */
export const fillPool = (random: Uint8Array, { bytes }: PoolNeed): readonly string[] => {
  const values = toHex(random)
    .toUpperCase()
    .match(new RegExp(`.{${2 * bytes}}`, 'g'))
  return [
    `DELETE FROM ${POOL_TABLE}`,
    `INSERT INTO ${POOL_TABLE} SELECT key,value FROM temp.json_each('${JSON.stringify(values)}')`,
  ]
}

/** The use of the pool in one schema. Its keys are tables, in lower case. */
interface PoolUse {
  readonly graph: WriteGraph
  /** What a table's own triggers take. */
  readonly own: ReadonlyMap<string, PoolNeed>
  /** The tables whose writes reach such triggers. */
  readonly reaching: ReadonlySet<string>
  /** What a write takes, once that is known. */
  readonly needs: Map<string, PoolNeed>
}

const NO_NEED: PoolNeed = { calls: 0, bytes: 1 }

/** Undefined if a statement reaches no trigger with random values. It follows triggers and the actions of foreign keys, whatever their events are. */
export const poolNeedOf = (plan: StatementPlan, { definitions }: KnownSchema): PoolNeed | undefined => {
  if (definitions === undefined || (plan.kind !== 'write' && plan.verb !== 'DROP TABLE')) return undefined
  const use = poolUseOf(definitions)
  if (use === null) return undefined
  const [{ graph, own, reaching, needs }, table] = [use, asciiLower(plan.target ?? '')]
  if (reaching.has(table) && !needs.has(table))
    needs.set(table, [...reachedFrom([table], graph.effects)].map((one) => own.get(one) ?? NO_NEED).reduce(together))
  return needs.get(table)
}

/** Null for a schema in which no trigger uses the pool, as most are. */
const poolUseOf = memoized((definitions: readonly SchemaRow[]): PoolUse | null => {
  const own = new Map<string, PoolNeed>()
  for (const { type, table, sql } of definitions) {
    if (type !== 'trigger' || !usesPool(sql)) continue
    const name = asciiLower(table)
    for (const [, digits] of sql.matchAll(DIGITS))
      own.set(name, together(own.get(name) ?? NO_NEED, { calls: 1, bytes: Number(digits) >> 1 }))
  }
  if (own.size === 0) return null
  const graph = writeGraphOf(definitions)
  return { graph, own, reaching: reachedFrom(own.keys(), graph.causes), needs: new Map() }
})

const together = (one: PoolNeed, other: PoolNeed): PoolNeed => ({
  calls: one.calls + other.calls,
  bytes: Math.min(Math.max(one.bytes, other.bytes), POOL_VALUE_MAX_BYTES),
})
