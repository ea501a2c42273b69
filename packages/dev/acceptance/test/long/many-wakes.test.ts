import type { DbClusterError } from '@dbcluster/protocol'
import { eventually, startTestCluster, type TestNode } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'

const NAMES = Array.from({ length: 36 }, (_, at) => `customer-${at}`)

test('of more wakes than fit into their time, the last are refused with nothing applied, and reads go on', async () => {
  const sets = ['database.replication_factor=1', 'database.wakes_at_once=2']
  await using cluster = await startTestCluster({ nodes: 1, gateway: false, sets })
  await cluster.ask(0, { op: 'execute', database: 'template', statement: { sql: 'CREATE TABLE t (n)' } })
  for (const database of NAMES) await cluster.ask(0, { op: 'create', database, from: 'template', wake: false })
  const write = (database: string, timeoutMs: number) =>
    cluster.ask(0, { op: 'execute', database, statement: { sql: 'INSERT INTO t VALUES (1)' } }, { timeoutMs })
  const count = async (database: string) =>
    (await cluster.ask(0, { op: 'query', database, statement: { sql: 'SELECT n FROM t' } })).rows.length

  const writing = NAMES.map((database) =>
    write(database, 3_000).then(
      () => undefined,
      (error: DbClusterError) => error,
    ),
  )
  const [errors] = await Promise.all([Promise.all(writing), Promise.all(NAMES.map(count))])
  const refused = NAMES.filter((_, at) => errors[at]?.details?.queue_ms !== undefined)
  expect(errors.find((error) => error?.details?.queue_ms)).toMatchObject({ code: 'DATABASE_WAKING', retryable: true })
  expect(await Promise.all(refused.map(count))).toEqual(refused.map(() => 0))
  expect(cluster.rqliteds().filter(({ database }) => refused.includes(database.slice('demo_'.length)))).toEqual([])

  const again = refused.slice(0, 6)
  await Promise.all(again.map((database) => write(database, 30_000)))
  expect(await Promise.all(again.map(count))).toEqual(again.map(() => 1))
}, 120_000)

test('a node that stops also ends the processes that it has not taken over yet', async () => {
  await using cluster = await startTestCluster({ nodes: 3, gateway: false, sets: ['database.wakes_at_once=2'] })
  const names = NAMES.slice(0, 8)
  for (const database of names)
    await cluster.ask(0, { op: 'execute', database, statement: { sql: 'CREATE TABLE t (n)' } })
  const [first, ...others] = cluster.nodes as [TestNode, ...TestNode[]]
  await eventually('all replicas run', () => first.rqliteds().length === names.length)
  for (const node of others) await node.kill('SIGTERM')
  await first.kill('SIGKILL')
  await first.start()
  await first.kill('SIGTERM')
  expect(first.rqliteds()).toEqual([])
}, 120_000)
