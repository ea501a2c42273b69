import { request } from 'node:http'
import type { Transport } from '@dbcluster/client'
import { createLogger } from '@dbcluster/runtime'
import { afterAll, beforeEach, expect, test } from '@jest/globals'
import { serveDashboard } from '../src/dashboard/serve-dashboard.js'

const calls: unknown[] = []
const transport = {
  status: () => ({ ready: true }),
  call: async (operation: unknown, { credential }: { credential: string }) => {
    calls.push([operation, credential])
    return { result: { databases: [] }, meta: { servedBy: 'node', durationMs: 1 } }
  },
} as unknown as Transport
const init = {
  transport,
  access: { httpUrl: undefined, operatorToken: (app = 'all') => `token-for-${app}` },
  logger: createLogger({ level: 'error' }),
}
const server = await serveDashboard({ ...init, port: 0 })
const { host, port, hash } = new URL(server.link)
const secret = hash.replace('#key=', '')
const signedIn = { authorization: `Bearer ${secret}` }

afterAll(() => server.close())
beforeEach(() => void calls.splice(0))

const statusOf = (path: string, headers: Record<string, string>, body?: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, path, headers, method: body === undefined ? 'GET' : 'POST' }, (answer) =>
      resolve(answer.resume().statusCode),
    )
      .on('error', reject)
      .end(body)
  })

test('a request with the secret reaches the node with a token for its app, never with the secret', async () => {
  await statusOf('/v1/database/list', { authorization: `Bearer shop:${secret}` })
  await statusOf('/v1/operator/drainNode', signedIn, '{"peerId":"p","on":true,"op":"recoverNetwork"}')
  expect(calls).toEqual([
    [{ op: 'list' }, 'token-for-shop'],
    [{ op: 'drainNode', peerId: 'p', on: true }, 'token-for-all'],
  ])
})

test.each([`localhost:${port}`, '127.0.0.1:9', '[::1]:8000'])(
  'the host %s is accepted, with its own origin',
  async (name) => {
    expect(await statusOf('/v1/database/list', { ...signedIn, host: name, origin: `http://${name}` })).toBe(200)
  },
)

test.each([
  ['no secret', {}, 401],
  ['a wrong secret', { authorization: `Bearer ${secret}x` }, 401],
  ['the secret in a cookie', { cookie: `key=${secret}` }, 401],
  ['another host', { ...signedIn, host: `example.com:${port}` }, 403],
  ['a host that only begins right', { ...signedIn, host: 'localhost.example.com' }, 403],
  ['another origin', { ...signedIn, origin: 'http://example.com' }, 403],
  ['the origin of another port', { ...signedIn, origin: 'http://127.0.0.1:9' }, 403],
  ['an opaque origin', { ...signedIn, origin: 'null' }, 403],
])('a request with %s reaches nothing', async (_, headers, status) => {
  for (const path of ['/v1/database/list', '/metrics', `/v1/overview?key=${secret}`, '/assets/../v1/database/list'])
    expect(await statusOf(path, { host, ...headers })).toBe(status)
  expect(await statusOf('/v1/operator/capacity', headers, '{}')).toBe(status)
  expect(calls).toEqual([])
})

test.each([
  ['recoverNetwork', '{}', 404],
  ['capacity', '{', 400],
  ['capacity', ' '.repeat(5_000), 413],
])('the operator route %s refuses a request that it does not understand', async (op, body, status) => {
  expect(await statusOf(`/v1/operator/${op}`, signedIn, body)).toBe(status)
  expect(calls).toEqual([])
})

test('a port that is taken gets an error that names the option', async () => {
  await expect(serveDashboard({ ...init, port: Number(port) })).rejects.toMatchObject({
    code: 'LISTEN_FAILED',
    hint: expect.stringContaining('--port'),
  })
})
