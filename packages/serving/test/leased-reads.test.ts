import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { monotonicMs } from '@dbcluster/base'
import type { OperationOf } from '@dbcluster/client'
import type { CountedRequest } from '@dbcluster/monitor/usage'
import { valuesOf } from '@dbcluster/protocol'
import type { GrantedLease, LeaseRequest } from '@dbcluster/query'
import { FileReader } from '@dbcluster/reader'
import { readerProgram } from '@dbcluster/reader/test-program'
import { createSqlPlanner } from '@dbcluster/sql'
import { afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { LeasedReads } from '../src/leased-reads.js'

const BY_KEY = 'SELECT name FROM users WHERE id = ?'

let program: string
let directory: string
let writer: InstanceType<typeof DatabaseSync>
let asked: LeaseRequest[]
/** What the node answers. */
let grant: () => GrantedLease | undefined
let counted: CountedRequest[]
let reader: FileReader
let reads: LeasedReads

const grantFor = (ms: number): GrantedLease => ({
  file: { path: join(directory, 'db.sqlite'), run: '1' },
  limits: { statementsMax: 10_000, resultRowsMax: 100_000, resultBytesMax: 16 * 1024 ** 2 },
  term: 1,
  sinceMs: monotonicMs(),
  untilMs: monotonicMs() + ms,
  servedBy: 'node',
  account: { app: 'app', database: 'users', clusterId: 'c', subject: 'key:k' },
})

beforeAll(() => {
  program = readerProgram()
})

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-serving-'))
  writer = new DatabaseSync(join(directory, 'db.sqlite'))
  writer.exec('PRAGMA journal_mode = wal; CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT)')
  writer.exec(`INSERT INTO users VALUES (1, 'Alice')`)
  asked = []
  counted = []
  grant = () => grantFor(60_000)
  reader = new FileReader({ program, processesMax: 1, budgetMs: 1_000 })
  reads = new LeasedReads({
    reader,
    busyReads: 0,
    requestRenewal: async () => undefined,
    planner: createSqlPlanner(),
    usage: { count: (_account, request) => void counted.push(request), countRequest: () => undefined },
    requestLease: async (request) => {
      asked.push(request)
      await new Promise(setImmediate) // questions leave at the end of a turn of the event loop
      await new Promise(setImmediate) // and are answered in a later one
      return grant()
    },
  })
})

afterEach(async () => {
  jest.useRealTimers()
  await reader.close()
  writer.close()
  rmSync(directory, { recursive: true, force: true })
})

const query = (sql = BY_KEY, over = {}): OperationOf<'query'> => ({
  op: 'query',
  database: 'users',
  statement: { sql, args: [1] },
  ...over,
})

/** The rows that are there at once. */
const rowsNow = async (sql = BY_KEY, credential = 'key', over = {}) => {
  // The start of the engine uses up a turn of the event loop.
  await new Promise(setImmediate)
  const answer = reads.readNow(query(sql, over), credential)
  return answer && valuesOf(answer.result).rows
}

const rows = async (sql = BY_KEY, credential = 'key', over = {}) =>
  (await reads.answer(query(sql, over), { credential, requestId: 'r', timeoutMs: 5_000 }))?.result.rows

const ALICE = [['Alice']]

