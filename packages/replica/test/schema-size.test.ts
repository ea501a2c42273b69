import type { Operation, RowsResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterEach, beforeEach, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World
const worldWith = (limits = {}): World =>
  createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')], limits })
beforeEach(async () => {
  rqlited = await startReplica()
  world = worldWith()
})
afterEach(() => rqlited?.stop())

const database = 'users'
const execute = (sql: string): Operation => ({ op: 'execute', database, statement: { sql } })
const many = (op: 'batch' | 'transaction' | 'interact', ...sqls: readonly string[]): Operation => ({
  op,
  database,
  statements: sqls.map((sql) => ({ sql })),
})
const read = async (sql: string) => (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
/** A view of about 1 MB. */
const view = (name: string): string => `CREATE VIEW ${name} AS SELECT '${'x'.repeat(1_000_000)}' AS x`
const TOO_LARGE = { ok: false, error: { code: 'SQL_TOO_LARGE', message: expect.stringMatching(/schema.*limit/) } }

test('the limits of results do not apply to what the node reads of a schema', async () => {
  world = worldWith({ resultRowsMax: 3, resultBytesMax: 1_000 })
  const tables = ['a', 'b', 'c', 'd', 'e'].map((name) => `CREATE TABLE ${name} (id UNIQUE, at DEFAULT CURRENT_TIME)`)
  await world.result(many('transaction', ...tables))
  expect(await world.result(execute('INSERT INTO a (id) VALUES (1) RETURNING id'))).toMatchObject({ rows: [[1]] })
  await world.result(execute('DROP TABLE e'))
  expect(await read("SELECT name FROM sqlite_schema WHERE sql LIKE '%TABLE d%'")).toEqual([['d']])
})

test('a schema cannot grow beyond its limit', async () => {
  for (let at = 0; at < 7; at++) await world.result(execute(view(`v${at}`)))
  await world.result(execute(`CREATE TABLE wide (${'c'.repeat(1_000_000)})`))
  for (const operation of [
    execute(view('more')),
    many('batch', 'CREATE TABLE t (a)', view('more')),
    execute(`ALTER TABLE wide ADD COLUMN b DEFAULT '${'x'.repeat(500_000)}'`),
    execute(`ALTER TABLE wide RENAME TO ${'w'.repeat(500_000)}`),
    execute('CREATE TABLE copy AS SELECT * FROM wide'),
  ])
    expect(await world.ask(operation)).toMatchObject(TOO_LARGE)
  expect(await read('SELECT count(*) FROM sqlite_schema')).toEqual([[8]])
  await world.result(many('transaction', 'DROP VIEW v0', view('more'), 'CREATE TABLE small AS SELECT 1 AS a'))
}, 120_000)

test('a schema that is beyond the limit already can be read and written, and can shrink', async () => {
  await rqlited.replica.client.execute([{ sql: 'CREATE TABLE t (a, b)' }])
  // More than one read of the node may return.
  for (let at = 0; at < 35; at++) await rqlited.replica.client.execute([{ sql: view(`v${at}`) }])
  expect(await world.result(execute('INSERT INTO t VALUES (1, 2) RETURNING a'))).toMatchObject({ rows: [[1]] })
  expect(await read('SELECT a, length(x) FROM t, v34')).toEqual([[1, 1_000_000]])
  expect(await world.ask(execute('CREATE TABLE more (a)'))).toMatchObject(TOO_LARGE)
  await world.result(many('transaction', 'CREATE TABLE IF NOT EXISTS t (a, b)', 'DROP VIEW v0', 'DROP VIEW v1'))
  expect(await read('SELECT count(*) FROM sqlite_schema')).toEqual([[34]])
}, 120_000)
