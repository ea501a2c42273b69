import { type RowsResult, toDbClusterError } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { assertionSql, type RqliteResult } from '@dbcluster/rqlite'
import { bind, isRead, type StatementPlan, wrapForExactValues } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { boundRead } from '../reads/read-statement.js'
import { exactReturning, returnsStar } from './returning.js'
import type { PlannedStatement } from './write-units.js'

/** Questions about the schema, which the leader answers before anything is written. */
export interface Lookups {
  read(statement: ReadStatement): Promise<RowsResult>
  /** The columns that `*` stands for. Only writes need it. */
  columnsOf?(table: string): Promise<readonly string[]>
}

/** Whether a statement gives rows to its caller. */
export const needsExactRows = ({ plan, assert }: CheckedStatement): boolean =>
  assert !== true && (plan.returning || isRead(plan))

/**
 * Rewrites statements so that rqlite returns their rows as SQLite holds them: the rows of RETURNING, and of reads among writes. That
 * needs their columns. If the same transaction creates or alters the table, the columns are unknown, and rqlite may convert values.
 * @param earlier statements of the same transaction that come before these
 */
export const withExactRows = async (
  statements: readonly CheckedStatement[],
  lookups: Lookups,
  earlier: readonly CheckedStatement[] = [],
): Promise<readonly PlannedStatement[]> => {
  const all = [...earlier, ...statements]
  // The file still has the old columns of such a table, and their names would give other values.
  const isRedefined = ({ target }: StatementPlan, at: number): boolean =>
    all.slice(0, earlier.length + at).some(({ plan }) => redefines(plan, target))
  const hasDefinitions = all.some(({ plan }) => plan.kind === 'ddl')
  const answers = await Promise.allSettled(
    statements.map(async (one, at) =>
      hasDefinitions && returnsStar(one.plan) && isRedefined(one.plan, at) ? [] : columnsOf(one, lookups),
    ),
  )
  // SQLite refuses a lookup of what the same transaction has yet to create.
  const failed = answers.find(
    (answer) => answer.status === 'rejected' && toDbClusterError(answer.reason).status !== 400,
  )
  if (failed?.status === 'rejected') throw failed.reason
  return statements.map((statement, index) => {
    const answer = answers[index]
    return plannedExactly(statement, answer?.status === 'fulfilled' ? answer.value : [])
  })
}

const redefines = ({ verb, target }: StatementPlan, table: string | undefined): boolean =>
  (verb === 'ALTER TABLE' || verb === 'DROP TABLE') && target?.toLowerCase() === table?.toLowerCase()

/** Binds statements without a rewrite. Their rows come as rqlite gives them. */
export const plainly = (statements: readonly CheckedStatement[]): readonly PlannedStatement[] => statements.map(plain)

const plain = (statement: CheckedStatement): PlannedStatement => {
  const bound = bind(statement.plan, statement.args)
  // The spread stands last: V8 takes microseconds for each property behind one.
  return { bound: statement.assert === true ? { ...bound, sql: assertionSql(bound.sql) } : bound, ...statement }
}

/** The columns of a read, or of the table of `RETURNING *`. Other statements need none. */
const columnsOf = async ({ plan, args, assert }: CheckedStatement, lookups: Lookups): Promise<readonly string[]> => {
  if (returnsStar(plan)) return (await lookups.columnsOf?.(plan.target ?? '')) ?? []
  if (assert === true || plan.kind !== 'read' || plan.explain) return []
  return (await lookups.read({ ...boundRead(plan, args), sql: `SELECT * FROM (${plan.sql}\n) LIMIT 0` })).columns
}

const plannedExactly = (statement: CheckedStatement, columns: readonly string[]): PlannedStatement => {
  const { plan, args } = statement
  if (!needsExactRows(statement)) return plain(statement)
  if (plan.returning) {
    const exact = columns.length === 0 && returnsStar(plan) ? undefined : exactReturning(plan, columns)
    return exact === undefined ? plain(statement) : { bound: bind(exact.plan, args), rows: exact.decode, ...statement }
  }
  const exact = wrapForExactValues(plan, columns.length)
  if (exact === undefined) return plain(statement)
  const rows = (own: RqliteResult, wrapped: RqliteResult | undefined): RowsResult => ({
    columns: own.columns,
    // A declared type says nothing of the values: a column can hold any, and a compound has the types of its first SELECT.
    rows: (wrapped?.rows ?? []).map((row) => exact.decodeRow(row)),
  })
  return { exactly: bind(exact.plan, args), rows, ...plain(statement) }
}
