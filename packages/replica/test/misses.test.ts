import type { Operation, RowsResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, testReader, type World } from '@dbcluster/query/test-world'
import { planStatement } from '@dbcluster/sql'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { writeUnits } from '../src/index.js'
import { FileVersions } from '../src/leases/file-versions.js'
import { RunningReplica } from '../src/leases/running-replica.js'

const database = 'users'
let rqlited: TestReplica
let world: World

const batch = (...texts: string[]): Operation => ({ op: 'batch', database, statements: texts.map((sql) => ({ sql })) })
const single = (sql: string): Operation => ({ op: 'execute', database, statement: { sql } })
const own = async (sql: string): Promise<unknown> =>
  (await rqlited.replica.client.query([{ sql }])).results[0]?.rows[0]?.[0]

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await world.result(batch('CREATE TABLE t(id INTEGER PRIMARY KEY, v)', 'INSERT INTO t VALUES (1, 0)'))
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const INSERT = 'INSERT INTO t(v) VALUES (0)'
const DUPLICATE = 'INSERT INTO t VALUES (1, 0)'

test.each<[string, number, Operation]>([
  ['an insert', 1, single(INSERT)],
  ['an update of no row', 1, single('UPDATE t SET v = 1 WHERE id = 0 -- comment')],
  ['an update with RETURNING', 1, single('UPDATE t SET v = 1 RETURNING id')],
  ['VACUUM', 1, single('VACUUM')],
  ['a batch', 1, batch('CREATE TABLE IF NOT EXISTS t(a)', INSERT, 'SELECT changes()', 'PRAGMA user_version = 3')],
  ['a migration', 1, { op: 'transaction', database, statements: [{ sql: INSERT }], foreignKeys: false }],
  ['the first insert that fails', 4, single(DUPLICATE)],
  ['a batch with a failure', 2, batch(INSERT, DUPLICATE, INSERT)],
  ['a transaction that fails', 2, { op: 'transaction', database, statements: [{ sql: DUPLICATE }] }],
  ['a migration that fails', 2, { op: 'transaction', database, statements: [{ sql: DUPLICATE }], foreignKeys: false }],
])('%s takes %i entries, with and without a size limit', async (_, entries, operation) => {
  for (const maxSizeBytes of [0, 2 ** 30]) {
    const replicas = { app_users: rqlited.replica }
    const limited = createWorld({ replicas, records: [recordOf('app_users')], optional: { maxSizeBytes } })
    const before = Number(await own('SELECT max(number) FROM _dbcluster_proof'))
    await limited.ask(operation)
    expect(await own('SELECT max(number) FROM _dbcluster_proof')).toBe(before + entries)
  }
})

test('a lone write that fails keeps what OR FAIL has changed, and the next failure is sent only once', async () => {
  const lastNumber = async () => Number(await own('SELECT max(number) FROM _dbcluster_proof'))
  await world.ask(single('INSERT OR FAIL INTO t VALUES (-1, 0), (1, 0)'))
  expect(await own('SELECT min(id) FROM t')).toBe(-1)
  const before = await lastNumber()
  await world.ask(single(DUPLICATE))
  expect(await lastNumber()).toBe(before + 2)
})

test('the proof of a batch differs for each set of writes that fail', async () => {
  const { client } = rqlited.replica
  const writes = [
    'INSERT INTO s VALUES (0)',
    'INSERT INTO s VALUES (1) RETURNING id',
    'INSERT INTO s VALUES (2)',
    'CREATE TABLE u(a)',
  ]
  const planned = writes.map((sql) => ({ plan: planStatement(sql), bound: { sql } }))
  const digests: unknown[] = []
  for (let failing = 0; failing < 2 ** writes.length; failing += 1) {
    const reset = ['DROP TABLE IF EXISTS s', 'DROP TABLE IF EXISTS u', 'CREATE TABLE s(id INTEGER PRIMARY KEY)']
    await client.execute([...reset, ...writes.filter((_, at) => failing & (1 << at))].map((sql) => ({ sql })))
    const { statements, proof } = writeUnits(planned, false, { proves: true })
    const results = await client.execute([...statements, { sql: `SELECT ${proof?.misses}` }], { returnsRows: true })
    digests.push(results.at(-1)?.rows[0]?.[0])
  }
  expect([digests[0], new Set(digests).size]).toEqual([0, digests.length])
})

test.each([
  'SELECT name FROM (sqlite_master) AS x',
  "SELECT x.name FROM (SELECT 1), (main.sqlite_master m JOIN (SELECT 2)) AS x WHERE x.type = 'table'",
  "SELECT iif(count(*) = (SELECT count(*) * count(*) FROM sqlite_master), 't', '_dbcluster') FROM sqlite_master, sqlite_master",
  'SELECT tbl FROM sqlite_stat1',
])('%s does not find the table of the proof', async (sql) => {
  await world.result(single('ANALYZE'))
  const { rows } = await world.result<RowsResult>({ op: 'query', database, statement: { sql } })
  expect(rows.flat()).toContain('t')
  expect(String(rows)).not.toContain('_dbcluster')
})

test('the version for a grant and the verdict for a stale read come from the table of the proof', async () => {
  await world.result(single(INSERT))
  const replica = new RunningReplica('app_users', rqlited.replica)
  const versions = () => new FileVersions(testReader())
  const sum = Number(await own('SELECT sum(total) % 2147483647 FROM _dbcluster_proof'))
  const last = Number(await own('PRAGMA application_id'))
  expect(versions().of(replica, replica.renewFile())).toBe((last + sum) % 2 ** 31)
  expect(versions().isPastState(replica, replica.renewFile())).toBe(true)
  const change = (by: string) =>
    rqlited.replica.client.execute([{ sql: `UPDATE _dbcluster_proof SET total = total ${by}` }])
  await change('+ 1')
  expect(versions().isPastState(replica, replica.renewFile())).toBe(false)
  await change('- 1')
})

test('a file whose proof cannot be read serves no stale read', () => {
  const replica = new RunningReplica('app_users', rqlited.replica)
  const hiddenRows = () => {
    throw new Error('disk I/O error')
  }
  const versions = new FileVersions({ applicationId: () => 1, hiddenRows } as never)
  expect(versions.isPastState(replica, replica.renewFile())).toBe(false)
})

test('the proof shows in no count, definition or list of tables', async () => {
  const { results } = await world.result<{ results: unknown }>(
    batch(
      'CREATE INDEX t_v ON t(v)',
      'INSERT INTO t VALUES (900, 0), (901, 0)',
      'SELECT changes(), last_insert_rowid()',
    ),
  )
  expect(results).toMatchObject([{ rowsAffected: 0 }, { rowsAffected: 2, lastInsertId: 901 }, { rows: [[2, 901]] }])
  const statement = { sql: "SELECT sql FROM sqlite_schema WHERE name NOT IN ('s', 't', 'u', 'sqlite_stat1')" }
  expect((await world.result<RowsResult>({ op: 'query', database, statement })).rows).toEqual([
    ['CREATE INDEX t_v ON t(v)'],
  ])
})
