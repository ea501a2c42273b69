import { eventually, isAlive, PLAYS_ALL, rqlitedsIn, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { nodeAt } from '../support/placement.js'
import { rowsAt, writeSoon } from '../support/rows.js'
import { SteadyWriter } from '../support/steady-writer.js'

const DATABASES = Array.from({ length: PLAYS_ALL ? 12 : 8 }, (_, at) => `db${at}`)
/** Ports in each range. */
const PORTS = 6
const AT_ONCE = 3
const MAX_AWAKE = AT_ONCE + 1
const COUNT_EVERY_MS = 100

let cluster: TestCluster
beforeAll(async () => {
  const sets = [`database.max_databases=${DATABASES.length + 1}`, `database.max_awake=${MAX_AWAKE}`]
  const keys = { other: { app: 'other', scope: 'write' } } as const
  cluster = await startTestCluster({ gateway: false, databasesMax: PORTS / 2, sets, keys })
})
afterAll(() => cluster?.stop())

/** Works on a few databases at a time. With another stride, other ones are awake together. */
const forAll = async (stride: number, work: (database: string, at: number) => Promise<unknown>): Promise<void> => {
  const order = DATABASES.map((_, at) => DATABASES[(at * stride) % DATABASES.length] ?? '')
  for (let from = 0; from < order.length; from += AT_ONCE)
    await Promise.all(order.slice(from, from + AT_ONCE).map(work))
}

/** No write is repeated, so one failure fails the test. */
const insert = (node: number, database: string, n: number): Promise<unknown> =>
  cluster.ask(node, { op: 'execute', database, statement: { sql: 'INSERT INTO rows VALUES (?)', args: [n] } })

/** Another database may take its places before the last replica has started. Then it wakes again. */
const allServe = (node: number, database: string): Promise<unknown> =>
  eventually(
    `all replicas of ${database} serve`,
    async () => {
      const { replicas } = await cluster.ask(node, { op: 'wake', database })
      if (replicas.some(({ status }) => status !== 'active')) throw new Error(JSON.stringify(replicas))
      return true
    },
    { everyMs: 200 },
  )

/** A scan takes time. Processes that are still there after it have all run at the same moment. */
const processesByNode = (): readonly number[] => {
  const alive = rqlitedsIn(cluster.directory).filter(isAlive)
  return cluster.nodes.map(({ dataDir }) => alive.filter(({ data }) => data.startsWith(`${dataDir}/`)).length)
}

/** During the work, another app keeps its database busy without a failure, and no node runs more than `max_awake` processes. */
const withinPlaces = async (work: () => Promise<unknown>): Promise<void> => {
  const ofOther = (sql: string) =>
    cluster.ask(0, { op: 'execute', database: 'busy', statement: { sql } }, { credential: cluster.keys.other ?? '' })
  await ofOther('CREATE TABLE IF NOT EXISTS names (name)')
  await ofOther('DELETE FROM names')
  const writer = new SteadyWriter('row', (name) => ofOther(`INSERT INTO names VALUES ('${name}')`))
  const counts: number[] = []
  const timer = setInterval(() => counts.push(...processesByNode()), COUNT_EVERY_MS)
  await work().finally(() => {
    clearInterval(timer)
    return writer.stop()
  })
  expect(writer.errors).toEqual([])
  expect((await ofOther('SELECT name FROM names')).rows?.flat()).toEqual(writer.acknowledged)
  expect(Math.max(...counts)).toBeGreaterThan(1)
  expect(Math.max(...counts)).toBeLessThanOrEqual(MAX_AWAKE)
}

test('eight clients create more databases than there are places, and each creation waits for its turn', async () => {
  const left = [...DATABASES]
  // No request is repeated. Half of the clients sign up first. The last one waits for three rounds of wakes, 10 s each on a busy machine.
  const work = async (client: number): Promise<void> => {
    const [node, options] = [client % 3, { timeoutMs: 120_000 }]
    for (let database = left.pop(); database !== undefined; database = left.pop()) {
      if (client % 2 === 0) await cluster.ask(node, { op: 'create', database }, options)
      const statements = [{ sql: 'CREATE TABLE rows (n INTEGER PRIMARY KEY)' }, { sql: 'INSERT INTO rows VALUES (1)' }]
      await cluster.ask(node, { op: 'transaction', database, statements }, options)
    }
  }
  await withinPlaces(() => Promise.all(Array.from({ length: 8 }, (_, client) => work(client))))
  expect((await cluster.ask(0, { op: 'list' })).databases).toEqual(DATABASES.toSorted())
}, 300_000)

test('more databases than ports take writes, also after a node was killed, and keep every row', async () => {
  await withinPlaces(() => forAll(5, (database, node) => insert(node, database, 2)))

  // It returns with sleepers that name the same ports, and with processes that still run on some of them.
  await nodeAt(cluster, 1).kill('SIGKILL')
  await nodeAt(cluster, 1).start()
  await cluster.settled()
  await forAll(7, async (database, node) => {
    await writeSoon(cluster, node, database, 3)
    await allServe(node, database)
    expect(await rowsAt(cluster, node, database)).toEqual([1, 2, 3])
  })

  const logs = cluster.nodes.map(({ output }) => output).join('\n')
  expect(logs).toContain('A replica moves to other ports')
  expect(logs).not.toMatch(/address already in use|A replica is lost/)
}, 300_000)
