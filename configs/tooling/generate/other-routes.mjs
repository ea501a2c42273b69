/** The manual's table of the routes that have no operation. */
import { code, section } from './markdown.mjs'

/** What the routes are for. A route of the gateway that is neither here nor in `REFUSALS` is an error. */
const PURPOSES = [
  ['GET /healthz, GET /health', '200 if the server is running'],
  ['GET /readyz', '200 if the server is connected to a node'],
  ['GET /metrics', '[metrics](operations.md#metrics)'],
  ['GET /openapi.json, GET /docs', 'the description of the API'],
  ['GET /, GET /assets/{file}', 'the [dashboard](dashboard.md)'],
  ['GET /version, GET /v1, GET /v2, GET /v3', 'the versions of dbcluster and of the libSQL protocol'],
  [
    'POST /v1/execute, POST /v1/batch, POST /v2/pipeline, POST /v3/pipeline, POST /v3/cursor, GET /dump',
    '[libSQL clients](libsql.md#the-address), with a credential',
  ],
  [
    'GET /info, GET /export/{generation}, GET /sync/{generation}/{start}/{end}',
    '[embedded replicas](embedded-replicas.md), with a credential',
  ],
].map(([routes, purpose]) => ({ routes: routes.split(', '), purpose }))

/** These routes only return an error with a hint, so the manual omits them. */
const REFUSALS = [
  'GET /sync/*',
  'POST /sync/*',
  'POST /pull-updates',
  'POST /wal_log.ReplicationLog/*',
  'POST /db/v1/execute',
  'POST /db/v1/batch',
  'POST /db/v2/pipeline',
  'POST /db/v3/pipeline',
]

/** @throws if the routes differ from those that this file describes */
export const otherRoutesSection = (routes) => {
  // The routes of libSQL also exist below a database's prefix, and some with a doubled slash.
  const served = new Set(routes.map((route) => route.replace(' /db/{database}/', ' /').replace(' //', ' /')))
  const known = new Set([...PURPOSES.flatMap((row) => row.routes), ...REFUSALS])
  const faults = [
    ...[...served].filter((route) => !known.has(route)).map((route) => `${route} needs a row`),
    ...[...known].filter((route) => !served.has(route)).map((route) => `the gateway has no route ${route}`),
  ]
  if (faults.length > 0) throw new Error(`configs/tooling/generate/other-routes.mjs: ${faults.join('; ')}`)
  const rows = PURPOSES.map((row) => [row.routes.map(code).join(', '), row.purpose])
  const text = 'These routes need no credential, unless their row says so.'
  return section({ heading: 'Other routes', text, columns: ['route', 'serves'] }, rows)
}
