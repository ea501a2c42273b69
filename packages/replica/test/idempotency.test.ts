import { actorOf, MetadataTable } from '@dbcluster/metadata'
import { LIMITS, type RowsResult, type SettingValues } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, HERE, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals'

const database = 'users'
let rqlited: TestReplica
let world: World
let keys = 0
/** Another one in each test. */
let key: string

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
})
afterAll(() => rqlited.stop())
beforeEach(async () => {
  key = `key ${++keys}'"`
  set({})
  await execute('DROP TABLE IF EXISTS t')
  await execute('CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, n DEFAULT 0)')
})
afterEach(() => void jest.restoreAllMocks())

const execute = (sql: string, idempotencyKey?: string, args?: unknown[] | Record<string, unknown>) =>
  world.result({
    op: 'execute',
    database,
    statement: { sql, ...(args && { args }) },
    ...(idempotencyKey && { idempotencyKey }),
  })
const transaction = (texts: readonly string[], more = {}) =>
  world.result({ op: 'transaction', database, statements: texts.map((sql) => ({ sql })), idempotencyKey: key, ...more })
const rows = async (sql: string) => (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
const counts = (rowsAffected: number, lastInsertId: number | bigint = 0) => ({ rowsAffected, lastInsertId })

const set = (values: SettingValues): void => {
  const table = new MetadataTable({ actor: actorOf(HERE, String(++keys)) })
  table.merge([recordOf('app_users')])
  world.records.set('app_users', table.putSettings('app_users', values) ?? recordOf('app_users'))
}

test('a write that fails before any key was stored gives its own error, and leaves its key free', async () => {
  await expect(execute('INSERT INTO missing VALUES (1)', key)).rejects.toMatchObject({ code: 'SQL_ERROR' })
  expect(await execute('INSERT INTO t (id) VALUES (1)', key)).toEqual(counts(1, 1))
})

test.each([
  ['would add a second row', 'INSERT INTO t (n) VALUES (1), (2)', counts(2, 2), 2],
  ['fails on its own row', "INSERT INTO t (id, name) VALUES (9007199254740993, 'a')", counts(1, 9007199254740993n), 1],
  ['draws other values', 'INSERT INTO t (name) VALUES (random())', counts(1, 1), 1],
  [
    'fails in its trial',
    "INSERT INTO t (name) SELECT value FROM json_each('[1,2,3]') WHERE value > (SELECT min(0))",
    counts(3, 3),
    3,
  ],
  ['changes no row', 'UPDATE t SET n = 1', counts(0), 0],
  ['finds its column', 'ALTER TABLE t ADD COLUMN more', counts(0), 0],
])('a repeat that %s gets the counts of the first request', async (_, sql, result, count) => {
  expect(await execute(sql, key)).toEqual(result)
  expect(await execute(sql, key)).toEqual({ ...result, replayed: true })
  expect(await rows('SELECT count(*) FROM t')).toEqual([[count]])
})

test.each([true, false])(
  'a transaction keeps the counts of each statement, with foreignKeys %s',
  async (foreignKeys) => {
    const texts = [
      'INSERT INTO t (id) VALUES (5), (6), (7)',
      'INSERT INTO t (id, n) VALUES (last_insert_rowid() + 1, changes())',
      'CREATE INDEX by_n ON t (n)',
      'UPDATE t SET name = id WHERE id < 7',
      'DELETE FROM t WHERE id = 0',
    ]
    const results = [counts(3, 7), counts(1, 8), counts(0), counts(2), counts(0)]
    expect(await transaction(texts, { foreignKeys })).toEqual({ results })
    expect(await transaction(texts, { foreignKeys })).toEqual({ results, replayed: true })
    expect(await transaction(texts, { foreignKeys, reportsFailure: true })).toEqual({ results, replayed: true })
    expect(await rows('SELECT id, n FROM t WHERE id > 7')).toEqual([[8, 3]])
  },
)

test('the counts of a full-text table and of an upsert are their own', async () => {
  await execute('CREATE VIRTUAL TABLE IF NOT EXISTS texts USING fts5(body)')
  await execute("INSERT INTO t (id, name) VALUES (77, 'a')")
  const texts = [
    "INSERT INTO t (name) VALUES ('a') ON CONFLICT (name) DO UPDATE SET n = n + 1",
    "INSERT INTO texts VALUES ('a'), ('b'), ('c')",
  ]
  const results = [counts(1), counts(3, 3)]
  expect(await transaction(texts)).toEqual({ results })
  expect(await transaction(texts)).toEqual({ results, replayed: true })
  await execute('DROP TABLE texts')
})

test('other statements or arguments conflict; the order of named arguments does not count', async () => {
  const sql = 'INSERT INTO t (name, n) VALUES (:name, :n)'
  await execute(sql, key, { name: Uint8Array.of(1), n: 1 })
  expect(await execute(sql, key, { n: 1n, name: Buffer.of(1) })).toMatchObject({ replayed: true })
  for (const args of [
    { name: Uint8Array.of(2), n: 1 },
    { name: 'x01', n: 1 },
    { name: Uint8Array.of(1), n: '1' },
  ])
    await expect(execute(sql, key, args)).rejects.toMatchObject({ code: 'CONFLICT', details: { idempotency_key: key } })
  await expect(transaction(['DELETE FROM t'])).rejects.toMatchObject({ code: 'CONFLICT' })
  expect(await rows('SELECT count(*) FROM t')).toEqual([[1]])
})

test('a repeat that wants rows is an error with the counts, and is not applied', async () => {
  const sql = 'INSERT INTO t (n) VALUES (4) RETURNING id, n'
  expect(await execute(sql, key)).toMatchObject({ rows: [[1, 4]] })
  await expect(execute(sql, key)).rejects.toMatchObject({
    code: 'ALREADY_APPLIED',
    details: { applied: true, results: [{ rows_affected: 1, last_insert_id: 1 }] },
  })
  key += ' and a read'
  const texts = ['UPDATE t SET n = n + 1', 'SELECT n FROM t']
  expect(await transaction(texts)).toMatchObject({ results: [counts(1), { rows: [[5]] }] })
  await expect(transaction(texts)).rejects.toMatchObject({ code: 'ALREADY_APPLIED' })
  expect(await rows('SELECT n FROM t')).toEqual([[5]])
})

test.each(['PRAGMA foreign_keys=ON', 'PRAGMA synchronous = NORMAL'])(
  'a repeat with %s, which has no rows, gets the counts',
  async (pragma) => {
    const texts = [pragma, 'INSERT INTO t (n) VALUES (1)']
    const results = [counts(0), counts(1, 1)]
    expect(await transaction(texts)).toMatchObject({ results })
    expect(await transaction(texts)).toEqual({ results, replayed: true })
  },
)

test('writes that share a commit are each applied once, beside repeats, failures and writes without a key', async () => {
  const add = (at: number) => execute('INSERT INTO t (n) VALUES (?)', `${key} ${at}`, [at])
  const first = await Promise.all([1, 2, 3, 4].map(add))
  const [failed, plain, ...results] = await Promise.allSettled([
    execute('INSERT INTO t (id) VALUES (1)', key),
    execute('INSERT INTO t (n) VALUES (0)'),
    ...[1, 2, 3, 4, 5, 5, 5, 6].map(add),
  ])
  expect([failed, plain]).toMatchObject([{ reason: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY' } }, { status: 'fulfilled' }])
  expect(results.slice(0, 4)).toEqual(
    first.map((one) => ({ status: 'fulfilled', value: { ...(one as object), replayed: true } })),
  )
  const [[id] = []] = await rows('SELECT id FROM t WHERE n = 5')
  expect(results.slice(4, 7)).toMatchObject([0, 1, 2].map(() => ({ value: { lastInsertId: id } })))
  expect((await rows('SELECT n FROM t ORDER BY n')).flat()).toEqual([0, 1, 2, 3, 4, 5, 6])
})

test.each<[SettingValues, string]>([
  [{ read_only: true }, 'DATABASE_READ_ONLY'],
  [{ max_size: 1 }, 'DATABASE_FULL'],
])('with %j, a repeat still learns that it was applied', async (settings, code) => {
  const sql = 'INSERT INTO t (n) VALUES (1)'
  await execute(sql, key)
  set(settings)
  expect(await execute(sql, key)).toMatchObject({ replayed: true })
  await expect(execute(sql, `${key} new`)).rejects.toMatchObject({ code })
})

test('a database with a size limit refuses further keys when they have used up their room', async () => {
  const sql = 'INSERT INTO t (n) VALUES (1)'
  await execute(sql, key)
  const filler = `INSERT INTO _dbcluster_keys VALUES (x'00', x'00', 9e15, zeroblob(300000))`
  await rqlited.replica.client.execute([{ sql: filler }])
  jest.replaceProperty(LIMITS as { idempotencyKeysBytes: number }, 'idempotencyKeysBytes', 1)
  set({ max_size: 200_000 })
  await expect(execute(sql, `${key} new`)).rejects.toMatchObject({
    code: 'DATABASE_FULL',
    message: expect.stringContaining('idempotency keys'),
  })
  expect(await execute(sql, key)).toMatchObject({ replayed: true })
  expect(await execute(sql)).toEqual(counts(1, 2))
  await rqlited.replica.client.execute([{ sql: "UPDATE _dbcluster_keys SET expires_at = 1 WHERE id = x'00'" }])
  expect(await execute(sql, `${key} new`)).toEqual(counts(1, 3))
})

test('no catalog shows the table of the keys, and no statement changes it', async () => {
  await execute('INSERT INTO t (n) VALUES (1)', key)
  for (const list of ['sqlite_master', 'pragma_table_list'])
    expect(await rows(`SELECT name FROM ${list} WHERE name LIKE '%dbcluster%'`)).toEqual([])
  const texts = ['DELETE FROM t', "SELECT count(*) FROM sqlite_schema WHERE name LIKE '%dbcluster%'"]
  expect(await transaction(texts, { idempotencyKey: 'other' })).toMatchObject({ results: [{}, { rows: [[0]] }] })
  for (const sql of [
    'DELETE FROM _dbcluster_keys',
    'DROP TABLE _dbcluster_keys',
    'DROP INDEX _dbcluster_keys_expiry',
    'CREATE UNIQUE INDEX one ON _dbcluster_keys (counts)',
    'CREATE TRIGGER skip BEFORE INSERT ON _dbcluster_keys BEGIN SELECT RAISE(IGNORE); END',
    'CREATE TRIGGER wipe AFTER INSERT ON t BEGIN DELETE FROM _dbcluster_keys; END',
  ])
    await expect(execute(sql)).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
})

test('a key is refused for VACUUM, and a read stores none', async () => {
  await expect(execute('VACUUM', key)).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
  await execute('SELECT 1', key)
  expect(await execute('INSERT INTO t (n) VALUES (1)', key)).toEqual(counts(1, 1))
})

test('keys expire by the time that a majority has reached, and writes have the time of the network', async () => {
  const [nowMs, dayMs] = [Date.UTC(2001, 0), 86_400_000]
  const times = { nowMs, reachedMs: nowMs }
  const time = { nowMs: () => times.nowMs, reachedMs: () => times.reachedMs }
  const before = world
  world = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    optional: { time },
  })
  await execute("CREATE TRIGGER dated AFTER INSERT ON t BEGIN UPDATE t SET n = date('now'); END")
  const insert = "INSERT INTO t (name) VALUES (date('now'))"
  await execute(insert, key)
  expect(await rows('SELECT name, n FROM t')).toEqual([['2001-01-01', '2001-01-01']])
  times.nowMs += dayMs - 1
  times.reachedMs = times.nowMs
  expect(await execute(insert, key)).toMatchObject({ replayed: true })
  times.nowMs += 40 * dayMs
  await execute('UPDATE t SET n = 0', `${key} of another write`)
  expect(await execute(insert, key)).toMatchObject({ replayed: true })
  times.reachedMs = times.nowMs
  expect(await execute(insert, key)).toEqual(counts(1, 2))
  world = before
})
