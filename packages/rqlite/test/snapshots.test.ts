import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, test } from '@jest/globals'
import type { SnapshotPolicy } from '../src/host/snapshots/snapshot-keeper.js'
import { hasOpenSnapshot, takeSnapshot } from '../src/host/snapshots/take-snapshot.js'
import { raftLogSize } from '../src/internals/raft-log.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { syncStopped } from '../src/power/go-back.js'
import { isMarked, writeMark } from '../src/power/snapshot-records.js'
import { eventually } from './support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { ask, clientOf, directoryOf, isWholeAfterRestart, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const binary = await binaryUnderTest()

const NEVER = Number.MAX_SAFE_INTEGER
/** Only the test takes snapshots. */
const NO_LOOKS = { lookMs: 3_600_000 }

let bench: HostBench | undefined
afterEach(() => bench?.dispose())

const alone = async (policy: Partial<SnapshotPolicy>): Promise<TestHost> => {
  bench = await createHostBench(binary, {}, { lookMs: 50, ...policy })
  const [one] = await bench.hosts(1)
  if (one === undefined) throw new Error('no host')
  await one.bring({ kind: 'bootstrap' })
  return one
}

describe('a snapshot that failed', () => {
  test('is known to whoever finds the process running later', async () => {
    const one = await alone(NO_LOOKS)
    await table(one)
    const files = replicaFiles(directoryOf(one))
    const client = { ...clientOf(one), snapshot: () => Promise.reject(new Error('the node was killed')) }
    const { capabilities } = binary
    await expect(takeSnapshot({ directory: directoryOf(one), client, capabilities })).rejects.toThrow('killed')
    const fullNeeded = join(files.data, 'rsnapshots', 'FULL_NEEDED')
    const failing = { ...client, snapshot: async () => void (await stat(fullNeeded)) }
    await takeSnapshot({ directory: directoryOf(one), client: failing, capabilities })
    expect(hasOpenSnapshot(directoryOf(one))).toBe(false)
  })

  test('because a failed write has left pages in the WAL is taken whole at once, so the replica sleeps in order', async () => {
    const one = await alone(NO_LOOKS)
    const run = async (sql: string): Promise<unknown> => (await clientOf(one).execute([{ sql }]))[0]?.error
    await run('CREATE TABLE large (id INTEGER PRIMARY KEY, a CHECK (a IS NOT NULL))')
    await run(
      'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 8000) INSERT INTO large SELECT i, zeroblob(500) FROM n',
    )
    await table(one)
    await takeSnapshot({ directory: directoryOf(one), client: clientOf(one), capabilities: binary.capabilities })
    await write(one, 1)
    expect(await run('UPDATE large SET a = iif(id < 8000, zeroblob(501), NULL)')).toBeDefined()
    const lastIndex = (await one.host.view(NAME))?.lastLogIndex ?? 0
    expect(await one.host.sleep(NAME, { run: 1, lastIndex })).toMatchObject({ lastIndex })
    expect(hasOpenSnapshot(directoryOf(one))).toBe(false)
  })

  test('stays known after it is synced, if it cannot be undone', async () => {
    const directory = directoryOf(await alone(NO_LOOKS))
    await writeMark(directory, undefined)
    expect(await syncStopped(directory)).toBe(true)
    expect([isMarked(directory), hasOpenSnapshot(directory)]).toEqual([false, true])
  })

  test('because a change of members was not yet behind it: nothing is missing after a restart', async () => {
    const one = await alone(NO_LOOKS)
    const client = clientOf(one)
    const take = (): Promise<void> =>
      takeSnapshot({ directory: directoryOf(one), client, capabilities: binary.capabilities })
    await table(one)
    await write(one, 40)
    await take()
    await write(one, 40)
    await client.remove('nobody')
    // rqlited has written its write-ahead log into the file by the time that Raft refuses.
    await expect(take()).rejects.toThrow('wait until the configuration')
    await write(one, 1)
    await take()
    await isWholeAfterRestart(one, 81)
  })
})

describe('a replica that runs has snapshots taken of it', () => {
  test.each([
    ['as its WAL grows', { walBytes: 64 * 1024, entries: NEVER }, 60, 0],
    ['as its log grows, though nothing changes', { walBytes: NEVER, entries: 40 }, 3, 60],
  ])('%s, and is whole after a restart', async (_, policy, writes, reads) => {
    const one = await alone(policy)
    await table(one)
    await write(one, writes)
    for (let at = 0; at < reads; at += 1) await clientOf(one).readThroughRaft()
    await eventually('there is one', async () => (await clientOf(one).status()).snapshotIndex > 0)
    await write(one, 3)
    await isWholeAfterRestart(one, writes + 3)
  })
})

describe('the log of a replica that runs', () => {
  test('is cut behind a snapshot, but for what members that were away for a moment may lack', async () => {
    const one = await alone(NO_LOOKS)
    const of = { directory: directoryOf(one), client: clientOf(one), capabilities: binary.capabilities }
    await table(one)
    await write(one, 30)
    await takeSnapshot({ ...of, trailingEntries: 10 })
    // The whole log was the way back of the first snapshot.
    expect((await raftLogSize(of.directory)).entries).toBeGreaterThan(30)
    await write(one, 4)
    await takeSnapshot({ ...of, trailingEntries: 10 })
    // Told to take none by itself, rqlited would keep all of it for ever.
    expect((await raftLogSize(of.directory)).entries).toBe(10 + 4)
  })

  test('is cut for a newcomer, which is sent the database and knows the voters of today at once', async () => {
    bench = await createHostBench(binary, {}, { lookMs: 50, walBytes: NEVER, entries: NEVER })
    const [one, two] = await bench.hosts(2)
    if (one === undefined || two === undefined) throw new Error('there are two')
    await one.bring({ kind: 'bootstrap' })
    await table(one)
    for (let at = 0; at < 1_100; at += 1) await clientOf(one).readThroughRaft()
    await write(one, 3)
    await one.host.shortenLog(NAME)
    await two.bring({ kind: 'join', addresses: [addressOf(one)] })
    expect((await clientOf(two).status()).snapshotIndex).toBeGreaterThan(1_100)
    expect(await ask(two, 'SELECT count(*) FROM t', 'none')).toBe(3)
  })

  test('stays as it is where it is short anyway', async () => {
    const one = await alone(NO_LOOKS)
    await table(one)
    await one.host.shortenLog(NAME)
    expect((await clientOf(one).status()).snapshotIndex).toBe(0)
  })
})
