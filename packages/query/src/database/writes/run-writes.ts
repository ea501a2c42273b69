import {
  type ErrorBody,
  type Operation,
  type OperationResults,
  toErrorBody,
  type WriteResult,
} from '@dbcluster/protocol'
import type { CheckedStatement } from '../check-statements.js'
import { type Execution, execute } from '../execution.js'
import { atIndex, withoutIndex } from '../failures.js'
import { readForNode } from '../reads/read.js'
import { checkResultSize } from '../reads/result-size.js'
import { deterministically, type WriteOptions } from './deterministic-writes.js'
import { didNotCompile } from './did-not-compile.js'
import { plainly, withExactRows } from './exact-rows.js'
import { checkWithoutForeignKeys, runWithoutForeignKeys } from './without-foreign-keys.js'
import { type PlannedStatement, type StatementOutcome, writeUnits } from './write-units.js'

/** One write by itself. Writes without rows share a request with others that come at the same time. */
export const runAlone = async (execution: Execution, given: CheckedStatement): Promise<WriteResult> => {
  const { plan } = given
  // VACUUM cannot be in a transaction, which a group is.
  const isGrouped = !plan.returning && plan.verb !== 'VACUUM' && !execution.viaFollower
  const options = { transaction: false, repeatable: true }
  const outcomes = await (isGrouped
    ? deterministically(execution, [given], options, (rewritten) => sendInGroup(execution, rewritten))
    : commitWrites(execution, [given], options))
  return onlyResult(execution, outcomes)
}

/** What a request of one statement gives. @throws DbClusterError why it failed */
export const onlyResult = (execution: Execution, outcomes: readonly StatementOutcome[]): WriteResult => {
  const [outcome] = outcomes as readonly [StatementOutcome]
  if ('error' in outcome) throw withoutIndex(outcome.error)
  checkResultSize([outcome.result], execution.limits, !execution.readOnly)
  return outcome.result
}

const sendInGroup = (execution: Execution, given: readonly CheckedStatement[]): Promise<readonly StatementOutcome[]> =>
  Promise.all(plainly(given).map((one) => execution.writes.write(execution.client, one, execution.deadline)))

/** In order, each with its own result, as one request and one entry of the Raft log. */
export const runBatch = async (execution: Execution): Promise<OperationResults['batch']> =>
  batchResult(execution, await commitWrites(execution, execution.given, { transaction: false, repeatable: false }))

/** What a batch gives, whose statements had these outcomes. */
export const batchResult = (execution: Execution, outcomes: readonly StatementOutcome[]): OperationResults['batch'] => {
  const results = outcomes.map((outcome, index) =>
    'error' in outcome ? { error: { ...toErrorBody(outcome.error), statement_index: index } } : outcome.result,
  )
  checkResultSize(results, execution.limits, !execution.readOnly)
  return { results }
}

type TransactionOptions = Pick<Extract<Operation, { readonly op: 'transaction' }>, 'reportsFailure' | 'foreignKeys'>

/** All or nothing, as one request and one entry of the Raft log. */
export const runTransaction = async (
  execution: Execution,
  { reportsFailure = false, foreignKeys = true }: TransactionOptions,
): Promise<OperationResults['transaction']> => {
  const { given } = execution
  if (!foreignKeys) checkWithoutForeignKeys(given)
  const options = { transaction: true, repeatable: true }
  const outcomes = foreignKeys
    ? await commitWrites(execution, given, options)
    : await deterministically(execution, given, options, (rewritten) => runWithoutForeignKeys(execution, rewritten))
  return transactionResult(execution, outcomes, reportsFailure)
}

/** What a transaction gives, whose statements had these outcomes. @throws DbClusterError that of the one that failed */
export const transactionResult = (
  execution: Execution,
  outcomes: readonly StatementOutcome[],
  reportsFailure: boolean,
): OperationResults['transaction'] => {
  const results: WriteResult[] = []
  let failure: ErrorBody | undefined
  for (const [index, outcome] of outcomes.entries()) {
    if (!('error' in outcome)) results.push(outcome.result)
    else if (reportsFailure && outcome.error.status === 400) failure = toErrorBody(atIndex(outcome.error, index))
    else throw atIndex(outcome.error, index)
  }
  checkResultSize(results, execution.limits, !execution.readOnly && failure === undefined)
  return failure === undefined ? { results } : { results, failure }
}

const commitWrites = (
  execution: Execution,
  given: readonly CheckedStatement[],
  options: WriteOptions,
): Promise<readonly StatementOutcome[]> =>
  deterministically(execution, given, options, (rewritten) => commitExactly(execution, rewritten, options))

const commitExactly = async (
  execution: Execution,
  given: readonly CheckedStatement[],
  options: WriteOptions,
): Promise<readonly StatementOutcome[]> => {
  const exact = await withExactRows(given, (statement) => readForNode(execution, statement))
  const outcomes = await send(execution, exact, options)
  const failed = outcomes.some(options.transaction ? isSqlError : didNotCompile)
  const altered = exact.some(({ rows }) => rows !== undefined)
  // The schema changed since it was looked at, or in the same transaction; or the statement is wrong in either form.
  return failed && altered && options.repeatable ? send(execution, plainly(given), options) : outcomes
}

const isSqlError = (outcome: StatementOutcome): boolean => 'error' in outcome && outcome.error.code === 'SQL_ERROR'

const send = async (
  execution: Execution,
  planned: readonly PlannedStatement[],
  { transaction }: WriteOptions,
): Promise<readonly StatementOutcome[]> => {
  const { statements, returnsRows, collect } = writeUnits(planned, transaction)
  return collect(await execute(execution, statements, { transaction, returnsRows }))
}
