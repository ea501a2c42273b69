import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { hasDamagedFrame } from '@dbcluster/base'
import { LEVEL, type StopRecord } from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { type RemovedReplica, RemovedReplicas } from '../src/index.js'
import { whileChanging } from '../src/integrity/sleeping-files.js'
import { readStopFile, writeStopFile } from '../src/integrity/stop-file.js'
import { raftLogFile } from '../src/internals/raft-log.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { rewriteRaftLog } from '../src/internals/rewrite-raft-log.js'
import { snapshotFile, snapshotMetaFile, storedSnapshot } from '../src/internals/snapshot-store.js'
import { writeDataLevel } from '../src/process/marked-files.js'
import { eventually } from './support/eventually.js'
import { HARMS, type Harm } from './support/harm.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { ask, clientOf, directoryOf, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const BALANCE = '1100 euros'
const BALANCES = "SELECT group_concat(v) FROM t WHERE v LIKE '%euros'"
const harms = Object.keys(HARMS) as Harm[]

let bench: HostBench
let one: TestHost
let stopped: StopRecord
let paths: Record<'database' | 'snapshot' | 'log' | 'meta' | 'member' | 'launch' | 'stopped', string>

const saved = (): string => join(one.dataDir, 'saved')
const verify = () => one.host.integrity.verify({ name: NAME, stopped })
const insert = (text: string) => clientOf(one).execute([{ sql: `INSERT INTO t(v) VALUES ('${text}')` }])

/** As release 0.5.0 has left it. */
const dropChecksums = (): Promise<void> => {
  const { checksum: _, ...record } = stopped
  return writeStopFile(directoryOf(one), { record })
}

beforeAll(async () => {
  bench = await createHostBench(await binaryUnderTest())
  ;[one] = (await bench.hosts(1)) as [TestHost]
  mkdirSync(one.dataDir)
  await writeDataLevel(one.dataDir, LEVEL)
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  await write(one, 20)
  await insert(BALANCE)
  stopped = (await one.host.sleep(NAME, { run: 1 })) as StopRecord
  const directory = directoryOf(one)
  const { id = '' } = (await storedSnapshot(directory)) ?? {}
  const raft = {
    snapshot: snapshotFile(directory, id),
    meta: snapshotMetaFile(directory, id),
    log: raftLogFile(directory),
  }
  paths = { ...replicaFiles(directory), ...raft }
  cpSync(directory, saved(), { recursive: true })
})
beforeEach(async () => {
  await one.host.halt(NAME)
  for (const path of [directoryOf(one), join(one.dataDir, 'marks')]) rmSync(path, { recursive: true, force: true })
  cpSync(saved(), directoryOf(one), { recursive: true })
  delete one.despiteDamage
})
afterAll(() => bench.dispose())

