import { monotonicMs } from '@dbcluster/base'
import type { GrantedLease, LeaseRenewal, LeaseReport, LeaseRequest } from '@dbcluster/query'
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals'
import { LeaseTable } from '../src/leases.js'

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())

/** A process whose node grants one standing lease for each database to the credential `key`. */
const standingLeases = async (databases: readonly string[] = ['users']) => {
  const node = { grants: true, renewal: {} as Partial<LeaseRenewal> | undefined, reports: [] as LeaseReport['reads'][] }
  const requestLease = async ({ credential, database: name }: LeaseRequest) => {
    const sinceMs = monotonicMs()
    const standing = { epochs: ['e'], untilMs: sinceMs + 60_000, name, caller: 'app/key:k' }
    const lease = { file: { path: name }, account: { subject: 'key:k' }, sinceMs, untilMs: sinceMs + 100, standing }
    return node.grants && credential === 'key' ? (lease as unknown as GrantedLease) : undefined
  }
  const requestRenewal = async ({ reads }: LeaseReport) => {
    const atMs = monotonicMs()
    node.reports.push(reads)
    return (
      node.renewal && {
        atMs,
        untilMs: atMs + 100,
        supports: { e: atMs + 900 },
        revoked: [],
        rates: [],
        ...node.renewal,
      }
    )
  }
  const table = new LeaseTable({ requestLease, requestRenewal, busyReads: 0 })
  const readAll = async () => (await Promise.all(databases.map((name) => table.of('key', name).next()))).filter(Boolean)
  expect(await readAll()).toHaveLength(databases.length)
  await new Promise(setImmediate)
  Object.assign(node, { grants: false, reports: [] })
  return { node, table, readAll }
}

it('uses a lease only for the key and the database that it was given for', async () => {
  const { table } = await standingLeases()
  expect(await table.of('key', 'orders').next()).toBeUndefined()
  expect(await table.of('another key', 'users').next()).toBeUndefined()
  expect(await table.of(undefined, 'users').next()).toBeUndefined()
  expect(table.of('key', 'users').current()).toBeDefined()
})

it('renews the leases of 2,000 databases with one request', async () => {
  const { node, readAll } = await standingLeases(Array.from({ length: 2_000 }, (_, at) => `db${at}`))
  jest.advanceTimersByTime(30_000)
  expect([(await readAll()).length, node.reports.length]).toEqual([2_000, 1])
})

it.each<[string, number, Partial<LeaseRenewal> | undefined]>([
  ['the node does not respond', 100, undefined],
  ['its key was revoked', 100, { revoked: ['key:k'] }],
  ['its support has expired', 100, { supports: { e: 0 } }],
  ['its epoch has ended', 100, { supports: {} }],
  ['its rate is spent', 100, { rates: ['spent'] }],
  ['its credential must be checked again', 60_000, {}],
])('uses no lease when %s', async (_, afterMs, renewal) => {
  const { node, table, readAll } = await standingLeases()
  table.of('key', 'users').served()
  node.renewal = renewal
  jest.advanceTimersByTime(afterMs)
  expect(await readAll()).toEqual([])
})

it('uses no lease or renewal from before the machine was suspended', async () => {
  const { node, table, readAll } = await standingLeases()
  expect(await readAll()).toHaveLength(1)
  jest.setSystemTime(Date.now() + 5_000)
  expect(table.of('key', 'users').current()).toBeUndefined()
  expect(await readAll()).toEqual([])
  // The renewal from before would still extend a new lease that has run out.
  jest.advanceTimersByTime(1)
  Object.assign(node, { grants: true, renewal: undefined })
  const standing = { epochs: ['e'], untilMs: Number.POSITIVE_INFINITY, name: 'users', caller: 'app/key:k' }
  expect(table.renewals.check(standing, monotonicMs())).toBe('unknown')
  expect(await table.of('key', 'orders').next()).toBeDefined()
})

it('reports the last reads of a burst once, and then stays silent', async () => {
  const { node, table } = await standingLeases()
  for (let read = 0; read < 3; read += 1) table.of('key', 'users').served()
  await jest.advanceTimersByTimeAsync(10_000)
  expect(node.reports).toEqual([[['users', 'app/key:k', 3]]])
})

it('gives the reader one object for a file during a lease, so that it can keep its transaction', async () => {
  const { readAll } = await standingLeases()
  const fileNow = async () => (await readAll())[0]?.file
  const first = await fileNow()
  jest.advanceTimersByTime(100)
  expect([first?.path, (await fileNow()) === first]).toEqual(['users', true])
})
