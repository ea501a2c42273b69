/** The shortcut past Hono must not be visible to clients, in metrics or in logs. */
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, describe, expect, test } from '@jest/globals'
import { createGateway, type GatewayServer, serveGateway } from '../src/index.js'
import { createMemoryLogger, KEY, post } from './support/make.js'
import { type Answer, RecordingTransport } from './support/recording-transport.js'

const ORIGIN = 'https://app.example.com'
const httpBody = (sql: string) => ({ database: 'users', sql })
const batchBody = (sql: string) => ({ database: 'users', queries: [{ sql }] })
const libsqlBody = (sql: string) => ({ requests: [{ type: 'execute', stmt: { sql } }, { type: 'close' }] })

const answer: Answer = (operation) => {
  const [{ sql } = { sql: '' }] =
    'statements' in operation ? operation.statements : 'statement' in operation ? [operation.statement] : []
  if (sql.includes('busy'))
    throw new DbClusterError('RATE_LIMITED', 'too many', { details: { limit: 5, remaining: 0 } })
  if (sql.includes('bug')) throw new Error('a bug')
  const rows = [[sql.includes('large') ? 'é'.repeat(100_000) : 1]]
  const result = { columns: ['a'], rows, rowsAffected: 0, lastInsertId: 0 }
  return 'statements' in operation ? { results: [result] } : result
}

const servers: GatewayServer[] = []
afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())))

/** Sends a request to a new gateway, and returns everything that can be observed. */
const observe = async (way: 'shortcut' | 'hono', path: string, init: RequestInit) => {
  const transport = new RecordingTransport(answer)
  const { logger, lines } = createMemoryLogger()
  const app = createGateway({ bodyMaxBytes: 1_000, corsOrigins: [ORIGIN] })({ transport, logger })
  let reachedHono = false
  const { fetch: fetchOfApp } = app
  app.fetch = (...args) => {
    reachedHono = true
    return fetchOfApp(...args)
  }
  const server = await serveGateway(way === 'hono' ? { fetch: app.fetch } : app, { port: 0, closeGraceMs: 100 })
  servers.push(server)
  const response = await fetch(`${server.url}${path}`, { ...init, headers: { 'x-request-id': 'r1', ...init.headers } })
  const observed = {
    status: response.status,
    headers: [...response.headers].filter(([name]) => name !== 'date'),
    body: await response.text(),
    operations: transport.calls.map(({ operation }) => operation),
    logs: lines.map(({ level, message, fields }) => [level, message, fields.route, fields.status]),
    counters: (await (await fetchOfApp(new Request('http://gateway/metrics'))).text()).match(/^\w+_total\{.*/gm),
  }
  return { observed, reachedHono }
}

describe.each([
  ['/v1/database/query', httpBody],
  ['/v1/database/exec', httpBody],
  ['/v1/database/batch', batchBody],
  ['/v1/database/transaction', batchBody],
  ['/v2/pipeline', libsqlBody],
  ['/v3/pipeline', libsqlBody],
  ['/db/users/v2/pipeline', libsqlBody],
  ['/db/users/v3/pipeline', libsqlBody],
])('%s responds the same with and without the shortcut', (path, bodyOf) => {
  const good = bodyOf('SELECT 1')
  test.each<readonly [string, RequestInit, number]>([
    ['a good request', post(good), 200],
    ['the format of the SDK', post(good, { accept: 'application/vnd.dbcluster+json' }), 200],
    ['a large response', post(bodyOf("SELECT 'large'")), 200],
    ['invalid JSON', post('{'), 400],
    ['missing fields', post({}), 400],
    ['no body', { method: 'POST', headers: { 'x-api-key': KEY, 'content-type': 'application/json' } }, 400],
    ['an oversized body', post(bodyOf('x'.repeat(2_000))), 413],
    ['no credential', { method: 'POST', body: '{}' }, 401],
    ['a refusal by the nodes', post(bodyOf("SELECT 'busy'")), 429],
    ['an internal error', post(bodyOf("SELECT 'bug'")), 500],
    ['a wrong method', { ...post(good), method: 'PUT' }, path.startsWith('/db/') ? 404 : 405],
    ['HEAD', { method: 'HEAD' }, path.startsWith('/db/') ? 404 : 405],
    ['an allowed origin', post(good, { origin: ORIGIN }), 200],
    ['another origin', post(good, { origin: 'https://other.example.com' }), 200],
    ['a preflight', { method: 'OPTIONS', headers: { origin: ORIGIN, 'access-control-request-method': 'POST' } }, 204],
  ])('%s', async (name, init, status) => {
    const [short, long] = [await observe('shortcut', path, init), await observe('hono', path, init)]
    expect(short.observed).toEqual(long.observed)
    expect(short.observed.status).toBe(status)
    expect([short.reachedHono, long.reachedHono]).toEqual([init.method !== 'POST' || name.endsWith('origin'), true])
  })
})

test.each<readonly [string, RequestInit, number]>([
  ['/db/:database/v2', {}, 200],
  ['/assets/:file', {}, 404],
  ['/db/:database/v2/pipeline', post(libsqlBody('SELECT 1')), 200],
])('%s, a path that spells out its placeholder, is served once', async (path, init, status) => {
  const { observed } = await observe('hono', path, init)
  expect([observed.status, observed.logs.length]).toEqual([status, 1])
})
