import { altersColumn, isRead, type KnownSchema, type StatementPlan, significantTokens } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { knownSchema } from '../lookups/known-schema.js'
import { type Cost, HAS_QUERY, ShapeCosts } from './shape-costs.js'

/** The maximum number of table scans that a request may make without a trial run. */
const PASSES_MAX = 8

/** Matches DDL that can make later statements more expensive than the current schema suggests. */
const ADDS_COST = /^(?:ALTER|DROP|PRAGMA\s+defer)|\b(?:trigger|references)\b/i

/** The facts about a schema's triggers and foreign keys that affect the cost of a write. Table names are in lower case. */
interface Effects {
  readonly withTriggers: ReadonlySet<string>
  /** Tables that a foreign key refers to. */
  readonly parents: ReadonlySet<string>
  /** Tables that have a foreign key. */
  readonly children: ReadonlySet<string>
  /** Whether even a plain INSERT into one of `parents` may scan a child table. Deferred foreign keys and `ON CONFLICT REPLACE` can cause that. */
  readonly insertsSearch: boolean
  /** Two caches of estimated write costs: one for when foreign keys are enforced, and one for when they are not. */
  readonly shapes: Readonly<Record<'withKeys' | 'withoutKeys', ShapeCosts>>
}

/**
 * Whether a write may be slow, and so needs a trial on a private view. Depends only on the SQL and the schema, not on arguments or past timings.
 * @throws DbClusterError `NOT_LEADER`, `TIMEOUT`, or the error from reading the schema
 */
export const needsTrial = async (execution: Execution, statements: readonly CheckedStatement[]): Promise<boolean> => {
  const { foreignKeys, reader } = execution
  if (reader.views === undefined) return false
  // A request that mixes reads and writes needs a trial, so that an oversized read result is detected before any write is applied.
  if (statements.some(({ plan, assert }) => plan.kind === 'read' && !plan.explain && assert !== true)) return true
  const plans = statements.map(({ plan }) => plan)
  const changedAt = plans.findIndex(({ kind, sql }) => kind === 'ddl' && ADDS_COST.test(sql))
  if (changedAt >= 0 && plans.slice(changedAt + 1).some(touchesRows)) return true
  const effects = effectsOf(await knownSchema(execution))
  const costs = plans.map((plan) => plainCost(plan, effects, foreignKeys))
  if (isCheap(costs)) return false
  const unclear = plans.filter((_, at) => costs[at] !== 'lookups')
  if (unclear.some(({ kind, recursive }) => recursive || kind === 'ddl')) return true
  const found = await effects.shapes[foreignKeys ? 'withKeys' : 'withoutKeys'].of(execution, unclear)
  // Require a trial if an `INSERT … SELECT` precedes a possible table scan. Each such insert can double the number of rows to scan.
  const grows = unclear
    .slice(0, -1)
    .some((plan, at) => plan.isInsert && found[at] === 'pass' && HAS_QUERY.test(plan.sql))
  return grows || !isCheap(found)
}

const touchesRows = (plan: StatementPlan): boolean =>
  plan.kind !== 'ddl' || plan.verb === 'DROP TABLE' || altersColumn(plan)

const isCheap = (costs: readonly Cost[]): boolean =>
  !costs.includes('unbounded') && costs.filter((cost) => cost === 'pass').length <= PASSES_MAX

/** An upper bound for the cost of a statement, estimated from its SQL without compiling it. */
const plainCost = (plan: StatementPlan, effects: Effects, foreignKeys: boolean): Cost => {
  const { kind, verb, sql, isInsert, explain } = plan
  if (isRead(plan)) return kind === 'read' && !explain ? 'unbounded' : 'lookups'
  const table = plan.target?.toLowerCase() ?? ''
  const isParent = foreignKeys && effects.parents.has(table)
  if (kind === 'ddl') {
    const runsQuery = verb === 'CREATE TABLE' && /\bselect\b/i.test(sql)
    return runsQuery || (isParent && (verb === 'DROP TABLE' || altersColumn(plan))) ? 'unbounded' : 'lookups'
  }
  if (effects.withTriggers.has(table) || HAS_QUERY.test(sql)) return 'unbounded'
  if (isParent && (!isInsert || effects.insertsSearch || /\b(?:replace|update)\b/i.test(sql))) return 'unbounded'
  // A many-row INSERT can be slow if its table both has a foreign key and is referenced by one. Once a row violates a foreign key,
  // SQLite searches the referencing tables for every later row. Counting `(` in the SQL estimates the number of rows.
  if (isParent && effects.children.has(table) && sql.split('(', PASSES_MAX + 3).length > PASSES_MAX + 2)
    return 'unbounded'
  return isInsert ? 'lookups' : 'pass'
}

const KNOWN_EFFECTS = new WeakMap<KnownSchema, Effects>()

const effectsOf = (schema: KnownSchema): Effects => {
  const known = KNOWN_EFFECTS.get(schema)
  if (known !== undefined) return known
  const { definitions = [] } = schema
  const tables = definitions.filter(({ type }) => type === 'table').map(({ sql }) => sql)
  const effects = {
    withTriggers: new Set(definitions.flatMap(({ type, table }) => (type === 'trigger' ? [table.toLowerCase()] : []))),
    parents: new Set(tables.flatMap(parentsOf)),
    children: new Set(definitions.flatMap(({ name, sql }) => (/references/i.test(sql) ? [name.toLowerCase()] : []))),
    shapes: { withKeys: new ShapeCosts(), withoutKeys: new ShapeCosts() },
    insertsSearch: tables.some((sql) => /\b(?:deferred|replace)\b/i.test(sql)),
  }
  KNOWN_EFFECTS.set(schema, effects)
  return effects
}

const parentsOf = (table: string): readonly string[] => {
  if (!/references/i.test(table)) return []
  const words = significantTokens(table).map(({ start, end }) => table.slice(start, end).toLowerCase())
  return words.filter((_, at) => words[at - 1] === 'references').map(unquoted)
}

const unquoted = (name: string): string => {
  const quote = /^["'`[]/.exec(name)?.[0]
  if (quote === undefined) return name
  return quote === '[' ? name.slice(1, -1) : name.slice(1, -1).replaceAll(quote + quote, quote)
}
