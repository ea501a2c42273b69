import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import type { ReadableStream as NodeReadableStream } from 'node:stream/web'
import type { Logger } from '@dbcluster/protocol'
import type { Context } from 'hono'
import { baseRoutePath, routePath } from 'hono/route'
import type { StatusCode } from 'hono/utils/http-status'
import { readRequestId } from '../request/headers.js'
import { isEncrypted, onCloseOf, onDisconnectOf } from './node-http.js'
import type { FinalResponse, HttpRequest, HttpResponse, OnDisconnect } from './request.js'
import type { Admission } from './route.js'

/** The Hono environment of a gateway. */
export interface GatewayEnv {
  /** The request and response of Node.js, if its HTTP server serves the app. */
  Bindings: { readonly incoming?: IncomingMessage; readonly outgoing?: ServerResponse }
}

/** The bindings that the gateway's own listener passes. With them, bodies do not have to pass through web streams. */
export interface ListenerBindings extends Required<GatewayEnv['Bindings']> {
  /** The web request that wraps `incoming`. Middleware may replace it. */
  readonly original: Request
  /** The body of the gateway's web response, and what it was made from. Middleware may replace the body. */
  sent?: { readonly stream: ReadableStream | null; readonly source: FinalResponse['body'] }
}

/** The state that the middleware and the handler of a route share. It converts from and to Hono's request and response. */
export class HonoExchange {
  readonly request: HttpRequest
  /** Set by the guard. */
  admission: Admission | undefined
  /** Set by the guard or the handler that ran last. */
  response: Promise<HttpResponse> | undefined
  readonly #context: Context
  readonly #bindings: Partial<ListenerBindings>
  /** Listeners of `onClose`, if there is no response of Node.js to report the end. */
  readonly #closeListeners: (() => void)[] = []

  constructor(context: Context) {
    this.#context = context
    this.#bindings = context.env ?? {}
    const { incoming, outgoing } = this.#bindings
    const { raw, url, method, path } = context.req
    const { host, search, protocol } = new URL(url)
    const headers = { get: (name: string) => raw.headers.get(name) ?? (name === 'host' ? host : null) }
    this.request = {
      requestId: readRequestId(headers),
      method,
      path,
      search,
      pathValues: ownPathValues(context),
      headers,
      isEncrypted: incoming === undefined ? protocol === 'https:' : isEncrypted(incoming),
      openBody: () => this.#openBody(),
      onDisconnect: outgoing === undefined ? onAbortOf(raw.signal) : onDisconnectOf(outgoing),
      onClose: outgoing === undefined ? (listener) => void this.#closeListeners.push(listener) : onCloseOf(outgoing),
    }
  }

  /** Converts the final response to a web response. */
  toWebResponse({ status, headers, body }: FinalResponse, logger: Logger): Response {
    const source = body instanceof ReadableStream ? this.#watch(body, logger) : body
    if (!(source instanceof ReadableStream)) this.#close()
    const record: Record<string, string> = {}
    for (let index = 0; index < headers.length; index += 2) record[headers[index] ?? ''] = headers[index + 1] ?? ''
    const response = this.#context.newResponse(source as string | ReadableStream, status as StatusCode, record)
    if (this.#bindings.original !== undefined) this.#bindings.sent = { stream: response.body, source }
    return response
  }

  #openBody(): Readable {
    const { req } = this.#context
    const { incoming, original } = this.#bindings
    if (original === req.raw && incoming?.readableFlowing === null) return incoming
    // If middleware has read the body, Hono has it in its cache.
    const { body } = req.raw.bodyUsed ? { body: cachedBody(this.#context) } : req.raw
    const readable = body === null ? Readable.from([]) : Readable.fromWeb(body as NodeReadableStream)
    // Readers notice a failure by the `close` event.
    return readable.on('error', () => undefined)
  }

  /** Ends the exchange when the stream ends, and logs a failure. */
  #watch(stream: ReadableStream<Uint8Array>, logger: Logger): FinalResponse['body'] {
    const { method, requestId } = this.request
    const onFailure = (error: unknown): void =>
      logger.warn('An export ended before its client had all of it', { request_id: requestId, error: String(error) })
    // Hono drops the body of a response to HEAD without cancelling it.
    if (method === 'HEAD') {
      void stream.cancel().catch(onFailure)
      return ''
    }
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
    void stream
      .pipeTo(writable)
      .catch(onFailure)
      .finally(() => this.#close())
    return readable
  }

  #close(): void {
    for (const listener of this.#closeListeners.splice(0)) listener()
  }
}

const cachedBody = ({ req }: Context): ReadableStream<Uint8Array> =>
  new ReadableStream({
    start: async (controller) => {
      controller.enqueue(new Uint8Array(await req.arrayBuffer()))
      controller.close()
    },
  })

/** Leaves out the placeholders of the prefix under which the gateway is mounted. */
const ownPathValues = (context: Context): HttpRequest['pathValues'] => {
  const values: Record<string, string> = context.req.param()
  const ownPath = routePath(context).slice(baseRoutePath(context).length).split('/')
  return Object.fromEntries(Object.entries(values).filter(([name]) => ownPath.includes(`:${name}`)))
}

const onAbortOf =
  (signal: AbortSignal): OnDisconnect =>
  (listener) => {
    if (signal.aborted) listener()
    else signal.addEventListener('abort', listener, { once: true })
    return () => signal.removeEventListener('abort', listener)
  }
