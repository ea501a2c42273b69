import { Deadline } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteResult } from '@dbcluster/rqlite'
import { planStatement } from '@dbcluster/sql'
import { describe, expect, test } from '@jest/globals'
import type { PlannedStatement } from '../src/entries/write-units.js'
import { CommitQueue } from '../src/writes/commit-queue.js'
import { type Commit, GroupCommit } from '../src/writes/group-commit.js'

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
const heldGroup = (commits = new CommitQueue(1, () => false)) => {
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
  return { group: new GroupCommit(commit, commits), requests, sent }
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
    await expect(group.write(update(4), short, 'test')).rejects.toMatchObject({ code: 'TIMEOUT' })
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
    await expect(group.write(update(0), deadline, 'test')).rejects.toMatchObject({ code: 'OVERLOADED' })
    const all = Promise.all(outcomes)
    for (let at = 0; at < 4; at += 1) {
      await sent(at + 1)
      requests[at]?.answer()
    }
    expect(requests.slice(0, 4).map(({ sqls }) => sqls.length)).toEqual([1, 2, 128, 128])
    deadline.cancel()
    await all
  })
})
