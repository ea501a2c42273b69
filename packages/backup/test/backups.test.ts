import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import type { Backups } from '../src/backups.js'
import type { BackupsComponents } from '../src/backups-components.js'
import {
  aboutOf,
  chooseCopy,
  createBackups,
  DATABASE,
  DAY_MS,
  fetchContent,
  ownNetworkOf,
  signal,
  writeContent,
} from './support/backup-node.js'
import { MemoryStore, storeIsDown } from './support/memory-store.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
afterAll(() => rmSync(folder, { recursive: true }))

let store: MemoryStore
let backups: Backups
/** The content is also the index in the log. */
let now: { day: number; content: number; generation: number; endedDay?: number; isDeleted?: boolean }

const nodeWith = (given: Partial<BackupsComponents> = {}): Backups =>
  createBackups(store, folder, {
    nowMs: () => now.day * DAY_MS,
    stateOf: (_, generation) => (now.isDeleted === true || generation < now.generation ? 'ended' : 'living'),
    copy: async (_, file) => {
      const { content, generation, endedDay } = now
      writeContent(file, content)
      return {
        about: aboutOf(generation),
        position: { recovery: 0, index: content },
        endedAtMs: endedDay && endedDay * DAY_MS,
      }
    },
    ...given,
  })

beforeEach(() => {
  store = new MemoryStore()
  now = { day: 100, content: 1, generation: 1 }
  backups = nodeWith()
})

const backUp = (change: Partial<typeof now> = {}) => {
  Object.assign(now, change)
  return backups.backUpNow(DATABASE, { signal })
}

/** @returns the days of the backups that are left */
const cleanOn = async (day: number): Promise<readonly number[]> => {
  now.day = day
  await backups.deleteExpired(signal)
  return (await backups.list(DATABASE, signal)).map(({ takenAtMs }) => takenAtMs / DAY_MS)
}

const restored = async (day = Number.POSITIVE_INFINITY): Promise<number | undefined> =>
  fetchContent(backups, folder, await chooseCopy(backups, day * DAY_MS))

describe('the cleaning', () => {
  test('keeps the only backup from before a mistake, however long the database had not changed', async () => {
    await backUp()
    await backUp({ day: 140, content: 2 })
    expect(await cleanOn(141)).toEqual([100, 140])
    expect(await restored(139)).toBe(1)
    expect(await cleanOn(171)).toEqual([140])
  })

  test('keeps the last backup of a deleted database for 30 days after it has learnt of the deletion', async () => {
    await backUp()
    now.isDeleted = true
    expect(await cleanOn(200)).toEqual([100])
    expect(await cleanOn(230)).toEqual([100])
    expect(await cleanOn(231)).toEqual([])
    expect(store.keys()).toEqual([])
  })

  test('keeps a backup whose successor does not match its checksum', async () => {
    await backUp()
    const { backup } = await backUp({ day: 101, content: 2 })
    store.entries.set(store.keys('.gz').at(-1) ?? '', Buffer.alloc(backup.storedBytes))
    expect(await cleanOn(200)).toEqual([100, 101])
  })

  test.each([
    ['a backup', {}],
    ['the last copy of a database that was deleted days ago', { endedDay: 95, isDeleted: true }],
  ])('does not delete %s while it is written', async (_, change) => {
    store.before = async ({ method, key }) => {
      if (method === 'put' && key.endsWith('.json')) await nodeWith().deleteExpired(signal)
    }
    await backUp(change)
    expect(await restored()).toBe(1)
  })

  test('goes on with other generations when the store refuses to delete one', async () => {
    await backUp({ endedDay: 100 })
    await backUp({ generation: 2, day: 101, endedDay: 101, isDeleted: true })
    store.before = ({ method, key }) => {
      if (method === 'delete' && key.includes('-g1-')) throw storeIsDown()
    }
    await expect(cleanOn(200)).rejects.toThrow('the store is down')
    expect(store.keys('.json')).toEqual([expect.stringContaining('-g1-')])
  })
})

