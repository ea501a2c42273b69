import { type DbClusterError, errorTraits, type LogFields, type Logger } from '@dbcluster/protocol'

/** Logs a response. Server errors are warnings or errors. Everything else has the level debug. */
export const logResponse = (logger: Logger, fields: LogFields, failure: DbClusterError | undefined): void => {
  if (failure === undefined) return logger.debug('Request answered', fields)
  const withCode = { ...fields, code: failure.code }
  const { status } = errorTraits(failure.code)
  if (status === 500) return logger.error('Request failed', { ...withCode, error: failure.cause ?? failure })
  if (status > 500) return logger.warn('Request failed', { ...withCode, reason: failure.message })
  return logger.debug('Request refused', withCode)
}
