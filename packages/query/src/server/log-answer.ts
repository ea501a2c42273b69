import type { Call } from '@dbcluster/admin'
import type { ClientResponse, Logger } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/** Logs neither the credential nor the statement: both belong to the tenant. */
export const logAnswer = (
  logger: Logger,
  { request, principal, hops, declined }: Call & Pick<RequestContext, 'declined'>,
  { response, durationMs }: { readonly response: ClientResponse; readonly durationMs: number },
): void => {
  const operation = request?.operation
  logger.debug('Request answered', {
    op: operation?.op,
    app: principal?.app,
    ...(operation !== undefined && 'database' in operation ? { database: operation.database } : {}),
    request_id: request?.requestId,
    hops,
    ...(declined !== undefined && { declined }),
    code: response.ok ? 'ok' : response.error.code,
    duration_ms: Math.round(durationMs * 10) / 10,
  })
}
