import { sharedLogName } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import type { Verdict } from '../../src/scrub/components.js'
import { REQUESTS_MAX, Scrubber, type ScrubberState } from '../../src/scrub/scrubber.js'
import { ASLEEP, database } from '../health/fake-network.js'
import { FakeCoordinator, Memory, SILENT } from './fake-node.js'

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]
const WEEK = 7 * DAY

let coordinator: FakeCoordinator
let file: Memory<ScrubberState>
let scrubber: Scrubber

beforeEach(() => void jest.useFakeTimers({ now: Date.UTC(2027, 0) }))
afterEach(async () => {
  await scrubber.stop()
  jest.useRealTimers()
})

const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms)
const taking = (ms: number) => (): Promise<Verdict> => new Promise((resolve) => setTimeout(resolve, ms, 'sound'))
const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `x_${1_000_000 + at}`)
const order = (id: string, only?: string) => ({ id, startedAtMs: 0, nodes: ['a'], ...(only && { database: only }) })

const boot = (intervalMs = WEEK): void => {
  scrubber = new Scrubber(intervalMs, { coordinator, peerId: 'a', logger: SILENT, nowMs: Date.now }, file)
  scrubber.start()
}
const start = (count: number, intervalMs = WEEK): void => {
  coordinator = new FakeCoordinator(names(count).map((name) => database(name, ASLEEP)))
  file = new Memory()
  boot(intervalMs)
}
/** Ends the node without its last write, and starts it again with a wall clock that has moved so far. */
const kill = async (wallMs = 0): Promise<void> => {
  const { json } = file
  await scrubber.stop()
  file.json = json
  jest.setSystemTime(Date.now() + wallMs)
  boot()
}

test('the first pass begins after 10 minutes, and visits the replicas of this node in the order of their names', async () => {
  start(450)
  coordinator.put(database('x_elsewhere', { b: 'stopped' }))
  coordinator.put(database('x_lost', { a: 'lost', b: 'stopped', c: 'stopped' }))
  await pass(10 * MINUTE - 1)
  expect([coordinator.visited, scrubber.age]).toEqual([[], undefined])
  await pass(MINUTE)
  expect(coordinator.visited).toEqual(names(450))
  expect(scrubber.age).toEqual({ ms: MINUTE - 1, isVerified: true })
})

test('it waits for the level of checksums, and is not overdue meanwhile', async () => {
  start(2)
  coordinator.level = 5
  await pass(DAY)
  expect([coordinator.visited, scrubber.age, file.writes]).toEqual([[], undefined, 0])
  coordinator.level = 6
  await pass(MINUTE)
  expect(coordinator.visited).toEqual(names(2))
})

test('no replica waits longer than the interval, while the passes grow to days', async () => {
  start(10)
  for (let day = 1; day <= 40; day += 1) {
    coordinator.verify = taking(day * 20_000)
    await pass(DAY)
    expect(scrubber.age?.ms).toBeLessThan(WEEK)
  }
  const times = coordinator.visits.filter(({ name }) => name === names(10).at(-1)).map(({ atMs }) => atMs)
  expect(times.length).toBeLessThan(14)
  expect(Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? 0)))).toBeLessThan(WEEK)
})

test('a pass over many replicas takes 4 % of the time, with few timers and writes', async () => {
  start(5_000)
  // A visit that takes a millisecond of this thread.
  const now = jest.spyOn(performance, 'now').mockImplementation(() => jest.now() + coordinator.visits.length)
  const timers = jest.spyOn(globalThis, 'setTimeout')
  await kill()
  await pass(20 * MINUTE)
  const { visits } = coordinator
  expect(visits).toHaveLength(5_000)
  expect(5_000 / ((visits.at(-1)?.atMs ?? 0) - (visits[0]?.atMs ?? 0))).toBeCloseTo(0.04, 3)
  expect(timers.mock.calls.length).toBeLessThan(300)
  expect(file.writes).toBeLessThan(20)
  expect(file.json?.length).toBeLessThan(400)
  for (const spy of [now, timers]) spy.mockRestore()
})

test('after a SIGKILL the pass continues at its cursor', async () => {
  start(100)
  coordinator.verify = taking(1_000)
  await pass(30 * MINUTE + 10_000)
  const before = coordinator.visits.length
  expect(before).toBeLessThan(60)
  await kill()
  await pass(HOUR)
  expect(coordinator.visited).toEqual(names(100))
  expect(scrubber.age?.isVerified).toBe(true)
})

test.each([
  ['right', 2 * DAY, 4],
  ['15 years behind', -15 * 365 * DAY, 6],
  ['15 years ahead', 15 * 365 * DAY, 1],
])('after a restart with a clock that is %s, the next pass comes in time', async (_, wallMs, day) => {
  start(1)
  await pass(HOUR)
  await kill(wallMs)
  await pass((day - 1) * DAY)
  expect(coordinator.visits).toHaveLength(1)
  await pass(DAY)
  expect(coordinator.visits).toHaveLength(2)
  expect(scrubber.age?.ms).toBeLessThan(DAY)
})

