import { LruMap } from '@dbcluster/base/portable'
import { readingOwnersApplicationId } from './application-id.js'
import { originalDefinition } from './determinism/original-definition.js'
import { withoutSeries } from './generate-series.js'
import { withNames } from './parameters.js'
import { type PlanLimits, planStatement, type StatementPlan } from './plan.js'
import { refusal } from './refusals.js'
import { withoutLimit } from './write-limit.js'

/** Settings of a planner. */
export interface SqlPlannerInit extends PlanLimits {
  /** Plans that are kept at most; the one not used for longest goes first. @default 1000 */
  readonly maxEntries?: number
  /** Estimated memory of all plans that are kept, in bytes; larger single ones are not kept. @default 16 MiB */
  readonly maxBytes?: number
}

/** Plans statements, and remembers. */
export interface SqlPlanner {
  /** The plan of a text. Refusals are not remembered. @throws DbClusterError as `planStatement` does */
  plan(sql: string): StatementPlan
}

/** A planner with a cache by text, of which the least recently used goes first. */
export const createSqlPlanner = (init: SqlPlannerInit = {}): SqlPlanner => {
  const { maxEntries = 1_000, maxBytes = 16 * 1024 * 1024, ...limits } = init
  const plans = new LruMap<StatementPlan>(maxEntries, { size: { max: maxBytes, of: estimateBytes } })
  return {
    plan: (sql) => {
      const known = plans.get(sql)
      if (known !== undefined) return known
      const plan = readingOwnersApplicationId(withoutSeries(planAsWritten(sql, limits), limits), limits)
      plans.set(sql, plan)
      return plan
    },
  }
}

/**
 * Later steps take the stored form out of a definition. A forged one could turn comments into SQL there, so all checks get the
 * text without it.
 */
const planAsWritten = (sql: string, limits: PlanLimits): StatementPlan => {
  const plan = planStatement(sql, limits)
  // No schema is at hand, so the key is taken for a rowid.
  const explained = plan.explain ? withoutLimit(plan, new Map()) : undefined
  if (explained !== undefined) return withNames(planStatement(explained, limits), plan)
  const written = plan.kind === 'ddl' ? originalDefinition(plan.sql) : plan.sql
  if (written === plan.sql) return plan
  if (originalDefinition(written) === written) return planStatement(written, limits)
  throw refusal(
    'SQL_FORBIDDEN',
    'the definition has marks of the form in which dbcluster stores definitions',
    'remove the comments that begin with "dbcluster", or take the definition from sqlite_schema',
  )
}

const ENTRY_BYTES = 512
const PARAMETER_BYTES = 64

/** Two bytes per character for the key and, at worst, again for the plan's own text. */
const estimateBytes = (plan: StatementPlan, sql: string): number =>
  ENTRY_BYTES + 2 * (sql.length + plan.sql.length) + PARAMETER_BYTES * plan.parameters.uses.length
