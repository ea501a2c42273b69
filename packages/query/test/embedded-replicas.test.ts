import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import type { DatabaseRecord, OperationResults } from '@dbcluster/protocol'
import { SYNC_FRAME_BYTES as FRAME, SYNC_PAGE_BYTES as PAGE, type SyncMark } from '@dbcluster/protocol'
import { rowsOfFile } from '@dbcluster/reader/test-pages'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { explain } from '../src/sync/errors.js'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, HERE, recordOf, type World } from './support/world.js'

const NAME = 'app_users'
const NAMES = [NAME, 'app_second', 'other_users']
const [MIB, HOUR_MS] = [1024 * 1024, 3_600_000]
const ALL = 'SELECT id, length(v), hex(substr(v, -8)) FROM t ORDER BY id'
const scratch = mkdtempSync(join(tmpdir(), 'dbcluster-sync-'))

let rqlited: TestReplica
let world: World
let directory: string
let nowMs: number
let counts: Record<string, number>
/** A claim that a majority has, and this node does not know yet. */
let unheard: DatabaseRecord['sync']

beforeAll(async () => {
  rqlited = await startReplica()
})
afterAll(async () => {
  await rqlited?.stop()
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
})
beforeEach(async () => {
  marks = new Map()
  startNode()
  await write('DROP TABLE IF EXISTS t', 'CREATE TABLE t (id INTEGER PRIMARY KEY, v)', 'VACUUM', fill(200, 300))
})
afterEach(() => world.service.close())

/** Of the store, only the marks of generations take part in these tests. Undefined: it fails. */
let marks: Map<string, SyncMark> | undefined
const syncMarks = {
  list: async (name: string) =>
    marks === undefined ? Promise.reject(new Error('down')) : [marks.get(name) ?? []].flat(),
  write: async (name: string, mark: SyncMark) => void marks?.set(name, mark),
}
const backups = { syncMarks } as never

const startNode = (maxBytes = 1024 * MIB, own = mkdtempSync(join(scratch, 'node-'))): void => {
  ;[directory, nowMs, counts, unheard] = [own, 0, {}, undefined]
  const count = (kind: string, added: number) => void Object.assign(counts, { [kind]: (counts[kind] ?? 0) + added })
  world = createWorld({
    records: NAMES.map((name) => recordOf(name)),
    replicas: Object.fromEntries(NAMES.map((name) => [name, rqlited.replica])),
    nowMs: () => nowMs,
    optional: { sync: { maxBytes, retentionMs: HOUR_MS, count }, transfersDirectory: directory, backups },
  })
  const { ask: others } = world.components.coordinator
  const ask = async (request: CallerRequest) => {
    if (request.kind !== 'confirmSync') return others(request)
    const { name, claim } = request
    const known = world.records.get(name)?.sync
    const generation = Math.max(known?.generation ?? 98, ...(claim?.marks ?? []).map((mark) => mark.generation)) + 2
    const claimed = claim && { lineage: 0, life: 1, first: 100, generation, source: { peerId: HERE, log: claim.log } }
    const record = changeRecord({ sync: (unheard ?? claimed ?? known) as never }, name)
    unheard = undefined
    return { record }
  }
  Object.assign(world.components.coordinator, { ask })
}

/** Starts a new process with the record and the files of the last one. */
const restartNode = async (): Promise<void> => {
  const sync = world.records.get(NAME)?.sync
  startNode(undefined, directory)
  changeRecord({ sync } as never)
  await world.service.pageLogs.load()
}

const changeRecord = (change: Partial<DatabaseRecord>, name = NAME): DatabaseRecord => {
  const record = { ...(world.records.get(name) as DatabaseRecord), ...change }
  world.records.set(name, record)
  world.service.leases.onRecordChanged(record)
  return record
}
const write = async (...texts: string[]): Promise<void> => {
  for (const sql of texts) await world.result({ op: 'execute', database: 'users', statement: { sql } })
}
const fill = (rows: number, bytes: number, text = 'x'): string =>
  `WITH s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${rows}) INSERT INTO t (v) SELECT replace(hex(zeroblob(${Math.ceil(bytes / text.length)})), '00', '${text}') || i FROM s`
const checkpoint = async (): Promise<void> => void rowsOfFile(rqlited.replica.file, 'PRAGMA wal_checkpoint(TRUNCATE)')
const notedCheckpoint = (): Promise<void> => world.service.pageLogs.duringCheckpoint(rqlited.replica.file, checkpoint)
const logFiles = (): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).flatMap((one) =>
    one.isFile() ? join(one.parentPath, one.name) : [],
  )
const logHas = (text: string): boolean => logFiles().some((file) => readFileSync(file).includes(text))

