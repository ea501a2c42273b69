import { Deadline } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteResult } from '@dbcluster/rqlite'
import { planStatement } from '@dbcluster/sql'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import type { PlannedStatement } from '../src/entries/write-units.js'
import { CommitSlots } from '../src/writes/commit-slots.js'
import type { EntrySink } from '../src/writes/send-group.js'
import type { Member } from '../src/writes/write.js'
import { type WriteLock, WriteQueue } from '../src/writes/write-queue.js'

type Commit = EntrySink['commit']

const result = (over: Partial<RqliteResult> = {}): RqliteResult => ({
  columns: [],
  types: [],
  rows: [],
  rowsAffected: 1,
  lastInsertId: 0,
  ...over,
})

/** The disk of the replica that answers is full when it gets to this one. */
const FULL = 14

const update = (id: number): PlannedStatement => {
  const sql = `UPDATE t SET a = ${id}`
  return { plan: planStatement(sql), bound: { sql } }
}

/** An rqlited that answers when the test says so. The result of a statement that fails says why, and ends a transaction. */
const heldGroup = (commits = new CommitSlots(1, () => false)) => {
  const requests: { sqls: readonly string[]; options: Parameters<Commit>[1]; answer: (error?: Error) => void }[] = []
  const commit: Commit = (statements, options) =>
    new Promise<readonly RqliteResult[]>((resolve, reject) => {
      const failing = (sql: string): Partial<RqliteResult> => {
        if (sql.endsWith(`= ${FULL}`)) return { error: new DbClusterError('SQLITE_FULL', sql) }
        return sql.endsWith('= 13') ? { error: new DbClusterError('SQLITE_CONSTRAINT_CHECK', sql) } : {}
      }
      const all = statements.map(({ sql }) => result(failing(sql)))
      const failed = all.findIndex(({ error }) => error !== undefined)
      const results = options.transaction === true && failed >= 0 ? all.slice(0, failed + 1) : all
      const answer = (error?: Error): void => (error === undefined ? resolve(results) : reject(error))
      // Each request tells the time and gives the data another version.
      const sqls = statements.map(({ sql }) => sql).filter((sql) => !sql.startsWith('PRAGMA '))
      requests.push({ sqls, options, answer })
    })
  /** Resolves when so many requests were sent. */
  const sent = async (count: number): Promise<void> => {
    while (requests.length < count) await new Promise((resolve) => setTimeout(resolve, 1))
  }
  const queue = new WriteQueue({ commit, layout: () => ({}) }, commits)
  /** The outcome of a single statement, or the error of its request. */
  const write = (planned: PlannedStatement, deadline: Deadline, caller: string) =>
    queue.commit({ planned: [planned], isAtomic: false, caller, deadline }, queue.definitions).then(
      ([outcome]) => outcome,
      (error: unknown) => ({ error }),
    )
  return { queue, group: { write }, requests, sent }
}

