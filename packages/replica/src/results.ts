import {
  type DataOperation,
  DbClusterError,
  type ErrorBody,
  type OperationResults,
  type StatementResult,
  toErrorBody,
  type WriteResult,
} from '@dbcluster/protocol'
import type { CheckedStatement } from './check-statements.js'
import type { QueryLimits } from './components.js'
import { atIndex, tooLarge, withoutIndex } from './failures.js'

/** What one statement did, or why it failed. */
export type StatementOutcome = { readonly result: WriteResult } | { readonly error: DbClusterError }

/** The options of {@link checkResultSize}. */
export interface ResultCheck {
  readonly limits: QueryLimits
  /** Whether the statements have already changed the database. If so, the error for an oversized result tells the client that. */
  readonly isApplied: boolean
}

/** The approximate overhead of one value in CBOR. */
const VALUE_BYTES = 9

/** The counts of a statement. @param lastId `last_insert_rowid()` after it, which may stem from an earlier statement */
export const countsAfter = (
  statement: CheckedStatement,
  rowsAffected: number,
  lastId: number | bigint,
): WriteResult => {
  if (!statement.plan.isInsert || rowsAffected === 0) return { rowsAffected, lastInsertId: 0 }
  const isZero = lastId === 0 && statement.setsRowid === true && statement.types === true
  return { rowsAffected, lastInsertId: lastId, ...(isZero && { insertedZero: true }) }
}

/** The first error among outcomes, and its index. */
export const firstFailure = (
  outcomes: readonly StatementOutcome[],
): { readonly at: number; readonly error: DbClusterError } | undefined => {
  const at = outcomes.findIndex((outcome) => 'error' in outcome)
  const outcome = outcomes[at]
  return outcome !== undefined && 'error' in outcome ? { at, error: outcome.error } : undefined
}

/** Builds the result of a write. @throws DbClusterError a statement's error, unless the result has a field for it (as a batch's result does) */
export const writeResult = (
  operation: DataOperation,
  outcomes: readonly StatementOutcome[],
  limits: QueryLimits,
): object => {
  const check = { limits, isApplied: true }
  if (operation.op === 'batch') return batchResult(outcomes, check)
  if (operation.op === 'transaction')
    return transactionResult(ofCaller(outcomes, operation.statements.length), check, operation.reportsFailure === true)
  if (operation.op === 'dropTable' && outcomes.some(isNoTable))
    throw new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(operation.table)} to drop`, {
      hint: 'GET /v1/database/schema lists the tables',
    })
  return onlyResult(outcomes, check)
}

/**
 * Keeps the first `count` outcomes, which belong to the client's statements. The rest come from cleanup statements that the node appended.
 * If a cleanup statement failed, its error is reported as the outcome of the client's last statement.
 */
const ofCaller = (outcomes: readonly StatementOutcome[], count: number): readonly StatementOutcome[] => {
  const failure = firstFailure(outcomes.slice(count))
  return failure === undefined ? outcomes.slice(0, count) : [...outcomes.slice(0, count - 1), { error: failure.error }]
}

const isNoTable = (outcome: StatementOutcome): boolean =>
  'error' in outcome && outcome.error.code === 'SQL_ERROR' && outcome.error.message.startsWith('no such table')

const onlyResult = (outcomes: readonly StatementOutcome[], check: ResultCheck): WriteResult => {
  const [outcome] = outcomes as readonly [StatementOutcome]
  if ('error' in outcome) throw withoutIndex(outcome.error)
  checkResultSize([outcome.result], check)
  return outcome.result
}

/** The result of a batch. */
export const batchResult = (outcomes: readonly StatementOutcome[], check: ResultCheck): OperationResults['batch'] => {
  const results = outcomes.map((outcome, index) =>
    'error' in outcome ? { error: { ...toErrorBody(outcome.error), statement_index: index } } : outcome.result,
  )
  checkResultSize(results, check)
  return { results }
}

/**
 * Builds a transaction's result.
 * @param reportsFailure if true, a statement error with HTTP status 400 is returned as `failure`
 * @throws DbClusterError any statement error that is not returned
 */
export const transactionResult = (
  outcomes: readonly StatementOutcome[],
  { limits, isApplied }: ResultCheck,
  reportsFailure: boolean,
): OperationResults['transaction'] => {
  const results: WriteResult[] = []
  let failure: ErrorBody | undefined
  for (const [index, outcome] of outcomes.entries()) {
    if (!('error' in outcome)) results.push(outcome.result)
    else if (reportsFailure && outcome.error.status === 400) failure = toErrorBody(atIndex(outcome.error, index))
    else throw atIndex(outcome.error, index)
  }
  checkResultSize(results, { limits, isApplied: isApplied && failure === undefined })
  return failure === undefined ? { results } : { results, failure }
}

/**
 * Checks the size of results before they are encoded, so that the node never builds a response above the limits.
 * @throws DbClusterError `RESULT_TOO_LARGE` if the results have too many rows or bytes
 */
export const checkResultSize = (results: readonly StatementResult[], { limits, isApplied }: ResultCheck): void => {
  const { resultRowsMax, resultBytesMax } = limits
  const found = results.map((result) => ('rows' in result && result.rows) || [])
  const rows = found.reduce((sum, { length }) => sum + length, 0)
  if (rows > resultRowsMax) {
    throw tooLarge(`${rows} rows, the limit (sql.max_result_rows of the node) is ${resultRowsMax}`, isApplied)
  }
  let bytes = 0
  for (const result of found) {
    for (const row of result) {
      for (const value of row) bytes += VALUE_BYTES + ownBytes(value)
      if (bytes > resultBytesMax) {
        throw tooLarge(`more than ${resultBytesMax} bytes, the limit (sql.max_result_size of the node)`, isApplied)
      }
    }
  }
}

const ownBytes = (value: unknown): number => {
  if (typeof value === 'string') return Buffer.byteLength(value)
  return value instanceof Uint8Array ? value.length : 0
}