describe('reads at once', () => {
  it('begin once the node has granted a lease', async () => {
    expect(await rowsNow()).toBeUndefined()
    expect(await rows()).toEqual(ALICE)
    expect(await rowsNow()).toEqual(ALICE)
    expect(asked).toEqual([{ credential: 'key', database: 'users', requests: 0, proven: false }])
  })

  it('count once if they are answered or fail here, and not if they go to the node', async () => {
    await rows()
    await rowsNow()
    await expect(rows('SELECT ? FROM nowhere')).rejects.toMatchObject({ code: 'SQL_ERROR' })
    expect(await rows('DELETE FROM users WHERE id = ?')).toBeUndefined()
    expect(counted.flatMap(({ statements }) => statements)).toMatchObject([
      { rowsReturned: 1, code: undefined },
      { rowsReturned: 1, code: undefined },
      { rowsReturned: 0, code: 'SQL_ERROR' },
    ])
  })

  it('bind a whole REAL as the lease says', async () => {
    const over = { statement: { sql: 'SELECT typeof(?)', args: [{ $real: 42 }] } }
    expect(await rows('', 'key', over)).toEqual([['real']])
    grant = () => ({ ...grantFor(60_000), integerArguments: true })
    expect(await rows('', 'other', over)).toEqual([['integer']])
  })

  it('leave a peek to the node, and ask for no grant', async () => {
    expect(await rows(BY_KEY, 'key', { peek: true })).toBeUndefined()
    expect(asked).toEqual([])
    await rows()
    expect(await rowsNow(BY_KEY, 'key', { peek: true })).toBeUndefined()
  })

  it('are JSON for a caller that sends them on as such', async () => {
    await rows()
    await new Promise(setImmediate)
    const answer = reads.readNow({ ...query(), json: 'arraysAndObjects' }, 'key')
    expect(answer?.result).toEqual({
      columns: ['name'],
      count: 1,
      rows: '[["Alice"]]',
      objects: '[{"name":"Alice"}]',
    })
  })

  it('are for one credential and one database', async () => {
    await rows()
    expect(await rowsNow(BY_KEY, 'another key')).toBeUndefined()
    expect(await rowsNow(BY_KEY, 'key', { database: 'orders' })).toBeUndefined()
  })

  it('see what was written before them', async () => {
    await rows()
    expect(await rowsNow()).toEqual(ALICE)
    writer.exec(`UPDATE users SET name = 'Carol'`)
    expect(await rowsNow()).toEqual([['Carol']])
  })

  it('end with the grant', async () => {
    grant = () => grantFor(-1)
    await rows()
    expect(await rowsNow()).toBeUndefined()
  })

  it('are none of those that may take long, fail, or must be proven', async () => {
    await rows()
    expect(await rowsNow("SELECT instr(name, 'a') FROM users WHERE id = ?")).toBeUndefined()
    expect(await rowsNow('SELECT missing FROM users WHERE id = ?')).toBeUndefined()
    expect(await rowsNow(BY_KEY, 'key', { consistency: 'strong' })).toBeUndefined()
  })

  it('go on when the leases on another file are revoked', async () => {
    await rows()
    reads.revoke(join(directory, 'other.sqlite'))
    expect(await rowsNow()).toEqual(ALICE)
  })

  it('end when the lease is revoked, also one from before that arrives later', async () => {
    await rows()
    const before = grantFor(60_000)
    reads.revoke(join(directory, 'db.sqlite'))
    grant = () => before
    expect(await rowsNow()).toBeUndefined()
    expect(await rows()).toBeUndefined()
  })
})

it('sends occasional reads to the node, and requests a lease when they come often', async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] })
  const requestLease = jest.fn(async () => grant())
  reads = new LeasedReads({
    reader,
    planner: createSqlPlanner(),
    requestLease,
    requestRenewal: async () => undefined,
  })
  for (let read = 0; read < 5; read += 1) {
    jest.advanceTimersByTime(61_000)
    expect(await rows()).toBeUndefined()
  }
  expect(requestLease).not.toHaveBeenCalled()
  expect([await rows(), await rows()]).toEqual([undefined, ALICE])
})

