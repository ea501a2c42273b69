import { Deadline } from '@dbcluster/base'
import type { DataOperation, InteractResult, WriteResult } from '@dbcluster/protocol'
import { notedDatabase } from '@dbcluster/query/test-notes'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'

let rqlited: TestReplica
let node: ReturnType<typeof notedDatabase>

const database = 'users'
const execute = (sql: string, more = {}) => ({ op: 'execute', database, statement: { sql }, ...more }) as DataOperation
const several = (op: string, sqls: readonly string[], more = {}) =>
  ({ op, database, statements: sqls.map((sql) => ({ sql })), ...more }) as DataOperation
const rowsOf = async (sql: string) => ((await node.run(execute(sql))) as WriteResult).rows

const COUNT = 'UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n, flag'
const DELETE = 'DELETE FROM t WHERE id = 2 RETURNING *'
const INSERTS = ["INSERT INTO t (id, name) VALUES (10, 'x')", "INSERT INTO t (id, name) VALUES (11, 'y')"]
const UPSERT = "INSERT INTO t (name) VALUES ('c') ON CONFLICT (name) DO UPDATE SET n = n + 5 RETURNING id, n"
const WITH_READ = ['UPDATE t SET flag = 2 WHERE id = 3', 'SELECT name, flag FROM t WHERE id = 3']
const written = (rowsAffected: number, lastInsertId = 0, more = {}) => ({ rowsAffected, lastInsertId, ...more })

/** One write of each kind that joins a group, with its result and the rows of its statements in the history. */
const OTHERS: readonly (readonly [DataOperation, unknown, Readonly<Record<string, number>>])[] = [
  [execute(COUNT), written(1, 0, { columns: ['n', 'flag'], rows: [[1, 7]] }), { [COUNT]: 1 }],
  [execute(DELETE), written(1, 0, { columns: ['id', 'name', 'n', 'flag'], rows: [[2, 'b', 0, 7]] }), { [DELETE]: 1 }],
  [
    several('batch', INSERTS),
    { results: [written(1, 10), written(1, 11)] },
    Object.fromEntries(INSERTS.map((sql) => [sql, 1])),
  ],
  [execute(UPSERT), written(1, 0, { columns: ['id', 'n'], rows: [[3, 5]] }), { [UPSERT]: 1 }],
  [
    several('transaction', WITH_READ),
    { results: [written(1), written(0, 0, { columns: ['name', 'flag'], rows: [['c', 2]] })] },
    { [WITH_READ[0] as string]: 1 },
  ],
]

const fill = () =>
  node.run(
    several('transaction', [
      'DELETE FROM t',
      "INSERT INTO t (id, name) VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, zeroblob(100000))",
    ]),
  )

/** Starts writes behind an open transaction, so that all of them follow its commit in one group. */
const behindCommit = async (start: () => readonly Promise<unknown>[], beforeCommit = (): void => undefined) => {
  const own = "INSERT INTO t (id, name) VALUES (9, 'own')"
  let { transaction } = (await node.run(several('interact', [own]))) as InteractResult
  const queued = jest.spyOn(node.databases.get('app_users').queue, 'commit')
  const started = start()
  while (queued.mock.calls.length < started.length) {
    // One write may wait seconds for a new view process, and the others would end an idle transaction meanwhile.
    await new Promise((resolve) => setTimeout(resolve, 10))
    transaction = ((await node.run(several('interact', [], { transaction }))) as InteractResult).transaction
  }
  queued.mockRestore()
  beforeCommit()
  expect(await node.run(several('interact', [], { transaction, end: 'commit' }))).toEqual({ results: [] })
  return Promise.all(started)
}

beforeAll(async () => {
  rqlited = await startReplica()
  node = notedDatabase(rqlited.replica, { keepsHistory: true, hasViews: true })
  await node.run(execute('CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, n DEFAULT 0, flag BOOLEAN DEFAULT 7)'))
})
beforeEach(async () => {
  await fill()
  node.entries.length = 0
})
afterAll(async () => {
  node.close()
  await rqlited.stop()
})

