import { DbClusterError, type RowsResult, splitInternalName, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import {
  quoteIdentifier,
  type ReturnedColumns,
  returningAsQuery,
  type StatementPlan,
  significantTokens,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { type RowsOutcome, read } from './read.js'

/** The names and declared types of a statement's columns, or why SQLite cannot compile it. */
export type Description = Columns | { readonly error: DbClusterError }

/** The result columns of a statement. */
export interface Columns extends ReturnedColumns {
  /** Whether an `INSERT … RETURNING` may return a large value that comes from a column default or a generated column. */
  readonly mayBeLarge?: boolean
  /** Whether a write goes to a table. SQLite does not count the rows of a view as changed. @default not known */
  readonly isTable?: boolean
}

/** Runs statements that need only the schema, not the data. @returns the outcome of each statement */
export type SchemaSource = (statements: readonly ReadStatement[]) => Promise<readonly RowsOutcome[]>

/** The query for the CREATE statements of the schema. Pass its rows to {@link onSchemaCopy}. */
export const SCHEMA_TEXTS: ReadStatement = {
  sql: 'SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY rowid',
  params: [],
}

/**
 * Whether the node must look up a statement's result columns before running it.
 * The node needs the columns to rewrite the statement. The rewrite protects result values that rqlite would otherwise alter.
 * PRAGMA and EXPLAIN need no protection: they return only integers and untyped text, which rqlite leaves alone.
 */
export const needsColumns = ({ plan, assert }: CheckedStatement): boolean =>
  plan.returning || (plan.kind === 'read' && !plan.explain && assert !== true)

/** Whether a statement can change what later statements find in the schema. */
export const isDefinition = ({ kind, verb }: StatementPlan): boolean =>
  kind === 'ddl' && /^(?:CREATE|ALTER|DROP|ANALYZE)/.test(verb)

/** Returns a function that runs statements on a schema copy. A reader process builds this empty in-memory database from the DDL in `texts`. */
export const onSchemaCopy =
  ({ database, deadline, reader, limits }: Execution, texts: RowsResult['rows']): SchemaSource =>
  async (statements) => {
    const file = { path: database.path, run: '', tenant: splitInternalName(database.name).app }
    const lease = { file, released: { aborted: false } }
    const run = (some: readonly ReadStatement[], schema: readonly string[]): ReturnType<typeof read> =>
      read({ reader, deadline, limits }, lease, { statements: some, stopsAtFailure: false, schema, isOwn: true })
    const schema = texts.map(([sql]) => String(sql))
    const together = await run(statements, schema)
    if (together !== undefined) return together
    // Send the statements one by one, because the reader cannot run them together.
    const outcomes: RowsOutcome[] = []
    for (const statement of statements) {
      const [outcome] = (await run([statement], schema)) ?? []
      if (outcome === undefined) throw new DbClusterError('INTERNAL', 'the reader of this node cannot copy a schema')
      outcomes.push(outcome)
      // Remember executed DDL, because each call of `run` builds a new copy from `schema`.
      if (statement.describesOnly !== true) schema.push(statement.sql)
    }
    return outcomes
  }

/** Prepares a DDL statement for {@link onSchemaCopy}. Adds `LIMIT 0` to `CREATE TABLE … AS SELECT`, because only the table's columns matter. */
export const asDefinition = ({ sql, verb }: StatementPlan): ReadStatement => {
  const next =
    verb === 'CREATE TABLE'
      ? significantTokens(sql).find(({ type, start, end }) => type === 'lparen' || /^as$/i.test(sql.slice(start, end)))
      : undefined
  if (next?.type !== 'word') return { sql, params: [] }
  return { sql: `${sql.slice(0, next.end)} SELECT * FROM (${sql.slice(next.end)}\n) LIMIT 0`, params: [] }
}

/** Returns a query with the same result columns as the statement. For example, `DELETE FROM t RETURNING id` becomes `SELECT id FROM t`. */
export const describedSql = (plan: StatementPlan): string => (plan.returning ? returningAsQuery(plan) : plan.sql)

/** Finds columns that may get large values: generated columns, and those whose default is long or calls a function such as zeroblob(). */
const LARGE_COLUMNS = `SELECT name FROM (SELECT name, hidden, lower(dflt_value) AS d FROM pragma_table_xinfo(?))
  WHERE hidden > 1 OR length(d) > 1000 OR d GLOB '*randomblob*[0-9][0-9][0-9][0-9]*'
    OR instr(d, 'zeroblob') OR instr(d, 'printf') OR instr(d, 'format') OR instr(d, 'replace')`

/**
 * Compiles statements to find their result columns. DDL is also executed, so that later statements see the changed schema.
 * @returns the columns of each statement, or its compile error. For DDL, the list of columns is empty
 */
export const describe = async (
  source: SchemaSource,
  plans: readonly (StatementPlan & Pick<CheckedStatement, 'onCopy'>)[],
): Promise<readonly Description[]> => {
  const compiled = (sql: string): ReadStatement => ({ sql, params: [], describesOnly: true })
  const outcomes = await source(
    plans.flatMap((plan) => {
      if (plan.onCopy?.length) return plan.onCopy.map((sql) => ({ sql, params: [] }))
      if (isDefinition(plan)) return [asDefinition(plan)]
      const own = compiled(describedSql(plan))
      if (!plan.isInsert) return [own]
      const { target = '' } = plan
      return [own, compiled(`SELECT _rowid_ FROM ${quoteIdentifier(target)}`), { sql: LARGE_COLUMNS, params: [target] }]
    }),
  )
  let next = 0
  return plans.map(({ isInsert, insertsEachRow, onCopy }): Description => {
    const [outcome, key, large] = outcomes.slice(next, next + (isInsert ? 3 : 1)) as [RowsOutcome, ...RowsOutcome[]]
    next += isInsert ? 3 : onCopy?.length || 1
    if ('error' in outcome) return outcome
    const { columns, types = [] } = outcome
    if (key === undefined || large === undefined) return { columns, types }
    const mayBeLarge = 'error' in large || valuesOf(large).rows.some(([name]) => columns.includes(String(name)))
    const rowid = insertsEachRow && !('error' in key) ? key.columns[0] : undefined
    return rowid === undefined ? { columns, types, mayBeLarge } : { columns, types, mayBeLarge, rowid }
  })
}
