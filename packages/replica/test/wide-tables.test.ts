import type { RowsResult, WriteResult } from '@dbcluster/protocol'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startReplicas, type TestReplicas } from './support/replicas.js'

let replicas: TestReplicas
let world: World
beforeAll(async () => {
  replicas = await startReplicas(1)
  world = createWorld({ replicas: replicas.local, records: [recordOf('app_users')] })
})
afterAll(() => replicas?.stop())

const database = 'users'
const execute = (sql: string): Promise<WriteResult> => world.result({ op: 'execute', database, statement: { sql } })
const namesOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `c${at}`)

test('an insert returns all of 2,000 columns, and its rowid', async () => {
  await execute(`CREATE TABLE t (${namesOf(2_000)})`)
  const { rows, lastInsertId, rowsAffected } = await execute('INSERT INTO t (rowid, c1999) VALUES (7, 5) RETURNING *')
  expect([rows?.[0]?.length, rows?.[0]?.at(-1), lastInsertId, rowsAffected]).toEqual([2_000, 5, 7, 1])
})

test('a key of many columns numbers rows for their random values, also in a trigger', async () => {
  const key = namesOf(200)
  await execute(`CREATE TABLE w (${key.map((name) => `${name} DEFAULT 0`)}, a, b, PRIMARY KEY (${key})) WITHOUT ROWID`)
  await execute('INSERT INTO w (c199) VALUES (1), (2)')
  await execute('UPDATE w SET a = random()')
  await execute('CREATE TABLE s (a)')
  await execute('CREATE TRIGGER g AFTER INSERT ON s BEGIN UPDATE w SET b = random(); END')
  await execute('INSERT INTO s VALUES (1)')
  const statement = { sql: 'SELECT count(DISTINCT a), count(DISTINCT b) FROM w' }
  expect((await world.result<RowsResult>({ op: 'query', database, statement })).rows).toEqual([[2, 2]])
})
