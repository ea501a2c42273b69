import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Backups, type BackupsComponents, DirectoryStore } from '@dbcluster/backup'
import type { DatabaseRecord, Operation, ReplicaState, TransferStatus } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createWorld, HERE, recordOf, type World, type WorldInit } from './support/world.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-damage-'))
const file = join(folder, 'db.sqlite')
const worlds: World[] = []
const SOUND = { status: 'stopped' } as const
const KEPT = { status: 'stopped', damage: 'a bad page' } as const
const ASIDE = { status: 'lost', damage: 'a bad page' } as const
const WRITE: Operation = { op: 'execute', database: 'users', statement: { sql: 'DELETE FROM t', args: [] } }
const READ = { op: 'query', database: 'users', statement: { sql: 'SELECT 1', args: [] } } satisfies Operation

beforeAll(async () => {
  writeFileSync(join(folder, 'dump.sql'), 'CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);')
  const { copies } = createWorld().components
  await copies.loadCopy({ from: join(folder, 'dump.sql'), to: file }, { signal: new AbortController().signal })
})
afterAll(async () => {
  for (const { service } of worlds) await service.close()
  rmSync(folder, { recursive: true, force: true })
})

/** `app_users` with replicas in these states. The first is here. */
const users = (...states: readonly Omit<ReplicaState, 'clusterId'>[]): DatabaseRecord => {
  const peerIds = [HERE, 'nodeB', 'nodeC'].slice(0, states.length)
  const record = recordOf('app_users', peerIds)
  const { clusterId } = record.decree
  const replicas = states.map((state, at) => [peerIds[at], { value: { clusterId, ...state }, clock: {} }])
  return { ...record, replicas: Object.fromEntries(replicas) }
}

const worldWith = (record: DatabaseRecord, init: WorldInit = {}): World => {
  const world = createWorld({ records: [record], ...init })
  Object.assign(world.components.coordinator, { roster: { networkId: 'n', epoch: 1, members: [] } })
  world.components.gates.close(record.name)
  worlds.push(world)
  return world
}

/** A store with backups of these databases, one for each day of December from the 17th on. */
const storeWith = async (...databases: readonly string[]) => {
  const store = new DirectoryStore(mkdtempSync(join(folder, 'store-')))
  const nothing = async (): Promise<void> => undefined
  const components = {
    network: () => ({ id: 'n' }),
    nowMs: Date.now,
    clock: { reachedMs: Date.now },
    checkRoom: nothing,
    checkCopy: nothing,
  }
  const init = { store, directory: folder, intervalMs: 1, keepMs: 1, sleepers: {} as never }
  const backups = new Backups(init, components as unknown as BackupsComponents)
  const about = {
    generation: 1,
    cluster_id: recordOf('app_users').decree.clusterId,
    replication_factor: 3,
    foreign_keys: true,
    rqlite_major: 8,
  }
  for (const [at, database] of databases.entries()) {
    const copy = { file, takenAtMs: Date.UTC(2026, 11, 17 + at), about: { database, ...about } }
    await backups.catalog().save(copy, new AbortController().signal)
  }
  return { store, backups }
}

test.each([WRITE, READ, { op: 'wake', database: 'users' }] as Operation[])(
  'with one sound replica left, $op fails at once and advises a recovery',
  async (operation) => {
    await expect(worldWith(users(SOUND, ASIDE, ASIDE)).result(operation, { timeoutMs: 5_000 })).rejects.toMatchObject({
      code: 'DATABASE_DAMAGED',
      hint: expect.stringContaining('dbcluster db recover app_users'),
      details: { damaged_nodes: ['nodeB', 'nodeC'], sound_nodes: [HERE] },
    })
  },
)

test('a read that accepts stale rows still goes to the sound replica', async () => {
  const error = { code: 'NOT_REPLICA', message: 'it is lost', retryable: true }
  const answer = (peerId: string) =>
    peerId === 'nodeC'
      ? { ok: true, result: { columns: [], rows: [] }, meta: { servedBy: peerId } }
      : { ok: false, error }
  const { ask, components } = worldWith(users(ASIDE, ASIDE, SOUND), { answer })
  components.gates.open('app_users', { woke: false })
  expect(await ask({ ...READ, consistency: 'none' })).toMatchObject({ ok: true, meta: { servedBy: 'nodeC' } })
})

test('a write whose wake finds the damage does not wait for its limit', async () => {
  const { result, records, components } = worldWith(users(SOUND))
  components.gates.onHeld(() => records.set('app_users', users(ASIDE)))
  await expect(result(WRITE, { timeoutMs: 10_000 })).rejects.toMatchObject({ code: 'DATABASE_DAMAGED' })
})

test('a last copy that is kept with its damage is still woken', async () => {
  const { ask, components } = worldWith(users(KEPT))
  const held: string[] = []
  components.gates.onHeld((name) => held.push(name))
  expect(await ask(WRITE, { timeoutMs: 300 })).toMatchObject({ error: { code: 'TIMEOUT' } })
  expect(held).toContain('app_users')
})

test('the status shows the damage, and does not call the database healthy', async () => {
  expect(await worldWith(users(KEPT)).result({ op: 'status', database: 'users' })).toMatchObject({
    replicas_missing: 1,
    replicas: [{ status: 'stopped', damage: 'a bad page' }],
  })
})

test('without a backup, the error says where the damaged files stay', async () => {
  await expect(worldWith(users(ASIDE)).result({ ...READ, consistency: 'none' })).rejects.toMatchObject({
    code: 'DATABASE_DAMAGED',
    hint: expect.stringMatching(/no sound backup. The damaged files stay/),
    details: { backup: null },
  })
})

test('the error names the newest sound backup, which can then be restored over the database', async () => {
  const { store, backups } = await storeWith('app_users', 'app_alice')
  // The newest backup in its folder is that of another database.
  cpSync(join(store.place, 'databases/n/app_alice'), join(store.place, 'databases/n/app_users'), { recursive: true })
  const { result } = worldWith(users(KEPT, ASIDE, ASIDE), { optional: { backups } })
  const backup = '2026-12-17T00:00:00.000Z'
  await expect(result(WRITE)).rejects.toMatchObject({
    hint: expect.stringContaining(`dbcluster db restore app_users --at ${backup} --replace`),
    details: { backup },
  })
  const restore = { op: 'restore', database: 'users', as: 'users', atMs: Date.parse(backup), replace: true } as const
  let status = await result<TransferStatus>(restore)
  while (status.phase !== 'done') status = await result({ op: 'transfer', transfer: status.transfer })
  expect(status).toMatchObject({ backup: { taken_at: backup }, rows: 2 })
})

test('the error names no backup of an earlier database of that name, and the database can be deleted', async () => {
  const { backups } = await storeWith('app_users')
  const record = users(ASIDE)
  const { result } = worldWith({ ...record, decree: { ...record.decree, generation: 2 } }, { optional: { backups } })
  await expect(result(WRITE)).rejects.toMatchObject({ details: { backup: null } })
  expect(await result({ op: 'delete', database: 'users' })).toEqual({ deleted: true })
})
