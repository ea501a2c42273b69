import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { Backups, type BackupsComponents, DirectoryStore } from '@dbcluster/backup'
import type { CallerRequest } from '@dbcluster/coordinator'
import {
  AWAITED_LIFE,
  type BackupInfo,
  type ForwardRequest,
  type OperationResults,
  type TransferStatus,
} from '@dbcluster/protocol'
import { createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-restores-'))
const file = join(folder, 'db.sqlite')
const END_MS = Date.UTC(2026, 11, 17)
const removed = { name: 'app_users', clusterId: 'c1', generation: 1, removedAtMs: END_MS, rank: 1, file, bytes: 8_192 }
const worlds: World[] = []

beforeAll(async () => {
  writeFileSync(join(folder, 'dump.sql'), 'CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);')
  const { copies } = createWorld().components
  await copies.loadCopy({ from: join(folder, 'dump.sql'), to: file }, { signal: new AbortController().signal })
})
afterAll(async () => {
  for (const { service } of worlds) await service.close()
  rmSync(folder, { recursive: true, force: true })
})

/** A node without a store for backups, which still has a deleted database in quarantine. */
const worldWith = (init: WorldInit = {}): World => {
  const world = createWorld({ removed: [removed], ...init })
  worlds.push(world)
  return world
}

const restore = async ({ result }: World, atMs?: number, as = 'users'): Promise<TransferStatus> => {
  const time = atMs === undefined ? {} : { atMs }
  let status = await result<TransferStatus>({ op: 'restore', database: 'users', as, ...time })
  while (status.phase !== 'done') status = await result({ op: 'transfer', transfer: status.transfer })
  return status
}

describe('without a store for backups', () => {
  test('a deleted database comes back from the quarantine of this node', async () => {
    const world = worldWith()
    expect(await restore(world)).toMatchObject({
      backup: { taken_at: '2026-12-17T00:00:00.000Z', generation: 1 },
      tables: 1,
      rows: 2,
    })
    expect(world.records.has('app_users')).toBe(true)
    expect(world.audited.map(({ action, outcome }) => [action, outcome])).toEqual([['restoreDatabase', 'done']])
  })

  test('a damaged replica is not restored, and no older database of that name takes its place', async () => {
    const world = worldWith()
    const later = { ...removed, generation: 2, removedAtMs: END_MS + 1_000 }
    const listed = [removed, later]
    const verify = async (): Promise<boolean> => listed.splice(1).length === 0
    Object.assign(world.components.removedReplicas, { list: async () => listed, verify })
    await expect(restore(world)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED', details: { quarantine: HERE } })
    expect(world.records.size).toBe(0)
  })

  test('a restore right after the deletion waits until the replica is in quarantine', async () => {
    const world = worldWith({ records: [{ ...recordOf('app_users'), deleted: true }] })
    let listings = 0
    world.components.removedReplicas.list = async () => (++listings > 2 ? [removed] : [])
    expect(await restore(world)).toMatchObject({ rows: 2 })
  })

  describe('the only replica that is left of three', () => {
    const leftWith = (lateMs: number, members: readonly string[]): World => {
      const record = { ...recordOf('app_users', [HERE, 'b', 'c']), deleted: true }
      const world = worldWith({ records: [{ ...record, lifeEnd: { generation: 1, atMs: END_MS - lateMs } }] })
      const { coordinator, network } = world.components
      Object.assign(coordinator, { roster: { members: [HERE, ...members].map((peerId) => ({ peerId })) } })
      Object.assign(network, { connectedPeers: () => [] })
      return world
    }

    test.each([
      ['the other nodes are down', 0, ['b', 'c']],
      ['its node was away at the deletion', 8 * 86_400_000, []],
    ])('is restored only by its time if %s', async (_, lateMs, members) => {
      const world = leftWith(lateMs, members)
      await expect(restore(world)).rejects.toMatchObject({
        code: 'CONFLICT',
        hint: expect.stringContaining('--at 2026-12-17T00:00:00.000Z'),
      })
      expect(await restore(world, END_MS)).toMatchObject({ rows: 2 })
    })

    test('is restored if it has seen the deletion, and the other nodes have left', async () => {
      expect(await restore(leftWith(1_000, []))).toMatchObject({ rows: 2 })
    })
  })

  test('a restore right after a replacement waits for the quarantine too', async () => {
    const old = recordOf('app_users')
    const world = worldWith({
      records: [{ ...old, decree: { ...old.decree, generation: 2, clusterId: 'd'.repeat(32) } }],
    })
    let listings = 0
    world.components.removedReplicas.list = async () => (++listings > 2 ? [removed] : [])
    expect(await restore(world, undefined, 'earlier')).toMatchObject({ rows: 2 })
  })

  test('a later time gives the last state, and says that the database had ended', async () => {
    expect((await restore(worldWith(), END_MS + 1)).notes).toEqual([
      expect.stringContaining('deleted or replaced no later than'),
    ])
    expect((await restore(worldWith(), END_MS)).notes).toBeUndefined()
  })

  test('a generation without tables, which any request creates after a deletion, is passed over', async () => {
    const empty = join(folder, 'empty.sqlite')
    writeFileSync(empty, Buffer.alloc(4_096))
    const later = { ...removed, generation: 2, removedAtMs: END_MS + 1_000, file: empty }
    expect(await restore(worldWith({ removed: [removed, later] }))).toMatchObject({
      backup: { generation: 1 },
      rows: 2,
    })
  })

  test('of what it held earlier there is nothing, and the answer says what is missing', async () => {
    await expect(restore(worldWith(), END_MS - 1)).rejects.toMatchObject({
      code: 'BACKUP_NOT_FOUND',
      message: 'there is no backup of users from before 2026-12-17T00:00:00.000Z',
      hint: expect.stringContaining('no store for backups'),
    })
  })
})

const ABOUT = { generation: 1, cluster_id: 'c'.repeat(32), replication_factor: 3, foreign_keys: true, rqlite_major: 8 }

const storeWithBackupOf = async (database: string, id = 'n') => {
  const store = new DirectoryStore(mkdtempSync(join(folder, 'store-')))
  const components = {
    network: () => ({ id }),
    nowMs: Date.now,
    clock: { reachedMs: Date.now },
    stateOf: () => 'unknown',
    checkRoom: async () => undefined,
    checkCopy: async () => undefined,
  }
  const init = { store, directory: folder, intervalMs: 1, keepMs: 1, sleepers: {} as never }
  const backups = new Backups(init, components as unknown as BackupsComponents)
  const copy = { file, takenAtMs: END_MS, about: { database, ...ABOUT } }
  await backups.catalog().save(copy, new AbortController().signal)
  return { store, backups }
}

test('a database is replaced by its own past only with a time or a backup', async () => {
  const { backups } = await storeWithBackupOf('app_users')
  const world = worldWith({ removed: [], records: [recordOf('app_users')], optional: { backups } })
  const { replicas, gates, coordinator } = world.components
  Object.assign(coordinator, { roster: { networkId: 'n', members: [{ peerId: HERE }] } })
  const stopped = { clusterId: 'c'.repeat(32), run: 3, lastIndex: 7, lastTerm: 2, voters: [] }
  Object.assign(coordinator, {
    certainStop: () => stopped,
    ownReplica: () => ({ leaderless: false, stopped }),
  })
  Object.assign(replicas, { file: () => file })
  gates.close('app_users')
  const operation = { op: 'restore', database: 'users', as: 'users', replace: true } as const
  await expect(world.result(operation)).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
    hint: expect.stringContaining('--at'),
  })
  expect(world.audited.filter(({ outcome }) => outcome === 'done')).toEqual([])
  let status = await world.result<TransferStatus>({ ...operation, atMs: END_MS })
  while (status.phase !== 'done') status = await world.result({ op: 'transfer', transfer: status.transfer })
  expect(status).toMatchObject({ rows: 2 })
})

