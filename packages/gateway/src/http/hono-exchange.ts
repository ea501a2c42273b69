import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import type { ReadableStream as NodeReadableStream } from 'node:stream/web'
import type { Logger } from '@dbcluster/protocol'
import type { Context } from 'hono'
import { baseRoutePath, routePath } from 'hono/route'
import type { StatusCode } from 'hono/utils/http-status'
import { readRequestId } from '../request/headers.js'
import type { FinalResponse, HttpRequest, HttpResponse, OnDisconnect } from '../request/request.js'
import type { Admission } from '../request/route.js'
import { EVENTS_TYPE } from '../response/event-stream.js'
import { isEncrypted, onCloseOf, onDisconnectOf, onStopOf } from './node-http.js'

/** The Hono environment of a gateway. */
export interface GatewayEnv {
  /** The request and response of Node.js, if its HTTP server serves the app. */
  Bindings: { readonly incoming?: IncomingMessage; readonly outgoing?: ServerResponse }
}

/** The bindings that the gateway's own listener passes. With them, bodies do not have to pass through web streams. */
export interface ListenerBindings extends Required<GatewayEnv['Bindings']> {
  /** The web request that wraps `incoming`. Middleware may replace it. */
  readonly original: Request
  /** Whether the app is the gateway itself. Then only CORS runs around a route, and nothing reads the web response. */
  readonly isUnmounted: boolean
  /**
   * Set by the gateway: its body, and the headers that the web response lacks. They are valid as long as the web response
   * still has the body `stream`.
   */
  sent?: { readonly stream: ReadableStream | null } & Omit<FinalResponse, 'status'>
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
    const queryStart = url.indexOf('?')
    const headers = { get: (name: string) => raw.headers.get(name) ?? (name === 'host' ? new URL(url).host : null) }
    this.request = {
      requestId: readRequestId(headers),
      method,
      path,
      search: queryStart < 0 ? '' : new URL(url).search,
      pathValues: ownPathValues(context),
      headers,
      isEncrypted: incoming === undefined ? url.startsWith('https:') : isEncrypted(incoming),
      openBody: () => this.#openBody(),
      onDisconnect: outgoing === undefined ? onAbortOf(raw.signal) : onDisconnectOf(outgoing),
      onClose: outgoing === undefined ? (listener) => void this.#closeListeners.push(listener) : onCloseOf(outgoing),
      onStop: outgoing && onStopOf(outgoing),
    }
  }

  /**
   * Converts the final response to a web response.
   * @param isVisible whether middleware may read it. If not, it stays empty, because web streams are slow to create.
   */
  toWebResponse({ status, headers, body }: FinalResponse, logger: Logger, isVisible: boolean): Response {
    // The usual end of an event stream is that its client leaves. The response of Node.js reports that by itself.
    const isEvents = body instanceof ReadableStream && headers.includes(EVENTS_TYPE)
    const isWatched = body instanceof ReadableStream && !(isEvents && this.#bindings.outgoing !== undefined)
    const source = isWatched ? this.#watch(body, isEvents ? undefined : logger) : body
    if (!(source instanceof ReadableStream)) this.#close()
    const web = isVisible
      ? this.#context.newResponse(source as string | ReadableStream, status as StatusCode, toRecord(headers))
      : new Response(null, { status })
    if (this.#bindings.original !== undefined) {
      this.#bindings.sent = { stream: web.body, headers: isVisible ? [] : headers, body: source }
    }
    return web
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
  #watch(stream: ReadableStream<Uint8Array>, logger: Logger | undefined): FinalResponse['body'] {
    const { method, requestId } = this.request
    const onFailure = (error: unknown): void =>
      logger?.warn('An export ended before its client had all of it', { request_id: requestId, error: String(error) })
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

const toRecord = (headers: FinalResponse['headers']): Record<string, string> => {
  const record: Record<string, string> = {}
  for (let index = 0; index < headers.length; index += 2) record[headers[index] ?? ''] = headers[index + 1] ?? ''
  return record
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
  const prefix = baseRoutePath(context)
  if (!prefix.includes(':')) return values
  const ownPath = routePath(context).slice(prefix.length).split('/')
  return Object.fromEntries(Object.entries(values).filter(([name]) => ownPath.includes(`:${name}`)))
}

/** Treats the abort of a signal as a disconnect. */
export const onAbortOf =
  (signal: AbortSignal): OnDisconnect =>
  (listener) => {
    if (signal.aborted) listener()
    else signal.addEventListener('abort', listener, { once: true })
    return () => signal.removeEventListener('abort', listener)
  }
