/** A gateway used as a Hono app. */
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, expect, test } from '@jest/globals'
import { Hono } from 'hono'
import { createGateway, type GatewayEnv, type GatewayInit, type GatewayServer, serveGateway } from '../src/index.js'
import { createMemoryLogger, KEY, post, uncheckedUrls } from './support/make.js'
import { type Answer, RecordingTransport } from './support/recording-transport.js'

const QUERY = { database: 'users', sql: 'SELECT 1 AS one' }
const answerQuery: Answer = () => ({ columns: ['one'], rows: [['x'.repeat(300_000)]] })
const make = (answer: Answer = answerQuery, init: GatewayInit = {}) => {
  const transport = new RecordingTransport(answer)
  return { transport, app: createGateway(init)({ transport, logger: createMemoryLogger().logger }) }
}

let server: GatewayServer | undefined
afterEach(() => server?.close())

test('request() and fetch() answer without a socket', async () => {
  const { app } = make()
  const answer = await app.request('/v1/database/query', post({ ...QUERY, args: ['y'.repeat(300_000)] }))
  expect(answer.headers.get('x-request-id')).toEqual(expect.any(String))
  expect(await answer.json()).toMatchObject({ count: 1, items: [{ one: 'x'.repeat(300_000) }] })
  const health = await app.fetch(new Request('http://gateway/healthz'))
  expect(await health.json()).toEqual({ status: 'ok' })
})

test.each([
  ['/v1/database/querry', post(QUERY), 404, 'ROUTE_NOT_FOUND'],
  ['/v1/database/query', {}, 405, 'METHOD_NOT_ALLOWED'],
  ['/v1/database/query', { method: 'POST', body: '{}' }, 401, 'UNAUTHENTICATED'],
  ['/v1/database/query', post({ ...QUERY, sql: 'x'.repeat(2_000_000) }), 413, 'REQUEST_TOO_LARGE'],
])('request() gets the errors of the API: %s %#', async (path, init, status, code) => {
  const answer = await make(answerQuery, { bodyMaxBytes: 1_000 }).app.request(path, init)
  expect([answer.status, await answer.json()]).toMatchObject([status, { error: { code } }])
})

test('a request that is aborted is cancelled at the nodes', async () => {
  const controller = new AbortController()
  let onCancel = (_event: unknown): void => undefined
  const cancelled = new Promise((resolve) => (onCancel = resolve))
  const { app } = make((_operation, { signal }) => {
    signal?.addEventListener('abort', () => onCancel(undefined))
    controller.abort()
    return cancelled.then(() => Promise.reject(signal?.reason))
  })
  const answer = await app.request('/v1/database/query', { ...post(QUERY), signal: controller.signal })
  expect(answer.ok).toBe(false)
  await cancelled
})

test('another app mounts it under a prefix, behind its own middleware, and serveGateway serves that app', async () => {
  const { app } = make(() => ({ deleted: true }), { corsOrigins: ['https://app.example.com'] })
  const outer = new Hono<GatewayEnv>()
  outer.use(async (context, next) => {
    await next()
    context.header('x-outer', 'yes')
  })
  server = await serveGateway(outer.route('/db', app), { port: 0 })
  const url = `${server.url}/db/v1/database/users`
  const answer = await fetch(url, { method: 'DELETE', headers: { 'x-api-key': KEY } })
  expect([answer.headers.get('x-outer'), await answer.json()]).toEqual(['yes', { deleted: true }])
  const preflight = await fetch(url, { method: 'OPTIONS', headers: { origin: 'https://app.example.com' } })
  expect(preflight.headers.get('access-control-allow-origin')).toBe('https://app.example.com')
})

test('middleware of the outer app sees every request and its status, under a prefix with a placeholder', async () => {
  const { app } = make((operation) => (operation.op === 'query' ? { columns: [], rows: [] } : { deleted: true }))
  const seen: string[] = []
  const outer = new Hono<GatewayEnv>().onError((_, context) => context.text('outer', 500))
  outer.use(async (context, next) => {
    await next()
    seen.push(`${context.req.path} ${context.res.status}`)
  })
  server = await serveGateway(outer.route('/tenants/:database', app), { port: 0 })
  const requests: readonly (readonly [string, RequestInit, number])[] = [
    ['/v1/database/query', post(QUERY), 200],
    ['/v1/database/query', { method: 'POST' }, 401],
    ['/v1/database/query', {}, 405],
    ['/v1/database/users', { method: 'DELETE', headers: { 'x-api-key': KEY } }, 200],
    ['/db/users/v2/pipeline', post({ requests: [{ type: 'execute', stmt: { sql: 'SELECT 1' } }] }), 200],
    ...['/healthz', '/metrics', '/docs'].map((path) => [path, {}, 200] as const),
  ]
  for (const [path, init] of requests) await (await fetch(`${server.url}/tenants/a${path}`, init)).arrayBuffer()
  expect(seen).toEqual(requests.map(([path, , status]) => `/tenants/a${path} ${status}`))
})

test('middleware may read the body, set the credential and replace the response', async () => {
  const { app, transport } = make(() => ({ columns: ['one'], rows: [[1]] }))
  const outer = new Hono<GatewayEnv>().use(async (context, next) => {
    const { database } = await context.req.json()
    context.req.raw.headers.set('x-api-key', `dbc_${database}_secret`)
    await next()
    const { rows } = (await context.res.json()) as { rows: unknown }
    context.res = undefined
    context.res = Response.json(rows)
  })
  server = await serveGateway(outer.route('/', app), { port: 0 })
  uncheckedUrls.add(server.url)
  expect(await (await fetch(`${server.url}/v1/database/query`, post(QUERY))).json()).toEqual([[1]])
  expect(transport.calls[0]?.options.credential).toBe('dbc_users_secret')
})

test('without a socket, a response frees its memory although the caller never reads it', async () => {
  const { app } = make(answerQuery, { bufferedMaxBytes: 1_000_000 })
  for (let count = 0; count < 3; count += 1) {
    expect((await app.request('/v1/database/query', post(QUERY))).status).toBe(200)
  }
})

test('a health check over HTTP/1.0 needs no Host header', async () => {
  server = await serveGateway(make().app, { port: 0 })
  const socket = connect(Number(new URL(server.url).port), '127.0.0.1')
  socket.write('GET /healthz HTTP/1.0\r\n\r\n')
  expect(await text(socket)).toMatch(/^HTTP\/1.1 200 /)
})

test('what a program adds with use() and route() is served beside the API', async () => {
  const { app } = make()
  app.use('/own/*', async (context, next) => {
    await next()
    context.header('x-own', 'yes')
  })
  app.route(
    '/own',
    new Hono().get('/hello', (context) => context.text('hello')),
  )
  app.get('/own/health', (context) => app.request('/healthz', {}, context.env))
  server = await serveGateway(app, { port: 0 })
  expect(await (await fetch(`${server.url}/own/health`)).json()).toEqual({ status: 'ok' })
  const own = await fetch(`${server.url}/own/hello`)
  expect([own.headers.get('x-own'), await own.text()]).toEqual(['yes', 'hello'])
  expect(await (await fetch(`${server.url}/v1/database/query`, post(QUERY))).json()).toMatchObject({ count: 1 })
})