/** Runs a member in the middle of {@link OTHERS}, and checks those. @returns its result, and its writes in the history */
const amongOthers = async (member: DataOperation, deadline?: Deadline, beforeCommit?: () => void) => {
  const other = ([operation]: (typeof OTHERS)[number], at: number) => node.run(operation, { subject: `key:${at}` })
  const [own, ...results] = await behindCommit(
    () => [node.run(member, { subject: 'key:member', ...(deadline && { deadline }) }), ...OTHERS.map(other)],
    beforeCommit,
  )
  const entries = node.entries.length
  expect(results).toEqual(OTHERS.map(([, result]) => result))
  expect(await rowsOf('SELECT id, n, flag FROM t WHERE id NOT IN (4, 20)')).toEqual([
    [1, 1, 7],
    [3, 5, 2],
    ...[9, 10, 11].map((id) => [id, 0, 7]),
  ])
  const history = await node.history()
  const of = (subject: string) => history.filter(({ caller }) => caller === subject)
  for (const [at, [, , writes]] of OTHERS.entries())
    expect(of(`key:${at}`)).toMatchObject(
      Object.entries(writes).map(([sql, rows]) => ({ sql, rows, outcome: 'applied' })),
    )
  expect(of('key:k1')).toMatchObject([{ outcome: 'applied' }])
  return { own, entries, history: of('key:member').map(({ outcome }) => outcome) }
}

describe('each other member of a group is applied once, with its own rows, and has its name in the history', () => {
  const INSERT = "INSERT INTO t (id, name) VALUES (20, 'm')"
  const DUPLICATE = "INSERT INTO t (name) VALUES ('a')"

  test('in one entry, if all succeed', async () => {
    expect(await amongOthers(execute(INSERT))).toEqual({ own: written(1, 20), entries: 1, history: ['applied'] })
  })

  test('if a member fails', async () => {
    expect(await amongOthers(execute(DUPLICATE))).toMatchObject({
      own: 'SQLITE_CONSTRAINT_UNIQUE',
      history: ['failed'],
    })
  })

  test('if a transaction fails, which applies nothing', async () => {
    expect(await amongOthers(several('transaction', [INSERT, DUPLICATE]))).toMatchObject({
      own: 'SQLITE_CONSTRAINT_UNIQUE',
      history: ['rolled_back', 'failed'],
    })
    expect(await rowsOf('SELECT id FROM t WHERE id = 20')).toEqual([])
  })

  test('if a batch fails, which goes on', async () => {
    expect(await amongOthers(several('batch', [DUPLICATE, INSERT]))).toMatchObject({
      own: { results: [{ error: { code: 'SQLITE_CONSTRAINT_UNIQUE' } }, written(1, 20)] },
      history: ['failed', 'applied'],
    })
  })

  test("if a member's time ends", async () => {
    const deadline = new Deadline(60_000)
    expect(await amongOthers(execute(INSERT), deadline, deadline.cancel)).toEqual({
      own: 'CANCELLED',
      entries: 1,
      history: [],
    })
  })

  test.each([
    ['update', execute('UPDATE t SET n = n + 1 WHERE id = 4 RETURNING name, n')],
    ['read', several('transaction', ['UPDATE t SET n = n + 1 WHERE id = 4', 'SELECT name, n FROM t WHERE id = 4'])],
  ])("if the row of a member's %s is too large for a group", async (_, member) => {
    const { own, entries, history } = await amongOthers(member)
    const { rows } = ((own as { results?: unknown[] }).results?.[1] ?? own) as WriteResult
    expect([rows, history]).toEqual([[[new Uint8Array(100_000), 1]], ['applied']])
    expect(entries).toBeGreaterThan(1)
  })

  test('if a member is retried with its key', async () => {
    const keyed = execute('UPDATE t SET n = n + 1 WHERE id = 4', { idempotencyKey: 'once' })
    await node.run(keyed).then(() => node.history())
    expect(await amongOthers(keyed)).toMatchObject({ own: { rowsAffected: 1, replayed: true } })
    expect(await rowsOf('SELECT n FROM t WHERE id = 4')).toEqual([[1]])
  })
})

