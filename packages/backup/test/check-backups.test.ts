import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { BackupCatalog } from '../src/catalog/backup-catalog.js'
import { recordKeyOf } from '../src/catalog/backup-name.js'
import { type CheckInit, checkBackups } from '../src/check-backups.js'
import { DirectoryStore } from '../src/store/directory-store.js'

const signal = new AbortController().signal
let folder: string
let catalog: BackupCatalog

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dbcluster-check-'))
  catalog = new BackupCatalog(new DirectoryStore(folder), 'a'.repeat(32))
  const about = { database: 'myapp_users', generation: 1, cluster_id: 'c1', replication_factor: 3 }
  for (const day of [1, 2, 3]) {
    const file = join(folder, 'copy')
    await writeFile(file, Buffer.alloc(5_000, day))
    await catalog.save({ file, takenAtMs: day, about: { ...about, foreign_keys: true, rqlite_major: 8 } }, signal)
  }
})
afterEach(() => rm(folder, { recursive: true }))

const check = async (fetch: CheckInit['fetch'] = async () => undefined) => {
  const backups = await catalog.list(undefined, signal)
  const init = { catalog, fetch, directory: folder, checkCopy: async () => undefined, onProgress: () => undefined }
  const damages = await checkBackups(backups, init, signal)
  return damages.map(({ backup, reason }) => [backup.takenAtMs, reason])
}

test('the last backup is opened, the others are compared with their checksums', async () => {
  const opened: number[] = []
  expect(await check(async ({ takenAtMs }) => void opened.push(takenAtMs))).toEqual([])
  expect(opened).toEqual([3])
  const damage = new DbClusterError('FILE_INVALID', 'the database is damaged')
  expect(await check(() => Promise.reject(damage))).toEqual([[3, 'the database is damaged']])
})

test('a backup without its content is damaged; one that was deleted meanwhile is not', async () => {
  const [first, second] = await catalog.list(undefined, signal)
  if (first === undefined || second === undefined) throw new Error('there are no backups')
  await catalog.store.delete(recordKeyOf(first).replace('.json', '.sqlite.gz'), signal)
  const deleteSecond = catalog.list.bind(catalog)
  catalog.list = async (...args) => {
    const found = await deleteSecond(...args)
    await catalog.remove(second, signal)
    return found
  }
  expect(await check()).toEqual([[1, expect.stringContaining('has no databases/')]])
})

test('a store that fails ends the check: that says nothing about the backups', async () => {
  const failed = new DbClusterError('BACKUP_STORE_FAILED', 'no answer')
  await expect(check(() => Promise.reject(failed))).rejects.toBe(failed)
})
