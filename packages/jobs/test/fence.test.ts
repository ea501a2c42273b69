import { EventEmitter, once } from 'node:events'
import { copyFileSync } from 'node:fs'
import { isRestoredFrom } from '@dbcluster/admin'
import type { CallerRequest } from '@dbcluster/coordinator'
import { MetadataTable } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  type ForwardRequest,
  LIMITS,
  type Operation,
  type OperationResults,
  type StopRecord,
  type TransferStatus,
} from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'

const SHOP = recordOf('app_shop')
const STOPPED: StopRecord = { clusterId: 'c'.repeat(32), run: 3, lastIndex: 7, lastTerm: 2, voters: [] }
const INSERT = { op: 'execute', database: 'shop', statement: { sql: 'INSERT INTO t VALUES (1)' } } as const
const PROMOTE = { op: 'promote', database: 'pr', as: 'shop' } as const

let shop: TestReplica
let branch: TestReplica
let world: World
let kinds: string[]
/** What happens while the new replicas load the file, and just before the final vote. An error is that of the seed. */
let steps: { loading?(): Promise<unknown>; voting?(): Promise<unknown> }
let isSwitched: boolean
let seed: string

beforeAll(async () => {
  ;[shop, branch] = await Promise.all([startReplica(), startReplica()])
  for (const { replica } of [shop, branch]) await replica.client.execute([{ sql: 'CREATE TABLE t (a)' }])
  await branch.sleep()
})
afterEach(() => world.service.close())
afterAll(() => Promise.all([shop.stop(), branch.stop()]))

const setSuccessor = (deleted: boolean): void => {
  const decree = { ...SHOP.decree, generation: 2, replaces: 1, seed: 'e'.repeat(32) }
  world.records.set('app_shop.next', { ...recordOf('app_shop.next'), established: false, deleted, decree })
}

/** A node on which `shop` is awake, and its branch `pr` sleeps. */
const begin = async (init: WorldInit = {}): Promise<void> => {
  world = createWorld({ replicas: { app_shop: shop.replica }, records: [SHOP], ...init })
  ;[kinds, steps, isSwitched] = [[], {}, false]
  const { coordinator, replicas, gates } = world.components
  const { ask } = coordinator
  const events = new EventEmitter()
  const intercepted = async (request: CallerRequest): Promise<unknown> => {
    kinds.push(request.kind)
    if (request.kind === 'cancelSeed') events.emit('error', new DbClusterError('CANCELLED', 'it was withdrawn'))
    if (request.kind === 'sealSeed') {
      if (request.sealed === 0) return once(events, 'gathered').then(() => ({ due: { record: SHOP, generation: 2 } }))
      events.emit('sealed')
    }
    if (request.kind !== 'seed') return ask(request)
    seed = request.seed
    try {
      await Promise.resolve().then(steps.loading)
      setSuccessor(false)
      if (events.emit('gathered')) await once(events, 'sealed')
      await steps.voting?.()
      isSwitched = true
      return { record: SHOP, created: true }
    } finally {
      setSuccessor(true)
    }
  }
  const ownReplica = (name: string) => ({ leaderless: false, ...(name === 'app_pr' && { stopped: STOPPED }) })
  Object.assign(coordinator, { ask: intercepted, certainStop: () => STOPPED, ownReplica })
  const file = (name: string): string => (name === 'app_pr' ? branch : shop).replica.file
  Object.assign(replicas, { file })
  gates.close('app_pr')
  await world.result(INSERT)
  const { version } = await world.result<OperationResults['schema']>({
    op: 'schema',
    database: 'shop',
    onlyVersion: true,
  })
  const pr = recordOf('app_pr')
  const branchPoints = [{ database: 'shop', generation: 1, dataVersion: version as number }]
  world.records.set('app_pr', { ...pr, decree: { ...pr.decree, branchPoints } })
}

