import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Database } from '@dbcluster/client'
import { eventually, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { nodeAt } from '../support/placement.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 1, sets: ['database.replication_factor=1'] })
})
afterAll(() => cluster?.stop())

const MIB = 1024 * 1024
const STATE = 'SELECT sum(n), min(n) = max(n) FROM t'

/** Reads the same state again and again. @returns the code of the error that ended the transaction */
const readFor = async (database: Database, goesOn: (reads: number) => boolean): Promise<string> => {
  const transaction = database.begin({ immediate: false })
  const states = new Set<string>()
  try {
    for (let reads = 0; goesOn(reads); reads += 1) {
      states.add(JSON.stringify((await transaction.execute(STATE)).rows?.map(Object.values)))
      await pause(50)
    }
    await transaction.commit()
    return 'ok'
  } catch (error) {
    return (error as { code: string }).code
  } finally {
    expect([...states].join()).toMatch(/^(?:\[\[\d+,1\]\])?$/)
  }
}

/** Writes beside three readers whose transactions overlap, until the WAL has started over. A failed write fails the test. */
const play = async (name: string, rowBytes: number, readsEach: number) => {
  const database = await eventually(`${name} is created`, () => cluster.client().database(name))
  await database.transaction(['CREATE TABLE t (n, filler)', 'INSERT INTO t (n) VALUES (0), (0)'])
  const wal = join(nodeAt(cluster, 0).dataDir, `${cluster.app}_${name}`, 'rqlite', 'db.sqlite-wal')
  const peaks: number[] = []
  const ends: string[] = []
  const isRunning = () => peaks.length < REPEAT
  const write = async () => {
    for (let before = 0; isRunning(); await pause(50)) {
      await database.execute(`UPDATE t SET n = n + 1, filler = printf('%.*c', ${rowBytes}, n % 10)`)
      const { size } = statSync(wal)
      if (size < before && before >= 4 * MIB) peaks.push(before)
      before = size
    }
  }
  const read = async (extra: number) => {
    while (isRunning()) ends.push(await readFor(database, (reads) => reads < readsEach + extra))
  }
  await Promise.all([write(), read(0), read(1), read(2)])
  return { peaks, ends }
}

test(
  'overlapping read transactions keep their state, and the WAL has a bound',
  async () => {
    const [short, long] = await Promise.all([play('short', 40_000, 2), play('long', 250_000, 100)])
    expect(new Set(short.ends)).toEqual(new Set(['ok']))
    // Long ones postpone the snapshot up to a limit. Those that are still open then end with an error.
    expect(long.ends.filter((end) => end !== 'ok' && end !== 'SQLITE_BUSY_SNAPSHOT')).toEqual([])
    expect(Math.max(...short.peaks, ...long.peaks)).toBeLessThan(256 * MIB)
  },
  300_000 * REPEAT,
)
