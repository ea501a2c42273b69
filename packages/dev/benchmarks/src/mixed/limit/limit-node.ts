/**
 * One node of the limit. Its argument is a {@link LimitNodeInit} as JSON, and it sends its parent a message when it listens.
 * It has no credentials, TLS, checks of SQL or handling of failures, so it is only something to compare with.
 */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { type Leader, LedDatabase, type Outcome, type Statement, textOf } from './led-database.js'
import { createLinkServer, openLink } from './link.js'

export interface LimitNodeInit {
  readonly index: number
  /** A node serves HTTP at this port plus its index. */
  readonly firstHttpPort: number
  /** The same for calls of other nodes. */
  readonly firstLinkPort: number
  readonly leaders: readonly Leader[]
}

interface Call extends Statement {
  readonly database: string
  readonly isWrite: boolean
}

const SDK_MEDIA_TYPE = 'application/vnd.dbcluster+json'

const { index, firstHttpPort, firstLinkPort, leaders }: LimitNodeInit = JSON.parse(process.argv[2] ?? '')
const nodeOf = new Map(leaders.map(({ database, node }) => [database, node]))
const led = new Map(leaders.filter(({ node }) => node === index).map((one) => [one.database, new LedDatabase(one)]))
const links: ((call: Call) => Promise<Outcome>)[] = []

const answer = (call: Call): Outcome | Promise<Outcome> => {
  const database = led.get(call.database)
  if (database !== undefined) return call.isWrite ? database.write(call) : database.read(call)
  const node = nodeOf.get(call.database)
  if (node === undefined) return { error: `there is no database ${call.database}` }
  links[node] ??= openLink(firstLinkPort + node)
  return links[node](call)
}

const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const isWrite = request.url === '/v1/database/exec'
  // The SDK also probes its servers and opens its databases.
  if (!isWrite && request.url !== '/v1/database/query') return void response.end('{}')
  const { database, sql, args = [] } = JSON.parse(await textOf(request))
  const outcome = await answer({ database, sql, args, isWrite })
  response.statusCode = outcome.error === undefined ? 200 : 500
  const body = outcome.items && request.headers.accept === SDK_MEDIA_TYPE ? asArrays(outcome.items) : outcome
  response.end(JSON.stringify(body))
}

const asArrays = (items: readonly object[]): object => ({
  columns: Object.keys(items[0] ?? {}),
  rows: items.map((item) => Object.values(item)),
})

// The load keeps a pool of connections, and does not expect an idle one to close.
const http = createServer({ keepAliveTimeout: 0 }, (request, response) => void serve(request, response))
await once(createLinkServer(answer).listen(firstLinkPort + index, '127.0.0.1'), 'listening')
await once(http.listen(firstHttpPort + index, '127.0.0.1'), 'listening')
process.send?.('listening')
