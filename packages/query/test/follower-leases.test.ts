import { Deadline, monotonicMs } from '@dbcluster/base'
import { DbClusterError, LEASE_PROTOCOL, type Operation } from '@dbcluster/protocol'
import type { HostedReplica, RaftView } from '@dbcluster/rqlite'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { BUSY_READS, LEASE_MS } from '../src/database/leases/read-lease.js'
import { LocalDatabase } from '../src/database/local-database.js'
import { Notebook } from '../src/database/notes/notebook.js'
import { CREDENTIAL, createWorld, raftIdOf, recordOf } from './support/world.js'

const NAME = 'app_users'
const NODES = ['leader', 'follower']
const READ: Operation = { op: 'query', database: 'users', statement: { sql: 'SELECT a FROM t' } }
const WRITE: Operation = { op: 'execute', database: 'users', statement: { sql: 'UPDATE t SET a = a + 1' } }

/** The clock stands still unless a test moves it, so a busy machine ends no lease. */
beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())
/** Lets all work finish that waits for no timer. */
const settle = async (): Promise<void> => {
  for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate)
}
const elapse = async (ms: number): Promise<void> => {
  jest.advanceTimersByTime(ms)
  await settle()
}

/** Two nodes whose replicas are doubles. A file holds one number, which is also the version of its data. */
const twoNodes = ({ term = 2, level = 3 } = {}) => {
  const files = { leader: 1, follower: 1 }
  const events: string[] = []
  const faults: { deliver?: (type: string) => Promise<void>; execute?: () => Promise<void>; isReady?: boolean } = {}
  const node = (peerId: keyof typeof files) => {
    const client = {
      status: async () => ({ isLeader: peerId === 'leader', leaderId: raftIdOf('leader'), term }) as RaftView,
      ready: async () => faults.isReady ?? true,
      readThroughRaft: async () => void events.push('barrier'),
      execute: async (statements: readonly unknown[]) => {
        events.push('execute')
        await faults.execute?.()
        files.leader += 1
        return statements.map(() => ({ columns: [], rows: [], rowsAffected: 1, lastInsertId: 0 }))
      },
    }
    const replica = {
      client,
      file: `/${peerId}`,
      raftId: raftIdOf(peerId),
      clusterId: 'c'.repeat(32),
      incarnation: '1',
    }
    const world = createWorld({
      records: [recordOf(NAME, NODES)],
      replicas: { [NAME]: replica as unknown as HostedReplica },
      reader: {
        schemaVersion: () => 1,
        applicationId: () => files[peerId],
        copy: async () => undefined,
        read: async () => ({ columns: ['a'], count: 1, rows: `[[${files[peerId]}]]` }),
      },
    })
    Object.assign(world.components.coordinator, { level })
    Object.assign(world.components.network, {
      peerId,
      connectedPeers: () => NODES.filter((other) => other !== peerId),
      request: async (to: keyof typeof files, protocol: string, payload: Uint8Array) => {
        const incoming = { from: peerId, payload, signal: new AbortController().signal }
        if (protocol !== LEASE_PROTOCOL) return nodes[to].service.handleForward(incoming)
        const type = peerId === 'leader' ? 'revoke' : 'acquire'
        events.push(type)
        if (type === 'revoke') await faults.deliver?.(type)
        const response = await nodes[to].service.handleLease(incoming)
        if (type === 'acquire') await faults.deliver?.(type)
        return response
      },
    })
    return world
  }
  const nodes = { leader: node('leader'), follower: node('follower') }
  /** The node that answers a read at the follower's node, and the value. */
  const readOnce = async (operation: Operation = READ): Promise<string> => {
    const response = await nodes.follower.ask(operation)
    if (!response.ok) throw response.error
    return `${response.meta.servedBy} ${(response.result as { rows: number[][] }).rows[0]?.[0]}`
  }
  /** The same while the database is busy. */
  const read = async (operation?: Operation): Promise<string> => {
    const stale = { ...READ, consistency: 'none' } as Operation
    for (let count = 0; count < BUSY_READS; count += 1) await nodes.follower.ask(stale, { hops: 1 })
    return readOnce(operation)
  }
  /** Starts a write at the leader's node. */
  const write = () => {
    const state = { isAcknowledged: false }
    void nodes.leader.ask(WRITE).then(({ ok }) => {
      state.isAcknowledged = ok
    })
    return state
  }
  return { ...nodes, files, events, faults, read, readOnce, write }
}