describe('writes of one database', () => {
  test('go at once when none is under way, else together as the next request, each with its own outcome', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(5_000)
    const first = group.write(update(1), deadline, 'test')
    await sent(1)
    const outcomes = [first, ...[2, 13, 4].map((id) => group.write(update(id), deadline, 'test'))]
    expect(requests.map(({ sqls }) => sqls)).toEqual([['UPDATE t SET a = 1']])
    requests[0]?.answer()
    await sent(2)
    const together = ['UPDATE t SET a = 2', 'UPDATE t SET a = 13', 'UPDATE t SET a = 4']
    expect(requests[1]).toMatchObject({ sqls: together, options: { transaction: true } })
    requests[1]?.answer()
    await sent(3)
    // Nothing of the transaction was applied: now each by itself.
    expect(requests[2]?.sqls).toEqual(together)
    expect(requests[2]?.options.transaction).toBe(false)
    requests[2]?.answer()
    const done = { result: { rowsAffected: 1, lastInsertId: 0 } }
    const failed = { error: expect.objectContaining({ code: 'SQLITE_CONSTRAINT_CHECK' }) }
    expect(await Promise.all(outcomes)).toEqual([done, done, failed, done])
    void group.write(update(5), deadline, 'test')
    await sent(4)
    requests[3]?.answer()
    deadline.end()
  })

  test('wait a moment for those who were just answered, and write again', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(60_000)
    const write = (id: number): Promise<unknown> => group.write(update(id), deadline, 'test')
    const answered = write(1)
    await sent(1)
    void write(2)
    requests[0]?.answer()
    await answered
    void write(3)
    await sent(2)
    expect(requests[1]?.sqls).toEqual(['UPDATE t SET a = 2', 'UPDATE t SET a = 3'])
    requests[1]?.answer()
    deadline.end()
  })

  test('queue behind other databases only if they overlap and are few, and take along the writes that arrive meanwhile', async () => {
    const queued: (() => void)[] = []
    const run = (commit: () => unknown) => new Promise<void>((start) => queued.push(start)).then(commit)
    const { group, requests, sent } = heldGroup({ run } as never)
    const deadline = new Deadline(60_000)
    const write = (id: number): Promise<unknown> => group.write(update(id), deadline, 'test')
    const alone = write(1)
    await sent(1)
    requests[0]?.answer()
    await alone
    await new Promise(setImmediate)
    const together = [write(2), write(3)]
    while (queued.length === 0) await new Promise(setImmediate)
    together.push(write(4))
    queued[0]?.()
    await sent(2)
    requests[1]?.answer()
    await Promise.all(together)
    await new Promise(setImmediate)
    for (let count = 0; count < 16; count += 1) void write(5)
    await sent(3)
    requests[2]?.answer()
    expect(requests.map(({ sqls }) => sqls.length)).toEqual([1, 3, 16])
    deadline.end()
  })

  test('are not sent again after a failure that other replicas may not have had', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(5_000)
    const outcomes = [2, FULL, 4].map((id) => group.write(update(id), deadline, 'test'))
    await sent(1)
    requests[0]?.answer()
    const unknown = { error: expect.objectContaining({ code: 'OUTCOME_UNKNOWN' }) }
    expect(await Promise.all(outcomes)).toEqual([unknown, unknown, unknown])
    expect(requests).toHaveLength(1)
    deadline.end()
  })

  test('of which the time is over: one that waits was not sent, one under way has an unknown outcome', async () => {
    const { group, requests, sent } = heldGroup()
    const [short, long] = [new Deadline(30), new Deadline(60_000)]
    const underWay = group.write(update(1), short, 'test')
    await sent(1)
    const waiting = group.write(update(2), short, 'test')
    const patient = group.write(update(3), long, 'test')
    expect(await underWay).toEqual({ error: expect.objectContaining({ code: 'OUTCOME_UNKNOWN' }) })
    expect(await waiting).toEqual({ error: expect.objectContaining({ code: 'TIMEOUT' }) })
    expect(await group.write(update(4), short, 'test')).toMatchObject({ error: { code: 'TIMEOUT' } })
    requests[0]?.answer()
    await sent(2)
    expect(requests[1]?.sqls).toEqual(['UPDATE t SET a = 3'])
    expect(requests[1]?.options.deadline.leftMs()).toBeGreaterThan(30_000)
    requests[1]?.answer()
    expect(await patient).toMatchObject({ result: { rowsAffected: 1 } })
    for (const deadline of [short, long]) deadline.end()
  })

  test('share the failure of their request, and the next ones go on', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(5_000)
    const first = group.write(update(1), deadline, 'test')
    await sent(1)
    const outcomes = [first, group.write(update(2), deadline, 'test')]
    requests[0]?.answer(new DbClusterError('NOT_LEADER', 'not leader', { details: { outcome: 'notApplied' } }))
    await sent(2)
    requests[1]?.answer()
    expect(await Promise.all(outcomes)).toEqual([
      { error: expect.objectContaining({ code: 'NOT_LEADER' }) },
      { result: { rowsAffected: 1, lastInsertId: 0 } },
    ])
    deadline.end()
  })

  test('are bounded: 128 to a request, about a million characters, and so many waiting', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(5_000)
    const large = { ...update(2), bound: { sql: 'UPDATE t SET a = ?', params: ['x'.repeat(600_000)] } }
    const first = group.write(update(1), deadline, 'test')
    await sent(1)
    const outcomes = [first, ...[large, large, large].map((one) => group.write(one, deadline, 'test'))]
    for (let number = 0; number < 4_093; number += 1) outcomes.push(group.write(update(number), deadline, 'test'))
    expect(await group.write(update(0), deadline, 'test')).toMatchObject({ error: { code: 'OVERLOADED' } })
    const all = Promise.all(outcomes)
    for (let at = 0; at < 4; at += 1) {
      await sent(at + 1)
      requests[at]?.answer()
    }
    expect(requests.slice(0, 4).map(({ sqls }) => sqls.length)).toEqual([1, 2, 128, 128])
    deadline.cancel()
    await all
  })

  test('take turns among their callers if a group cannot have all', async () => {
    const { group, requests, sent } = heldGroup()
    const deadline = new Deadline(60_000)
    for (let count = 0; count < 300; count += 1) void group.write(update(1), deadline, 'flood')
    void group.write(update(2), deadline, 'other')
    await sent(1)
    expect(requests[0]?.sqls.indexOf('UPDATE t SET a = 2')).toBe(1)
    deadline.cancel()
    requests[0]?.answer()
  })
})

