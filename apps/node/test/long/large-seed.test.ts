import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createLocalNetwork, type LocalNetwork, type LocalNode } from '../support/local-network.js'

const MEGABYTES = Math.min(200 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1), 500)

let network: LocalNetwork
let node: LocalNode

beforeAll(async () => {
  network = await createLocalNetwork()
  node = await network.start('NodeA')
  await network.start('NodeB')
  await network.start('NodeC')
})
afterAll(() => network?.stop())

test(`a database of ${MEGABYTES} MB takes the place of one that serves until then`, async () => {
  await node.coordinator.ask({ kind: 'ensure', name: 'app_source' })
  await network.run('app_source', 'CREATE TABLE t (a, b)')
  // In parts that Raft replicates in less than a heartbeat's time.
  for (let part = 0; part < MEGABYTES / 10; part += 1)
    await network.run(
      'app_source',
      `INSERT INTO t WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10) SELECT i, zeroblob(1000000) FROM n`,
    )
  const seed = await node.writeSeed(await network.copy('app_source'))
  await node.coordinator.ask({ kind: 'delete', name: 'app_source' })
  await node.coordinator.ask({ kind: 'ensure', name: 'app_big' })
  await network.run('app_big', 'CREATE TABLE t (a)', 'INSERT INTO t VALUES (0)')
  const count = async (): Promise<unknown> => (await network.run('app_big', 'SELECT count(*) FROM t'))[0]?.[0]
  let isDone = false
  const seeding = node.coordinator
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
