import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { Backups } from '../src/backups.js'
import { NetworkBackups } from '../src/network/network-backups.js'
import { DirectoryStore } from '../src/store/directory-store.js'
import { aboutOf, chooseCopy, createBackups, DATABASE, signal, writeContent } from './support/backup-node.js'

/**
 * Version 0.1.0 wrote this store in January 2026. The database got one row on each of the days 1, 10 and 20, and was deleted on day 20.
 * On day 21 a request created its name again.
 */
const FIXTURE = new URL('fixtures/store-0.1.0', import.meta.url)

const dayMs = (day: number): number => Date.UTC(2026, 0, day)
let folder: string
let store: DirectoryStore
let backups: Backups
let day: number
let fill: (file: string) => void

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'dbcluster-earlier-'))
  store = new DirectoryStore(join(folder, 'store'))
  cpSync(FIXTURE, store.place, { recursive: true })
  backups = createBackups(store, folder, {
    nowMs: () => dayMs(day),
    stateOf: (_, generation) => (generation === 1 ? 'ended' : 'living'),
    copy: async (_, file) => {
      fill(file)
      return { about: aboutOf(2), position: { recovery: 0, index: day } }
    },
  })
})
afterEach(() => rmSync(folder, { recursive: true }))

const restored = async (atMs?: number): Promise<Buffer> => {
  const stored = (await chooseCopy(backups, atMs))?.stored
  if (stored === undefined) throw new Error('there is no backup')
  const file = join(mkdtempSync(join(folder, 'restored-')), 'file')
  await backups.fetch(stored, file, signal)
  return readFileSync(file)
}
const rowsAt = async (atMs?: number) => (await restored(atMs)).toString('latin1').match(/row \w{3}/g)?.length
const days = async () => (await backups.list(DATABASE, signal)).map(({ takenAtMs }) => new Date(takenAtMs).getUTCDate())

test('its backups are listed, checked and restored, and its empty generation is passed over', async () => {
  expect(await days()).toEqual([1, 10, 20, 21])
  expect((await backups.check(DATABASE, { signal, onProgress: () => undefined })).damages).toEqual([])
  expect([await rowsAt(dayMs(9)), await rowsAt(dayMs(19)), await rowsAt()]).toEqual([1, 2, 3])
})

test('its backups are deleted when no moment within the retention needs them', async () => {
  const left: unknown[] = []
  for (day of [40, 41, 50, 51, 900]) {
    await backups.deleteExpired(signal)
    left.push(await days())
  }
  expect(left).toEqual([[1, 10, 20, 21], [10, 20, 21], [10, 20, 21], [21], [21]])
})

test('its record of the network is read', async () => {
  const found = await new NetworkBackups(store, { own: () => undefined, nowMs: Date.now }).find(undefined, signal)
  expect(found.content).toMatchObject({ databases: [{ name: DATABASE }], keys: [{ id: 'k1', revoked: true }] })
})

test('new backups follow its backups', async () => {
  const unchanged = await restored(dayMs(21))
  day = 22
  fill = (file) => writeFileSync(file, unchanged)
  expect(await backups.backUpNow(DATABASE, { signal })).toMatchObject({ isNew: false })
  day = 23
  fill = (file) => writeContent(file, 7)
  const { backup } = await backups.backUpNow(DATABASE, { signal })
  expect(await days()).toEqual([1, 10, 20, 21, 23])
  expect((await restored()).readUInt32BE(100)).toBe(7)
  expect(await backups.catalog().read(backup, signal)).toMatchObject({ format: 1 })
})
