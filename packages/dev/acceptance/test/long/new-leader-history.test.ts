import { eventually, startTestCluster } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { hasImage, now } from '../support/history/moments.js'
import { createSwitchedStore } from '../support/history/switched-store.js'
import { killAll, leaderOf, nodeAt, settledOn } from '../support/placement.js'

const database = 'shop'

test('the history has no gap although a new replica leads before the store has the earlier writes', async () => {
  const store = await createSwitchedStore()
  await using _ = { [Symbol.asyncDispose]: () => store.remove() }
  // On a busy machine, the database would fall asleep while the first node starts, and that node could then not read its log.
  const sets = [store.set, 'database.replication_factor=1', 'database.hibernation_timeout=0']
  await using cluster = await startTestCluster({ gateway: false, sets })
  const client = cluster.client()
  const db = await client.database(database)
  const write = async (n: number): Promise<string> => {
    await eventually(`row ${n} is written`, () => db.execute('INSERT OR IGNORE INTO t VALUES (?)', [n]))
    return (await now()).toISOString()
  }
  await db.execute('CREATE TABLE t (n INTEGER PRIMARY KEY)')
  await hasImage(cluster, database)
  const first = nodeAt(cluster, await leaderOf(cluster, 0, database))

  const moments = await store.downDuring(async () => {
    const early = await write(1)
    // The sleep takes a snapshot, which both new replicas get.
    await hibernate(cluster, 0, database)
    await write(2)
    await cluster.ask(0, { op: 'setReplication', database, replicationFactor: 3 })
    await settledOn(cluster, database, { nodes: [0, 1, 2], ask: 0 })
    await write(3)
    await allActive(cluster, 0, database)
    await killAll(first)
    const late = await write(4)
    await first.start()
    return [early, late]
  })

  await eventually('the store has all writes', () => cluster.ask(0, { op: 'shipHistory', database }), { everyMs: 200 })
  expect((await client.backups.check(database)).gaps ?? []).toEqual([])
  const rows: unknown[] = []
  for (const at of moments) {
    const as = `then-${rows.length}`
    await client.backups.restore(database, { at, as })
    rows.push((await cluster.ask(0, { op: 'query', database: as, statement: { sql: 'SELECT n FROM t' } })).rows.flat())
  }
  expect(rows).toEqual([[1], [1, 2, 3, 4]])
})