describe('reads that may wait', () => {
  it('share one question to the node', async () => {
    expect(await Promise.all([rows(), rows(), rows()])).toEqual([ALICE, ALICE, ALICE])
    expect(asked).toHaveLength(1)
  })

  it('are counted when the grant is renewed', async () => {
    for (let read = 0; read < 2; read += 1) await rows()
    await expect(rows('SELECT ? FROM nowhere')).rejects.toMatchObject({ code: 'SQL_ERROR' })
    reads.revoke(join(directory, 'db.sqlite'))
    await rows()
    expect(asked.at(-1)?.requests).toBe(3)
  })

  it('may scan, and say what is wrong with a statement', async () => {
    expect(await rows('SELECT abs(count(*)) FROM users WHERE id <= ?')).toEqual([[1]])
    await expect(rows('SELECT missing FROM users WHERE id = ?')).rejects.toMatchObject({ code: 'SQL_ERROR' })
  })

  it('that must be proven ask for a proof that begins after them, those that arrive together for one', async () => {
    const strong = { consistency: 'strong' }
    await rows()
    expect(await Promise.all([rows(BY_KEY, 'key', strong), rows(BY_KEY, 'key', strong)])).toEqual([ALICE, ALICE])
    await rows(BY_KEY, 'key', strong)
    expect(asked.map(({ proven }) => proven)).toEqual([false, true, true])
  })

  it('go to the node if the lease had ended before they arrived', async () => {
    const ended = grantFor(-1)
    grant = () => ended
    expect(await rows()).toBeUndefined()
  })

  it('do not wait for a lease after a refusal, and use the next one that is granted', async () => {
    grant = () => undefined
    expect(await rows()).toBeUndefined()
    grant = () => grantFor(60_000)
    expect(await rows()).toBeUndefined()
    while ((await rows()) === undefined) await pause(10)
    expect(asked).toHaveLength(2)
  })

  it('keep their lease when the node refuses one for a strong read, as a follower does', async () => {
    await rows()
    grant = () => undefined
    expect(await rows(BY_KEY, 'key', { consistency: 'strong' })).toBeUndefined()
    expect(await rowsNow()).toEqual(ALICE)
  })

  const options = { credential: 'key', requestId: 'r', timeoutMs: 5_000 }
  const statements = [{ sql: BY_KEY, args: [1] }, { sql: 'SELECT missing FROM users' }, { sql: 'SELECT 2' }]

  it('may be a batch, in which each statement has its own outcome', async () => {
    const answer = await reads.answer({ op: 'batch', database: 'users', statements }, options)
    expect(answer?.result).toMatchObject({
      results: [{ rows: ALICE }, { error: { code: 'SQL_ERROR', statement_index: 1 } }, { rows: [[2]] }],
    })
    expect(asked.map(({ proven }) => proven)).toEqual([false])
    expect(counted[0]?.statements).toHaveLength(3)
  })

  it('may be a transaction, which needs a read through Raft and ends at its first failure', async () => {
    const answer = reads.answer({ op: 'transaction', database: 'users', statements }, options)
    await expect(answer).rejects.toMatchObject({ code: 'SQL_ERROR', statementIndex: 1 })
    expect(asked.map(({ proven }) => proven)).toEqual([true])
  })

  it.each([
    ['a batch with a write', { op: 'batch', statements: [{ sql: 'SELECT 1' }, { sql: 'DELETE FROM users' }] }],
    ['a write behind a comment', { op: 'batch', statements: [{ sql: '/**/ DELETE FROM users' }] }],
    ['a write behind WITH', { op: 'transaction', statements: [{ sql: 'WITH a AS (SELECT 1) DELETE FROM users' }] }],
    ['a refused statement', { op: 'batch', statements: [{ sql: "ATTACH 'a' AS b" }] }],
    ['a SELECT by execute, which needs the scope write', { op: 'execute', statement: { sql: 'SELECT 1' } }],
  ])('leave %s to the node', async (_, operation) => {
    expect(await reads.answer({ database: 'users', ...operation } as OperationOf<'batch'>, options)).toBeUndefined()
  })
})

it('refuses slow reads beyond the limit of concurrency, until one has ended', async () => {
  grant = () => ({ ...grantFor(60_000), concurrency: [{ of: 'credential', key: 'k', limit: 2 }] })
  const slow = () =>
    reads
      .answer(query('SELECT upper(name) FROM users WHERE id >= ?'), { credential: 'k', timeoutMs: 60_000 } as never)
      .then(
        (answer) => answer?.meta.servedBy,
        ({ code }) => code,
      )
  expect(await Promise.all([slow(), slow(), slow()])).toEqual(['node', 'node', 'CONCURRENCY_LIMITED'])
  expect(await slow()).toBe('node')
})
