import { Agent, request } from 'node:http'
import { json } from 'node:stream/consumers'
import type { TestCluster, TestNode } from '@dbcluster/testkit'

const CREATE = 'CREATE TABLE IF NOT EXISTS counter (id INTEGER PRIMARY KEY, n INTEGER NOT NULL)'

/** A database with one number that only grows. */
export const COUNTER_SCHEMA = [CREATE, 'INSERT OR IGNORE INTO counter VALUES (1, 0)'] as const

/** A serving process runs a read by key itself, and passes an aggregate to a reader process. */
const READ = 'SELECT n FROM counter WHERE id = 1'
const AGGREGATE = 'SELECT max(n + 0) FROM counter'
/** With `max`, a write that is applied after its timeout cannot lower the number. */
const raise = (n: number): string => `UPDATE counter SET n = max(n, ${n}) WHERE id = 1`

/** A counter, as one node serves it. */
export interface CounterAt {
  readonly cluster: TestCluster
  readonly node: TestNode
  readonly url: string
  readonly database: string
}

/** The result of a `weak` read. The protocol of libSQL does not name the node that served it. */
export interface Reading {
  readonly n: number
  readonly servedBy: string | undefined
}

type Rows = { readonly rows: readonly (readonly unknown[])[] }

/** The ways to read the number. */
export const READS = {
  query: (at) => query(at, READ),
  aggregate: (at) => query(at, AGGREGATE),
  libsql: async (at) => ({ n: numberIn((await libsql(at, READ))?.value), servedBy: undefined }),
  batch: async (at) => {
    const { body, servedBy } = await api<{ results: readonly Rows[] }>(at, 'batch', { queries: ['SELECT 1', READ] })
    return { n: numberIn(body.results[1]?.rows[0]?.[0]), servedBy }
  },
  // The request of the SDK, sent to this node: the SDK itself would choose the node.
  libp2p: async ({ cluster, node, database }) => {
    const { result, meta } = await cluster.answer(node.index, { op: 'query', database, statement: { sql: READ } })
    return { n: numberIn(result.rows[0]?.[0]), servedBy: meta.servedBy }
  },
} as const satisfies Record<string, (at: CounterAt) => Promise<Reading>>

/** The ways to raise the number. Each resolves when the write is acknowledged. */
export const WRITES = {
  single: (at, n) => api(at, 'exec', { sql: raise(n) }),
  batch: (at, n) => api(at, 'batch', { queries: [raise(n), READ] }),
  transaction: (at, n) => api(at, 'transaction', { queries: [raise(n - 1), raise(n)] }),
  openTransaction: async (at, n) => {
    const { body } = await api<{ transaction: string }>(at, 'interact', { queries: [READ, raise(n)], immediate: true })
    return api(at, 'interact', { transaction: body.transaction, queries: [], end: 'commit' })
  },
  returning: (at, n) => api(at, 'exec', { sql: `${raise(n)} RETURNING n` }),
  // Each change of the schema makes readers prepare their statements again.
  ddl: (at, n) => api(at, 'transaction', { queries: [`CREATE TABLE extra${n} (id INTEGER PRIMARY KEY)`, raise(n)] }),
  libsql: (at, n) => libsql(at, raise(n)),
  libp2p: ({ cluster, node, database }, n) =>
    cluster.ask(node.index, { op: 'execute', database, statement: { sql: raise(n) } }),
} as const satisfies Record<string, (at: CounterAt, n: number) => Promise<unknown>>

/** An answer without the number counts as a stale read, not as a failed request. */
const numberIn = (value: unknown): number => Number(value ?? -1)

const query = async (at: CounterAt, sql: string): Promise<Reading> => {
  const { body, servedBy } = await api<Rows>(at, 'query', { sql })
  return { n: numberIn(body.rows[0]?.[0]), servedBy }
}

const api = <Body>(at: CounterAt, endpoint: string, fields: object) =>
  post<Body>(at, `/v1/database/${endpoint}`, { database: at.database, ...fields })

/** Sends what `execute` of `@libsql/client` sends. @returns the first value */
const libsql = async (at: CounterAt, sql: string): Promise<{ readonly value: unknown } | undefined> => {
  const requests = [{ type: 'execute', stmt: { sql, args: [], named_args: [], want_rows: true } }, { type: 'close' }]
  type Pipeline = { readonly results: readonly [{ readonly response: { readonly result: Rows } }] }
  const { body } = await post<Pipeline>(at, `/db/${at.database}/v2/pipeline`, { requests })
  return body.results[0].response.result.rows[0]?.[0] as { readonly value: unknown } | undefined
}

/** `fetch` would take more processor time than the nodes. */
const AGENT = new Agent({ keepAlive: true, timeout: 2_000 })

/** @throws Error if the request or one of its statements failed */
const post = <Body>({ cluster, url }: CounterAt, path: string, fields: object) =>
  new Promise<{ readonly body: Body; readonly servedBy: string | undefined }>((resolve, reject) => {
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${cluster.key}` }
    const sent = request(`${url}${path}`, { method: 'POST', agent: AGENT, headers }, (response) => {
      json(response).then((body) => {
        const text = JSON.stringify(body)
        if (response.statusCode !== 200 || /"(error|failure)"/.test(text)) reject(new Error(`${path}: ${text}`))
        else resolve({ body: body as Body, servedBy: response.headers['x-served-by'] as string | undefined })
      }, reject)
    })
    sent.on('error', reject).end(JSON.stringify(fields))
  })