/** A whole response, as a gateway joins it from parts. */
const request = async (step: 'info' | 'export' | 'frames', generation = 0, from = 0, database = 'users') => {
  const operation = { op: 'sync', database, step, generation, from } as const
  const first = await world.result<OperationResults['sync']>(operation)
  const parts = [first.bytes]
  for (let at = from + 256; at < first.end; at += 256)
    parts.push((await world.result<typeof first>({ ...operation, from: at, source: first.source })).bytes)
  return { ...first, bytes: Buffer.concat(parts) }
}

/** Follows the protocol as libSQL does, on pages in memory. */
class Client {
  generation = 0
  frames = 0
  pages: Buffer[] = []

  static async open(): Promise<Client> {
    const client = new Client()
    client.generation = (await request('info')).generation
    const { bytes, end } = await request('export', client.generation)
    client.pages = Array.from({ length: end }, (_, at) => bytes.subarray(at * PAGE, (at + 1) * PAGE))
    expect(String(client.rows(ALL))).toBe(String(rowsOfFile(rqlited.replica.file, ALL)))
    await client.sync()
    return client
  }

  /** Syncs, and compares the file with the database. @returns the number of frames */
  async sync(): Promise<number> {
    for (let received = 0; ; this.generation += 1, this.frames = 0) {
      const { bytes, generation } = await request('frames', this.generation, this.frames)
      for (let at = 0; at < bytes.length; at += FRAME, this.frames += 1, received += 1) {
        this.pages[bytes.readUInt32BE(at) - 1] = bytes.subarray(at + 24, at + FRAME)
        this.pages.length = bytes.readUInt32BE(at + 4) || this.pages.length
      }
      expect(this.frames % 2).toBe(0)
      if (generation > this.generation) continue
      expect(this.rows('PRAGMA integrity_check')).toEqual([['ok']])
      expect(String(this.rows(ALL))).toBe(String(rowsOfFile(rqlited.replica.file, ALL)))
      return received
    }
  }

  rows(sql: string): unknown[][] {
    writeFileSync(join(scratch, 'client'), Buffer.concat(this.pages))
    return rowsOfFile(join(scratch, 'client'), sql)
  }
}

test('the backups get the data version of an awake database', async () => {
  await write(fill(1, 10))
  const version = await world.service.dataVersionHere(NAME)
  expect(String(version)).toBe(String(rowsOfFile(rqlited.replica.file, 'PRAGMA application_id')))
})

