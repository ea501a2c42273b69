import { randomBytes } from 'node:crypto'
import { readdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { UnheldCuts } from '../src/host/logs/unheld-cuts.js'
import { createNodeProcessHost, decodeCommand, RemovedReplicas } from '../src/index.js'
import { raftLogFile } from '../src/internals/raft-log.js'
import { eventually } from './support/eventually.js'
import { type Image, imageOf, pagesOf, readLog, replayed, sqlOf } from './support/history.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { openFile } from './support/imitation.js'
import { clientOf, directoryOf, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

/* The tests follow one replica through its life, so each depends on those before it. */

const MIB = 1024 * 1024
const binary = await binaryUnderTest()
let bench: HostBench
let one: TestHost
let first: Image

beforeAll(async () => {
  bench = await createHostBench(binary, {}, { logBytes: 1 }, 'local', true)
  ;[one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
})
afterAll(() => bench.dispose())

const replays = (): Promise<readonly string[]> => readdir(join(one.dataDir, 'replays')).catch(() => [])

test('a new database has an image at the first attempt, and a log from index 1 without a write', async () => {
  const file = join(one.dataDir, 'first.sqlite')
  const image = await one.host.logs.takeImage(NAME, { to: file })
  expect(image).toEqual({ index: expect.any(Number), clusterId: one.decree.clusterId, recovery: 0 })
  first = { ...image, file } as Image
  expect(await readLog(one)).toMatchObject({
    firstIndex: 1,
    isComplete: true,
    isLeader: true,
    isAsleep: false,
    entries: [],
  })
  expect(await one.host.logs.read('app_other', { afterIndex: 0, maxBytes: 1 })).toBeUndefined()
})

test('the log has each write with its time and arguments, and no read', async () => {
  const beganMs = Date.now()
  await table(one)
  await clientOf(one).readThroughRaft()
  const sql = `INSERT INTO t(v) VALUES (?), (?), (?), (?), (unhex(?)) -- ${'compressible '.repeat(1_000)}`
  await clientOf(one).execute([{ sql, params: [-(2n ** 62n), 1.5, 'ä', null, Buffer.from([255])] }], {
    transaction: true,
  })
  await clientOf(one).readThroughRaft()
  const { entries, throughIndex } = await readLog(one, first.index)
  expect(entries.map(({ index }) => throughIndex - index)).toEqual([3, 1])
  for (const { appendedAtMs } of entries) expect(appendedAtMs >= beganMs && appendedAtMs <= Date.now()).toBe(true)
  const command = entries[1]?.command ?? new Uint8Array()
  expect(command.length).toBeLessThan(1_000)
  expect(decodeCommand(command)).toEqual({
    isTransaction: true,
    statements: [{ sql, args: [-(2n ** 62n), 1.5, 'ä', null, 'ff'] }],
  })
  expect(await readLog(one, Number.MAX_SAFE_INTEGER)).toMatchObject({ firstIndex: 1, throughIndex, entries: [] })
})

test('a limit of bytes divides the log into parts without a gap', async () => {
  await write(one, 30)
  const whole = await readLog(one)
  const parts = [await readLog(one, 0, 1)]
  for (let last = parts[0]; last?.isComplete === false; last = parts.at(-1))
    parts.push(await readLog(one, last.throughIndex, 2_000))
  expect(parts[0]?.entries).toHaveLength(1)
  expect(parts.length).toBeGreaterThan(8)
  expect(parts.flatMap(({ entries }) => entries)).toEqual(whole.entries)
  expect(parts.at(-1)?.throughIndex).toBe(whole.throughIndex)
})

test('an image or an empty file, with the entries after it, gives the pages of a later image', async () => {
  await clientOf(one).execute([{ sql: 'CREATE TABLE c (t REFERENCES t)' }, { sql: 'INSERT INTO c VALUES (-1), (1)' }])
  const later = await imageOf(one)
  const { entries } = await readLog(one, first.index)
  const results = await Promise.all([first.file, undefined, first.file].map((from) => replayed(one, from, entries)))
  for (const result of results) expect(await pagesOf(result)).toBe(await pagesOf(later.file))
  expect(await pagesOf(first.file)).not.toBe(await pagesOf(later.file))
  expect(await replays()).toEqual([])
})

test('an empty file without entries becomes a database', async () => {
  const file = openFile(await replayed(one, undefined, []))
  const { rows } = file.read({ sql: 'SELECT count(*) FROM sqlite_schema', params: [] }, { rowsMax: 1, bytesMax: 99 })
  file.close()
  expect(rows).toBe('[[0]]')
})

test('an aborted replay leaves no process and no file', async () => {
  const [entry] = (await readLog(one)).entries
  const [abort, file] = [new AbortController(), join(one.dataDir, 'aborted.sqlite')]
  let data = ''
  async function* entries(): AsyncGenerator<NonNullable<typeof entry>> {
    for (let index = 1; entry !== undefined; index += 1) {
      if (index === 1_002) {
        data = join(one.dataDir, 'replays', (await replays())[0] ?? '', 'rqlite')
        expect(await createNodeProcessHost().findByLastArgument(data)).toHaveLength(1)
        abort.abort(new Error('enough'))
      }
      yield { ...entry, index }
    }
  }
  await writeFile(file, '')
  const request = { file, foreignKeys: true, entries: entries(), signal: abort.signal }
  await expect(one.host.logs.replay(request)).rejects.toThrow('enough')
  expect(await createNodeProcessHost().findByLastArgument(data)).toEqual([])
  expect(await replays()).toEqual([])
})

test('a replay refuses entries out of order', async () => {
  const { entries } = await readLog(one)
  await expect(replayed(one, undefined, entries.toReversed())).rejects.toMatchObject({ code: 'INVALID_VALUE' })
})

test('held entries outlast a snapshot and sleep, and their space is freed when the hold ends', async () => {
  const { throughIndex: held } = await readLog(one)
  one.host.logs.hold(NAME, held)
  const statement = { sql: 'DELETE FROM t WHERE v = ?', params: [randomBytes(150_000).toString('base64')] }
  for (let count = 0; count < 15; count += 1) await clientOf(one).execute([statement])
  const record = await one.host.sleep(NAME, { run: 1 })
  const read = await readLog(one, held)
  expect(read).toMatchObject({ throughIndex: record?.lastIndex, isAsleep: true, isLeader: false })
  expect(read.entries).toHaveLength(15)
  expect(read.firstIndex).toBeGreaterThan(1)

  one.host.logs.hold(NAME, read.throughIndex)
  await eventually('the log is small', async () => (await stat(raftLogFile(directoryOf(one)))).size < MIB)
  const freed = await readLog(one, held)
  expect([freed.firstIndex, freed.hasUnheldCut]).toEqual([read.throughIndex, undefined])
})

test('a cut beyond the hold is known after a restart, until a hold passes it', async () => {
  const start = () => new UnheldCuts(() => directoryOf(one))
  const cuts = start()
  cuts.onRead(NAME, 5)
  cuts.onHold(NAME, 10)
  expect([cuts.onRead(NAME, 11), cuts.onRead(NAME, 21)]).toEqual([false, true])
  const restarted = start()
  restarted.onHold(NAME, 0)
  expect(restarted.onRead(NAME, 21)).toBe(true)
  restarted.onHold(NAME, 20)
  const last = start()
  expect(last.onRead(NAME, 21)).toBe(false)
  last.onLaunch(NAME, { kind: 'warm' })
  expect(last.onRead(NAME, 21)).toBe(true)
  last.onHold(NAME, 20)
})

test('the log of a removed replica has its last write', async () => {
  const { throughIndex: afterIndex } = await readLog(one)
  one.rank = 0
  await one.bring({ kind: 'restart', voters: [{ id: 'one', address: `127.0.0.1:${one.assignment.raftPort}` }] })
  await clientOf(one).execute([{ sql: 'DELETE FROM t' }])
  await one.host.remove(NAME, { reason: 'deleted', ended: 1 })
  const removed = new RemovedReplicas(one.dataDir)
  const read = await removed.readLog(one.decree.clusterId, { afterIndex, maxBytes: MIB })
  expect(sqlOf(read?.entries ?? [])).toEqual(['DELETE FROM t'])
  expect(await removed.readLog('other', { afterIndex, maxBytes: MIB })).toBeUndefined()
})
