import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { request } from 'node:https'
import { join } from 'node:path'
import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals'
import type { RqliteBinary } from '../../src/index.js'
import { eventually } from '../support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from '../support/host-bench.js'
import { binaryUnderTest } from '../support/rqlited.js'

const SEED = '5eed'.repeat(8)

let binary: RqliteBinary
let bench: HostBench

beforeAll(async () => {
  binary = await binaryUnderTest()
})
beforeEach(async () => {
  bench = await createHostBench(binary)
})
afterEach(() => bench.dispose())

/** Leaves a file for the first of these hosts; the databases of all begin from it. */
const writeSeed = async (hosts: readonly [TestHost, ...TestHost[]], content: Uint8Array): Promise<void> => {
  const [{ dataDir }] = hosts
  await mkdir(join(dataDir, 'seeds'), { recursive: true })
  await writeFile(join(dataDir, 'seeds', `${SEED}.sqlite`), content)
  const replicas = hosts.map(({ assignment }) => assignment)
  for (const host of hosts) host.seed = { seed: SEED, replicas }
}

/** A SQLite file with what these statements make. */
const sqliteFile = async (maker: TestHost, ...sql: readonly string[]): Promise<Buffer> => {
  await maker.bring({ kind: 'bootstrap' })
  const client = maker.host.get(NAME)?.client
  if (client === undefined) throw new Error('nothing runs')
  const results = await client.execute(sql.map((text) => ({ sql: text })))
  expect(results.flatMap((result) => result.error ?? [])).toEqual([])
  const pieces: Uint8Array[] = []
  for await (const piece of client.backup('sqlite')) pieces.push(piece)
  return Buffer.concat(pieces)
}

const rows = async ({ host }: TestHost): Promise<unknown> => {
  const options = { level: 'strong', forward: true } as const
  const reply = await host.get(NAME)?.client.query([{ sql: 'SELECT a FROM t ORDER BY a' }], options)
  return reply?.results[0]?.rows.flat() ?? reply?.results[0]?.error
}

