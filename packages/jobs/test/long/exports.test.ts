import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { LIMITS, nodeOfTransfer, type Operation, type TransferStatus, transferId } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, HERE, raftIdOf, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { copyFile } from '@dbcluster/replica'
import type { HostedReplica } from '@dbcluster/rqlite'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World

beforeAll(async () => {
  rqlited = await startReplica()
  world = worldOf({})
  await execute('CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT, since TEXT DEFAULT CURRENT_TIMESTAMP)')
  await execute('CREATE TABLE files (content BLOB)')
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
  rmSync(world.components.transfersDirectory, { recursive: true, force: true })
})

const database = 'users'

const worldOf = (init: WorldInit): World =>
  createWorld({ records: [recordOf('app_users')], replicas: { app_users: rqlited.replica }, ...init })

const execute = (sql: string): Promise<unknown> => world.result({ op: 'execute', database, statement: { sql } })

/** Begins an export, and waits until its file is ready. */
const begin = async (): Promise<TransferStatus> => {
  let status = await world.result<TransferStatus>({ op: 'export', database, format: 'sqlite' })
  while (status.bytes === null) status = await world.result({ op: 'transfer', transfer: status.transfer })
  return status
}

const readPart = async (transfer: string, at: number): Promise<Uint8Array> =>
  (await world.result<{ readonly bytes: Uint8Array }>({ op: 'readPart', transfer, at })).bytes

describe('an export', () => {
  test('has everything that was acknowledged before it, with the schema as its owner wrote it', async () => {
    await execute("INSERT INTO users (name) VALUES ('Alice')")
    await execute(`INSERT INTO files VALUES (zeroblob(${2 * LIMITS.partBytes}))`)
    const { transfer, bytes } = await begin()
    const parts: Uint8Array[] = []
    for (let at = 0; at < Number(bytes); at += LIMITS.partBytes) parts.push(await readPart(transfer, at))
    const file = Buffer.concat(parts)
    expect(file.length).toBe(bytes)
    expect(file.toString('latin1')).toMatch(/^SQLite format 3\0/)
    expect(file.includes('since TEXT DEFAULT CURRENT_TIMESTAMP')).toBe(true)
    expect(file.includes('Alice')).toBe(true)
    await world.result({ op: 'endTransfer', transfer })
  })

  test('leaves no file behind when it is ended', async () => {
    const { transfer } = await begin()
    const [random = ''] = transfer.split('-').slice(-1)
    const kept = (): boolean => readdirSync(world.components.transfersDirectory).includes(`app-${random}`)
    expect(kept()).toBe(true)
    await world.result({ op: 'endTransfer', transfer })
    expect(kept()).toBe(false)
    await expect(readPart(transfer, 0)).rejects.toMatchObject({ code: 'TRANSFER_NOT_FOUND' })
  })

  test('belongs to the app and the database of the credential that began it', async () => {
    const { transfer } = await begin()
    const ask = (principal: WorldInit['principal']): unknown =>
      world.ask({ op: 'readPart', transfer, at: 0 }, { hops: 1, principal })
    expect(await ask({ databases: ['users'] })).toMatchObject({ ok: true })
    expect(await ask({ databases: ['orders'] })).toMatchObject({ error: { code: 'TRANSFER_NOT_FOUND' } })
    expect(await ask({ app: 'other' })).toMatchObject({ error: { code: 'TRANSFER_NOT_FOUND' } })
    await world.result({ op: 'endTransfer', transfer })
  })

  test('is refused while the app has too many, and before anything else where it makes no sense', async () => {
    const begun = await Promise.all([begin(), begin(), begin(), begin()])
    const ask = (more: object): unknown => world.ask({ op: 'export', database, format: 'sqlite', ...more })
    expect(await ask({})).toMatchObject({ error: { code: 'CONCURRENCY_LIMITED' } })
    for (const { transfer } of begun) await world.result({ op: 'endTransfer', transfer })
    expect(await ask({ format: 'csv' })).toMatchObject({ error: { code: 'INVALID_REQUEST' } })
    expect(await ask({ table: 'users' })).toMatchObject({ error: { code: 'INVALID_REQUEST' } })
    expect(await ask({ database: 'nothing' })).toMatchObject({ error: { code: 'DATABASE_NOT_FOUND' } })
  })
})

test('a transfer of another node is served there', async () => {
  const asked: unknown[] = []
  const { result } = worldOf({
    answer: (peerId, message) => {
      asked.push(peerId, message)
      return { ok: true, result: { ended: true }, meta: { servedBy: peerId, durationMs: 0 } }
    },
  })
  const operation = { op: 'endTransfer', transfer: transferId('12D3other', 'a'.repeat(32)) } as const
  expect(await result(operation)).toEqual({ ended: true })
  expect(asked).toMatchObject(['12D3other', { hops: 1, request: { operation } }])
})

