import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { DbClusterError, type Logger, toDbClusterError } from '@dbcluster/protocol'
import type { GatewayConfig } from '../config.js'
import type { GatewayMetrics } from '../metrics.js'
import { readRequestId } from '../request/headers.js'
import { createErrorResponder } from '../response/error-response.js'
import { createApp, type Serve } from './app.js'
import { logResponse } from './log-response.js'
import type { HttpRequest, OnDisconnect } from './request.js'
import { createRouter, type Route } from './router.js'

/** What a listener works with. */
export interface ListenerComponents {
  readonly config: GatewayConfig
  readonly metrics: GatewayMetrics
  readonly logger: Logger
}

/** An answer may have others in place of these. */
const SECURITY_HEADERS = Object.entries({
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'cache-control': 'no-store',
})
/** Shorter answers leave faster as texts, in one piece with their headers. */
const LARGE_CHARS = 64 * 1024
/** Time in which a client must have sent the rest of a body that nobody reads. */
const DISCARD_MS = 500
/** A client that takes nothing of a stream for so long is gone. */
const STALLED_MS = 60_000

/**
 * Serves routes to Node's HTTP server. Requests of programs have a short way, since Hono builds a web `Request` for each, which takes
 * longer than a read by key. Those of browser pages, and those for unknown addresses, go through Hono.
 */
export const createListener = (
  routes: readonly Route[],
  { config, metrics, logger }: ListenerComponents,
): RequestListener => {
  const find = createRouter(routes)
  const refuse = createErrorResponder()
  const atEndOfTurn = createTurnEnd()
  const serve: Serve = async ({ route, search, pathValues }, { incoming, outgoing }, more) => {
    const count = metrics.begin()
    const { method = '' } = incoming
    const headers = headersOf(incoming)
    const requestId = readRequestId(headers)
    const onDisconnect = disconnectOf(outgoing)
    const request: HttpRequest = { requestId, headers, search, pathValues, incoming, outgoing, onDisconnect }
    let failure: DbClusterError | undefined
    const response = await route.handle(request).catch((thrown: unknown) => {
      failure = toDbClusterError(thrown)
      return refuse(failure, request, route)
    })
    const { status, headers: own, body } = response
    const durationMs = Math.round(count({ route: route.path, method, status }) * 100) / 100
    logResponse(logger, { request_id: requestId, route: route.path, status, duration_ms: durationMs }, failure)
    const isEncrypted = (incoming.socket as { readonly encrypted?: boolean }).encrypted === true
    // Names and values in turns, as Node.js writes them fastest.
    const all = ['x-request-id', requestId]
    for (const [name, value] of [...Object.entries(own), ...Object.entries(more)]) all.push(name, value)
    for (const [name, value] of SECURITY_HEADERS) if (own[name] === undefined) all.push(name, value)
    if (isEncrypted) all.push('strict-transport-security', 'max-age=31536000')
    if (body instanceof ReadableStream) {
      outgoing.writeHead(status, all)
      return sendStream(body, outgoing).catch((error: unknown) =>
        logger.warn('An export ended before its client had all of it', { request_id: requestId, error: String(error) }),
      )
    }
    // Otherwise Node.js encodes it twice: for its length and for the socket.
    const bytes = typeof body === 'string' && body.length >= LARGE_CHARS ? Buffer.from(body) : body
    all.push('content-length', String(Buffer.byteLength(bytes)))
    outgoing.writeHead(status, all)
    atEndOfTurn(() => {
      outgoing.end(bytes)
      if (!incoming.readableEnded) discard(incoming)
    })
  }
  const throughHono = createApp(routes, config, serve)
  return (incoming, outgoing) => {
    const { method = '', url = '', headers } = incoming
    const found = headers.origin === undefined ? find(method, url) : undefined
    if (found === undefined) throughHono(incoming, outgoing)
    else void serve(found, { incoming, outgoing }, {})
  }
}

/** A failure ends the connection. Nothing else tells the client that the answer is not complete. */
const sendStream = async (stream: ReadableStream<Uint8Array>, outgoing: ServerResponse): Promise<void> => {
  outgoing.setTimeout(STALLED_MS, () => {
    const seconds = STALLED_MS / 1_000
    outgoing.destroy(new DbClusterError('REQUEST_TOO_SLOW', `the client has read nothing for ${seconds} s`))
  })
  if (outgoing.req.method !== 'HEAD') return pipeline(stream, outgoing)
  await stream.cancel()
  outgoing.end()
}

/**
 * Runs functions when no promise is left to go on. Answers that leave together wake the client's process once, which takes longer
 * than most requests.
 */
const createTurnEnd = (): ((run: () => void) => void) => {
  let waiting: (() => void)[] = []
  const runAll = (): void => {
    const all = waiting
    waiting = []
    for (const run of all) run()
  }
  return (run) => {
    if (waiting.length === 0) process.nextTick(runAll)
    waiting.push(run)
  }
}

const headersOf = ({ headers }: IncomingMessage): HttpRequest['headers'] => ({
  get: (name) => {
    const value = headers[name]
    return typeof value === 'string' ? value : null
  },
})

const disconnectOf =
  (outgoing: ServerResponse): OnDisconnect =>
  (listener) => {
    const onClose = (): void => {
      if (!outgoing.writableFinished) listener()
    }
    outgoing.once('close', onClose)
    if (outgoing.closed) onClose()
    return () => outgoing.off('close', onClose)
  }

/** Reads the rest of a refused body, so that the client gets the answer and can use its connection again. */
const discard = (incoming: IncomingMessage): void => {
  if (incoming.destroyed) return
  const timer = setTimeout(() => incoming.socket.destroySoon(), DISCARD_MS)
  incoming.once('close', () => clearTimeout(timer))
  incoming.resume()
}
