import type { RequestListener } from 'node:http'
import type { Route } from '../request/route.js'
import { createSender, fromNodeRequest } from './node-http.js'
import type { Responder } from './responder.js'

/** The POST routes that carry most requests. DESIGN.md has the measurement that justifies the shortcut. */
const HOT_PATHS = [
  '/v1/database/query',
  '/v1/database/exec',
  '/v1/database/batch',
  '/v1/database/transaction',
  '/v2/pipeline',
  '/v3/pipeline',
  '/db/:database/v2/pipeline',
  '/db/:database/v3/pipeline',
]
const DATABASE_PIPELINE = /^\/db\/([\w-]+)\/v([23])\/pipeline$/

/**
 * Serves the hot routes without Hono, with the same responder, guard and handler. All other requests go to `fallback`, and so
 * does a request with an `Origin` header, a query string or an escaped path.
 */
export const withShortcut = (
  fallback: RequestListener,
  routes: readonly Route[],
  respond: Responder,
): RequestListener => {
  const hot = new Map(routes.filter(({ path }) => HOT_PATHS.includes(path)).map((route) => [route.path, route]))
  const fixed = new Map([...hot].filter(([path]) => !path.includes(':')))
  const [version2, version3] = [hot.get('/db/:database/v2/pipeline'), hot.get('/db/:database/v3/pipeline')]
  const send = createSender()
  return (incoming, outgoing) => {
    const { method, url = '', headers } = incoming
    if (method !== 'POST' || headers.origin !== undefined) return fallback(incoming, outgoing)
    const match = DATABASE_PIPELINE.exec(url)
    const route = match === null ? fixed.get(url) : match[2] === '2' ? version2 : version3
    if (route?.guard === undefined) return fallback(incoming, outgoing)
    const request = fromNodeRequest(incoming, outgoing, match === null ? {} : { database: match[1] ?? '' })
    const next = () => route.guard(request, (admission) => route.handle(request, admission))
    void respond(route, request, next)
      .then((response) => send(outgoing, response))
      .catch((error: Error) => outgoing.destroy(error))
  }
}