test('a change of the settings is a new backup, and each backup keeps its own', async () => {
  await backUp()
  const settings = { read_only: true } as const
  backups = nodeWith({
    copy: async (_, file) => {
      writeContent(file, 1)
      return { about: { ...aboutOf(1), settings }, position: { recovery: 0, index: 1 } }
    },
  })
  expect([(await backUp({ day: 101 })).isNew, (await backUp({ day: 102 })).isNew]).toEqual([true, false])
  const stored = await backups.list(DATABASE, signal)
  const records = await Promise.all(stored.map((backup) => backups.catalog().read(backup, signal)))
  expect(records.map((record) => record.settings)).toEqual([undefined, settings])
})

describe('the last backup', () => {
  test('is the one with the most of the log, not the one with the latest time', async () => {
    await backUp({ content: 10 })
    await backUp({ content: 1, day: 102, endedDay: 102 })
    expect((await backups.list(DATABASE, signal)).map(({ takenAtMs }) => takenAtMs / DAY_MS)).toEqual([102, 100])
    expect(await restored()).toBe(10)
  })

  test('is not that of a generation without tables, unless its exact time is given', async () => {
    await backUp()
    await backUp({ day: 101, generation: 2, content: 0 })
    expect([await restored(), await restored(102), await restored(101)]).toEqual([1, 1, 0])
  })

  test.each<[damage: string, ending: string, change: (content: Buffer) => Buffer | undefined]>([
    ['its file is missing', '.gz', () => undefined],
    ['its file has other bytes', '.gz', ({ length }) => Buffer.alloc(length)],
    ['its record is damaged', '.json', (content) => content.subarray(0, 20)],
  ])('is replaced when %s', async (_, ending, change) => {
    await backUp()
    const [key = ''] = store.keys(ending)
    const changed = change(store.entries.get(key) ?? Buffer.alloc(0))
    if (changed === undefined) store.entries.delete(key)
    else store.entries.set(key, changed)
    expect(await backUp({ day: 105 })).toMatchObject({ isNew: true })
    expect(await backups.check(DATABASE, { signal, onProgress: () => undefined })).toMatchObject({ damages: [] })
    expect(await restored(101)).toBe(1)
  })

  test('does not count if the store has lost its file before its record was written', async () => {
    store.after = ({ key }) => void (key.endsWith('.gz') && store.entries.delete(key))
    await expect(backUp()).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
    expect(store.keys()).toEqual([])
  })
})

test('a rebuilt network finds the backups of the old one, also behind an empty database, and leaves them alone', async () => {
  await backUp()
  await backUp({ day: 110, content: 2 })
  backups = nodeWith({ network: () => ownNetworkOf('b'.repeat(32)) })
  await backUp({ day: 120, content: 0 })
  expect(await cleanOn(900)).toEqual([100, 110, 120])
  expect(await restored()).toBe(2)
})

test('a node reports the databases that it cannot back up, also before it has tried', async () => {
  backups = nodeWith({ subjects: async () => [{ database: DATABASE, generation: 1, clusterId: 'cluster-1', rank: 0 }] })
  expect(await backups.failing(signal)).toEqual([])
  store.before = ({ method }) => {
    if (method === 'put') throw storeIsDown()
  }
  const failing = [{ database: DATABASE, reason: 'the store is down' }]
  expect(await backups.failing(signal)).toEqual(failing)
  await backups.backUpDue()
  store.before = () => undefined
  expect(await backups.failing(signal)).toEqual(expect.arrayContaining(failing))
  await backups.backUpDue()
  expect(await backups.failing(signal)).toEqual([])
  expect(await restored()).toBe(1)
})

test.each([0, 5])(
  'old backups expire soon after a start, if the node is admitted after %i minutes',
  async (minutes) => {
    const { network: id } = backups.catalog()
    await backUp()
    await backUp({ day: 101, content: 2 })
    now.day = 200
    let isAdmitted = false
    const restarted = nodeWith({ network: () => (isAdmitted ? ownNetworkOf(id) : undefined) })
    const cleanings = jest.spyOn(restarted, 'deleteExpired')
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] })
    try {
      await restarted.start()
      await jest.advanceTimersByTimeAsync(minutes * 60_000)
      isAdmitted = true
      await jest.advanceTimersByTimeAsync((minutes + 2) * 60_000)
      await cleanings.mock.results.at(-1)?.value
      expect(await restarted.list(DATABASE, signal)).toHaveLength(1)
    } finally {
      await restarted.stop()
      jest.useRealTimers()
    }
  },
)
