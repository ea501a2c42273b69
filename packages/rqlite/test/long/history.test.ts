import { randomBytes } from 'node:crypto'
import { copyFile, mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { LogEntry } from '@dbcluster/protocol'
import { afterEach, expect, test } from '@jest/globals'
import { createNodeProcessHost, createReplicaHost, type RqliteStatement } from '../../src/index.js'
import { raftLogEnd, raftLogSize } from '../../src/internals/raft-log.js'
import { eventually } from '../support/eventually.js'
import { type Image, imageOf, pagesOf, readLog, replayed, sqlOf } from '../support/history.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from '../support/host-bench.js'
import { randomOf } from '../support/power-bench.js'
import { clientOf, directoryOf, table, write } from '../support/replica-rows.js'
import { binaryUnderTest } from '../support/rqlited.js'
import { silentLogger } from '../support/silent-logger.js'
import { mountSmallDisk } from '../support/small-disk.js'
import { testSecurity } from '../support/test-security.js'
import { PLAYS_ALL } from '../support/variants.js'

const MIB = 1024 * 1024
/** Of three rounds, one kills the leader and one ends with a sleep. */
const ROUNDS = PLAYS_ALL ? 6 : 3
/** A replay takes a snapshot after every 5,000 entries. */
const THOUSANDS = PLAYS_ALL ? 12 : 6
const binary = await binaryUnderTest()
let bench: HostBench
afterEach(() => bench.dispose())

const SCHEMA = [
  'CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, u UNIQUE, v)',
  'CREATE TABLE c (p REFERENCES p ON DELETE CASCADE, v)',
  'CREATE TABLE audit (what)',
  "CREATE TRIGGER a AFTER DELETE ON p BEGIN INSERT INTO audit VALUES ('gone ' || old.id); END",
]

const random = randomOf(Number(process.env.DBCLUSTER_TEST_SEED ?? 1))
const randomInt = (below: number): number => Math.floor(random() * below)

const randomStatement = (): RqliteStatement => {
  const n = randomInt(200)
  const common: readonly RqliteStatement[] = [
    { sql: 'INSERT INTO p(u, v) VALUES (?, unhex(?))', params: [n, randomBytes(randomInt(6_000))] },
    { sql: 'INSERT INTO c VALUES (?, ?)', params: [n, n / 7] },
    { sql: 'INSERT OR FAIL INTO p(u) VALUES (?), (?)', params: [n + 200, n] },
    { sql: 'INSERT OR ROLLBACK INTO p(u) VALUES (?)', params: [n] },
    { sql: 'DELETE FROM p WHERE u IN (?, ?) RETURNING id', params: [n, n + 200] },
    { sql: 'UPDATE c SET v = v + 1 WHERE p < ?', params: [n] },
  ]
  const rare: readonly RqliteStatement[] = [
    { sql: `CREATE TABLE x${n % 5} AS SELECT * FROM c` },
    { sql: `DROP TABLE x${n % 5}` },
    { sql: `ALTER TABLE x${n % 5} ADD COLUMN y${n} DEFAULT ${n}` },
    { sql: 'VACUUM' },
    { sql: `INSERT INTO audit VALUES ('${'long '.repeat(20_000)}')` },
  ]
  const from = randomInt(20) === 0 ? rare : common
  return from[randomInt(from.length)] as RqliteStatement
}

const leaderOf = async (hosts: readonly TestHost[]): Promise<TestHost> => {
  let leader: TestHost | undefined
  await eventually('one leads', async () => {
    for (const one of hosts) if ((await one.host.view(NAME))?.isLeader === true) leader = one
    return leader !== undefined
  })
  return leader as TestHost
}

const kill = async (one: TestHost): Promise<void> => {
  const pid = one.host.get(NAME)?.pid
  if (pid !== undefined) process.kill(pid, 'SIGKILL')
  await one.host.halt(NAME)
}

const founder = async (): Promise<TestHost> => {
  const [one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  return one
}

/** Many entries, from several connections. */
const flood = (to: TestHost, count: number): Promise<unknown> =>
  Promise.all(Array.from({ length: 20 }, () => write(to, count / 20)))

test('images under load and the shipped log give each later image page by page, through leader kills and sleeps', async () => {
  // Snapshots cut all that is not held, but for a margin.
  bench = await createHostBench(binary, {}, { lookMs: 300, walBytes: MIB / 2, logBytes: 2 * MIB }, 'local', true)
  const hosts = await bench.cluster()
  for (const sql of SCHEMA) await clientOf(hosts[0]).execute([{ sql }], { forward: true })
  const [shipped, images]: [LogEntry[], Image[]] = [[], []]
  let through = 0
  const ship = async (from: TestHost): Promise<void> => {
    for (let isComplete = false; !isComplete; ) {
      const read = await readLog(from, through, 50_000)
      expect(read.firstIndex).toBeLessThanOrEqual(through + 1)
      shipped.push(...read.entries)
      through = Math.max(through, read.throughIndex)
      isComplete = read.isComplete
    }
    for (const { host } of hosts) host.logs.hold(NAME, through)
  }
  const load = async (to: TestHost): Promise<void> => {
    for (let count = 0; count < 50; count += 1) {
      const statements = Array.from({ length: 1 + randomInt(4) }, randomStatement)
      const options = { forward: true, transaction: randomInt(2) === 0, returnsRows: randomInt(2) === 0 }
      // A kill ends some requests, with either outcome.
      await to.host
        .get(NAME)
        ?.client.execute(statements, options)
        .catch(() => undefined)
    }
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    const leader = await leaderOf(hosts)
    const any = hosts[round % 3] as TestHost
    const loads = Promise.all(Array.from({ length: 8 }, () => load(leader)))
    for (const one of [any, leader]) {
      images.push(await imageOf(one))
      await ship(one)
    }
    if (round % 3 === 0) await kill(leader)
    await loads
    if (round % 3 === 0) await leader.bring({ kind: 'restart' })
    if (round % 3 !== 1) continue
    const { lastLogIndex: lastIndex } = await clientOf(await leaderOf(hosts)).status()
    const records = await Promise.all(hosts.map(({ host }) => host.sleep(NAME, { run: round, lastIndex })))
    const at = records.findIndex((record) => record !== undefined)
    const [sleeper, index] = [hosts[at], records[at]?.lastIndex]
    if (sleeper !== undefined && index !== undefined) {
      await ship(sleeper)
      const file = join(sleeper.dataDir, `asleep-${round}.sqlite`)
      await copyFile(sleeper.host.file(NAME), file)
      images.push({ file, index, clusterId: '', recovery: 0 })
    }
    await Promise.all(hosts.map((one) => one.bring({ kind: 'restart' })))
  }
  const last = await leaderOf(hosts)
  images.push(await imageOf(last))
  await ship(last)
  expect(shipped.length).toBeGreaterThan(200 * ROUNDS)
  expect((await readLog(last)).firstIndex).toBeGreaterThan(1)
  images.sort((a, b) => a.index - b.index)
  for (const [at, to] of images.entries())
    for (const from of [images[at - 1], ...(at === images.length - 1 ? [undefined] : [])]) {
      const entries = shipped.filter(({ index }) => index > (from?.index ?? 0) && index <= to.index)
      const pages = await pagesOf(await replayed(last, from?.file, entries))
      expect([from?.index, to.index, pages]).toEqual([from?.index, to.index, await pagesOf(to.file)])
    }
}, 600_000)

test('a log that is written all the time is read without a wrong entry, and a long replay takes snapshots', async () => {
  bench = await createHostBench(binary, {}, {}, 'lan', true)
  const one = await founder()
  const large = { sql: 'DELETE FROM t WHERE v = ?', params: [randomBytes(3 * MIB).toString('base64')] }
  let isWriting = true
  const writes = Promise.all([
    flood(one, 1_000 * THOUSANDS),
    write(one, 100).then(() => clientOf(one).execute([large])),
  ])
  void writes.finally(() => (isWriting = false)).catch(() => undefined)
  const shipped: LogEntry[] = []
  for (let through = 0, isLast = false; !isLast; ) {
    isLast = !isWriting
    const read = await readLog(one, through)
    shipped.push(...read.entries)
    through = read.throughIndex
    // The writes go on meanwhile. Without a pause, the reads would take a processor.
    if (!isLast) await pause(25)
  }
  await writes
  const image = await imageOf(one)
  expect(shipped).toHaveLength(1_000 * THOUSANDS + 102)
  const [file, progress]: [string, number[]] = [join(one.dataDir, 'long.sqlite'), []]
  await writeFile(file, '')
  await one.host.logs.replay({ file, foreignKeys: true, entries: shipped, onProgress: (count) => progress.push(count) })
  expect(progress).toEqual([...Array.from({ length: THOUSANDS }, (_, at) => 1_000 * (at + 1)), 1_000 * THOUSANDS + 102])
  expect(await pagesOf(file)).toBe(await pagesOf(image.file))
}, 600_000)

test('a replay may end with a large write that has failed', async () => {
  bench = await createHostBench(binary, {}, {}, 'lan', true)
  const one = await founder()
  const run = async (sql: string): Promise<unknown> => (await clientOf(one).execute([{ sql }]))[0]?.error
  await run('CREATE TABLE large (id INTEGER PRIMARY KEY, a NOT NULL)')
  await write(one, 1)
  // Its pages do not fit into SQLite's cache, so the WAL ends without a commit.
  const rows =
    'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 8000) SELECT i, iif(i < 8000, zeroblob(500), NULL) FROM n'
  expect(await run(`INSERT INTO large ${rows}`)).toBeDefined()
  const file = await replayed(one, undefined, (await readLog(one)).entries)
  expect(await pagesOf(file)).toBe(await pagesOf((await imageOf(one)).file))
}, 600_000)

test('entries that never were committed are not read, also after a snapshot has left them in the log', async () => {
  bench = await createHostBench(binary, {}, { logBytes: 1 })
  const hosts = await bench.cluster()
  const old = await leaderOf(hosts)
  const others = hosts.filter((one) => one !== old)
  await table(old)
  const { throughIndex: afterIndex } = await readLog(old)
  const pids = others.map(({ host }) => host.get(NAME)?.pid as number)
  for (const pid of pids) process.kill(pid, 'SIGKILL')
  const lost = ['a', 'b', 'c'].map((v) => clientOf(old).execute([{ sql: `INSERT INTO t(v) VALUES ('lost ${v}')` }]))
  await Promise.allSettled([...lost, ...others.map(({ host }) => host.halt(NAME))])
  expect(await readLog(old, afterIndex)).toMatchObject({ throughIndex: afterIndex, entries: [] })
  await kill(old)
  expect(await raftLogEnd(directoryOf(old))).toBeGreaterThan(afterIndex + 1)

  await Promise.all(others.map((one) => one.bring({ kind: 'restart' })))
  const leader = await leaderOf(others)
  await write(leader, 20)
  for (const one of others) await clientOf(one).snapshot({ trailingEntries: 1 })
  await old.bring({ kind: 'restart' })
  await write(leader, 2)
  const { throughIndex } = await readLog(leader)
  await eventually('it has caught up', async () => (await readLog(old)).throughIndex >= throughIndex)
  for (const maxBytes of [1, MIB, 1]) {
    const read = await readLog(old, afterIndex, maxBytes)
    expect(read.firstIndex).toBeGreaterThan(afterIndex + 10)
    expect(sqlOf(read.entries).join()).not.toContain('lost')
  }
}, 120_000)

test('the cut for a newcomer keeps held entries, and the newcomer still gets a snapshot', async () => {
  bench = await createHostBench(binary, {}, {}, 'lan')
  const [one, two] = (await bench.hosts(2)) as [TestHost, TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  await flood(one, 1_200)
  one.host.logs.hold(NAME, 400)
  await one.host.shortenLog(NAME)
  const { firstIndex } = await readLog(one, 400)
  expect(firstIndex > 1 && firstIndex <= 401).toBe(true)
  await two.bring({ kind: 'join', addresses: [addressOf(one)] })
  expect((await readLog(two)).firstIndex).toBeGreaterThan(1_200)
}, 120_000)

test('a hold ends at its limit of bytes, and the read shows the gap', async () => {
  bench = await createHostBench(binary, {}, { lookMs: 50, logBytes: MIB / 2, heldBytes: 3 * MIB }, 'lan', true)
  const one = await founder()
  const statement = { sql: 'DELETE FROM t WHERE v = ?', params: [randomBytes(75_000).toString('base64')] }
  const send = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at += 1) await clientOf(one).execute([statement])
    await imageOf(one)
  }
  await send(20)
  expect((await readLog(one)).firstIndex).toBe(1)
  await send(80)
  await eventually('the log is short', async () => (await raftLogSize(directoryOf(one))).bytes < 5 * MIB)
  const { firstIndex, entries } = await readLog(one)
  expect(firstIndex).toBeGreaterThan(1)
  expect(entries.length).toBeGreaterThan(20)
}, 120_000)

test('the log of a database that began from a file starts after its first snapshot', async () => {
  bench = await createHostBench(binary)
  const [one, two] = (await bench.hosts(2)) as [TestHost, TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  const seed = '5eed'.repeat(8)
  await mkdir(join(two.dataDir, 'seeds'), { recursive: true })
  await copyFile(
    await replayed(one, undefined, (await readLog(one)).entries),
    join(two.dataDir, 'seeds', `${seed}.sqlite`),
  )
  await two.bringFrom(seed)
  const first = await imageOf(two)
  await write(two, 3)
  const { firstIndex, entries } = await readLog(two)
  expect(firstIndex).toBe(2)
  expect(await pagesOf(await replayed(two, first.file, entries))).toBe(await pagesOf((await imageOf(two)).file))
}, 120_000)

test('a replay fails on a damaged command, on a file that is no database, and when its host stops', async () => {
  bench = await createHostBench(binary)
  const one = await founder()
  const { entries } = await readLog(one)
  const damaged = entries.map((entry) => ({ ...entry, command: entry.command.subarray(0, -3) }))
  await expect(replayed(one, undefined, damaged)).rejects.toMatchObject({ code: 'RQLITED_START_FAILED' })
  const text = join(one.dataDir, 'text')
  await writeFile(text, 'no database'.repeat(1_000))
  await expect(replayed(one, text, entries)).rejects.toMatchObject({ code: expect.stringMatching(/^RQLITED_/) })
  const results = Promise.allSettled([1, 2, 3].map(() => replayed(one, undefined, entries)))
  await one.host.stopAll()
  expect(await results).toMatchObject([1, 2, 3].map(() => ({ reason: { code: 'SHUTTING_DOWN' } })))
  expect(await readdir(join(one.dataDir, 'replays'))).toEqual([])
}, 120_000)

test('the next host of a data directory kills the replay that the last one has left', async () => {
  bench = await createHostBench(binary)
  const one = await founder()
  const [entry] = (await readLog(one)).entries as [LogEntry]
  const ports = { reserve: () => undefined, release: () => undefined }
  const init = { dataDir: one.dataDir, binary, timing: 'local' } as const
  const nothing = async (): Promise<void> => undefined
  const next = createReplicaHost(init)({
    ...{ logger: silentLogger, ports, security: testSecurity('key'), processes: createNodeProcessHost() },
    ...{ releaseFile: nothing, beforeVotersChange: nothing, pace: () => ({ turn: nothing }) },
    fetchFile: async () => new Uint8Array(),
  })
  const replays = join(one.dataDir, 'replays')
  let running = -1
  async function* entries(): AsyncGenerator<LogEntry> {
    for (let index = 1; index <= 1_001; index += 1) yield { ...entry, index }
    const data = join(replays, (await readdir(replays))[0] ?? '', 'rqlite')
    await next.inspect()
    await eventually('its files are gone', async () => (await readdir(replays)).length === 0)
    running = (await createNodeProcessHost().findByLastArgument(data)).length
  }
  const file = join(one.dataDir, 'left.sqlite')
  await writeFile(file, '')
  const replay = one.host.logs.replay({ file, foreignKeys: true, entries: entries() })
  await expect(replay).rejects.toMatchObject({ code: 'RQLITED_START_FAILED' })
  expect(running).toBe(0)
}, 120_000)

const disk = await mountSmallDisk(24 * MIB)
/** Where the machine allows no mounts it is reported as skipped. */
const { skip } = test
const onDisk = disk === undefined ? skip : test

onDisk(
  'a replay that fills its disk fails, and gives the space back',
  async () => {
    try {
      bench = await createHostBench(binary, { two: disk?.path ?? '' })
      const [one, two] = (await bench.hosts(2)) as [TestHost, TestHost]
      await one.bring({ kind: 'bootstrap' })
      await table(one)
      await clientOf(one).execute([{ sql: 'INSERT INTO t(v) VALUES (zeroblob(30000000))' }])
      await mkdir(two.dataDir)
      await expect(replayed(two, undefined, (await readLog(one)).entries)).rejects.toMatchObject({ code: 'DISK_FULL' })
      expect(await readdir(join(two.dataDir, 'replays'))).toEqual([])
    } finally {
      await disk?.dispose()
    }
  },
  120_000,
)