describe('the past of an earlier database of a name', () => {
  const later = (more: object) => {
    const record = recordOf('app_users')
    return { ...record, decree: { ...record.decree, ...more } }
  }
  const replacing = async ({ result }: World, more: object = {}): Promise<TransferStatus> => {
    const operation = { op: 'restore', database: 'users', as: 'users', replace: true, atMs: END_MS, ...more } as const
    let status = await result<TransferStatus>(operation)
    while (status.phase !== 'done') status = await result({ op: 'transfer', transfer: status.transfer })
    return status
  }
  const signUp = { digest: 'a'.repeat(32), call: 'a'.repeat(32) }

  test.each([
    ['a later generation', { generation: 2 }],
    ['the same generation, after a set-back', {}],
  ])('does not replace a database with %s', async (_, decree) => {
    const { backups } = await storeWithBackupOf('app_users')
    const record = later({ ...decree, signUp, clusterId: 'd'.repeat(32) })
    const world = worldWith({ removed: [], records: [record], optional: { backups } })
    Object.assign(world.components.coordinator, { roster: { networkId: 'n', members: [{ peerId: HERE }] } })
    await expect(replacing(world)).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining('earlier'),
    })
    expect(world.records.get('app_users')).toBe(record)
  })

  test.each([
    ['returns under another name only', {}, false],
    ['is not confused with a replacement', { life_id: 'c'.repeat(32) }, true],
  ])('in a lost network %s', async (_, life, isOwn) => {
    const network = 'a'.repeat(32)
    const { backups } = await storeWithBackupOf('app_users', network)
    const about = { ...ABOUT, database: 'app_users', generation: 2, cluster_id: 'c2', ...life }
    await backups.catalog().save({ file, takenAtMs: END_MS + 60_000, about }, new AbortController().signal)
    const world = worldWith({ removed: [], optional: { backups } })
    const outcome = await replacing(world, { network, replace: false }).catch(({ code }) => ({ code }))
    expect(outcome).toMatchObject(isOwn ? { rows: 2 } : { code: 'CONFLICT' })
    expect(await replacing(world, { network, as: 'other' })).toMatchObject({ rows: 2 })
  })

  test('in a lost network is restored with a note if its keys stay inactive', async () => {
    const network = 'a'.repeat(32)
    const { backups } = await storeWithBackupOf('app_users', network)
    const world = worldWith({ removed: [], optional: { backups } })
    const { coordinator } = world.components
    const { ask } = coordinator
    const grant = { app: 'app', databases: ['users'], life: AWAITED_LIFE }
    Object.assign(coordinator, {
      keys: () => [{ id: 'k', grant }],
      ask: async (request: CallerRequest) => {
        if (request.kind === 'putKey') throw new Error('disk full')
        const answer = await ask(request)
        if (request.kind === 'seed') world.records.set(request.name, later({ seed: request.seed }))
        return answer
      },
    })
    expect(await replacing(world, { network, replace: false })).toMatchObject({
      rows: 2,
      notes: [expect.stringMatching(/^Could not activate the database's keys.*backup restore-all/)],
    })
  })
})

