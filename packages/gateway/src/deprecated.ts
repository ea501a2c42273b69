import { createServer, type IncomingMessage, type RequestListener, request, type ServerResponse } from 'node:http'
import { Duplex, pipeline, Readable } from 'node:stream'
import type { ReadableStream as NodeStream } from 'node:stream/web'
import { errorTraits } from '@dbcluster/protocol'
import { getRequestListener } from '@hono/node-server'
import { type Context, Hono } from 'hono'
import { basePath } from 'hono/route'
import type { Registry } from 'prom-client'
import { honoPath, type Route } from './http/router.js'
import { addProcessMetrics } from './metrics.js'

/** @deprecated Use {@link addProcessMetrics}. */
export const createProcessRegistry = (): Registry => addProcessMetrics()

/** @deprecated Use the `listener` of a gateway, which needs no Hono. */
export interface GatewayEnv {
  /** Node's own request and response, when it is served by Node. */
  Bindings: { readonly incoming?: IncomingMessage; readonly outgoing?: ServerResponse }
}

/** Headers of one connection, which an answer does not take along. */
const HOP_HEADERS = new Set(['connection', 'keep-alive', 'transfer-encoding'])

/** Serves any Hono app to Node's HTTP server. */
export const listenerOf = (app: Pick<Hono<GatewayEnv>, 'fetch'>): RequestListener =>
  getRequestListener((given, env) => app.fetch(given, env), { overrideGlobalObjects: false }) as RequestListener

/**
 * A gateway as the Hono app that it was in the first release. Each request of the app goes to the listener over a
 * connection in memory. The app's own `listener` takes that slower way only after a program has added to the app.
 */
export const asHonoApp = (
  routes: readonly Pick<Route, 'method' | 'path'>[],
  { listener, isShared }: { readonly listener: RequestListener; readonly isShared: boolean },
): Hono<GatewayEnv> & { readonly listener: RequestListener } => {
  const app = new Hono<GatewayEnv>()
  const send = createSender(listener)
  // Another app may have mounted this one under a prefix.
  const handler = (context: Context<GatewayEnv>): Promise<Response> => send(context, basePath(context))
  for (const route of routes) {
    // `routes` names a path as the API's description does, and also as Hono needs it.
    for (const path of new Set([route.path, honoPath(route)])) app.on(route.method, path, handler)
  }
  if (isShared) app.options('/v1/*', handler)
  app.notFound((context) => send(context, ''))
  const [count, throughApp] = [app.routes.length, listenerOf(app)]
  const either: RequestListener = (incoming, outgoing) =>
    (app.routes.length === count ? listener : throughApp)(incoming, outgoing)
  return Object.assign(app, { listener: either })
}

const createSender = (listener: RequestListener) => {
  const server = createServer({ requestTimeout: 0 }, listener)
  return ({ req, env }: Context<GatewayEnv>, prefix: string): Promise<Response> =>
    new Promise((resolve, reject) => {
      const { method, body, signal } = req.raw
      const { host, pathname, search } = new URL(req.url)
      const [near, far] = MemorySocket.pair()
      // Decides whether answers demand HTTPS.
      server.emit(
        'connection',
        Object.assign(far, { encrypted: Reflect.get(env?.incoming?.socket ?? {}, 'encrypted') }),
      )
      const path = `/${pathname.slice(prefix.length).replace(/^\//, '')}${search}`
      const headers = { host, ...req.header(), connection: 'close' }
      const sent = request({ method, path, headers, signal, createConnection: () => near }, (answer) =>
        resolve(toResponse(answer)),
      ).on('error', (error) =>
        signal.aborted ? resolve(new Response(null, { status: errorTraits('CANCELLED').status })) : reject(error),
      )
      // A gateway may answer before it has read the body.
      if (body === null) sent.end()
      else pipeline(Readable.fromWeb(body as NodeStream), sent, () => undefined)
    })
}

const toResponse = (answer: IncomingMessage): Response => {
  const status = answer.statusCode ?? 500
  const headers = Object.entries(answer.headers)
    .filter(([name]) => !HOP_HEADERS.has(name))
    .map(([name, value]): [string, string] => [name, String(value)])
  const body = status === 204 ? void answer.resume() : (Readable.toWeb(answer) as ReadableStream)
  return new Response(body, { status, headers })
}

/** One end of a connection in memory, with as much of a socket as Node's HTTP code and the listener use. */
class MemorySocket extends Duplex {
  #other: MemorySocket = this
  /** Lets the other end write again. */
  #onRead: (() => void) | undefined

  static pair(): readonly [MemorySocket, MemorySocket] {
    const [a, b] = [new MemorySocket(), new MemorySocket()]
    a.#other = b
    b.#other = a
    return [a, b]
  }

  override _read(): void {
    const onRead = this.#onRead
    this.#onRead = undefined
    onRead?.()
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    // Later, as over a network: a parser must not get data while it runs.
    setImmediate(() => {
      if (this.#other.destroyed || this.destroyed || this.#other.push(chunk)) done()
      else this.#other.#onRead = done
    })
  }

  override _final(done: () => void): void {
    this.#other.push(null)
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#other.push(null)
    this._read()
    done(error)
  }

  setTimeout(): this {
    return this
  }

  destroySoon(): void {
    this.end(() => this.destroy())
  }
}
