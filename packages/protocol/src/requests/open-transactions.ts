import { toDbClusterError, toErrorBody } from '../errors.js'
import type { Operation } from '../operations/declaration.js'
import type { InteractResult } from '../operations/sql.js'
import { isStatementRefusal } from './statement-refusal.js'

/**
 * Sends an operation. The last statements of an open transaction and its commit go as two requests. So only an empty commit can have an
 * unknown outcome, and a caller that repeats the commit cannot apply a part of the transaction (I11).
 * @returns the last answer, with the result of both requests
 */
export const commitInSteps = <O extends Operation, A extends { readonly result: unknown }>(
  operation: O,
  send: (step: O) => Promise<A>,
): Promise<A> =>
  operation.op === 'interact' &&
  operation.end === 'commit' &&
  operation.transaction !== undefined &&
  operation.statements.length > 0
    ? sendSteps(operation, send as (step: Operation) => Promise<A>)
    : send(operation)

const sendSteps = async <A extends { readonly result: unknown }>(
  { end: _, ...operation }: Extract<Operation, { readonly op: 'interact' }>,
  send: (step: Operation) => Promise<A>,
): Promise<A> => {
  const first = await send({ ...operation, immediate: false })
  const { transaction, results, failure } = first.result as InteractResult
  if (transaction === undefined || failure !== undefined) return first
  const commit: Operation = { op: 'interact', database: operation.database, transaction, statements: [], end: 'commit' }
  const second = await send(commit).catch((thrown: unknown): A => {
    const error = toDbClusterError(thrown)
    // As the error of the whole request, a refusal would say that its statements have not run.
    if (!isStatementRefusal(error)) throw error
    return { ...first, result: { transaction, failure: toErrorBody(error) } }
  })
  const ended = second.result as InteractResult
  const failed = ended.failure && { failure: { ...ended.failure, statement_index: results.length } }
  return { ...second, result: { ...ended, results, ...failed } }
}
