import { type Consistency, DbClusterError, type RowsResult, toDbClusterError, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { assertionSql, isReplicaFault } from '@dbcluster/rqlite'
import type { CheckedStatement } from '../check-statements.js'
import { callOptions, type Execution } from '../execution.js'
import { readFailure, withoutIndex } from '../failures.js'
import { READ_VERSION } from '../writes/data-version.js'
import { withExactRows } from '../writes/exact-rows.js'
import type { StatementOutcome } from '../writes/write-units.js'
import { asWritten } from './as-written.js'
import { type RowsOutcome, readFileTogether, readForNode } from './read.js'
import { readStatement } from './read-statement.js'

/** How statements are read. */
export interface ReadOptions {
  readonly level: Consistency
  /** Whether the statements after a failed one are left out. */
  readonly stopsAtFailure: boolean
}

/** What reads gave. */
export interface ReadTogether {
  /** Of the data that they saw. */
  readonly version: number
  readonly outcomes: readonly StatementOutcome[]
}

const VERSION: ReadStatement = { sql: READ_VERSION, params: [] }

/**
 * Runs statements that only read. They see the database at one moment, and share the limits of one result. They never enter the
 * Raft log: nobody could end them there, and each replica would run them again at each start.
 * @throws DbClusterError `RESULT_TOO_LARGE`; `NOT_LEADER`, `DATABASE_UNAVAILABLE` where another try may help
 */
export const readTogether = async (
  execution: Execution,
  given: readonly CheckedStatement[],
  { level, stopsAtFailure }: ReadOptions,
): Promise<ReadTogether> => {
  const checked = given.map(checkRead)
  const statements = checked.flatMap((one) => ('error' in one ? [] : [one]))
  const accepted = given.filter((_, at) => !('error' in (checked[at] ?? {})))
  const own = execution.viaFollower
    ? undefined
    : await readFileTogether(execution, { statements: [VERSION, ...statements], stopsAtFailure }, level)
  const [version, ...read] = own ?? (await readThroughRqlited(execution, accepted))
  const left = read.reverse()
  const outcomes: StatementOutcome[] = []
  for (const [at, statement] of given.entries()) {
    const refusal = checked[at]
    const outcome = refusal !== undefined && 'error' in refusal ? refusal : left.pop()
    if (outcome === undefined) break
    outcomes.push('error' in outcome ? outcome : { result: resultOf(statement, valuesOf(outcome)) })
    if (stopsAtFailure && 'error' in outcome) break
  }
  return { version: versionOf(version), outcomes }
}

const checkRead = (given: CheckedStatement): ReadStatement | { readonly error: DbClusterError } => {
  try {
    const statement = readStatement(given.plan, given.args, given)
    return given.assert === true ? { ...statement, sql: assertionSql(statement.sql) } : statement
  } catch (error) {
    return { error: toDbClusterError(error) }
  }
}

const resultOf = ({ plan, assert }: CheckedStatement, rows: RowsResult) => ({
  rowsAffected: 0,
  lastInsertId: 0,
  ...(assert !== true && valuesOf(asWritten(plan, rows))),
})

const versionOf = (outcome: RowsOutcome | undefined): number => {
  if (outcome === undefined) throw new DbClusterError('INTERNAL', 'the version of the data is missing')
  if ('error' in outcome) throw outcome.error
  return Number(valuesOf(outcome).rows[0]?.[0])
}

/**
 * Asks the leader's rqlited, where the file here cannot answer: the leader's node is gone, or the file is damaged. rqlited runs each
 * statement by itself, so the version of the data is read before and after them.
 * @returns the version, and the outcome of each
 */
const readThroughRqlited = async (
  execution: Execution,
  given: readonly CheckedStatement[],
): Promise<readonly RowsOutcome[]> => {
  const planned = await withExactRows(given, (statement) => readForNode(execution, statement))
  const sent = [VERSION, ...planned.flatMap(({ bound, exactly }) => [bound, exactly ?? { sql: 'SELECT 0' }]), VERSION]
  const { results } = await execution.client
    .query(sent, { level: 'weak', ...callOptions(execution) })
    .catch((error: unknown) => {
      throw readFailure(error, execution.deadline)
    })
  const fault = results.find(({ error }) => error !== undefined && isReplicaFault(error.code))?.error
  if (fault !== undefined) throw unavailable(`the replica could not read its file: ${fault.message}`)
  const [first, last] = [results[0], results.at(-1)]
  if (first === undefined || (given.length > 1 && first.rows[0]?.[0] !== last?.rows[0]?.[0])) {
    throw unavailable('the data changed between two statements')
  }
  const outcomes = planned.map(({ rows }, at): RowsOutcome => {
    const [plain = first, exact] = results.slice(1 + 2 * at, 3 + 2 * at)
    const error = plain.error ?? exact?.error
    if (error !== undefined) return { error: withoutIndex(error) }
    return rows?.(plain, exact) ?? { columns: plain.columns, rows: plain.rows }
  })
  return [
    first.error === undefined ? { columns: first.columns, rows: first.rows } : { error: first.error },
    ...outcomes,
  ]
}

const unavailable = (message: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', message, { hint: 'send it again' })