test('an export is made again if rqlited starts anew while it is copied: it may lack the last writes then', async () => {
  let run = '1'
  let copies = 0
  const { replica } = rqlited
  const { components, result } = worldOf({
    replicas: {
      app_users: {
        ...replica,
        get incarnation() {
          return run
        },
      },
    },
  })
  const { readFile } = components.replicas
  Object.assign(components.replicas, {
    readFile: async (...given: Parameters<typeof readFile>) => {
      copies += 1
      run = '2'
      // The node tries again only before its first answer, so the first copy must be quick on a busy machine too.
      return copies === 1 ? undefined : readFile(...given)
    },
  })
  const { transfer } = await result<TransferStatus>({ op: 'export', database, format: 'sqlite' })
  // Each answer comes when the file is ready, or after a second.
  let status: TransferStatus
  do status = await result<TransferStatus>({ op: 'transfer', transfer })
  while (status.phase !== 'ready')
  expect(copies).toBe(2)
  await result({ op: 'endTransfer', transfer })
})

const follower = (fsmIndex: number): HostedReplica['client'] =>
  new Proxy(rqlited.replica.client, {
    get: (client, name) =>
      name === 'status'
        ? async () => ({ ...(await client.status()), isLeader: false, leaderId: raftIdOf('leading'), fsmIndex })
        : Reflect.get(client, name, client),
  })

describe('an export that was asked of the node of a follower', () => {
  /** @returns the operations that the leader's node was asked for */
  const exported = async (fsmIndex: number, clusterId = 'c'.repeat(32)): Promise<readonly string[]> => {
    const asked: string[] = []
    const { result } = worldOf({
      records: [recordOf('app_users', [HERE, 'leading'])],
      replicas: { app_users: { ...rqlited.replica, client: follower(fsmIndex) } },
      answer: (servedBy, message) => {
        const { op } = (message as { readonly request: { readonly operation: Operation } }).request.operation
        asked.push(op)
        const begun = { transfer: transferId(servedBy, 'a'.repeat(32)), phase: 'copying', bytes: null }
        return {
          ok: true,
          result: op === 'locate' ? { replicas: [], applied: { clusterId, recovery: 0, index: 10 } } : begun,
          meta: { servedBy },
        }
      },
    })
    const { transfer } = await result<TransferStatus>({ op: 'export', database, format: 'sqlite' })
    if (nodeOfTransfer(transfer) === HERE) await result({ op: 'endTransfer', transfer })
    return asked
  }

  test('is made there when it has applied what the leader has', async () => {
    expect(await exported(10)).toEqual(['locate'])
  })

  test('is made by the node of the leader when it has not', async () => {
    expect(await exported(9)).toEqual(['locate', 'export'])
  })

  test('is made by the node of the leader when that knows of another database of this name', async () => {
    expect(await exported(10, 'd'.repeat(32))).toEqual(['locate', 'export'])
  })
})

test.each(['backup', 'purgeHistory'] as const)(
  "a follower passes a %s to the leader's node, also if that is only being elected",
  async (op) => {
    const never = () => new Promise(() => undefined)
    const begun = { transfer: transferId('leading', 'a'.repeat(32)), phase: 'copying', bytes: null }
    const refusals = [{ ok: false, error: { code: 'NOT_REPLICA', message: 'it does not lead yet' } }]
    const { result } = worldOf({
      records: [recordOf('app_users', [HERE, 'leading'])],
      replicas: { app_users: { ...rqlited.replica, client: follower(10) } },
      optional: { backups: { backUpNow: never, purgeHistory: never } as never },
      answer: (servedBy) => refusals.pop() ?? { ok: true, result: begun, meta: { servedBy } },
    })
    expect(await result({ op, database })).toEqual(begun)
  },
)

test('a backup by a leader that still replays its log waits for the acknowledged rows', async () => {
  await execute('CREATE TABLE replayed (a)')
  const { replica } = rqlited
  // The row is in the log, and reaches the file only before a read through Raft is answered.
  const readThroughRaft = async (): Promise<void> => {
    await replica.client.execute([
      { sql: "INSERT INTO replayed VALUES ('acknowledged')" },
      { sql: 'PRAGMA application_id=7' },
    ])
  }
  const client = new Proxy(replica.client, {
    get: (real, name) => (name === 'readThroughRaft' ? readThroughRaft : Reflect.get(real, name, real)),
  })
  const { service, components } = worldOf({ replicas: { app_users: { ...replica, client } } })
  mkdirSync(components.transfersDirectory, { recursive: true })
  const to = join(components.transfersDirectory, 'backup.sqlite')
  const state = await service.copyWhole('app_users', { to, signal: new AbortController().signal })
  expect(readFileSync(to).includes('acknowledged')).toBe(true)
  expect(state).toEqual({ position: { recovery: 0, index: (await replica.client.status()).fsmIndex } })
})

test('a write that waits for a copy may be retried if the replica stops meanwhile', async () => {
  const { components } = worldOf({})
  mkdirSync(components.transfersDirectory, { recursive: true })
  const source = { path: rqlited.replica.file, ending: AbortSignal.abort() }
  const target = { to: join(components.transfersDirectory, 'copy.sqlite'), signal: new AbortController().signal }
  await expect(copyFile(components.copies, source, target)).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
})

test('a backup is left to another node if the replica began to stop before its copy could start', async () => {
  const { service, components } = worldOf({})
  const readFile: typeof components.replicas.readFile = (_, read) => read(rqlited.replica.file, AbortSignal.abort())
  Object.assign(components.replicas, { readFile })
  mkdirSync(components.transfersDirectory, { recursive: true })
  const to = join(components.transfersDirectory, 'stopped.sqlite')
  expect(await service.copyWhole('app_users', { to, signal: new AbortController().signal })).toBeUndefined()
})
