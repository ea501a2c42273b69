import {
  type ErrorBody,
  type Operation,
  type OperationResults,
  toErrorBody,
  type WriteResult,
} from '@dbcluster/protocol'
import type { GivenStatement } from '../check-statements.js'
import { atIndex, withoutIndex } from '../failures.js'
import { plainly, withExactRows } from '../reads/exact-rows.js'
import { readForNode } from '../reads/read-file.js'
import { checkResultSize } from '../reads/result-size.js'
import { execute, type Run } from '../run.js'
import { deterministically, type WriteManner } from './deterministic-writes.js'
import { didNotCompile } from './did-not-compile.js'
import { checkWithoutForeignKeys, runWithoutForeignKeys } from './without-foreign-keys.js'
import { type PlannedStatement, type UnitOutcome, writeUnits } from './write-units.js'

/** One write by itself. Writes without rows share a request with others that come at the same time. */
export const runAlone = async (run: Run, given: GivenStatement): Promise<WriteResult> => {
  const { plan } = given
  // VACUUM cannot be in a transaction, which a group is.
  const isGrouped = !plan.returning && plan.verb !== 'VACUUM' && !run.throughFollower
  const manner = { transaction: false, repeatable: true }
  const outcomes = await (isGrouped
    ? deterministically(run, [given], manner, (rewritten) => sendInGroup(run, rewritten))
    : carryOut(run, [given], manner))
  return onlyResult(run, outcomes)
}

/** What a request of one statement gives. @throws DbClusterError why it failed */
export const onlyResult = (run: Run, outcomes: readonly UnitOutcome[]): WriteResult => {
  const [outcome] = outcomes as readonly [UnitOutcome]
  if ('error' in outcome) throw withoutIndex(outcome.error)
  checkResultSize([outcome.result], run.limits, !run.readOnly)
  return outcome.result
}

const sendInGroup = (run: Run, given: readonly GivenStatement[]): Promise<readonly UnitOutcome[]> =>
  Promise.all(plainly(given).map((one) => run.writes.write(run.client, one, run.deadline)))

/** In order, each with its own result, as one request and one entry of the Raft log. */
export const runBatch = async (run: Run): Promise<OperationResults['batch']> =>
  batchResult(run, await carryOut(run, run.given, { transaction: false, repeatable: false }))

/** What a batch gives, whose statements had these outcomes. */
export const batchResult = (run: Run, outcomes: readonly UnitOutcome[]): OperationResults['batch'] => {
  const results = outcomes.map((outcome, index) =>
    'error' in outcome ? { error: { ...toErrorBody(outcome.error), statement_index: index } } : outcome.result,
  )
  checkResultSize(results, run.limits, !run.readOnly)
  return { results }
}

type TransactionOptions = Pick<Extract<Operation, { readonly op: 'transaction' }>, 'reportsFailure' | 'foreignKeys'>

/** All or nothing, as one request and one entry of the Raft log. */
export const runTransaction = async (
  run: Run,
  { reportsFailure = false, foreignKeys = true }: TransactionOptions,
): Promise<OperationResults['transaction']> => {
  const { given } = run
  if (!foreignKeys) checkWithoutForeignKeys(given)
  const manner = { transaction: true, repeatable: true }
  const outcomes = foreignKeys
    ? await carryOut(run, given, manner)
    : await deterministically(run, given, manner, (rewritten) => runWithoutForeignKeys(run, rewritten))
  return transactionResult(run, outcomes, reportsFailure)
}

/** What a transaction gives, whose statements had these outcomes. @throws DbClusterError that of the one that failed */
export const transactionResult = (
  run: Run,
  outcomes: readonly UnitOutcome[],
  reportsFailure: boolean,
): OperationResults['transaction'] => {
  const results: WriteResult[] = []
  let failure: ErrorBody | undefined
  for (const [index, outcome] of outcomes.entries()) {
    if (!('error' in outcome)) results.push(outcome.result)
    else if (reportsFailure && outcome.error.status === 400) failure = toErrorBody(atIndex(outcome.error, index))
    else throw atIndex(outcome.error, index)
  }
  checkResultSize(results, run.limits, !run.readOnly && failure === undefined)
  return failure === undefined ? { results } : { results, failure }
}

const carryOut = (run: Run, given: readonly GivenStatement[], manner: WriteManner): Promise<readonly UnitOutcome[]> =>
  deterministically(run, given, manner, (rewritten) => carryOutExactly(run, rewritten, manner))

const carryOutExactly = async (
  run: Run,
  given: readonly GivenStatement[],
  manner: WriteManner,
): Promise<readonly UnitOutcome[]> => {
  const exact = await withExactRows(given, (statement) => readForNode(run, statement))
  const outcomes = await send(run, exact, manner)
  const failed = outcomes.some(manner.transaction ? isSqlError : didNotCompile)
  const altered = exact.some(({ rows }) => rows !== undefined)
  // The schema changed since it was looked at, or in the same transaction; or the statement is wrong in either form.
  return failed && altered && manner.repeatable ? send(run, plainly(given), manner) : outcomes
}

const isSqlError = (outcome: UnitOutcome): boolean => 'error' in outcome && outcome.error.code === 'SQL_ERROR'

const send = async (
  run: Run,
  planned: readonly PlannedStatement[],
  { transaction }: WriteManner,
): Promise<readonly UnitOutcome[]> => {
  const { statements, returnsRows, collect } = writeUnits(planned, transaction)
  return collect(await execute(run, statements, { transaction, returnsRows }))
}
