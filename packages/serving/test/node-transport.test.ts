import { Channel } from '@dbcluster/base'
import { expect, it } from '@jest/globals'
import type { LeasedReads } from '../src/leased-reads.js'
import type { NodeChannel } from '../src/messages.js'
import { NodeTransport } from '../src/node-transport.js'

const statement = { sql: 'SELECT 1' }
const OPTIONS = { requestId: 'one', timeoutMs: 1_000 }
const withoutLease = { answer: async () => undefined } as unknown as LeasedReads

/** @param onRequest runs when the node has received a request. It never answers */
const transportTo = (onRequest: (endNode: () => void) => void): NodeTransport => {
  const node = new Channel(
    ({ onEnd }) =>
      () =>
        onRequest(() => onEnd()),
    {},
  )
  return new NodeTransport(
    (request, signal) => (node as unknown as NodeChannel).request('answer', request, signal),
    withoutLease,
  )
}

it.each([
  ['query', 'NODE_UNREACHABLE'],
  ['execute', 'OUTCOME_UNKNOWN'],
] as const)('fails %s with %s when its node is killed', async (op, code) => {
  const call = transportTo((endNode) => endNode()).call({ op, database: 'users', statement }, OPTIONS)
  await expect(call).rejects.toMatchObject({ code })
})

it.each([
  [{}, 'NODE_UNREACHABLE'],
  [{ end: 'rollback' }, 'NODE_UNREACHABLE'],
  [{ end: 'commit' }, 'OUTCOME_UNKNOWN'],
] as const)('fails the step %j of an open transaction with %s when its node is killed', async (step, code) => {
  const transport = transportTo((endNode) => endNode())
  const statements = [{ sql: 'DELETE FROM t' }]
  const call = transport.call({ op: 'interact', database: 'users', statements, ...step }, OPTIONS)
  await expect(call).rejects.toMatchObject({ code })
})

it('reports a cancellation only when the caller cancelled', async () => {
  const caller = new AbortController()
  const options = { ...OPTIONS, signal: caller.signal }
  const call = transportTo(() => caller.abort()).call({ op: 'execute', database: 'users', statement }, options)
  await expect(call).rejects.toMatchObject({ code: 'CANCELLED' })
})
