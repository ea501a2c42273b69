import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { type Context, Hono, type MiddlewareHandler, type Next } from 'hono'
import { cors } from 'hono/cors'
import type { GatewayConfig } from '../config.js'
import type { HttpResponse } from '../request/request.js'
import { type Guard, honoPath, type Route } from '../request/route.js'
import { RATE_HEADERS } from '../response/rate-headers.js'
import { createNotFoundRoute, createWrongMethodRoutes } from './fallback-routes.js'
import { type GatewayEnv, HonoExchange } from './hono-exchange.js'
import type { Responder } from './responder.js'

/** Collaborators of the Hono app. */
export interface AppComponents {
  readonly config: Pick<GatewayConfig, 'corsOrigins'>
  readonly respond: Responder
  readonly logger: Logger
}

/** The context variable that holds the {@link HonoExchange}. */
const EXCHANGE = 'dbclusterExchange'
/** Paths that pages of other origins may call. The SDK probes its URLs at `/readyz`. */
const CORS_PATHS = ['/v1/*', '/v2/*', '/v3/*', '/db/*', '/readyz']
const EXPOSED_HEADERS = ['X-Request-Id', 'Retry-After', 'X-Node', 'X-Served-By', 'Server-Timing', ...RATE_HEADERS]

/** Creates the Hono app. A request passes CORS, the responder and the guard of its route, and then reaches the handler. */
export const createApp = (routes: readonly Route[], components: AppComponents): Hono<GatewayEnv> => {
  const { config, respond, logger } = components
  const app = new Hono<GatewayEnv>()
  if (config.corsOrigins.length > 0) for (const path of CORS_PATHS) app.use(path, corsMiddleware(config.corsOrigins))
  for (const route of [...routes, ...createWrongMethodRoutes(routes)]) {
    const guards = route.guard === undefined ? [] : [guardMiddleware(route.guard)]
    app.on(route.method, [honoPath(route)], responderMiddleware(route, components), ...guards, handlerOf(route))
  }
  const notFound = createNotFoundRoute(routes)
  return app.notFound(async (context) => {
    const exchange = new HonoExchange(context)
    const { request } = exchange
    return exchange.toWebResponse(await respond(notFound, request, () => notFound.handle(request)), logger, true)
  })
}

const corsMiddleware = (origins: readonly string[]): MiddlewareHandler => {
  const allow = cors({
    origin: origins.includes('*') ? '*' : [...origins],
    allowMethods: ['GET', 'POST', 'DELETE'],
    exposeHeaders: EXPOSED_HEADERS,
    maxAge: 600,
  })
  // Only browsers need these headers. No response on these paths may be cached, so `Vary` is not needed either.
  return (context, next) =>
    context.req.header('origin') === undefined && context.req.method !== 'OPTIONS' ? next() : allow(context, next)
}

const responderMiddleware =
  (route: Route, { respond, logger }: AppComponents): MiddlewareHandler =>
  async (context, next) => {
    // For a path that spells out a placeholder, such as `/assets/:file`, Hono runs each middleware twice.
    if (context.get(EXCHANGE) !== undefined) return void (await next())
    const exchange = new HonoExchange(context)
    context.set(EXCHANGE, exchange)
    const response = await respond(route, exchange.request, () => runNext(exchange, next))
    // A route that a program added may call the app with a request of its own.
    const isVisible = context.env?.isUnmounted !== true || context.env.original !== context.req.raw
    context.res = exchange.toWebResponse(response, logger, isVisible)
  }

const guardMiddleware =
  (guard: Guard): MiddlewareHandler =>
  async (context, next) => {
    const exchange = exchangeOf(context)
    if (exchange.admission !== undefined) return void (await next())
    const response = guard(exchange.request, (admission) => {
      exchange.admission = admission
      return runNext(exchange, next)
    })
    // The responder handles a rejection.
    await response.catch(() => undefined)
    exchange.response = response
  }

const handlerOf =
  (route: Route): MiddlewareHandler =>
  async (context) => {
    const exchange = exchangeOf(context)
    const { request, admission } = exchange
    if (route.guard === undefined) exchange.response = route.handle(request)
    else if (admission !== undefined) exchange.response = route.handle(request, admission)
  }

/**
 * Runs the rest of the route. Errors travel in the exchange and not through Hono, because Hono would pass them to the
 * `onError` of an app that mounts the gateway.
 */
const runNext = async (exchange: HonoExchange, next: Next): Promise<HttpResponse> => {
  await next()
  if (exchange.response === undefined) throw new DbClusterError('INTERNAL', 'the route produced no response')
  return exchange.response
}

const exchangeOf = (context: Context): HonoExchange => context.get(EXCHANGE)
