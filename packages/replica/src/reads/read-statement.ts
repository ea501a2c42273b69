import { DbClusterError, type SqlArgs, type SqlArgument, type SqlValue, type Statement } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { firstCallOf, type StatementPlan, typedArguments } from '@dbcluster/sql'

/**
 * Binds a checked read for a connection that has seen no writes.
 * @throws DbClusterError as {@link boundRead} does; `NONDETERMINISTIC_SQL` for functions that report on earlier writes
 */
export const readStatement = (...read: Parameters<typeof boundRead>): ReadStatement => {
  refuseLastCounts(read[0].sql)
  return boundRead(...read)
}

/**
 * A checked read with its arguments, as SQLite takes them: named parameters by name, all others in their order.
 * @throws DbClusterError `INVALID_VALUE` for arguments that do not fit
 */
const boundRead = (
  plan: StatementPlan,
  args: SqlArgs | undefined,
  { types: withTypes = false }: Pick<Statement, 'types'> = {},
): ReadStatement => {
  const { sql, values: typed } = withWholeTexts(plan, typedArguments(plan, args))
  // The reader also accepts whole REALs. Adding them to its public type would break existing applications, hence the cast.
  const values = typed as readonly SqlValue[]
  const written = sql === plan.sql ? undefined : { writtenSql: plan.sql }
  const { names } = plan.parameters
  if (names.size === 0) return { sql, params: values, withTypes, ...written }
  const named = Object.fromEntries([...names].map(([name, number]) => [name, values[number - 1] ?? null]))
  const taken = new Set(names.values())
  const params = values.filter((_, at) => !taken.has(at + 1))
  return { sql, params, named, withTypes, ...written }
}

const hasNul = (value: SqlArgument | undefined): value is string => typeof value === 'string' && value.includes('\0')

/** The reader's SQLite binding truncates a text at U+0000. So a text with that character is bound as bytes, and converted back in SQL. */
const withWholeTexts = (
  plan: StatementPlan,
  values: readonly SqlArgument[],
): { readonly sql: string; readonly values: readonly SqlArgument[] } => {
  if (!values.some(hasNul)) return { sql: plan.sql, values }
  let sql = ''
  let from = 0
  for (const { start, end, parameter } of plan.parameters.uses) {
    if (!hasNul(values[parameter - 1])) continue
    // `||` makes a text without the affinity that CAST would bring along.
    sql += `${plan.sql.slice(from, start)}(${plan.sql.slice(start, end)}||'')`
    from = end
  }
  return {
    sql: sql + plan.sql.slice(from),
    values: values.map((value) => (hasNul(value) ? Buffer.from(value) : value)),
  }
}

const PAST = ['last_insert_rowid', 'changes', 'total_changes']

/** Refuses functions that report on earlier writes. A read runs on another connection than writes, where these functions would return 0. */
export const refuseLastCounts = (sql: string): void => {
  const name = firstCallOf(sql, PAST, { withoutArguments: true })
  if (name === undefined) return
  throw new DbClusterError('NONDETERMINISTIC_SQL', `${name}() knows nothing of earlier requests`, {
    hint: 'the answer to a write has `last_insert_id` and `rows_affected`; or use RETURNING, or send both statements in one transaction',
  })
}
