import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import type { ForwardRequest, Operation, RestoredNetwork, TransferStatus } from '@dbcluster/protocol'
import type { QueryComponents } from '@dbcluster/query'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { CREDENTIAL, createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals'

const LOST = 'a'.repeat(32)
const database = 'users'
const NAMES = ['app_users', ...Array.from({ length: 9_999 }, (_, at) => `app_customer-${at}`)]
const OPEN: Operation = { op: 'open', database }
const CREATE: Operation = { op: 'execute', database, statement: { sql: 'CREATE TABLE IF NOT EXISTS t (a)' } }
const RESERVED = { error: { code: 'DATABASE_UNAVAILABLE', message: expect.stringContaining('waits for its restore') } }

let folder: string
let rqlited: TestReplica
const worlds: World[] = []
beforeAll(async () => {
  rqlited = await startReplica()
})
afterAll(() => rqlited.stop())
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'dbcluster-reservations-'))
})
afterEach(async () => {
  for (const { service } of worlds.splice(0)) await service.close()
  rmSync(folder, { recursive: true })
})

/** The store of a lost network, in which each database has one backup. */
const content = { keys: [{ id: 'k1', revoked: true }], databases: NAMES.map((name) => ({ name })) }
const backups = {
  networks: { find: async () => ({ network: LOST, takenAtMs: 0, content }) },
  listOf: async () => [],
  catalog: () => ({ read: async () => ({}) }),
  historyReader: { plan: async () => ({ copy: { info: {}, stored: { network: LOST } }, notes: [] }) },
  fetch: async (_: unknown, to: string, signal: AbortSignal) => {
    const from = join(folder, 'dump.sql')
    writeFileSync(from, 'CREATE TABLE t (a);')
    await worlds[0]?.components.copies.loadCopy({ from, to }, { signal })
    return {}
  },
  withFirstImage: () => undefined,
} as unknown as QueryComponents['backups']

const start = async (name: string, init: WorldInit = {}): Promise<World> => {
  const optional = { backups, reservationsFile: join(folder, name) }
  const world = createWorld({ principal: { operator: true }, optional, ...init })
  worlds.push(world)
  await world.service.loadJobs()
  return world
}

/** The node of the operator, and another member. */
const startTwo = async (): Promise<readonly [World, World]> => {
  const other = await start('other')
  const here = await start('here', {
    records: [recordOf('app_living', [HERE, 'nodeOther'])],
    answer: (_, message) => other.ask((message as ForwardRequest).request.operation, { hops: 1 }),
  })
  Object.assign(here.components.coordinator, {
    roster: { members: [{ peerId: HERE }, { peerId: 'nodeOther' }] },
  })
  return [here, other]
}
const restoreNetwork = (world: World): Promise<RestoredNetwork> => world.result({ op: 'restoreNetwork' })

test('no node creates or fills one of 10,000 reserved names, and the operator learns which are wanted', async () => {
  const [here, other] = await startTwo()
  await restoreNetwork(here)
  other.records.set('app_living', recordOf('app_living'))
  const operations: Operation[] = [
    OPEN,
    CREATE,
    { op: 'import', database, replace: true },
    { op: 'export', database, format: 'sqlite' },
    { op: 'branch', database: 'living', as: database },
    { op: 'restore', database: 'living', as: database, network: LOST },
  ]
  for (const world of [here, other]) for (const one of operations) expect(await world.ask(one)).toMatchObject(RESERVED)
  await other.ask({ op: 'open', database: 'customer-9998' })
  expect(await here.result({ op: 'reservations' })).toMatchObject({ requested: ['app_users', 'app_customer-9998'] })
  expect(await other.result({ op: 'open', database: 'new' })).toMatchObject({ created: true })
})

test('a reservation outlives a restart, and so does its release', async () => {
  const [here] = await startTwo()
  await restoreNetwork(here)
  expect(await (await start('other')).ask(OPEN)).toMatchObject(RESERVED)
  expect(await here.result({ op: 'reservations', release: ['app_users', 'app_x'] })).toMatchObject({
    released: ['app_users'],
  })
  const restarted = await start('other')
  expect(await restarted.ask(OPEN)).toMatchObject({ ok: true })
  expect(await restarted.ask({ op: 'open', database: 'customer-1' })).toMatchObject(RESERVED)
  await restarted.result({ op: 'reservations', release: 'all' })
  expect(await restarted.ask({ op: 'open', database: 'customer-1' })).toMatchObject({ ok: true })
})

test.each([
  ['is down', { connectedPeers: () => [] }, 'INSUFFICIENT_NODES'],
  ['does not confirm', { request: () => Promise.reject(new Error('reset')) }, 'OUTCOME_UNKNOWN'],
])('no key comes back while a member %s', async (_, fault, code) => {
  const [here] = await startTwo()
  Object.assign(here.components.network, fault)
  await expect(restoreNetwork(here)).rejects.toMatchObject({ code })
  expect(here.components.coordinator.keys()).toEqual([])
})

test('a restore ends the reservation, and the next run knows its database from any other', async () => {
  const imported = recordOf('app_customer-0')
  const here = await start('here', { records: [{ ...imported, decree: { ...imported.decree, seed: 'b'.repeat(32) } }] })
  const record = recordOf('app_users')
  const ask = async (request: CallerRequest): Promise<object> => {
    if (request.kind === 'seed')
      here.records.set(record.name, { ...record, decree: { ...record.decree, seed: request.seed } })
    return {}
  }
  Object.assign(here.components.coordinator, { ask })
  await restoreNetwork(here)
  here.records.set(record.name, { ...record, established: false, deleted: true })
  expect(await here.ask(OPEN)).toMatchObject(RESERVED)
  let status = await here.result<TransferStatus>({ op: 'restore', database, as: database, network: LOST })
  while (status.phase !== 'done') status = await here.result({ op: 'transfer', transfer: status.transfer })
  expect(await here.ask(OPEN)).toMatchObject({ ok: true })
  const { databases } = await restoreNetwork(here)
  expect(databases.filter(({ restored }) => restored)).toMatchObject([{ database: 'app_users' }])
  expect(await here.ask(OPEN)).toMatchObject({ ok: true })
})

test('an empty database gets no table and no lease, and one with tables stays in service', async () => {
  const here = await start('here', { replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await restoreNetwork(here)
  expect(await here.ask(CREATE)).toMatchObject(RESERVED)
  expect(await here.service.grant({ credential: CREDENTIAL, database, requests: 0, proven: true })).toBeUndefined()
  await here.result({ op: 'reservations', release: 'all' })
  await here.result(CREATE)
  await restoreNetwork(here)
  expect(await here.ask(CREATE)).toMatchObject({ ok: true })
})

test('a release is audited once, and a poll is not', async () => {
  const [here, other] = await startTwo()
  await here.result({ op: 'reservations' })
  await here.result({ op: 'reservations', release: ['app_a', 'app_b'] })
  expect([...here.audited, ...other.audited]).toMatchObject([
    { action: 'releaseNames', outcome: 'done', names: 'app_a,app_b' },
  ])
})
