import {
  type ClientResponse,
  DbClusterError,
  isJobFailure,
  type Logger,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'

/** The text of an internal error goes to the log only. It may hold paths, and does not help the client. */
const UNEXPECTED = new DbClusterError('INTERNAL', 'the request failed inside the node', {
  hint: 'report it with this request id; the log of the node has the cause',
})

/** The response to a request that has failed. */
export const failureOf = (logger: Logger, thrown: unknown, requestId: string | undefined): ClientResponse => {
  const error = toDbClusterError(thrown)
  // The runner has logged the cause of a job's failure.
  const isUnexpected = error.code === 'INTERNAL' && !isJobFailure(error)
  if (isUnexpected)
    logger.error('A request failed unexpectedly', { request_id: requestId, error: error.message, stack: error.stack })
  const body = toErrorBody(isUnexpected ? UNEXPECTED : error)
  return { ok: false, error: requestId === undefined ? body : { ...body, request_id: requestId } }
}
