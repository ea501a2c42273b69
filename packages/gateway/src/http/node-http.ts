/** Reads requests from the HTTP server of Node.js, and writes responses to it. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { DbClusterError } from '@dbcluster/protocol'
import { readRequestId } from '../request/headers.js'
import type { FinalResponse, HttpRequest, OnDisconnect, RequestHeaders } from '../request/request.js'

/** Writes a response, and discards the part of the request body that was not read. */
export type Send = (outgoing: ServerResponse, response: FinalResponse) => void

/** Time that a client has to send the rest of a body that the gateway discards. */
const DISCARD_TIMEOUT_MS = 500
/** A download fails when the client reads nothing for this long. */
const STALL_TIMEOUT_MS = 60_000
/** Time that a client has to read the end of an endless response. */
const STOP_GRACE_MS = 1_000

/** Wraps a request whose URL has no query string. */
export const fromNodeRequest = (
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  pathValues: HttpRequest['pathValues'],
): HttpRequest => {
  const headers = headersOf(incoming)
  return {
    requestId: readRequestId(headers),
    method: incoming.method ?? '',
    path: incoming.url ?? '',
    search: '',
    pathValues,
    headers,
    isEncrypted: isEncrypted(incoming),
    openBody: () => incoming,
    onDisconnect: onDisconnectOf(outgoing),
    onClose: onCloseOf(outgoing),
  }
}

const headersOf = ({ headers }: IncomingMessage): RequestHeaders => ({
  get: (name) => {
    const value = headers[name]
    return typeof value === 'string' ? value : null
  },
})

/** Whether a request arrived over TLS. */
export const isEncrypted = ({ socket }: IncomingMessage): boolean => 'encrypted' in socket && socket.encrypted === true

/** Implements {@link HttpRequest.onDisconnect}. */
export const onDisconnectOf =
  (outgoing: ServerResponse): OnDisconnect =>
  (listener) => {
    const onClose = (): void => {
      if (!outgoing.writableFinished) listener()
    }
    onCloseOf(outgoing)(onClose)
    return () => outgoing.off('close', onClose)
  }

/** Implements {@link HttpRequest.onClose}. */
export const onCloseOf =
  (outgoing: ServerResponse): HttpRequest['onClose'] =>
  (listener) => {
    if (outgoing.closed) listener()
    else outgoing.once('close', listener)
  }

/** The server emits this event on each unfinished response when it begins to stop. */
export const STOP_EVENT = 'dbclusterStop'

/** Implements {@link HttpRequest.onStop}. A client that does not read the end of its response is disconnected. */
export const onStopOf =
  (outgoing: ServerResponse): HttpRequest['onStop'] =>
  (listener) => {
    const stop = (): void => {
      listener()
      setTimeout(() => outgoing.destroy(), STOP_GRACE_MS).unref()
    }
    // A server that is stopping has set this header.
    if (outgoing.getHeader('connection') === 'close') stop()
    else outgoing.once(STOP_EVENT, stop)
  }

/**
 * Creates a {@link Send} that writes all responses together once no promise is left to run. The client's process then wakes
 * up once for all of them, and waking it takes longer than most requests.
 */
export const createSender = (): Send => {
  let queue: (readonly [ServerResponse, string | Uint8Array])[] = []
  const flush = (): void => {
    const batch = queue
    queue = []
    for (const [outgoing, body] of batch) {
      outgoing.end(body)
      if (!outgoing.req.readableEnded) discardBody(outgoing.req)
    }
  }
  return (outgoing, { status, headers, body }) => {
    outgoing.writeHead(status, headers)
    if (typeof body !== 'string' && body instanceof ReadableStream) return sendStream(outgoing, body)
    if (queue.length === 0) process.nextTick(flush)
    queue.push([outgoing, body])
  }
}

/** A failure closes the connection, which is the only way to show the client that the response is incomplete. */
const sendStream = (outgoing: ServerResponse, stream: ReadableStream<Uint8Array>): void => {
  outgoing.setTimeout(STALL_TIMEOUT_MS, () => {
    const seconds = STALL_TIMEOUT_MS / 1_000
    outgoing.destroy(new DbClusterError('REQUEST_TOO_SLOW', `the client has read nothing for ${seconds} s`))
  })
  // The Hono app logs the failure.
  void pipeline(stream, outgoing).catch(() => undefined)
}

/** Reads the rest of a refused body, so that the client receives the response and can reuse its connection. */
const discardBody = (incoming: IncomingMessage): void => {
  if (incoming.destroyed) return
  const timer = setTimeout(() => incoming.socket.destroySoon(), DISCARD_TIMEOUT_MS)
  incoming.once('close', () => clearTimeout(timer))
  incoming.resume()
}
