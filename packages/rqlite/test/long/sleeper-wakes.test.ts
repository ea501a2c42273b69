import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { RaftPeer } from '../../src/index.js'
import { currentTerm, raftLogEnd } from '../../src/internals/raft-log.js'
import { replicaFiles } from '../../src/internals/replica-files.js'
import { eventually } from '../support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from '../support/host-bench.js'
import { ask, clientOf, directoryOf } from '../support/replica-rows.js'
import { binaryUnderTest } from '../support/rqlited.js'
import {
  appendAll,
  CREATE,
  hostOn,
  insert,
  positionOf,
  ROWS,
  raiseLevel,
  rowsIn,
  Writer,
} from '../support/sleeper-bench.js'

const binary = await binaryUnderTest()

let bench: HostBench
let one: TestHost
let two: TestHost
let three: TestHost
let four: TestHost
let all: readonly TestHost[]

const votersOf = (tests: readonly TestHost[]): RaftPeer[] =>
  tests.map((test) => ({ id: test.assignment.raftId, address: addressOf(test) }))

beforeEach(async () => {
  bench = await createHostBench(binary, {}, {}, 'local', true)
  ;[one, two, three, four] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  all = [one, two, three]
  for (const { dataDir } of [...all, four]) await raiseLevel(dataDir)
  for (const { host, decree, assignment } of all)
    await host.newReplicas.write({ name: NAME, decree, assignment, voters: votersOf(all), isChecked: true })
})
afterEach(() => bench.dispose())

const wake = (tests: readonly TestHost[]): Promise<unknown> =>
  Promise.all(tests.map((test) => test.bring({ kind: 'restart' })))

const leaderOf = async (tests: readonly TestHost[]): Promise<TestHost> => {
  let leader: TestHost | undefined
  await eventually('one leads', async () => {
    for (const test of tests) if ((await test.host.view(NAME))?.isLeader) leader = test
    return leader !== undefined
  })
  return leader as TestHost
}

const sleep = async (tests: readonly TestHost[], run: number): Promise<void> => {
  const leader = await leaderOf(tests)
  const { lastLogIndex: lastIndex } = await clientOf(leader).status()
  for (const { host } of [...tests.filter((test) => test !== leader), leader])
    expect(await host.sleep(NAME, { run, lastIndex })).toMatchObject({ lastIndex })
}

/** Appends deltas in a term above those of all these replicas. @returns the rows afterwards */
const writeAsleep = async (tests: readonly TestHost[], statements: readonly string[]): Promise<string> => {
  const [{ host, dataDir }, hosts] = [tests[0] as TestHost, tests.map((test) => test.host)]
  const positions = await Promise.all(hosts.map(({ sleepers }) => positionOf(sleepers.position(NAME))))
  await host.sleepers.fold(NAME)
  const writer = new Writer(host.file(NAME), dataDir)
  await appendAll(hosts, writer, statements, 1 + Math.max(...positions.map(({ currentTerm }) => currentTerm)))
  return writer.rows
}

const expectRows = async (tests: readonly TestHost[], rows: unknown): Promise<void> => {
  for (const test of tests) {
    await eventually(
      `${test.assignment.raftId} has the rows`,
      async () => (await ask(test, ROWS, 'none').catch(() => '')) === rows,
    )
    expect(await ask(test, 'PRAGMA integrity_check', 'none')).toBe('ok')
  }
}

/** All have these rows, and then one more that goes through Raft. */
const expectServing = async (tests: readonly TestHost[], rows: string): Promise<void> => {
  await expectRows(tests, rows)
  const leader = await leaderOf(tests)
  await clientOf(leader).execute([{ sql: insert('awake') }])
  const after = await ask(leader, ROWS)
  expect(after).not.toBe(rows)
  await expectRows(tests, after)
}

test('three replicas take deltas from run 0 on, wake with all rows, and keep one history', async () => {
  const rounds = [
    [CREATE, insert('a', 400_000), 'SELECT 1'],
    [insert('b'), 'DELETE FROM t WHERE id = 1', 'VACUUM'],
    [insert('c', 20_000)],
  ]
  const empty = join(one.dataDir, 'image')
  for (const [run, statements] of rounds.entries()) {
    await writeAsleep(all, statements)
    // The first replica folds between the two batches, and the others only when they wake.
    const rows = await writeAsleep(all, [insert(`round ${run}`)])
    await wake(all)
    await expectServing(all, rows)
    await sleep(all, run + 1)
    const records = await Promise.all(all.map(({ host }) => host.stopRecord(NAME)))
    expect(new Set(records.map((record) => record?.checksum))).toEqual(new Set([expect.any(Number)]))
  }
  expect(readFileSync(replicaFiles(directoryOf(one)).stopped, 'utf8')).toContain('currentTerm')
  const rows = await writeAsleep(all, [insert('last')])
  const { firstIndex, entries = [] } = (await two.host.logs.read(NAME, { afterIndex: 1, maxBytes: 1e7 })) ?? {}
  expect(firstIndex).toBe(2)
  writeFileSync(empty, '')
  await two.host.logs.replay({ file: empty, foreignKeys: true, entries })
  expect(rowsIn(empty)).toBe(rows)
})