test('the backup of another database is marked in lists, and neither previewed nor restored', async () => {
  const { store, backups } = await storeWithBackupOf('app_alice')
  cpSync(join(store.place, 'databases/n/app_alice'), join(store.place, 'databases/n/app_users'), { recursive: true })

  const world = worldWith({ removed: [], optional: { backups } })
  const { databases } = await world.result<OperationResults['backups']>({ op: 'backups' })
  expect(databases.map(({ last }) => last?.damaged)).toEqual([undefined, true])
  expect(await world.result({ op: 'backupsOf', database: 'users' })).toMatchObject({ backups: [{ damaged: true }] })
  const damaged = { code: 'BACKUP_DAMAGED' }
  await expect(world.result({ op: 'previewRestore', database: 'users' })).rejects.toMatchObject(damaged)
  await expect(restore(world)).rejects.toMatchObject(damaged)
  expect(world.records.size).toBe(0)
})

test('a check reports the history of another database as damage', async () => {
  const { store, backups } = await storeWithBackupOf('app_users')
  Object.defineProperty(backups, 'keepsHistory', { value: true })
  const keyOf = (database: string): string =>
    `history/n/${database}/g1-c1-0/000000000000/000000000001-000000000002-20261217T000000000Z-0-0.gz`
  const segment = join(store.place, keyOf('app_users'))
  mkdirSync(dirname(segment), { recursive: true })
  const { result } = worldWith({ removed: [], optional: { backups } })
  const checkWithSegmentOf = async (database: string): Promise<TransferStatus> => {
    writeFileSync(segment, gzipSync(`${JSON.stringify({ format: 1, key: keyOf(database), entries: [] })}\n`))
    let status = await result<TransferStatus>({ op: 'checkBackups', database: 'users' })
    while (status.phase !== 'done') status = await result({ op: 'transfer', transfer: status.transfer })
    return status
  }
  expect(await checkWithSegmentOf('app_users')).toMatchObject({ checked: 1, damaged: [] })
  expect(await checkWithSegmentOf('app_alice')).toMatchObject({
    checked: 1,
    damaged: [{ taken_at: '2026-12-17T00:00:00.000Z', reason: expect.stringContaining('written under another name') }],
  })
})

