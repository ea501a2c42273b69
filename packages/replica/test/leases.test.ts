import { DbClusterError, type Operation } from '@dbcluster/protocol'
import { elapse, LEASE_REQUEST, leasedNodes, NAME, PERIOD_MS, READ, VOTERS } from '@dbcluster/query/test-leases'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { LEASE_MS } from '../src/index.js'
import { IN_USE } from '../src/leases/read-lease.js'

/** The clock stands still unless a test moves it, so a busy machine ends no lease. */
beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())

const deferred = () => {
  let resolve = (): void => undefined
  const promise = new Promise<void>((given) => {
    resolve = given
  })
  return { promise, resolve }
}

describe('a lease', () => {
  test('stands: later reads ask neither rqlited nor another node', async () => {
    const { read, readOften, events, counts } = leasedNodes()
    expect(await readOften()).toBe('follower 1')
    const before = [events.length, counts.polls]
    await elapse(5 * PERIOD_MS)
    expect([await read(), await read('leader')]).toEqual(['follower 1', 'leader 1'])
    expect([events.length, counts.polls]).toEqual(before)
  })

  test('needs no heartbeats while the node is idle, and then resumes without new promises', async () => {
    const { readOften, events, counts } = leasedNodes()
    await readOften()
    await elapse(11_000)
    const [known, { packets }] = [events.length, counts]
    await elapse(2 * PERIOD_MS)
    expect(counts.packets).toBe(packets)
    expect([await readOften(), events.slice(known)]).toEqual(['follower 1', []])
  })

  test('is recalled by a voter that hears of a replacement, although nobody reads there', async () => {
    const { read, third, record, events } = leasedNodes()
    await read('leader')
    third.records.set(NAME, { ...record, decree: { ...record.decree, clusterId: 'd'.repeat(32) } })
    third.service.leases.onRecordChanged(record)
    await elapse()
    expect(events).toContain('recall to leader')
  })

  test('is not needed for a weak read at a leader whose followers have outlived their nodes', async () => {
    const { read, faults, events } = leasedNodes()
    faults.gone = 'leader'
    expect([await read('leader'), await read('leader'), events]).toEqual([
      'leader 1',
      'leader 1',
      ['barrier', 'barrier'],
    ])
  })

  type Nodes = ReturnType<typeof leasedNodes>
  test.each<[string, (nodes: Nodes) => unknown]>([
    ['its file is released', ({ follower }) => follower.service.releaseFile('/follower')],
    ['its node stops', ({ follower }) => follower.service.drain()],
    [
      'the voters are to change',
      ({ leader }) => leader.service.leases.beforeVotersChange(NAME, { term: 2, voters: VOTERS }),
    ],
    [
      "the leader's node hears of a deletion",
      ({ leader, record }) => {
        leader.records.set(NAME, { ...record, deleted: true })
        leader.service.leases.onRecordChanged(record)
      },
    ],
  ])('ends in the serving processes too when %s', async (_, happen) => {
    const nodes = leasedNodes()
    const revoke = jest.fn(async (_path: string) => undefined)
    await nodes.readOften()
    expect((await nodes.follower.service.grant(LEASE_REQUEST, { revoke }))?.standing).toBeDefined()
    await happen(nodes)
    await elapse()
    expect(revoke.mock.calls).toEqual([['/follower']])
    expect(nodes.events).toContain('return to leader')
  })
})

describe('a follower', () => {
  test('forwards rare reads, for which a lease would not pay', async () => {
    const { read, events } = leasedNodes()
    for (let count = 0; count < 4; count += 1) {
      expect(await read()).toBe('leader 1')
      jest.advanceTimersByTime(IN_USE.withinMs + 1)
    }
    expect(events).not.toContain('request to leader')
  })

  test.each<[string, Partial<Operation>]>([
    ['strong reads', { consistency: 'strong' }],
    ['linearizable reads', { consistency: 'linearizable' }],
    ['peeks, which must not keep the database awake', { peek: true }],
  ])('forwards %s, even under a lease', async (_, more) => {
    const { read, readOften } = leasedNodes()
    await readOften()
    expect(await read('follower', { ...READ, ...more } as Operation)).toBe('leader 1')
  })

  test('forwards reads until its file has the version of the leader', async () => {
    const { read, readOften, write, files } = leasedNodes()
    await write()
    await elapse(1_000)
    expect(await readOften()).toBe('leader 2')
    files.follower = 2
    expect(await read()).toBe('follower 2')
  })

  test('forwards reads until it has applied its log, because an empty file can have the same version', async () => {
    const { readOften, faults } = leasedNodes()
    faults.isReady = false
    expect(await readOften()).toBe('leader 1')
  })
})

