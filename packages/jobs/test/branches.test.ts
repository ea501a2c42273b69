import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import { MetadataTable } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  type JobList,
  type Operation,
  type SettingValues,
  type StopRecord,
  type TransferStatus,
} from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'

const STOPPED: StopRecord = { clusterId: 'c'.repeat(32), run: 3, lastIndex: 7, lastTerm: 2, voters: [] }
const NOW_MS = Date.UTC(2030, 0)
const BRANCH = { op: 'branch', database: 'shop', as: 'pr' } as const

let sleeper: TestReplica
let world: World
/** The requests `seed`, each with its file. */
let seeds: (CallerRequest<'seed'> & { readonly content: Buffer })[]
/** The coordinator answers those requests after this. */
let replication: Promise<unknown>

beforeAll(async () => {
  sleeper = await startReplica()
  const keys = 'CREATE TABLE _dbcluster_keys AS SELECT zeroblob(50000) AS id'
  await sleeper.replica.client.execute([{ sql: 'CREATE TABLE t AS SELECT zeroblob(50000) AS a' }, { sql: keys }])
  await sleeper.sleep()
})
afterEach(async () => {
  await world.service.close()
  rmSync(world.components.seedsDirectory, { recursive: true, force: true })
  rmSync(world.components.transfersDirectory, { recursive: true, force: true })
})
afterAll(() => sleeper?.stop())

const withSettings = (name: string, settings: SettingValues): DatabaseRecord => {
  const table = new MetadataTable({ actor: 'test' })
  table.merge([recordOf(name)])
  return table.putSettings(name, settings) ?? recordOf(name)
}

/** A node on which all databases sleep, and have the same file. */
const begin = (init: WorldInit = {}): void => {
  world = createWorld({ records: [recordOf('app_shop')], nowMs: () => NOW_MS, ...init })
  seeds = []
  replication = Promise.resolve()
  const { coordinator, replicas, gates, seedsDirectory } = world.components
  const { ask } = coordinator
  Object.assign(coordinator, {
    ask: async (request: CallerRequest) => {
      if (request.kind !== 'seed') return ask(request)
      seeds.push({ ...request, content: readFileSync(join(seedsDirectory, `${request.seed}.sqlite`)) })
      return replication.then(() => ask(request))
    },
    certainStop: () => STOPPED,
    ownReplica: () => ({ awakeBecause: undefined, leaderless: false, stopped: STOPPED }),
  })
  Object.assign(replicas, { file: () => sleeper.replica.file })
  for (const name of world.records.keys()) gates.close(name)
}

const branch = async (more: Partial<Operation> = {}): Promise<TransferStatus> => {
  let status: TransferStatus = await world.result({ ...BRANCH, ...more } as Operation)
  while (status.phase !== 'done') status = await world.result({ op: 'transfer', transfer: status.transfer })
  return status
}

