import { createGateway, serveGateway } from '@dbcluster/gateway'
import { LIMITS } from '@dbcluster/protocol'
import { recordingLogger } from '@dbcluster/query/test-logger'
import { startReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf } from '@dbcluster/query/test-world'
import { afterEach, expect, test } from '@jest/globals'
import type { LeasedReads } from '../../src/leased-reads.js'
import { NodeTransport } from '../../src/node-transport.js'
import { type Cost, measure } from '../support/processor-time.js'

/*
 * Requests and schemas at a tenth of each limit, at the limit, and just past it. The HTTP API and the node share this thread, as they do
 * on a machine with two processors.
 */

const HELD_MAX_MS = 250
const RUNS_MAX = 3
const REFUSAL_MAX = { totalMs: 2_000, heapBytes: 256 * 1024 ** 2 }
/** Ten times the size may cost this many times as much. A cost that grew with the square would take 100. */
const GROWTH_MAX = 30
/** A shorter time is too inexact to be multiplied. */
const MEASURABLE_MS = 50

type Request = readonly [path: string, fields: object]

interface Row {
  readonly limit: number
  /** Definitions that exist before the request. */
  schema?(size: number): readonly string[]
  /** SQL that then goes straight to rqlited. */
  stored?(size: number): readonly string[]
  request(size: number): Request
  /** The error up to the limit, if the request is invalid. */
  readonly within?: string
  /** The error past the limit. Without one, the size has no limit of its own. */
  readonly past?: string
}

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))
const exec = (sql: string, args?: unknown): Request => ['exec', { sql, args }]
const transaction = (queries: readonly unknown[]): Request => ['transaction', { queries }]
/** Fills a statement up to a length. */
const padded = (head: string, part: string, tail: string, size: number): string =>
  (head + part.repeat((size - head.length - tail.length) / part.length) + tail).padStart(size)
const TABLE = () => ['CREATE TABLE t (a)']
const table = (at: number): string => `CREATE TABLE t${at} (id INTEGER PRIMARY KEY, a)`
const child = (at: number): string =>
  `CREATE TABLE t${at} (id INTEGER PRIMARY KEY, up REFERENCES t${Math.max(0, at - 1)} ON DELETE CASCADE)`
const views = (chars: number): string[] =>
  times(Math.ceil(chars / 2 ** 19), (at) => {
    const head = `CREATE VIEW v${at} AS SELECT '`
    return `${head.padEnd(Math.max(head.length, Math.min(2 ** 19, chars - at * 2 ** 19) - 1), 'x')}'`
  })
/** Two tables, and triggers for the rest. SQLite itself takes a minute for 10,000 CREATE statements. */
const withTriggers = (objects: number): string[] => [
  'CREATE TABLE t (a)',
  'PRAGMA writable_schema = ON',
  `WITH n(i) AS (VALUES (3) UNION ALL SELECT i + 1 FROM n WHERE i < ${objects}) INSERT INTO sqlite_schema
    SELECT 'trigger', 'g' || i, 't', 0, 'CREATE TRIGGER g' || i || ' AFTER INSERT ON t BEGIN DELETE FROM u; END' FROM n`,
  'PRAGMA writable_schema = RESET',
  'CREATE TABLE u (a)',
]
const COUNT = 'WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < ?) SELECT i FROM n'

const BODY = { limit: LIMITS.requestBytes - 200, past: 'REQUEST_TOO_LARGE' }
const STATEMENTS = { limit: LIMITS.statementsPerRequest, past: 'REQUEST_TOO_LARGE' }
const TEXT = { limit: LIMITS.sqlBytes, past: 'SQL_TOO_LARGE', schema: TABLE }
const PARAMETERS = { limit: LIMITS.parameters, past: 'SQL_TOO_LARGE', schema: TABLE }
const INVALID = { within: 'INVALID_REQUEST', past: 'INVALID_REQUEST' }
/** A body has up to 200 bytes beside its data. */
const bodyBytes = (size: number): number => (size > BODY.limit ? size + 200 : size)

