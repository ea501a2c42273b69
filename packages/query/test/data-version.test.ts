import type { InteractResult, Operation, RowsResult } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { raiseVersion } from '../src/database/writes/data-version.js'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, type World } from './support/world.js'

const database = 'users'
let rqlited: TestReplica
let world: World

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await world.result({ op: 'execute', database, statement: { sql: 'CREATE TABLE account AS SELECT 0 AS amount' } })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const READ = { sql: 'SELECT amount FROM account' }
const ADD = { sql: 'UPDATE account SET amount = amount + 1' }

test.each<[string, Operation]>([
  ['a migration', { op: 'transaction', database, statements: [ADD], foreignKeys: false }],
  ['a transaction', { op: 'transaction', database, statements: [ADD] }],
  ['a batch', { op: 'batch', database, statements: [ADD] }],
  ['a single statement', { op: 'execute', database, statement: ADD }],
  ['another open transaction', { op: 'interact', database, statements: [ADD], end: 'commit' }],
])('an open transaction cannot overwrite what %s has written since it read', async (_, write) => {
  const { transaction = '', results } = await world.result<InteractResult>({
    op: 'interact',
    database,
    statements: [READ],
  })
  const amount = Number(results[0]?.rows?.[0]?.[0])
  await world.result(write)
  const statements = [{ sql: 'UPDATE account SET amount = ?', args: [amount + 100] }]
  const answer = await world.ask({ op: 'interact', database, transaction, statements, end: 'commit' })
  expect(answer.ok ? (answer.result as InteractResult).failure : answer.error).toMatchObject({
    code: 'SQLITE_BUSY_SNAPSHOT',
  })
  expect((await world.result<RowsResult>({ op: 'query', database, statement: READ })).rows).toEqual([[amount + 1]])
})

test('no data version looks like an application id that a person has chosen', () => {
  const headers = Array.from({ length: 5_000 }, () => {
    const field = Buffer.alloc(4)
    field.writeInt32BE(Number(raiseVersion().sql.split('=')[1]))
    return field.toString('latin1')
  })
  expect(headers.filter((text) => text.startsWith('\0') || /^\w+$/.test(text))).toEqual([])
  expect(new Set(headers).size).toBeGreaterThan(4_990)
})
