import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { HostedSleepers } from '../src/host/hosted-sleepers.js'
import type { FileOffer, ReplicaHost, SleeperOutcome } from '../src/index.js'
import { currentTerm } from '../src/internals/raft-log.js'
import { replicaFiles } from '../src/internals/replica-files.js'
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

const binary = await binaryUnderTest()

let top: string
let source: ReplicaHost
let lagging: ReplicaHost
let writer: Writer
let created: StopRecord

const write = (...statements: string[]) => appendAll([source], writer, statements, 3)
const position = (host = lagging) => positionOf(host.sleepers.position(NAME))
const offer = async (): Promise<FileOffer> => (await source.sleepers.offer(NAME, await position())) as FileOffer
const take = async (offered: FileOffer, change = (piece: Uint8Array) => piece): Promise<SleeperOutcome> =>
  lagging.sleepers.takeNewer(NAME, {
    of: await position(),
    offer: offered,
    fetchPiece: (offset) => source.sleepers.readOffer(offered.id, offset).then(change),
  })
const inTransit = (): readonly string[] =>
  ['source', 'lagging']
    .map((own) => join(top, own, 'transfers'))
    .flatMap((path) => (existsSync(path) ? readdirSync(path) : []))

beforeEach(async () => {
  top = mkdtempSync(join(tmpdir(), 'dbcluster-newer-'))
  const create = async (name: string): Promise<ReplicaHost> => {
    await raiseLevel(join(top, name))
    const host = hostOn(join(top, name), binary)
    await host.newReplicas.write(loneReplica())
    return host
  }
  ;[source, lagging] = [await create('source'), await create('lagging')]
  created = (await lagging.stopRecord(NAME)) as StopRecord
  writer = new Writer(source.file(NAME), top)
  await appendAll([source, lagging], writer, [CREATE, insert('common', 20_000)], 2)
})
afterEach(async () => {
  await Promise.all([source.stopAll(), lagging.stopAll()])
  rmSync(top, { recursive: true })
})

test.each([
  ['has grown', [insert('a', 2_500_000)]],
  ['has shrunk', ['DELETE FROM t; VACUUM']],
  ['is the same', ['SELECT 1']],
])('a sleeper takes a file that %s, durably, and then the next delta', async (_, statements) => {
  const { lastIndex } = await write(...statements)
  expect(await take(await offer())).toMatchObject({ position: { lastIndex, lastTerm: 3, frames: 0 } })
  lagging = hostOn(join(top, 'lagging'), binary)
  expect(await lagging.integrity.verify({ name: NAME, stopped: created })).toEqual({ checksum: expect.any(Number) })
  expect(lagging.sleepers.endOf(NAME, created)).toEqual({ lastIndex, lastTerm: 3 })
  await appendAll([source, lagging], writer, [insert('next')])
  expect([rowsIn(lagging.file(NAME)), inTransit()]).toEqual([writer.rows, []])
})

test('an offer keeps its content while its source takes deltas and is folded', async () => {
  await write(insert('a', 2_500_000))
  await source.sleepers.fold(NAME)
  const { lastIndex } = await write(insert('b'))
  const [offered, rows] = [await offer(), writer.rows]
  await write("UPDATE t SET v = 'c' || v")
  await source.sleepers.fold(NAME)
  expect([await take(offered), rowsIn(lagging.file(NAME))]).toMatchObject([{ position: { lastIndex } }, rows])
})

test('a newer file lowers no term', async () => {
  await lagging.sleepers.fold(NAME)
  await lagging.sleepers.takeVoters(NAME, { term: 9, recovery: 0, voters: loneReplica().voters })
  await write(insert('a'))
  await positionOf(take(await offer()))
  expect(await currentTerm(join(top, 'lagging', NAME))).toBe(9)
})

test('only a later state of the same sleep is offered and taken', async () => {
  expect(await offer()).toBeUndefined()
  await write(insert('a'))
  const [from, offered] = [await position(), await offer()]
  for (const other of [{ clusterId: 'd' }, { recovery: 1 }, { run: 1 }, { voters: ['two'] }]) {
    expect(await source.sleepers.offer(NAME, { ...from, ...other })).toBeUndefined()
    const newer = {
      of: { ...from, ...other },
      offer: offered,
      fetchPiece: () => Promise.reject(new Error('it has one')),
    }
    expect(await lagging.sleepers.takeNewer(NAME, newer)).toEqual({ refused: 'otherState' })
  }
  await positionOf(take(offered))
  expect(await take(offered)).toEqual({ refused: 'passed' })
})

test('damage does not spread', async () => {
  const before = await position()
  await write(insert('in the WAL', 1_500_000))
  await expect(take(await offer(), (piece) => piece.fill(1, 0, 1))).rejects.toThrow('checksum')
  HARMS['a flipped bit'](replicaFiles(join(top, 'source', NAME)).wal, 'in the WAL')
  expect([await offer(), await position(), inTransit()]).toMatchObject([{ kind: 'rows' }, before, []])
})

test('a replica that has started offers the snapshot of its start', async () => {
  const { lastIndex, clusterId } = await write(insert('a'))
  await source.sleepers.fold(NAME)
  // The steps of a start, up to its process.
  await (source.sleepers as unknown as HostedSleepers).files.release(NAME, clusterId)
  rmSync(replicaFiles(join(top, 'source', NAME)).stopped)
  source = hostOn(join(top, 'source'), binary)
  expect(await source.sleepers.foldedAt(NAME)).toMatchObject({ index: lastIndex })
  expect(await source.sleepers.offer(NAME, { ...(await position()), voters: ['two'] })).toBeUndefined()
  await positionOf(take(await offer()))
  expect(rowsIn(lagging.file(NAME))).toBe(writer.rows)
})
