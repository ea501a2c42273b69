import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { successorName } from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { keptFiles } from '../src/history/kept-entries.js'
import { RemovedReplicas, type ReplicaHost, type ReplicaNews, ReplicaSizes } from '../src/index.js'
import { raftLogFile } from '../src/internals/raft-log.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { snapshotFile } from '../src/internals/snapshot-store.js'
import type { SleeperPosition } from '../src/sleeper/deltas.js'
import { PositionStore } from '../src/sleeper/position-store.js'
import { eventually } from './support/eventually.js'
import { HARMS } from './support/harm.js'
import { NAME } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'
import {
  appendAll,
  CREATE,
  hostOn,
  insert,
  loneReplica,
  positionOf,
  raiseLevel,
  rowsIn,
  Writer,
} from './support/sleeper-bench.js'
import { mountSmallDisk } from './support/small-disk.js'

const binary = await binaryUnderTest()
const { clusterId } = loneReplica().decree

let top: string
let dataDir: string
let host: ReplicaHost
let writer: Writer
let released: string[]

const files = () => replicaFiles(join(dataDir, NAME))
const restart = (): void => {
  host = hostOn(dataDir, binary, (path) => void released.push(path))
}
const position = (): Promise<SleeperPosition> => positionOf(host.sleepers.position(NAME))
const write = (...statements: string[]): Promise<SleeperPosition> => appendAll([host], writer, statements, 2)
const verify = () => host.integrity.verify({ name: NAME, stopped: { clusterId, run: 0 } })
const history = async (afterIndex: number) => {
  const { firstIndex, throughIndex, entries = [] } = (await host.logs.read(NAME, { afterIndex, maxBytes: 1e7 })) ?? {}
  return { firstIndex, throughIndex, indexes: entries.map(({ index }) => index) }
}
const newsOfStart = (despiteDamage = false): Promise<ReplicaNews> =>
  new Promise((listener) => host.start({ ...loneReplica(), start: { kind: 'restart' }, despiteDamage }, listener))

/** @param prepare writes the seed */
const create = async (place: string, prepare?: string): Promise<void> => {
  dataDir = place
  await raiseLevel(dataDir)
  restart()
  if (prepare !== undefined) {
    mkdirSync(join(dataDir, 'seeds'))
    const seed = new DatabaseSync(join(dataDir, 'seeds', 'seed.sqlite'))
    seed.exec(prepare)
    seed.close()
  }
  await host.newReplicas.write(loneReplica(NAME, clusterId, prepare && 'seed'))
  writer = new Writer(host.file(NAME), top)
}

beforeEach(async () => {
  top = mkdtempSync(join(tmpdir(), 'dbcluster-sleepers-'))
  released = []
  await create(join(top, 'data'))
})
afterEach(async () => {
  await host.stopAll()
  rmSync(top, { recursive: true })
})

test('a database that never ran takes its first delta at index 3, and its readers go on', async () => {
  expect(await position()).toMatchObject({ run: 0, lastIndex: 1, currentTerm: 1, frames: 0, takesDeltas: true })
  expect(await write(CREATE)).toMatchObject({ lastIndex: 3, lastTerm: 2, currentTerm: 2 })
  expect(released).toEqual([])
  expect(await write(insert('a'), 'SELECT 1')).toMatchObject({ lastIndex: 5 })
  expect(rowsIn(host.file(NAME))).toBe(writer.rows)
  expect(await host.stopRecord(NAME)).toEqual({
    clusterId,
    run: 0,
    lastIndex: 5,
    lastTerm: 2,
    voters: loneReplica().voters,
  })
  expect(await new ReplicaSizes(dataDir).dataOf(NAME)).toBe(2 * 4_096)
})

test.each([512, 4_096, 65_536])(
  'pages of %i bytes grow, shrink and grow again, with and without a fold',
  async (bytes) => {
    await create(join(top, 'seeded'), `PRAGMA page_size = ${bytes}; ${CREATE}; ${insert('seed', 300_000)}`)
    // The blob leaves a last page that has only zeros.
    const zeros = `CREATE TABLE IF NOT EXISTS z (v); INSERT INTO z VALUES (zeroblob(${3 * bytes}))`
    const shrink = 'DELETE FROM t WHERE id = (SELECT min(id) FROM t); VACUUM'
    for (const statements of [[shrink, zeros, insert('a', 280_000)], [insert('b')], [shrink]]) {
      await write(...statements)
      expect(rowsIn(host.file(NAME))).toBe(writer.rows)
      expect(await verify()).toEqual({})
      const { fileChecksum } = await positionOf(host.sleepers.fold(NAME))
      expect([existsSync(files().wal), await verify()]).toEqual([false, { checksum: fileChecksum }])
      expect(readFileSync(host.file(NAME)).subarray(100).equals(writer.image.subarray(100))).toBe(true)
    }
  },
)

