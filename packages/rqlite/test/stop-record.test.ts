import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { raftPortOf } from '../src/elections/raft-port.js'
import { replicaSpecOf } from '../src/host/start/replica-spec-of.js'
import { eventually } from './support/eventually.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { clientOf, directoryOf } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'
import { testSecurity } from './support/test-security.js'

/** No follower stands for election by itself, and no leader steps down. */
const PATIENT = {
  ...{ heartbeatMs: 300_000, electionMs: 300_000, leaderLeaseMs: 300_000 },
  ...{ joinIntervalMs: 50, joinLimitMs: 10_000 },
}

let bench: HostBench
afterEach(() => bench.dispose())

const startCluster = async (): ReturnType<HostBench['cluster']> => {
  bench = await createHostBench(await binaryUnderTest(), {}, {}, PATIENT)
  return bench.cluster()
}

const expectRecord = async ({ host }: TestHost, lastIndex: number, announced = lastIndex): Promise<void> => {
  expect(await host.sleep(NAME, { run: 1, lastIndex: announced })).toMatchObject({ lastIndex })
  expect(await host.hasVotersInSnapshot?.(NAME)).toBe(true)
}

const endOf = async ({ host }: TestHost): Promise<number> => (await host.view(NAME))?.lastLogIndex ?? 0

test('a follower gets its stop record if a change of voters was last, and keeps few files', async () => {
  const [one, two, three] = await startCluster()
  await clientOf(one).execute([{ sql: 'CREATE TABLE t (a)' }])
  await one.host.removeVoter(NAME, three.assignment.raftId)
  await expectRecord(two, await endOf(one))
  expect((await readdir(directoryOf(two))).sort()).toEqual([
    'launch.json',
    'member.json',
    'process.json',
    'rqlite',
    'snapshot.synced',
    'stopped.json',
  ])
  expect((await readdir(join(directoryOf(two), 'rqlite'))).sort()).toEqual(['db.sqlite', 'raft.db', 'rsnapshots'])
})

test('also if an election was last, or if it knows neither the end of the log nor the last commit', async () => {
  const [one, two, three] = await startCluster()
  const how = { start: { kind: 'restart' }, recovery: 0, timing: PATIENT, security: testSecurity('key') } as const
  const before = await endOf(one)
  await raftPortOf(replicaSpecOf({ name: NAME, ...one }, { directory: directoryOf(one), ...how })).stand()
  await eventually('the new term has its first entry', async () => (await endOf(one)) > before)
  await expectRecord(three, before + 1)

  await clientOf(one).execute([{ sql: 'CREATE TABLE t (a)' }])
  await expectRecord(two, before + 2, 0)
})
