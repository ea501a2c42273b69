import { type Deadline, mapInSlices, pause } from '@dbcluster/base'
import type { DataOperation } from '@dbcluster/protocol'
import type { SqlPlanner, StatementPlan } from '@dbcluster/sql'
import type { DatabaseComponents } from './components.js'

/** Less SQL is planned within a few milliseconds. */
const LONG_FROM_CHARS = 16 * 1024

/**
 * Plans the statements of a long request in slices, so that checking them does not hold the event loop.
 * @returns a planner that has their plans and refusals; undefined for a request that needs none
 * @throws DbClusterError `TIMEOUT`, `CANCELLED`
 */
export const planAhead = (
  { planner, limits }: Pick<DatabaseComponents, 'planner' | 'limits'>,
  operation: DataOperation,
  deadline: Deadline,
): Promise<SqlPlanner> | undefined => {
  const statements =
    'statements' in operation ? operation.statements : 'statement' in operation ? [operation.statement] : []
  if (statements.length > limits.statementsMax) return undefined
  if (statements.reduce((sum, { sql }) => sum + sql.length, 0) < LONG_FROM_CHARS) return undefined
  const outcomes = new Map<string, { readonly plan: StatementPlan } | { readonly error: unknown }>()
  const remember = async ({ sql }: { readonly sql: string }): Promise<void> => {
    await planner.planAhead?.(sql, pause)
    try {
      if (!outcomes.has(sql)) outcomes.set(sql, { plan: planner.plan(sql) })
    } catch (error) {
      outcomes.set(sql, { error })
    }
  }
  // Decoding the request has taken time already.
  const planned = pause().then(() => mapInSlices(statements, remember, deadline))
  return planned.then(() => ({
    plan: (sql) => {
      const outcome = outcomes.get(sql) ?? { plan: planner.plan(sql) }
      if ('error' in outcome) throw outcome.error
      return outcome.plan
    },
  }))
}
