import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import { Shares } from '@dbcluster/base'
import { createClient } from '@dbcluster/client'
import { DbClusterError, type Operation, type WatchOperation } from '@dbcluster/protocol'
import { afterEach, expect, jest, test } from '@jest/globals'
import { Hono } from 'hono'
import { createGateway, serveGateway } from '../src/index.js'
import { EventStream } from '../src/response/event-stream.js'
import { createMemoryLogger, KEY, make, post } from './support/make.js'
import { type Answer, RecordingTransport } from './support/recording-transport.js'

const PATH = '/v1/database/watch'
const BODY = { database: 'users', sql: 'SELECT a FROM t' }

const changeOf = (id: string, value: unknown) => ({
  app: 'app',
  change: { id, result: { columns: ['a'], rows: [[value]] } },
})
/** Gives the outcomes in turn, and then waits. */
const inTurn =
  (...outcomes: unknown[]): Answer =>
  () => {
    const next = outcomes.shift() ?? new Promise(() => undefined)
    if (next instanceof Error) throw next
    return next
  }
const stepOf = ({ operation }: { readonly operation: Operation }) => {
  const { lastEventId, waitMs } = operation as WatchOperation
  return [lastEventId, waitMs !== 0]
}

afterEach(() => void jest.restoreAllMocks())

test('a stream asks with the id of its last result, and ends with an error event that hides an internal cause', async () => {
  const { app, transport, lines } = make(inTurn({}, changeOf('b', 'two\nlines'), {}, new Error('/secret/path')))
  const text = await (await app.request(PATH, post(BODY, { 'last-event-id': 'a' }))).text()
  expect(text.split('\n\n')).toEqual([
    ':',
    'id: b\ndata: {"items":[{"a":"two\\nlines"}],"count":1,"columns":["a"],"rows":[["two\\nlines"]]}',
    expect.stringMatching(/^event: error\ndata: {"error":{"code":"INTERNAL"/),
    '',
  ])
  expect(text).not.toContain('secret')
  expect(lines.filter(({ level }) => level === 'error')).toHaveLength(1)
  expect(transport.calls.map(stepOf)).toEqual([
    ['a', false],
    ['a', true],
    ['b', true],
    ['b', true],
  ])
})

test('waiting streams leave the limit of requests alone, and a client that leaves cancels its call without a warning', async () => {
  const answer: Answer = (operation) =>
    operation.op !== 'watch' || operation.waitMs === 0 ? {} : new Promise(() => undefined)
  const { app, transport, lines } = make(answer, { keyConcurrency: 1 })
  const streams = await Promise.all([1, 2, 3].map(() => app.request(PATH, post(BODY))))
  expect(streams.map(({ status }) => status)).toEqual([200, 200, 200])
  expect((await app.request('/v1/whoami', { headers: { 'x-api-key': KEY } })).status).toBe(200)
  await Promise.all(streams.map(async ({ body }) => body?.cancel()))
  while (transport.calls.filter(({ options }) => options.signal?.aborted).length < 3) await pause(5)
  expect(lines.filter(({ level }) => level !== 'debug')).toEqual([])
})

test('the credentials of one database get only its share of the streams', async () => {
  const { take } = Shares.prototype
  // Each stream counts for a thousand, so that two fill the share.
  jest.spyOn(Shares.prototype, 'take').mockImplementation(function (this: Shares, holder) {
    return take.call(this, holder, 1_000)
  })
  const { app } = make((operation) =>
    operation.op === 'watch' && operation.waitMs === 0
      ? { app: 'app', part: operation.database }
      : new Promise(() => undefined),
  )
  const streams: Response[] = []
  for (const database of ['acme', 'acme', 'acme', 'beta'])
    streams.push(await app.request(PATH, post({ ...BODY, database })))
  expect(streams.map(({ status }) => status)).toEqual([200, 200, 429, 200])
  expect(await streams[2]?.json()).toMatchObject({
    error: { code: 'CONCURRENCY_LIMITED', message: expect.stringContaining('this database has 2000') },
  })
})

test('a client that does not read gets no further results, and does not hold up the stop', async () => {
  const transport = new RecordingTransport(() => changeOf(String(transport.calls.length), 'x'.repeat(2 ** 20)))
  const server = await serveGateway(createGateway()({ transport, logger: createMemoryLogger().logger }), { port: 0 })
  const { method, headers, body } = post(BODY)
  const sent = request(`${server.url}${PATH}`, { method, headers: headers as Record<string, string> }).end(body)
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  response.on('error', () => undefined)
  for (let count = -1; count < transport.calls.length; await pause(300)) {
    count = transport.calls.length
    // The buffers of the connection take a few megabytes.
    expect(count).toBeLessThan(20)
  }
  await server.close()
  response.destroy()
}, 30_000)

test('a mounted gateway streams too, and its streams end when its server stops', async () => {
  const gateway = createGateway()({
    transport: new RecordingTransport(inTurn(changeOf('a', 1))),
    ...createMemoryLogger(),
  })
  const server = await serveGateway(new Hono().route('/db', gateway), { port: 0 })
  const response = await fetch(`${server.url}/db${PATH}`, post(BODY))
  const [text] = await Promise.all([response.text(), server.close()])
  expect(text).toMatch(/^id: a\n.*\n\nevent: error\n.*SHUTTING_DOWN.*\n\n$/)
}, 30_000)

test('a comment keeps only a connection alive that has taken all before it', async () => {
  const events = new EventStream(() => undefined)
  const reader = events.body.getReader()
  const first = reader.read()
  await pause(0)
  events.keepAlive()
  events.keepAlive()
  events.end()
  expect(String((await first).value)).toBe(':\n\n')
  expect((await reader.read()).done).toBe(true)
})

test('the SDK keeps exact values, outlasts an error that may pass, and ends at another one', async () => {
  const big = 2n ** 63n - 1n
  const failures = [new DbClusterError('TIMEOUT', 'late'), new DbClusterError('FORBIDDEN', 'no')]
  const { app, transport } = make(inTurn(changeOf('a', big), {}, failures[0], changeOf('b', 'é'), {}, failures[1]))
  const client = createClient({
    url: 'http://gateway',
    apiKey: KEY,
    fetch: (url, init) => app.request(String(url), init),
  })
  const seen: unknown[] = []
  const loop = async (): Promise<void> => {
    const db = await client.database('users', { open: false })
    for await (const { rows } of db.watch(BODY.sql, [], { onRetry: ({ code }) => seen.push(code) })) seen.push(...rows)
  }
  await expect(loop()).rejects.toMatchObject({ code: 'FORBIDDEN' })
  expect(seen).toEqual([{ a: big }, 'TIMEOUT', { a: 'é' }])
  expect(transport.calls.map(stepOf).map(([id]) => id)).toEqual([undefined, 'a', 'a', 'a', 'b', 'b'])
})