const ROWS: Readonly<Record<string, Row>> = {
  'a body with one text': {
    ...BODY,
    schema: TABLE,
    request: (size) => exec('INSERT INTO t VALUES (?)', ['x'.repeat(bodyBytes(size))]),
  },
  'numbers where queries belong': {
    limit: 250_000,
    within: 'INVALID_REQUEST',
    past: 'REQUEST_TOO_LARGE',
    request: (size) => transaction(Array(size).fill(1)),
  },
  'unknown fields': {
    limit: 65_535,
    within: 'INVALID_REQUEST',
    past: 'REQUEST_TOO_LARGE',
    request: (size) => ['exec', Object.fromEntries(times(size, (at) => [`f${at}`, 1]))],
  },
  'statements with arguments': {
    ...STATEMENTS,
    schema: TABLE,
    request: (size) => transaction(times(size, (at) => ({ sql: 'INSERT INTO t VALUES (?)', args: [at] }))),
  },
  'statements that all differ': {
    ...STATEMENTS,
    schema: TABLE,
    request: (size) => ['batch', { queries: times(size, (at) => `INSERT INTO t VALUES (${at})`) }],
  },
  'statements with params for args': {
    ...STATEMENTS,
    ...INVALID,
    request: (size) => ['batch', { queries: times(size, (at) => ({ sql: 'SELECT ?', params: [at] })) }],
  },
  'statements of which the last has a syntax error': {
    ...STATEMENTS,
    within: 'SQL_ERROR',
    request: (size) => transaction(times(size, (at) => (at === size - 1 ? 'DELETE' : `DELETE FROM t WHERE a = ${at}`))),
  },
  'a statement with one long literal': {
    ...TEXT,
    request: (size) => exec(padded("INSERT INTO t VALUES ('", 'x', "')", size)),
  },
  'a statement with many rows': {
    ...TEXT,
    request: (size) => exec(padded('INSERT INTO t VALUES ', "('some words of a row'),", '(1)', size)),
  },
  'a statement with a quote that never ends': {
    ...TEXT,
    within: 'SQL_ERROR',
    request: (size) => exec(padded("INSERT INTO t VALUES ('", 'x', ')', size)),
  },
  parameters: {
    ...PARAMETERS,
    request: (size) => exec(`DELETE FROM t WHERE a IN (${Array(size).fill('?')})`, times(size, Number)),
  },
  'parameters of which the last is no value': {
    ...PARAMETERS,
    within: 'INVALID_VALUE',
    request: (size) => exec(`DELETE FROM t WHERE a IN (${Array(size).fill('?')})`, [...times(size - 1, Number), {}]),
  },
  'rows of a result': {
    limit: LIMITS.resultRows,
    past: 'RESULT_TOO_LARGE',
    request: (size) => ['query', { sql: COUNT, args: [size] }],
  },
  'a table that fills the objects of a schema': {
    limit: LIMITS.schemaObjects,
    past: 'SQL_TOO_LARGE',
    stored: (size) => withTriggers(size - 1),
    request: () => exec(table(0)),
  },
  'a transaction that creates tables': {
    limit: 4_000,
    request: (size) => transaction(times(size, table)),
  },
  'a view that fills the characters of a schema': {
    limit: LIMITS.schemaChars,
    past: 'SQL_TOO_LARGE',
    schema: (size) => views(size).slice(0, -1),
    request: (size) => exec(views(size).at(-1) as string),
  },
  'an insert beside a default that repeats "initially"': {
    limit: LIMITS.sqlBytes,
    schema: (size) => [padded("CREATE TABLE t (a, b DEFAULT '", 'initially ', "')", size)],
    request: () => exec('INSERT INTO t (a) VALUES (1)'),
  },
  'an insert above a chain of cascades, beside a random trigger': {
    limit: 1_500,
    schema: (size) => [
      ...times(size, child),
      'CREATE TABLE log (a)',
      'CREATE TRIGGER draw AFTER INSERT ON log BEGIN UPDATE log SET a = random(); END',
    ],
    request: () => exec('INSERT INTO t0 VALUES (1, NULL)'),
  },
}

