import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { CountedRequest } from '@dbcluster/monitor/usage'
import type { JsonRows } from '@dbcluster/protocol'
import {
  type ClientResponse,
  type DatabaseRecord,
  DbClusterError,
  type ErrorCode,
  type ForwardRequest,
  type Operation,
} from '@dbcluster/protocol'
import type { Abortable, DatabaseFile } from '@dbcluster/reader'
import type { HostedReplica, RaftView, RqliteClient, RqliteResult } from '@dbcluster/rqlite'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import {
  type Answer,
  CREDENTIAL,
  createWorld,
  HERE,
  raftIdOf,
  readerWithViews,
  recordOf,
  type WorldInit,
} from './support/world.js'

const NODES = ['nodeA', 'nodeB', HERE]
const database = 'users'
const WRITE: Operation = { op: 'execute', database, statement: { sql: 'UPDATE t SET a = 1' } }
const READ: Operation = { op: 'query', database, statement: { sql: 'SELECT a FROM t' } }

const answered = (result: unknown, servedBy: string): ClientResponse => ({
  ok: true,
  result,
  meta: { servedBy, durationMs: 1, consistency: 'weak' },
})
const refused = (code: ErrorCode): ClientResponse => ({ ok: false, error: { code, message: `it said ${code}` } })

const RESULT: RqliteResult = { columns: ['a'], types: ['integer'], rows: [[1]], rowsAffected: 1, lastInsertId: 0 }

interface FakeReplica {
  readonly leaderId?: string | undefined
  readonly status?: () => Promise<void>
  readonly execute?: () => Promise<unknown>
  readonly prove?: () => Promise<void>
  readonly ready?: () => boolean
}

/** What reading each file does. */
const files = new Map<string, (signal: AbortSignal) => Promise<JsonRows>>()
const reader = readerWithViews(() => false, {
  schemaVersion: () => 1,
  readNow: () => 'statement',
  readTogether: () => Promise.reject(new Error('these tests send one read at a time')),
  read: ({ file }: { readonly file: DatabaseFile }, { signal }: Abortable): Promise<JsonRows> =>
    files.get(file.path)?.(signal) ?? Promise.reject(new Error(`no replica has ${file.path}`)),
})

/** A local replica that says what it is told to; counts how often it was asked. */
const fakeReplica = (fake: FakeReplica): HostedReplica & { readonly calls: string[] } => {
  const calls: string[] = []
  const view = (): RaftView => ({
    raftId: 'raft-here',
    isLeader: fake.leaderId === 'raft-here',
    leaderId: fake.leaderId,
    term: 2,
    lastLogIndex: 1,
    lastLogTerm: 1,
    commitIndex: 1,
    appliedIndex: 1,
    fsmIndex: 1,
    snapshotIndex: 0,
    voters: [],
  })
  const client: Partial<RqliteClient> = {
    status: async () => {
      calls.push('status')
      await fake.status?.()
      return view()
    },
    readThroughRaft: async () => {
      calls.push('prove')
      await fake.prove?.()
    },
    ready: async () => {
      calls.push('ready')
      return fake.ready?.() ?? true
    },
    execute: async (statements) => {
      calls.push('execute')
      await fake.execute?.()
      return statements.map(() => RESULT)
    },
  }
  const file = `/replica-${files.size}`
  files.set(file, async () => {
    calls.push('read')
    return { columns: ['a'], count: 1, rows: '[[1]]' }
  })
  return {
    file,
    client: client as RqliteClient,
    raftId: 'raft-here',
    clusterId: 'c'.repeat(32),
    incarnation: '1',
    calls,
  }
}

/** Answers in turn; the last one goes on. Remembers who was asked what. */
const scripted = (
  steps: readonly (ClientResponse | DbClusterError)[],
): { asked: [string, ForwardRequest][]; answer: Answer } => {
  const asked: [string, ForwardRequest][] = []
  const answer: Answer = (peerId, message) => {
    const step = steps[Math.min(asked.length, steps.length - 1)]
    asked.push([peerId, message as ForwardRequest])
    if (step instanceof DbClusterError) throw step
    return step
  }
  return { asked, answer }
}