test('a refused delta has its reason, and leaves nothing behind', async () => {
  const refusalOf = async (delta: Parameters<typeof host.sleepers.append>[1]) =>
    (await host.sleepers.append(NAME, delta)).refused
  const first = writer.delta(await position(), CREATE, 2)
  const wrong = {
    ...first,
    changes: { ...first.changes, changed: first.changes.changed.map((one) => ({ ...one, checksum: 1 })) },
  }
  expect([await refusalOf(wrong), existsSync(files().wal)]).toEqual(['otherBytes', false])
  const from = await positionOf(host.sleepers.append(NAME, first))
  const [next, wal] = [writer.delta(from, insert('a')), readFileSync(files().wal)]
  expect(await refusalOf(first)).toBe('passed')
  const others = [
    { clusterId: 'd' },
    { recovery: 1 },
    { run: 1 },
    { voters: ['two'] },
    { lastTerm: 1 },
    { lastIndex: 4 },
  ]
  for (const other of others) expect(await refusalOf({ ...next, from: { ...from, ...other } })).toBe('otherState')
  expect(await refusalOf({ ...next, term: 1 })).toBe('otherState')
  for (const pages of [0, 1, 1e6])
    expect(await refusalOf({ ...next, changes: { ...next.changes, pages } })).toBe('otherBytes')
  expect(await host.sleepers.append('app_other', next)).toEqual({ refused: 'notAsleep' })
  expect([readFileSync(files().wal).equals(wal), await position()]).toEqual([true, from])
})

test('below level 7, a sleeper takes no delta, and its stop record has no new field', async () => {
  dataDir = join(top, 'old')
  await raiseLevel(dataDir, 6)
  restart()
  await host.newReplicas.write(loneReplica())
  await host.sleepers.takeVoters(NAME, { term: 9, recovery: 0, voters: loneReplica().voters })
  expect(readFileSync(files().stopped, 'utf8')).not.toContain('currentTerm')
  const delta = writer.delta(await position(), CREATE, 10)
  expect([delta.from, await host.sleepers.append(NAME, delta)]).toMatchObject([
    { currentTerm: 9 },
    { refused: 'unfit' },
  ])
  await raiseLevel(dataDir)
  expect(await positionOf(host.sleepers.append(NAME, delta))).toMatchObject({ lastIndex: 3 })
})

test('a restart gives the position and the state of the last sync', async () => {
  const synced = await write(CREATE, insert('a'))
  const [rows, syncing] = [writer.rows, host.sleepers.sync({ number: 7 })]
  await write(insert('b'))
  await syncing
  restart()
  expect([await position(), host.sleepers.stored()]).toEqual([synced, { state: { number: 7 }, isLost: false }])
  expect(rowsIn(host.file(NAME))).toBe(rows)
})

test('a fold is due at 1 MiB, and an append folds a WAL of 16 MiB by itself', async () => {
  expect(await write(CREATE, insert('a', 900_000))).toMatchObject({ isFoldDue: false })
  expect(await write(insert('b', 200_000))).toMatchObject({ isFoldDue: true })
  const { frames } = await write('CREATE TABLE z AS SELECT zeroblob(16000000)', insert('c'))
  expect([frames < 10, rowsIn(host.file(NAME))]).toEqual([true, writer.rows])
})

test('deltas that are not synced yet follow their directory to its new name', async () => {
  const [name, successor] = ['app_next', successorName('app_next')]
  await host.newReplicas.write(loneReplica(successor, 'd'.repeat(32)))
  await host.sleepers.append(successor, writer.delta(await positionOf(host.sleepers.position(successor)), CREATE, 2))
  await host.newReplicas.rename({ name, clusterId: 'd'.repeat(32) })
  expect(await host.sleepers.sync()).toEqual({ failed: [] })
  expect(await host.sleepers.position(successor)).toEqual({ refused: 'notAsleep' })
  restart()
  expect([(await host.stopRecord(name))?.lastIndex, rowsIn(host.file(name))]).toEqual([3, writer.rows])
})

test('the history gets the commands from the WAL, and after folds until a hold has passed them', async () => {
  await write(CREATE, insert('a'))
  expect(await history(1)).toEqual({ firstIndex: 2, throughIndex: 4, indexes: [3, 4] })
  for (const text of ['b', 'c']) await host.sleepers.fold(NAME).then(() => write(insert(text)))
  expect(await history(1)).toEqual({ firstIndex: 2, throughIndex: 6, indexes: [3, 4, 5, 6] })
  expect(keptFiles(join(dataDir, NAME))).toHaveLength(1)
  host.logs.hold(NAME, 5)
  await eventually('the kept entries are gone', () => keptFiles(join(dataDir, NAME)).length === 0)
  // The no-op at index 5 must not pass for the write that had this index.
  expect(await history(4)).toEqual({ firstIndex: 6, throughIndex: 6, indexes: [6] })
})

