import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { nodeAt } from '../support/placement.js'
import { retried, rowsAt, rowsByHttp } from '../support/rows.js'
import { localRows, replicasOf } from '../support/rqlite-view.js'

const NODES = [0, 1, 2]

/** Three nodes on which no write wakes a database without a reason. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    gateway: false,
    sets: ['database.hibernation_timeout=0', 'http.listen=127.0.0.1:0', 'http.processes=1'],
    launcher: () => ['env', 'DBCLUSTER_SHARED_LOG=always'],
  })
})
afterAll(() => cluster?.stop())

const execute = (node: number, database: string, sql: string) =>
  cluster.answer(node, { op: 'execute', database, statement: { sql } })

/** A database that has never run, with the table of numbers. */
const makeSleeper = async (database: string): Promise<void> => {
  await retried(database, () => cluster.ask(0, { op: 'create', database, owner: 'test', wake: false }))
  await retried(database, () => execute(0, database, 'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY, v)'))
}

const insert = (node: number, database: string, n: number) =>
  execute(node, database, `INSERT INTO rows (n) VALUES (${n})`)

const insertSoon = (node: number, database: string, n: number) =>
  retried(`${n} is written`, () => execute(node, database, `INSERT OR IGNORE INTO rows (n) VALUES (${n})`))

const upTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1)

const expectAsleep = async (database: string): Promise<void> => {
  expect(replicasOf(cluster, database).map(({ node }) => node)).toEqual([])
  expect(await cluster.ask(0, { op: 'status', database })).toMatchObject({ status: 'hibernating' })
}

const expectOnAllReplicas = async (database: string, numbers: readonly number[]): Promise<void> => {
  await retried('it wakes', () => cluster.ask(0, { op: 'wake', database }))
  await allActive(cluster, 0, database)
  for (const replica of replicasOf(cluster, database))
    expect((await localRows(replica, 'SELECT n FROM rows ORDER BY n')).flat()).toEqual(numbers)
  expect(replicasOf(cluster, database)).toHaveLength(3)
}

test('a sleeper takes writes at each node, and each read sees them', async () => {
  await makeSleeper('plain')
  for (const n of upTo(9)) {
    expect((await insert(n % 3, 'plain', n)).result).toMatchObject({ rowsAffected: 1, lastInsertId: n })
    for (const node of NODES) {
      expect(await rowsAt(cluster, node, 'plain', n % 2 === 0 ? 'strong' : 'weak')).toEqual(upTo(n))
      expect(await rowsByHttp(cluster, node, 'plain', 'weak')).toEqual(upTo(n))
    }
  }
  await expect(insert(1, 'plain', 9)).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_PRIMARYKEY' })
  await expectAsleep('plain')
})

test('a follower that reads from its own file loses its lease before the next write', async () => {
  const { servedBy: writer } = (await insert(0, 'plain', 10)).meta
  const { index, peerId } = cluster.nodes.filter((node) => node.peerId !== writer)[0] as TestCluster['nodes'][0]
  const read = () =>
    cluster.answer(index, { op: 'query', database: 'plain', statement: { sql: 'SELECT max(n) FROM rows' } })
  for (const n of [11, 12]) {
    await eventually('the follower reads its file', async () => (await read()).meta.servedBy === peerId)
    await insert(0, 'plain', n)
    expect((await read()).result.rows).toEqual([[n]])
  }
  await expectAsleep('plain')
})

test('a serving process that reads often sees the next write', async () => {
  await makeSleeper('served')
  for (const n of upTo(3)) {
    await insert(0, 'served', n)
    for (const node of NODES)
      for (const _ of upTo(5)) expect(await rowsByHttp(cluster, node, 'served', 'weak')).toEqual(upTo(n))
  }
  await expectAsleep('served')
})

test('a wake has all writes on all replicas, and the next sleep takes more', async () => {
  await expectOnAllReplicas('plain', upTo(12))
  await insert(2, 'plain', 13)
  await hibernate(cluster, 0, 'plain')
  for (const node of NODES) expect(await rowsAt(cluster, node, 'plain')).toEqual(upTo(13))
  await insertSoon(1, 'plain', 14)
  await expectAsleep('plain')
  await expectOnAllReplicas('plain', upTo(14))
})

