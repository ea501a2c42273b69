import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { download } from '../src/libsql/sync-download.js'
import { make } from './support/make.js'

test('a download waits for the rate limit, and ends where its first part said', async () => {
  const part = { generation: 2, source: 'node', end: 300, bytes: new Uint8Array(256 * 4_096) }
  const refusals = [new DbClusterError('RATE_LIMITED', 'too fast')]
  const ask = async () => (refusals.length > 0 ? Promise.reject(refusals.pop()) : { ...part, end: 600 })
  const { body } = download(ask, { step: 'export', generation: 2, from: 0 }, part)
  expect((await new Response(body as ReadableStream).arrayBuffer()).byteLength).toBe(300 * 4_096)
})

test.each([
  ['UNAUTHENTICATED', 'get a new token', 'get a new token'],
  ['DATABASE_UNAVAILABLE', 'nothing was applied: send it again in a moment', 'sync again in a moment'],
  ['DATABASE_NOT_FOUND', 'nothing was applied', undefined],
] as const)('a sync that fails with %s claims nothing about the write before it', async (code, given, hint) => {
  const { app } = make(() => Promise.reject(new DbClusterError(code, 'the cause', { hint: given })))
  const errorOf = async (headers: Record<string, string>): Promise<string> =>
    (await app.request('/db/users/sync/2/1/129', { headers })).text()
  const text = await errorOf({ authorization: 'Bearer a.b.c' })
  expect(text).toContain('the sync failed: the cause. If it followed a write, that write may or may not be applied')
  expect(text).not.toMatch(/nothing was applied|send it again/)
  expect(text).toContain(hint ?? '')
  expect(await errorOf({})).toMatch(/no credential.*may or may not be applied/)
})
