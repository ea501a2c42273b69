import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createLocalNetwork, type LocalNetwork, type LocalNode } from '../support/local-network.js'

const { DBCLUSTER_TEST_REPEAT: repeat = 1, DBCLUSTER_TEST_VARIANTS: variants } = process.env
const MEGABYTES = Math.min((variants === 'first' ? 20 : 200) * Number(repeat), 500)

/** Three nodes, with replicas of each database on all of them. The tests follow one another. */
let network: LocalNetwork
let nodeA: LocalNode
let nodeB: LocalNode
/** A SQLite file with a table `t` that has the rows 1 to 3. */
let file: Buffer

beforeAll(async () => {
  network = await createLocalNetwork({ creationTimeoutMs: 30_000 })
  nodeA = await network.start('NodeA')
  nodeB = await network.start('NodeB')
  await network.start('NodeC')
  await nodeA.coordinator.ask({ kind: 'ensure', name: 'app_source' })
  await network.run('app_source', 'CREATE TABLE t (a DEFAULT 1000000)', 'INSERT INTO t VALUES (1), (2), (3)')
  file = await network.copy('app_source')
})
afterAll(() => network?.stop())

const rowsOf = async (name: string): Promise<unknown> => (await network.run(name, 'SELECT a FROM t ORDER BY a')).flat()

test('a new database begins with what a file holds, on all its replicas', async () => {
  const seed = await nodeB.writeSeed(file)
  const { record } = await nodeB.coordinator.ask({ kind: 'seed', name: 'app_new', seed, bytes: file.length })
  expect(record).toMatchObject({ name: 'app_new', established: true, decree: { seed } })
  expect(await rowsOf('app_new')).toEqual([1, 2, 3])
})

test.each([
  ['a newer', 'app_newer', 3_099_000],
  ['the same', 'app_damaged', undefined],
])(
  'a file of %s SQLite that rqlited cannot open is refused with its reason, and the name stays free',
  async (_, name, writer) => {
    const bad = Buffer.from(file.toString('latin1').replace('1000000', '1x00000'), 'latin1')
    if (writer !== undefined) bad.writeUInt32BE(writer, 96)
    const seeding = nodeA.coordinator.ask({
      kind: 'seed',
      name,
      seed: await nodeA.writeSeed(bad),
      bytes: file.length,
    })
    await expect(seeding).rejects.toMatchObject({
      code: 'CREATION_FAILED',
      message: expect.stringContaining('unrecognized token: "1x00000"'),
    })
    const { record } = await nodeB.coordinator.ask({ kind: 'ensure', name })
    expect(record.decree.seed).toBeUndefined()
  },
)

test('a database that lives is replaced once the new one is whole, and serves until then', async () => {
  await nodeA.coordinator.ask({ kind: 'ensure', name: 'app_old' })
  await network.run('app_old', 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (0)')
  const before = nodeA.coordinator.database('app_old')
  const seeding = nodeB.coordinator.ask({
    kind: 'seed',
    name: 'app_old',
    seed: await nodeB.writeSeed(file),
    bytes: file.length,
  })
  expect(await rowsOf('app_old')).toEqual([0])
  const { record } = await seeding
  expect(record.decree.generation).toBe((before?.decree.generation ?? 0) + 1)
  expect(await rowsOf('app_old')).toEqual([1, 2, 3])
  expect(network.warnings).not.toContain('The ports of a replica are taken')
})

test(`a database of ${MEGABYTES} MB takes the place of one that serves until then`, async () => {
  await nodeA.coordinator.ask({ kind: 'ensure', name: 'app_large' })
  await network.run('app_large', 'CREATE TABLE t (a, b)')
  // In parts that Raft replicates in less than a heartbeat's time.
  for (let part = 0; part < MEGABYTES / 10; part += 1)
    await network.run(
      'app_large',
      `INSERT INTO t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10) SELECT i, zeroblob(1000000) FROM n`,
    )
  const seed = await nodeA.writeSeed(await network.copy('app_large'))
  await nodeA.coordinator.ask({ kind: 'delete', name: 'app_large' })
  await nodeA.coordinator.ask({ kind: 'ensure', name: 'app_big' })
  await network.run('app_big', 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (0)')
  const count = async (): Promise<unknown> => (await network.run('app_big', 'SELECT count(*) FROM t'))[0]?.[0]
  let isDone = false
  const seeding = nodeA.coordinator
    .ask({ kind: 'seed', name: 'app_big', seed, bytes: MEGABYTES * 1_000_000 })
    .finally(() => {
      isDone = true
    })
  let served = 0
  for (; !isDone; await pause(50)) if ((await count()) === 1) served += 1
  await seeding
  expect(await count()).toBe(MEGABYTES)
  expect(served).toBeGreaterThan(0)
})

test('a node that dies while its file is loaded leaves the database as it was, and the next attempt works', async () => {
  const nodeD = await network.start('NodeD')
  const before = nodeB.coordinator.database('app_old')?.decree
  const seeding = nodeD.coordinator.ask({
    kind: 'seed',
    name: 'app_old',
    seed: await nodeD.writeSeed(file),
    bytes: file.length,
  })
  const outcome = seeding.then(
    () => 'replaced',
    () => 'refused',
  )
  const loads = new Promise<void>((resolve) => {
    const stop = nodeB.coordinator.onChanged((change) => {
      const record = change.type === 'recordChanged' ? change.record : undefined
      if (record?.kind !== 'database' || record.name !== 'app_old.next') return
      if (record.decree.generation <= (before?.generation ?? 0)) return
      stop()
      resolve()
    })
  })
  await Promise.race([loads, outcome])
  await nodeD.kill()
  expect(await outcome).toBe('refused')
  expect(nodeB.coordinator.database('app_old')?.decree).toEqual(before)
  expect(await rowsOf('app_old')).toEqual([1, 2, 3])
  const { record } = await nodeB.coordinator.ask({
    kind: 'seed',
    name: 'app_old',
    seed: await nodeB.writeSeed(file),
    bytes: file.length,
  })
  expect(record.decree.clusterId).not.toBe(before?.clusterId)
  expect(await rowsOf('app_old')).toEqual([1, 2, 3])
})
