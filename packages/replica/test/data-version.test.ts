import { once } from 'node:events'
import type { InteractResult, Operation, RowsResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { raiseVersion } from '../src/entries/data-version.js'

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

const UPDATE_NONE = { sql: 'UPDATE keyed SET v = 1 WHERE id = 9' }
const DUPLICATE = { sql: 'INSERT INTO keyed VALUES (2, 0), (1, 0)' }

/** Reads in a transaction, lets another request run, and then writes. @returns the code of the failure */
const writeAfter = async (other: Operation, constraint = ''): Promise<string | undefined> => {
  const schema = ['DROP TABLE IF EXISTS keyed', `CREATE TABLE keyed(id INTEGER PRIMARY KEY ${constraint}, v)`]
  const statements = [...schema, 'INSERT INTO keyed VALUES (1, 0)'].map((sql) => ({ sql }))
  await world.result({ op: 'transaction', database, statements })
  const { transaction = '' } = await world.result<InteractResult>({ op: 'interact', database, statements: [READ] })
  await world.ask(other)
  const answer = await world.ask({ op: 'interact', database, transaction, statements: [ADD], end: 'commit' })
  return (answer.ok ? (answer.result as InteractResult).failure : answer.error)?.code
}

test.each<[string, Operation]>([
  ['an insert of a duplicate key', { op: 'execute', database, statement: DUPLICATE }],
  ['an update of no row', { op: 'execute', database, statement: UPDATE_NONE }],
  ['a batch of both', { op: 'batch', database, statements: [DUPLICATE, UPDATE_NONE, READ] }],
  ['a transaction that fails', { op: 'transaction', database, statements: [ADD, DUPLICATE] }],
  ['a transaction that changes no row', { op: 'transaction', database, statements: [UPDATE_NONE] }],
])('an open transaction commits after %s', async (_, other) => {
  expect(await writeAfter(other)).toBeUndefined()
})

test.each<[string, Operation]>([
  [
    'has kept a row under OR FAIL',
    { op: 'execute', database, statement: { sql: DUPLICATE.sql.replace('INSERT', 'INSERT OR FAIL') } },
  ],
  ['stands in a batch beside a write', { op: 'batch', database, statements: [DUPLICATE, ADD] }],
])('an open transaction does not commit after a failed write that %s', async (_, other) => {
  expect(await writeAfter(other)).toBe('SQLITE_BUSY_SNAPSHOT')
})

test.each([
  ["CHECK (id NOT IN ('pass', 'fail'))", undefined],
  ['ON CONFLICT FAIL', 'SQLITE_BUSY_SNAPSHOT'],
])(
  'after a failed insert into a table with %s, the commit of an open transaction gives %s',
  async (constraint, code) => {
    const statement = { sql: `${DUPLICATE.sql}, (3, 'fail')` }
    expect(await writeAfter({ op: 'execute', database, statement }, constraint)).toBe(code)
  },
)

test('an open transaction does not commit after a write that counts no row, but has run a trigger', async () => {
  const view = [
    'CREATE VIEW amounts AS SELECT * FROM account',
    `CREATE TRIGGER adds INSTEAD OF UPDATE ON amounts BEGIN ${ADD.sql}; END`,
  ]
  await world.result({ op: 'transaction', database, statements: view.map((sql) => ({ sql })) })
  const other: Operation = { op: 'execute', database, statement: { sql: 'UPDATE amounts SET amount = 0' } }
  expect(await writeAfter(other)).toBe('SQLITE_BUSY_SNAPSHOT')
})

test('an open transaction does not commit after a write whose caller has left before the response', async () => {
  await world.result({ op: 'execute', database, statement: { sql: 'DROP VIEW IF EXISTS amounts' } })
  const { transaction = '' } = await world.result<InteractResult>({ op: 'interact', database, statements: [READ] })
  const { client } = rqlited.replica
  const [{ execute }, cancel, response] = [client, new AbortController(), new AbortController()]
  client.execute = async (...request) => {
    client.execute = execute
    const results = await execute(...request)
    cancel.abort()
    await once(response.signal, 'abort')
    return results
  }
  await world.ask({ op: 'execute', database, statement: ADD }, { signal: cancel.signal })
  const asked = world.ask({ op: 'interact', database, transaction, statements: [ADD], end: 'commit' })
  setImmediate(() => response.abort())
  const answer = await asked
  expect(answer.ok ? (answer.result as InteractResult).failure : answer.error).toMatchObject({
    code: 'SQLITE_BUSY_SNAPSHOT',
  })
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