const world = (init: Omit<WorldInit, 'records'>, nodes = NODES): ReturnType<typeof createWorld> =>
  createWorld({ records: [recordOf('app_users', nodes)], reader, ...init })

describe('a node without a replica', () => {
  const nodes = ['nodeA', 'nodeB']

  test('passes a request on without its credential, one hop further, and remembers who served it', async () => {
    const { asked, answer } = scripted([refused('NOT_LEADER'), answered({ rowsAffected: 1, lastInsertId: 0 }, 'nodeB')])
    const { ask, components } = world({ answer, principal: { databases: ['users'] } }, nodes)
    const first = await ask(WRITE)
    expect(first).toMatchObject({ ok: true, result: { rowsAffected: 1 }, meta: { servedBy: 'nodeB', attempts: 2 } })
    await ask(WRITE)
    expect(asked.map(([peerId]) => peerId)).toEqual(['nodeA', 'nodeB', 'nodeB'])
    const [, message] = asked[0] ?? []
    expect(message).toMatchObject({ hops: 1, principal: { app: 'app', databases: ['users'] } })
    expect(JSON.stringify(message)).not.toContain(CREDENTIAL)
    expect(components.network.connectedPeers()).toEqual(nodes)
  })

  const unknown = new DbClusterError('OUTCOME_UNKNOWN', 'the connection was lost')
  const retries: readonly (readonly [string, Operation, ClientResponse | DbClusterError, boolean])[] = [
    ['a write that certainly was not applied', WRITE, refused('NO_LEADER'), true],
    ['a write to a node that could not be reached', WRITE, new DbClusterError('NODE_UNREACHABLE', 'gone'), true],
    ['a write to a node that is stopping', WRITE, refused('SHUTTING_DOWN'), true],
    ['a write whose outcome is unknown to the network', WRITE, unknown, false],
    ['a write whose outcome is unknown to the other node', WRITE, refused('OUTCOME_UNKNOWN'), false],
    ['a write that SQLite refused', WRITE, refused('SQLITE_CONSTRAINT_UNIQUE'), false],
    ['a write that failed unexpectedly', WRITE, refused('INTERNAL'), false],
    ['a read whose answer was lost', READ, unknown, true],
    [
      'a read by execute whose answer was lost',
      { op: 'execute', database, statement: { sql: 'SELECT 1' } },
      unknown,
      true,
    ],
    ['a refusal that is not retryable', READ, refused('NETWORK_MISMATCH'), false],
  ]
  test.each(retries)('tries again or not: %s', async (_, operation, step, again) => {
    const { asked, answer } = scripted([step, answered({ columns: [], rows: [] }, 'nodeA')])
    const response = await world({ answer }, nodes).ask(operation)
    expect([response.ok, asked.length]).toEqual([again, again ? 2 : 1])
  })

  test('a write whose time is over after it was sent has an unknown outcome, a read has timed out', async () => {
    const hang: Answer = (_, __, signal) =>
      new Promise((___, reject) => {
        signal?.addEventListener('abort', () => reject(new DbClusterError('CANCELLED', 'given up')), { once: true })
      })
    const { result } = world({ answer: hang }, nodes)
    await expect(result(WRITE, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    await expect(result(READ, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  })

  test('the other node gets less time than there is, so that its answer comes first', async () => {
    const { asked, answer } = scripted([answered({}, 'nodeA')])
    await world({ answer }, nodes).ask(WRITE, { timeoutMs: 25_000 })
    const timeoutMs = asked[0]?.[1].request.timeoutMs ?? 0
    expect(timeoutMs).toBeLessThan(25_000)
    expect(timeoutMs).toBeGreaterThan(10_000)
  })

  test('nobody there is said with a hint when the time is over, and never as a timeout', async () => {
    const { result } = world({}, nodes)
    await expect(result(WRITE, { timeoutMs: 300 })).rejects.toMatchObject({
      code: 'DATABASE_UNAVAILABLE',
      hint: expect.stringMatching(/nothing was applied/),
      details: { lastCode: 'NODE_UNREACHABLE' },
    })
  })

  test.each([
    ['is retried if the database has woken meanwhile (I7)', 2, { ok: true, meta: { attempts: 3 } }],
    ['fails if the database was awake all the time', 1, { ok: false, error: { code: 'DATABASE_UNAVAILABLE' } }],
  ])('a write that another node holds for 12 s and then refuses %s', async (_, run, expected) => {
    const script = scripted([refused('NO_LEADER'), refused('NOT_REPLICA'), answered({}, 'nodeA')])
    const now = performance.now.bind(performance)
    using clock = jest.spyOn(performance, 'now')
    const answer: Answer = (...request) => {
      if (script.asked.length === 1) {
        clock.mockImplementation(() => now() + 12_000)
        const record = recordOf('app_users', nodes)
        Object.assign(record.replicas.nodeA?.value ?? {}, { run })
        records.set('app_users', record)
      }
      return script.answer(...request)
    }
    const { ask, records } = world({ answer }, nodes)
    expect(await ask(WRITE)).toMatchObject(expected)
  })

  test('a database that was deleted while a request waited is not reported as unavailable', async () => {
    const { result, records } = world(
      {
        answer: () => {
          records.set('app_users', { ...recordOf('app_users', nodes), deleted: true })
          return refused('NOT_REPLICA')
        },
      },
      nodes,
    )
    await expect(result(WRITE, { timeoutMs: 300 })).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
  })

  test.each([
    ['deleted', { deleted: true }],
    ['taken by another database', { decree: { ...recordOf('app_users', nodes).decree, generation: 2 } }],
  ])('a request whose database is %s gets no further attempt', async (_, change) => {
    let attempts = 0
    const answer = () => {
      records.set('app_users', { ...recordOf('app_users', nodes), ...change })
      return ++attempts === 1 ? refused('NOT_REPLICA') : answered({}, 'nodeA')
    }
    const { result, records } = world({ answer }, nodes)
    await expect(result(WRITE)).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
    expect(attempts).toBe(1)
  })

  test('the end of a transaction does not create its deleted database again', async () => {
    const { result, records } = world({}, nodes)
    records.set('app_users', { ...recordOf('app_users', nodes), deleted: true })
    const commit: Operation = {
      op: 'interact',
      database: 'users',
      transaction: 'a'.repeat(32),
      statements: [],
      end: 'commit',
    }
    await expect(result(commit)).rejects.toMatchObject({
      code: 'TRANSACTION_NOT_FOUND',
      message: expect.stringContaining('was deleted'),
    })
    expect(records.get('app_users')?.deleted).toBe(true)
  })

  test('a database without a leader is said to have none', async () => {
    const { answer } = scripted([refused('NO_LEADER')])
    const { result } = world({ answer }, nodes)
    await expect(result(WRITE, { timeoutMs: 200 })).rejects.toMatchObject({ code: 'NO_LEADER' })
  })

  test('a request that came from another node is not passed on by one that has no replica', async () => {
    const { asked, answer } = scripted([answered({}, 'nodeA')])
    const { result, ensured } = world({ answer }, nodes)
    await expect(result(WRITE, { hops: 1 })).rejects.toMatchObject({ code: 'NOT_REPLICA' })
    await expect(result({ ...WRITE, database: 'unknown' }, { hops: 1 })).rejects.toMatchObject({ code: 'NOT_REPLICA' })
    expect([asked, ensured]).toEqual([[], []])
  })
})

describe('a node with a replica', () => {
  test('does not ask one of an earlier database of the name, which still runs', async () => {
    const { asked, answer } = scripted([answered({ rowsAffected: 1, lastInsertId: 0 }, 'nodeA')])
    const former = { ...fakeReplica({ leaderId: 'raft-here' }), clusterId: 'd'.repeat(32) }
    expect(await world({ answer, replicas: { app_users: former } }).ask(WRITE)).toMatchObject({ ok: true })
    expect(await world({ answer, replicas: { app_users: former } }).ask(READ)).toMatchObject({ ok: true })
    expect([asked.length, former.calls]).toEqual([2, []])
  })

  test('serves what its leader may, and passes the rest on to the leader', async () => {
    const { asked, answer } = scripted([answered({ rowsAffected: 1, lastInsertId: 0 }, 'nodeB')])
    const leader = fakeReplica({ leaderId: 'raft-here' })
    expect(await world({ answer, replicas: { app_users: leader } }).ask(WRITE)).toMatchObject({
      meta: { servedBy: HERE },
    })
    const follower = fakeReplica({ leaderId: raftIdOf('nodeB') })
    const behind = world({ answer, replicas: { app_users: follower } })
    expect(await behind.ask(WRITE)).toMatchObject({ meta: { servedBy: 'nodeB' } })
    expect(await behind.ask({ ...READ, consistency: 'none' } as Operation)).toMatchObject({ meta: { servedBy: HERE } })
    expect(asked.map(([peerId]) => peerId)).toEqual(['nodeB'])
  })

  test('leaves an export to the leader if that is slow to say how far its log is', async () => {
    const { asked, answer } = scripted([
      refused('TIMEOUT'),
      answered({ transfer: `nodeB-${'a'.repeat(32)}`, phase: 'copying' }, 'nodeB'),
    ])
    const { ask } = world({ answer, replicas: { app_users: fakeReplica({ leaderId: raftIdOf('nodeB') }) } })
    expect(await ask({ op: 'export', database, format: 'sqlite' })).toMatchObject({ ok: true })
    expect(asked.map(([, { request }]) => request.operation.op)).toEqual(['locate', 'export'])
  })

  test('passes on once more what came from another node, and no further', async () => {
    const { asked, answer } = scripted([answered({}, 'nodeB')])
    const follower = fakeReplica({ leaderId: raftIdOf('nodeB') })
    const { ask, result } = world({ answer, replicas: { app_users: follower } })
    expect(await ask(WRITE, { hops: 1 })).toMatchObject({ ok: true })
    expect(asked[0]?.[1].hops).toBe(2)
    await expect(result(READ, { hops: 2 })).rejects.toMatchObject({ code: 'NOT_LEADER' })
    expect(asked).toHaveLength(1)
  })

  test.each([{}, { transaction: 'a'.repeat(32), end: 'commit' }])(
    'leaves an open transaction to the leader while its own replica knows none: %j',
    async (step) => {
      const { answer } = scripted([answered({ results: [] }, 'nodeB')])
      const { ask } = world({ answer, replicas: { app_users: fakeReplica({}) } })
      const operation = { op: 'interact', database: 'users', statements: [], ...step } as Operation
      expect(await ask(operation)).toMatchObject({ ok: true, meta: { servedBy: 'nodeB' } })
    },
  )

  test('asks the other replicas in turn while its own knows no leader', async () => {
    const { asked, answer } = scripted([refused('NO_LEADER'), answered({}, 'nodeB')])
    const replica = fakeReplica({
      execute: async () => {
        throw new DbClusterError('NO_LEADER', 'leader not found', { details: { outcome: 'notApplied' } })
      },
    })
    const response = await world({ answer, replicas: { app_users: replica } }).ask(WRITE)
    expect(response).toMatchObject({ ok: true, meta: { servedBy: 'nodeB', attempts: 3 } })
    expect(asked.map(([peerId]) => peerId)).toEqual(['nodeA', 'nodeB'])
  })

  test('a replica that does not answer a look within its limit is no timeout of the caller', async () => {
    const { answer } = scripted([answered({ columns: [], rows: [] }, 'nodeA')])
    const replica = fakeReplica({
      status: async () => {
        throw new DbClusterError('TIMEOUT', 'no answer within 2000 ms')
      },
    })
    expect(await world({ answer, replicas: { app_users: replica } }).ask(READ)).toMatchObject({
      meta: { servedBy: 'nodeA' },
    })
  })
})

describe('a read at the level none', () => {
  const READ_ANY = { ...READ, consistency: 'none' } as Operation

  test('is left to the other replicas until the own one has applied its log, of which it is asked once per process', async () => {
    const { asked, answer } = scripted([answered({ columns: [], rows: [] }, 'nodeA')])
    let applied = false
    const replica = fakeReplica({ ready: () => applied })
    const { ask } = world({ answer, replicas: { app_users: replica } })
    expect(await ask(READ_ANY)).toMatchObject({ meta: { servedBy: 'nodeA', attempts: 2 } })
    expect([asked.length, replica.calls]).toEqual([1, ['ready']])
    applied = true
    for (let n = 0; n < 3; n++) expect(await ask(READ_ANY)).toMatchObject({ meta: { servedBy: HERE } })
    expect(replica.calls).toEqual(['ready', 'ready', 'read', 'read', 'read'])
  })

  test('asks a replica that took the place of another here, and was started as often, anew', async () => {
    const { answer } = scripted([answered({ columns: [], rows: [] }, 'nodeA')])
    const old = fakeReplica({})
    const replicas: Record<string, HostedReplica> = { app_users: old }
    const { ask } = world({ answer, replicas })
    expect(await ask(READ_ANY)).toMatchObject({ meta: { servedBy: HERE } })
    const newcomer = fakeReplica({ ready: () => false })
    replicas.app_users = { ...newcomer, incarnation: '2.1' }
    expect(await ask(READ_ANY)).toMatchObject({ meta: { servedBy: 'nodeA' } })
    expect(newcomer.calls).toEqual(['ready'])
  })

  test('is no empty answer where no replica has applied its log', async () => {
    const replica = fakeReplica({ ready: () => false })
    const { result } = world({ replicas: { app_users: replica } })
    await expect(result(READ_ANY, { timeoutMs: 200 })).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
    expect(replica.calls).not.toContain('query')
  })
})

test('an operation is under way behind its gate until it has ended: its database does not fall asleep meanwhile', async () => {
  const inFlight = (): number => components.gates.of('app_users').inFlight
  const during: number[] = []
  const execute = async (): Promise<readonly RqliteResult[]> => {
    during.push(inFlight())
    return [RESULT]
  }
  const replicas = { app_users: fakeReplica({ leaderId: 'raft-here', execute }) }
  const { ask, components } = world({ replicas })
  await ask(WRITE)
  expect([during, inFlight()]).toEqual([[1], 0])
})

describe('a weak read', () => {
  test('takes one read through Raft for its lease, shared by all who wait, and polls no more after it', async () => {
    const replica = fakeReplica({ leaderId: 'raft-here' })
    const { ask } = world({ replicas: { app_users: replica } })
    const count = (call: string): number => replica.calls.filter((one) => one === call).length
    await Promise.all(Array.from({ length: 50 }, () => ask(READ)))
    expect([count('prove'), count('read')]).toEqual([1, 50])
    const polls = count('status')
    expect(polls).toBeLessThan(10)
    await ask(READ)
    expect([count('prove'), count('status')]).toEqual([1, polls])
  })

  test('is not served by a leader that cannot prove itself', async () => {
    let proofs = 0
    const replica = fakeReplica({
      leaderId: 'raft-here',
      prove: async () => {
        proofs += 1
        if (proofs === 1) throw new DbClusterError('NO_LEADER', 'leadership lost', { details: { outcome: 'unknown' } })
      },
    })
    const response = await world({ replicas: { app_users: replica } }).ask(READ)
    expect(response).toMatchObject({ ok: true, meta: { attempts: 2 } })
    expect(replica.calls.filter((call) => call !== 'status')).toEqual(['prove', 'prove', 'read'])
  })

  test('of a process that was started again is proved again', async () => {
    const replica = fakeReplica({ leaderId: 'raft-here' })
    const replicas: Record<string, HostedReplica> = { app_users: replica }
    const { ask } = world({ replicas })
    await ask(READ)
    replicas.app_users = { ...replica, incarnation: '2' }
    await ask(READ)
    expect(replica.calls.filter((call) => call === 'prove')).toHaveLength(2)
  })
})

describe('what several callers wait for together', () => {
  test('ends for none of them because another has gone', async () => {
    const replica = fakeReplica({ leaderId: 'raft-here' })
    let reads = 0
    let release: () => void = () => undefined
    const held = new Promise<void>((resolve) => {
      release = resolve
    })
    files.set(replica.file, async (signal) => {
      reads += 1
      const gone = new Promise<never>((_, reject) => {
        signal.addEventListener('abort', () => reject(new DbClusterError('CANCELLED', 'read: cancelled')))
      })
      await Promise.race([held, gone])
      const rows = JSON.stringify([['table', 't', 't', 'CREATE TABLE t (a, b)']])
      return { columns: ['type', 'name', 'tbl_name', 'sql'], count: 1, rows }
    })
    const client = {
      ...replica.client,
      execute: async (statements: readonly unknown[]) => statements.map(() => RESULT),
    }
    const { ask } = world({ replicas: { app_users: { ...replica, client } } })
    const insert: Operation = { op: 'execute', database: 'users', statement: { sql: 'INSERT INTO t(a) VALUES (1)' } }
    const caller = new AbortController()
    const first = ask(insert, { signal: caller.signal })
    const second = ask(insert)
    for (; reads === 0; ) await new Promise((resolve) => setTimeout(resolve, 5))
    caller.abort()
    expect(await first).toMatchObject({ ok: false, error: { code: 'CANCELLED' } })
    release()
    expect(await second).toMatchObject({ ok: true, result: { rowsAffected: 1 } })
    expect(reads).toBe(1)
  })
})

describe('a database that lost its majority', () => {
  const lost = (connected: readonly string[], leaderless: boolean) => {
    let leaderId: string | undefined
    const replica = fakeReplica({
      get leaderId() {
        return leaderId
      },
    })
    const lostWorld = world({ replicas: { app_users: replica } })
    Object.assign(lostWorld.components.network, { connectedPeers: () => connected })
    Object.assign(lostWorld.components.coordinator, { ownReplica: () => ({ leaderless }) })
    const failedAttempts = jest.spyOn(lostWorld.components.coordinator, 'ownReplica').mock.calls
    const elect = (): void => {
      leaderId = 'raft-here'
    }
    return { ...lostWorld, failedAttempts, elect }
  }

  test('says so after one attempt where its node knows it, and serves as soon as there is a leader', async () => {
    const { ask, failedAttempts, elect } = lost([], true)
    const error = { code: 'DATABASE_UNAVAILABLE', details: { missing_nodes: ['nodeA', 'nodeB'] } }
    expect(await ask(WRITE)).toMatchObject({ ok: false, error })
    expect(failedAttempts).toHaveLength(1)
    elect()
    expect(await ask(WRITE)).toMatchObject({ ok: true })
  })

  test.each([
    ['its nodes are back, and elect a leader', ['nodeA'], true],
    ['it has been without a leader for a moment only', [], false],
  ])('is waited for where %s', async (_why, connected, leaderless) => {
    const { ask, failedAttempts, elect } = lost(connected, leaderless)
    const answer = ask(WRITE)
    const pause = () => new Promise((resolve) => setImmediate(resolve))
    while (failedAttempts.length < 2) expect(await Promise.race([answer, pause()])).toBeUndefined()
    elect()
    expect(await answer).toMatchObject({ ok: true })
  })

  test('is unavailable also where a node that holds it says so, and not tried again', async () => {
    const gone = {
      code: 'DATABASE_UNAVAILABLE',
      message: 'gone',
      details: { missing_nodes: ['nodeB', 'nodeC'] },
    } as const
    const { asked, answer } = scripted([{ ok: false, error: gone }])
    const { ask, components } = world({ answer }, ['nodeA', 'nodeB', 'nodeC'])
    Object.assign(components.network, { connectedPeers: () => ['nodeA'] })
    expect(await ask(WRITE)).toMatchObject({ ok: false, error: { code: 'DATABASE_UNAVAILABLE' } })
    expect(asked).toHaveLength(1)
  })
})

describe('a query that waits for a database to wake', () => {
  afterEach(() => void jest.useRealTimers())

  test.each<readonly [string, readonly string[], ErrorCode]>([
    ['most of its nodes are gone: that is what it is told', [], 'DATABASE_UNAVAILABLE'],
    ['enough of its nodes are there: it is waking', ['nodeA'], 'DATABASE_WAKING'],
  ])('too long, and %s', async (_how, connected, code) => {
    jest.useFakeTimers()
    const { ask, components } = world({ replicas: { app_users: fakeReplica({}) } })
    Object.assign(components.network, { connectedPeers: () => connected })
    components.gates.close('app_users')
    const answer = ask(READ, { timeoutMs: 30_000 })
    await jest.advanceTimersByTimeAsync(25_000)
    const response = await answer
    expect(response).toMatchObject({ ok: false, error: { code } })
    if (code === 'DATABASE_UNAVAILABLE')
      expect(response).toMatchObject({
        error: {
          message: expect.stringContaining('2 of the 3 nodes that hold it cannot be reached'),
          hint: expect.stringContaining('dbcluster db recover app_users'),
          details: { missing_nodes: ['nodeA', 'nodeB'], retry_after: 2 },
        },
      })
  })
})

describe('at the limit of awake databases', () => {
  test('a read that arrived while its database fell asleep gets the sleeping file, without a wake', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'dbcluster-router-')), 'db.sqlite')
    writeFileSync(file, Buffer.alloc(4_096))
    files.set(file, async () => ({ columns: ['a'], count: 1, rows: '[[1]]' }))
    const { ask, components } = world({}, [HERE])
    const { coordinator, replicas, gates } = components
    gates.close('app_users')
    const isHeld = new Promise((resolve) => gates.onHeld(resolve))
    const answer = ask(READ, { timeoutMs: 3_000 })
    await isHeld
    const voters = [{ id: raftIdOf(HERE), address: 'here:1' }]
    const stopped = { clusterId: 'c'.repeat(32), run: 1, lastIndex: 5, lastTerm: 1, voters }
    const ownReplica = () => ({ awakeBecause: undefined, leaderless: false, stopped })
    Object.assign(coordinator, { ownReplica, certainStop: () => stopped })
    Object.assign(replicas, { file: () => file })
    expect(await answer.finally(() => rmSync(dirname(file), { recursive: true }))).toMatchObject({
      result: { rows: [[1]] },
    })
    expect(gates.hold('app_users', 0)).toBe(true)
  })

  test('a database is busy from its wake until the request that woke it has run on another node', async () => {
    const busy: number[] = []
    const steps = scripted([refused('NOT_LEADER'), answered({ rowsAffected: 1, lastInsertId: 0 }, 'nodeA')])
    const answer: Answer = (...given) => {
      busy.push(components.gates.activity('app_users').inFlight)
      return steps.answer(...given)
    }
    const { ask, components } = world({ answer, replicas: { app_users: fakeReplica({ leaderId: raftIdOf('nodeA') }) } })
    components.gates.close('app_users')
    components.gates.onHeld((name) => components.gates.open(name, { woke: true }))
    expect(await ask(WRITE)).toMatchObject({ ok: true })
    expect([busy, components.gates.activity('app_users').inFlight]).toEqual([[1, 1], 0])
  })
})

