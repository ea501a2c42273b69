import { existsSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals'
import { takeSnapshot } from '../src/host/snapshots/take-snapshot.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { NAME } from './support/host-bench.js'
import { createPowerBench, type PowerBench, randomOf, restart, snapshotOf } from './support/power-bench.js'
import { mountPowerDisk } from './support/power-disk.js'
import { type Cut, cutDuring, type Machine } from './support/power-switch.js'
import { clientOf, directoryOf } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const binary = await binaryUnderTest()
const disk = await mountPowerDisk()
/** Where the machine allows no mounts they are reported as skipped. */
const { skip } = test
const onDisk = disk === undefined ? skip : test

let bench: PowerBench
let one: Machine
beforeEach(async () => {
  bench = await createPowerBench(binary, disk === undefined ? [] : [disk])
  ;[one] = bench.machines
  await bench.found()
  await bench.write(20)
  await snapshotOf(one)
  await bench.write(20)
})
afterEach(() => bench.dispose())
afterAll(() => disk?.dispose())

const AT_THE_END: Cut = { isAt: () => false }
/** rqlited has finished, and the host has synced nothing yet. */
const BEFORE_THE_SYNC: Cut = { isAt: (step) => step.startsWith('sync rqlite') }

const markOf = ({ test: host }: Machine): string => replicaFiles(directoryOf(host)).snapshotUnsynced

onDisk('a replica has all its rows after a power cut that comes right after a snapshot', async () => {
  await cutDuring(one, AT_THE_END, () => snapshotOf(one).then(() => bench.write(1)))
  expect(existsSync(markOf(one))).toBe(false)
  await bench.expectAllRows()
})

onDisk('the file of a sleeping replica survives a power cut, and so does what it wakes from', async () => {
  expect(await one.test.host.sleep(NAME, { run: 1 })).toBeDefined()
  const file = await readFile(one.test.host.file(NAME))
  await cutDuring(one, AT_THE_END, async () => undefined)
  expect(file.equals(await readFile(one.test.host.file(NAME)))).toBe(true)
  await bench.expectAllRows()
})

onDisk('a replica has all its rows after a power cut that loses some pages of a snapshot', async () => {
  const random = randomOf(1)
  const cut = { ...BEFORE_THE_SYNC, isWritten: () => random() < 0.5 }
  expect(await cutDuring(one, cut, () => one.test.host.sleep(NAME, { run: 1 }))).toBeDefined()
  await bench.expectAllRows()
  expect(existsSync(markOf(one))).toBe(false)
})

onDisk('the mark stays when a request times out, until a later snapshot has succeeded', async () => {
  const real = clientOf(one.test)
  const pid = one.test.host.get(NAME)?.pid ?? Number.NaN
  const { lastLogIndex } = await real.status()
  const client: typeof real = { ...real, snapshot: (options) => real.snapshot({ ...options, timeoutMs: 200 }) }
  process.kill(pid, 'SIGSTOP')
  const taken = takeSnapshot({ directory: directoryOf(one.test), client, capabilities: binary.capabilities })
  await expect(taken.finally(() => process.kill(pid, 'SIGCONT'))).rejects.toMatchObject({ code: 'TIMEOUT' })
  expect(existsSync(markOf(one))).toBe(true)
  await snapshotOf(one)
  expect((await real.status()).snapshotIndex).toBe(lastLogIndex)
  expect(existsSync(markOf(one))).toBe(false)
})

onDisk('a replica does not start after a power cut with the mark of an earlier release', async () => {
  await cutDuring(one, BEFORE_THE_SYNC, () => snapshotOf(one))
  await writeFile(markOf(one), JSON.stringify({ boot: 'earlier' }))
  await rm(replicaFiles(directoryOf(one.test)).snapshotSynced)
  await expect(restart(one.test)).rejects.toThrow(/the machine stopped while .* wrote a snapshot/)
  expect(one.test.told.at(-1)?.detail).not.toMatch(/delete/)
  expect(one.test.host.get(NAME)).toBeUndefined()
})
