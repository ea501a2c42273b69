import type { Hono } from 'hono'
import type { Registry } from 'prom-client'
import type { GatewayEnv } from './http/hono-exchange.js'
import { addProcessMetrics } from './metrics.js'
import { honoPath, type Route } from './request/route.js'

/** @deprecated Use {@link addProcessMetrics}. */
export const createProcessRegistry = (): Registry => addProcessMetrics()

/** Earlier releases list a path in `routes` as OpenAPI writes it, such as `/v1/keys/{id}`. These entries serve nothing. */
export const listOpenApiPaths = (app: Hono<GatewayEnv>, routes: readonly Route[]): void => {
  for (const route of routes) if (route.path !== honoPath(route)) app.on(route.method, route.path, (_, next) => next())
}