const deferred = () => {
  let resolve = (): void => undefined
  const promise = new Promise<void>((given) => {
    resolve = given
  })
  return { promise, resolve }
}

const never = (): Promise<void> => new Promise(() => undefined)

describe('a follower', () => {
  test('answers weak reads from its own file, with one request to the leader for many', async () => {
    const { read, events } = twoNodes()
    expect(await Promise.all([read(), read(), read()])).toEqual(['follower 1', 'follower 1', 'follower 1'])
    expect(await read()).toBe('follower 1')
    expect(events.filter((event) => event === 'acquire')).toHaveLength(1)
  })

  test('forwards occasional reads, for which a lease would not pay', async () => {
    const { readOnce, events } = twoNodes()
    for (let count = 0; count < 2 * BUSY_READS; count += 1) {
      expect(await readOnce()).toBe('leader 1')
      await elapse(LEASE_MS / 2)
    }
    expect(events).not.toContain('acquire')
  })

  test.each<[string, Partial<Operation>]>([
    ['strong reads', { consistency: 'strong' }],
    ['linearizable reads', { consistency: 'linearizable' }],
    ['peeks, which must not keep the database awake', { peek: true }],
  ])('forwards %s, even under a lease', async (_, more) => {
    const { read } = twoNodes()
    await read()
    expect(await read({ ...READ, ...more } as Operation)).toBe('leader 1')
  })

  test('sends no lease message while a member runs an earlier release', async () => {
    const { read, write, events } = twoNodes({ level: 2, term: 5 })
    expect(await read()).toBe('leader 1')
    write()
    await settle()
    expect(events).toEqual(['barrier', 'execute'])
  })

  test('forwards reads until its file has the version of the leader', async () => {
    const { read, write, files } = twoNodes()
    write()
    await settle()
    await elapse(LEASE_MS)
    expect(await read()).toBe('leader 2')
    files.follower = 2
    await elapse(LEASE_MS)
    await read()
    await settle()
    expect(await read()).toBe('follower 2')
  })

  test('forwards reads until it has applied its log, because an empty file can have the same version', async () => {
    const { readOnce, faults, events } = twoNodes()
    faults.isReady = false
    for (let count = 0; count <= BUSY_READS; count += 1) expect(await readOnce()).toBe('leader 1')
    expect(events).toContain('acquire')
  })

  test('drops a lease that arrives after its revocation', async () => {
    const { read, write, faults } = twoNodes()
    const arrival = deferred()
    faults.deliver = async (type) => (type === 'acquire' ? arrival.promise : undefined)
    const first = read()
    await settle()
    const written = write()
    await settle()
    expect(written.isAcknowledged).toBe(true)
    const second = read()
    arrival.resolve()
    expect([await first, await second, await read()]).toEqual(['leader 2', 'leader 2', 'leader 2'])
  })

  test('does not open its file for a lease that arrives after the file was released', async () => {
    const { read, follower, faults } = twoNodes()
    const opened = jest.spyOn(follower.components.reader, 'applicationId')
    const arrival = deferred()
    faults.deliver = () => arrival.promise
    const answer = read()
    await settle()
    await follower.service.releaseFile('/follower')
    arrival.resolve()
    expect([await answer, opened.mock.calls]).toEqual(['leader 1', []])
  })

  test("keeps the database awake on the leader's node while its lease lasts", async () => {
    const { read, leader } = twoNodes()
    await read()
    expect(leader.components.gates.hold(NAME, 0)).toBe(false)
    await elapse(LEASE_MS)
    expect(leader.components.gates.hold(NAME, 0)).toBe(true)
  })
})

