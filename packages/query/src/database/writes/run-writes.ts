import { type DataOperation, DbClusterError, type WriteResult } from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { batchResult, onlyResult, type StatementOutcome, transactionResult } from '../results.js'
import { deterministically, type WriteOptions } from './deterministic-writes.js'
import { didNotCompile } from './did-not-compile.js'
import { needsExactRows, plainly, withExactRows } from './exact-rows.js'
import { lookupsOf } from './known-schema.js'
import { returnsOwnRows } from './returning.js'
import { checkWithoutForeignKeys, runWithoutForeignKeys } from './without-foreign-keys.js'
import { type PlannedStatement, writeUnits } from './write-units.js'

/** An operation that sends its writes in one request. */
type WriteOperation = Exclude<DataOperation, { op: 'export' | 'interact' | 'schema' }>

const SINGLE: WriteOptions = { transaction: false, repeatable: true }
const BATCH: WriteOptions = { transaction: false, repeatable: false }
const TRANSACTION: WriteOptions = { transaction: true, repeatable: true }

/** Runs an operation with writes, as one entry of the Raft log. @throws DbClusterError what SQLite and rqlited answer */
export const runWrites = async (execution: Execution, operation: WriteOperation): Promise<unknown> => {
  const check = { limits: execution.limits, isApplied: true }
  switch (operation.op) {
    case 'batch':
      return batchResult(await write(execution, BATCH), check)
    case 'transaction': {
      const outcomes = await (operation.foreignKeys === false ? migrate(execution) : write(execution, TRANSACTION))
      return transactionResult(outcomes, check, operation.reportsFailure === true)
    }
    case 'dropTable':
      return dropTable(execution, operation.table)
    default:
      return onlyResult(await write(execution, SINGLE), check)
  }
}

/** Rewrites the statements so that all replicas do the same and rows come back exactly, and sends them. */
const write = (execution: Execution, options: WriteOptions): Promise<readonly StatementOutcome[]> =>
  deterministically(execution, execution.statements, options, async (statements) => {
    if (!statements.some(needsExactRows)) return send(execution, plainly(statements), options)
    const exact = await withExactRows(statements, lookupsOf(execution))
    const outcomes = await send(execution, exact, options)
    const failed = outcomes.some(options.transaction ? isSqlError : didNotCompile)
    const altered = exact.some(({ rows }) => rows !== undefined)
    // The schema has changed since the lookup, or in the same transaction; or the statement is wrong in either form.
    return failed && altered && options.repeatable ? send(execution, plainly(statements), options) : outcomes
  })

const send = async (
  { database, deadline, viaFollower }: Execution,
  planned: readonly PlannedStatement[],
  options: WriteOptions,
): Promise<readonly StatementOutcome[]> => {
  const [only] = planned
  if (options === SINGLE && only !== undefined && !viaFollower && fitsGroup(only))
    return [await database.group.write(only, deadline)]
  const { transaction } = options
  const { statements, returnsRows, collect } = writeUnits(planned, transaction)
  return collect(await database.commit(statements, { deadline, viaFollower, transaction, returnsRows }))
}

/** A group is a transaction, which VACUUM cannot be in. And a result that rqlited cannot send would fail the whole group. */
const fitsGroup = (statement: CheckedStatement): boolean =>
  statement.plan.returning ? returnsOwnRows(statement) : statement.plan.verb !== 'VACUUM'

const migrate = (execution: Execution): Promise<readonly StatementOutcome[]> => {
  checkWithoutForeignKeys(execution.statements)
  return deterministically(execution, execution.statements, TRANSACTION, (statements) =>
    runWithoutForeignKeys(execution, statements),
  )
}

const dropTable = async (execution: Execution, table: string): Promise<WriteResult> => {
  const outcomes = await write(execution, SINGLE)
  if (!outcomes.some(isNoTable)) return onlyResult(outcomes, { limits: execution.limits, isApplied: true })
  throw new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)} to drop`, {
    hint: 'GET /v1/database/schema lists the tables',
  })
}

const isSqlError = (outcome: StatementOutcome): boolean => 'error' in outcome && outcome.error.code === 'SQL_ERROR'

const isNoTable = (outcome: StatementOutcome): boolean =>
  'error' in outcome && isSqlError(outcome) && outcome.error.message.startsWith('no such table')