test.each([
  ['rows by a scan', execute('UPDATE t SET n = 1 WHERE n = 0 RETURNING id')],
  ['rows by a list', execute('UPDATE t SET n = 1 WHERE id IN (1, 3) RETURNING id')],
  ['all rows', execute('DELETE FROM t RETURNING id')],
  ['a subquery', execute('UPDATE t SET n = 1 WHERE id = 1 RETURNING (SELECT max(n) FROM t)')],
  ['a read of a list', several('batch', ['UPDATE t SET n = 1 WHERE id = 1', 'SELECT id FROM t'])],
  ['a random read', several('batch', [COUNT, 'SELECT name FROM t WHERE id = (SELECT abs(random()) % 2 + 3)'])],
  ['a read of the clock', several('batch', [COUNT, 'SELECT CURRENT_TIME FROM t WHERE id = 1'])],
  ['a slow function', several('transaction', [COUNT, 'SELECT instr(name, flag) FROM t WHERE id = 4'])],
  [
    'an assertion in a batch',
    several('batch', [], { statements: [{ sql: COUNT }, { sql: 'SELECT 1', assert: true }] }),
  ],
  ['the last id', several('transaction', [INSERTS[0] as string, 'UPDATE t SET n = last_insert_rowid() WHERE id = 1'])],
  ['a PRAGMA', several('transaction', ['PRAGMA defer_foreign_keys = ON', COUNT])],
  ['no foreign keys', several('transaction', INSERTS, { foreignKeys: false })],
])('a write with %s has an entry of its own', async (_, operation) => {
  const [result] = await behindCommit(() => [node.run(operation)])
  expect([typeof result, node.entries.length]).toEqual(['object', 2])
})

test('one write does not mend the deferred foreign key that another has broken', async () => {
  await node.run(execute('CREATE TABLE child (parent REFERENCES t DEFERRABLE INITIALLY DEFERRED)'))
  const sqls = ['INSERT INTO child VALUES (30)', "INSERT INTO t (id, name) VALUES (30, 'p')"]
  const results = await behindCommit(() => sqls.map((sql) => node.run(execute(sql))))
  await node.run(execute('DROP TABLE child'))
  expect(results).toEqual(['SQLITE_CONSTRAINT_FOREIGNKEY', written(1, 30)])
})

test('a write behind a change of the schema is prepared again', async () => {
  const { transaction } = (await node.run(
    several('interact', ['CREATE TABLE stamped (id INTEGER PRIMARY KEY, at DEFAULT CURRENT_TIMESTAMP)']),
  )) as InteractResult
  const { queue } = node.databases.get('app_users')
  const inserted = node.run(execute('INSERT INTO stamped (id) VALUES (1) RETURNING id, length(at)'))
  while (!queue.isWanted) await new Promise(setImmediate)
  await node.run(several('interact', [], { transaction, end: 'commit' }))
  expect(await inserted).toMatchObject({ rows: [[1, 19]] })
})

test('a chain of generated columns that SQLite cannot compile does not reach rqlited', async () => {
  const columns = Array.from({ length: 30 }, (_, at) => `c${at + 1} AS (c${at} + c${at})`)
  const result = await node.run(execute(`CREATE TABLE doubling (c0, ${columns})`), { deadline: new Deadline(1_000) })
  expect([result, node.entries]).toEqual([expect.stringMatching(/^(?:TIMEOUT|RESULT_TOO_LARGE)$/), []])
})
