import type { RequestListener } from 'node:http'
import type { Transport } from '@dbcluster/client'
import type { Logger } from '@dbcluster/protocol'
import type { Hono } from 'hono'
import type { Registry } from 'prom-client'
import { type GatewayInit, resolveConfig } from './config.js'
import { ENDPOINTS } from './endpoints/all.js'
import { FILE_ENDPOINTS, serveFile } from './endpoints/files.js'
import { serveEndpoint } from './endpoints/serve-endpoint.js'
import { serveWatch } from './endpoints/serve-watch.js'
import { ResourceLimiter } from './guards/resource-limiter.js'
import { createApp } from './http/app.js'
import type { GatewayEnv } from './http/hono-exchange.js'
import { createListener } from './http/listener.js'
import { createResponder } from './http/responder.js'
import { withShortcut } from './http/shortcut.js'
import { createLibsqlRoutes } from './libsql/routes.js'
import { LibsqlSockets } from './libsql/sockets.js'
import { createMetrics } from './metrics.js'
import { RATE_CHECK_INTERVAL_MS } from './request/body.js'
import { SharedInterval } from './request/shared-interval.js'
import { createSite } from './site/site.js'

/** Collaborators of a gateway. */
export interface GatewayComponents {
  /** Carries operations to the nodes. The caller connects and closes it. */
  readonly transport: Transport
  readonly logger: Logger
  /** Registry for the gateway's metrics. @default a new registry */
  readonly registry?: Registry
  /** For `/readyz?majority` of a node: why it reaches no majority of its network, or undefined if it does. @default it does */
  readonly whyCutOff?: () => Promise<string | undefined>
  /** The node that serves this API, for the header `X-Node`. A gateway has none. */
  readonly peerId?: string
}

/** A gateway: a Hono app with all routes. Pass it to `serveGateway`, or mount it in another Hono app. */
export interface GatewayApp extends Hono<GatewayEnv> {
  /** Serves the app to the HTTP server of Node.js. The hot routes take a shortcut past Hono. */
  readonly listener: RequestListener
  /** Serves libSQL clients over WebSockets. */
  readonly sockets: Pick<LibsqlSockets, 'upgrade' | 'close'>
}

/**
 * Creates the HTTP API over a transport. The gateway does not verify credentials. The nodes do that.
 * @throws DbClusterError `CONFIG_INVALID`
 */
export const createGateway =
  (init: GatewayInit = {}) =>
  ({ transport, logger, registry, whyCutOff, peerId }: GatewayComponents): GatewayApp => {
    const config = resolveConfig(init)
    const metrics = createMetrics(registry)
    const rateChecks = new SharedInterval(RATE_CHECK_INTERVAL_MS)
    const components = { transport, config, limiter: new ResourceLimiter(config), rateChecks, logger, metrics }
    const routes = [
      ...ENDPOINTS.map((endpoint) =>
        endpoint.op === 'watch' ? serveWatch(endpoint, components) : serveEndpoint(endpoint, components),
      ),
      ...FILE_ENDPOINTS.map((endpoint) => serveFile(endpoint, components)),
      ...createLibsqlRoutes(components),
      ...createSite({ ...components, whyCutOff }),
    ]
    const respond = createResponder({ metrics, logger, peerId })
    const app = createApp(routes, { config, respond, logger })
    const listener = withShortcut(createListener(app, { isUnmounted: true }), routes, respond)
    return Object.assign(app, { listener, sockets: new LibsqlSockets(components) })
  }
