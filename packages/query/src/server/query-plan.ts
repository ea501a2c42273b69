import { Deadline } from '@dbcluster/base'
import type { Operation, Principal, RowsResult } from '@dbcluster/protocol'
import type { QueryNode } from './components.js'
import { handle } from './handlers.js'

/** The time limit for getting a query plan for a usage report. */
const PLAN_WITHIN_MS = 2_000
const NAMES =
  "SELECT name FROM sqlite_schema UNION SELECT c.name FROM sqlite_schema AS s, pragma_table_xinfo(s.name) AS c WHERE s.type IN ('table', 'view')"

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
  const args = new Array(node.planner.plan(explain).parameters.count).fill(null)
  const indents = new Map<unknown, string>()
  return (await peek(node, principal, { database, statement: { sql: explain, args } })).map(
    ([id, parent, , detail]) => {
      const indent = indents.get(parent) ?? ''
      indents.set(id, `${indent}  `)
      return `${indent}${detail}`
    },
  )
}

/** The names of the tables, views and columns of a database. It is read as {@link queryPlan} is. */
export const schemaNames = async (
  node: QueryNode,
  principal: Principal,
  database: string,
): Promise<readonly string[]> =>
  (await peek(node, principal, { database, statement: { sql: NAMES } })).map(([name]) => String(name))

const peek = async (
  node: QueryNode,
  principal: Principal,
  query: Pick<Extract<Operation, { op: 'query' }>, 'database' | 'statement'>,
): Promise<RowsResult['rows']> => {
  const operation = { op: 'query', peek: true, ...query } as const
  const request = { requestId: 'query-plan', timeoutMs: PLAN_WITHIN_MS, operation }
  const deadline = new Deadline(PLAN_WITHIN_MS)
  try {
    const { result } = await handle(node, { from: node.network.peerId, hops: 0, principal, request, deadline })
    return (result as RowsResult).rows
  } finally {
    deadline.end()
  }
}
