import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type BackupStore, Backups, type BackupsComponents, DirectoryStore } from '@dbcluster/backup'
import { DbClusterError, type TransferStatus } from '@dbcluster/protocol'
import { silentLogger } from '@dbcluster/query/test-logger'
import { createWorld, recordOf } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { RestoreTests } from '../src/index.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-restore-tests-'))
const [DAY_MS, FIRST_MS] = [86_400_000, Date.UTC(2026, 11, 17)]
const { signal } = new AbortController()
const { copies } = createWorld().components
const DUMPS = {
  right: 'INSERT INTO t VALUES (1100);',
  wrong: 'INSERT INTO t VALUES (9100);',
  // The same content in other bytes.
  twin: 'INSERT INTO t VALUES (5); UPDATE t SET a = 1100; CREATE TABLE u (a); DROP TABLE u;',
}

let place: string
let backups: Backups
let names: string[]
let requests: number
let isDown: boolean
let nowMs: number
/** The databases whose tests have had an outcome. */
let tested: string[]

beforeAll(async () => {
  for (const [name, sql] of Object.entries(DUMPS)) {
    writeFileSync(join(folder, 'dump.sql'), `CREATE TABLE t (a); ${sql}`)
    await copies.loadCopy({ from: join(folder, 'dump.sql'), to: join(folder, name) }, { signal })
  }
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))
beforeEach(() => {
  ;[place, names, requests, isDown, nowMs, tested] = [mkdtempSync(join(folder, 'store-')), [], 0, false, FIRST_MS, []]
  const real = new DirectoryStore(place)
  const counted = <T>(call: () => T): T => {
    requests += 1
    if (isDown) throw new DbClusterError('BACKUP_STORE_FAILED', 'the store is down')
    return call()
  }
  const store: BackupStore = {
    place,
    put: (...given) => real.put(...given),
    delete: (...given) => real.delete(...given),
    get: (...given) => counted(() => real.get(...given)),
    list: (...given) => counted(() => real.list(...given)),
  }
  const nothing = async (): Promise<void> => undefined
  const components = { network: () => ({ id: 'n' }), nowMs: () => nowMs, checkRoom: nothing, checkCopy: nothing }
  const history = { intervalMs: 1, keepMs: 7 * DAY_MS }
  backups = new Backups(
    { store, directory: folder, intervalMs: 1, keepMs: 30 * DAY_MS, history, sleepers: {} as never },
    {
      ...components,
      clock: { reachedMs: () => nowMs },
      history: { shipsLog: true },
    } as unknown as BackupsComponents,
  )
})

/** Stores an image of a file at an index. @returns the path of its content */
const save = async (database: string, { file = 'right', index = 5, day = 0 } = {}): Promise<string> => {
  const about = {
    database,
    generation: 1,
    cluster_id: 'c1',
    replication_factor: 3,
    foreign_keys: true,
    rqlite_major: 8,
  }
  const image = { position: { recovery: 0, index }, isImage: true, needsPosition: true }
  const takenAtMs = FIRST_MS + day * DAY_MS
  await backups.catalog().save({ file: join(folder, file), takenAtMs, about, ...image }, signal)
  if (!names.includes(database)) names.push(database)
  const entries = await new DirectoryStore(place).list(`databases/n/${database}`, signal)
  return join(place, entries.findLast(({ key }) => key.endsWith('.gz'))?.key ?? '')
}
const damage = (file: string): void => writeFileSync(file, readFileSync(file).fill(0xff, 30, 40))

/** A node with the given data directory. It has no replica, so it can wake none. */
const nodeAt = (dataDir: string, { peerId = 'a', members = ['a'], requestsMax = 100, intervalMs = 1 } = {}) => {
  const note = (message: string, fields?: { readonly database?: unknown }): void =>
    void (/has (passed|failed)/.test(message) && tested.push(String(fields?.database)))
  const coordinator = {
    roster: { members: members.map((id) => ({ peerId: id })) } as never,
    database: (name: string) => (names.includes(name) ? recordOf(name) : undefined),
    databases: () => names.map((name) => recordOf(name)),
  }
  const logger = { ...silentLogger, info: note, error: note }
  const components = { backups, copies, coordinator, peerId, logger, nowMs: () => nowMs }
  return new RestoreTests({ dataDir, intervalMs, requestsMax, requestMs: 0 }, components as never)
}
const newDirectory = (): string => mkdtempSync(join(folder, 'node-'))

/** Starts a node, and lets it take one turn without its timer. */
const turnAfterRestart = async (...given: Parameters<typeof nodeAt>) => {
  const node = nodeAt(given[0], { intervalMs: DAY_MS, ...given[1] })
  await node.start()
  await node.turn().finally(() => node.stop())
  return node.status()
}

