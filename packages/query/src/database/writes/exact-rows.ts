import { type RowsResult, toDbClusterError } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { assertionSql, type RqliteResult } from '@dbcluster/rqlite'
import { bind, isRead, type StatementPlan, wrapForExactValues } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { boundRead } from '../reads/read-statement.js'
import { exactReturning, returnsStar } from './returning.js'
import type { PlannedStatement } from './write-units.js'

/** Looks into the schema, at the leader, before anything is written. */
export type Look = (statement: ReadStatement) => Promise<RowsResult>

const COLUMNS_OF = 'SELECT name FROM pragma_table_xinfo(?) WHERE hidden <> 1 ORDER BY cid'

/**
 * Statements as they are sent, such that their rows come as SQLite holds them: rows of RETURNING and reads among writes.
 * How many columns a read has, and which ones `RETURNING *` gives, is looked up before; what cannot be told yet, because
 * the same transaction creates or alters the table, comes as rqlite gives it.
 * @param earlier statements of the same transaction that come before these
 */
export const withExactRows = async (
  given: readonly CheckedStatement[],
  look: Look,
  earlier: readonly CheckedStatement[] = [],
): Promise<readonly PlannedStatement[]> => {
  const all = [...earlier, ...given]
  // The file still has the old columns of such a table, and their names would give other values.
  const isRedefined = ({ target }: StatementPlan, at: number): boolean =>
    all.slice(0, earlier.length + at).some(({ plan }) => redefines(plan, target))
  const hasDefinitions = all.some(({ plan }) => plan.kind === 'ddl')
  const questions = given.map((one, at) =>
    hasDefinitions && returnsStar(one.plan) && isRedefined(one.plan, at) ? undefined : questionFor(one),
  )
  // What cannot be read yet is made by the same transaction.
  const answers = await Promise.allSettled(questions.map(async (question) => question && look(question)))
  const failed = answers.find(
    (answer) => answer.status === 'rejected' && toDbClusterError(answer.reason).status !== 400,
  )
  if (failed?.status === 'rejected') throw failed.reason
  return given.map((statement, index) => {
    const answer = answers[index]
    return plannedExactly(statement, answer?.status === 'fulfilled' ? answer.value : undefined)
  })
}

const redefines = ({ verb, target }: StatementPlan, table: string | undefined): boolean =>
  (verb === 'ALTER TABLE' || verb === 'DROP TABLE') && target?.toLowerCase() === table?.toLowerCase()

/** Statements whose rows come as rqlite gives them. */
export const plainly = (given: readonly CheckedStatement[]): readonly PlannedStatement[] => given.map(plain)

const plain = (statement: CheckedStatement): PlannedStatement => {
  const bound = bind(statement.plan, statement.args)
  // The spread stands last: V8 takes microseconds for each property behind one.
  return { bound: statement.assert === true ? { ...bound, sql: assertionSql(bound.sql) } : bound, ...statement }
}

const questionFor = ({ plan, args, assert }: CheckedStatement): ReadStatement | undefined => {
  if (returnsStar(plan)) return { sql: COLUMNS_OF, params: [plan.target ?? ''] }
  if (assert === true || plan.kind !== 'read' || plan.explain) return undefined
  return { ...boundRead(plan, args), sql: `SELECT * FROM (${plan.sql}\n) LIMIT 0` }
}

const plannedExactly = (statement: CheckedStatement, answer: RowsResult | undefined): PlannedStatement => {
  const { plan, args, assert } = statement
  const planned = plain(statement)
  if (assert === true || (!plan.returning && !isRead(plan))) return planned
  if (plan.returning) {
    const columns = (answer?.rows ?? []).map(([name]) => String(name))
    const known = !returnsStar(plan) || columns.length > 0
    const exact = known ? exactReturning(plan, columns) : undefined
    if (exact === undefined) return planned
    return { ...planned, bound: bind(exact.plan, args), rows: exact.decode }
  }
  const exact = wrapForExactValues(plan, answer?.columns.length ?? 0)
  if (exact === undefined) return planned
  const rows = (own: RqliteResult, wrapped: RqliteResult | undefined): RowsResult => ({
    columns: own.columns,
    // A declared type says nothing of the values: a column can hold any, and a compound has the types of its first SELECT.
    rows: (wrapped?.rows ?? []).map((row) => exact.decodeRow(row)),
  })
  return { ...planned, exactly: bind(exact.plan, args), rows }
}
