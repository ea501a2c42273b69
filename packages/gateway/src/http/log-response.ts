import { type DbClusterError, errorTraits, type LogFields, type Logger } from '@dbcluster/protocol'

/** Logs an answer. Only errors that are not the caller's are more than debugging. */
export const logResponse = (logger: Logger, fields: LogFields, failure: DbClusterError | undefined): void => {
  if (failure === undefined) return logger.debug('Request answered', fields)
  const withCode = { ...fields, code: failure.code }
  const { status } = errorTraits(failure.code)
  if (status === 500) return logger.error('Request failed', { ...withCode, error: failure.cause ?? failure })
  if (status > 500) return logger.warn('Request failed', { ...withCode, reason: failure.message })
  return logger.debug('Request refused', withCode)
}
