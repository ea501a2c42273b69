import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { OperationOf } from '@dbcluster/client'
import type { CountedRequest } from '@dbcluster/monitor/usage'
import { type Grant, type GrantRequest, monotonicMs } from '@dbcluster/query'
import { FileReader } from '@dbcluster/reader'
import { readerProgram } from '@dbcluster/reader/test-program'
import { createSqlPlanner } from '@dbcluster/sql'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { GrantedReads } from '../src/granted-reads.js'

const BY_KEY = 'SELECT name FROM users WHERE id = ?'

let program: string
let directory: string
let writer: InstanceType<typeof DatabaseSync>
let asked: GrantRequest[]
/** What the node answers. */
let grant: () => Grant | undefined
let counted: CountedRequest[]
let reader: FileReader
let reads: GrantedReads

const grantFor = (ms: number): Grant => ({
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
  reader = new FileReader({ program, processesMax: 1 })
  reads = new GrantedReads({
    reader,
    planner: createSqlPlanner(),
    usage: { count: (_account, request) => void counted.push(request) },
    askGrant: async (request) => {
      asked.push(request)
      await new Promise(setImmediate) // questions leave at the end of a turn of the event loop
      await new Promise(setImmediate) // and are answered in a later one
      return grant()
    },
  })
})

afterEach(async () => {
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
const rowsNow = async (sql = BY_KEY, credential = 'key', over = {}) =>
  (await reads.answerNow(query(sql, over), { credential }))?.result.rows

const rows = async (sql = BY_KEY, credential = 'key', over = {}) =>
  (await reads.answer(query(sql, over), { credential, requestId: 'r', timeoutMs: 5_000 }))?.result.rows

const ALICE = [['Alice']]

describe('reads at once', () => {
  it('begin once the node has granted them', async () => {
    expect(await rowsNow()).toBeUndefined()
    expect(await rows()).toEqual(ALICE)
    expect(await rowsNow()).toEqual(ALICE)
    expect(asked).toEqual([{ credential: 'key', database: 'users', requests: 0, proven: false }])
  })

  it('count once if they are answered or fail here, and not if they go to the node', async () => {
    await rows()
    await rowsNow()
    await expect(rows('SELECT ? FROM nowhere')).rejects.toMatchObject({ code: 'SQL_ERROR' })
    expect(await rows('SELECT ? FROM sqlite_schema')).toBeUndefined()
    expect(counted.flatMap(({ statements }) => statements)).toMatchObject([
      { rowsReturned: 1, code: undefined },
      { rowsReturned: 1, code: undefined },
      { rowsReturned: 0, code: 'SQL_ERROR' },
    ])
  })

  it('leave a peek to the node, and ask for no grant', async () => {
    expect(await rows(BY_KEY, 'key', { peek: true })).toBeUndefined()
    expect(asked).toEqual([])
    await rows()
    expect(await rowsNow(BY_KEY, 'key', { peek: true })).toBeUndefined()
  })

  it('are JSON for a caller that sends them on as such', async () => {
    await rows()
    const answer = await reads.answerNow({ ...query(), json: 'arraysAndObjects' }, { credential: 'key' })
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

  it('run when the turn ends, and see what was written until then', async () => {
    await rows()
    const both = [rowsNow(), rowsNow('SELECT name FROM users WHERE id = ?', 'key')]
    writer.exec(`UPDATE users SET name = 'Bob'`)
    expect(await Promise.all(both)).toEqual([[['Bob']], [['Bob']]])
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
    expect(await rowsNow('SELECT upper(name) FROM users WHERE id = ?')).toBeUndefined()
    expect(await rowsNow('SELECT missing FROM users WHERE id = ?')).toBeUndefined()
    expect(await rowsNow(BY_KEY, 'key', { consistency: 'strong' })).toBeUndefined()
  })

  it('end when a file is released, also under a grant from before that arrives later', async () => {
    await rows()
    const before = grantFor(60_000)
    reads.release()
    expect(await rowsNow()).toBeUndefined()
    grant = () => before
    expect(await rows()).toBeUndefined()
  })
})

describe('reads that may wait', () => {
  it('share one question to the node', async () => {
    expect(await Promise.all([rows(), rows(), rows()])).toEqual([ALICE, ALICE, ALICE])
    expect(asked).toHaveLength(1)
  })

  it('are counted when the grant is renewed', async () => {
    for (let read = 0; read < 3; read += 1) await rows()
    reads.release()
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

  it('go to the node if it led in another term, or with another file, when they ended', async () => {
    const grants = [grantFor(-1), { ...grantFor(60_000), term: 2 }]
    grant = () => grants.shift()
    expect(await rows()).toBeUndefined()
    expect(await rows()).toEqual(ALICE)
  })

  it('read while the node is asked for the next grant, which must be for the same file and term', async () => {
    const later = (over: Partial<Grant> = {}) => {
      // By then the read is over: had it waited, it would see this.
      writer.exec(`UPDATE users SET name = name || '!'`)
      return { ...grantFor(60_000), ...over }
    }
    grant = () => grantFor(20)
    await rows()
    await pause(30)
    grant = () => later()
    expect(await rows()).toEqual(ALICE)

    reads.release()
    grant = () => grantFor(20)
    await rows()
    await pause(30)
    grant = () => later({ term: 2 })
    expect(await rows()).toEqual([['Alice!!']])
  })

  it('go to the node if it grants none, if they show a schema, and if they are no reads', async () => {
    expect(await rows('PRAGMA table_info(users)')).toBeUndefined()
    grant = () => undefined
    expect(await rows(BY_KEY, 'another key')).toBeUndefined()
    const options = { credential: 'key', requestId: 'r', timeoutMs: 1_000 }
    expect(
      await reads.answer({ op: 'execute', database: 'users', statement: { sql: BY_KEY } }, options),
    ).toBeUndefined()
  })
})
