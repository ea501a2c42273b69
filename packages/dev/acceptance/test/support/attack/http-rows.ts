import { createGateway } from '@dbcluster/gateway'
import type { Logger, OperationName } from '@dbcluster/protocol'
import { type SampleRequest, sampleRequests } from '@dbcluster/testkit'
import type { AttackRow } from './attack.js'
import { READS, READS_OF_TRANSFERS } from './reads.js'

/** What a gateway tells everybody, by SECURITY.md. */
const PUBLIC_PAGES: readonly string[] = [
  '/',
  '/assets/:file',
  '/healthz',
  '/readyz',
  '/metrics',
  '/openapi.json',
  '/docs',
]
/** What libSQL clients ask before they show a token, of any database. */
const isPublic = (path: string): boolean =>
  PUBLIC_PAGES.includes(path) || /^(\/db\/:database)?\/(v[123]|health|version)$/.test(path)

/** A libSQL client asks here when its URL lacks the last slash. The gateway explains that to everybody, and tells nothing else. */
const isMistyped = (path: string): boolean => /^\/db\/v[123]\/(pipeline|execute|batch)$/.test(path)

/** The same holds for the protocols of replication that it lacks. */
const isUnsupported = (route: string): boolean => /\/(sync\/\*|pull-updates|wal_log.*)$/.test(route)

/** No log has generation 2, so a reader gets no page either. */
const syncRequest = (route: string, database: string): SampleRequest | undefined => {
  if (!/^GET .*\/(info|:generation|:end)$/.test(route)) return undefined
  const path = route.slice(4).replace(':database', database).replace(':generation', '2').replace(':start/:end', '1/129')
  return { endpoint: route, op: 'sync', method: 'GET', path }
}

const dumpRequest = (route: string, database: string): SampleRequest | undefined =>
  /^GET .*\/dump$/.test(route)
    ? { endpoint: route, op: 'export', method: 'GET', path: route.slice(4).replace(':database', database) }
    : undefined

/** Its database does not exist, and a reader cannot create it. The other routes of libSQL have that error within a 200. */
const FAILS_FOR_READERS = '/v1/execute'

/** A read in the protocol of libSQL clients. */
const stmt = { sql: 'SELECT 1' }
const LIBSQL_READS: Readonly<Record<string, unknown>> = {
  pipeline: { baton: null, requests: [{ type: 'execute', stmt }, { type: 'close' }] },
  execute: { stmt },
  batch: { batch: { steps: [{ stmt }] } },
  cursor: { baton: null, batch: { steps: [{ stmt }] } },
}

const libsqlRequest = (route: string, database: string): SampleRequest | undefined => {
  const [, path, what] = /^POST ((?:\/db\/:database)?\/v[123]\/(pipeline|cursor|execute|batch))$/.exec(route) ?? []
  if (path === undefined || what === undefined) return undefined
  const json = LIBSQL_READS[what]
  return { endpoint: route, op: 'query', method: 'POST', path: path.replace(':database', database), json }
}

const nothing = (): void => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }

/** Every route that a gateway has, as `GET /v1/database/list`. */
const routesOfGateway = (): readonly string[] =>
  createGateway()({ transport: {} as never, logger: SILENT })
    .routes.filter(({ method }) => method !== 'ALL')
    // The samples of the API have the braces of OpenAPI.
    .map(({ method, path }) => `${method} ${path.startsWith('/v1/') ? path.replaceAll(/:(\w+)/g, '{$1}') : path}`)
    // Hono lists a route once for each of its middleware.
    .filter((route, index, all) => all.indexOf(route) === index)

/** The routes of a gateway, each with a request. @throws Error when a route has no sample: it would not be attacked */
export const sampledRoutes = (database: string) => {
  const samples = new Map(sampleRequests(database).map((sample) => [sample.endpoint, sample]))
  return routesOfGateway().map((route) => {
    const [method = '', path = ''] = route.split(' ')
    const sample =
      samples.get(route) ??
      libsqlRequest(route, database) ??
      syncRequest(route, database) ??
      dumpRequest(route, database)
    if (sample === undefined && !isPublic(path) && !isMistyped(path) && !isUnsupported(route))
      throw new Error(`${route} is attacked by nobody`)
    return { route, method, path, sample }
  })
}

/** An attack on each route of a gateway. */
export const httpRows = (baseUrl: string, database: string): readonly AttackRow[] =>
  sampledRoutes(database).map(({ route, method, path, sample }) => {
    const url = `${baseUrl}${sample?.path ?? path}`
    const json = sample?.json === undefined ? undefined : JSON.stringify(sample.json)
    return {
      target: `gateway ${route}`,
      attempts: ({ credential }) => [
        {
          kind: 'http',
          url,
          method,
          headers: {
            ...(credential === '' ? {} : { 'x-api-key': credential }),
            ...(json === undefined ? {} : { 'content-type': 'application/json' }),
          },
          ...(json === undefined ? {} : { body: json }),
        },
      ],
      outcome: ({ outcome, status }) => String(status ?? outcome),
      // The path of the dashboard's files has its placeholder here, and no file has that name.
      held: ({ reads }) => {
        if (isUnsupported(route)) return ['409']
        if (reads && path.includes(':generation')) return [path.startsWith('/db/') ? '409' : '400']
        if (reads && /^\/+dump$/.test(path)) return ['400']
        if (isMistyped(path) || (reads && path === FAILS_FOR_READERS)) return ['400']
        return path.startsWith('/assets/') ? ['404'] : heldStatus(sample?.op, reads)
      },
    }
  })

const heldStatus = (op: OperationName | undefined, reads: boolean): readonly string[] => {
  if (op === undefined) return ['200']
  if (!reads) return ['401']
  if (READS_OF_TRANSFERS.includes(op)) return ['404']
  return READS.includes(op) ? ['200'] : ['403']
}