const memberOf = (deadline: Deadline, ids: readonly number[], over: Partial<Member> = {}): Member => ({
  planned: ids.map(update),
  isAtomic: false,
  caller: 'test',
  deadline,
  ...over,
})

/** The numbers of each request's updates, in brackets for a transaction. */
const shown = (requests: ReturnType<typeof heldGroup>['requests']): readonly string[] =>
  requests.map(({ sqls, options }) => {
    const ids = sqls.flatMap((sql) => /SET a = (\d+)/.exec(sql)?.[1] ?? []).join(' ')
    return options.transaction ? `[${ids}]` : ids
  })

describe('a group that has failed', () => {
  test('sends each member again with its own atomicity, and hands a guarded one back', async () => {
    const { queue, requests, sent } = heldGroup()
    const deadline = new Deadline(60_000)
    const members = [
      memberOf(deadline, [1, 2], { isAtomic: true }),
      memberOf(deadline, [3, 13, 4]),
      memberOf(deadline, [5], { isGuarded: true }),
      memberOf(deadline, [6]),
    ]
    const all = Promise.all(members.map((member) => queue.commit(member, 0)))
    await sent(1)
    requests[0]?.answer()
    await sent(3)
    for (const { answer } of requests) answer()
    expect(shown(requests)).toEqual(['[1 2 3 13 4 5 6]', '3 13 4 6', '[1 2]'])
    const [done, failed] = [{ result: expect.anything() }, { error: expect.anything() }]
    expect(await all).toEqual([[done, done], [done, failed, done], 'alone', [done]])
    deadline.end()
  })

  test('leaves out a member whose caller has gone', async () => {
    const { queue, requests, sent } = heldGroup()
    const [gone, deadline] = [new Deadline(60_000), new Deadline(60_000)]
    const first = queue.commit(memberOf(gone, [1]), 0)
    const second = queue.commit(memberOf(deadline, [13]), 0)
    await sent(1)
    gone.cancel()
    await expect(first).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    requests[0]?.answer()
    await sent(2)
    requests[1]?.answer()
    await second
    expect(shown(requests)).toEqual(['[1 13]', '13'])
    deadline.end()
  })
})

test('members with deferred foreign keys share an entry, but no transaction', async () => {
  const { queue, requests, sent } = heldGroup()
  const deadline = new Deadline(60_000)
  const all = Promise.all([1, 2].map((id) => queue.commit(memberOf(deadline, [id], { hasDeferredKeys: true }), 0)))
  await sent(1)
  requests[0]?.answer()
  await all
  expect(shown(requests)).toEqual(['1 2'])
  deadline.end()
})

