import { readFileSync } from 'node:fs'
import {
  eventually,
  PLAYS_ALL,
  processesBelow,
  signalProcess,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { describeNewAddresses } from '../suites/new-addresses.js'
import { describePowerCut } from '../suites/power-cut.js'
import { leaderOf, nodeAt } from '../support/placement.js'
import { deleteAll, makeRows, rowsAt, writeSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'
import { startWriters, type Writers } from '../support/writers.js'

const DATABASES = ['first', 'second']

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster()
  await Promise.all(DATABASES.map((database) => makeRows(cluster, database, [])))
})
afterAll(() => cluster?.stop())

const startAll = async (): Promise<void> => {
  await Promise.all(cluster.nodes.filter(({ running }) => !running).map((node) => node.start()))
  await cluster.settled()
}

/** Writes to every database at once, through all nodes and the gateway. */
const writers = (): Promise<readonly Writers[]> => {
  const clients = [cluster.client(0), cluster.client(1), cluster.client(2), cluster.httpClient()]
  return Promise.all(DATABASES.map((database) => startWriters(clients, database, { each: 2 })))
}

/** Every acknowledged row is there, on every replica. */
const expectAll = async (load: readonly Writers[]): Promise<void> => {
  for (const [at, database] of DATABASES.entries()) {
    const rows = await eventually(`${database} can be read`, async () => rowsAt(cluster, at, database))
    const missing = (load[at]?.acknowledged ?? []).filter((n) => !rows.includes(n))
    expect({ database, missing }).toEqual({ database, missing: [] })
    for (const node of [0, 1, 2]) {
      await eventually(
        `node ${node} has all of ${database} itself`,
        async () => (await rowsAt(cluster, node, database, 'none')).length === rows.length,
      )
    }
  }
}

const clear = async (): Promise<void> => {
  for (const database of DATABASES) {
    await cluster.ask(0, { op: 'execute', database, statement: { sql: 'DELETE FROM rows' } })
  }
}

describe('everything ends and starts again', () => {
  // After a failure, the next test would wait for a stopped node until its time limit.
  afterEach(startAll)
  afterAll(() => deleteAll(cluster))

  test('SIGTERM under load: every acknowledged row is there, and no rqlited was left', async () => {
    const load = await writers()
    await Promise.all(load.map((one) => one.reached(60)))
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
    expect(cluster.nodes.map((node) => node.exit)).toEqual(cluster.nodes.map(() => ({ code: 0, signal: null })))
    expect(cluster.rqliteds()).toEqual([])
    await Promise.all(load.map((one) => one.stop()))
    await startAll()
    await expectAll(load)
    await clear()
  })

  test('SIGTERM of the node that leads a database: others take over at once, while it still answers a slow query', async () => {
    const leader = await leaderOf(cluster, 0, 'first')
    const other = (leader + 1) % cluster.nodes.length
    // It lasts until its reader is stopped, and ends within its time limit on a busy machine.
    const sql =
      'WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 5000000) SELECT count(*) FROM c'
    const about = { op: 'query', database: 'second', statement: { sql }, consistency: 'none' } as const
    let isAnswered = false
    const slow = cluster.ask(leader, about).finally(() => {
      isAnswered = true
    })
    await eventually('it is under way', async () => {
      const { replicas } = await cluster.ask(leader, { op: 'status', database: 'second' })
      return replicas.some(({ in_flight }) => (in_flight ?? 0) > 0)
    })
    // The query stands still, so that it lasts as long as the handover does.
    const readers = await eventually('a reader runs', () => {
      const below = processesBelow(nodeAt(cluster, leader).pid)
      const found = below.filter(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('/reader.js'))
      return found.length > 0 && found
    })
    for (const reader of readers) signalProcess(reader, 'SIGSTOP')
    const stopped = nodeAt(cluster, leader).kill('SIGTERM')
    await eventually('another node leads', async () => (await leaderOf(cluster, other, 'first')) !== leader)
    await writeSoon(cluster, other, 'first', 1)
    expect(isAnswered).toBe(false)
    for (const reader of readers) signalProcess(reader, 'SIGCONT')
    // The next test starts the node again only if it has ended.
    await Promise.all([stopped, slow.catch(() => undefined)])
    expect((await slow).rows).toEqual([[5_000_000]])
    await nodeAt(cluster, leader).start()
    await cluster.settled()
    await clear()
  })

  test('SIGTERM of the node that leads a database: no write through a gateway fails', async () => {
    const leader = nodeAt(cluster, await leaderOf(cluster, 0, 'first'))
    const load = await startWriters([cluster.httpClient()], 'first', { timeoutMs: 30_000 })
    await load.reached(40)
    await leader.kill('SIGTERM')
    await load.reached(load.acknowledged.length + 40)
    const errors = [...load.errors]
    await load.stop()
    expect(errors).toEqual([])
    await leader.start()
    await cluster.settled()
    await clear()
  })

  // In CI, the test of new addresses below kills everything under load.
  if (PLAYS_ALL)
    test('SIGKILL of every node and every rqlited at once, under load', async () => {
      const load = await writers()
      await Promise.all(load.map((one) => one.reached(60)))
      for (const node of cluster.nodes) node.signal('SIGKILL')
      for (const rqlited of cluster.rqliteds()) signalProcess(rqlited, 'SIGKILL')
      await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
      // One that a dying node had just started.
      for (const rqlited of cluster.rqliteds()) signalProcess(rqlited, 'SIGKILL')
      await Promise.all(load.map((one) => one.stop()))
      await startAll()
      await expectAll(load)
      await clear()
    })

  test('SIGKILL of every node, their rqlited processes stay and are adopted', async () => {
    const load = await writers()
    await Promise.all(load.map((one) => one.reached(30)))
    const processes = DATABASES.flatMap((database) => replicasOf(cluster, database))
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
    await Promise.all(load.map((one) => one.stop()))
    expect(DATABASES.flatMap((database) => replicasOf(cluster, database))).toEqual(processes)
    await startAll()
    await expectAll(load)
    expect(DATABASES.flatMap((database) => replicasOf(cluster, database))).toEqual(processes)
  })
})

describePowerCut(() => cluster)
describeNewAddresses(() => cluster)
