import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals'
import type { FileOffer, ReplicaHost } from '../../src/index.js'
import { endRecordings, type Moment, record } from '../support/recorded-disk.js'

const { linkSync, mkdtempSync, readFileSync, rmSync } = await import('node:fs')
const { currentTerm, raftLogSize } = await import('../../src/internals/raft-log.js')
const { snapshotFile, storedSnapshot } = await import('../../src/internals/snapshot-store.js')
const { NAME } = await import('../support/host-bench.js')
const { randomOf } = await import('../support/power-bench.js')
const { binaryUnderTest } = await import('../support/rqlited.js')
const { appendAll, CREATE, hostOn, insert, loneReplica, positionOf, raiseLevel, rowsIn, Writer } = await import(
  '../support/sleeper-bench.js'
)

const SEED = Number(process.env.SEED ?? 1)
const binary = await binaryUnderTest()

/** What has been acknowledged. */
interface Promised {
  readonly index: number
  /** The state of the last sync, which is its index. */
  readonly state: number
}

let top: string
let rowsAt: Map<number, string>
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'dbcluster-cuts-'))
  rowsAt = new Map([[1, 'no table']])
})
afterEach(() => rmSync(top, { recursive: true }))
afterAll(endRecordings)

/** The replica is whole, has what was promised, and has the history of that. It can be folded. */
const expectWhole = async (dataDir: string, promised: Promised): Promise<void> => {
  const host = hostOn(dataDir, binary)
  const { lastIndex, lastTerm, clusterId } = await positionOf(host.sleepers.position(NAME))
  const { state = 1, isLost } = host.sleepers.stored()
  expect(isLost).toBe(false)
  expect(state).toBeGreaterThanOrEqual(promised.state)
  expect(lastIndex).toBeGreaterThanOrEqual(Math.max(promised.index, state as number))
  const expectRows = async (): Promise<void> => {
    const { checksum: _, ...findings } = (await host.integrity.verify({
      name: NAME,
      stopped: { clusterId, run: 0 },
    })) ?? { damage: 'none' }
    expect(findings).toEqual({})
    expect(rowsIn(host.file(NAME))).toBe(rowsAt.get(lastIndex))
    const { entries = [] } = (await host.logs.read(NAME, { afterIndex: 1, maxBytes: 1e6 })) ?? {}
    expect(entries.map(({ index }) => index)).toEqual([...rowsAt.keys()].filter((at) => at > 1 && at <= lastIndex))
  }
  await expectRows()
  expect(await positionOf(host.sleepers.fold(NAME))).toMatchObject({ lastIndex, frames: 0 })
  await expectRows()
  if (lastIndex === 1) return
  const directory = join(dataDir, NAME)
  expect(await storedSnapshot(directory)).toMatchObject({ index: lastIndex, term: lastTerm })
  expect([(await raftLogSize(directory)).entries, await currentTerm(directory)]).toEqual([1, lastTerm])
}

const random = randomOf(SEED)
const FAILURES = {
  'a kill': (count: number) => count - 1,
  'a power cut': () => 0,
  'a power cut that keeps some writes': (count: number) => Math.floor(random() * count),
}

const expectAt = async <Note>(
  moments: readonly Moment<Note>[],
  check: (dataDir: string, note: Note) => Promise<void>,
): Promise<void> => {
  for (const [at, { step, note, restore }] of moments.entries())
    for (const [failure, choose] of Object.entries(FAILURES)) {
      const left = join(top, 'left')
      restore(left, choose)
      await check(left, note).catch((cause: Error) => {
        throw new Error(`seed ${SEED}, ${failure} after step ${at} (${step}): ${cause.message}`, { cause })
      })
      rmSync(left, { recursive: true })
    }
}

