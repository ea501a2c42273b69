import { toHex } from '../hex.js'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { child, childrenOf } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import type { KnownSchema } from './known-schema.js'
import { shortageSql } from './marker.js'
import { DRAWN_TABLE, POOL_TABLE } from './pool-tables.js'
import type { SchemaRow } from './schema-row.js'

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
  const values = toHex(random).match(new RegExp(`.{${2 * bytes}}`, 'g'))
  return [
    `DELETE FROM ${POOL_TABLE}`,
    `INSERT INTO ${POOL_TABLE} SELECT key,value FROM temp.json_each('${JSON.stringify(values)}')`,
  ]
}

/** By the table that is written. Null for a schema in which no trigger uses the pool, as most are. */
const NEEDS = new WeakMap<readonly SchemaRow[], Map<string, PoolNeed | undefined> | null>()

/** Undefined if a statement reaches no trigger with random values. It follows triggers and the actions of foreign keys, whatever their events are. */
export const poolNeedOf = (plan: StatementPlan, { definitions }: KnownSchema): PoolNeed | undefined => {
  if (definitions === undefined || (plan.kind !== 'write' && plan.verb !== 'DROP TABLE')) return undefined
  let needs = NEEDS.get(definitions)
  if (needs === undefined) {
    needs = definitions.some(({ type, sql }) => type === 'trigger' && usesPool(sql)) ? new Map() : null
    NEEDS.set(definitions, needs)
  }
  const table = needs && asciiLower(plan.target ?? '')
  if (needs === null || table === null) return undefined
  if (!needs.has(table) && definitions.some((one) => asciiLower(one.table) === table))
    needs.set(table, needOf(table, definitions))
  return needs.get(table)
}

const needOf = (written: string, definitions: readonly SchemaRow[]): PoolNeed | undefined => {
  const tables = new Set([written])
  const sizes: number[] = []
  for (const table of tables) {
    for (const definition of definitions) {
      const { type, sql } = definition
      if (type === 'table' && followsChangesOf(table, sql)) tables.add(asciiLower(definition.name))
      if (type !== 'trigger' || asciiLower(definition.table) !== table) continue
      for (const [, digits] of usesPool(sql) ? sql.matchAll(DIGITS) : []) sizes.push(Number(digits) >> 1)
      const tree = tryParse(sql)
      for (const write of childrenOf(tree?.root, 'insert', 'update', 'delete')) tables.add(tree?.nameOf(write) ?? '')
    }
  }
  const bytes = sizes.reduce((most, size) => Math.max(most, size), 1)
  return sizes.length === 0 ? undefined : { calls: sizes.length, bytes: Math.min(bytes, POOL_VALUE_MAX_BYTES) }
}

/** Whether a table has a foreign key with an action to this parent. */
const followsChangesOf = (parent: string, sql: string): boolean => {
  const mayRefer = /references/i.test(sql) && asciiLower(sql).includes(parent.split(/["'`]/, 1)[0] ?? '')
  const tree = mayRefer ? tryParse(sql) : undefined
  const keys = tree?.all('references').filter((key) => tree.nameOf(child(key, 'name')) === parent) ?? []
  return keys.some((key) => child(key, 'action') !== undefined)
}
