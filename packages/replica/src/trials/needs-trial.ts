import { LIMITS } from '@dbcluster/protocol'
import { altersColumn, hasPhrase, isRead, type StatementPlan } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import type { Effects, Generating } from '../lookups/effects.js'
import type { LeaderSchema } from '../lookups/known-schema.js'
import { type Cost, costsOf, HAS_QUERY } from './shape-costs.js'

/** The maximum number of table scans that a request may make without a trial run. */
const PASSES_MAX = 8

/** Matches DDL that can make later statements more expensive than the current schema suggests. */
const ADDS_COST = /^(?:ALTER|DROP|PRAGMA\s+defer)|\b(?:trigger|references)\b/i

/**
 * Whether a write may be slow, and so needs a trial on a private view. Depends only on the SQL and the schema, not on arguments or past timings.
 * @param guards the statements that take one row by its key, and fail if it is large
 * @throws DbClusterError `NOT_LEADER`, `TIMEOUT`
 */
export const needsTrial = async (
  execution: Execution,
  schema: LeaderSchema,
  given: readonly CheckedStatement[],
  guards: readonly boolean[] = [],
): Promise<boolean> => {
  const { foreignKeys } = execution
  const statements = given.filter((_, at) => guards[at] !== true)
  // A request that mixes reads and writes needs a trial, so that an oversized read result is detected before any write is applied.
  if (statements.some(({ plan, assert }) => plan.kind === 'read' && !plan.explain && assert !== true)) return true
  const plans = statements.map(({ plan }) => plan)
  if (plans.some((plan) => mayExpand(plan, schema.effects))) return true
  const changedAt = plans.findIndex(({ kind, sql }) => kind === 'ddl' && ADDS_COST.test(sql))
  if (changedAt >= 0 && plans.slice(changedAt + 1).some(touchesRows)) return true
  const costs = plans.map((plan) => plainCost(plan, schema.effects, foreignKeys))
  if (isCheap(costs)) return false
  const unclear = plans.filter((_, at) => costs[at] !== 'lookups')
  if (unclear.some(({ kind, recursive }) => recursive || kind === 'ddl')) return true
  const found = await costsOf(execution, schema, unclear)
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
    // SQLite compiles a generated column again wherever another one uses it, so a chain of them can double its work with each.
    const generates = (verb === 'CREATE TABLE' || verb === 'ALTER TABLE') && hasPhrase(sql, 'AS (')
    return runsQuery || generates || (isParent && (verb === 'DROP TABLE' || altersColumn(plan)))
      ? 'unbounded'
      : 'lookups'
  }
  if (effects.withTriggers.has(table) || HAS_QUERY.test(sql)) return 'unbounded'
  if (isParent && (!isInsert || effects.insertsSearch || /\b(?:replace|update)\b/i.test(sql))) return 'unbounded'
  // A many-row INSERT can be slow if its table both has a foreign key and is referenced by one. Once a row violates a foreign key,
  // SQLite searches the referencing tables for every later row. Counting `(` in the SQL estimates the number of rows.
  if (isParent && effects.children.has(table) && sql.split('(', PASSES_MAX + 3).length > PASSES_MAX + 2)
    return 'unbounded'
  return isInsert ? 'lookups' : 'pass'
}

/** Whether generated columns may make a statement a huge program, also through indexes or `RETURNING *`. A use takes two characters or more. */
const mayExpand = (
  { kind, verb, sql, target = '', isInsert, returning }: StatementPlan,
  { generating }: Effects,
): boolean => {
  if (generating.size === 0) return false
  const exceeds = (table: Generating | undefined, ownChars: number): boolean =>
    table !== undefined && (table.expansion * (table.chars + ownChars)) / 2 > LIMITS.generatedTokens
  if (kind === 'ddl')
    return (
      /^(?:CREATE.*INDEX|REINDEX|ALTER)/.test(verb) && [...generating.values()].some((one) => exceeds(one, sql.length))
    )
  const table = generating.get(target.toLowerCase())
  // The values of an INSERT cannot use the columns of its table.
  const onlyValues = table !== undefined && isInsert && !returning && !/\bconflict\b/i.test(sql)
  return exceeds(table, onlyValues ? 0 : sql.length)
}
