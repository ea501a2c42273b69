import { DbClusterError, type RowsResult, type SqlValue } from '@dbcluster/protocol'
import { assertionSql, type RqliteResult } from '@dbcluster/rqlite'
import {
  bindTyped,
  decodeExactRows,
  exactReturning,
  type KnownSchema,
  type ReturnedColumns,
  withoutReturning,
  wrapForExactValues,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { type Columns, type Description, needsColumns } from '../reads/describe.js'
import type { StatementOutcome } from '../results.js'
import type { PlannedStatement } from './write-units.js'

/** In place of a statement that it refuses, the node sends rqlited the query `REFUSED`, which always fails with this text. */
const REFUSED_MARKER = 'dbcluster refused this statement'
const REFUSED = { sql: `SELECT json_extract('{}','${REFUSED_MARKER}')` }

/** A statement in a group fails if its row has more bytes than this. So a response to a whole group has a bound. */
export const GUARD = { bytes: 64 * 1024, columns: 100 } as const

/** Matches the error that SQLite reports if {@link withExactRows} assumed the wrong number of columns. */
const OTHER_COLUMNS = /^table _dbc\d* has \d+ values for/

/**
 * Rewrites reads and RETURNING clauses so that rqlite returns their values exactly as SQLite stores them.
 * @param descriptions each statement's result columns, or undefined if its rows are not needed
 * @param guards the statements that must fail if a row exceeds {@link GUARD}
 */
export const withExactRows = (
  statements: readonly CheckedStatement[],
  descriptions: readonly (Description | undefined)[],
  guards: readonly boolean[] = [],
): readonly PlannedStatement[] =>
  statements.map((statement, at) => {
    const description = descriptions[at]
    if (statement.refusal !== undefined) return refused(statement, statement.refusal)
    if (description === undefined || !needsColumns(statement)) return plain(statement)
    if ('error' in description) return refused(statement, description.error)
    return (statement.plan.returning ? exactWrite : exactRead)(
      statement,
      description,
      guards[at] ? GUARD.bytes : undefined,
    )
  })

// The object literals below put `...statement` last, because V8 is slow to add properties after a spread (microseconds for each).

/**
 * Binds the arguments of a statement whose rows are not needed. Any RETURNING clause becomes `RETURNING 1`, since rqlite cannot encode some values.
 * Removing the clause would be wrong: SQLite might then visit the rows in another order, or assign other rowids.
 */
const plain = (statement: CheckedStatement): PlannedStatement => {
  const { plan, args, assert } = statement
  if (plan.returning) {
    const shortened = withoutReturning(plan)
    const { sql, params } = bindTyped(shortened.plan, args)
    return { bound: { sql: `${sql}RETURNING 1`, params: params.slice(0, shortened.count) }, ...statement }
  }
  const bound = bindTyped(plan, args)
  if (assert === true) return { bound: { ...bound, sql: assertionSql(bound.sql) }, ...statement }
  return { bound, ...statement }
}

const refused = (statement: CheckedStatement, error: DbClusterError): PlannedStatement => ({
  bound: REFUSED,
  explain: (cause) => (cause.message.includes(REFUSED_MARKER) ? error : cause),
  ...statement,
})

const exactRead = (statement: CheckedStatement, described: ReturnedColumns, rowMaxBytes?: number): PlannedStatement => {
  const { length } = described.columns
  const exact = wrapForExactValues(statement.plan, length, rowMaxBytes)
  if (exact === undefined) throw new DbClusterError('INTERNAL', `a read with ${length} columns has no exact form`)
  const rows = (result: RqliteResult): RowsResult => rowsOf(statement, described, result.rows)
  return { bound: bindTyped(exact, statement.args), rows, explain, ...statement }
}

const exactWrite = (statement: CheckedStatement, described: Columns, rowMaxBytes?: number): PlannedStatement => {
  const { plan, rowidAt } = exactReturning(statement.plan, described, rowMaxBytes)
  const hasExtra = rowidAt === described.columns.length
  const rows = (result: RqliteResult): RowsResult =>
    rowsOf(statement, described, hasExtra ? result.rows.map((row) => row.slice(0, -1)) : result.rows)
  // If each returned row is a changed row, and shows any new rowid, the rows give the counts. This saves an extra query.
  const showsCounts = plan.isInsert ? rowidAt !== undefined && statement.setsRowid === true : described.isTable === true
  const hasCounts = showsCounts && statement.changed === undefined
  const counts = (result: RqliteResult): Pick<RqliteResult, 'rowsAffected' | 'lastInsertId'> => {
    if (!plan.isInsert) return { rowsAffected: result.rows.length, lastInsertId: 0 }
    const [id] = decodeExactRows([[result.rows.at(-1)?.[rowidAt ?? 0] ?? '0']], 1).rows[0] as [number | bigint]
    return { rowsAffected: result.rows.length, lastInsertId: id }
  }
  return { bound: bindTyped(plan, statement.args), rows, counts: hasCounts ? counts : undefined, explain, ...statement }
}

const rowsOf = (
  statement: CheckedStatement,
  { columns, types }: ReturnedColumns,
  encoded: readonly (readonly SqlValue[])[],
): RowsResult => {
  const { rows, reals } = decodeExactRows(encoded, columns.length)
  return statement.types === true ? { columns, types, reals, rows } : { columns, rows }
}

const explain = (error: DbClusterError): DbClusterError => (OTHER_COLUMNS.test(error.message) ? otherColumns() : error)

const otherColumns = (): DbClusterError =>
  new DbClusterError('SQLITE_SCHEMA', 'the columns of the statement are not those that the node expected', {
    hint: 'an earlier definition in the batch has failed, or another request has changed the table. Nothing of this statement was applied: send it again',
  })

/** Whether the node knows, before it sends this statement to rqlited, that the statement will fail. */
export const isKnownToFail = ({ willFail, refusal }: CheckedStatement): boolean =>
  willFail === true || refusal !== undefined

/** Matches `*`, except in `count(*)`. */
export const STAR = /(?<!\()\*/

/**
 * After DDL has failed in a batch, replaces later results with errors if their columns may be wrong.
 * The node predicted those columns on an empty copy of the schema, where the same DDL succeeded.
 */
export const afterFailedDefinition = async (
  outcomes: readonly StatementOutcome[],
  {
    statements,
    descriptions,
  }: { readonly statements: readonly CheckedStatement[]; readonly descriptions: readonly (Description | undefined)[] },
  schema: () => Promise<KnownSchema>,
): Promise<readonly StatementOutcome[]> => {
  const hasFailed = (entry: object | undefined): boolean => entry !== undefined && 'error' in entry
  const isSurprise = (one: CheckedStatement, at: number): boolean =>
    /TABLE|VIEW/.test(one.plan.verb) && !isKnownToFail(one) && hasFailed(outcomes[at]) && !hasFailed(descriptions[at])
  const failedAt = statements.findIndex(isSurprise)
  if (failedAt < 0 || !statements.slice(failedAt).some(needsColumns)) return outcomes
  const names = await schema().then(
    (known) => doubtfulNames(statements.slice(failedAt), known),
    () => [''],
  )
  return outcomes.map((outcome, at) => {
    const statement = statements[at]
    if (at <= failedAt || statement === undefined || !needsColumns(statement)) return outcome
    const { returning, sql } = statement.plan
    const isStarRead = !returning && STAR.test(sql) && names.some((name) => sql.toLowerCase().includes(name))
    return isStarRead || hasFailed(descriptions[at]) ? { error: otherColumns() } : outcome
  })
}

/** Returns the names of the objects whose columns are uncertain after failed DDL: all views, and the tables that `statements` define or change. */
const doubtfulNames = (
  statements: readonly CheckedStatement[],
  { definitions = [] }: KnownSchema,
): readonly string[] => {
  const plans = statements.map(({ plan }) => plan).filter(({ verb }) => /TABLE|VIEW/.test(verb))
  // Return '' as a wildcard, because a rename may affect any table. The caller tests `sql.includes(name)`, which is always true for ''.
  if (plans.some(({ verb, sql }) => verb === 'ALTER TABLE' && /rename/i.test(sql))) return ['']
  const views = definitions.filter(({ type }) => type === 'view').map(({ name }) => name)
  // Cut each name at its first quote. The caller searches SQL text for the name, and there `a"b` may be escaped as `a""b`.
  return [...views, ...plans.map(({ target = '' }) => target)].map(
    (name) => name.toLowerCase().split(/["'`]/, 1)[0] ?? '',
  )
}
