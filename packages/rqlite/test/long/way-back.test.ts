import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { cp, rm, stat, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, expect, test } from '@jest/globals'
import { takeSnapshot } from '../../src/host/snapshots/take-snapshot.js'
import { raftLogSize } from '../../src/internals/raft-log.js'
import { replicaFiles } from '../../src/internals/replica-files.js'
import { rewriteRaftLog } from '../../src/internals/rewrite-raft-log.js'
import { snapshotFile, storedSnapshot } from '../../src/internals/snapshot-store.js'
import { copiedSnapshot, copyPath } from '../../src/power/snapshot-copy.js'
import { readSynced } from '../../src/power/snapshot-records.js'
import { eventually } from '../support/eventually.js'
import { addressOf, NAME } from '../support/host-bench.js'
import { createPowerBench, type PowerBench, restart, snapshotOf } from '../support/power-bench.js'
import { mountPowerDisk } from '../support/power-disk.js'
import { type Cut, cutDuring, type Machine } from '../support/power-switch.js'
import { ask, clientOf, directoryOf } from '../support/replica-rows.js'
import { binaryUnderTest } from '../support/rqlited.js'

const binary = await binaryUnderTest()
const disks = (await Promise.all([1, 2].map(mountPowerDisk))).filter((disk) => disk !== undefined)
/** Where the machine allows no mounts they are reported as skipped. */
const { skip } = test
const onDisks = disks.length < 2 ? skip : test

const MIB = 1024 * 1024
const REFUSAL = /the machine stopped while .* wrote a snapshot/
/** rqlited has finished, and the host has synced nothing yet. */
const BEFORE_THE_SYNC: Cut = { isAt: (step) => step.startsWith('sync rqlite') }

let bench: PowerBench
let one: Machine
let two: Machine
let directory: string
afterEach(() => bench.dispose())
afterAll(() => Promise.all(disks.map((disk) => disk.dispose())))

/** One replica with a snapshot of a database of 2 MB, and some writes after it. */
const found = async (logBytes = 8 * MIB): Promise<void> => {
  bench = await createPowerBench(binary, disks, { logBytes })
  ;[one, two] = bench.machines as [Machine, Machine]
  directory = directoryOf(one.test)
  await bench.found(1)
  await run('CREATE TABLE large AS SELECT zeroblob(2000000) AS v')
  await bench.write(5)
  await snapshotOf(one)
  await bench.write(5)
}

const run = async (sql: string): Promise<void> =>
  expect((await clientOf(one.test).execute([{ sql }]))[0]?.error).toBeUndefined()

const copied = async (): Promise<string | undefined> => (await copiedSnapshot(directory))?.id

const writeAndSnapshot = async (times: number): Promise<void> => {
  for (let at = 0; at < times; at += 1) await bench.write(3).then(() => snapshotOf(one))
}

const expectToSurviveCut = async (): Promise<void> => {
  await bench.write(3)
  expect(await cutDuring(one, BEFORE_THE_SYNC, () => snapshotOf(one))).toBeDefined()
  await bench.expectAllRows([one])
}

const joinSecond = (): Promise<void> => two.test.bring({ kind: 'join', addresses: [addressOf(one.test)] })

/** Cuts the log, so that a newcomer is sent a snapshot. */
const cutLog = async (): Promise<void> => {
  await one.test.host.sleep(NAME, { run: 1 })
  await rewriteRaftLog(directory, (await storedSnapshot(directory))?.index ?? 0)
  await restart(one.test)
}

onDisks('one copy serves until the snapshots have changed as much as the database has', async () => {
  await found()
  await snapshotOf(one)
  const first = await copied()
  await writeAndSnapshot(5)
  expect(first).toBeDefined()
  expect(await copied()).toBe(first)
  for (const letter of 'abc') await run(`UPDATE large SET v = printf('%.2000000c', '${letter}')`)
  await writeAndSnapshot(2)
  expect(await copied()).not.toBe(first)
  await writeAndSnapshot(3)
  await expectToSurviveCut()
})

onDisks('the log is cut to its limit, but never beyond the way back', async () => {
  await found(1)
  const statement = { sql: 'DELETE FROM large WHERE v = ?', params: [randomBytes(150_000).toString('base64')] }
  for (let at = 0; at < 60; at += 1) await clientOf(one.test).execute([statement])
  await expectToSurviveCut()
  await writeAndSnapshot(2)
  expect((await raftLogSize(directory)).bytes).toBeLessThan(4 * MIB)
  await expectToSurviveCut()
})

onDisks('a sleeping replica has no copy, and its file becomes the way back when it wakes', async () => {
  await found()
  await one.test.host.sleep(NAME, { run: 1 })
  expect(await copied()).toBeUndefined()
  const { ino, birthtimeNs } = await stat(one.test.host.file(NAME), { bigint: true })
  await restart(one.test)
  await writeAndSnapshot(2)
  expect(await stat(copyPath(directory, `${await copied()}`), { bigint: true })).toMatchObject({ ino, birthtimeNs })
  await expectToSurviveCut()
})

onDisks('a file that was changed during the sleep does not become the way back', async () => {
  await found()
  await one.test.host.sleep(NAME, { run: 1 })
  const file = one.test.host.file(NAME)
  const stoppedAtMs = (await stat(replicaFiles(directory).stopped)).mtimeMs
  const zeros = Buffer.alloc((await stat(file)).size)
  await eventually('it is newer', () =>
    writeFile(file, zeros).then(async () => (await stat(file)).mtimeMs > stoppedAtMs),
  )
  await restart(one.test)
  await expectToSurviveCut()
})