describe('a peek', () => {
  const PEEK: Operation = { ...READ, peek: true }
  const asleep = (): DatabaseRecord => {
    const record = recordOf('app_users', NODES)
    const stopped = { value: { clusterId: record.decree.clusterId, status: 'stopped' as const }, clock: {} }
    return { ...record, replicas: Object.fromEntries(NODES.map((peerId) => [peerId, stopped])) }
  }

  test('creates no database', async () => {
    const { ask, ensured } = createWorld({ reader })
    for (const operation of [PEEK, { op: 'schema', database, peek: true } as const])
      expect(await ask(operation)).toMatchObject({ error: { code: 'DATABASE_NOT_FOUND' } })
    expect(ensured).toEqual([])
  })

  test('leaves no trace at the gate, as another read does', async () => {
    const { ask, components } = world({ replicas: { app_users: fakeReplica({ leaderId: 'raft-here' }) } })
    expect(await ask(PEEK)).toMatchObject({ result: { rows: [[1]] } })
    expect(components.gates.of('app_users').lastQueryAt).toBeUndefined()
    await ask(READ)
    expect(components.gates.of('app_users').lastQueryAt).toBeDefined()
  })

  test('tries the other replicas if the sleeping file here is of no use, and then says that the database sleeps', async () => {
    const refusal: ClientResponse = { ok: false, error: { code: 'CONFLICT', message: '', details: { asleep: true } } }
    const { asked, answer } = scripted([refusal, answered({ rows: [[2]] }, 'nodeB'), refusal])
    const { ask, components } = createWorld({ records: [asleep()], reader, answer })
    const held: string[] = []
    components.gates.onHeld((name) => held.push(name))
    components.gates.close('app_users')
    expect(await ask(PEEK)).toMatchObject({ result: { rows: [[2]] } })
    expect(asked.map(([peerId]) => peerId)).toEqual(['nodeA', 'nodeB'])
    for (const hops of [0, 1])
      expect(await ask(PEEK, { hops })).toMatchObject({ error: { code: 'CONFLICT', details: { asleep: true } } })
    expect(held).toEqual([])
    expect(components.gates.of('app_users').lastQueryAt).toBeUndefined()
  })
})

