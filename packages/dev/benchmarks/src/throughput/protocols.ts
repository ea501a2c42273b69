import { type ClientInit, createClient } from '@dbcluster/client'
import { bodyOf, HttpLine, requestOf } from './http-line.js'
import type { Question } from './workloads.js'

/** One database at one HTTP server. */
export type HttpAddress =
  | { readonly kind: 'rqlited'; readonly url: string; readonly headers: Readonly<Record<string, string>> }
  | { readonly kind: 'api' | 'libsql'; readonly url: string; readonly key: string; readonly database: string }

type NodeAddress = Exclude<HttpAddress, { kind: 'rqlited' }>

/** Where the load goes, and how it speaks there. */
export type Address =
  | HttpAddress
  /** Each request goes to one of these, chosen at random. All are of the same kind. */
  | { readonly kind: 'spread'; readonly addresses: readonly HttpAddress[] }
  /** One SDK with all URLs. Each request goes to a random database. */
  | {
      readonly kind: 'sdk-http'
      readonly urls: readonly string[]
      readonly key: string
      readonly databases: readonly string[]
    }
  | {
      readonly kind: 'sdk'
      readonly peers: readonly string[]
      readonly networkKey: string
      readonly key: string
      readonly database: string
    }

/** Sends one request after the other. */
interface Line<Request, Answer> {
  /** @throws Error with the text of what went wrong */
  ask(request: Request): Promise<Answer>
  close(): void
}

/** One way to ask questions. What can be done beforehand is done by `prepare`, and what few answers need by `outcome`. */
export interface Protocol<Request = unknown, Answer = unknown> {
  prepare(question: Question): Request
  connect(): Line<Request, Answer>
  /** The returned rows; without rows, how many an insert added. */
  outcome(answer: Answer): unknown
}

/** @returns the protocol of an address; the SDK connects here */
export const protocolOf = async (address: Address): Promise<Protocol> => {
  if (address.kind === 'sdk')
    return sdk({ bootstrapPeers: address.peers, networkKey: address.networkKey, apiKey: address.key }, [
      address.database,
    ])
  if (address.kind === 'sdk-http') return sdk({ url: address.urls, apiKey: address.key }, address.databases)
  return address.kind === 'spread' ? spread(address.addresses) : overHttp(address)
}

const overHttp = (address: HttpAddress): Protocol<Buffer, string> => {
  if (address.kind === 'rqlited') return rqlited(new URL(address.url), address.headers)
  return address.kind === 'api' ? api(address) : libsql(address)
}

/** `/db/execute` also returns the rows of RETURNING. */
const rqlited = (url: URL, headers: Readonly<Record<string, string>>): Protocol<Buffer, string> => ({
  prepare: ({ sql, args, kind, consistency }) =>
    requestOf(
      url,
      kind === 'read' ? `/db/query?level=${consistency}` : '/db/execute',
      [[sql, ...args]],
      Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    ),
  connect: () => new HttpLine(url),
  outcome: (answer) => {
    const { results } = bodyOf(answer) as { results: [{ values?: unknown; rows_affected?: unknown }] }
    return results[0].values ?? results[0].rows_affected
  },
})

const api = (address: NodeAddress): Protocol<Buffer, string> => {
  const { database, key } = address
  const url = new URL(address.url)
  return {
    prepare: ({ sql, args, kind, consistency }) =>
      requestOf(
        url,
        `/v1/database/${kind === 'read' ? 'query' : 'exec'}`,
        { database, sql, args, ...(kind === 'read' ? { consistency } : {}) },
        [`x-api-key: ${key}`],
      ),
    connect: () => new HttpLine(url),
    outcome: (answer) => {
      const body = bodyOf(answer) as { items?: readonly object[]; rows_affected?: unknown }
      return body.items?.map((row) => Object.values(row)) ?? body.rows_affected
    },
  }
}

interface HranaResult {
  readonly rows: readonly (readonly { readonly type: string; readonly value: unknown }[])[]
  readonly affected_row_count: number
}

/** The request of `execute` in `@libsql/client`, which sends each number as a float and closes its stream at once. */
const libsql = (address: NodeAddress): Protocol<Buffer, string> => {
  const { database, key } = address
  const url = new URL(address.url)
  return {
    prepare: ({ sql, args }) => {
      const values = args.map((value) => ({ type: typeof value === 'number' ? 'float' : 'text', value }))
      const stmt = { sql, args: values, named_args: [], want_rows: true }
      const requests = [{ type: 'execute', stmt }, { type: 'close' }]
      return requestOf(url, `/db/${database}/v2/pipeline`, { requests }, [`authorization: Bearer ${key}`])
    },
    connect: () => new HttpLine(url),
    outcome: (answer) => {
      const { results } = bodyOf(answer) as { results: [{ response: { result: HranaResult } }] }
      const { rows, affected_row_count: added } = results[0].response.result
      if (rows.length === 0) return added
      return rows.map((row) => row.map(({ type, value }) => (type === 'integer' ? Number(value) : value)))
    },
  }
}

/**
 * Chooses the server for each request, and takes an idle connection to it. If each sender kept to one server, the
 * fastest servers would get more than their share of the requests.
 */
const spread = (addresses: readonly HttpAddress[]): Protocol<Question, () => unknown> => {
  const pools = new Map(addresses.map(({ url }): [string, Line<Buffer, string>[]] => [url, []]))
  const servers = addresses.map((address) => ({ protocol: overHttp(address), idle: pools.get(address.url) ?? [] }))
  const ask = async (question: Question): Promise<() => unknown> => {
    const { protocol, idle } = anyOf(servers)
    const line = idle.pop() ?? protocol.connect()
    const answer = await line.ask(protocol.prepare(question))
    idle.push(line)
    return () => protocol.outcome(answer)
  }
  const close = (): void => {
    for (const idle of pools.values()) for (const line of idle.splice(0)) line.close()
  }
  return { prepare: (question) => question, connect: () => ({ ask, close }), outcome: (decode) => decode() }
}

const sdk = async (init: ClientInit, names: readonly string[]): Promise<Protocol> => {
  const client = createClient(init)
  await client.connect()
  const databases = await Promise.all(names.map((name) => client.database(name)))
  const protocol: Protocol<Question, { values: unknown } | { rowsAffected: number }> = {
    prepare: (question) => question,
    connect: () => ({
      ask: ({ sql, args, kind, consistency }) =>
        kind === 'read' ? anyOf(databases).query(sql, args, { consistency }) : anyOf(databases).execute(sql, args),
      close: () => undefined,
    }),
    outcome: (answer) => ('values' in answer ? answer.values : answer.rowsAffected),
  }
  return protocol
}

const anyOf = <Item>(items: readonly Item[]): Item => {
  const item = items[Math.floor(Math.random() * items.length)]
  if (item === undefined) throw new Error('the load has no address')
  return item
}