onDisks('the log alone is the way back of a first snapshot', async () => {
  bench = await createPowerBench(binary, disks.slice(0, 1), { logBytes: 1 })
  ;[one] = bench.machines
  await bench.found()
  await bench.write(30)
  await expectToSurviveCut()
})

onDisks(
  'a database that begins from a file survives a cut at its first start, and one in its first snapshot',
  async () => {
    await found()
    await one.test.host.sleep(NAME, { run: 1 })
    const seed = '5eed'.repeat(8)
    await cp(one.test.host.file(NAME), join(two.test.dataDir, 'seeds', `${seed}.sqlite`))
    await cutDuring(two, { isAt: () => false }, () => two.test.bringFrom(seed))
    await bench.expectAllRows([two])
    one = two
    await expectToSurviveCut()
  },
)

onDisks('going back undoes neither a change of voters nor a recovery', async () => {
  await found()
  await snapshotOf(one)
  await joinSecond()
  await writeAndSnapshot(2)
  await Promise.all([one, two].map(({ test: { host } }) => host.halt(NAME)))
  one.test.recovery = 1
  await one.test.bring({ kind: 'recover' })
  await writeAndSnapshot(1)
  await expectToSurviveCut()
  expect((await clientOf(one.test).status()).voters.map(({ id }) => id)).toEqual(['one'])
})

onDisks('a recovery right after a power cut finds the voters in the way back', async () => {
  await found()
  await snapshotOf(one)
  await joinSecond()
  await writeAndSnapshot(1)
  await bench.write(3)
  await cutDuring(one, BEFORE_THE_SYNC, () => snapshotOf(one))
  await two.test.host.halt(NAME)
  one.test.recovery = 1
  await one.test.bring({ kind: 'recover' })
  await bench.expectAllRows([one])
})

onDisks('a replica refuses to start if its log does not reach back to the copy', async () => {
  await found()
  await cutDuring(one, BEFORE_THE_SYNC, () => snapshotOf(one))
  await rewriteRaftLog(directory, ((await copiedSnapshot(directory))?.index ?? 0) + 2)
  await expect(restart(one.test)).rejects.toThrow(REFUSAL)
})

onDisks('a snapshot from the leader is synced at once', async () => {
  await found()
  await cutLog()
  await joinSecond()
  await eventually('it is recorded', async () => (await readSynced(directoryOf(two.test)))?.id !== undefined)
  await cutDuring(two, { isAt: () => false }, () => bench.write(1))
  await bench.expectAllRows()
})

onDisks('a replica refuses to start after a power cut before that sync', async () => {
  await found()
  await cutLog()
  two.test.seed = { replicas: [one.test.assignment] }
  const start = (): Promise<void> =>
    new Promise(() => two.test.start({ kind: 'join', addresses: [addressOf(one.test)] }))
  const step = await cutDuring(two, { isAt: (at) => at.startsWith('sync rqlite/rsnapshots') }, start)
  expect(step).toBeDefined()
  await expect(restart(two.test)).rejects.toThrow(REFUSAL)
})

onDisks('a disk without room for a copy takes snapshots all the same, and a copy makes room', async () => {
  await found()
  await snapshotOf(one)
  expect(await copied()).toBeDefined()
  const filler = join(one.test.dataDir, 'filler')
  const { bavail, bsize } = await statfs(directory)
  await writeFile(filler, Buffer.alloc(bavail * bsize - 3.5 * MIB))
  await eventually('the copy is gone', async () => (await copied()) === undefined)
  await bench.write(3)
  const proofs = [true, false]
  const of = { directory, client: clientOf(one.test), capabilities: binary.capabilities }
  await expect(takeSnapshot({ ...of, prove: async () => proofs.shift() === true })).rejects.toThrow('not proved')
  await bench.write(3)
  const { lastLogIndex } = await clientOf(one.test).status()
  expect(await one.test.host.sleep(NAME, { run: 1 })).toMatchObject({ lastIndex: lastLogIndex })
  expect((await storedSnapshot(directory))?.index).toBe(lastLogIndex)
  await rm(filler)
  await bench.expectAllRows([one])
  expect(one.test.told.filter(({ what }) => what !== 'ready')).toEqual([])
})

onDisks('a replica whose rqlited died in the middle of a snapshot goes back, also within one boot', async () => {
  await found()
  const real = clientOf(one.test)
  const before = await storedSnapshot(directory)
  const client: typeof real = {
    ...real,
    snapshot: async (options) => {
      await real.snapshot(options)
      // What rqlited leaves while it applies the WAL.
      await writeFile(`${snapshotFile(directory, `${(await storedSnapshot(directory))?.id}`)}-wal`, 'frames')
      process.kill(one.test.host.get(NAME)?.pid ?? Number.NaN, 'SIGKILL')
      throw new Error('killed')
    },
  }
  await expect(takeSnapshot({ directory, client, capabilities: binary.capabilities })).rejects.toThrow('killed')
  await bench.expectAllRows([one])
  expect(await storedSnapshot(directory)).toEqual(before)
  expect(existsSync(replicaFiles(directory).snapshotUnsynced)).toBe(false)
})

onDisks('the directory of an earlier release opens after another boot', async () => {
  await found()
  await cutLog()
  await joinSecond()
  await bench.write(1)
  for (const machine of [two, one]) {
    await cutDuring(machine, { isAt: () => false }, () => machine.test.host.halt(NAME))
    await rm(replicaFiles(directoryOf(machine.test)).snapshotSynced)
  }
  await bench.expectAllRows()
  expect(await ask(two.test, 'SELECT length(v) FROM large', 'none')).toBe(2_000_000)
})
