/**
 * An npm registry in memory, on loopback, for the check of publishing. It prints its URL. It redirects requests for the
 * packages of others to the registry that its argument names, and never does that for ours.
 */
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const OURS = /^(dbcluster|@dbcluster\/[^/]+)(?:\/-\/(.+))?$/
const upstream = process.argv[2].replace(/\/$/, '')

/** By name, what was published: the manifest of each version, and its tarball in `_attachments`. */
const published = new Map()

const server = createServer(async (request, response) => {
  const answer = (status, body, headers = { 'content-type': 'application/json' }) =>
    response.writeHead(status, headers).end(Buffer.isBuffer(body) ? body : JSON.stringify(body))
  const [, name, file] = OURS.exec(decodeURIComponent(request.url.slice(1).split('?')[0])) ?? []
  if (name === undefined) {
    if (request.method === 'GET') return answer(302, {}, { location: `${upstream}${request.url}` })
    return answer(404, { error: 'only the packages of dbcluster are published here' })
  }
  if (request.method === 'PUT') {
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
