import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SET_BACK_STEP } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { BackupCatalog } from '../src/catalog/backup-catalog.js'
import { NetworkBackups } from '../src/network/network-backups.js'
import type { NetworkContent } from '../src/network/network-record.js'
import { DirectoryStore } from '../src/store/directory-store.js'
import { aboutOf, ownNetworkOf, writeContent } from './support/backup-node.js'

const signal = new AbortController().signal
const key = { id: 'k1', revoked: false }
const users = { name: 'myapp_users', replication_factor: 3, foreign_keys: true }
let store: DirectoryStore
let nowMs: number

beforeEach(async () => {
  store = new DirectoryStore(await mkdtemp(join(tmpdir(), 'dbcluster-networks-')))
  nowMs = Date.UTC(2026, 11, 17)
})
afterEach(() => rm(store.place, { recursive: true }))

const networkOf = (id: string, change: Partial<NetworkContent> = {}) => {
  const content = { nodes: [], databases: [users], keys: [key], ...change }
  return new NetworkBackups(store, { own: () => ownNetworkOf(id.repeat(32), () => content), nowMs: () => nowMs })
}
const entries = async (): Promise<readonly string[]> => (await store.list('networks', signal)).map((entry) => entry.key)

test('a record is written once, by the first node, and again when something changes', async () => {
  const written = await networkOf('a').backUp(signal)
  nowMs += 1_000
  expect(await networkOf('a').backUp(signal)).toEqual(written)
  expect(await entries()).toHaveLength(1)
  expect(networkOf('a').subjects()).toMatchObject([{ rest: written?.rest }])
  await networkOf('a', { keys: [{ ...key, revoked: true }] }).backUp(signal)
  expect(await entries()).toHaveLength(2)
})

test('a new network finds the last record of the one that is gone', async () => {
  await networkOf('a', { keys: [] }).backUp(signal)
  nowMs += 1_000
  await networkOf('a').backUp(signal)
  await networkOf('b').backUp(signal)
  const found = await networkOf('b').find(undefined, signal)
  expect(found).toMatchObject({
    network: 'a'.repeat(32),
    takenAtMs: nowMs,
    content: { databases: [users], keys: [key] },
  })
})

test('a database that is younger than the last record is found by its backup', async () => {
  await networkOf('a', { databases: [] }).backUp(signal)
  const file = join(store.place, 'copy.sqlite')
  writeContent(file, 1)
  const about = { ...aboutOf(1), replication_factor: 5 }
  await new BackupCatalog(store, 'a'.repeat(32)).save({ file, takenAtMs: nowMs + 1_000, about }, signal)
  const { content } = await networkOf('b').find(undefined, signal)
  expect(content.databases).toEqual([{ ...users, replication_factor: 5 }])
})

test.each<[string, { life: number; stored: number; replaced?: Record<string, number> }, number, boolean]>([
  ['its own life', { life: 1, stored: 1, replaced: {} }, 1_000, false],
  ['a later life', { life: 1, stored: 2, replaced: {} }, 1_000, true],
  ['a later life, by a record whose node was cut off', { life: 1, stored: 2, replaced: {} }, -1_000, true],
  ['only an earlier life', { life: 2, stored: 1, replaced: {} }, -1_000, true],
  ['a replacement that the record knows', { life: 1, stored: 2, replaced: { myapp_users: 2 } }, 1_000, false],
  ['a generation after that replacement', { life: 1, stored: 3, replaced: { myapp_users: 2 } }, 1_000, true],
  ['a generation from before a record of 0.5.0', { life: 1, stored: 2 }, -1_000, false],
  ['a generation from after a record of 0.5.0', { life: 1, stored: 2 }, 1_000, true],
])(
  'a key that ends with its database, where the store has %s',
  async (_, { life, stored, replaced }, laterMs, revoked) => {
    const hash = `sha256:${'0'.repeat(64)}`
    const made = { hash, mayCreate: false, createdAtMs: 1, createdBy: 'me' }
    const grant = { app: 'myapp', scope: 'read' as const, databases: ['users'], life, ...made }
    await networkOf('a', { keys: [{ ...key, id: 'aaaaaaaaaaa', grant }], ...(replaced && { replaced }) }).backUp(signal)
    const file = join(store.place, 'copy.sqlite')
    writeContent(file, 1)
    const about = { ...aboutOf(1), generation: stored }
    await new BackupCatalog(store, 'a'.repeat(32)).save({ file, takenAtMs: nowMs + laterMs, about }, signal)
    expect((await networkOf('b').find(undefined, signal)).content.keys).toMatchObject([{ revoked }])
  },
)

