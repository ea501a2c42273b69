import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { ModelNetwork, pass } from './support/model-nodes.js'

beforeEach(() => void jest.useFakeTimers())
afterEach(() => {
  jest.clearAllTimers()
  jest.useRealTimers()
})

/** Each database gets its requests at the node after that of its first leader. */
const loaded = async (databases = 1, followLoadAfterMs = 3_000) => {
  const network = new ModelNetwork(3, databases, followLoadAfterMs)
  await pass(4)
  const send = (at: number) => network.leader(at).watched.countRequest(`n${(at + 1) % 3}`)
  setInterval(() => network.databases.map((_, at) => send(at)), 40)
  return { network, leaders: () => network.databases.map((_, at) => network.leader(at).node.peerId).join(' ') }
}

test('leaders follow their load, at most one from each node in a period', async () => {
  const { network, leaders } = await loaded(6)
  expect(leaders()).toBe('n0 n1 n2 n0 n1 n2')
  for (let period = 0; period < 20; period += 1) {
    const before = network.total('elections')
    await pass(1)
    expect(network.total('elections') - before).toBeLessThanOrEqual(3)
  }
  expect([leaders(), network.total('elections')]).toEqual(['n1 n2 n0 n1 n2 n0', 12])
})

test.each(['hasOperations', 'hasJob', 'isDraining'] as const)('a leader stays while a node %s', async (obstacle) => {
  const { network, leaders } = await loaded()
  for (const node of network.nodes) node[obstacle] = true
  await pass(20, 50)
  expect(leaders()).toBe('n0')
  for (const node of network.nodes) node[obstacle] = false
  await pass(70, 50)
  expect(leaders()).toBe('n1')
})

test('a leader stays if the operator has turned the rule off', async () => {
  const { leaders } = await loaded(1, 0)
  await pass(60, 50)
  expect(leaders()).toBe('n0')
})
