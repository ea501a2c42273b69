import { expect, test } from '@jest/globals'
import { createClientOver, DbClusterError, type Operation, type Transport } from '../src/index.js'

test('a restore that is aborted before its first answer is ended on the node', async () => {
  const stop = new AbortController()
  const sent: string[] = []
  const call = async ({ op }: Operation, { signal }: { readonly signal?: AbortSignal }) => {
    sent.push(op)
    stop.abort()
    if (signal?.aborted) throw new DbClusterError('CANCELLED', 'cancelled')
    const error = { code: 'CANCELLED', message: 'cancelled' }
    if (op === 'jobs') return { result: { jobs: [{ state: 'failed', status: {}, error }], unreachable: [] }, meta: {} }
    return { result: { transfer: 'id', phase: 'fetching', bytes: null }, meta: {} }
  }
  const { backups } = createClientOver({ call } as unknown as Transport)
  await expect(backups.restore('users', { replace: true, signal: stop.signal })).rejects.toMatchObject({
    code: 'CANCELLED',
  })
  expect(sent).toEqual(['restore', 'endTransfer', 'jobs'])
})