describe('a sleeping replica', () => {
  test('has a checksum, and is sound', async () => {
    expect(stopped.checksum).toEqual(expect.any(Number))
    expect(await verify()).toEqual({ checksum: stopped.checksum })
  })

  describe.each(harms)('with %s', (harm) => {
    test.each(['database', 'snapshot'] as const)('in its %s is mended from the other file', async (file) => {
      const before = readFileSync(paths[file])
      HARMS[harm](paths[file], BALANCE)
      expect(await verify()).toEqual({ checksum: stopped.checksum, mended: expect.any(String) })
      expect(readFileSync(paths[file]).equals(before)).toBe(true)
    })

    test('in both is damaged, and neither is changed', async () => {
      for (const path of [paths.database, paths.snapshot]) HARMS[harm](path, BALANCE)
      const before = readFileSync(paths.database)
      expect(await verify()).toMatchObject({ damage: { kind: 'rows' } })
      expect(readFileSync(paths.database).equals(before)).toBe(true)
    })

    test.each(['log', 'meta', 'member', 'launch', 'stopped'] as const)('in its %s is damaged', async (file) => {
      HARMS[harm](paths[file], BALANCE)
      expect(await verify()).toMatchObject({ damage: { kind: 'state' } })
    })
  })

  test('never has its rows condemned by a flipped bit in its stop record', async () => {
    const sound = readFileSync(paths.stopped)
    for (let at = 0; at < sound.length; at += 1) {
      writeFileSync(paths.stopped, sound.with(at, (sound[at] ?? 0) ^ 1))
      expect((await verify())?.damage?.kind).not.toBe('rows')
    }
  })

  test('loses what another program has written into its file', async () => {
    const file = new DatabaseSync(paths.database)
    file.exec('DELETE FROM t')
    expect(await verify()).toHaveProperty('mended')
    expect(existsSync(`${paths.database}-wal`)).toBe(false)
    file.close()
    expect(await verify()).toEqual({ checksum: stopped.checksum })
  })

  test('gives the history no entry of a damaged log', async () => {
    const read = () => one.host.logs.read(NAME, { afterIndex: 0, maxBytes: 1_000_000 })
    expect((await read())?.entries).toHaveLength(22)
    HARMS['a flipped bit'](paths.log, BALANCE)
    await expect(read()).rejects.toThrow('raft.db does not match its checksum')
  })

  test('stays sound when its log is shortened, also if that is interrupted', async () => {
    const shorten = () => rewriteRaftLog(directoryOf(one), stopped.lastIndex)
    await whileChanging(directoryOf(one), shorten)
    expect(Object.keys((await readStopFile(directoryOf(one)))?.files ?? {})).toContain('rqlite/raft.db')
    expect(await verify()).toEqual({ checksum: stopped.checksum })
    const interrupted = () => rewriteRaftLog(directoryOf(one), stopped.lastIndex + 1).then(() => Promise.reject())
    await whileChanging(directoryOf(one), interrupted).catch(() => undefined)
    expect(await verify()).toEqual({ checksum: stopped.checksum })
  })

  test('keeps a damaged log as it is, because a new one would get a new checksum', async () => {
    HARMS['a flipped bit'](paths.log, BALANCE)
    await expect(whileChanging(directoryOf(one), async () => undefined)).rejects.toThrow('is damaged')
  })

  test('is the source of a copy only if it is sound', async () => {
    const sleeper = { ...stopped, name: NAME, raftId: one.assignment.raftId }
    HARMS['a flipped bit'](paths.snapshot, BALANCE)
    await one.host.newReplicas.copies.check(sleeper)
    expect(readFileSync(paths.snapshot).includes(BALANCE)).toBe(true)
    HARMS['a flipped bit'](paths.log, BALANCE)
    await expect(one.host.newReplicas.copies.check(sleeper)).rejects.toThrow('does not match its checksum')
  })

  test('gets its checksum also while it cannot be stored', async () => {
    await dropChecksums()
    mkdirSync(`${paths.stopped}.new`)
    expect(await verify()).toEqual({ checksum: stopped.checksum })
    expect(await one.host.stopRecord(NAME)).not.toHaveProperty('checksum')
  })

  test('of an earlier release gets its checksums, unless its file and its snapshot differ', async () => {
    await dropChecksums()
    expect(await verify()).toEqual({ checksum: stopped.checksum })
    expect(await one.host.stopRecord(NAME)).toEqual(stopped)
    await dropChecksums()
    HARMS['a flipped bit'](paths.snapshot, BALANCE)
    expect(await verify()).toMatchObject({ damage: { kind: 'twins' } })
    expect(await one.host.stopRecord(NAME)).not.toHaveProperty('checksum')
  })
})

describe('a wake', () => {
  test('mends a damaged snapshot first', async () => {
    HARMS['a flipped bit'](paths.snapshot, BALANCE)
    await one.bring({ kind: 'restart' })
    expect(await ask(one, BALANCES)).toBe(BALANCE)
  })

  test('refuses a damaged log unless it is the last copy, and damaged rows always', async () => {
    HARMS['a flipped bit'](paths.log, BALANCE)
    await one.bring({ kind: 'restart' }, 'damaged')
    expect(await one.host.stopRecord(NAME)).toEqual(stopped)
    one.despiteDamage = true
    for (const path of [paths.database, paths.snapshot]) HARMS['a flipped bit'](path, BALANCE)
    await one.bring({ kind: 'restart' }, 'damaged')
    cpSync(join(saved(), 'rqlite', 'db.sqlite'), paths.database)
    await one.bring({ kind: 'restart' })
    expect(await ask(one, BALANCES)).toBe(BALANCE)
  })
})

