import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { isWriteStuck } from '../../src/index.js'
import { AWAKE, database, FakeNetwork, keyOf } from './fake-network.js'

let network: FakeNetwork
beforeEach(() => {
  network = new FakeNetwork({ records: [database('shop_orders', AWAKE), database('blog_posts', AWAKE)] })
})
afterEach(() => network.stop())

const stickOn = (nodes: string): void => {
  for (const peerId of nodes) network.stuckWrites.set(peerId, ['shop_orders'])
}

test('a write is stuck after 30 s', () => {
  const replicas = [undefined, { writeRunningMs: () => 29_999 }, { writeRunningMs: () => 30_000 }]
  expect(replicas.map(isWriteStuck)).toEqual([false, false, true])
})

test.each([
  ['c', { degraded: 1, unavailable: 0 }],
  ['bc', { degraded: 0, unavailable: 1 }],
])('a database that is stuck on %s is one problem, and is not healthy', async (nodes, counts) => {
  stickOn(nodes)
  const { databases, problems } = await network.overview('a')
  expect(network.node('a').stuckReplicas('shop_orders')).toBe(nodes.length)
  expect(databases).toEqual({ total: 2, healthy: 1, awake: 2, ...counts })
  expect(problems).toMatchObject([
    { condition: 'DbclusterWritesStuck', summary: expect.stringMatching(/shop_orders.*db-c/) },
  ])
})

test('an app sees only its own stuck databases', async () => {
  stickOn('abc')
  expect((await network.overview('a', keyOf('shop'))).summary).toBe(
    'The writes of 1 database are stuck; 1 database is unavailable',
  )
  expect((await network.overview('a', keyOf('blog'))).problems).toEqual([])
})

test('the webhook reports stuck writes, and their end', async () => {
  stickOn('abc')
  expect(await network.pass(70)).toEqual(['db-a firing: WritesStuck'])
  network.stuckWrites.clear()
  expect(await network.pass(40)).toEqual(['db-a resolved: WritesStuck'])
})
