import type { Decree } from '@dbcluster/protocol'
import { afterAll, expect, test } from '@jest/globals'
import { RemovedReplicas } from '../src/index.js'
import { eventually } from './support/eventually.js'
import { addressOf, createHostBench, NAME, type TestHost } from './support/host-bench.js'
import { clientOf, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const bench = await createHostBench(await binaryUnderTest())
afterAll(() => bench.dispose())

const removed = async (of: TestHost, lostSettings = false) => {
  await of.host.remove(NAME, { reason: 'deleted', ended: 1, settings: { max_size: 1 }, lostSettings })
  const [replica] = await new RemovedReplicas(of.dataDir).list()
  expect(replica?.settings).toEqual({ max_size: 1 })
  expect(replica?.foreignKeys).toBe(true)
  if (lostSettings) expect(replica?.rank).toBe(15)
  return replica?.position
}

test('a replica in quarantine says how much of the log its file holds, whether it slept, ran or was halted', async () => {
  const [sleeper, running, halted] = (await bench.cluster()) as readonly [TestHost, TestHost, TestHost]
  const applied = async (of: TestHost): Promise<number> => (await clientOf(of).status()).fsmIndex
  await table(sleeper)
  const early = await applied(sleeper)
  await eventually(
    'all have the table',
    async () => (await applied(running)) >= early && (await applied(halted)) >= early,
  )
  const stop = await sleeper.host.sleep(NAME, { run: 1 })
  await eventually('the others go on', () =>
    // Either of them may win the election.
    Promise.any([write(running, 9), write(halted, 9)]).then(
      () => true,
      () => false,
    ),
  )
  await eventually('both have applied the same', async () => (await applied(running)) === (await applied(halted)))
  const late = await applied(running)
  await halted.host.halt(NAME)

  expect(await removed(sleeper, true)).toEqual({ recovery: 0, index: stop?.lastIndex })
  expect(await removed(running)).toEqual({ recovery: 0, index: late })
  expect(await removed(halted)).toEqual({ recovery: 0, index: late, estimated: true })
  expect(late).toBeGreaterThanOrEqual(early + 9)

  const logEndOf = async ({ dataDir }: TestHost): Promise<number | undefined> => {
    const quarantine = new RemovedReplicas(dataDir)
    return (await quarantine.logEndOf((await quarantine.list())[0]?.clusterId ?? ''))?.index
  }
  expect([await logEndOf(sleeper), await logEndOf(halted)]).toEqual([stop?.lastIndex, late])
})

test('a replica that has never run has an empty log after index 1, and keeps its origin in quarantine', async () => {
  const last = (await bench.hosts(4)).at(-1) as TestHost
  const { host, assignment, dataDir } = last
  const decree = { ...last.decree, byFiles: true, foreignKeys: false, replicas: [assignment] } satisfies Decree
  const voters = [{ id: assignment.raftId, address: addressOf(last) }]
  await host.newReplicas?.write({ name: NAME, decree, assignment, voters, isChecked: true })
  const [range, empty] = [
    { afterIndex: 0, maxBytes: 1 },
    { firstIndex: 2, throughIndex: 1, entries: [] },
  ]
  expect(await host.logs.read(NAME, range)).toMatchObject({ ...empty, recovery: 0, isAsleep: true })
  await host.remove(NAME, { reason: 'deleted', ended: 1 })
  const quarantine = new RemovedReplicas(dataDir)
  expect(await quarantine.list()).toMatchObject([{ position: { index: 1 }, foreignKeys: false, beganEmpty: true }])
  expect(await quarantine.readLog(decree.clusterId, range)).toMatchObject(empty)
  expect(await quarantine.logEndOf(decree.clusterId)).toEqual({ recovery: 0, index: 1 })
  expect(await quarantine.logEndOf('another')).toBeUndefined()
})
