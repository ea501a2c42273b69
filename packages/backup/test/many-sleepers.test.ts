import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { BackupCatalog } from '../src/catalog/backup-catalog.js'
import { NetworkBackups } from '../src/network/network-backups.js'
import { BackupKeeper } from '../src/schedule/backup-keeper.js'
import type { Subject } from '../src/schedule/backup-plan.js'
import { StoredSleepers } from '../src/schedule/stored-sleepers.js'
import { planRound, presenceIn } from '../src/tasks/cleaning-round.js'
import {
  createBackups,
  DAY_MS,
  HOUR_MS,
  logger,
  NETWORK,
  ownNetworkOf,
  signal,
  trustedClock,
} from './support/backup-node.js'
import { MemoryStore } from './support/memory-store.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-sleepers-'))
afterAll(() => rmSync(folder, { recursive: true }))

const NAMES = Array.from({ length: 5_000 }, (_, at) => `app_c${at}`)
const backupOf = (database: string) => ({
  network: NETWORK,
  database,
  generation: 1,
  takenAtMs: 0,
  id: 'a',
  isFinal: false,
})

describe('after a start', () => {
  const file = join(folder, 'sleepers.json')
  const asleep = (database: string): Subject => ({ database, generation: 1, clusterId: database, rank: 0, rest: 0 })

  /** @returns the databases that one run of a node looks up in the store */
  const runNode = async (subjects: readonly Subject[], nowMs = 0): Promise<readonly string[]> => {
    const sleepers = new StoredSleepers(file, logger)
    await sleepers.load()
    const asked: string[] = []
    const backUp = async ({ database, rest }: Subject) => {
      asked.push(database)
      const nextDueMs = database === 'app_c7' ? nowMs + DAY_MS : Number.POSITIVE_INFINITY
      return { rest, currentAtMs: nowMs, backup: backupOf(database), nextDueMs }
    }
    const components = {
      sleepers,
      changes: () => new Map(),
      backUp,
      logger,
      subjects: async () => subjects,
      nowMs: () => nowMs,
      random: () => 0,
    }
    const keeper = new BackupKeeper({ intervalMs: HOUR_MS }, components)
    await keeper.look()
    await keeper.stop()
    return asked
  }

  test('a node looks up only the sleepers that have changed or are due, unless its file is damaged', async () => {
    const subjects = NAMES.map(asleep)
    writeFileSync(file, '[["app_c1",')
    expect(await runNode(subjects)).toHaveLength(NAMES.length)
    expect(await runNode(subjects)).toEqual([])
    subjects[3] = { ...asleep('app_c3'), rest: 1 }
    expect(await runNode(subjects)).toEqual(['app_c3'])
    expect(await runNode(subjects, DAY_MS)).toEqual(['app_c7'])
  })

  test('a node looks up a sleeper with later deltas, also after it has trusted the file of an earlier release', async () => {
    const subjects = NAMES.map((name) => ({ ...asleep(name), lastIndex: 1 }))
    const rows = JSON.stringify(NAMES.map((name) => [name, [0, NETWORK, 0, 'a', null]]))
    writeFileSync(file, rows)
    await new StoredSleepers(file, logger).load()
    expect(existsSync(file)).toBe(false)
    writeFileSync(file, rows)
    expect(await runNode(subjects)).toEqual([])
    subjects[3] = { ...asleep('app_c3'), lastIndex: 3 }
    expect(await runNode(subjects)).toEqual(['app_c3'])
    expect(await runNode(subjects)).toEqual([])
  })

  test('a node with few sleepers looks them all up', async () => {
    await runNode([asleep('app_only')])
    expect(await runNode([asleep('app_only')])).toEqual(['app_only'])
  })
})

describe('a cleaning', () => {
  const folders = async (of: string) => (of.endsWith(NETWORK) ? NAMES : [])
  const store = Object.assign(new MemoryStore(), { folders })
  const catalog = new BackupCatalog(store, NETWORK)
  const isAsleep = (name: string): boolean => name !== 'app_c0'
  const roundAt = (nowMs: number) =>
    planRound(
      catalog,
      { isAsleep, clock: trustedClock(() => nowMs), network: () => undefined, nowMs: () => nowMs },
      signal,
    )

  test('visits each awake database, and the sleepers in turn', async () => {
    const rounds = await Promise.all([0, 6, 12, 18].map((hours) => roundAt(hours * HOUR_MS)))
    const visited = rounds.map(({ databases = [] }) => databases)
    expect(visited.filter((names) => names.length < 2_000 && names.includes('app_c0'))).toHaveLength(4)
    expect(new Set(visited.flat()).size).toBe(NAMES.length)
  })

  test('sends no request for the other sleepers', async () => {
    const asked = new Set<string | undefined>()
    const note = (key: string): void => void asked.add(/app_c\d+/.exec(key)?.[0])
    const watched = Object.assign(new MemoryStore(), { folders: (of: string) => note(of) ?? folders(of) })
    watched.before = ({ key }) => note(key)
    await createBackups(watched, folder, { isAsleep, nowMs: () => 0 }).deleteExpired(signal)
    expect(NAMES.filter((name) => asked.has(name))).toEqual((await roundAt(0)).databases)
  })

  test('notices at once that the folder of a sleeper has gone', async () => {
    const round = await roundAt(0)
    const [skipped = ''] = round.skipped
    const isPresent = await presenceIn(catalog, round, signal)
    expect([await isPresent(backupOf(skipped)), await isPresent(backupOf('app_gone'))]).toEqual([true, false])
  })
})

test('the record of a large network is made again only after a pause', () => {
  const databases = NAMES.map((name) => ({ name, replication_factor: 3, foreign_keys: true }))
  const content = () => ({ nodes: [], keys: [], databases })
  let nowMs = 0
  const own = () => ({ ...ownNetworkOf(NETWORK, content), revision: databases.length })
  const networks = new NetworkBackups(new MemoryStore(), { own, nowMs: () => nowMs })
  const first = networks.subjects()
  databases.pop()
  nowMs = 9_999
  expect(networks.subjects()).toEqual(first)
  nowMs = 10_000
  expect(networks.subjects()).not.toEqual(first)
})
