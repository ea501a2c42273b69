import type { Logger } from '@dbcluster/protocol'
import { expect, jest, test } from '@jest/globals'
import { Rebuilds } from '../src/host/rebuilds.js'

const logger: Logger = { error() {}, warn() {}, info() {}, debug() {}, child: () => logger }

// If no write follows, the followers of a leader that has wrongly accepted one get no claim, so they are only in doubt.
test.each([
  ['differs', { differs: true, doubts: [] }],
  ['stays in doubt', { differs: false, doubts: [7] }],
])('a replica that %s also after a replay disputes the leader', async (_, verdict) => {
  const tasks = { queue: (_name: string, task: () => Promise<void>) => task() }
  const rebuilds = new Rebuilds({ logger, tasks, end: async () => undefined } as never)
  const fail = () =>
    new Promise((listener) => {
      const [end, condemned] = [new AbortController(), new AbortController()]
      rebuilds.onUnproved({ spec: { database: 'app_users' }, end, condemned, listener } as never, verdict as never)
    })
  expect(await fail()).not.toHaveProperty('disputes')
  expect(await fail()).toMatchObject({ type: 'replicaFailed', disputes: true })
})

test('a replica is rebuilt three times in ten minutes at most, each database for itself', () => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0)
  const rebuilds = new Rebuilds({ logger: { error() {} }, tasks: { queue: async () => undefined } } as never)
  const isRebuilt = (database: string): boolean => {
    const replica = { spec: { database }, end: new AbortController(), condemned: new AbortController() }
    rebuilds.onFault(replica as never, new Error('disk I/O error') as never)
    return replica.condemned.signal.aborted
  }
  const fourFaults = (database: string): readonly boolean[] => Array.from({ length: 4 }, () => isRebuilt(database))
  expect(fourFaults('a')).toEqual([true, true, true, false])
  expect(fourFaults('b')).toEqual([true, true, true, false])
  now.mockReturnValue(599_999)
  expect(isRebuilt('a')).toBe(false)
  now.mockReturnValue(600_001)
  expect(fourFaults('a')).toEqual([true, true, true, false])
  rebuilds.forget('a')
  expect(isRebuilt('a')).toBe(true)
  now.mockRestore()
})
