import type { RequestListener } from 'node:http'
import { getRequestListener, type HttpBindings } from '@hono/node-server'
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response'
import { type Context, Hono } from 'hono'
import { cors } from 'hono/cors'
import { RATE_HEADERS } from '../response/rate-headers.js'
import { type Found, honoPath, type Route, refusingRoutes } from './router.js'

/** Answers a request by itself, with these headers beside its own. */
export type Serve = (found: Found, bindings: HttpBindings, headers: Readonly<Record<string, string>>) => Promise<void>

type Env = { Bindings: HttpBindings }

/** Paths that pages of other origins may call. */
const SHARED = ['/v1/*', '/v2/*', '/v3/*', '/db/*']
const EXPOSED = ['X-Request-Id', 'Retry-After', 'X-Served-By', 'Server-Timing', ...RATE_HEADERS]

/** All routes as a Hono app, which knows about pages of other origins and about addresses that are not served. */
export const createApp = (
  routes: readonly Route[],
  { corsOrigins }: { readonly corsOrigins: readonly string[] },
  serve: Serve,
): RequestListener => {
  const app = new Hono<Env>()
  const isForAll = corsOrigins.includes('*')
  if (corsOrigins.length > 0) {
    const origin = isForAll ? '*' : [...corsOrigins]
    const allow = cors({ origin, allowMethods: ['GET', 'POST', 'DELETE'], exposeHeaders: EXPOSED, maxAge: 600 })
    for (const path of SHARED) app.use(path, allow)
  }
  const handle =
    (route: Route) =>
    async ({ env, req, res }: Context<Env>): Promise<Response> => {
      const found = {
        route,
        search: new URL(req.url).search,
        pathValues: req.param() as Readonly<Record<string, string>>,
      }
      const vary = corsOrigins.length > 0 && !isForAll ? { vary: 'Origin' } : {}
      await serve(found, env, { ...Object.fromEntries(res.headers), ...vary })
      return RESPONSE_ALREADY_SENT
    }
  const { ofPaths, other } = refusingRoutes(routes)
  for (const route of routes) app.on(route.method, honoPath(route), handle(route))
  for (const route of ofPaths) app.all(route.path, handle(route))
  app.notFound(handle(other))
  // Answers are written here, and so is what is left of a body taken care of.
  return getRequestListener(app.fetch, { overrideGlobalObjects: false, autoCleanupIncoming: false }) as RequestListener
}
