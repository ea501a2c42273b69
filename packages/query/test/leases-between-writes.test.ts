import { WRITTEN_FOR_MS } from '@dbcluster/replica'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { elapse, LEASE_REQUEST, leasedNodes, PERIOD_MS } from './support/leased-nodes.js'

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())

const RECALL = ['recall to follower', 'return to leader', 'request to leader']
const GRANTED_WITHIN_MS = PERIOD_MS / 4

/** The follower has a lease, and `events` is empty. */
const withLease = async () => {
  const nodes = leasedNodes()
  expect(await nodes.readOften()).toBe('follower 1')
  nodes.events.length = 0
  return nodes
}

test('a follower that reads often serves again as soon as its file has each write', async () => {
  const { write, read, files, events } = await withLease()
  for (let value = 2; value < 8; value += 1) {
    await write()
    expect(await read()).toBe(`leader ${value}`)
    await elapse(GRANTED_WITHIN_MS)
    expect(await read()).toBe(`leader ${value}`)
    files.follower = value
    expect(await read()).toBe(`follower ${value}`)
    expect(events.splice(0)).toEqual([...RECALL, 'execute', 'promise to follower'])
  }
})

test('a burst of writes needs one recall and one response', async () => {
  const { write, events, counts } = await withLease()
  const { packets } = counts
  for (let count = 0; count < 3; count += 1) await write()
  expect([counts.packets - packets, events]).toEqual([2, [...RECALL, 'execute', 'execute', 'execute']])
})

test('while a database is written to steadily, followers get no leases and hear of no write', async () => {
  const { write, read, files, events } = await withLease()
  const writeAndRead = async (): Promise<string> => {
    await write().then(() => elapse(100))
    files.follower = files.leader
    for (let count = 0; count < 5; count += 1) await read()
    return read()
  }
  for (let count = 0; count < 6; count += 1) await writeAndRead()
  events.length = 0
  for (let count = 0; count < 20; count += 1) expect(await writeAndRead()).toMatch(/^leader/)
  expect(events.filter((event) => event !== 'execute').length).toBeLessThan(5)
  expect(events).not.toContain('recall to follower')
  for (let count = 0; count < 3; count += 1) await read().then(() => elapse(PERIOD_MS))
  expect(await read()).toMatch(/^follower/)
})

test('a follower that stops while its request waits does not delay the next write', async () => {
  const { write, follower, faults } = await withLease()
  await write()
  await follower.service.drain().then(() => elapse())
  faults.gone = 'follower'
  await elapse(GRANTED_WITHIN_MS)
  expect(await write()).toEqual({ outcome: 'acknowledged' })
})

test('writes cause no messages once the reads have ended', async () => {
  const { write, events } = await withLease()
  for (let count = 0; count < 4; count += 1) await write().then(() => elapse(GRANTED_WITHIN_MS))
  expect(events.slice(-4)).toEqual(['return to leader', 'execute', 'execute', 'execute'])
})

test('with as many writes as reads, few writes wait for a recall', async () => {
  const { write, read, files, events } = await withLease()
  for (let count = 0; count < 20; count += 1) {
    await write().then(() => elapse(GRANTED_WITHIN_MS))
    files.follower = files.leader
    await read()
  }
  expect(events.filter((event) => event === 'recall to follower').length).toBeLessThanOrEqual(4)
})

test('only the first write revokes the lease of a serving process, which then reads through its node', async () => {
  const { write, read, follower, files } = await withLease()
  const revoke = jest.fn(async (_path: string) => undefined)
  const grant = () => follower.service.grant({ ...LEASE_REQUEST, requests: 9 }, { revoke })
  expect((await grant())?.file.isFixed).toBe(true)
  await write().then(() => elapse(GRANTED_WITHIN_MS))
  files.follower = 2
  expect([await read(), await grant()]).toEqual(['follower 2', undefined])
  await write().then(() => elapse(GRANTED_WITHIN_MS))
  expect(revoke).toHaveBeenCalledTimes(1)
  expect(await read()).toBe('leader 3')
  files.follower = 3
  await elapse(WRITTEN_FOR_MS)
  expect((await grant())?.file.isFixed).toBe(true)
})
