import { randomBytes } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { BackupCatalog } from '../src/catalog/backup-catalog.js'
import type { Copy } from '../src/catalog/copy.js'
import { DirectoryStore } from '../src/store/directory-store.js'

const signal = new AbortController().signal
let folder: string
let storeFolder: string
let catalog: BackupCatalog

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dbcluster-catalog-'))
  storeFolder = await mkdtemp(join(folder, 'store-'))
  catalog = new BackupCatalog(new DirectoryStore(storeFolder), 'a'.repeat(32))
})
afterEach(() => rm(folder, { recursive: true }))

/** A file that looks like a database to the catalog: it reads its header, and nothing else. */
const copyOf = async (database: string, takenAtMs: number, content = randomBytes(5_000)): Promise<Copy> => {
  const file = join(folder, randomBytes(4).toString('hex'))
  content.writeUInt32BE(77, 40)
  await writeFile(file, content)
  const about = {
    database,
    generation: 1,
    cluster_id: 'c1',
    replication_factor: 3,
    foreign_keys: true,
    rqlite_major: 8,
  }
  return { file, takenAtMs, about }
}

test('a copy is found by its time, and comes back byte by byte', async () => {
  const copies = [await copyOf('myapp_users', 1_000), await copyOf('myapp_users', 2_000)]
  for (const copy of copies) expect(await catalog.save(copy, signal)).toMatchObject({ isNew: true })
  await catalog.save(await copyOf('myapp_orders', 1_500), signal)

  expect((await catalog.list(undefined, signal)).map(({ takenAtMs }) => takenAtMs)).toEqual([1_000, 1_500, 2_000])
  const [first] = await catalog.list('myapp_users', signal)
  if (first === undefined) throw new Error('there is no backup')
  expect(first).toMatchObject({ database: 'myapp_users', generation: 1, takenAtMs: 1_000 })
  expect(first.storedBytes).toBeGreaterThan(1_000)
  const back = join(folder, 'back')
  expect(await catalog.fetch(first, back, signal)).toMatchObject({
    taken_at: '1970-01-01T00:00:01.000Z',
    bytes: 5_000,
    schema_version: 77,
  })
  expect((await readFile(back)).equals(await readFile(copies[0]?.file ?? ''))).toBe(true)
})

test('without dbcluster, gunzip makes a database of the file', async () => {
  const copy = await copyOf('myapp_users', 1_000)
  await catalog.save(copy, signal)
  const stored = (await readdir(storeFolder, { recursive: true })).find((name) => name.endsWith('.sqlite.gz')) ?? ''
  expect(gunzipSync(await readFile(join(storeFolder, stored))).equals(await readFile(copy.file))).toBe(true)
})

test('a database that has not changed is not stored again', async () => {
  const content = randomBytes(5_000)
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000, content), signal)
  const again = await catalog.save(await copyOf('myapp_users', 2_000, content), signal)
  expect(again).toMatchObject({ backup, isNew: false })
  expect(await catalog.list('myapp_users', signal)).toHaveLength(1)
})

test('a backup without its record is half a backup, and not listed', async () => {
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000), signal)
  const record = (await readdir(storeFolder, { recursive: true })).find((entry) => entry.endsWith('.json')) ?? ''
  await rm(join(storeFolder, record))
  expect(await catalog.list(undefined, signal)).toEqual([])
  expect(await catalog.latest({ database: 'myapp_users', generation: 1 }, signal)).toBeUndefined()
  await expect(catalog.fetch(backup, join(folder, 'back'), signal)).rejects.toMatchObject({ code: 'BACKUP_NOT_FOUND' })
})

test.each<[damage: string, change: (stored: Buffer) => Buffer, reason: string]>([
  ['cut off', (stored) => stored.subarray(0, 900), 'cannot be decompressed'],
  ['other bytes', () => Buffer.from('not compressed at all'), 'cannot be decompressed'],
])('a damaged file is refused (%s), and leaves no file behind', async (_, change, reason) => {
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000), signal)
  const stored = (await readdir(storeFolder, { recursive: true })).find((entry) => entry.endsWith('.gz')) ?? ''
  await writeFile(join(storeFolder, stored), change(await readFile(join(storeFolder, stored))))
  const back = catalog.fetch(backup, join(folder, 'back'), signal)
  await expect(back).rejects.toMatchObject({ code: 'BACKUP_DAMAGED', message: expect.stringContaining(reason) })
  expect(await readdir(folder)).not.toContain('back')
})

test('a store that fails at once leaves no file behind', async () => {
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000), signal)
  const get = catalog.store.get.bind(catalog.store)
  catalog.store.get = (key, given) => (key.endsWith('.gz') ? failAtOnce() : get(key, given))
  for (let attempt = 0; attempt < 200; attempt += 1)
    await expect(catalog.fetch(backup, join(folder, `back-${attempt}`), signal)).rejects.toThrow('down')
  expect((await readdir(folder)).filter((name) => name.startsWith('back'))).toEqual([])
})

const failAtOnce = (): AsyncIterable<Uint8Array> => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('down')) }),
})

test('a file of another database under this name does not match the checksum', async () => {
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000), signal)
  await catalog.save(await copyOf('myapp_users', 2_000), signal)
  const [first = '', second = ''] = (await readdir(storeFolder, { recursive: true }))
    .filter((entry) => entry.endsWith('.gz'))
    .sort()
  await writeFile(join(storeFolder, first), await readFile(join(storeFolder, second)))
  await expect(catalog.fetch(backup, join(folder, 'back'), signal)).rejects.toThrow('does not match its checksum')
})

test('what a backup has left that failed is deleted later, and no backup with it', async () => {
  await catalog.save(await copyOf('myapp_users', 1_000), signal)
  await catalog.save(await copyOf('myapp_users', 5_000), signal)
  const [record = ''] = (await readdir(storeFolder, { recursive: true }))
    .filter((path) => path.endsWith('.json'))
    .sort()
  await rm(join(storeFolder, record))
  await catalog.removeHalves(1_000, signal)
  expect(await catalog.store.list('', signal)).toHaveLength(5)
  await catalog.removeHalves(9_000, signal)
  expect(await catalog.store.list('', signal)).toHaveLength(3)
  expect(await catalog.list(undefined, signal)).toHaveLength(1)
})

test('a backup that was removed is gone, and so is its file', async () => {
  const { backup } = await catalog.save(await copyOf('myapp_users', 1_000), signal)
  await catalog.remove(backup, signal)
  expect(await catalog.store.list('', signal)).toEqual([])
})

test('a catalog sees nothing of another network in the same store', async () => {
  await catalog.save(await copyOf('myapp_users', 1_000), signal)
  expect(await new BackupCatalog(catalog.store, 'b'.repeat(32)).list(undefined, signal)).toEqual([])
})
