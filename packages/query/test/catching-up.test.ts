import { DbClusterError, type Operation } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { createWorld, recordOf, type World } from './support/world.js'

const database = 'users'
const statement = { sql: 'SELECT 1' }
const record = recordOf('app_users', ['other'])
const answer = () => ({ ok: true, result: { columns: [], rows: [] }, meta: { servedBy: 'other', durationMs: 1 } })
const BEHIND = { ok: false, error: { code: 'NOT_ADMITTED', message: expect.stringContaining('has not caught up') } }
const ON_USERS: readonly Operation[] = [
  { op: 'settings', database },
  { op: 'status', database },
  { op: 'query', database, statement },
  { op: 'execute', database, statement: { sql: 'DELETE FROM t' } },
  { op: 'export', database, format: 'sql' },
  { op: 'sync', database, step: 'frames', generation: 1, from: 2 },
  { op: 'list' },
]

/** A node with an empty store, for a credential that creates no database. */
const joining = (): World => {
  const progress = { admitted: false, hasCaughtUp: false }
  const world = createWorld({ records: [record], principal: { mayCreate: false }, answer, progress })
  world.records.clear()
  const { authenticator } = world.components
  const { authenticate } = authenticator
  authenticator.authenticate = async (credential) => {
    if (credential !== 'a stored key') return authenticate(credential)
    if (world.records.size > 0) return { app: 'app', scope: 'read', subject: 'stored' }
    throw new DbClusterError('UNAUTHENTICATED', 'the API key is not known here', { details: { reason: 'unknown_key' } })
  }
  return world
}

test('a node that has not caught up calls no database and no key absent', async () => {
  const world = joining()
  const withKey = world.ask({ op: 'whoami' }, { credential: 'a stored key' })
  const responses = await Promise.all([...ON_USERS.map((operation) => world.ask(operation)), withKey])
  expect(responses).toMatchObject(responses.map(() => BEHIND))
})

test('a request waits for it to catch up, and gets the true answer', async () => {
  const world = joining()
  const responses = Promise.all([
    world.ask({ op: 'query', database, statement }, { credential: 'a stored key' }),
    world.ask({ op: 'settings', database }),
    world.ask({ op: 'list' }),
    world.ask({ op: 'settings', database: 'missing' }),
  ])
  await new Promise(setImmediate)
  world.records.set(record.name, record)
  Object.assign(world.components.coordinator, { admitted: true, hasCaughtUp: true })
  expect(await responses).toMatchObject([
    { ok: true },
    { ok: true },
    { result: { databases: [database] } },
    { error: { code: 'DATABASE_NOT_FOUND' } },
  ])
})

test('a request that has waited does not reach a name that its credential has lost meanwhile', async () => {
  const world = joining()
  const { authenticator, coordinator } = world.components
  authenticator.authenticate = async () => {
    const databases = world.records.size > 0 ? ['own'] : ['own', database]
    return { app: 'app', scope: 'admin', subject: 'key:listed', mayCreate: false, databases }
  }
  const operations: readonly Operation[] = [{ op: 'settings', database }, { op: 'delete', database }, { op: 'list' }]
  const responses = Promise.all(operations.map((operation) => world.ask(operation)))
  await new Promise(setImmediate)
  world.records.set(record.name, record)
  Object.assign(coordinator, { admitted: true, hasCaughtUp: true })
  const refused = { error: { code: 'FORBIDDEN' } }
  expect(await responses).toMatchObject([refused, refused, { result: { databases: [] } }])
})

test('a request that a node refuses after a long absence waits for it to catch up', async () => {
  const world = createWorld({ progress: { hasCaughtUp: false } })
  const { authenticator, coordinator } = world.components
  const { authenticate } = authenticator
  let isBack = false
  authenticator.authenticate = async (credential) => {
    if (isBack) return authenticate(credential)
    throw new DbClusterError('NOT_ADMITTED', 'this node was away', { details: { reason: 'isolated' } })
  }
  const response = world.ask({ op: 'whoami' })
  await new Promise(setImmediate)
  isBack = true
  Object.assign(coordinator, { hasCaughtUp: true })
  expect(await response).toMatchObject({ ok: true })
})

test('a member without a majority serves what it knows', async () => {
  const world = createWorld({ records: [record], answer, progress: { hasCaughtUp: false } })
  expect(await world.ask({ op: 'query', database, statement })).toMatchObject({ ok: true })
  expect(await world.ask({ op: 'list' })).toMatchObject({ result: { databases: [database] } })
})
