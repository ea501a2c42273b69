import { setTimeout as pause } from 'node:timers/promises'
import { eventually, startTestCluster } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'

test('a database gives its only place up after its open transaction, which goes on meanwhile', async () => {
  const sets = ['database.max_awake=1', 'database.replication_factor=1']
  await using cluster = await startTestCluster({ nodes: 1, gateway: false, sets })
  const execute = (database: string, sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
  for (const database of ['waiting', 'open']) await execute(database, 'CREATE TABLE t (n)')
  const insert = { op: 'interact' as const, database: 'open', statements: [{ sql: 'INSERT INTO t VALUES (1)' }] }
  let { transaction = '' } = await cluster.ask(0, insert)
  let rows = 1
  const woken = execute('waiting', 'INSERT INTO t VALUES (1)')
  // The node drains the database after 2 s.
  for (const untilMs = performance.now() + 4_000; performance.now() < untilMs; rows += 1)
    transaction = (await cluster.ask(0, { ...insert, transaction })).transaction ?? ''
  expect(cluster.rqliteds().map(({ database }) => database)).toEqual(['demo_open'])
  await cluster.ask(0, { op: 'interact', database: 'open', transaction, statements: [], end: 'commit' })
  await woken
  const counted = await cluster.ask(0, { op: 'query', database: 'open', statement: { sql: 'SELECT count(*) FROM t' } })
  expect(counted.rows).toEqual([[rows]])
  await eventually('the status shows the places', async () => {
    const [node] = (await cluster.ask(0, { op: 'networkStatus' })).nodes
    return node?.max_awake === 1 && node.awake === 1
  })
}, 120_000)

test('a transaction that never ends does not keep another app from its database (I10)', async () => {
  const sets = ['database.max_awake=2', 'database.replication_factor=1']
  const keys = { other: { app: 'other', scope: 'write' } } as const
  await using cluster = await startTestCluster({ nodes: 1, sets, keys })
  const ofOther = (sql: string) =>
    cluster.http.request('/v1/database/exec', {
      method: 'POST',
      json: { database: 'db', sql },
      key: cluster.keys.other ?? '',
    })
  await ofOther('CREATE TABLE t (n)')
  const names = ['one', 'two']
  for (const database of names)
    await cluster.ask(0, { op: 'execute', database, statement: { sql: 'CREATE TABLE t (n)' } })
  const insert = { op: 'interact' as const, statements: [{ sql: 'INSERT INTO t VALUES (1)' }] }
  const begun = await Promise.all(names.map((database) => cluster.ask(0, { ...insert, database })))
  let isOver = false
  const keepOpen = async (database: string, at: number): Promise<string> => {
    let transaction = begun[at]?.transaction ?? ''
    while (!isOver) {
      transaction = (await cluster.ask(0, { op: 'interact', database, transaction, statements: [] })).transaction ?? ''
      await pause(100)
    }
    await cluster.ask(0, { op: 'interact', database, transaction, statements: [], end: 'commit' })
    return 'committed'
  }
  const fates = names.map((database, at) => keepOpen(database, at).catch(({ code }) => code))
  const { status } = await ofOther('INSERT INTO t VALUES (1)')
  isOver = true
  expect(status).toBe(200)
  expect((await Promise.all(fates)).toSorted()).toEqual(['TRANSACTION_NOT_FOUND', 'committed'])
  const count = (database: string) => cluster.ask(0, { op: 'query', database, statement: { sql: 'SELECT n FROM t' } })
  expect((await Promise.all(names.map(count))).flatMap(({ rows }) => rows)).toEqual([[1]])
}, 120_000)
