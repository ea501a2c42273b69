import { type Client, createClient } from '@dbcluster/client'
import { fromJsonValue, normalizeInteger, parseJsonExactly, type SqlValue, writeJson } from '@dbcluster/protocol'
import type { TestCluster } from '@dbcluster/testkit'
import { createClient as createHttpClient, type InStatement, type ResultSet } from '@libsql/client/http'
import { createClient as createWebSocketClient } from '@libsql/client/ws'
import type { Step } from './scenario.js'

/** The rows of one statement. */
export type Rows = readonly (readonly SqlValue[])[]

/** One way to send a statement. */
export interface Api {
  readonly name: string
  /** The kinds of statements that it takes. @default all */
  readonly kinds?: readonly Step['kind'][]
  /** Whether it reads a sleeping database without waking it. @default false */
  readonly readsAsleep?: boolean
  run(step: Step): Promise<Rows>
}

/** All APIs of one node or gateway. */
export interface Entry {
  readonly apis: readonly Api[]
  close(): Promise<void>
}

/** Beside this write, a read runs on rqlited or on a private view, and not on the replica's file. */
const WRITE = 'UPDATE other SET n = n + 1'
/** Makes the table for that write. */
export const OTHER_TABLE = 'CREATE TABLE other AS SELECT 0 AS n'

/** Connects to a node by its index, or to the gateway. */
export const openEntry = async (
  cluster: TestCluster,
  database: string,
  node?: number,
  key = cluster.key,
): Promise<Entry> => {
  const url = node === undefined ? cluster.gateway.url : (cluster.nodes[node]?.url ?? '')
  const sdk = createClient({ url, apiKey: key })
  const http = createHttpClient({ url: `${url}/db/${database}/`, authToken: key, intMode: 'bigint' })
  const ws = createWebSocketClient({
    url: `${url.replace('http', 'ws')}/db/${database}/`,
    authToken: key,
    intMode: 'bigint',
  })
  const apis = [
    ...httpApis(url, key, database),
    ...(await sdkApis('SDK over HTTP', sdk, database)),
    ...(await sdkApis('SDK over libp2p', cluster.client(node, key), database)),
    ...libsqlApis('libSQL over HTTP', http),
    ...libsqlApis('libSQL over WebSocket', ws),
  ]
  const close = (): Promise<void> => {
    http.close()
    ws.close()
    return sdk.close()
  }
  return { apis, close }
}

interface Answer {
  readonly columns?: readonly string[]
  readonly rows?: readonly (readonly unknown[])[]
  readonly items?: readonly Readonly<Record<string, unknown>>[]
  readonly results?: readonly Answer[]
  readonly transaction?: string
  readonly error?: unknown
  readonly failure?: unknown
}