describe('a sync', () => {
  test('sends a few pages for one row, and compares the file only after a checkpoint that it has missed', async () => {
    const client = await Client.open()
    expect(await client.sync()).toBe(0)
    for (const [at, between] of [async () => undefined, notedCheckpoint, checkpoint].entries()) {
      await write(`UPDATE t SET v = substr(v, 2) || ${at} WHERE id = 7`)
      await between()
      await write(`UPDATE t SET v = substr(v, 2) || ${at} WHERE id = 150`)
      expect(await client.sync()).toBeLessThanOrEqual(6)
      expect(counts.comparison).toBe(between === checkpoint ? 2 : 1)
    }
  })

  test('follows random writes and checkpoints', async () => {
    const clients = [await Client.open(), await Client.open()]
    const steps = [
      (n: number) => write(fill(n, 40 * n)),
      (n: number) => write(`DELETE FROM t WHERE id % ${(n % 4) + 1} = 0`),
      (n: number) => write(`UPDATE t SET v = ${n} WHERE id % 9 = ${n % 9}`),
      (n: number) =>
        write(
          `CREATE TABLE IF NOT EXISTS u${n % 5} (${Array.from({ length: n }, (_, at) => `c${at} DEFAULT CURRENT_TIME`)})`,
        ),
      (n: number) => write(`DROP TABLE IF EXISTS u${n % 5}`),
      () => write('VACUUM'),
      checkpoint,
      notedCheckpoint,
      () => Client.open(),
      ...[0, 0, 0, 1].map((at) => () => clients[at]?.sync()),
    ]
    const count = 80 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
    for (const [step, n] of fc.sample(
      fc.noBias(fc.tuple(fc.constantFrom<(n: number) => unknown>(...steps), fc.integer({ min: 1, max: 150 }))),
      count,
    ))
      await step(n)
    await write(...[0, 1, 2, 3, 4].map((n) => `DROP TABLE IF EXISTS u${n}`))
    for (const client of clients) await client.sync()
    expect(Buffer.concat(clients[0]?.pages ?? []).equals(Buffer.concat((await Client.open()).pages))).toBe(true)
  }, 600_000)

  test('gets the same frames when it asks again, and ends at an odd position although others write', async () => {
    const { generation, frames } = await Client.open()
    await write('UPDATE t SET v = 1 WHERE id = 1')
    const { bytes, end } = await request('frames', generation, frames)
    await write('UPDATE t SET v = 2 WHERE id = 1')
    expect((await request('frames', generation, end + 1)).bytes).toHaveLength(0)
    expect((await request('frames', generation, frames)).bytes.subarray(0, bytes.length).equals(bytes)).toBe(true)
  })

  test('has the definitions and the application_id of the owner, and no deleted row', async () => {
    const view = "CREATE VIEW today AS SELECT date('now')"
    await write(fill(50, 90, 'SECRET'), fill(5, 20_000, 'SECRET'), fill(1, 10), view, 'PRAGMA application_id = 7')
    const client = await Client.open()
    await write("DELETE FROM t WHERE v LIKE 'SECRET%'")
    await client.sync()
    expect(Buffer.concat(client.pages).includes('SECRET')).toBe(false)
    expect(client.rows("SELECT sql FROM sqlite_schema WHERE name <> 't' AND name NOT LIKE 'sqlite_%'")).toEqual([
      [view],
    ])
    expect(client.rows('PRAGMA application_id')).toEqual([[7]])
  })

  test('has neither the hidden tables nor their rows, and sends few pages while they grow', async () => {
    const hidden = (sql: string) => rqlited.replica.client.execute([{ sql }])
    const rows = (count: number) => fill(count, 3_000, 'HIDDEN').replace('INTO t', 'INTO _dbcluster_test')
    await hidden('CREATE TABLE _dbcluster_test (v UNIQUE ON CONFLICT IGNORE)')
    await hidden(rows(100))
    const client = await Client.open()
    for (const sql of [rows(101), 'DELETE FROM _dbcluster_test WHERE rowid = 7', rows(102)]) {
      await hidden(sql)
      await write('UPDATE t SET v = v WHERE id = 1')
      expect(await client.sync()).toBeLessThanOrEqual(12)
    }
    expect(client.rows("SELECT name FROM sqlite_schema WHERE tbl_name LIKE '%dbc%'")).toEqual([])
    expect(Buffer.concat(client.pages).includes('HIDDEN') || logHas('HIDDEN')).toBe(false)
    await hidden('DROP TABLE _dbcluster_test')
    await write(fill(300, 3_000))
    await client.sync()
    expect(Buffer.concat(client.pages).equals(Buffer.concat((await Client.open()).pages))).toBe(true)
  })

  test.each([
    ['an earlier life', 98, 0],
    ['another database', 5_000, 3],
    ['more frames than there are', 100, 400],
  ])('is refused for a file of %s', async (_, generation, from) => {
    await expect(request('frames', generation, from)).rejects.toMatchObject({ code: 'CONFLICT' })
  })

  test('gets no changes from a source that was replaced without its knowledge', async () => {
    const client = await Client.open()
    await write(fill(1_100, 4_000))
    await Client.open()
    expect((await request('info')).generation).toBe(102)
    // The new source has told the client that the generations 100 and 101 have ended.
    unheard = { lineage: 0, life: 1, first: 100, generation: 104, source: { peerId: 'nodeB', log: 'b'.repeat(16) } }
    await Object.assign(client, { generation: 102, frames: 0 }).sync()
    expect(client.generation).toBe(106)
  })
})