const follow = async (first: TransferStatus): Promise<TransferStatus> => {
  let status = first
  while (status.phase !== 'done') status = await world.result({ op: 'transfer', transfer: status.transfer })
  return status
}
const run = async (operation: Operation): Promise<TransferStatus> => follow(await world.result(operation))
const beginImport = (): Promise<TransferStatus> => world.result({ op: 'import', database: 'shop', replace: true })
const upload = async (status: TransferStatus, at = 0): Promise<TransferStatus> => {
  await world.result({ op: 'writePart', transfer: status.transfer, at, bytes: Buffer.from('CREATE TABLE t (a);') })
  return follow(status)
}

const WRITES: readonly Operation[] = [
  INSERT,
  { op: 'batch', database: 'shop', statements: [INSERT.statement, INSERT.statement] },
  { op: 'transaction', database: 'shop', statements: [INSERT.statement], foreignKeys: false },
  { op: 'interact', database: 'shop', statements: [INSERT.statement], end: 'commit' },
]

/** The router retries each write until its time is over. */
const expectFenced = async (): Promise<void> => {
  const count = { op: 'query', database: 'shop', statement: { sql: 'SELECT count(*) FROM t' } } as const
  const before = await world.result(count)
  const responses = await Promise.all(WRITES.map((write) => world.ask(write, { timeoutMs: 300 })))
  expect(responses.filter(({ ok }) => ok)).toEqual([])
  expect(await world.result(count)).toEqual(before)
}

describe('a promotion', () => {
  test('is refused if its target has changed since the branch, unless it is forced', async () => {
    await begin()
    await world.result(INSERT)
    await expect(run(PROMOTE)).rejects.toMatchObject({ code: 'CONFLICT', hint: expect.stringContaining('--force') })
    expect(kinds).not.toContain('seed')
    await world.result(INSERT)
    expect(await run({ ...PROMOTE, force: true })).toMatchObject({ original_changed: true })
  })

  test('is refused if nothing shows that the source has the writes of the target', async () => {
    await begin()
    world.records.set('app_pr', recordOf('app_pr'))
    await expect(run(PROMOTE)).rejects.toMatchObject({ code: 'CONFLICT' })
    await run({ ...PROMOTE, force: true })
    expect(isSwitched).toBe(true)
  })

  test('lets its target acknowledge no write from the check to the switch', async () => {
    await begin()
    steps = { loading: expectFenced, voting: expectFenced }
    expect(await run(PROMOTE)).toMatchObject({ original_changed: false })
  })

  test('that fails lets the waiting writes go on', async () => {
    await begin()
    let waiting: Promise<unknown> | undefined
    steps.voting = async () => {
      waiting = world.result(INSERT)
      throw new DbClusterError('INSUFFICIENT_NODES', 'a node is down')
    }
    await expect(run(PROMOTE)).rejects.toMatchObject({ code: 'INSUFFICIENT_NODES' })
    expect(await waiting).toMatchObject({ rowsAffected: 1 })
  })

  test('goes on without a node that is away, after it has ended the leases of that node', async () => {
    const steps: unknown[] = []
    const answer = (peerId: string, message: unknown) => {
      const { operation } = (message as ForwardRequest).request
      if (peerId === 'nodeC') throw new DbClusterError('NODE_UNREACHABLE', 'it is down')
      if (operation.op === 'fence') steps.push([operation.step, ...(operation.away ?? [])].join(' '))
      return { ok: true, result: {}, meta: { servedBy: peerId } }
    }
    await begin({ records: [recordOf('app_shop', ['nodeB', HERE, 'nodeC'])], answer })
    await run(PROMOTE)
    expect(steps.filter((step) => step !== 'hold')).toEqual(['close', 'close nodeC', 'recall', 'release'])
  })

  test('is refused without a majority of the nodes of its target', async () => {
    await begin({ records: [recordOf('app_shop', [HERE, 'nodeB', 'nodeC'])] })
    await expect(run(PROMOTE)).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
    expect(isSwitched).toBe(false)
  })
})