const httpApis = (url: string, key: string, database: string): readonly Api[] => {
  const post = async (endpoint: string, fields: object): Promise<Answer> => {
    const headers = { 'x-api-key': key, 'content-type': 'application/json' }
    // Other languages send -0, which is the integer 0. Only -0.0 is a REAL.
    const body = writeJson({ database, ...fields }).replace(/"args":\[0,/, '"args":[-0,')
    const response = await fetch(`${url}/v1/database/${endpoint}`, { method: 'POST', headers, body })
    return checked(parseJsonExactly(await response.text(), (digits) => normalizeInteger(BigInt(digits))) as Answer)
  }
  const beside = async (endpoint: string, { sql, args }: Step): Promise<Rows> =>
    rowsOf((await post(endpoint, { queries: [WRITE, { sql, args }] })).results?.[1])
  const interact = async ({ sql, args }: Step): Promise<Rows> => {
    const { transaction } = await post('interact', { immediate: true, queries: [WRITE] })
    const answer = await post('interact', { transaction, queries: [{ sql, args }], end: 'commit' }).catch(
      async (error: unknown) => {
        await post('interact', { transaction, queries: [], end: 'rollback' }).catch(() => undefined)
        throw error
      },
    )
    return rowsOf(answer.results?.[0])
  }
  const alone = async (endpoint: string, { sql, args }: Step): Promise<Rows> =>
    rowsOf(await post(endpoint, { sql, args }))
  return [
    { name: 'HTTP query', kinds: ['read'], readsAsleep: true, run: (step) => alone('query', step) },
    { name: 'HTTP exec', run: (step) => alone('exec', step) },
    { name: 'HTTP batch', run: (step) => beside('batch', step) },
    { name: 'HTTP transaction', run: (step) => beside('transaction', step) },
    { name: 'HTTP interact', run: interact },
  ]
}

const checked = (answer: Answer): Answer => {
  const error = answer.error ?? answer.failure
  if (error !== undefined) throw new Error(writeJson(error))
  return answer
}

/** The rows of an answer. Its objects must have the same values. */
const rowsOf = (answer: Answer = {}): Rows => {
  const { columns = [], rows = [], items = [] } = checked(answer)
  const objects = rows.map((row) => Object.fromEntries(columns.map((name, at) => [name, row[at]])))
  if (writeJson(objects) !== writeJson(items)) throw new Error(`items differ from rows: ${writeJson(answer)}`)
  return rows.map((row) => row.map((value) => fromJsonValue(value, 'a value of the answer')))
}

const sdkApis = async (name: string, client: Client, database: string): Promise<readonly Api[]> => {
  const db = await client.database(database)
  const beside = async (method: 'batch' | 'transaction', { sql, args = [] }: Step): Promise<Rows> => {
    const statements = [WRITE, { sql, args }]
    const [, result] = (await (method === 'batch' ? db.batch(statements) : db.transaction(statements))).results
    if (result !== undefined && 'error' in result) throw result.error
    return result?.values ?? []
  }
  const open = ({ sql, args }: Step): Promise<Rows> =>
    db.transaction(async (transaction) => {
      await transaction.execute(WRITE)
      return (await transaction.execute(sql, args)).values ?? []
    })
  const query = async ({ sql, args }: Step): Promise<Rows> => (await db.query(sql, args)).values
  return [
    { name: `${name}, query`, kinds: ['read'], readsAsleep: true, run: query },
    { name: `${name}, execute`, run: async ({ sql, args }) => (await db.execute(sql, args)).values ?? [] },
    { name: `${name}, batch`, run: (step) => beside('batch', step) },
    { name: `${name}, transaction`, run: (step) => beside('transaction', step) },
    { name: `${name}, open transaction`, run: open },
  ]
}

const libsqlApis = (name: string, db: ReturnType<typeof createHttpClient>): readonly Api[] => {
  const open = async (step: Step): Promise<Rows> => {
    const transaction = await db.transaction('write')
    try {
      await transaction.execute(WRITE)
      const result = await transaction.execute(toLibsql(step))
      await transaction.commit()
      return fromLibsql(result)
    } finally {
      transaction.close()
    }
  }
  const batch = async (step: Step): Promise<Rows> => fromLibsql((await db.batch([WRITE, toLibsql(step)], 'write'))[1])
  const migrate = async (step: Step): Promise<Rows> => fromLibsql((await db.migrate([toLibsql(step)]))[0])
  return [
    { name: `${name}, execute`, readsAsleep: true, run: async (step) => fromLibsql(await db.execute(toLibsql(step))) },
    { name: `${name}, batch`, run: batch },
    { name: `${name}, transaction`, run: open },
    { name: `${name}, migrate`, kinds: ['write'], run: migrate },
  ]
}

/** This client sends each number as a float, and each bigint as an integer. */
const toLibsql = ({ sql, args = [] }: Step): InStatement => {
  const typed = (value: SqlValue): SqlValue => (Number.isSafeInteger(value) ? BigInt(value as number) : value)
  if (Array.isArray(args)) return { sql, args: args.map(typed) }
  return { sql, args: Object.fromEntries(Object.entries(args).map(([key, value]) => [key, typed(value)])) }
}

const fromLibsql = (result: ResultSet | undefined): Rows =>
  (result?.rows ?? []).map((row) =>
    Array.from(row, (value) => {
      if (typeof value === 'bigint') return normalizeInteger(value)
      return typeof value === 'object' && value !== null ? new Uint8Array(value) : value
    }),
  )
