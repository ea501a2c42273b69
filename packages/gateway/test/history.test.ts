import { expect, test } from '@jest/globals'
import { KEY, make, post } from './support/make.js'

const get = { headers: { 'x-api-key': KEY } }
const BEGUN = { transfer: 'node-0', phase: 'copying', bytes: null }

test('a page of the history is selected by the parameters of the URL', async () => {
  const page = { entries: [], gaps: [{ from: '2028-02-29T10:00:00.000Z', to: null }], cursor: '1.0.7' }
  const { app, transport } = make(() => page)
  const query = 'since=2028-02-29T01:00:00%2B02:00&match=DELETE&values=true&limit=5&cursor=1.0.9'
  const response = await app.request(`/v1/history/shop?${query}`, get)
  expect(await response.json()).toEqual(page)
  expect(transport.calls[0]?.operation).toEqual({
    op: 'history',
    database: 'shop',
    sinceMs: Date.UTC(2028, 1, 28, 23),
    match: 'DELETE',
    values: true,
    limit: 5,
    cursor: '1.0.9',
  })
})

test('a branch takes a position and an expiry', async () => {
  const { app, transport } = make(() => BEGUN)
  const body = { database: 'shop', as: 'pr-17', before: '1.0.9', expires_at: '2030-01-31T00:00:00Z' }
  expect(await (await app.request('/v1/transfers/branch', post(body))).json()).toEqual(BEGUN)
  expect(transport.calls[0]?.operation).toEqual({
    op: 'branch',
    database: 'shop',
    as: 'pr-17',
    before: '1.0.9',
    expiresAtMs: Date.UTC(2030, 0, 31),
  })
})

test.each(['2026-02-29T00:00:00Z', '2026-04-31T00:00:00Z', '2026-13-01T00:00:00Z', '2026-01-01T10:00:00', '1h'])(
  'the time %s is refused',
  async (at) => {
    const { app, transport } = make(() => BEGUN)
    const response = await app.request('/v1/transfers/restore', post({ database: 'shop', as: 'shop-ok', at }))
    expect(await response.json()).toMatchObject({ error: { code: 'INVALID_VALUE', message: `at is "${at}"` } })
    expect(transport.calls).toEqual([])
  },
)

test.each([
  ['GET', '/v1/history/shop?database=other'],
  ['DELETE', '/v1/history/shop?until=2026-01-01T00:00:00Z'],
])('%s %s is refused, so that no parameter is ignored', async (method, path) => {
  const { app, transport } = make(() => BEGUN)
  expect((await app.request(path, { ...get, method })).status).toBe(400)
  expect(transport.calls).toEqual([])
})