test.each([0, 1])('a replica that has missed the deltas after run %i gets them from the leader', async (run) => {
  if (run > 0) await wake(all).then(() => sleep(all, run))
  await writeAsleep(all, [CREATE])
  const rows = await writeAsleep([one, two], [insert('a')])
  await wake(all)
  await expectServing(all, rows)
})

test.each([0, 1])('a replica without any delta after run %i cannot lead, and gets the rows', async (run) => {
  if (run > 0) await wake(all).then(() => sleep(all, run))
  const rows = await writeAsleep([one, two], [CREATE])
  three.rank = 0
  await wake([three, one])
  await expectServing([three, one], rows)
})

test('a replica whose uncommitted entries reach the index of a fold drops them, and follows', async () => {
  await wake(all).then(() => sleep(all, 1))
  const [stale, others] = [three, [one, two]]
  const { lastIndex } = await positionOf(stale.host.sleepers.position(NAME))
  // The others forget the next run, so only one log has its entries.
  for (const { dataDir } of others) cpSync(dataDir, `${dataDir}.saved`, { recursive: true })
  await wake(all)
  const leader = await leaderOf(all)
  for (const sql of [CREATE, insert('never'), insert('never')]) await clientOf(leader).execute([{ sql }])
  await expectRows([stale], await ask(leader, ROWS))
  for (const { host } of all) await host.halt(NAME)
  for (const { dataDir } of others) {
    rmSync(dataDir, { recursive: true })
    renameSync(`${dataDir}.saved`, dataDir)
  }
  expect(await raftLogEnd(directoryOf(stale))).toBeGreaterThanOrEqual(lastIndex + 2)
  const writer = new Writer(one.host.file(NAME), one.dataDir)
  await appendAll([one.host, two.host], writer, [CREATE, insert('a')], 1 + (await currentTerm(directoryOf(stale))))
  const { rows } = writer
  await wake(others)
  await stale.bring({ kind: 'restart' }, 'failed')
  expect(stale.told.at(-1)?.detail).toContain('never committed')
  await wake([stale])
  await expectServing(all, rows)
})

test('a copy has the deltas and their history, and takes those of the new voters', async () => {
  await writeAsleep(all, [CREATE, insert('a')])
  const before = await positionOf(one.host.sleepers.position(NAME))
  const sleeper = { name: NAME, clusterId: before.clusterId, run: 0 }
  const term = 100 + (await one.host.newReplicas.copies.check({ ...sleeper, raftId: 'one' }))
  const stopped = (await one.host.stopRecord(NAME)) as StopRecord
  const newcomer = { ...sleeper, raftId: 'four', source: 'two', decree: four.decree, recovery: 0 }
  const { checksum: _, ...older } = { ...stopped, lastIndex: 3 }
  await expect(four.host.newReplicas.copies.fetch({ ...newcomer, stopped: older })).rejects.toThrow('further writes')
  await four.host.newReplicas.copies.fetch({ ...newcomer, stopped })
  expect((await four.host.logs.read(NAME, { afterIndex: 1, maxBytes: 1e6 }))?.entries).toHaveLength(2)

  const after = [four, one, two]
  const copied = { term, recovery: 0, voters: votersOf(after) }
  for (const test of after) {
    test.copied = copied
    const position = await positionOf(test.host.sleepers.takeVoters(NAME, copied))
    expect(position).toMatchObject({ voters: ['four', 'one', 'two'], currentTerm: term })
  }
  const rows = await writeAsleep(after, [insert('b')])
  await wake([four, one])
  await expectServing([four, one], rows)
})

test('the last copy is recovered with its deltas, even without the store of positions', async () => {
  const rows = await writeAsleep(all, [CREATE, insert('a')])
  await one.host.sleepers.sync()
  rmSync(join(one.dataDir, 'sleepers'), { recursive: true })
  const restarted = { ...one, host: hostOn(one.dataDir, binary) }
  const request = { name: NAME, decree: one.decree, assignment: one.assignment, recovery: 1, despiteDamage: true }
  try {
    const news = await new Promise((listener) =>
      restarted.host.start({ ...request, start: { kind: 'recover' } }, listener),
    )
    expect(news).toEqual({ type: 'replicaReady', recovery: 1 })
    await expectServing([restarted], rows)
  } finally {
    await restarted.host.stopAll()
  }
})

test('a replica that has woken from its deltas restarts without a stop record', async () => {
  const rows = await writeAsleep(all, [CREATE, insert('a')])
  await one.host.sleepers.sync()
  await wake(all)
  await one.host.halt(NAME)
  const restarted = { ...one, host: hostOn(one.dataDir, binary) }
  const request = { name: NAME, decree: one.decree, assignment: one.assignment, start: { kind: 'restart' } } as const
  try {
    expect(await new Promise((listener) => restarted.host.start(request, listener))).toMatchObject({
      type: 'replicaReady',
    })
    await expectRows([restarted], rows)
  } finally {
    await restarted.host.stopAll()
  }
})