test('the nodes share all databases, test each once in a round, and continue after each restart', async () => {
  for (let number = 0; number < 12; number += 1) await save(`app_db${number}`)
  const members = ['a', 'b', 'c']
  for (const peerId of members) {
    const [dataDir, before] = [newDirectory(), tested.length]
    for (let turn = 0; turn < 8; turn += 1) await turnAfterRestart(dataDir, { peerId, members })
    expect(tested.length).toBeGreaterThan(before)
  }
  expect(tested.toSorted()).toEqual(names.toSorted())
})

test('a timer takes the turns, and a new round begins', async () => {
  await save('app_users')
  const [dataDir, file] = [newDirectory(), 'restore-tests.json']
  writeFileSync(join(dataDir, file), '{"turns":')
  const node = nodeAt(dataDir)
  await node.start()
  while (tested.length < 2) await new Promise((resolve) => setTimeout(resolve, 5))
  await node.stop()
  nowMs += 500
  expect(node.status()).toMatchObject({ last: { ageMs: 500, hasPassed: true }, failed: [] })
})

test('a damaged backup stays reported while other tests pass, until its own test passes or its database is deleted', async () => {
  damage(await save('app_bad'))
  await save('app_good')
  names.push('app_without')
  const node = nodeAt(newDirectory())
  for (let turn = 0; turn < 6; turn += 1) await node.turn()
  expect(new Set(tested)).toEqual(new Set(names))
  expect(Object.fromEntries(node.status().failed.map(({ name, fault }) => [name, fault]))).toEqual({
    app_bad: expect.stringContaining('its backup of 2026-12-17T00:00:00.000Z is damaged'),
    app_without: 'it has no backup',
  })
  await save('app_bad')
  names.pop()
  for (let turn = 0; turn < 2; turn += 1) await node.turn()
  expect(node.status()).toMatchObject({ last: { hasPassed: true }, failed: [] })
})

test('a test stays within its requests, and begins with the newest backups', async () => {
  const files: string[] = []
  for (let day = 0; day < 20; day += 1) files.push(await save('app_users', { index: 5 + day, day }))
  const testWith = async (requestsMax: number) => {
    const node = nodeAt(newDirectory(), { requestsMax })
    requests = 0
    await node.turn()
    expect(requests).toBeLessThanOrEqual(requestsMax)
    return node.status().failed[0]?.fault
  }
  damage(files[0] ?? '')
  expect(await testWith(40)).toBeUndefined()
  expect(await testWith(1_000)).toContain('2026-12-17')
  damage(files[19] ?? '')
  expect(await testWith(40)).toContain('2027-01-05')
  expect(await testWith(1)).toContain('raise backup.check_requests')
})

test('a store that fails makes the tests late across restarts, and blames no database', async () => {
  await save('app_users')
  const dataDir = newDirectory()
  isDown = true
  for (const _ of [1, 2]) await expect(turnAfterRestart(dataDir)).rejects.toThrow('the store is down')
  const node = nodeAt(dataDir, { intervalMs: DAY_MS })
  await node.start()
  await node.stop()
  expect(node.status().lateMs).toBeGreaterThanOrEqual(DAY_MS)
  isDown = false
  expect(await turnAfterRestart(dataDir)).toEqual({ last: { ageMs: 0, hasPassed: true }, failed: [], lateMs: 0 })
  expect(tested).toEqual(['app_users'])
})

test.each([
  ['at one index differ', 'wrong', 5, 1],
  ['differ, and the history has no write between them', 'wrong', 7, 1],
  ['at one index have the same content in other bytes', 'twin', 5, 0],
])('a check and a scheduled test agree when two images %s', async (_, file, index, count) => {
  await save('app_users')
  await save('app_users', { file, index, day: 1 })
  if (index > 5) {
    const key = 'history/n/app_users/g1-c1-0/000000000000/000000000006-000000000007-20261217T100000000Z-0-0.gz'
    mkdirSync(dirname(join(place, key)), { recursive: true })
    writeFileSync(join(place, key), gzipSync(`${JSON.stringify({ format: 1, key, entries: [] })}\n`))
  }
  const { result, service } = createWorld({ optional: { backups } })
  let status = await result<TransferStatus>({ op: 'checkBackups', database: 'users' })
  while (status.phase !== 'done') status = await result({ op: 'transfer', transfer: status.transfer })
  await service.close()
  const reason = expect.stringContaining('differs from the image of 2026-12-17T00:00:00.000Z')
  const damaged = Array(count).fill({ taken_at: '2026-12-18T00:00:00.000Z', reason })
  expect(status).toMatchObject({ checked: 2, damaged })
  const node = nodeAt(newDirectory())
  await node.turn()
  expect(node.status().failed).toEqual(Array(count).fill({ name: 'app_users', fault: reason }))
})