describe('a write', () => {
  test('recalls the lease before it is sent', async () => {
    const { read, readOften, write, events } = leasedNodes()
    await readOften()
    expect(await write()).toEqual({ outcome: 'acknowledged' })
    expect(events.slice(-4)).toEqual(['recall to follower', 'return to leader', 'request to leader', 'execute'])
    expect(await read()).toBe('leader 2')
  })

  test('waits one period for a silent follower, and the next write does not', async () => {
    const { read, readOften, write, faults, events } = leasedNodes()
    await readOften()
    faults.silent = ['follower']
    const written = await write()
    await elapse(PERIOD_MS - 1)
    expect(events).not.toContain('execute')
    await elapse(PERIOD_MS / 8)
    expect([written.outcome, (await write()).outcome]).toEqual(['acknowledged', 'acknowledged'])
    faults.silent = []
    await elapse(PERIOD_MS / 2)
    expect(await read()).toBe('leader 3')
  })

  test("waits for the follower's serving processes to give their leases back", async () => {
    const { follower, readOften, write } = leasedNodes()
    const givenBack = deferred()
    await readOften()
    expect(await follower.service.grant(LEASE_REQUEST)).toBeUndefined()
    await follower.service.grant(LEASE_REQUEST, { revoke: () => givenBack.promise })
    const written = await write()
    expect(written.outcome).toBe('open')
    givenBack.resolve()
    await elapse()
    expect(written.outcome).toBe('acknowledged')
  })

  test('keeps leases from being granted while it is in flight', async () => {
    const { readOften, write, faults } = leasedNodes()
    faults.execute = () => deferred().promise
    await write()
    await elapse(2 * 1_000)
    expect(await readOften()).toBe('leader 1')
  })

  test('with an unknown outcome is followed by a read through Raft before the next lease', async () => {
    const { readOften, write, faults, events } = leasedNodes()
    faults.execute = () => Promise.reject(new DbClusterError('OUTCOME_UNKNOWN', 'the connection was lost'))
    await write()
    await elapse(1_000)
    expect([await readOften(), events.slice(-3)]).toEqual(['leader 1', ['execute', 'request to leader', 'barrier']])
    await elapse(1_000)
    expect(await readOften()).toBe('follower 1')
  })

  test('of a new leader is found at once at the nodes of the old leader and its follower', async () => {
    const { read, readOften, write, raft } = leasedNodes()
    await readOften()
    Object.assign(raft, { leader: 'third', term: 3 })
    await elapse(LEASE_MS)
    expect(await write('third')).toEqual({ outcome: 'acknowledged' })
    expect([await read(), await read('leader')]).toEqual(['third 2', 'third 2'])
  })

  test.each([
    ['acknowledged', PERIOD_MS],
    ['OUTCOME_UNKNOWN', 11_000],
  ])('whose node lost its support meanwhile is %s if the others stay silent for %d ms', async (outcome, silentMs) => {
    const { write, faults } = leasedNodes()
    const committed = deferred()
    faults.execute = () => committed.promise
    const written = await write()
    faults.silent = ['leader']
    await elapse(PERIOD_MS)
    committed.resolve()
    await elapse(silentMs)
    expect(written.outcome).not.toBe('acknowledged')
    faults.silent = []
    await elapse(PERIOD_MS)
    expect(written.outcome).toBe(outcome)
  })

  test('is not sent by a node that reaches no majority', async () => {
    const { leader, faults, events } = leasedNodes()
    faults.gone = 'leader'
    const response = await leader.ask({ ...READ, op: 'execute', statement: { sql: 'DELETE FROM t' } } as Operation, {
      hops: 1,
    })
    expect([response, events]).toMatchObject([{ error: { code: 'DATABASE_UNAVAILABLE' } }, []])
  })
})

test('a renewal counts the reported reads as use and for the rate, and names each revoked key once', async () => {
  const { service, components } = leasedNodes().leader
  service.leases.onRecordChanged({ kind: 'key', id: 'k', revoked: true, clock: {} })
  await elapse(1)
  const first = service.leases.renew({ sinceMs: 0, reads: [[NAME, 'app/test', 4_000]] })
  expect(first).toMatchObject({ revoked: ['key:k'], rates: [{ remaining: 6_000 }] })
  expect(components.gates.of(NAME)).toMatchObject({ inFlight: 0, lastOperation: 'query' })
  const second = service.leases.renew({ sinceMs: first.atMs, reads: [[NAME, 'app/test', 6_000]] })
  expect(second).toMatchObject({ revoked: [], rates: ['spent'] })
})
