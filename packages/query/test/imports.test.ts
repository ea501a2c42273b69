import { EventEmitter, once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import { DbClusterError, LIMITS, type Operation, type TransferStatus } from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { Transfers } from '../src/admin/transfers/transfers.js'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, type World } from './support/world.js'

const MAX_BYTES = 3 * LIMITS.partBytes
const database = 'users'
const world = createWorld({ admission: { importMaxBytes: MAX_BYTES } })
const { transfersDirectory, seedsDirectory } = world.components
const folders = [transfersDirectory, seedsDirectory]

afterAll(async () => {
  await world.service.close()
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

const filesOf = (folder: string): readonly string[] => readdirSync(folder, { recursive: true }).map(String)

const begin = ({ result }: World, more: Partial<Operation> = {}): Promise<TransferStatus> =>
  result({ op: 'import', database, ...more } as Operation)

const send = (transfer: string, at: number, bytes: Uint8Array): Promise<unknown> =>
  world.result({ op: 'writePart', transfer, at, bytes })

describe('an import', () => {
  test('makes a database of what is sent, and leaves no file', async () => {
    const { transfer } = await begin(world)
    await send(transfer, 0, Buffer.from('CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);'))
    let status: TransferStatus
    do status = await world.result({ op: 'transfer', transfer })
    while (status.phase !== 'done')
    expect(status).toMatchObject({ tables: 1, rows: 2 })
    expect(status).not.toHaveProperty('left_out')
    expect(world.records.has('app_users')).toBe(true)
    await world.result({ op: 'endTransfer', transfer })
    expect(folders.flatMap(filesOf)).toEqual([])
  })

  test('reports the tables that it left out', async () => {
    const { transfer } = await begin(world, { database: 'moved' })
    await send(transfer, 0, Buffer.from('CREATE TABLE t (a); CREATE TABLE _cf_KV (a); CREATE TABLE _rqlite_x (a);'))
    let status: TransferStatus
    do status = await world.result({ op: 'transfer', transfer })
    while (status.phase !== 'done')
    await world.result({ op: 'endTransfer', transfer })
    expect(status).toMatchObject({ tables: 1, left_out: ['_cf_KV', '_rqlite_x'] })
  })

  test('is refused before anything is sent, if the file is too large for the node or for its disk', async () => {
    await expect(begin(world, { database: 'large', bytes: MAX_BYTES + 1 })).rejects.toMatchObject({
      code: 'REQUEST_TOO_LARGE',
      message: `the file has ${MAX_BYTES + 1} bytes or more, and this node imports at most ${MAX_BYTES}`,
      hint: expect.stringContaining('limits.import_max_size'),
    })
    const roomy = createWorld({ admission: { importMaxBytes: Number.MAX_SAFE_INTEGER } })
    await expect(begin(roomy, { bytes: 2 ** 50 })).rejects.toMatchObject({
      code: 'DISK_FULL',
      message: expect.stringContaining(`this takes ${3 * 2 ** 50}`),
    })
    expect(filesOf(transfersDirectory)).toEqual([])
  })

  test('ends at its limit, if nobody knew how large the file is', async () => {
    const { transfer } = await begin(world, { database: 'endless' })
    const part = Buffer.alloc(LIMITS.partBytes)
    for (let at = 0; at < MAX_BYTES; at += part.length) await send(transfer, at, part)
    await expect(send(transfer, MAX_BYTES, part)).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' })
    await world.result({ op: 'endTransfer', transfer })
    expect(filesOf(transfersDirectory)).toEqual([])
  })
})

describe('an import without replace, onto a database without tables', () => {
  const CREATE = { sql: 'CREATE TABLE late (a)' }
  const INSERT = { sql: 'INSERT INTO late VALUES (1)' }
  let rqlited: TestReplica
  let onto: World
  let requests: CallerRequest[]
  /** Runs before the coordinator gets a request. */
  let intercept: (request: CallerRequest) => Promise<unknown>

  beforeAll(async () => {
    rqlited = await startReplica()
    onto = createWorld({ replicas: { app_users: rqlited.replica } })
    const { coordinator } = onto.components
    const { ask } = coordinator
    const intercepted = async (request: CallerRequest): Promise<unknown> => {
      requests.push(request)
      await intercept(request)
      return ask(request)
    }
    Object.assign(coordinator, { ask: intercepted })
  })
  afterAll(async () => {
    await onto.service.close()
    await rqlited.stop()
  })
  beforeEach(async () => {
    requests = []
    intercept = async () => undefined
    onto.records.set('app_users', recordOf('app_users'))
    await rqlited.replica.client.execute([{ sql: 'DROP TABLE IF EXISTS late' }, { sql: 'PRAGMA user_version=0' }])
  })

  const runImport = async (): Promise<void> => {
    const { transfer } = await begin(onto)
    try {
      await onto.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from('CREATE TABLE t (a);') })
      for (let phase = ''; phase !== 'done'; )
        ({ phase } = await onto.result<TransferStatus>({ op: 'transfer', transfer }))
    } finally {
      await onto.result({ op: 'endTransfer', transfer })
    }
  }

  /** Each way to create a table. The router retries them until their time is over. */
  const createTables = (): Promise<readonly unknown[]> => {
    const operations: readonly Operation[] = [
      { op: 'execute', database, statement: CREATE },
      { op: 'execute', database, statement: { sql: 'CREATE VIEW late AS SELECT 1' } },
      { op: 'execute', database, statement: { sql: 'CREATE VIRTUAL TABLE late USING fts5(a)' } },
      { op: 'batch', database, statements: [CREATE, INSERT] },
      { op: 'batch', database, statements: [CREATE, { sql: `${INSERT.sql} RETURNING a` }] },
      { op: 'transaction', database, statements: [CREATE, INSERT] },
      { op: 'transaction', database, statements: [CREATE, INSERT], foreignKeys: false },
      { op: 'interact', database, statements: [CREATE, INSERT], end: 'commit' },
    ]
    return Promise.all(operations.map(async (operation) => (await onto.ask(operation, { timeoutMs: 500 })).ok))
  }

  test('lets nobody create a table between its check and the deletion', async () => {
    let accepted: readonly unknown[] = []
    intercept = async ({ kind }) => {
      if (kind === 'delete') accepted = await createTables()
    }
    await runImport()
    expect(new Set(accepted)).toEqual(new Set([false]))
    expect(await onto.result({ op: 'schema', database })).toEqual({ tables: [] })
    expect(requests).toMatchObject([
      { kind: 'delete', generation: 1 },
      { kind: 'seed', replacesUpTo: 1 },
    ])
  })

  test('fails when a table was created while the file arrived, and leaves the database usable', async () => {
    const { transfer } = await begin(onto)
    await onto.result({ op: 'execute', database, statement: CREATE })
    const finish = async (): Promise<void> => {
      await onto.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from('CREATE TABLE t (a);') })
      for (;;) await onto.result({ op: 'transfer', transfer })
    }
    await expect(finish()).rejects.toMatchObject({ code: 'CONFLICT' })
    expect(requests).toEqual([])
    await onto.result({ op: 'transaction', database, statements: [{ sql: 'DROP TABLE late' }, CREATE] })
  })

  test('withdraws its file when the caller ends it while the replicas wait', async () => {
    onto.records.clear()
    const asked = new EventEmitter()
    intercept = async ({ kind }) => {
      asked.emit(kind)
      if (kind !== 'seed') return
      await once(asked, 'cancelSeed')
      throw new DbClusterError('CANCELLED', 'the caller cancelled that')
    }
    const { transfer } = await begin(onto)
    const bytes = Buffer.from('CREATE TABLE t (a);')
    await Promise.all([once(asked, 'seed'), onto.result({ op: 'writePart', transfer, at: 0, bytes })])
    await onto.result({ op: 'endTransfer', transfer })
    expect(requests.map(({ kind }) => kind)).toEqual(['seed', 'cancelSeed'])
  })

  test.each([
    ['replaces it while it is empty', [], 'done'],
    ['fails if it has a table', [CREATE], 'CONFLICT'],
  ])('checks a database that a request has created in the last moment, and %s', async (_, statements, end) => {
    onto.records.clear()
    intercept = async (request) => {
      if (request.kind !== 'seed' || request.replacesUpTo !== 0) return
      onto.records.set('app_users', recordOf('app_users'))
      await rqlited.replica.client.execute(statements)
      throw new DbClusterError('CONFLICT', 'app_users exists already')
    }
    expect(
      await runImport().then(
        () => 'done',
        ({ code }) => code,
      ),
    ).toBe(end)
    const generations = requests.map((request) => request.kind === 'seed' && request.replacesUpTo)
    expect(generations).toEqual(end === 'done' ? [0, 1] : [0])
  })
})

describe('files of a transfer are deleted', () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-left-'))
  afterAll(() => rmSync(directory, { recursive: true, force: true }))

  /** Begins an upload that never ends; resolves when the transfer does. */
  const beginUpload = (transfers: Transfers): Promise<void> =>
    new Promise((resolve) => {
      const work: Parameters<Transfers['begin']>[1] = async ({ receive }) => {
        await receive(MAX_BYTES).finally(resolve)
        return { phase: 'done', bytes: 0 }
      }
      transfers.begin({ app: 'app', database }, work).catch(() => undefined)
    })

  test('when its client has not been heard of for a while', async () => {
    const transfers = new Transfers({ directory, peerId: 'peer', quietMs: () => 0, idleMs: 50 })
    const ended = beginUpload(transfers)
    expect(readdirSync(directory)).toHaveLength(1)
    await ended
    await transfers.close()
    expect(filesOf(directory)).toEqual([])
  })

  test('when the node stops', async () => {
    const transfers = new Transfers({ directory, peerId: 'peer', quietMs: () => 0 })
    const ended = beginUpload(transfers)
    expect(readdirSync(directory)).toHaveLength(1)
    await transfers.close()
    await ended
    expect(filesOf(directory)).toEqual([])
  })
})
