import type { Transport } from '@dbcluster/client'
import type { GatewayConfig } from '../config.js'
import type { GatewayMetrics } from '../metrics.js'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { Route } from '../request/route.js'
import { writeBody } from '../response/body.js'
import { createDashboard } from './dashboard.js'
import { createDocs } from './docs.js'
import { createOpenApi } from './openapi.js'

/** Collaborators of the public routes. */
export interface SiteComponents {
  readonly transport: Transport
  readonly metrics: GatewayMetrics
  readonly config: GatewayConfig
  readonly whyCutOff?: (() => Promise<string | undefined>) | undefined
}

/** Creates the routes that need no credential: dashboard, health, readiness, metrics and API documentation. */
export const createSite = ({ transport, metrics, config, whyCutOff }: SiteComponents): readonly Route[] => {
  let openApi: HttpResponse | undefined
  const docs = createDocs(config.version)
  const pages: Readonly<Record<string, (request: HttpRequest) => HttpResponse | Promise<HttpResponse>>> = {
    '/healthz': () => json(writeBody({ status: 'ok' }, 'plain')),
    '/readyz': async ({ search }) => {
      const status = transport.status()
      const needsMajority = new URLSearchParams(search).has('majority')
      const reason = status.ready ? (needsMajority ? await whyCutOff?.() : undefined) : status.reason
      if (reason === undefined) return json(writeBody({ status: 'ready' }, 'plain'))
      const { headers, body } = json(writeBody({ status: 'unavailable', reason }, 'plain'))
      return { status: 503, headers: { ...headers, 'retry-after': '1' }, body }
    },
    '/metrics': async () => ({
      status: 200,
      headers: { 'content-type': metrics.registry.contentType },
      body: await metrics.registry.metrics(),
    }),
    '/openapi.json': () => {
      openApi ??= json(JSON.stringify(createOpenApi(config.version)))
      return openApi
    },
    '/docs': () => docs,
  }
  return [
    ...Object.entries(pages).map(([path, page]) => ({
      method: 'GET',
      path,
      handle: async (request: HttpRequest) => page(request),
    })),
    ...createDashboard(config.dashboardDirectory, docs),
  ]
}

const json = (body: string): HttpResponse => ({ status: 200, headers: { 'content-type': 'application/json' }, body })