test('jumps of the wall clock change nothing while the node runs, and daily kills delay no pass', async () => {
  start(1)
  await pass(HOUR)
  jest.setSystemTime(Date.now() + 40 * DAY)
  await pass(DAY)
  expect([coordinator.visits.length, scrubber.age?.ms]).toEqual([1, DAY + 50 * MINUTE])
  for (let days = 0; days < 5; days += 1) {
    await kill(-100 * DAY)
    await pass(DAY)
  }
  expect(coordinator.visits).toHaveLength(2)
})

test('a replica that cannot be verified is counted and retried, and keeps the age growing', async () => {
  start(3)
  const [, stuck = ''] = names(3)
  coordinator.verify = (name) => (name === stuck ? Promise.reject(new Error('it stops')) : 'sound')
  await pass(DAY)
  await kill()
  await pass(WEEK)
  expect([...(scrubber.routine?.pending ?? [])]).toEqual([stuck])
  expect(scrubber.age).toMatchObject({ isVerified: false })
  expect(scrubber.age?.ms).toBeGreaterThan(WEEK)
  // The others had their second pass, and the retries came about once an hour.
  expect(coordinator.visited.filter((name) => name !== stuck)).toHaveLength(4)
  expect(coordinator.visits.length).toBeLessThan(9 * 24 + 20)
  coordinator.verify = () => 'sound'
  await pass(HOUR)
  expect(scrubber.age?.isVerified).toBe(true)
  expect(scrubber.age?.ms).toBeLessThan(WEEK)
})

test('a requested scrub works at full speed, survives a SIGKILL, and counts as a pass', async () => {
  start(100, 0)
  coordinator.verify = taking(1_000)
  await scrubber.request(order('one'))
  await scrubber.request(order('one'))
  await pass(55_000)
  await kill()
  await pass(60_000)
  expect(scrubber.requests.map(({ state, pass }) => [state, pass.state.counts.sound])).toEqual([['ended', 100]])
  expect(coordinator.visits.length).toBeLessThan(111)
  expect(scrubber.age).toMatchObject({ isVerified: true })
  await pass(DAY)
  expect(new Set(coordinator.visits.map(({ scrub }) => scrub))).toEqual(new Set(['now']))
})

test('a requested scrub gives up on a replica, and one of a single database is no pass', async () => {
  start(2, 0)
  const [first = '', second = ''] = names(2)
  coordinator.verify = (name) => (name === first ? 'unknown' : 'mended')
  await Promise.all([scrubber.request(order('one', first)), scrubber.request(order('two', second))])
  await pass(DAY)
  const results = scrubber.requests.map(({ state, pass }) => [state, [...pass.pending], pass.state.counts.mended])
  expect(results).toEqual([
    ['ended', [first], 0],
    ['ended', [], 1],
  ])
  expect(scrubber.visits).toMatchObject({ unknown: 6, mended: 1 })
  expect(scrubber.age?.isVerified).toBe(false)
})

test('a cancelled scrub stays cancelled, and a node keeps only the last requests', async () => {
  start(100)
  coordinator.verify = taking(1_000)
  await scrubber.request(order('all'))
  await pass(5_500)
  await scrubber.cancel()
  await pass(5_000)
  await kill()
  await pass(MINUTE)
  expect([coordinator.visits.length, scrubber.requests[0]?.state]).toEqual([6, 'cancelled'])
  for (let id = 0; id <= REQUESTS_MAX; id += 1) await scrubber.request(order(`${id}`))
  expect(scrubber.requests.map(({ order }) => order.id)).toEqual([...Array(REQUESTS_MAX).keys()].map(String))
})

test('a stop does not wait for a visit, and nothing follows it', async () => {
  start(3)
  coordinator.verify = taking(HOUR)
  await pass(20 * MINUTE)
  await scrubber.stop()
  const { writes } = file
  await pass(WEEK)
  expect([coordinator.visits.length, file.writes, jest.getTimerCount()]).toEqual([1, writes, 0])
})

test('a node that has not begun to scrub, such as a dormant one, writes no file when it stops', async () => {
  start(1)
  await scrubber.stop()
  expect(file.read()).toBeUndefined()
})

test('a stop waits for the write that removes an erased name', async () => {
  start(1)
  const [name = ''] = names(1)
  await scrubber.request(order('one', name))
  await pass(MINUTE)
  expect(file.json).toContain(name)
  const write = file.write.bind(file)
  file.write = (state) => taking(1_000)().then(() => write(state))
  scrubber.forget(name)
  const atStop = scrubber.stop().then(() => file.json)
  await pass(1_000)
  expect(await atStop).not.toContain(name)
})

test('a pass visits each shared log once', async () => {
  const log = sharedLogName(['a', 'b', 'c'])
  start(250)
  coordinator.put(database(log, ASLEEP))
  await pass(11 * MINUTE)
  expect(coordinator.visited).toEqual([log, ...names(250)])
})