const stops: (() => Promise<unknown>)[] = []
const stopAll = async (): Promise<void> => {
  for (const stop of stops.splice(0).reverse()) await stop()
}
afterEach(stopAll)

type Measured = Cost & { readonly code: string }

/** Sends one request to a new database. @returns its cost, and its error code or `ok` */
const runOnce = async (row: Omit<Row, 'limit'>, size: number): Promise<Measured> => {
  const [path, fields] = row.request(size)
  const rqlited = await startReplica()
  stops.push(() => rqlited.stop())
  const world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  const withoutLease = { answer: async () => undefined } as unknown as LeasedReads
  const transport = new NodeTransport(({ operation, timeoutMs }) => world.ask(operation, { timeoutMs }), withoutLease)
  const app = createGateway({ queryTimeoutMs: 600_000, transactionTimeoutMs: 600_000 })({
    transport,
    logger: recordingLogger([]),
  })
  const server = await serveGateway(app, { port: 0, closeGraceMs: 100 })
  stops.push(() => server.close())
  const statements = ['DROP TABLE IF EXISTS missing', ...(row.schema?.(size) ?? [])].map((sql) => ({ sql }))
  await world.result({ op: 'transaction', database: 'users', statements }, { timeoutMs: 600_000 })
  if (row.stored !== undefined) await rqlited.replica.client.execute(row.stored(size).map((sql) => ({ sql })))
  const post = async (body: Blob): Promise<ArrayBuffer> => {
    const headers = { 'content-type': 'application/json', 'x-api-key': 'any-key' }
    return (await fetch(`${server.url}/v1/database/${path}`, { method: 'POST', headers, body })).arrayBuffer()
  }
  // The first request of a route compiles its validators.
  await post(new Blob(['{}']))
  const body = new Blob([JSON.stringify({ database: 'users', ...fields })])
  const { result, ...cost } = await measure(() => post(body))
  await stopAll()
  return { ...cost, code: JSON.parse(Buffer.from(result).toString()).error?.code ?? 'ok' }
}

/** Code that is not optimized yet, or a full collection of garbage, only adds time. So a long hold is measured again. */
const run = async (row: Omit<Row, 'limit'>, size: number): Promise<Measured> => {
  let measured = await runOnce(row, size)
  for (let runs = 1; runs < RUNS_MAX && measured.heldMs >= HELD_MAX_MS; runs++) measured = await runOnce(row, size)
  return measured
}

const expectBounded = ({ code, heldMs, totalMs, heapBytes }: Measured): void => {
  expect(heldMs).toBeLessThan(HELD_MAX_MS)
  if (code === 'ok') return
  expect(totalMs).toBeLessThan(REFUSAL_MAX.totalMs)
  expect(heapBytes).toBeLessThan(REFUSAL_MAX.heapBytes)
}

test.each(Object.entries(ROWS))(
  '%s',
  async (_, row) => {
    const { limit, within = 'ok', past } = row
    const [tenth, full] = [await run(row, Math.floor(limit / 10)), await run(row, limit)]
    const beyond = past === undefined ? undefined : await run(row, limit + 1)
    expect([tenth.code, full.code, beyond?.code]).toEqual([within, within, past])
    expect(full.totalMs).toBeLessThan(GROWTH_MAX * Math.max(tenth.totalMs, MEASURABLE_MS))
    for (const cost of [tenth, full, beyond ?? full]) expectBounded(cost)
  },
  900_000,
)

test('an UPDATE that SQLite would compile to a huge program is refused', async () => {
  const columns = times(16, (at) => `g${at + 1} AS (g${at} + g${at})`)
  const request = (uses: number) => exec(`UPDATE t SET g0 = ${Array(uses).fill('g16').join('+')}`)
  const cost = await run({ schema: () => [`CREATE TABLE t (g0, ${columns})`], request }, 130)
  expect(cost.code).toBe('SQL_TOO_LARGE')
  expectBounded(cost)
}, 900_000)