describe('a write', () => {
  test('revokes the lease before it is sent', async () => {
    const { read, write, events } = twoNodes()
    expect(await read()).toBe('follower 1')
    const written = write()
    await settle()
    expect([written.isAcknowledged, events.slice(-2)]).toEqual([true, ['revoke', 'execute']])
    expect(await read()).toBe('leader 2')
  })

  test.each([
    ['is lost', never],
    ['fails', () => Promise.reject(new DbClusterError('NODE_UNREACHABLE', 'gone'))],
  ])('waits for the lease to expire if the revocation %s, and the next write does not', async (_, deliver) => {
    const { read, write, faults, events } = twoNodes()
    await read()
    faults.deliver = deliver
    const written = write()
    await settle()
    await elapse(LEASE_MS - 1)
    expect(events).not.toContain('execute')
    await elapse(5)
    expect(written.isAcknowledged).toBe(true)
    const next = write()
    await settle()
    expect(next.isAcknowledged).toBe(true)
    faults.deliver = async () => undefined
    expect(await read()).toBe('leader 3')
  })

  test("waits for the follower's serving processes to give their leases back", async () => {
    const { follower, write } = twoNodes()
    const givenBack = deferred()
    const revoke = jest.fn((_path: string) => givenBack.promise)
    const request = { credential: CREDENTIAL, database: 'users', requests: 0, proven: false }
    expect(await follower.service.grant(request)).toBeUndefined()
    expect(await follower.service.grant(request, { revoke })).toMatchObject({ file: { path: '/follower' } })
    const written = write()
    await settle()
    expect([written.isAcknowledged, revoke.mock.calls]).toEqual([false, [['/follower']]])
    givenBack.resolve()
    await settle()
    expect(written.isAcknowledged).toBe(true)
  })

  test('keeps leases from being granted while it is in flight', async () => {
    const { read, write, faults } = twoNodes()
    faults.execute = never
    write()
    await settle()
    await elapse(3 * LEASE_MS)
    expect(await read()).toBe('leader 1')
  })

  test('with an unknown outcome is followed by a read through Raft before the next lease', async () => {
    const { leader, read, faults, events } = twoNodes()
    await leader.ask(READ)
    faults.execute = () => Promise.reject(new DbClusterError('OUTCOME_UNKNOWN', 'the connection was lost'))
    await leader.ask(WRITE)
    await elapse(LEASE_MS)
    expect(await read()).toBe('follower 1')
    expect(events).toEqual(['barrier', 'execute', 'acquire', 'barrier'])
  })

  test('of a new leader first ends the leases that others may have granted', async () => {
    const { write, faults, events } = twoNodes({ term: 3 })
    faults.deliver = never
    const written = write()
    await settle()
    expect(events).toEqual(['barrier', 'revoke'])
    await elapse(LEASE_MS + 5)
    expect(written.isAcknowledged).toBe(true)
  })

  test("of a database's first leader waits for nothing", async () => {
    const { write, events } = twoNodes()
    write()
    await settle()
    expect(events).toEqual(['barrier', 'execute'])
  })

  test("that bypasses the leader's node is acknowledged only after a full lease", async () => {
    const { follower } = twoNodes()
    const deadline = new Deadline(60_000)
    const startedMs = monotonicMs()
    const database = new LocalDatabase(follower.components, NAME, new Notebook())
    const acknowledged = database.commit([{ sql: 'DELETE FROM t' }], { deadline, viaFollower: true }).then(monotonicMs)
    await settle()
    await elapse(LEASE_MS + 5)
    expect((await acknowledged) - startedMs).toBeGreaterThan(LEASE_MS)
  })
})
