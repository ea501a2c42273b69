import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals'
import { takeSnapshot } from '../src/host/take-snapshot.js'
import { replicaFiles } from '../src/process/replica-files.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { mountPowerDisk } from './support/power-disk.js'
import { clientOf, directoryOf, isWholeAfterRestart, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const binary = await binaryUnderTest()
const disk = await mountPowerDisk()
/** Where the machine allows no mounts they are reported as skipped. */
const { skip } = test
const onDisk = disk === undefined ? skip : test

let bench: HostBench
let one: TestHost
let count = 0
beforeEach(async () => {
  count += 1
  bench = await createHostBench(binary, disk === undefined ? {} : { one: join(disk.path, `${count}`) })
  ;[one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
})
afterEach(() => bench.dispose())
afterAll(() => disk?.dispose())

/** @param meanwhile runs when rqlited has written the snapshot, before the host hears of that */
const snapshot = (meanwhile?: () => Promise<unknown> | undefined): Promise<void> => {
  const real = clientOf(one)
  const client: typeof real = {
    ...real,
    snapshot: async (options) => void (await real.snapshot(options).then(meanwhile)),
  }
  return takeSnapshot({ directory: directoryOf(one), client, capabilities: binary.capabilities })
}

const restorePower = async (): Promise<void> => {
  await one.host.halt(NAME)
  await disk?.restorePower()
}

onDisk('a replica has all its rows after a power cut that comes right after a snapshot', async () => {
  await write(one, 20)
  await snapshot()
  await write(one, 20)
  await snapshot()
  await write(one, 1)
  await disk?.cutPower()
  await restorePower()
  await isWholeAfterRestart(one, 41)
})

onDisk('the file of a sleeping replica survives a power cut, and so does what it wakes from', async () => {
  await write(one, 20)
  expect(await one.host.sleep(NAME, { run: 1 })).toBeDefined()
  const file = await readFile(one.host.file(NAME))
  await disk?.cutPower()
  await restorePower()
  expect(file.equals(await readFile(one.host.file(NAME)))).toBe(true)
  await isWholeAfterRestart(one, 20)
})

onDisk('a replica does not start after a power cut in the middle of a snapshot', async () => {
  await write(one, 20)
  await snapshot()
  await write(one, 20)
  await snapshot(() => disk?.cutPower())
  await restorePower()
  const mark = replicaFiles(directoryOf(one)).snapshotUnsynced
  // The machine of this test has not started again.
  await writeFile(mark, JSON.stringify({ ...JSON.parse(await readFile(mark, 'utf8')), boot: 'an earlier one' }))
  await one.bring({ kind: 'restart' }, 'failed')
  expect(one.told.at(-1)?.detail).toMatch(/the machine stopped while .* wrote a snapshot/)
  expect(one.host.get(NAME)).toBeUndefined()
})

test('a replica starts if only its node died in the middle of a snapshot', async () => {
  const mark = replicaFiles(directoryOf(one)).snapshotUnsynced
  let left = ''
  await write(one, 20)
  await snapshot(async () => {
    left = await readFile(mark, 'utf8')
  })
  await writeFile(mark, left, { flag: 'wx' })
  await isWholeAfterRestart(one, 20)
  await expect(rm(mark)).rejects.toThrow('ENOENT')
})
