import { TIMES } from '@dbcluster/sql/time-expressions'
import { inTurn, REPEAT, signalProcess, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { BUSY, describeBusyTable } from '../suites/busy-table.js'
import { describeProtection } from '../suites/protection.js'
import { type DatabaseHashes, databaseHashes, distinct } from '../support/dump.js'
import { failure } from '../support/errors.js'
import { REFUSED, writeEverything } from '../support/every-construct.js'
import { killAll, leaderOf } from '../support/placement.js'
import { localValue, pastNode, replicasOf } from '../support/rqlite-view.js'

/** As POSIX has them, so that no file of time zones is needed (https://pubs.opengroup.org, environment variable TZ). */
const TIME_ZONES = ['UTC0', 'JST-9', 'EST5EDT,M3.2.0,M11.1.0']
/** Sleeps of one database. */
const SLEEPS = 2 * REPEAT

/** Three nodes in three time zones, with a replica each: what is written through one is the same on all, for ever. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ gateway: false, launcher: (index) => ['env', `TZ=${TIME_ZONES[index]}`] })
})
afterAll(() => cluster?.stop())

const SAME = { nodes: 1, rqliteds: 1 }

const stopAndStart = async (indexes: readonly number[]): Promise<void> => {
  const nodes = cluster.nodes.filter(({ index }) => indexes.includes(index))
  await Promise.all(nodes.map((node) => node.kill('SIGTERM')))
  await Promise.all(nodes.map((node) => node.start()))
}

const killAndStart = async (indexes: readonly number[]): Promise<void> => {
  const nodes = cluster.nodes.filter(({ index }) => indexes.includes(index))
  await Promise.all(nodes.map(killAll))
  // One that a dying node had just started.
  for (const rqlited of cluster.rqliteds()) if (indexes.includes(rqlited.node)) signalProcess(rqlited, 'SIGKILL')
  await Promise.all(nodes.map((node) => node.start()))
}

describe('what differs by time, chance or replica', () => {
  const database = 'written'
  let before: DatabaseHashes
  beforeAll(async () => {
    await writeEverything(cluster, database)
    before = await databaseHashes(cluster, database)
  })

  test('is the same on all three, read from each', async () => {
    expect(distinct(before)).toEqual(SAME)
    const [replica] = replicasOf(cluster, database)
    if (replica === undefined) throw new Error('no process')
    expect(await localValue(replica, 'SELECT count(v) FROM r')).toBeGreaterThan(TIMES.length)
    expect(await localValue(replica, 'SELECT count(*) FROM d WHERE c0 IS NOT NULL AND c1 IS NOT NULL')).toBe(6)
  })

  test('which the comparison would tell: a write that passes the node by makes the copies differ', async () => {
    const schema = 'CREATE TABLE IF NOT EXISTS raw (v)'
    await cluster.ask(0, { op: 'createTable', database: 'raw', schema })
    const leader = await leaderOf(cluster, 0, 'raw')
    const replica = replicasOf(cluster, 'raw').find(({ node }) => node === leader)
    if (replica === undefined) throw new Error('no leader')
    await pastNode([replica], 'execute', ["INSERT INTO raw VALUES (julianday('now') || lower(hex(randomblob(8))))"])
    expect(distinct(await databaseHashes(cluster, 'raw'))).toEqual({ nodes: 3, rqliteds: 3 })
    await cluster.ask(0, { op: 'delete', database: 'raw' })
  })

  test('is refused where no one value can stand for it, and nothing happens', async () => {
    for (const [turn, sql] of REFUSED.entries()) {
      const refused = await failure(cluster.ask(turn % 3, { op: 'execute', database, statement: { sql } }))
      expect([sql, refused]).toEqual([sql, 'NONDETERMINISTIC_SQL'])
    }
    const statement = { sql: 'INSERT INTO r(id) VALUES (?)', args: [9223372036854775807n] }
    expect(await failure(cluster.ask(0, { op: 'execute', database, statement }))).toBe('NONDETERMINISTIC_SQL')
    const computed = { sql: 'INSERT INTO r(id) SELECT 9223372036854775806 + 1' }
    expect(await failure(cluster.ask(1, { op: 'execute', database, statement: computed }))).toBe('NONDETERMINISTIC_SQL')
    expect(await databaseHashes(cluster, database)).toEqual(before)
  })

  test('includes the id after the largest one, whatever a comment says about AUTOINCREMENT', async () => {
    const execute = (sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
    await execute('CREATE TABLE commented (id INTEGER PRIMARY KEY, -- no AUTOINCREMENT\n v)')
    expect(await failure(execute('INSERT INTO commented VALUES (9223372036854775807, 1)'))).toBe('NONDETERMINISTIC_SQL')
    await execute('INSERT INTO commented (v) VALUES (2)')
    before = await databaseHashes(cluster, database)
    expect(distinct(before)).toEqual(SAME)
  })

  test(`sleeps and wakes ${SLEEPS} times, with a row more each time, and is what it was`, async () => {
    for (let round = 0; round < SLEEPS; round += 1) {
      const [writer, reader] = [round % 3, (round + 1) % 3]
      await cluster.ask(writer, { op: 'execute', database, statement: { sql: 'INSERT INTO d DEFAULT VALUES' } })
      before = await databaseHashes(cluster, database, reader)
      expect(distinct(before)).toEqual(SAME)
      await cluster.ask(writer, { op: 'hibernate', database })
      expect(replicasOf(cluster, database)).toEqual([])
      expect(await databaseHashes(cluster, database, reader)).toEqual(before)
    }
  })

  // In CI, one node stops here, and all are killed below.
  test.each(
    inTurn([
      ['stops and starts', stopAndStart],
      ['is killed together with its rqlited', killAndStart],
    ] as const),
  )('stays what it was when one node after the other %s', async (_, restart) => {
    for (const index of inTurn([0, 1, 2])) {
      await restart([index])
      expect(await databaseHashes(cluster, database, index)).toEqual(before)
    }
  })

  describeBusyTable(() => cluster)

  test.each(
    inTurn([
      ['is killed', killAndStart],
      ['stops', stopAndStart],
    ] as const),
  )('stays what it was when everything %s and starts again', async (_, restart) => {
    const busy = await databaseHashes(cluster, BUSY)
    await restart([0, 1, 2])
    expect(await databaseHashes(cluster, BUSY)).toEqual(busy)
    expect(await databaseHashes(cluster, database)).toEqual(before)
  })
})

describeProtection(() => cluster)
