/** A gateway as programs of the first release use it: as a Hono app. */
import { afterEach, expect, test } from '@jest/globals'
import { Hono } from 'hono'
import {
  createGateway,
  createProcessRegistry,
  type GatewayEnv,
  type GatewayInit,
  type GatewayServer,
  serveGateway,
} from '../src/index.js'
import { createMemoryLogger, KEY, post } from './support/make.js'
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
  server = await serveGateway(app, { port: 0 })
  const own = await fetch(`${server.url}/own/hello`)
  expect([own.headers.get('x-own'), await own.text()]).toEqual(['yes', 'hello'])
  expect(await (await fetch(`${server.url}/v1/database/query`, post(QUERY))).json()).toMatchObject({ count: 1 })
})

test('routes still names paths as the description of the API does', () => {
  expect(make().app.routes).toContainEqual(expect.objectContaining({ method: 'DELETE', path: '/v1/keys/{id}' }))
})

test('createProcessRegistry has the figures of the process', async () => {
  expect(await createProcessRegistry().metrics()).toContain('process_cpu_seconds_total')
})