describe('write locks', () => {
  const versionCheck = { sql: 'SELECT 1' }
  afterEach(() => {
    jest.useRealTimers()
  })

  /** Enters the queue in this order. Capitals are transactions, and the others are writes with their own entries. */
  const enterAll = (queue: WriteQueue, names: string, deadline: Deadline) => {
    const passed: string[] = []
    const leave = new Map<string, () => void>()
    const pass = (name: string, end: () => void): void => void (leave.set(name, end) && passed.push(name))
    const asking = [...names].map((name) =>
      name === name.toUpperCase()
        ? queue.takeLock('transaction', deadline).then((lock) => pass(name, lock.end))
        : queue.commit({ deadline, send: () => new Promise((resolve) => pass(name, () => resolve([]))) }, 0),
    )
    const afterLeaving = async (...leaving: readonly string[]): Promise<string> => {
      for (const name of leaving) leave.get(name)?.()
      await new Promise(setImmediate)
      return passed.splice(0).join('')
    }
    return { asking, afterLeaving }
  }

  test('let everybody through in the order of arrival, transactions one by one', async () => {
    const deadline = new Deadline(60_000)
    const { afterLeaving } = enterAll(heldGroup().queue, 'abCdeFGh', deadline)
    expect(await afterLeaving()).toBe('ab')
    expect(await afterLeaving('a')).toBe('')
    expect(await afterLeaving('b')).toBe('C')
    expect(await afterLeaving('C')).toBe('de')
    expect(await afterLeaving('d', 'e')).toBe('F')
    expect(await afterLeaving('F')).toBe('G')
    expect(await afterLeaving('G')).toBe('h')
    deadline.end()
  })

  test('are waited for 5 s at most, and a caller that gave up delays no other', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] })
    const { queue } = heldGroup()
    const { asking, afterLeaving } = enterAll(queue, 'aBc', new Deadline(60_000))
    expect(await afterLeaving()).toBe('a')
    jest.advanceTimersByTime(4_999)
    expect(queue.isWanted).toBe(true)
    jest.advanceTimersByTime(1)
    await expect(asking[1]).rejects.toMatchObject({ code: 'SQLITE_BUSY' })
    expect(await afterLeaving()).toBe('c')
  })

  test('keep a write waiting for 5 s behind a transaction, and for all its time behind a change of the schema', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] })
    const [{ queue }, deadline] = [heldGroup(), new Deadline(60_000)]
    for (const [holder, ms, code] of [
      ['transaction', 5_000, 'SQLITE_BUSY'],
      ['request', 55_000, 'TIMEOUT'],
    ] as const) {
      const lock = await queue.takeLock(holder, deadline)
      const waiting = queue.commit(memberOf(deadline, [1]), 0)
      jest.advanceTimersByTime(ms)
      await expect(waiting).rejects.toMatchObject({ code })
      lock.end()
    }
  })

  test('refuse nobody while the line moves, however long it is', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] })
    const { asking, afterLeaving } = enterAll(heldGroup().queue, 'ABCD', new Deadline(60_000))
    expect(await afterLeaving()).toBe('A')
    for (const [holder, next] of ['AB', 'BC']) {
      jest.advanceTimersByTime(4_000)
      expect(await afterLeaving(holder as string)).toBe(next)
    }
    jest.advanceTimersByTime(5_000)
    await expect(asking[3]).rejects.toMatchObject({ code: 'SQLITE_BUSY' })
  })

  test('commit first, with the small writes in line behind; after a failure, the commit still goes first', async () => {
    const { queue, requests, sent } = heldGroup()
    const deadline = new Deadline(60_000)
    const lock = await queue.takeLock('transaction', deadline)
    const before = queue.commit(memberOf(deadline, [13]), 0)
    let next: WriteLock | undefined
    const nextBegun = queue.takeLock('transaction', deadline).then((begun) => {
      next = begun
    })
    const behind = queue.commit(memberOf(deadline, [3]), 0)
    const committed = lock.commit(memberOf(deadline, [1, 2], { isAtomic: true, versionCheck }), false).finally(lock.end)
    for (const count of [1, 2, 3]) {
      await sent(count)
      await new Promise(setImmediate)
      expect([requests.length, next]).toEqual([count, undefined])
      requests[count - 1]?.answer()
    }
    await Promise.all([before, behind, committed, nextBegun])
    expect(shown(requests)).toEqual(['[1 2 13 3]', '[1 2]', '13 3'])
    deadline.end()
  })

  test('hand a write back that was prepared before a change of the schema', async () => {
    const { queue, requests } = heldGroup()
    const deadline = new Deadline(60_000)
    const { definitions } = queue
    const lock = await queue.takeLock('request', deadline)
    const behind = queue.commit(memberOf(deadline, [1]), definitions)
    await lock.commit({ deadline, send: async () => [] }, true)
    lock.end()
    expect([await behind, await queue.commit(memberOf(deadline, [2]), definitions)]).toEqual(['locked', 'locked'])
    expect(requests).toEqual([])
    deadline.end()
  })
})
