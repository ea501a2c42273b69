import { Deadline } from '@dbcluster/base'
import type { Principal, RowsResult } from '@dbcluster/protocol'
import type { QueryNode } from './components.js'
import { handle } from './handlers.js'

/** The time limit for getting a query plan for a usage report. */
const PLAN_WITHIN_MS = 2_000

/**
 * The steps of SQLite's plan for a statement, with NULL for each parameter. A child step is indented by two spaces.
 * The query is a peek, and does not count for the principal's rate limit.
 * @throws DbClusterError as a query does
 */
export const queryPlan = async (
  node: QueryNode,
  principal: Principal,
  { database, sql }: { readonly database: string; readonly sql: string },
): Promise<readonly string[]> => {
  const explain = `EXPLAIN QUERY PLAN ${sql}`
  const statement = { sql: explain, args: new Array(node.planner.plan(explain).parameters.count).fill(null) }
  const operation = { op: 'query', database, statement, peek: true } as const
  const request = { requestId: 'query-plan', timeoutMs: PLAN_WITHIN_MS, operation }
  const deadline = new Deadline(PLAN_WITHIN_MS)
  try {
    const { result } = await handle(node, { from: node.network.peerId, hops: 0, principal, request, deadline })
    const indents = new Map<unknown, string>()
    return (result as RowsResult).rows.map(([id, parent, , detail]) => {
      const indent = indents.get(parent) ?? ''
      indents.set(id, `${indent}  `)
      return `${indent}${detail}`
    })
  } finally {
    deadline.end()
  }
}
