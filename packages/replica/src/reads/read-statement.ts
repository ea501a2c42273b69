import { DbClusterError, type SqlArgs, type SqlArgument, type SqlValue, type Statement } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { firstCallOf, realArgumentsOf, type StatementPlan, typedArguments } from '@dbcluster/sql'

/**
 * Binds the arguments of a read. Refuses functions such as changes(): they would return 0, because reads and writes use different connections.
 * @throws DbClusterError as {@link boundRead} does; `NONDETERMINISTIC_SQL` for functions that report on earlier writes
 */
export const readStatement = (...read: Parameters<typeof boundRead>): ReadStatement => {
  refuseLastCounts(read[0].sql)
  return boundRead(...read)
}

/**
 * Arranges the arguments of a read for SQLite: named parameters by name, all others by position.
 * @throws DbClusterError `INVALID_VALUE` if the arguments do not fit the statement
 */
export const boundRead = (
  plan: StatementPlan,
  args: SqlArgs | undefined,
  { types: withTypes = false }: Pick<Statement, 'types'> = {},
): ReadStatement => {
  const { sql, values: typed } = withWholeTexts(plan, typedArguments(plan, args))
  const realArguments = realArgumentsOf(sql, typed)
  // `typed` may contain a `WholeReal` (a whole number to bind as REAL). The cast is safe, because the reader accepts such values.
  // Adding `WholeReal` to the public type `SqlValue` instead would break applications.
  const values = typed as readonly SqlValue[]
  const written = sql === plan.sql ? undefined : { writtenSql: plan.sql }
  const { names } = plan.parameters
  if (names.size === 0) return { sql, params: values, withTypes, realArguments, ...written }
  const named = Object.fromEntries([...names].map(([name, number]) => [name, values[number - 1] ?? null]))
  const taken = new Set(names.values())
  const params = values.filter((_, at) => !taken.has(at + 1))
  return { sql, params, named, withTypes, realArguments, ...written }
}

const hasNul = (value: SqlArgument | undefined): value is string => typeof value === 'string' && value.includes('\0')

/** Keeps the SQLite driver from truncating text arguments at U+0000. Binds each affected text as bytes, and makes the SQL convert it back. */
const withWholeTexts = (
  plan: StatementPlan,
  values: readonly SqlArgument[],
): { readonly sql: string; readonly values: readonly SqlArgument[] } => {
  if (!values.some(hasNul)) return { sql: plan.sql, values }
  let sql = ''
  let from = 0
  for (const { start, end, parameter } of plan.parameters.uses) {
    if (!hasNul(values[parameter - 1])) continue
    // Convert the bytes to text by appending ''. CAST is avoided because it adds TEXT affinity, which can change the result of comparisons.
    sql += `${plan.sql.slice(from, start)}(${plan.sql.slice(start, end)}||'')`
    from = end
  }
  return {
    sql: sql + plan.sql.slice(from),
    values: values.map((value) => (hasNul(value) ? Buffer.from(value) : value)),
  }
}

const PAST = ['last_insert_rowid', 'changes', 'total_changes']

/** Refuses functions that report on earlier writes, such as changes(). They would return 0, because reads and writes use different connections. */
export const refuseLastCounts = (sql: string): void => {
  const name = firstCallOf(sql, PAST, { withoutArguments: true })
  if (name === undefined) return
  throw new DbClusterError('NONDETERMINISTIC_SQL', `${name}() knows nothing of earlier requests`, {
    hint: 'the answer to a write has `last_insert_id` and `rows_affected`; or use RETURNING, or send both statements in one transaction',
  })
}
