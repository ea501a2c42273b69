import type { Logger } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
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
