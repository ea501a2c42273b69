import type { Operation, SqlValue, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World
let commits = 0

const execute = (sql: string, ...args: SqlValue[]): Operation => ({
  op: 'execute',
  database: 'users',
  statement: { sql, args },
})

beforeAll(async () => {
  rqlited = await startReplica()
  const { client } = rqlited.replica
  const counting: typeof client = {
    ...client,
    execute: (...given) => {
      commits += 1
      return client.execute(...given)
    },
  }
  world = createWorld({
    replicas: { app_users: { ...rqlited.replica, client: counting } },
    records: [recordOf('app_users')],
  })
})
beforeEach(async () => {
  await world.result(execute('DROP TABLE IF EXISTS t'))
  await world.result(execute('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE, flag BOOLEAN, price REAL)'))
  // Fills the cache of the schema, so that all writes of a test reach the group in the same turn.
  await world.result(execute("INSERT INTO t (name) VALUES ('first') RETURNING *"))
  await world.ask(execute('INSERT INTO t (name) VALUES (\'first\') RETURNING id, "flag"'))
  await world.result(execute("INSERT OR IGNORE INTO t (name) VALUES ('first') RETURNING id"))
  commits = 0
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const together = async (...operations: readonly Operation[]) =>
  (await Promise.all(operations.map((operation) => world.ask(operation)))).map((response) =>
    response.ok ? (response.result as WriteResult) : response.error.code,
  )

test('inserts with RETURNING share a commit with other writes, and each gets its own exact rows', async () => {
  const results = await together(
    execute('INSERT INTO t (id, name, flag) VALUES (10, ?, 7) RETURNING id, "flag"', 'a'),
    execute('INSERT INTO t (id, name) VALUES (20, ?), (21, ?) RETURNING *', 'b', new Uint8Array([0, 255])),
    execute('INSERT INTO t (id, name) VALUES (30, ?)', 'c'),
    execute("INSERT OR IGNORE INTO t (name) VALUES ('first') RETURNING id"),
    execute('UPDATE t SET flag = 1 WHERE id = 1'),
  )
  const rows = [
    [20, 'b', null, null],
    [21, new Uint8Array([0, 255]), null, null],
  ]
  expect(results).toEqual([
    { rowsAffected: 1, lastInsertId: 10, columns: ['id', 'flag'], rows: [[10, 7]] },
    { rowsAffected: 2, lastInsertId: 21, columns: ['id', 'name', 'flag', 'price'], rows },
    { rowsAffected: 1, lastInsertId: 30 },
    { rowsAffected: 0, lastInsertId: 0, columns: ['id'], rows: [] },
    { rowsAffected: 1, lastInsertId: 0 },
  ])
  // On a busy machine, the three writes with RETURNING may wait for a lease, and share the next commit.
  expect(commits).toBeLessThanOrEqual(2)
})

test('a failure in the group stays with its statement, and the others are applied once', async () => {
  const results = await together(
    execute("INSERT INTO t (name) VALUES ('a') RETURNING name"),
    execute("INSERT INTO t (name) VALUES ('first') RETURNING name"),
    execute("INSERT INTO t (name) VALUES ('b') RETURNING missing"),
    execute("INSERT INTO t (name) VALUES ('c')"),
    execute('UPDATE nowhere SET a = 1'),
  )
  expect(results).toMatchObject([
    { rowsAffected: 1, rows: [['a']] },
    'SQLITE_CONSTRAINT_UNIQUE',
    'SQL_ERROR',
    { rowsAffected: 1 },
    'SQL_ERROR',
  ])
  const names = await world.result<WriteResult>(execute('SELECT name FROM t ORDER BY name'))
  expect(names.rows).toEqual([['a'], ['c'], ['first']])
})

test.each([
  ['a literal', execute('INSERT INTO t (price) VALUES (9e999) RETURNING price')],
  ['a text', execute('INSERT INTO t (price) VALUES (?) RETURNING *', '-9e999')],
  ['an expression', execute('INSERT INTO t (price) VALUES (1e308) RETURNING price * 10')],
  ['a sum', execute('INSERT INTO t (price) VALUES (1e308 + 1e308) RETURNING price')],
  ['a product', execute('INSERT INTO t (price) VALUES (? * 10) RETURNING price', 1e308)],
])('a row is returned although %s is infinite, and fails no other write', async (_, infinite) => {
  const [own, other] = await together(infinite, execute("INSERT INTO t (name) VALUES ('a') RETURNING name"))
  expect(Math.abs(Number((own as WriteResult).rows?.[0]?.at(-1)))).toBe(Number.POSITIVE_INFINITY)
  expect(other).toMatchObject({ rows: [['a']] })
})

test('an upsert that updates has no id of another insert, whatever words it contains', async () => {
  const upsert =
    "INSERT INTO t (name) VALUES ('first') ON CONFLICT (name) DO UPDATE SET flag = length('exchanges, changes')"
  const [, updated] = await together(execute("INSERT INTO t (name) VALUES ('other')"), execute(upsert))
  expect(updated).toEqual({ rowsAffected: 1, lastInsertId: 0 })
})

test("an upsert into a table with the name of a function does not report another caller's id", async () => {
  await world.result(execute('CREATE TABLE changes (tag UNIQUE, exchanges)'))
  const upsert = execute("INSERT INTO changes(tag) VALUES ('changes()') ON CONFLICT (tag) DO UPDATE SET exchanges = 1")
  expect(await world.result(upsert)).toEqual({ rowsAffected: 1, lastInsertId: 1 })
  await world.result(execute("INSERT INTO t (name) VALUES ('other')"))
  expect(await world.result(upsert)).toEqual({ rowsAffected: 1, lastInsertId: 0 })
})

test('RETURNING * gives the value of a column that is renamed at the same moment', async () => {
  const [, inserted] = await together(
    execute('ALTER TABLE t RENAME COLUMN name TO title'),
    execute("INSERT INTO t VALUES (5, 'a', NULL, NULL) RETURNING *"),
  )
  expect(inserted).toMatchObject({ rows: [[5, 'a', null, null]] })
})

test('a transaction whose rows are too large to be read does not claim to be applied', async () => {
  const statements = [
    { sql: 'INSERT INTO t (name) VALUES (zeroblob(34000000)) RETURNING name' },
    { sql: "INSERT INTO t (name) VALUES ('first')" },
  ]
  expect(await together({ op: 'transaction', database: 'users', statements })).toEqual(['OUTCOME_UNKNOWN'])
})

test('RETURNING * has a column that was just added', async () => {
  await world.result(execute('ALTER TABLE t ADD COLUMN day DATE'))
  const [result] = await together(execute("INSERT INTO t (day) VALUES ('next week') RETURNING *"))
  expect(result).toMatchObject({ rows: [[2, null, null, null, 'next week']] })
})