/** Writes in two terms, which grow and shrink the file, with syncs and folds between them. */
const recordLife = async (host: ReplicaHost, dataDir: string): Promise<readonly Moment<Promised>[]> => {
  const writer = new Writer(host.file(NAME), top)
  let [promised, lastIndex] = [{ index: 1, state: 1 }, 1]
  const write = async (term: number, ...statements: string[]): Promise<void> => {
    for (const sql of statements) {
      lastIndex = (await appendAll([host], writer, [sql], term)).lastIndex
      rowsAt.set(lastIndex, writer.rows)
    }
  }
  const sync = async (): Promise<void> => {
    await host.sleepers.sync(lastIndex)
    promised = { index: lastIndex, state: lastIndex }
  }
  const fold = async (): Promise<void> => {
    await positionOf(host.sleepers.fold(NAME))
    promised = { ...promised, index: lastIndex }
  }
  const life = async (): Promise<void> => {
    await write(2, CREATE, insert('a', 9_000))
    await sync()
    await write(2, insert('b'), 'SELECT 1')
    await sync()
    await write(2, insert('c', 5_000))
    await fold()
    await write(3, 'DELETE FROM t WHERE id = 1; VACUUM')
    await sync()
    await fold()
  }
  return record(dataDir, () => promised, life)
}

const newSleeper = async (place = 'data'): Promise<[ReplicaHost, string]> => {
  const dataDir = join(top, place)
  await raiseLevel(dataDir)
  const host = hostOn(dataDir, binary)
  await host.newReplicas.write(loneReplica())
  return [host, dataDir]
}

test('after a kill or a power cut at any operation, a sleeper is whole, and has all that was synced', async () => {
  const [host, dataDir] = await newSleeper()
  const seed = join(dataDir, 'seed')
  linkSync(snapshotFile(join(dataDir, NAME), '1-1-0'), seed)
  const before = readFileSync(seed)
  const moments = await recordLife(host, dataDir)
  expect(moments.length).toBeGreaterThan(100)
  expect(readFileSync(seed).equals(before)).toBe(true)
  await expectAt(moments, expectWhole)
}, 300_000)

test('a power cut while a restarted node finishes a killed fold loses nothing either', async () => {
  const moments = await recordLife(...(await newSleeper()))
  const killed = join(top, 'killed')
  const committed = moments.find(({ step }) => step.endsWith('stopped.json.new') && step.startsWith('rename'))
  committed?.restore(killed, FAILURES['a kill'])
  expect(readFileSync(join(killed, NAME, 'stopped.json'), 'utf8')).toContain('folding')
  const finish = async (): Promise<void> => void (await positionOf(hostOn(killed, binary).sleepers.position(NAME)))
  await expectAt(await record(killed, () => committed?.note as Promised, finish), expectWhole)
}, 300_000)

test('a sleeper that takes a newer file has its own rows or the newer ones, wherever it is interrupted', async () => {
  const [[source], [host, dataDir]] = [await newSleeper('source'), await newSleeper()]
  const writer = new Writer(host.file(NAME), top)
  const of = await appendAll([source, host], writer, [CREATE, insert('a', 9_000)], 2)
  rowsAt.set(of.lastIndex, writer.rows)
  await host.sleepers.sync(1)
  const { lastIndex } = await appendAll([source], writer, ['DELETE FROM t', insert('b', 20_000)], 3)
  rowsAt.set(lastIndex, writer.rows)
  const offer = (await source.sleepers.offer(NAME, of)) as FileOffer
  let promised = of.lastIndex
  const take = async (): Promise<void> => {
    const fetchPiece = (offset: number) => source.sleepers.readOffer(offer.id, offset)
    promised = (await positionOf(host.sleepers.takeNewer(NAME, { of, offer, fetchPiece }))).lastIndex
  }
  const moments = await record(dataDir, () => promised, take)
  expect(moments.at(-1)?.note).toBe(lastIndex)
  await expectAt(moments, async (left, atLeast) => {
    const restarted = hostOn(left, binary)
    const position = await positionOf(restarted.sleepers.position(NAME))
    expect(position.lastIndex).toBeGreaterThanOrEqual(atLeast)
    const { checksum: _, ...findings } = (await restarted.integrity.verify({ name: NAME, stopped: of })) ?? {
      damage: 'none',
    }
    expect([findings, rowsIn(restarted.file(NAME))]).toEqual([{}, rowsAt.get(position.lastIndex)])
  })
}, 300_000)