test.each([1, 2])('after a set-back, only the key of the present life opens its generation %i', async (generation) => {
  const [alice, bob] = ['a'.repeat(32), 'b'.repeat(32)]
  const made = { hash: `sha256:${'0'.repeat(64)}`, mayCreate: false, createdAtMs: 1, createdBy: 'me' }
  const file = join(store.place, 'copy.sqlite')
  writeContent(file, 1)
  for (const [lifeId, last, recovery] of [
    [alice, 2, 0],
    [bob, generation, SET_BACK_STEP],
  ] as const) {
    nowMs += 1_000
    const grant = { app: 'myapp', scope: 'read' as const, databases: ['users'], life: 1, lifeId, ...made }
    const keys = [{ ...key, id: lifeId, grant }]
    await networkOf('a', { keys, replaced: last > 1 ? { myapp_users: last } : {} }).backUp(signal)
    const about = { ...aboutOf(1), generation: last, cluster_id: last > 1 ? `${recovery}` : lifeId, life_id: lifeId }
    const copy = { file, takenAtMs: nowMs, about, position: { recovery, index: 5 } }
    await new BackupCatalog(store, 'a'.repeat(32)).save(copy, signal)
  }
  expect((await networkOf('b').find(undefined, signal)).content.keys).toMatchObject([
    { id: alice, revoked: true },
    { id: bob, revoked: false },
  ])
})

test('with several networks in the store one has to be named; without any the answer says where to look', async () => {
  await expect(networkOf('c').find(undefined, signal)).rejects.toMatchObject({ code: 'BACKUP_NOT_FOUND' })
  await networkOf('a').backUp(signal)
  await networkOf('b', { databases: [] }).backUp(signal)
  await expect(networkOf('c').find(undefined, signal)).rejects.toMatchObject({
    code: 'CONFLICT',
    hint: expect.stringContaining(`${'b'.repeat(32)}  last seen 2026-12-17`),
  })
  expect((await networkOf('c').find('b'.repeat(32), signal)).content.databases).toEqual([])
})

test('old records are deleted', async () => {
  for (let at = 0; at < 103; at += 1) {
    nowMs += 1_000
    await networkOf('a', { keys: [{ ...key, id: `k${at}` }] }).backUp(signal)
  }
  expect(await entries()).toHaveLength(100)
  expect((await networkOf('b').find(undefined, signal)).content.keys.at(-1)).toEqual({ ...key, id: 'k102' })
})

test('a node that was cut off brings no revoked key back, and drops no database', async () => {
  const file = join(store.place, 'copy')
  writeContent(file, 1)
  await new BackupCatalog(store, 'a'.repeat(32)).save({ file, takenAtMs: nowMs, about: aboutOf(1) }, signal)
  await networkOf('a', { keys: [{ ...key, revoked: true }] }).backUp(signal)
  nowMs += 1_000
  await networkOf('a', { databases: [] }).backUp(signal)
  const { content } = await networkOf('b').find(undefined, signal)
  expect(content).toMatchObject({ databases: [users], keys: [{ revoked: true }] })
})

test('a record is the last one also if the clock of its node is slow', async () => {
  await networkOf('a').backUp(signal)
  nowMs -= 60_000
  const databases = [{ ...users, replication_factor: 5 }]
  await networkOf('a', { databases }).backUp(signal)
  expect((await networkOf('b').find(undefined, signal)).content.databases).toEqual(databases)
})

test('a damaged last record is passed over, and written again', async () => {
  await networkOf('a', { keys: [] }).backUp(signal)
  nowMs += 1_000
  await networkOf('a').backUp(signal)
  await writeFile(join(store.place, (await entries()).at(-1) ?? ''), '{"format"')
  expect((await networkOf('b').find(undefined, signal)).content).toMatchObject({ databases: [users], keys: [] })
  await networkOf('a').backUp(signal)
  expect((await networkOf('b').find(undefined, signal)).content.keys).toEqual([key])
})