test('the jobs of one database leave places for other databases, and an admin restores when the app has none left', async () => {
  const world = worldWith({ records: ['acme', 'beta', 'gamma'].map((name) => recordOf(`app_${name}`)) })
  const begin = async (database: string): Promise<string | undefined> => {
    const caller = { hops: 1, principal: { databases: [database] } }
    const response = await world.ask({ op: 'import', database, replace: true }, caller)
    return response.ok ? undefined : response.error.code
  }
  const refusals = []
  for (const database of ['acme', 'acme', 'acme', 'beta', 'beta', 'gamma']) refusals.push(await begin(database))
  const LIMITED = 'CONCURRENCY_LIMITED'
  expect(refusals).toEqual([undefined, undefined, LIMITED, undefined, LIMITED, undefined])
  expect(await restore(world)).toMatchObject({ rows: 2 })
})

const at = (index: number) => ({ position: { recovery: 0, index } })

test.each([
  ['of the former leader, if no positions are known', {}, { rank: 0 }],
  ['that applied the most, whatever its rank and time', at(4), { rank: 2, ...at(13) }],
])('a deleted database is restored by the node %s', async (_, own, { rank, ...position }) => {
  const theirs: BackupInfo = {
    taken_at: '2026-12-16T23:59:59.000Z',
    stored_bytes: 8_192,
    generation: 1,
    ...position,
    quarantine: { peer_id: 'nodeB', rank },
  }
  const passedOn: unknown[] = []
  const world = worldWith({
    removed: [{ ...removed, ...own }],
    records: [recordOf('app_other', [HERE, 'nodeB'])],
    answer: (peerId, message) => {
      const { operation } = (message as ForwardRequest).request
      if (operation.op === 'restore') passedOn.push([peerId, (operation.atMs ?? 0) - Date.parse(theirs.taken_at)])
      const result =
        operation.op === 'backupsOf'
          ? { backups: [theirs] }
          : { transfer: `nodeB-${'a'.repeat(32)}`, phase: 'done', bytes: 1, backup: theirs }
      return { ok: true, result, meta: { servedBy: peerId, durationMs: 1 } }
    },
  })
  const members = [HERE, 'nodeB'].map((peerId) => ({ peerId, incarnation: 'a'.repeat(16) }))
  Object.assign(world.components.coordinator, { roster: { networkId: 'n', epoch: 1, members } })
  expect((await restore(world)).backup).toEqual(theirs)
  // That node adds the note for any time but the exact one.
  await restore(world, END_MS + 60_000)
  expect(passedOn).toEqual([
    ['nodeB', 0],
    ['nodeB', 1],
  ])
})

test.each([
  [9, true],
  [8, false],
])('with a log that ends at 9, the preview of a backup at %i says is_present: %s', async (index, is_present) => {
  const copy = { info: { generation: 1, position: { recovery: 0, index } } }
  const backups = {
    keepsHistory: true,
    list: async () => [],
    unpurged: async () => [],
    shipNow: async () => ({ generation: 1, recovery: 0, index: 9 }),
    historyReader: { plan: async () => ({ copy, timeMs: END_MS, notes: [] }) },
  } as unknown as World['components']['backups']
  const { result } = worldWith({ removed: [], records: [recordOf('app_users')], optional: { backups } })
  const time = '2026-12-17T00:00:00.000Z'
  expect(await result({ op: 'previewRestore', database: 'users' })).toMatchObject({ time, is_present })
})
