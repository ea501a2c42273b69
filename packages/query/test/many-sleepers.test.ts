import { LocalDatabases } from '@dbcluster/replica'
import { afterEach, expect, jest, test } from '@jest/globals'
import { createWorld } from './support/world.js'

afterEach(() => void jest.useRealTimers())

test('after reads of very many sleeping databases, a node keeps only the objects that something depends on', () => {
  jest.useFakeTimers()
  const { node } = createWorld({ replicas: {}, records: [] })
  const databases = new LocalDatabases(node)
  const all = Array.from({ length: 2_100 }, (_, at) => databases.get(`app_db${at}`))
  databases.get('app_db0').changes.listen(() => undefined)
  node.gates.enterAsleep('app_db2')
  jest.advanceTimersByTime(6_000)
  databases.get('app_db3')
  jest.advanceTimersByTime(6_000)
  const kept = all.filter((database) => databases.get(database.name) === database)
  expect(kept.map(({ name }) => name)).toEqual(['app_db0', 'app_db2', 'app_db3'])
})

test.each([
  [2_100, 2_100],
  [10_100, 0],
])('of %d idle sleepers with a standing lease, a node keeps %d', (count, expected) => {
  jest.useFakeTimers()
  const databases = new LocalDatabases(createWorld({ replicas: {}, records: [] }).node)
  const all = Array.from({ length: count }, (_, at) => databases.get(`app_db${at}`))
  for (const { sleeping } of all) sleeping.wasInUse = true
  jest.advanceTimersByTime(12_000)
  expect(all.filter((database) => databases.get(database.name) === database)).toHaveLength(expected)
})
