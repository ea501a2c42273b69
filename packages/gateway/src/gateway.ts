import type { RequestListener } from 'node:http'
import type { Transport } from '@dbcluster/client'
import type { Logger } from '@dbcluster/protocol'
import type { Hono } from 'hono'
import type { RouterRoute } from 'hono/types'
import type { Registry } from 'prom-client'
import { type GatewayInit, resolveConfig } from './config.js'
import { asHonoApp, type GatewayEnv } from './deprecated.js'
import { ENDPOINTS } from './endpoints/all.js'
import { FILE_ENDPOINTS, serveFile } from './endpoints/files.js'
import { serveEndpoint } from './endpoints/serve-endpoint.js'
import { ResourceLimiter } from './guards/resource-limiter.js'
import { createListener } from './http/listener.js'
import type { Route } from './http/router.js'
import { createLibsqlRoutes } from './libsql/routes.js'
import { LibsqlSockets } from './libsql/sockets.js'
import { createMetrics } from './metrics.js'
import { createSite } from './site/site.js'

/** Collaborators of a gateway. */
export interface GatewayComponents {
  /** Carries operations to the nodes. The caller connects and closes it. */
  readonly transport: Transport
  readonly logger: Logger
  /** Registry for the gateway's metrics. @default a new registry */
  readonly registry?: Registry
}

/** A gateway, for `serveGateway`. It is a Hono app too, whose `fetch` and `request` are slower than its `listener`. */
export interface GatewayApp extends Hono<GatewayEnv> {
  routes: (Pick<Route, 'method' | 'path'> & RouterRoute)[]
  readonly listener: RequestListener
  /** For connections that go on as WebSockets. */
  readonly sockets: Pick<LibsqlSockets, 'upgrade' | 'close'>
}

/**
 * The HTTP API over a transport. It decides nothing about credentials: nodes do.
 * @throws DbClusterError `CONFIG_INVALID`
 */
export const createGateway =
  (init: GatewayInit = {}) =>
  ({ transport, logger, registry }: GatewayComponents): GatewayApp => {
    const config = resolveConfig(init)
    const metrics = createMetrics(registry)
    const components = { transport, config, limiter: new ResourceLimiter(config), logger, metrics }
    const routes = [
      ...ENDPOINTS.map((endpoint) => serveEndpoint(endpoint, components)),
      ...FILE_ENDPOINTS.map((endpoint) => serveFile(endpoint, components)),
      ...createLibsqlRoutes(components),
      ...createSite(components),
    ]
    const app = asHonoApp(routes, {
      listener: createListener(routes, components),
      isShared: config.corsOrigins.length > 0,
    })
    return Object.assign(app, { sockets: new LibsqlSockets(components) })
  }
