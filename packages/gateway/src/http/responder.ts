import { pause } from '@dbcluster/base'
import {
  type DbClusterError,
  errorTraits,
  isDbClusterError,
  type LogFields,
  type Logger,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { GatewayMetrics } from '../metrics.js'
import type { FinalResponse, HttpRequest, HttpResponse } from '../request/request.js'
import type { Route } from '../request/route.js'
import { createErrorResponder } from '../response/error-response.js'

/** Collaborators of a {@link Responder}. */
export interface ResponderComponents {
  readonly metrics: GatewayMetrics
  readonly logger: Logger
  /** The node that serves this API. Undefined on a gateway. */
  readonly peerId: string | undefined
}

/**
 * The outermost step of every route. It runs `next`, converts an error to a response, records metrics, logs, and adds the
 * common headers.
 */
export type Responder = (
  route: Route,
  request: HttpRequest,
  next: () => Promise<HttpResponse>,
) => Promise<FinalResponse>

/** A response may override these headers. */
const SECURITY_HEADERS = Object.entries({
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'cache-control': 'no-store',
})
/** A shorter body stays a string, because Node.js then sends it in one piece with the headers. */
const LARGE_BODY_CHARS = 64 * 1024
/** So many characters are encoded within a few milliseconds. */
const PIECE_CHARS = 4 * 1024 * 1024

/** Creates the responder that the Hono app and the shortcut share. */
export const createResponder = ({ metrics, logger, peerId }: ResponderComponents): Responder => {
  const toErrorResponse = createErrorResponder()
  return async (route, request, next) => {
    const recordEnd = metrics.begin()
    let response: HttpResponse
    let failure: DbClusterError | undefined
    try {
      response = await next()
    } catch (thrown) {
      failure = toDbClusterError(thrown)
      response = await toErrorResponse(failure, request, route)
    }
    const { status, body } = response
    if (typeof body === 'string' && body.length > PIECE_CHARS)
      response = { ...response, body: await encodeInPieces(body) }
    const durationMs = Math.round(recordEnd({ route: route.path, method: request.method, status }) * 100) / 100
    logResponse(logger, { request_id: request.requestId, route: route.path, status, duration_ms: durationMs }, failure)
    return finalize(response, request, peerId)
  }
}

/** libSQL's form of the largest result has 60 MB. Encoding that at once would hold the event loop. */
const encodeInPieces = async (text: string): Promise<Buffer<ArrayBuffer>> => {
  await pause()
  const bytes = Buffer.allocUnsafe(Buffer.byteLength(text))
  for (let [from, written] = [0, 0]; from < text.length; ) {
    await pause()
    // A piece must not end within a surrogate pair.
    const end = from + PIECE_CHARS + Number((text.codePointAt(from + PIECE_CHARS - 1) ?? 0) > 0xffff)
    written += bytes.write(text.slice(from, end), written)
    from = end
  }
  return bytes
}

const finalize = (response: HttpResponse, { requestId, isEncrypted }: HttpRequest, peerId?: string): FinalResponse => {
  const { status, headers: own, body } = response
  const headers = ['x-request-id', requestId]
  if (peerId !== undefined) headers.push('x-node', peerId)
  for (const name in own) headers.push(name, own[name] as string)
  for (const [name, value] of SECURITY_HEADERS) if (own[name] === undefined) headers.push(name, value)
  if (isEncrypted) headers.push('strict-transport-security', 'max-age=31536000')
  if (typeof body !== 'string' && body instanceof ReadableStream) return { status, headers, body }
  // Node.js would encode a string twice: for its length and for the socket.
  const bytes = typeof body === 'string' && body.length >= LARGE_BODY_CHARS ? Buffer.from(body) : body
  headers.push('content-length', String(Buffer.byteLength(bytes)))
  return { status, headers, body: bytes }
}

/** Server errors are warnings or errors. Everything else has the level debug. */
const logResponse = (logger: Logger, fields: LogFields, failure: DbClusterError | undefined): void => {
  if (failure === undefined) return logger.debug('Request answered', fields)
  const withCode = { ...fields, code: failure.code }
  const { status } = errorTraits(failure.code)
  if (status === 500) return logger.error('Request failed', { ...withCode, error: failure.cause ?? failure })
  const cause = isDbClusterError(failure.cause) && { cause: failure.cause.message }
  if (status > 500) return logger.warn('Request failed', { ...withCode, reason: failure.message, ...cause })
  return logger.debug('Request refused', withCode)
}
