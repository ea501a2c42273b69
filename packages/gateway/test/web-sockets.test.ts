import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { WebSocket } from 'ws'
import { resolveConfig } from '../src/config.js'
import { ResourceLimiter } from '../src/guards/resource-limiter.js'
import { createGateway, type GatewayServer, serveGateway } from '../src/index.js'
import { LibsqlSockets, type SocketsComponents } from '../src/libsql/sockets.js'
import { createMetrics } from '../src/metrics.js'
import { createMemoryLogger } from './support/make.js'
import { RecordingTransport } from './support/recording-transport.js'

const WELCOME = { type: 'hello_ok' }
const WRITTEN = { rowsAffected: 1, lastInsertId: 1 }
const hello = (jwt: string | null) => ({ type: 'hello', jwt })
const request = (type: string, fields = {}) => ({
  type: 'request',
  request_id: 1,
  request: { type, stream_id: 1, ...fields },
})
const stmt = { sql: 'INSERT INTO t VALUES (1)' }
const OPEN = request('open_stream')
const INSERT = request('execute', { stmt })

let server: GatewayServer
let transport: RecordingTransport

beforeEach(async () => {
  transport = new RecordingTransport(async ({ op }, { credential }) => {
    await new Promise(setImmediate)
    if (credential === 'wrong' || credential === '') throw new DbClusterError('UNAUTHENTICATED', 'unknown key')
    return op === 'execute' ? WRITTEN : { results: [WRITTEN] }
  })
  const gateway = createGateway({ keyConcurrency: 2 })({ transport, logger: createMemoryLogger().logger })
  server = await serveGateway(gateway, { port: 0, closeGraceMs: 100 })
})
afterEach(() => server.close())

/** The credential of each write that reached the nodes. */
const writers = () =>
  transport.calls.flatMap(({ operation, options }) => (operation.op === 'execute' ? options.credential : []))

const connect = async (headers = {}, url = server.url) => {
  const socket = new WebSocket(`${url.replace('http', 'ws')}/db/users/`, 'hrana3', { headers })
  const closed = once(socket, 'close').then(([code]) => code)
  const answers: { readonly type: string }[] = []
  socket.on('message', (data) => answers.push(JSON.parse(String(data))))
  await once(socket, 'open')
  /** Sends all at once. @returns as many answers, or those before the end of the socket */
  const send = async (...messages: readonly object[]) => {
    for (const message of messages) socket.send(JSON.stringify(message))
    while (answers.length < messages.length && socket.readyState !== socket.CLOSED)
      await Promise.race([once(socket, 'message'), closed])
    return answers.splice(0)
  }
  return { send, closed }
}
const greet = async (credential: string) => (await (await connect()).send(hello(credential)))[0]

test('the tokens of one database get a share of the sockets, and a new token takes the place of the last one', async () => {
  transport.answer = (_, { credential }) => {
    const [database] = String(credential).split('/')
    return { app: 'app', scope: 'read', subject: credential, databases: [database] }
  }
  const [config, { logger }] = [resolveConfig({}), createMemoryLogger()]
  const components = { transport, config, logger, limiter: new ResourceLimiter(config), metrics: createMetrics() }
  const sockets = new LibsqlSockets(components as unknown as SocketsComponents, 8)
  const own = createServer().on('upgrade', (...given) => sockets.upgrade(...given))
  await once(own.listen(0, '127.0.0.1'), 'listening')
  const open = () => connect({}, `http://127.0.0.1:${(own.address() as AddressInfo).port}`)
  try {
    const first = await open()
    const answers = await first.send(hello('acme/1'))
    for (const token of ['acme/2', 'acme/3', 'beta/1']) answers.push(...(await (await open()).send(hello(token))))
    answers.push(...(await first.send(hello('beta/2'))))
    expect(answers).toMatchObject([WELCOME, WELCOME, { error: { code: 'CONCURRENCY_LIMITED' } }, WELCOME, WELCOME])
  } finally {
    sockets.close()
    await once(own.close(), 'close')
  }
})

test('sockets count for the credential of their last hello, so one app cannot lock out another', async () => {
  const first = await connect()
  await first.send(hello('shop'))
  expect([await greet('shop'), await greet('blog')]).toEqual([WELCOME, WELCOME])
  expect(await greet('shop')).toMatchObject({ type: 'hello_error', error: { code: 'CONCURRENCY_LIMITED' } })
  expect(await first.send(hello('shop'), hello('blog'))).toEqual([WELCOME, WELCOME])
  expect([await greet('shop'), await greet('blog')]).toMatchObject([WELCOME, { type: 'hello_error' }])
})

test('a request runs with the token of the last hello before it, also on an open stream', async () => {
  await (await connect()).send(hello('old'), OPEN, INSERT, INSERT, INSERT, hello('new'), INSERT)
  expect(writers()).toEqual(['old', 'old', 'old', 'new'])
})

test('a hello without a token uses the Authorization header', async () => {
  const { send } = await connect({ authorization: 'Bearer shop' })
  expect(await send(hello(null))).toEqual([WELCOME])
  await send(OPEN, INSERT)
  expect(writers()).toEqual(['shop'])
})

test('a refused hello closes the socket: earlier requests are answered, and later ones do not run', async () => {
  const { send, closed } = await connect()
  await send(hello('shop'), OPEN)
  const answers = await send(INSERT, INSERT, hello('wrong'), INSERT, hello('shop'), INSERT)
  expect(answers.map(({ type }) => type)).toEqual(['response_ok', 'response_ok', 'hello_error'])
  expect([await closed, writers()]).toEqual([1008, ['shop', 'shop']])
})

test('nothing runs after a message that breaks the protocol', async () => {
  const { send, closed } = await connect()
  await send(hello('shop'), OPEN)
  await send({ type: 'unknown' }, INSERT)
  expect([await closed, writers()]).toEqual([1002, []])
})

test('a stream closes its own cursors with it', async () => {
  const { send } = await connect()
  const withCursor = (id: number) => [
    request('open_stream', { stream_id: id }),
    request('open_cursor', { stream_id: id, cursor_id: id, batch: { steps: [{ stmt }] } }),
  ]
  await send(hello('shop'), ...withCursor(1), ...withCursor(2), request('close_stream'))
  expect(await send(request('fetch_cursor', { cursor_id: 1 }))).toMatchObject([{ type: 'response_error' }])
  expect(await send(request('fetch_cursor', { cursor_id: 2 }))).toMatchObject([{ response: { done: true } }])
})

test('many values are parsed only after a hello, and a flood of empty objects never', async () => {
  const withMany = (value: unknown) => ({ ...hello('key'), more: Array(100_000).fill(value) })
  expect(await (await connect()).send(withMany(123))).toEqual([])
  const { send, closed } = await connect()
  expect(await send(hello('key'), withMany(123))).toEqual([WELCOME, WELCOME])
  expect([await send(withMany({})), await closed]).toEqual([[], 1002])
})