test('an open transaction on a sleeper is whole or absent', async () => {
  await makeSleeper('open')
  const step = (n: number) => ({
    op: 'interact' as const,
    database: 'open',
    statements: [{ sql: `INSERT INTO rows (n) VALUES (${n})` }],
  })
  for (const end of ['rollback', 'commit'] as const) {
    const { transaction } = await cluster.ask(1, step(1))
    expect(await rowsAt(cluster, 2, 'open')).toEqual([])
    await cluster.ask(1, { ...step(2), transaction: transaction as string, end })
  }
  expect(await rowsAt(cluster, 0, 'open')).toEqual([1, 2])
  await expectAsleep('open')
})

test('a write that only rqlited can run wakes its database', async () => {
  await execute(2, 'open', 'VACUUM')
  expect(replicasOf(cluster, 'open').length).toBeGreaterThan(1)
  expect(await rowsAt(cluster, 0, 'open')).toEqual([1, 2])
})

test('an open transaction that only rqlited can commit is rolled back, and succeeds when it is repeated', async () => {
  await makeSleeper('large')
  const run = async (): Promise<unknown> => {
    const statements = [{ sql: 'INSERT INTO rows VALUES (1, zeroblob(5000000))' }]
    const { transaction = '' } = await cluster.ask(1, { op: 'interact', database: 'large', statements })
    return cluster.ask(1, { op: 'interact', database: 'large', transaction, statements: [], end: 'commit' })
  }
  await expect(run()).rejects.toMatchObject({ code: 'TRANSACTION_NOT_FOUND', details: { fate: 'rolledBack' } })
  await allActive(cluster, 1, 'large')
  await run()
  expect(await rowsAt(cluster, 0, 'large')).toEqual([1])
})

test('the WAL is folded while writes go on', async () => {
  await makeSleeper('folded')
  const filled = (n: number) => execute(n % 3, 'folded', `INSERT INTO rows VALUES (${n}, zeroblob(100000))`)
  await Promise.all(
    [0, 1].map(async (lane) => {
      for (const n of upTo(60)) if (n % 2 === lane) await filled(n)
    }),
  )
  for (const { dataDir } of cluster.nodes) {
    const file = join(dataDir, `${cluster.app}_folded`, 'rqlite', 'db.sqlite')
    await eventually('the file has grown', async () => existsSync(file) && statSync(file).size > 1_000_000)
  }
  await expectAsleep('folded')
  await expectOnAllReplicas('folded', upTo(60))
})

test('writes go on without the node of the writer, which catches up when it returns', async () => {
  await makeSleeper('killed')
  const { servedBy } = (await insert(0, 'killed', 1)).meta
  const writer = nodeAt(
    cluster,
    cluster.nodes.findIndex(({ peerId }) => peerId === servedBy),
  )
  await writer.kill('SIGKILL')
  for (const { pid, node } of cluster.rqliteds()) if (node === writer.index) process.kill(pid, 'SIGKILL')
  await insertSoon((writer.index + 1) % 3, 'killed', 2)
  await writer.start()
  await cluster.settled()
  expect(await rowsAt(cluster, writer.index, 'killed', 'weak')).toEqual([1, 2])
  await expectOnAllReplicas('killed', [1, 2])
})

test('an acknowledged write survives a kill of all nodes before any has synced it', async () => {
  await makeSleeper('unsynced')
  for (const n of upTo(3)) await insertSoon(0, 'unsynced', n)
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
  for (const { pid } of cluster.rqliteds()) process.kill(pid, 'SIGKILL')
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
  for (const node of NODES)
    await retried('it is read', async () => expect(await rowsAt(cluster, node, 'unsynced', 'weak')).toEqual(upTo(3)))
  await expectOnAllReplicas('unsynced', upTo(3))
})
