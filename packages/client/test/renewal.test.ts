import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { createClient, type TokenSource } from '../src/index.js'

beforeEach(() => void jest.useFakeTimers({ now: 0, doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }))
afterEach(() => void jest.useRealTimers())

/** Its tokens last 100 s, and have the names 1, 2, 3 and so on. The server refuses requests with the `reasons`, one for each. */
const setUp = (...reasons: string[]) => {
  const sent: string[] = []
  let made = 0
  const token = jest.fn<TokenSource>(async () => ({
    token: `${++made}.${btoa(JSON.stringify({ exp: Date.now() / 1_000 + 100 }))}.x`,
  }))
  const fetch: typeof globalThis.fetch = async (_, init) => {
    sent.push(/app:(\w+)/.exec(new Headers(init?.headers).get('authorization') ?? '')?.[1] ?? '')
    const reason = reasons.shift()
    const error = { code: 'UNAUTHENTICATED', message: 'refused', details: { reason } }
    return reason ? Response.json({ error }, { status: 401 }) : Response.json({ app: 'app' })
  }
  return { sent, token, client: createClient({ url: 'http://node.invalid', app: 'app', token, fetch }) }
}

test('concurrent calls share one token, and one renewal before it ends', async () => {
  const { client, sent, token } = setUp()
  for (const nowMs of [0, 70_000, 80_000, 81_000, 500_000]) {
    jest.setSystemTime(nowMs)
    await Promise.all([client.whoami(), client.whoami()])
  }
  expect(sent.join('')).toBe('1111112233')
  expect(token).toHaveBeenCalledTimes(3)
})

test.each([
  [['expired'], 'ok', '12'],
  [['expired', 'expired'], 'UNAUTHENTICATED', '12'],
  [['revoked'], 'UNAUTHENTICATED', '1'],
])('after the refusals %j, a call ends with %s', async (reasons, outcome, tokens) => {
  const { client, sent } = setUp(...reasons)
  expect(
    await client.whoami().then(
      () => 'ok',
      ({ code }) => code,
    ),
  ).toBe(outcome)
  expect(sent.join('')).toBe(tokens)
})

test.each<[string, TokenSource]>([
  ['NODE_UNREACHABLE', () => Promise.reject(new TypeError('Failed to fetch'))],
  ['UNAUTHENTICATED', () => Promise.reject(new Error('signed out'))],
  ['CONFIG_INVALID', async () => ({ error: 'signed out' }) as never],
])('a failing function gives %s, but only when the old token has ended', async (code, failing) => {
  const { client, token } = setUp()
  await client.whoami()
  token.mockImplementation(failing)
  jest.setSystemTime(90_000)
  await client.whoami()
  jest.setSystemTime(100_000)
  await expect(client.whoami()).rejects.toMatchObject({ code })
})

test('a function that hangs ends with the time limit of the call, or with the client', async () => {
  const { client, token } = setUp()
  token.mockImplementation(() => new Promise(() => undefined))
  const late = client.whoami({ timeoutMs: 10 })
  jest.advanceTimersByTime(10)
  await expect(late).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect(Promise.all([client.whoami(), client.close()])).rejects.toMatchObject({ code: 'CANCELLED' })
  expect(token).toHaveBeenCalledTimes(2)
})

test('tables that are undefined by mistake make no wide token', async () => {
  await expect(setUp().client.tokens.create('a', { tables: undefined })).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
  })
})
