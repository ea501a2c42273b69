/** Reads whose result changes with the time alone, on a real rqlited. */
import type { OperationResults } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, type World } from './support/world.js'

const database = 'users'
let rqlited: TestReplica
let world: World

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  const texts = [
    "CREATE TABLE t AS SELECT '2020-01-01' AS day, NULL AS ended",
    "CREATE VIEW clock AS SELECT unixepoch('now', 'subsec') AS at",
    'CREATE VIEW "Outer" AS SELECT * FROM Clock',
    "CREATE VIEW days AS SELECT date(day, '+1 day') AS next FROM t",
  ]
  await world.result({ op: 'transaction', database, statements: texts.map((sql) => ({ sql })) })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

test.each<[boolean, string, string[]]>([
  [true, 'SELECT CURRENT_DATE', []],
  [true, 'SELECT unixepoch()', []],
  [true, "SELECT strftime('%Y')", []],
  [true, "SELECT date(coalesce(ended, 'NOW')) FROM t", []],
  [true, 'SELECT date(?)', ['now']],
  [true, 'SELECT 1 FROM "outer"', []],
  [false, 'SELECT date(?)', ['2020-01-01']],
  [false, "SELECT strftime('%Y', day), unixepoch(day, 'subsec') FROM t", []],
  [false, "SELECT 'now' AS \"current_date\" -- date('now')", []],
  [false, 'SELECT next FROM days', []],
])('an unchanged database is read again: %s for %s', async (isRead, sql, args) => {
  const read = (since: string) =>
    world.result<{ position: string }>({ op: 'query', database, statement: { sql, args }, since })
  expect('result' in (await read((await read('')).position))).toBe(isRead)
})

test('a live query that uses the time through a view changes without a write', async () => {
  const watch = { op: 'watch', database, statement: { sql: 'SELECT at FROM "Outer"' }, waitMs: 1_000 } as const
  const { change } = await world.result<OperationResults['watch']>(watch)
  let next: OperationResults['watch'] | undefined
  for (let left = 5; left > 0 && next?.change === undefined; left--)
    next = await world.result({ ...watch, lastEventId: change?.id ?? '' })
  expect(next?.change?.id).toEqual(expect.any(String))
})
