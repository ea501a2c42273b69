import { EventEmitter, once } from 'node:events'
import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import { DbClusterError, type ForwardRequest, type Operation, type TransferStatus } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'

const database = 'shop'
const TABLES = {
  plain: 'CREATE TABLE plain (a)',
  large: 'CREATE TABLE large (a)',
  five: 'CREATE VIRTUAL TABLE five USING fts5 (a)',
  four: 'CREATE VIRTUAL TABLE four /* USING rtree */ USING "FTS4" (a)',
}

let rqlited: TestReplica
let world: World
let claims: number
const jobs = new EventEmitter()

const execute = (sql: string) => world.result({ op: 'execute', database, statement: { sql } })
const run = async (operation: Operation): Promise<TransferStatus> => {
  let status = await world.result<TransferStatus>(operation)
  jobs.emit('begun')
  while (status.phase !== 'done' && status.phase !== 'ready')
    status = await world.result({ op: 'transfer', transfer: status.transfer })
  return status
}
const image = async (): Promise<Buffer> => {
  await rqlited.replica.client.snapshot()
  return readFileSync(rqlited.replica.file)
}

const begin = (optional: object, init: WorldInit = {}): void => {
  const replicas = { app_shop: rqlited.replica }
  world = createWorld({ replicas, records: [recordOf('app_shop')], optional, ...init })
  const { coordinator } = world.components
  const { ask } = coordinator
  claims = 0
  const intercepted = async (request: CallerRequest): Promise<unknown> => {
    if (request.kind !== 'confirmSync') return ask(request)
    if (request.claim !== undefined) claims += 1
    return { record: { ...recordOf('app_shop'), sync: {} } }
  }
  Object.assign(coordinator, { ask: intercepted })
}

const writeAndDelete = async (): Promise<void> => {
  for (const [table, sql] of Object.entries(TABLES)) {
    await execute(`DROP TABLE IF EXISTS ${table}`)
    await execute(sql)
    const secret = 'xyzzysecret '.repeat(table === 'large' ? 2_000 : 3)
    await execute(`INSERT INTO ${table} VALUES ('${secret}'), ('kept')`)
    await execute(`DELETE FROM ${table} WHERE rowid = 1`)
  }
  expect((await image()).includes('xyzzysecret')).toBe(true)
}

beforeAll(async () => {
  rqlited = await startReplica()
})
afterEach(() => world.service.close())
afterAll(() => rqlited.stop())

test('a purge is refused while a node is down, and only a node may send its last step', async () => {
  begin({ backups: {} })
  const members = [HERE, 'away'].map((peerId) => ({ peerId, incarnation: 'a'.repeat(16) }))
  Object.assign(world.components.coordinator, { roster: { networkId: 'n', epoch: 1, members } })
  await expect(run({ op: 'purgeHistory', database })).rejects.toMatchObject({ code: 'INSUFFICIENT_NODES' })
  await expect(run({ op: 'finishPurge', database, generation: 1 })).rejects.toMatchObject({ code: 'FORBIDDEN' })
})

test('a sign-up gets no deleted values of its template', async () => {
  const takeImage = async (_: string, { to }: { readonly to: string }) => {
    await image()
    copyFileSync(rqlited.replica.file, to)
    return { index: 9 }
  }
  begin({ logs: { takeImage } })
  await writeAndDelete()
  const { coordinator, seedsDirectory } = world.components
  const { ask } = coordinator
  const seeds: Buffer[] = []
  const intercepted = async (request: CallerRequest): Promise<unknown> => {
    if (request.kind !== 'seed') return ask(request)
    seeds.push(readFileSync(join(seedsDirectory, `${request.seed}.sqlite`)))
    const plain = recordOf(request.name)
    const record = { ...plain, decree: { ...plain.decree, ...(request.signUp && { signUp: request.signUp }) } }
    world.records.set(record.name, record)
    return { record, created: true }
  }
  Object.assign(coordinator, { ask: intercepted })
  for (const name of ['acme', 'beta']) await world.result({ op: 'create', database: name, from: database })
  expect(seeds.map((file) => [file.includes('xyzzysecret'), file.includes('kept')])).toEqual([
    [false, true],
    [false, true],
  ])
})

test('VACUUM ends the log of pages, which has the earlier states', async () => {
  const record = { ...recordOf('app_shop'), sync: {} as never }
  begin({}, { records: [record] })
  await execute('CREATE TABLE IF NOT EXISTS plain (a)')
  expect(claims).toBe(0)
  await execute('VACUUM')
  expect(claims).toBe(1)
})

/** Fails only after the first response of the job. An earlier failure would move the request itself to another node. */
const mayLack = async (): Promise<never> => {
  await once(jobs, 'begun')
  throw new DbClusterError('NOT_REPLICA', 'it may lack the last writes')
}

test('a backup begins again if its replica was starting or stopping', async () => {
  let calls = 0
  const backUpNow = async () => (++calls === 1 ? mayLack() : { backup: { takenAtMs: 0 }, isNew: true })
  begin({ backups: { backUpNow } })
  expect(await run({ op: 'backup', database })).toMatchObject({ is_new: true })
  expect(world.audited).toMatchObject([{ outcome: 'done' }])
})

test('a backup goes on at another node if its replica has stopped leading', async () => {
  const transfer = `nodeB-${'b'.repeat(32)}`
  const answer = (peerId: string, message: unknown) => {
    const isFirst = (message as ForwardRequest).request.operation.op === 'backup'
    const result = isFirst ? { transfer, phase: 'copying', bytes: null } : { transfer, phase: 'done', bytes: 7 }
    return { ok: true, result, meta: { servedBy: peerId } }
  }
  const backUpNow = async (): Promise<never> => {
    Object.assign(world.components.replicas, { get: () => undefined })
    return mayLack()
  }
  begin({ backups: { backUpNow } }, { records: [recordOf('app_shop', [HERE, 'nodeB'])], answer })
  expect(await run({ op: 'backup', database })).toMatchObject({ bytes: 7, transfer: expect.stringContaining(HERE) })
  expect(world.audited).toMatchObject([{ outcome: 'done' }])
})

test('an export begins again if its replica has stopped during the copy', async () => {
  begin({})
  const { replicas } = world.components
  const { readFile } = replicas
  let calls = 0
  const stopsOnce: typeof readFile = (name, read) => (++calls === 1 ? mayLack() : readFile(name, read))
  Object.assign(replicas, { readFile: stopsOnce })
  await run({ op: 'export', database, format: 'sql' })
  expect([calls, world.audited.filter(({ outcome }) => outcome === 'failed')]).toEqual([2, []])
})

test('an import ends only when the other nodes know its database', async () => {
  let asked = 0
  const answer = (peerId: string) =>
    ++asked < 3
      ? { ok: false, error: { code: 'DATABASE_NOT_FOUND', message: 'there is no such database' } }
      : { ok: true, result: {}, meta: { servedBy: peerId } }
  begin({}, { records: [recordOf('app_shop', [HERE, 'nodeB'])], answer })
  const members = [HERE, 'nodeB'].map((peerId) => ({ peerId, incarnation: 'a'.repeat(16) }))
  Object.assign(world.components.coordinator, { roster: { networkId: 'n', epoch: 1, members } })
  const { transfer } = await world.result<TransferStatus>({ op: 'import', database: 'new' })
  await world.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from('CREATE TABLE t (a);') })
  await run({ op: 'transfer', transfer })
  expect(asked).toBe(3)
})
