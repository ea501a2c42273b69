import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import { timingOf } from '../../src/arguments/timing.js'
import type { SnapshotPolicy } from '../../src/host/snapshots/snapshot-keeper.js'
import type { RqliteBinary } from '../../src/index.js'
import { eventually } from './eventually.js'
import { addressOf, createHostBench, NAME, type TestHost } from './host-bench.js'
import type { PowerDisk } from './power-disk.js'
import type { Machine } from './power-switch.js'
import { ask, clientOf } from './replica-rows.js'

/** Longer than any test, so that only the test takes snapshots. */
const NO_LOOK_MS = 3_600_000

/** A single replica cannot lose its role, so it need not wait long before it elects itself. */
const ALONE = { ...timingOf('local'), heartbeatMs: 50, electionMs: 50, leaderLeaseMs: 50 }

/** The replicas of one database, each on its own disk, and the rows that it has acknowledged. */
export interface PowerBench {
  readonly machines: readonly [Machine, ...Machine[]]
  /** Starts the first replica, and lets the others join. */
  found(count?: number): Promise<void>
  /** Adds rows through the leader. Each one also changes an old page. */
  write(count: number): Promise<void>
  /** Tries once to add a row. @returns whether it was acknowledged */
  tryWrite(): Promise<boolean>
  /** Starts the replicas that are stopped, and checks the rows and the file of each. */
  expectAllRows(machines?: readonly Machine[]): Promise<void>
  dispose(): Promise<void>
}

/** Takes a snapshot as the host does by itself. */
export const snapshotOf = async ({ test, disk }: Machine): Promise<void> => {
  await test.host.logs.takeImage(NAME, { to: join(disk.path, 'image') })
}

/** Numbers from 0 to 1 that a seed repeats. */
export const randomOf = (seed: number): (() => number) => {
  let state = seed
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return (Math.imul(state ^ (state >>> 16), 0x45d9f3b) >>> 0) / 2 ** 32
  }
}

export const createPowerBench = async (
  binary: RqliteBinary,
  disks: readonly PowerDisk[],
  policy: Partial<SnapshotPolicy> = {},
): Promise<PowerBench> => {
  const places = Object.fromEntries(disks.map(({ path }, at) => [['one', 'two', 'three'][at], path]))
  const bench = await createHostBench(
    binary,
    places,
    { lookMs: NO_LOOK_MS, ...policy },
    disks.length === 1 ? ALONE : 'local',
  )
  const tests = await bench.hosts(disks.length)
  const machines = disks.map((disk, at) => ({ disk, test: tests[at] as TestHost })) as [Machine, ...Machine[]]
  const acknowledged: number[] = []
  let [lastId, leader] = [0, 0]

  const tryWrite = async (): Promise<boolean> => {
    lastId += 1
    const id = lastId
    const statements = [
      'CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, v TEXT, n INTEGER)',
      `INSERT INTO t VALUES (${id}, printf('%.1500c', 'x'), 0)`,
      `UPDATE t SET n = n + 1 WHERE id = (SELECT max(id) FROM t WHERE id <= max(${id} / 2, (SELECT min(id) FROM t)))`,
    ].map((sql) => ({ sql }))
    const client = tests[leader]?.host.get(NAME)?.client
    const results = await client?.execute(statements, { transaction: true }).catch(() => undefined)
    const isDone = results?.every(({ error }) => error === undefined) === true
    if (isDone) acknowledged.push(id)
    else leader = (leader + 1) % tests.length
    return isDone
  }
  const write = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at += 1) await eventually('a leader takes a write', tryWrite)
  }
  const expectRowsOn = async ({ test }: Machine): Promise<void> => {
    const last = acknowledged.at(-1)
    await eventually('it has applied its log', async () => (await ask(test, 'SELECT max(id) FROM t', 'none')) === last)
    const { results } = await clientOf(test).query([{ sql: 'SELECT id FROM t' }], { level: 'none' })
    const ids = new Set(results[0]?.rows.flat())
    expect(acknowledged.filter((id) => !ids.has(id))).toEqual([])
    // Each write has added one row and one to the sum, so an old page shows, and so does an entry that was applied twice.
    expect(await ask(test, 'SELECT sum(n) - count(*) FROM t', 'none')).toBe(0)
    expect(await ask(test, 'PRAGMA integrity_check', 'none')).toBe('ok')
  }
  return {
    machines,
    write,
    tryWrite,
    found: async (count = tests.length) => {
      const [first, ...others] = tests.slice(0, count) as [TestHost, ...TestHost[]]
      await first.bring({ kind: 'bootstrap' })
      await Promise.all(others.map((test) => test.bring({ kind: 'join', addresses: [addressOf(first)] })))
    },
    expectAllRows: async (some = machines) => {
      const stopped = some.filter(({ test }) => test.host.get(NAME) === undefined)
      await Promise.all(stopped.map(({ test }) => restart(test)))
      await write(1)
      for (const machine of some) await expectRowsOn(machine)
    },
    dispose: async () => {
      await bench.dispose()
      await Promise.all(tests.map(({ dataDir }) => rm(dataDir, { recursive: true, force: true })))
    },
  }
}

/** Starts a replica again. @returns when it is ready. @throws Error with what the host reports instead */
export const restart = async (test: TestHost): Promise<void> => {
  const from = test.told.length
  test.start({ kind: 'restart' })
  await eventually('the host reports', () => test.told.length > from)
  const { what, detail } = test.told[from] ?? {}
  if (what !== 'ready') throw new Error(`${what}: ${detail}`)
}
