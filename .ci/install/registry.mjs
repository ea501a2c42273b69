/**
 * An npm registry in memory, on loopback, for the check of publishing. It prints its URL. It redirects requests for the
 * packages of others to the registry that its argument names, and never does that for ours.
 *
 * It accepts only trusted publishing: npm exchanges the identity token of a workflow for a token that publishes one package.
 * `GET /identity` stands in for GitHub, which gives out the identity tokens.
 */
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const OURS = /^(dbcluster|@dbcluster\/[^/]+)(?:\/-\/(.+))?$/
const EXCHANGE = /^-\/npm\/v1\/oidc\/token\/exchange\/package\/(.+)$/
/** It has no claims, so npm signs no provenance, which would need Sigstore. */
const IDENTITY = 'identity'
const upstream = process.argv[2].replace(/\/$/, '')

/** By name, what was published: the manifest of each version, and its tarball in `_attachments`. */
const published = new Map()

const server = createServer(async (request, response) => {
  const answer = (status, body, headers = { 'content-type': 'application/json' }) =>
    response.writeHead(status, headers).end(Buffer.isBuffer(body) ? body : JSON.stringify(body))
  const path = decodeURIComponent(request.url.slice(1).split('?')[0])
  const hasToken = (token) => request.headers.authorization === `Bearer ${token}`
  if (path === 'identity') return answer(200, { value: IDENTITY })
  if (EXCHANGE.test(path) && hasToken(IDENTITY)) return answer(201, { token: `publishes-${EXCHANGE.exec(path)[1]}` })
  const [, name, file] = OURS.exec(path) ?? []
  if (name === undefined) {
    if (request.method === 'GET') return answer(302, {}, { location: `${upstream}${request.url}` })
    return answer(404, { error: 'only the packages of dbcluster are published here' })
  }
  if (request.method === 'PUT') {
    if (!hasToken(`publishes-${name}`)) return answer(401, { error: `the token does not publish ${name}` })
    if (published.has(name)) return answer(403, { error: `${name} is published already` })
    published.set(name, await json(request))
    return answer(201, { ok: true })
  }
  if (!published.has(name)) return answer(404, { error: `${name} was not published` })
  const { _attachments: tarballs, ...packument } = published.get(name)
  if (file === undefined) return answer(200, packument)
  return answer(200, Buffer.from(Object.values(tarballs)[0].data, 'base64'), {})
})

server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}/`))
// The check has ended, in whatever way.
process.stdin.on('end', () => process.exit()).resume()
