import { DbClusterError } from '@dbcluster/protocol/client'

/** Codes of Node.js for a connection that was never made. Browsers do not give such a code. */
const NOT_SENT: ReadonlySet<unknown> = new Set([
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_CONNECT_TIMEOUT',
])

/** Whether we know that a failed `fetch` did not reach the server. */
export const certainlyNotSent = (error: unknown): boolean => {
  // By shape: `fetch` may belong to another realm than this code.
  const { cause } = error as { readonly cause?: { readonly code?: unknown; readonly syscall?: unknown } }
  // An open connection also ends with EHOSTUNREACH, when its machine is switched off.
  return NOT_SENT.has(cause?.code) && cause?.syscall !== 'read' && cause?.syscall !== 'write'
}

/** The error for an answer that is not from a gateway: the page of a proxy, or of another server. */
export const unreadableAnswer = (op: string, response: Response, write: boolean): DbClusterError => {
  const type = response.headers.get('content-type') ?? 'no content type'
  const what = `${op}: ${response.url} answered ${response.status} with ${type}, which is not an answer of a gateway`
  const gatewayDown = response.status >= 502 && response.status <= 504
  if (!gatewayDown) return new DbClusterError('INTERNAL', what, { hint: 'check the url that createClient got' })
  return write
    ? new DbClusterError('OUTCOME_UNKNOWN', what, {
        hint: 'the write may have been applied: read the data before you repeat it',
      })
    : new DbClusterError('NODE_UNREACHABLE', what, {
        hint: 'a proxy cannot reach the gateway: check that the gateway runs',
      })
}