describe('a running replica', () => {
  beforeEach(() => one.bring({ kind: 'restart' }))

  test('is sound amid writes, and damaged if its file or its snapshot changes', async () => {
    await insert('2 euros')
    expect(await verify()).toEqual({})
    for (const path of [paths.database, paths.snapshot]) {
      const sound = readFileSync(path)
      HARMS['a flipped bit'](path, BALANCE)
      expect(await verify()).toMatchObject({ damage: { kind: 'twins' } })
      writeFileSync(path, sound, { flag: 'r+' })
    }
  })

  test('is damaged if the meta.json of its snapshot cannot be read, because it can take no other snapshot', async () => {
    HARMS['half a file'](paths.meta)
    expect(await verify()).toMatchObject({ damage: { kind: 'state', finding: expect.stringContaining('meta.json') } })
  })

  test('is damaged if a page of its Raft log is lost, because it could never be compared', async () => {
    await insert('3333 euros')
    await write(one, 60)
    expect(await verify()).toEqual({})
    // Free pages have earlier versions of the entry.
    while (readFileSync(paths.log).includes('3333 euros')) HARMS['a zeroed page'](paths.log, '3333 euros')
    expect(await verify()).toMatchObject({ damage: { kind: 'state', finding: expect.stringContaining('Raft log') } })
  })

  test('is rebuilt instead of taking a snapshot of a damaged write-ahead log', async () => {
    await insert('1111 euros')
    HARMS['a flipped bit'](`${paths.database}-wal`, '1111 euros')
    expect(await one.host.logs.takeImage(NAME, { to: join(one.dataDir, 'image') })).toBeUndefined()
    await eventually('it has stopped', () => one.told.at(-1)?.what === 'failed')
    await one.bring({ kind: 'restart' })
    expect(await ask(one, BALANCES)).toBe(`${BALANCE},1111 euros`)
  })

  test('gives its state at any entry since its snapshot, and otherwise the position of that', async () => {
    await insert('2 euros')
    const { lastLogIndex: index = 0, lastLogTerm: term = 0 } = (await one.host.view(NAME)) ?? {}
    await insert('3 euros')
    const how = { to: join(one.dataDir, 'state'), foreignKeys: true, signal: new AbortController().signal }
    expect(await one.host.integrity.copyAt(NAME, { ...how, at: { index, term } })).toBeUndefined()
    const state = new DatabaseSync(how.to, { returnArrays: true })
    expect(state.prepare(BALANCES).get()).toEqual([`${BALANCE},2 euros`])
    state.close()
    const ahead = await one.host.integrity.copyAt(NAME, { ...how, at: { index: 0, term: 0 } })
    expect(ahead).toEqual({ index: stopped.lastIndex, term: stopped.lastTerm })
  })

  test('gives no last backup of a deleted database if it is damaged', async () => {
    HARMS['a flipped bit'](paths.database, BALANCE)
    await one.host.remove(NAME, { reason: 'deleted', ended: 1 })
    expect(await new RemovedReplicas(one.dataDir).list()).toEqual([])
  })

  test.each(['', '-wal'])('of a deleted database is passed over once its db.sqlite%s is damaged', async (suffix) => {
    await insert('1111 euros')
    await one.host.remove(NAME, { reason: 'deleted', ended: 1 })
    const removed = new RemovedReplicas(one.dataDir)
    const { file } = (await removed.list()).at(-1) ?? { file: '' }
    expect(await removed.verify(file)).toBe(true)
    appendFileSync(`${file}${suffix}`, 'x')
    const restarted = new RemovedReplicas(one.dataDir)
    expect(await restarted.isSound((await restarted.list()).at(-1) as RemovedReplica)).toBe(false)
    expect(await removed.verify(file)).toBe(false)
    expect(await removed.list()).not.toContainEqual(expect.objectContaining({ file }))
  })
})

describe('a write-ahead log', () => {
  const logWith = (statements: string) => {
    const path = join(dirname(one.dataDir), `${Math.random()}.sqlite`)
    const file = new DatabaseSync(path)
    file.exec(`PRAGMA journal_mode = WAL; PRAGMA cache_size = 2; CREATE TABLE t (v); ${statements}`)
    return { path: `${path}-wal`, close: () => file.close() }
  }
  const large = 'INSERT INTO t VALUES (randomblob(1500000))'

  test('is sound after a transaction that was rolled back has left its frames', async () => {
    const log = logWith(`BEGIN; ${large}; UPDATE t SET v = zeroblob(1500000); ROLLBACK; INSERT INTO t VALUES (1)`)
    expect(statSync(log.path).size).toBeGreaterThan(1_000_000)
    expect(await hasDamagedFrame(log.path)).toBe(false)
    log.close()
  })

  test.each(harms)('is damaged by %s, also in its last frame', async (harm) => {
    const log = logWith(`${large}; INSERT INTO t VALUES ('${BALANCE}')`)
    expect(await hasDamagedFrame(log.path)).toBe(false)
    HARMS[harm](log.path, BALANCE)
    expect(await hasDamagedFrame(log.path)).toBe(true)
    log.close()
  })
})
