import { ONLY_DATABASE, type Principal } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { CREDENTIAL, createWorld, recordOf } from './support/world.js'

let rqlited: TestReplica
beforeAll(async () => {
  rqlited = await startReplica()
})
afterAll(() => rqlited.stop())

/** A serving process reads the file of a grant without further checks. */
const isGranted = async (
  principal: Partial<Principal>,
  database: string,
  credential = CREDENTIAL,
): Promise<boolean> => {
  const { service } = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    principal,
  })
  const grant = await service.grant({ credential, database, requests: 0, proven: false })
  await service.drain()
  return grant?.file.path === rqlited.replica.file
}

test.each<[string, Partial<Principal>, string]>([
  ['has no list of databases', { scope: 'read' }, 'users'],
  ['lists the database', { databases: ['orders', 'users'] }, 'users'],
  ['lists only that database, which the request does not name', { databases: ['users'] }, ONLY_DATABASE],
])('a key gets a grant if it %s', async (_, principal, database) => {
  expect(await isGranted(principal, database)).toBe(true)
})

test.each<[string, Partial<Principal>, string]>([
  ['lists only other databases', { databases: ['orders'] }, 'users'],
  ['has an empty list', { databases: [] }, 'users'],
  ['lists several databases, and the request names none', { databases: ['users', 'orders'] }, ONLY_DATABASE],
  ['belongs to another app', { app: 'other' }, 'users'],
])('a key gets no grant if it %s', async (_, principal, database) => {
  expect(await isGranted(principal, database)).toBe(false)
})

test('an unknown key gets no grant', async () => {
  expect(await isGranted({}, 'users', 'another key')).toBe(false)
})
