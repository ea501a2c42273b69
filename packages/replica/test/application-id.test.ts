import type { InteractResult, OperationResults, RowsResult, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { READ_VERSION } from '../src/index.js'

let rqlited: TestReplica
let world: World

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await execute('CREATE TABLE t (a)')
})
afterAll(() => rqlited.stop())

const database = 'users'
const READ = 'PRAGMA application_id'
const execute = (sql: string): Promise<WriteResult> => world.result({ op: 'execute', database, statement: { sql } })
const query = (sql: string): Promise<RowsResult> => world.result({ op: 'query', database, statement: { sql } })
const statementsOf = (...texts: readonly string[]) => texts.map((sql) => ({ sql }))

test('a database whose owner never set it shows 0', async () => {
  expect(await query(READ)).toEqual({ columns: ['application_id'], rows: [[0]] })
})

test.each([
  'PRAGMA main."application_id"',
  'SELECT * FROM pragma_application_id',
  'SELECT p.application_id FROM main.PRAGMA_application_id() AS p',
  'WITH RECURSIVE c(n) AS (SELECT application_id FROM "pragma_application_id") SELECT n AS application_id FROM c',
])('%s shows what the owner has set, also after other writes', async (sql) => {
  await execute('PRAGMA application_id = 1196444487')
  await execute('INSERT INTO t VALUES (1)')
  expect(await query(sql)).toEqual({ columns: ['application_id'], rows: [[1196444487]] })
})

test.each([
  ['= -3', -3],
  ["('0x47504B47')", 1196444487],
  ['= 4294967295', 0],
  ['= 7.9', 7],
  ['= 0', 0],
])('the argument %s is read as SQLite reads it', async (argument, id) => {
  await execute(`PRAGMA application_id ${argument}`)
  expect((await query(READ)).rows).toEqual([[id]])
})

test.each(['batch', 'transaction', 'interact'] as const)('it is set and read in one request: %s', async (op) => {
  const statements = statementsOf(`${READ} = 5`, READ, `${READ} = ${op.length}0`, 'SELECT * FROM pragma_application_id')
  const operation = op === 'interact' ? ({ op, end: 'commit' } as const) : { op }
  const { results } = await world.result<InteractResult>({ ...operation, database, statements })
  expect([results[1]?.rows, results[3]?.rows, (await query(READ)).rows]).toEqual([
    [[5]],
    [[op.length * 10]],
    [[op.length * 10]],
  ])
})

test('it is set in a migration, and a rollback undoes it', async () => {
  await world.result({ op: 'transaction', database, foreignKeys: false, statements: statementsOf(`${READ} = 8`) })
  const { results } = await world.result<InteractResult>({
    op: 'interact',
    database,
    end: 'rollback',
    statements: statementsOf(`${READ} = 9`, READ),
  })
  expect([results[1]?.rows, (await query(READ)).rows]).toEqual([[[9]], [[8]]])
})

test('the header keeps the data version, and the schema shows nothing', async () => {
  const version = async (): Promise<unknown> =>
    (await rqlited.replica.client.query([{ sql: READ_VERSION }], { level: 'weak' })).results[0]?.rows
  await execute(`${READ} = 8`)
  const before = await version()
  await execute(`${READ} = 8`)
  expect(await version()).not.toEqual(before)
  const { tables } = await world.result<OperationResults['schema']>({ op: 'schema', database })
  expect(tables.map(({ name }) => name)).toEqual(['t'])
})

test.each([
  ['SELECT name FROM sqlite_master ORDER BY rowid', 't'],
  [`SELECT count(*) FROM main.sqlite_schema AS s WHERE type = 'table' OR sql LIKE '%'`, 1],
  ['SELECT count(*) FROM (SELECT * FROM sqlite_master m JOIN pragma_table_info(m.name))', 1],
  [`SELECT group_concat(name) FROM pragma_table_list WHERE schema = 'main' AND name NOT LIKE 'sqlite%'`, 't'],
])('%s does not find its table', async (sql, value) => {
  await execute(`${READ} = 0`)
  const statements = statementsOf(`${READ} = 8`, sql)
  const { results } = await world.result<InteractResult>({ op: 'batch', database, statements })
  expect([results[1]?.rows, (await query(sql)).rows]).toEqual([[[value]], [[value]]])
})

test('nor does PRAGMA table_list', async () => {
  await execute(`${READ} = 8`)
  const names = (await query('PRAGMA table_list')).rows.map(([, name]) => String(name))
  expect(names.filter((name) => !name.startsWith('sqlite_'))).toEqual(['t'])
})