describe('usage', () => {
  const counting = (steps: Parameters<typeof scripted>[0]) => {
    const counted: Partial<CountedRequest>[] = []
    const count = (_: unknown, request: Partial<CountedRequest>): void => void counted.push(request)
    const optional = { usage: { count, countRequest: count } }
    return { counted, ...world({ answer: scripted(steps).answer, optional }, ['nodeA', 'nodeB']) }
  }

  test('has a request once, however often it is passed on, and only at its first node', async () => {
    const { ask, counted } = counting([refused('NOT_LEADER'), answered({ rowsAffected: 3, lastInsertId: 0 }, 'nodeB')])
    await ask(WRITE)
    await ask(WRITE, { hops: 1 })
    await ask(WRITE, { credential: 'wrong' })
    await ask({ ...READ, peek: true })
    await ask({ op: 'execute', database: 'missing', statement: { sql: 'SELEKT' } })
    expect(counted).toMatchObject([{ statements: [{ isRead: false, rowsChanged: 3, code: undefined }] }])
  })

  test('has no statement of a request that the client will send again', async () => {
    const { ask, counted } = counting([refused('DATABASE_WAKING')])
    await ask(WRITE)
    expect(counted).toEqual([{ code: 'DATABASE_WAKING', durationMs: expect.any(Number) }])
  })

  test('has only the refused statement of a batch, because no other ran', async () => {
    const { ask, counted } = counting([])
    await ask({ op: 'batch', database, statements: [{ sql: 'SELECT 1' }, { sql: "ATTACH 'a' AS b" }] })
    expect(counted).toMatchObject([{ statements: [{ source: "ATTACH 'a' AS b", code: 'SQL_FORBIDDEN' }] }])
  })
})
