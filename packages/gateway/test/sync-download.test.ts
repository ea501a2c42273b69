import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { download } from '../src/libsql/sync-download.js'

test('a download waits for the rate limit, and ends where its first part said', async () => {
  const part = { generation: 2, source: 'node', end: 300, bytes: new Uint8Array(256 * 4_096) }
  const refusals = [new DbClusterError('RATE_LIMITED', 'too fast')]
  const ask = async () => (refusals.length > 0 ? Promise.reject(refusals.pop()) : { ...part, end: 600 })
  const { body } = download(ask, { step: 'export', generation: 2, from: 0 }, part)
  expect((await new Response(body as ReadableStream).arrayBuffer()).byteLength).toBe(300 * 4_096)
})
