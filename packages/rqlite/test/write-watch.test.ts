import { setImmediate as nextTurn } from 'node:timers/promises'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, expect, test } from '@jest/globals'
import { WriteWatch } from '../src/host/write-watch.js'
import type { RqliteClient } from '../src/index.js'
import { eventually } from './support/eventually.js'
import { createHostBench, type HostBench, NAME } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

const ENDLESS =
  'INSERT INTO t WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT x FROM c WHERE x < 0'

let bench: HostBench | undefined
afterEach(async () => {
  await bench?.dispose()
  bench = undefined
})

test('a host measures a write that does not end, also after a restart of rqlited', async () => {
  bench = await createHostBench(await binaryUnderTest())
  const [one] = await bench.hosts(1)
  await one?.bring({ kind: 'bootstrap' })
  const { client, writeRunningMs } = one?.host.get(NAME) ?? {}
  if (client === undefined || writeRunningMs === undefined) throw new Error('the replica does not run')
  const kill = (): void => {
    const pid = one?.host.get(NAME)?.pid
    if (pid !== undefined) process.kill(pid, 'SIGKILL')
  }
  const isSeen = async (): Promise<boolean> => {
    await client.status({ timeoutMs: 100 }).catch(() => undefined)
    return writeRunningMs() > 300
  }
  await client.execute([{ sql: 'CREATE TABLE t AS SELECT zeroblob(100000) AS x' }])
  expect((await client.status()).dataBytes).toBeGreaterThan(100_000)
  expect(writeRunningMs()).toBe(0)

  try {
    void client.execute([{ sql: ENDLESS }]).catch(() => undefined)
    await eventually('the write is seen', isSeen)
    kill()
    await eventually('it has ended with its process', () => writeRunningMs() === 0)
    await eventually('the next process is seen in the same write', isSeen)
  } finally {
    // SIGTERM would wait for the write.
    kill()
  }
})

/** One poll: a status in time, no answer at all, or only this count of begun statements. */
type Poll = 'status' | 'silent' | number

test.each<[string, Poll[], boolean]>([
  ['stays at one statement', [7, 7], true],
  ['misses one request for its counters', [7, 'silent', 7], true],
  ['applies one slow write after another', [7, 7, 8], false],
  ['has finished its write', [7, 7, 'status'], false],
  ['is idle, and sometimes slow', [7, 'status', 7], false],
  ['is paused', [7, 'silent', 'silent'], false],
  ['has applied nothing since its start', [0, 0], false],
])('a replica that %s (%j) is in one write: %s', async (_, polls, expected) => {
  const watch = new WriteWatch()
  const timeout = () => Promise.reject(new DbClusterError('TIMEOUT', 'no answer'))
  let counts = 0
  for (const poll of polls) {
    const client = {
      status: async () => (poll === 'status' ? {} : timeout()),
      statementsBegun: async () => {
        counts += 1
        return typeof poll === 'number' ? poll : timeout()
      },
    } as RqliteClient
    await Promise.allSettled([watch.wrap(client).status()])
    await nextTurn()
  }
  expect(watch.runningMs() > 0).toBe(expected)
  expect(counts).toBe(polls.filter((poll) => poll !== 'status').length)
})