test('large commands are kept in several files, and a damaged one is a gap', async () => {
  for (const _ of [3, 4, 5]) await write(`SELECT '${'x'.repeat(600_000)}'`).then(() => host.sleepers.fold(NAME))
  const kept = keptFiles(join(dataDir, NAME))
  expect([kept.length, await history(1)]).toEqual([3, { firstIndex: 2, throughIndex: 5, indexes: [3, 4, 5] }])
  HARMS['a flipped bit'](kept[1]?.path ?? '', 'xxx')
  expect(await history(1)).toEqual({ firstIndex: 5, throughIndex: 5, indexes: [5] })
})

test('the store keeps its positions when it writes its journal again', async () => {
  const [store, position] = [
    new PositionStore(dataDir),
    { recovery: 0, run: 1, last: { raftId: 'one', term: 2, index: 3 } },
  ]
  const many = (value?: typeof position) => new Map(Array.from({ length: 600 }, (_, at) => [`${at}`, value]))
  for (const changes of [new Map([['kept', position]]), many(position), many(), new Map([['last', position]])])
    await store.commit(changes)
  const read = new PositionStore(dataDir)
  expect(['kept', '7', 'last'].map((id) => read.get(id))).toEqual([position, undefined, position])
  expect(readdirSync(join(dataDir, 'sleepers')).sort()).toEqual(['head.json', 'positions.2'])
})

describe('a sleeper with a synced WAL', () => {
  const store = (name = ''): string => join(dataDir, 'sleepers', name)
  const saved = (): string => join(top, 'saved')
  const setBack = (name: string): void => {
    rmSync(join(dataDir, name), { recursive: true })
    cpSync(join(saved(), name), join(dataDir, name), { recursive: true })
  }
  beforeEach(async () => {
    await write(CREATE, insert('in the file', 5_000))
    await host.sleepers.fold(NAME)
    await write('CREATE TABLE u (v)')
    await host.sleepers.sync(1)
    cpSync(dataDir, saved(), { recursive: true })
    await write("INSERT INTO u VALUES ('in the WAL')")
    await host.sleepers.sync(2)
  })

  test.each<[string, 'rows' | 'state', () => void]>([
    ['a flipped bit in a frame', 'rows', () => HARMS['a flipped bit'](files().wal, 'in the WAL')],
    ['a short WAL', 'rows', () => truncateSync(files().wal, statSync(files().wal).size - 1)],
    ['no WAL', 'rows', () => rmSync(files().wal)],
    ['no stop record', 'rows', () => rmSync(files().stopped)],
    ['an older directory', 'rows', () => setBack(NAME)],
    ['an older store', 'state', () => setBack('sleepers')],
    ['no store', 'state', () => rmSync(store(), { recursive: true })],
    [
      'no store and no witness',
      'state',
      () => [store(), files().witness].map((path) => rmSync(path, { recursive: true })),
    ],
    ['a damaged head of the store', 'state', () => HARMS['a flipped bit'](store('head.json'), '2,')],
    ['a damaged journal of the store', 'state', () => HARMS['a flipped bit'](store('positions.1'), '6,')],
  ])('takes no part with %s', async (_, kind, harm) => {
    const delta = writer.delta(await position(), insert('a'))
    harm()
    restart()
    // A new store must not make the WAL look unsynced.
    await host.sleepers.sync(3)
    const damage = { damage: { kind } }
    expect(await host.sleepers.append(NAME, delta)).toMatchObject({ refused: 'damage', ...damage })
    expect(await host.sleepers.fold(NAME)).toMatchObject(damage)
    expect(await verify()).toMatchObject(damage)
    expect(await newsOfStart()).toMatchObject({ type: 'replicaDamaged', ...damage })
    await expect(host.newReplicas.copies.check({ name: NAME, clusterId, run: 0, raftId: 'one' })).rejects.toThrow(
      'cannot be copied',
    )
    await host.remove(NAME, { reason: 'deleted', ended: 1 })
    const removed = await new RemovedReplicas(dataDir).list()
    expect(removed.map(({ position }) => position?.index)).toEqual(kind === 'rows' ? [] : [6])
  })

  test.each<[string, () => void]>([
    ['damaged', () => writeFileSync(store('head.json'), '')],
    ['deleted', () => rmSync(store(), { recursive: true })],
    ['an older copy', () => setBack('sleepers')],
  ])(
    'is reported, and the caller learns of the loss until it stores a state, when the store is %s',
    async (_, harm) => {
      harm()
      restart()
      expect([host.sleepers.stored(), await host.stopRecord(NAME)]).toEqual([{ state: 2, isLost: true }, undefined])
      await host.newReplicas.write(loneReplica('app_other', 'd'.repeat(32)))
      const other = new Writer(host.file('app_other'), top)
      await host.sleepers.append(
        'app_other',
        other.delta(await positionOf(host.sleepers.position('app_other')), CREATE),
      )
      await host.sleepers.sync()
      restart()
      expect(host.sleepers.stored()).toEqual({ state: 2, isLost: true })
      await host.sleepers.sync(3)
      restart()
      expect(host.sleepers.stored()).toEqual({ state: 3, isLost: false })
    },
  )

  test('gives a lost store its position again, if it is folded', async () => {
    await host.sleepers.fold(NAME)
    rmSync(store(), { recursive: true })
    restart()
    await position()
    await host.sleepers.sync(3)
    restart()
    const created = { clusterId, run: 0, lastIndex: 1, lastTerm: 1, voters: [] }
    expect(host.sleepers.endOf(NAME, created)).toEqual({ lastIndex: 6, lastTerm: 2 })
  })

  test('counts as damaged if its WAL is gone at the next sync', async () => {
    await write(insert('a'))
    rmSync(files().wal)
    expect(await host.sleepers.sync()).toEqual({ failed: [NAME] })
    expect(await host.sleepers.position(NAME)).toMatchObject({ refused: 'damage' })
  })

  test('gives the history no gap for a damaged frame', async () => {
    HARMS['a flipped bit'](files().wal, 'in the WAL')
    await expect(history(4)).rejects.toThrow('damaged')
  })

  test.each(['append', 'fold'])(
    'gets a damaged SQLite file mended for its next %s, and keeps its WAL',
    async (step) => {
      HARMS['a flipped bit'](files().database, 'in the file')
      await (step === 'append' ? write("UPDATE t SET v = v || 'more'") : positionOf(host.sleepers.fold(NAME)))
      expect(rowsIn(host.file(NAME))).toBe(writer.rows)
      expect(await verify()).not.toHaveProperty('mended')
    },
  )

  test('is not folded with a damaged Raft log, which the fold would hide', async () => {
    HARMS['a flipped bit'](raftLogFile(join(dataDir, NAME)), 'CurrentTerm')
    expect(await host.sleepers.fold(NAME)).toMatchObject({ damage: { kind: 'state' } })
  })

  test('is not folded if both twins are damaged', async () => {
    for (const path of [files().database, snapshotFile(join(dataDir, NAME), '2-4-0')])
      HARMS['a flipped bit'](path, 'in the file')
    expect(await host.sleepers.fold(NAME)).toMatchObject({ damage: { kind: 'rows' } })
  })

  test('leaves its last rows and their history in quarantine', async () => {
    await write(insert('not synced'))
    await host.remove(NAME, { reason: 'deleted', ended: 1 })
    const removed = new RemovedReplicas(dataDir)
    const [{ file = '', position } = {}] = await removed.list()
    expect([rowsIn(file), position?.index, await removed.verify(file)]).toEqual([writer.rows, 7, true])
    expect((await removed.readLog(clusterId, { afterIndex: 2, maxBytes: 1e6 }))?.entries).toHaveLength(5)
    expect(await host.sleepers.sync()).toEqual({ failed: [] })
  })
})

