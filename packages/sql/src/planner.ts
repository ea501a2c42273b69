import { LruMap } from '@dbcluster/base/portable'
import { readingOwnersApplicationId } from './application-id.js'
import { originalDefinition } from './determinism/original-definition.js'
import { withoutSeries } from './generate-series.js'
import { withNames } from './parameters.js'
import { type PlanLimits, planning, planStatement, type StatementPlan } from './plan.js'
import { refusal } from './refusals.js'
import { withPauses } from './syntax/steps.js'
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
  /** The plan of a text. @throws DbClusterError as `planStatement` does */
  plan(sql: string): StatementPlan
  /**
   * Plans a long text in steps, so that the next call of `plan` need not hold the event loop.
   * @returns undefined for a text that needs none. It never rejects
   */
  planAhead?(sql: string, pause: () => Promise<void>): Promise<void> | undefined
}

/** Less SQL is planned within 50 ms. */
export const LONG_SQL_CHARS = 32 * 1024

/** A planner with a cache by text, of which the least recently used goes first. */
export const createSqlPlanner = (init: SqlPlannerInit = {}): SqlPlanner => {
  const { maxEntries = 1_000, maxBytes = 16 * 1024 * 1024, ...limits } = init
  const plans = new LruMap<StatementPlan>(maxEntries, { size: { max: maxBytes, of: estimateBytes } })
  /** The last long text that {@link SqlPlanner.planAhead} has refused. */
  let refused: { readonly sql: string; readonly error: unknown } | undefined
  const keep = (sql: string, given: StatementPlan): StatementPlan => {
    const plan = readingOwnersApplicationId(withoutSeries(asWritten(given, limits), limits), limits)
    plans.set(sql, plan)
    return plan
  }
  return {
    plan: (sql) => {
      if (sql === refused?.sql) throw refused.error
      return plans.get(sql) ?? keep(sql, planStatement(sql, limits))
    },
    planAhead: (sql, pause) => {
      if (sql.length < LONG_SQL_CHARS || plans.peek(sql) !== undefined) return undefined
      return withPauses(planning(sql, limits), pause)
        .then((plan) => void keep(sql, plan))
        .catch((error: unknown) => {
          refused = { sql, error }
        })
    },
  }
}

/**
 * Later steps take the stored form out of a definition. A forged one could turn comments into SQL there, so all checks get the
 * text without it.
 */
const asWritten = (plan: StatementPlan, limits: PlanLimits): StatementPlan => {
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
