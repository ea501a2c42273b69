import { DbClusterError } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { ReadFailure } from '@dbcluster/reader'
import { createSqlPlanner } from '@dbcluster/sql'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { writeUnits } from '../src/index.js'
import { read } from '../src/reads/read.js'

const database = 'users'
let rqlited: TestReplica
let world: World

const execute = (sql: string): Promise<unknown> => world.result({ op: 'execute', database, statement: { sql } })

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  for (const sql of [
    'CREATE TABLE plain (v)',
    'CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, v)',
    'INSERT INTO counted VALUES (9223372036854775807, 0)',
    'CREATE TABLE guarded (v)',
    "CREATE TRIGGER r BEFORE INSERT ON guarded BEGIN SELECT RAISE(ABORT, 'disk I/O error'); END",
  ])
    await execute(sql)
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

test.each([
  ['counted', 'SQLITE_FULL'],
  ['guarded', 'SQLITE_CONSTRAINT_TRIGGER'],
])('an insert into %s fails with %s, and not with an unknown outcome', async (table, code) => {
  const sql = `INSERT INTO ${table} (v) VALUES (1)`
  const statements = [{ sql: 'INSERT INTO plain VALUES (1)' }, { sql }]
  // These two share one request to rqlited.
  const [failed, other] = await Promise.allSettled([execute(sql), execute('INSERT INTO plain VALUES (1)')])
  expect(failed).toMatchObject({ reason: { code } })
  expect(other).toMatchObject({ value: { rowsAffected: 1 } })
  expect(await world.result({ op: 'batch', database, statements })).toMatchObject({
    results: [{ rowsAffected: 1 }, { error: { code } }],
  })
  await expect(world.result({ op: 'transaction', database, statements })).rejects.toMatchObject({ code })
  expect(await execute('DELETE FROM plain')).toMatchObject({ rowsAffected: 2 })
})

test('a transaction does not count as committed when the disk fails after its last statement', () => {
  const plan = createSqlPlanner().plan('UPDATE t SET a = 1')
  const { statements, collect } = writeUnits([{ plan, bound: { sql: plan.sql } }], true)
  const done = { columns: [], types: [], rows: [], rowsAffected: 0, lastInsertId: 0 }
  const failed = { ...done, error: new DbClusterError('SQLITE_IOERR', 'disk I/O error') }
  expect(collect([...statements.slice(1).map(() => done), failed])).toMatchObject([
    { error: { code: 'OUTCOME_UNKNOWN' } },
  ])
})

test.each([
  ['unavailable', { code: 'OVERLOADED', status: 503, retryable: true }],
  ['killed', { code: 'RESULT_TOO_LARGE', status: 413, retryable: false }],
] as const)('a read whose reader is %s fails with %j', async (reason, error) => {
  const { signal } = new AbortController()
  const fail = () => Promise.reject(new ReadFailure(reason, 'the process ended'))
  const reader = { read: fail, readTogether: fail }
  const context = { reader, limits: world.components.limits, deadline: { signal } }
  const reads = { statements: [{ sql: 'SELECT 1', params: [] }], stopsAtFailure: true }
  const lease = { file: { path: 'db.sqlite', run: '1' }, released: signal }
  await expect(read(context, lease, reads)).rejects.toMatchObject(error)
})