test('a full disk refuses appends, syncs and folds, and loses nothing', async () => {
  const disk = await mountSmallDisk(2 * 1024 * 1024)
  if (disk === undefined) return
  try {
    await create(join(disk.path, 'data'))
    const [from, rows] = [await write(CREATE, insert('a', 40_000)), writer.rows]
    const [delta, bytes] = [writer.delta(from, insert('b', 100_000)), statSync(files().wal).size]
    await disk.fill(64 * 1024)
    expect([await host.sleepers.append(NAME, delta), statSync(files().wal).size]).toEqual([
      { refused: 'noRoom' },
      bytes,
    ])
    await disk.fill()
    await expect(host.sleepers.sync(1)).rejects.toMatchObject({ code: 'ENOSPC' })
    expect(await host.sleepers.fold(NAME)).toEqual({ refused: 'noRoom' })
    await disk.fill(64 * 1024)
    expect([await host.sleepers.fold(NAME), rowsIn(host.file(NAME))]).toEqual([{ refused: 'noRoom' }, rows])
    await disk.free()
    await positionOf(host.sleepers.append(NAME, delta))
    await host.sleepers.sync(2)
    await host.stopAll()
    restart()
    expect([await verify(), rowsIn(host.file(NAME))]).toEqual([{}, writer.rows])
    await disk.fill(64 * 1024)
    await host.remove(NAME, { reason: 'deleted', ended: 1 })
    const [{ file = '', position } = {}] = await new RemovedReplicas(dataDir).list()
    expect([rowsIn(file), position?.index]).toEqual([writer.rows, 5])
  } finally {
    await disk.dispose()
  }
})