describe('an import with replace', () => {
  test('lets its target acknowledge no write while the file arrives', async () => {
    await begin()
    const status = await beginImport()
    // The first status may come before the job has begun. A part waits for that.
    await world.result({
      op: 'writePart',
      transfer: status.transfer,
      at: 0,
      bytes: Buffer.from('CREATE TABLE first (a);'.padEnd(LIMITS.partBytes)),
    })
    await expectFenced()
    await upload(status, LIMITS.partBytes)
    expect(isSwitched).toBe(true)
  })

  test('is refused if the nodes with most replicas may go on taking writes, until one is forgotten', async () => {
    await begin({ records: [recordOf('app_shop', [HERE, 'nodeB', 'nodeC'])] })
    const setMembers = (...peerIds: string[]) =>
      Object.assign(world.components.coordinator, { roster: { members: peerIds.map((peerId) => ({ peerId })) } })
    const refusal = { code: 'DATABASE_UNAVAILABLE', hint: expect.stringContaining('node forget') }
    setMembers(HERE, 'nodeB', 'nodeC')
    await expect(beginImport().then(upload)).rejects.toMatchObject(refusal)
    expect(kinds).not.toContain('seed')
    setMembers(HERE, 'nodeB')
    steps.loading = async () => setMembers(HERE, 'nodeB', 'nodeC')
    await expect(beginImport().then(upload)).rejects.toMatchObject(refusal)
    expect(isSwitched).toBe(false)
    setMembers(HERE, 'nodeB')
    steps = {}
    await upload(await beginImport())
    expect(isSwitched).toBe(true)
  })

  test('fails if a write has passed, as it may at a node that has restarted', async () => {
    await begin()
    steps.loading = async () => {
      await shop.replica.client.execute([INSERT.statement, { sql: 'PRAGMA application_id = 123456789' }])
      await world.result({ op: 'query', database: 'shop', statement: { sql: 'SELECT 1' }, consistency: 'strong' })
    }
    await expect(upload(await beginImport())).rejects.toMatchObject({ code: 'CONFLICT' })
    expect(isSwitched).toBe(false)
    await world.result(INSERT)
  })
})

test('a node that knows of a proposed successor takes no write, and has it decided in case its job has died', async () => {
  await begin()
  setSuccessor(false)
  await expectFenced()
  expect(kinds).toContain('closeAbandoned')
  setSuccessor(true)
  await world.result(INSERT)
})

describe('a purge', () => {
  const PURGE = { op: 'purgeHistory', database: 'shop' } as const
  const fail = () => Promise.reject(new DbClusterError('DISK_FULL', 'the disk is full'))

  /** Its backup, which follows the switch, fails. */
  const beginWith = async (record: DatabaseRecord): Promise<void> => {
    const takeImage = async (_: string, { to }: { readonly to: string }) => {
      await shop.replica.client.snapshot()
      copyFileSync(shop.replica.file, to)
      return { index: 9 }
    }
    const catalog = () => ({ setBackMarks: { storedPosition: () => undefined } })
    const backups = { backUpNow: fail, catalog, withFirstImage: () => undefined }
    await begin({ records: [record], optional: { logs: { takeImage }, backups } as never })
    const { coordinator } = world.components
    const { ask } = coordinator
    Object.assign(coordinator, {
      ask: async (request: CallerRequest) => (request.kind === 'confirmSync' ? { record } : ask(request)),
    })
  }

  test('that fails after the switch has an unknown outcome, and its database still counts as restored', async () => {
    const network = 'f'.repeat(32)
    await beginWith({ ...SHOP, decree: { ...SHOP.decree, seed: network } })
    await expect(run(PURGE)).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN', details: { cause: 'DISK_FULL' } })
    expect(isRestoredFrom({ ...SHOP, decree: { ...SHOP.decree, seed } }, network)).toBe(true)
  })

  test('does not bring back an expiry that was removed meanwhile', async () => {
    const table = new MetadataTable({ actor: 'test' })
    table.merge([SHOP])
    await beginWith(table.putSettings(SHOP.name, { expires_at: Date.now() + 3_600_000 }) ?? SHOP)
    steps.loading = async () => world.records.set(SHOP.name, SHOP)
    const error = await run(PURGE).catch((thrown: unknown) => thrown)
    expect({ error, isSwitched }).toMatchObject({ error: { code: 'CONFLICT' }, isSwitched: false })
  })
})