describe('a log of pages', () => {
  test('is trimmed, and only a client that is far behind gets the whole file', async () => {
    const [behind, steady] = [await Client.open(), await Client.open()]
    for (const text of 'abcd') {
      await write('DELETE FROM t', fill(1_100, 4_000, text))
      await steady.sync()
    }
    nowMs += 120_000
    await steady.sync()
    expect([counts.bridge, logHas('aaaaaaaa')]).toEqual([0, false])
    expect(world.service.pageLogs.totals.bytes).toBeLessThan(10 * MIB)
    await behind.sync()
    expect(counts.bridge).toBeGreaterThan(1_100)
  })

  test('forgets a deleted row after the retention, although a client keeps syncing', async () => {
    await write(fill(1, 60, 'SECRET'))
    const client = await Client.open()
    await write("DELETE FROM t WHERE v LIKE 'SECRET%'")
    expect(logHas('SECRET')).toBe(true)
    for (; nowMs < 3 * HOUR_MS; nowMs += 0.6 * HOUR_MS) await client.sync()
    expect([counts.bridge, logHas('SECRET')]).toEqual([0, false])
  })

  test('is deleted by VACUUM, and its clients get the whole file', async () => {
    await write(fill(1, 60, 'SECRET'))
    const client = await Client.open()
    const { generation } = client
    await write("DELETE FROM t WHERE v LIKE 'SECRET%'")
    await client.sync()
    await write('VACUUM')
    await world.service.pageLogs.settle(NAME)
    expect(logFiles()).toEqual([])
    await expect(request('export', generation)).rejects.toMatchObject({ code: 'CONFLICT' })
    expect(await client.sync()).toBeGreaterThanOrEqual(client.pages.length)
    expect(logHas('SECRET')).toBe(false)
  })

  test.each<[string, () => unknown]>([
    ['its database is deleted', () => changeRecord({ deleted: true })],
    ['the replica has moved', () => changeRecord(recordOf(NAME, ['nodeB']))],
    ['nobody syncs', () => (nowMs += 2 * HOUR_MS)],
  ])('is deleted when %s', async (_, change) => {
    await Client.open()
    change()
    await world.service.pageLogs.settle(NAME)
    expect(logFiles()).toEqual([])
  })

  test.each(['100', 'hashes'])('serves no wrong page after its file %s was cut', async (name) => {
    const [client, other] = [await Client.open(), await Client.open()]
    await write(fill(20, 300))
    await other.sync()
    truncateSync(logFiles().find((file) => file.endsWith(`/${name}`)) ?? '')
    await write(fill(20, 300))
    expect(await client.sync()).toBeGreaterThanOrEqual(client.pages.length)
  })

  test('outlives clean stops, also for a client that is behind', async () => {
    const [behind, steady] = [await Client.open(), await Client.open()]
    for (const id of [1, 100, 200]) {
      await write(`UPDATE t SET v = upper(v) WHERE id = ${id}`)
      expect(await steady.sync()).toBeLessThanOrEqual(6)
      await world.service.close()
      await restartNode()
    }
    expect(await behind.sync()).toBeLessThanOrEqual(12)
    expect(counts.bridge).toBe(0)
  })

  const rival = { lineage: 0, life: 1, first: 100, generation: 102, source: { peerId: HERE, log: 'b'.repeat(16) } }
  test.each<[string, (client: Client) => Promise<unknown>]>([
    ['a crash', async () => undefined],
    [
      'a clean stop, a sync and a crash',
      (client) =>
        world.service
          .close()
          .then(restartNode)
          .then(() => client.sync()),
    ],
    ['a cut file', () => world.service.close().then(() => truncateSync(logFiles().sort()[1] ?? '', PAGE))],
    ['a later claim', () => world.service.close().then(() => changeRecord({ sync: rival }))],
  ])('is deleted at the start after %s', async (_, before) => {
    const client = await Client.open()
    await before(client)
    await restartNode()
    expect(logFiles()).toEqual([])
    expect(await client.sync()).toBeGreaterThanOrEqual(client.pages.length)
  })

  test('gives no generation twice after the disks were set back, so no client mixes both times', async () => {
    const client = await Client.open()
    await world.service.close()
    const [sync, copy] = [world.records.get(NAME)?.sync, `${directory}-copy`]
    cpSync(directory, copy, { recursive: true })
    await restartNode()
    await write('UPDATE t SET v = upper(v) WHERE id = 1')
    await client.sync()
    await write('UPDATE t SET v = lower(v) WHERE id = 1')
    await world.service.close()

    directory = copy
    changeRecord({ sync } as never)
    await restartNode()
    await write('UPDATE t SET v = upper(v) WHERE id = 200')
    await Client.open()
    expect(await client.sync()).toBeGreaterThanOrEqual(client.pages.length)
  })

  test('goes on while the backup store fails, but does not begin', async () => {
    const client = await Client.open()
    marks = undefined
    await write(fill(1, 10))
    await Client.open()
    await restartNode()
    await expect(client.sync()).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
    marks = new Map()
    await client.sync()
  })

  test('is not continued after a restart if only the majority knows a later claim', async () => {
    const client = await Client.open()
    await world.service.close()
    await restartNode()
    unheard = rival
    expect(await client.sync()).toBeGreaterThanOrEqual(client.pages.length)
    expect(client.generation).toBe(104)
  })

  test('begins again when its changes exceed the share, without an error for the client', async () => {
    startNode(3 * MIB)
    const client = await Client.open()
    for (const text of 'ab') {
      await write('DELETE FROM t', fill(200, 4_000, text))
      await client.sync()
    }
    expect(counts.bridge).toBeGreaterThan(200)
  })

  test('outlasts a lack of descriptors', () => {
    const error = Object.assign(new Error('EMFILE: open /data/base'), { code: 'EMFILE' })
    expect(explain(error)).toMatchObject({
      endsLog: false,
      error: { retryable: true, message: expect.not.stringContaining('/data') },
    })
  })

  test('needs room in the share of its app, which an idle log gives up', async () => {
    startNode(3 * MIB)
    await Client.open()
    await expect(request('info', 0, 0, 'second')).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' })
    const info = { op: 'sync', database: 'users', step: 'info', generation: 0, from: 0 } as const
    await world.result(info, { hops: 1, principal: { app: 'other' } })
    nowMs += HOUR_MS / 2
    await request('info', 0, 0, 'second')
    await world.service.pageLogs.settle(NAME)
    expect(NAMES.map((name) => 'page_log' in world.service.pageLogs.statusOf(name))).toEqual([false, true, true])
  })
})
