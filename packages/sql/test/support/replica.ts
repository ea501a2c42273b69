import { createHash } from 'node:crypto'
import type { SqlArgs } from '@dbcluster/protocol'
import { deterministicStatement } from '../../src/determinism/make-deterministic.js'
import {
  bind,
  CREATE_POOL,
  type DeterminismContext,
  fillPool,
  type KnownSchema,
  knownSchemaOf,
  POOL_NUMBERING,
  planStatement,
  poolNeedOf,
  redefine,
  setClock,
  shortageIn,
  usesPool,
  withOriginalTexts,
} from '../../src/index.js'
import { asSent, type Judge } from './sqlite.js'

/** What a node knows of a database. */
export const schemaOf = (sqlite: Pick<Judge, 'rows'>): KnownSchema =>
  knownSchemaOf(
    (sqlite.rows('SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql NOT NULL') as string[][]).map(
      ([type = '', name = '', table = '', sql = '']) => ({ type, name, table, sql }),
    ),
  )

/** Leaves a database empty. */
export const dropAll = (sqlite: Pick<Judge, 'rows'>): void => {
  const objects = "SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite%'"
  for (const [type, name] of sqlite.rows(objects)) sqlite.rows(`DROP ${type} IF EXISTS "${name}"`)
}

/** Bytes that look random, and are the same for the same seed. */
const seededBytes = (seed: string): ((count: number) => Uint8Array) => {
  let calls = 0
  return (count) => createHash('shake256', { outputLength: count }).update(`${seed} ${calls++}`).digest()
}

/** Runs a statement as a node does: rewritten, and again with more random values while it has too few. */
export const runRewritten = (
  sqlite: Pick<Judge, 'rows'>,
  sql: string,
  { args, ...over }: Partial<DeterminismContext> & { readonly args?: SqlArgs | undefined } = {},
): unknown[][] => {
  const randomNeeds = new Map<number, number>()
  const schema = schemaOf(sqlite)
  for (let poolValues = 4; ; ) {
    const context = { nowMs: 0, randomBytes: seededBytes(sql), schema, randomRows: 4, randomNeeds, ...over }
    const made = deterministicStatement(planStatement(sql), args, context)
    const plan = withOriginalTexts(made.plan, schema.definitions?.map((one) => one.sql) ?? [])
    const { after } = redefine(schema, plan)
    const bound = bind(plan, made.args)
    const need = poolNeedOf(plan, schema)
    const pool = need && [setClock(context.nowMs), ...fillPool(context.randomBytes(poolValues * need.bytes), need)]
    for (const statement of pool ?? ([plan.sql, ...after].some(usesPool) ? CREATE_POOL : [])) sqlite.rows(statement)
    try {
      const rows = sqlite.rows(bound.sql, asSent(bound.params))
      for (const statement of after) sqlite.rows(statement)
      return rows
    } catch (error) {
      const shortage = shortageIn(String(error))
      if (shortage?.numbering === POOL_NUMBERING && poolValues < 100_000) {
        poolValues *= 4
        continue
      }
      if (shortage === undefined || shortage.rows <= (randomNeeds.get(shortage.numbering) ?? 0)) throw error
      randomNeeds.set(shortage.numbering, shortage.rows)
    }
  }
}
