import { existsSync, writeFileSync } from 'node:fs'
import { copyFile, mkdir, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { setAside } from '../src/host/removal/quarantine.js'
import { newestSnapshotName } from '../src/internals/snapshot-files.js'
import { snapshotFile } from '../src/internals/snapshot-store.js'
import { copyPath } from '../src/power/snapshot-copy.js'
import { eventually } from './support/eventually.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'
import { mountSmallDisk, type SmallDisk } from './support/small-disk.js'

const DISK_BYTES = 24 * 1024 * 1024
/** Room for a snapshot, and too little to go on. */
const TOO_LITTLE_BYTES = 900 * 1024

const disk: SmallDisk | undefined = await mountSmallDisk(DISK_BYTES)
/** Where the machine allows no mounts they are reported as skipped. */
const { skip } = test
const onDisk = disk === undefined ? skip : test

let bench: HostBench
let count = 0
beforeEach(async () => {
  count += 1
  const places = disk === undefined ? {} : { two: join(disk.path, `${count}`) }
  bench = await createHostBench(await binaryUnderTest(), places)
})
afterEach(async () => {
  await disk?.free()
  await bench.dispose()
})
afterAll(() => disk?.dispose())

const write = async (hosts: readonly TestHost[], value: number): Promise<void> => {
  await eventually('a leader takes it', async () => {
    for (const { host } of hosts) {
      const statements = ['CREATE TABLE IF NOT EXISTS t (a)', `INSERT INTO t VALUES (${value})`]
      const results = await host
        .get(NAME)
        ?.client.execute(statements.map((sql) => ({ sql })))
        .catch(() => undefined)
      if (results?.every(({ error }) => error === undefined) === true) return true
    }
    return false
  })
}

const rows = async ({ host }: TestHost): Promise<unknown> => {
  const reply = await host.get(NAME)?.client.query([{ sql: 'SELECT a FROM t ORDER BY a' }], { level: 'none' })
  return reply?.results[0]?.rows.flat()
}

const heard = ({ told }: TestHost, what: string): readonly string[] =>
  told.filter((one) => one.what === what).map(({ detail }) => detail)

describe('a replica whose disk fills up', () => {
  onDisk('stops while the others go on, does not start without room, and lacks nothing once it is back', async () => {
    const [one, two, three] = await bench.cluster()
    await write([one, two, three], 1)
    await disk?.fill()
    await eventually('it has stopped', () => heard(two, 'failed').length > 0)
    expect(heard(two, 'failed')[0]).toMatch(/too little room/)
    expect(two.host.get(NAME)).toBeUndefined()
    await write([one, three], 2)
    await two.bring({ kind: 'restart' }, 'failed')
    expect(two.host.get(NAME)).toBeUndefined()
    await disk?.free()
    await two.bring({ kind: 'restart' })
    await eventually('it has applied all', async () => JSON.stringify(await rows(two)) === '[1,2]')
    expect(heard(two, 'lost')).toEqual([])
  })

  onDisk('gets the room of a copy in quarantine that its cluster has replaced, and runs on', async () => {
    const [one, two, three] = await bench.cluster()
    await mkdir(join(two.dataDir, 'app_old'))
    const replaced = (await setAside(two, 'app_old', { replaced: true })) ?? ''
    const { bavail, bsize } = await statfs(replaced)
    // In one step, so that the host does not look at the disk in between.
    writeFileSync(join(replaced, 'db.sqlite'), Buffer.alloc(bavail * bsize - TOO_LITTLE_BYTES))
    await eventually('the copy is gone', () => !existsSync(replaced))
    await write([one, two, three], 1)
    await eventually('it has applied all', async () => JSON.stringify(await rows(two)) === '[1]')
    expect(heard(two, 'failed')).toEqual([])
  })

  onDisk('leaves no snapshot, and no stop record, when it is put to sleep then', async () => {
    const [one, two, three] = await bench.cluster()
    await write([one, two, three], 1)
    await disk?.fill(TOO_LITTLE_BYTES)
    expect(await two.host.sleep(NAME, { run: 1 })).toBeUndefined()
    expect(await newestSnapshotName(join(two.dataDir, NAME))).toBeUndefined()
  })

  onDisk('restarts if only a whole snapshot could follow an interrupted one, and then takes a small one', async () => {
    const [one, two, three] = await bench.cluster()
    const directory = join(two.dataDir, NAME)
    const snapshotAfter = async (value: number): Promise<unknown> => {
      await write([one, two, three], value)
      await eventually('it has applied all', async () => String(await rows(two)).endsWith(`${value}`))
      return two.host.logs.takeImage(NAME, { to: join(one.dataDir, `image-${value}`) })
    }
    await write([one, two, three], 1)
    await one.host.get(NAME)?.client.execute([{ sql: 'CREATE TABLE large AS SELECT zeroblob(4000000)' }])
    await snapshotAfter(2)
    // The host makes no copy on so small a disk.
    const { id = '' } = (await newestSnapshotName(directory)) ?? {}
    await copyFile(snapshotFile(directory, id), copyPath(directory, id))
    Object.assign(two.host.get(NAME)?.client ?? {}, { snapshot: () => Promise.reject(new Error('timed out')) })
    await snapshotAfter(3)
    await disk?.fill(4_500_000)
    expect(await snapshotAfter(4)).toBeUndefined()
    await eventually('it has stopped', () => heard(two, 'failed').length > 0)
    await disk?.free()
    await two.bring({ kind: 'restart' })
    await disk?.fill(4_500_000)
    expect(await snapshotAfter(5)).toBeDefined()
    await disk?.free()
    await two.host.halt(NAME)
    await two.bring({ kind: 'restart' })
    expect(await rows(two)).toEqual([1, 2, 3, 4, 5])
  })

  onDisk('begins no snapshot that would fill it, and is not lost', async () => {
    const [one, two, three] = await bench.cluster()
    await write([one, two, three], 1)
    await one.host.get(NAME)?.client.execute([{ sql: 'CREATE TABLE large AS SELECT zeroblob(3000000)' }])
    await write([one, two, three], 2)
    await eventually('it has applied all', async () => JSON.stringify(await rows(two)) === '[1,2]')
    await disk?.fill(4 * 1024 * 1024)
    expect(await two.host.logs.takeImage(NAME, { to: join(one.dataDir, 'image') })).toBeUndefined()
    expect((await stat(two.host.file(NAME))).size).toBeLessThan(1024 * 1024)
    await disk?.free()
    expect(await two.host.logs.takeImage(NAME, { to: join(one.dataDir, 'image') })).toBeDefined()
    // The disk is full in the moment after a snapshot.
    await disk?.fill()
    await eventually('it has stopped', () => heard(two, 'failed').length > 0)
    await disk?.free()
    await two.bring({ kind: 'restart' })
    expect([await rows(two), heard(two, 'lost')]).toEqual([[1, 2], []])
  })
})

test('a replica on which a write fails as on a bad disk is rebuilt, until that is seen not to help', async () => {
  const [one] = await bench.hosts(1)
  if (one === undefined) throw new Error('one was asked for')
  await one.bring({ kind: 'bootstrap' })
  await write([one], 1)
  const insert = async (): Promise<unknown> => {
    const results = await one.host.get(NAME)?.client.execute([{ sql: 'INSERT INTO t VALUES (zeroblob(100000))' }])
    return results?.[0]?.error?.code
  }
  // The file cannot grow from here on, also after a restart, which replays this entry.
  await one.host.get(NAME)?.client.execute([{ sql: 'PRAGMA max_page_count=1' }])
  for (let rebuilt = 0; rebuilt < 3; rebuilt += 1) {
    expect(await insert()).toBe('SQLITE_FULL')
    await eventually('it has stopped', () => heard(one, 'failed').length === rebuilt + 1)
    expect(one.host.get(NAME)).toBeUndefined()
    await one.bring({ kind: 'restart' })
  }
  expect(await insert()).toBe('SQLITE_FULL')
  // What was asked of it later is done behind a rebuild: none was begun.
  expect(await rows(one)).toEqual([1])
  expect(await one.host.view(NAME)).toBeDefined()
  expect(heard(one, 'failed')).toHaveLength(3)
  expect(heard(one, 'lost')).toEqual([])
})
