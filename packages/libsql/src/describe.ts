import { isRead, planStatement, returningAsQuery, type StatementPlan } from '@dbcluster/sql'
import type { Connection } from './connection.js'
import { hasFailed, type Outcome } from './executor.js'
import { writeColumns } from './results.js'

/** Describes a statement without running it. @throws DbClusterError what SQLite has against it */
export const describe = async (
  connection: Connection,
  plan: StatementPlan,
): Promise<Readonly<Record<string, unknown>>> => ({
  params: parametersOf(plan),
  cols: await columnsOf(connection, plan),
  is_explain: plan.explain,
  is_readonly: isRead(plan),
})

/** As in SQLite, a parameter has the name of its first placeholder that is more than `?`. */
const parametersOf = ({ sql, parameters: { count, uses } }: StatementPlan): readonly { name?: string }[] => {
  const parameters = Array.from({ length: count }, (): { name?: string } => ({}))
  for (const { start, end, parameter } of uses.toReversed())
    if (end - start > 1) parameters[parameter - 1] = { name: sql.slice(start, end) }
  return parameters
}

const columnsOf = async (connection: Connection, plan: StatementPlan): Promise<unknown> => {
  if (!isRead(plan)) await compile(connection, plan)
  if (!isRead(plan) && !plan.returning) return []
  const query = plan.returning ? `${returningAsQuery(plan)} LIMIT 0` : plan.sql
  const isQuery = plan.kind === 'read' && !plan.explain
  const outcome = await ask(
    connection,
    isQuery ? `SELECT * FROM (${query}\n) LIMIT 0` : query,
    plan.returning && !query.includes('*'),
  )
  if (outcome === undefined) return []
  if (hasFailed(outcome)) throw outcome.error
  return writeColumns(isQuery ? { ...outcome, columns: withDuplicates(outcome.columns ?? []) } : outcome)
}

/** Compiles a write without running it. A PRAGMA may act while it is compiled. */
const compile = async (connection: Connection, { sql, verb }: StatementPlan): Promise<void> => {
  const outcome = verb === 'PRAGMA' ? undefined : await ask(connection, `EXPLAIN QUERY PLAN ${sql}`, true)
  // Other errors are about reading the statement, and do not hold for running it.
  if (outcome !== undefined && hasFailed(outcome) && outcome.error.code === 'SQL_ERROR') throw outcome.error
}

/**
 * Runs a read with NULL for each parameter.
 * @param isForWrite a transaction that reads before its first write fails if others write meanwhile. So the read runs outside of
 * it, unless it needs what the transaction has defined
 */
const ask = async (connection: Connection, sql: string, isForWrite: boolean): Promise<Outcome | undefined> => {
  const statement = { sql, args: new Array(planStatement(sql).parameters.count).fill(null), isRead: true }
  const [outside] = isForWrite && !connection.autocommit ? await connection.executor.each([statement]) : []
  return outside === undefined || hasFailed(outside) ? connection.ask(statement) : outside
}

/** A subquery renames its second column `id` to `id:1`. The statement itself does not. */
const withDuplicates = (columns: readonly string[]): readonly string[] => {
  const names = new Set(columns.map((name) => name.toLowerCase()))
  return columns.map((name) => {
    const first = name.replace(/:\d+$/, '')
    return names.has(first.toLowerCase()) ? first : name
  })
}