test('the first replica begins with what the file holds, and brings it to the others', async () => {
  const [maker, one, two, three] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  await writeSeed([one, two, three], await sqliteFile(maker, 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (1), (2)'))
  const joins = { kind: 'join', addresses: [addressOf(one)] } as const
  const waiting = two.bring(joins)
  one.start({ kind: 'bootstrap' }, 3)
  await Promise.all([waiting, three.bring(joins)])
  await eventually('the first has gathered them', () => one.told.some(({ what }) => what === 'gathered'))
  for (const host of [one, two, three]) expect(await rows(host)).toEqual([1, 2])
  await one.host.halt(NAME)
  await one.bring({ kind: 'bootstrap' })
  expect(await rows(one)).toEqual([1, 2])
})

test('a database from a file with a rollback journal takes a write, sleeps and wakes', async () => {
  const [maker, one] = (await bench.hosts(2)) as [TestHost, TestHost]
  const file = await sqliteFile(maker, 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (1)')
  await writeSeed([one], file.fill(1, 18, 20))
  await one.bring({ kind: 'bootstrap' })
  // rqlited 8.26 would manage without this, and 8.43 would not.
  const snapshot = await readFile(join(one.dataDir, NAME, 'rqlite', 'rsnapshots', '1-1-0.db'))
  expect([...snapshot.subarray(18, 20)]).toEqual([2, 2])
  await one.host.get(NAME)?.client.execute([{ sql: 'INSERT INTO t VALUES (2)' }])
  expect(await one.host.sleep(NAME, { run: 1 })).toBeDefined()
  await one.bring({ kind: 'restart' })
  expect(await rows(one)).toEqual([1, 2])
})

test('a replica that has the file already is not waited for again', async () => {
  const [maker, one, two, three] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  await writeSeed([one, two, three], await sqliteFile(maker, 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (1)'))
  const joins = { kind: 'join', addresses: [addressOf(one)] } as const
  one.start({ kind: 'bootstrap' })
  two.start(joins)
  await eventually('the second is a member', async () =>
    (await readdir(join(two.dataDir, NAME)).catch((): string[] => [])).includes('member.json'),
  )
  await one.host.halt(NAME)
  const started = one.bring({ kind: 'bootstrap' })
  await three.bring(joins)
  await started
  expect(await rows(three)).toEqual([1])
})

test.each([
  ['the sender', 0],
  ['the receiver', 1],
])('a file of which a part has arrived is sent anew after %s was stopped', async (_who, stopped) => {
  const [maker, one, two] = (await bench.hosts(3)) as [TestHost, TestHost, TestHost]
  const rows = ['CREATE TABLE t (a)', 'INSERT INTO t VALUES (zeroblob(30000000))']
  await writeSeed([one, two], await sqliteFile(maker, ...rows))
  const starts = [{ kind: 'bootstrap' }, { kind: 'join', addresses: [addressOf(one)] }] as const
  one.start(starts[0])
  two.start(starts[1])
  const arriving = join(two.dataDir, NAME, 'rqlite', 'rsnapshots', '1-1-0.db')
  await eventually('a part is there', async () => (await stat(arriving).catch(() => undefined))?.size !== undefined)
  await [one, two][stopped]?.host.halt(NAME)
  const from = one.told.length
  ;[one, two][stopped]?.start(starts[stopped] ?? starts[0])
  await eventually('both serve', () =>
    [one.told.slice(from), two.told].every((told) => told.some(({ what }) => what === 'ready')),
  )
  const reply = await two.host.get(NAME)?.client.query([{ sql: 'SELECT length(a) FROM t' }], { level: 'none' })
  expect(reply?.results[0]?.rows).toEqual([[30_000_000]])
})

test('a replica refuses a file from a sender without a certificate', async () => {
  const [one, two] = (await bench.hosts(2)) as [TestHost, TestHost]
  await writeSeed([one, two], Buffer.from('a file'))
  two.start({ kind: 'join', addresses: [addressOf(one)] })
  const { raftPort } = two.assignment
  await eventually('it listens', () => two.host.dial('127.0.0.1', raftPort))
  const refused = new Promise((resolve) => {
    const options = { host: '127.0.0.1', port: raftPort, method: 'PUT', rejectUnauthorized: false }
    request(options, ({ statusCode }) => resolve(statusCode))
      .once('error', ({ message }) => resolve(message))
      .end('rows of a stranger')
  })
  expect(await refused).toMatch(/certificate required|hang up|reset/)
})

test('a file that rqlited cannot open fails with what rqlited says', async () => {
  const [maker, one] = (await bench.hosts(2)) as [TestHost, TestHost]
  const file = await sqliteFile(maker, 'CREATE TABLE t (a DEFAULT 1000000)')
  // A token that this SQLite does not know, as in the file of a newer one.
  await writeSeed([one], Buffer.from(file.toString('latin1').replace('1000000', '1x00000'), 'latin1'))
  await one.bring({ kind: 'bootstrap' }, 'failed')
  expect(one.told.at(-1)?.detail).toContain('unrecognized token')
})

test('without its file no database begins, not even an empty one', async () => {
  const [one] = (await bench.hosts(1)) as [TestHost]
  one.seed = { seed: SEED, replicas: [one.assignment] }
  await one.bring({ kind: 'bootstrap' }, 'failed')
  expect(one.told.at(-1)?.detail).toContain(`there is no seed ${SEED}`)
  expect(one.told.map(({ what }) => what)).not.toContain('ready')
})

test('a start that was cut short while the file was loaded begins anew', async () => {
  const [maker, one] = (await bench.hosts(2)) as [TestHost, TestHost]
  await writeSeed([one], await sqliteFile(maker, 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (1)'))
  one.start({ kind: 'bootstrap' })
  const recorded = join(one.dataDir, NAME, 'process.json')
  await eventually('its rqlited was started', async () => (await readFile(recorded, 'utf8').catch(() => '')) !== '')
  await one.bring({ kind: 'bootstrap' })
  expect(await rows(one)).toEqual([1])
})