describe('a branch', () => {
  test('begins from the file of its source, with its label, expiry, foreign keys and size limit, and nothing else', async () => {
    const settings = { max_size: 1e6, protected: true, read_only: true, expires_at: 5, 'labels.plan': 'pro' } as const
    const source = withSettings('app_shop', { ...settings, hibernation_timeout: 0 })
    begin({ records: [{ ...source, decree: { ...source.decree, foreignKeys: false } }] })
    expect(await branch({ expiresAtMs: NOW_MS + 1 })).toMatchObject({ reached: { position: '1.0.7' } })
    expect(seeds).toMatchObject([{ name: 'app_pr', foreignKeys: false }])
    expect(seeds[0]?.settings).toEqual({
      'labels.branch_of': 'shop',
      copy_of: 'shop',
      max_size: 1e6,
      expires_at: NOW_MS + 1,
    })
    expect(seeds[0]?.content.equals(readFileSync(sleeper.replica.file))).toBe(true)
    expect(world.audited).toMatchObject([{ action: 'branchDatabase', outcome: 'done', database: 'shop', as: 'pr' }])
    expect(readdirSync(world.components.seedsDirectory)).toEqual([])
  })

  test("keeps its branch point if it takes the name of its source's original", async () => {
    const source = recordOf('app_shop')
    const branchPoints = [{ database: 'pr', generation: 1, dataVersion: 7 }]
    begin({ records: [{ ...source, decree: { ...source.decree, branchPoints } }] })
    await branch()
    expect(seeds[0]?.branchPoints).toEqual([
      { database: 'shop', generation: 1, dataVersion: 0 },
      { database: 'pr', generation: 1 },
    ])
  })

  test('is made of a database that only its idempotency keys take beyond its size limit', async () => {
    begin({ records: [withSettings('app_shop', { max_size: 70_000 })] })
    await branch()
    expect(seeds[0]?.content.equals(readFileSync(sleeper.replica.file))).toBe(true)
    expect(readdirSync(world.components.seedsDirectory)).toEqual([])
  })

  test('of a read key may replace no database, not even one that appears meanwhile', async () => {
    begin({ principal: { scope: 'read', mayCreate: true } })
    await branch()
    expect(seeds).toMatchObject([{ replacesUpTo: 0 }])
  })

  test('wakes a sleeping source if no majority confirms that it sleeps', async () => {
    begin()
    const { coordinator, gates } = world.components
    let hasWoken = false
    // After the wake, the database falls asleep again, and every replica has its stop record.
    const pass = async (): Promise<never> => {
      hasWoken = true
      throw new DbClusterError('DATABASE_WAKING', 'this test has no rqlited')
    }
    Object.assign(gates, { pass })
    Object.assign(coordinator, { certainStop: () => (hasWoken ? STOPPED : undefined) })
    expect(await branch()).toMatchObject({ phase: 'done' })
  })

  test('has the labels of its request beside branch_of, which counts for their limit', async () => {
    begin()
    await branch({ labels: { pr: '17', branch_of: 'other' } })
    expect(seeds[0]?.settings).toEqual({ 'labels.branch_of': 'shop', copy_of: 'shop', 'labels.pr': '17' })
    const labels = Object.fromEntries([...'abcdefghijklmnop'].map((key) => [key, '']))
    await expect(branch({ as: 'pr2', labels })).rejects.toMatchObject({ code: 'INVALID_VALUE' })
  })

  test('is made by a node that has a replica', async () => {
    const asked: string[] = []
    const answer = (peerId: string) => {
      asked.push(peerId)
      if (peerId === 'nodeA') return { ok: false, error: { code: 'NOT_REPLICA', message: 'it follows' } }
      return {
        ok: true,
        result: { transfer: `${peerId}-${'a'.repeat(32)}`, phase: 'done' },
        meta: { servedBy: peerId },
      }
    }
    begin({ records: [recordOf('app_shop', ['nodeA', 'nodeB'])], answer })
    await branch()
    expect([asked, seeds]).toEqual([['nodeA', 'nodeB'], []])
    expect(asked).not.toContain(HERE)
  })

  const taken = { records: [recordOf('app_shop'), recordOf('app_pr')] }
  test.each<[string, string, WorldInit, Partial<Operation>?]>([
    ['of a missing database', 'DATABASE_NOT_FOUND', { records: [] }],
    ['for a key that may not create', 'FORBIDDEN', { principal: { mayCreate: false } }],
    ['for a key without the source', 'FORBIDDEN', { principal: { databases: ['pr'] } }],
    ['for a key without the new name', 'FORBIDDEN', { principal: { databases: ['shop'] } }],
    ['of a time, for a write key', 'FORBIDDEN', { principal: { scope: 'write' } }, { atMs: 1 }],
    ['of a position, for a write key', 'FORBIDDEN', { principal: { scope: 'write' } }, { before: '1.0.5' }],
    ['onto a database with tables', 'CONFLICT', taken],
    ['onto a protected database', 'DATABASE_PROTECTED', { records: [withSettings('app_pr', { protected: true })] }],
    ['onto its source', 'INVALID_VALUE', {}, { as: 'shop' }],
    ['with an invalid name', 'INVALID_NAME', {}, { as: '../pr' }],
    ['that has expired already', 'INVALID_VALUE', {}, { expiresAtMs: NOW_MS }],
    ['beyond the quota', 'QUOTA_EXCEEDED', { admission: { databasesPerApp: 1 } }],
    ['beyond the size limit', 'DATABASE_FULL', { records: [withSettings('app_shop', { max_size: 10_000 })] }],
  ])('%s fails with %s', async (...[, code, init, more]) => {
    begin(init)
    await expect(branch(more)).rejects.toMatchObject({ code })
    expect([seeds, world.removed]).toEqual([[], []])
  })

  test.each([
    { databasesPerApp: 0, atOnce: 32, refused: 0 },
    { databasesPerApp: 6, atOnce: 5, refused: 29 },
  ])('waits for its turn, within a quota of $databasesPerApp', async ({ databasesPerApp, atOnce, refused }) => {
    begin({ admission: { databasesPerApp } })
    let finish = (): void => undefined
    replication = new Promise<void>((resolve) => {
      finish = resolve
    })
    const asked = Array.from({ length: 34 }, (_, at) => world.ask({ ...BRANCH, as: `pr-${at}` }))
    await Promise.all(asked.slice(0, 32))
    const { jobs } = await world.result<JobList>({ op: 'jobs', state: 'running' })
    const imported = await world.ask({ op: 'import', database: 'other' })
    finish()
    const codes = (await Promise.all(asked)).flatMap((one) => (one.ok ? [] : one.error.code))
    expect([jobs.length, codes]).toEqual([atOnce, Array(refused).fill('QUOTA_EXCEEDED')])
    // Imports have slots of their own, and share the quota.
    expect(imported.ok).toBe(refused === 0)
  })
})
