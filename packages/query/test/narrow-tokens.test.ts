import { Deadline } from '@dbcluster/base'
import type { InteractResult, Operation, Principal, RowsResult } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { leasedRead } from '../src/server/leased-read.js'
import { withPlainErrors } from '../src/server/narrow-tokens.js'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, testReader, type World } from './support/world.js'

const database = 'users'
const WIDE: Principal = { app: 'app', scope: 'write', subject: 'test', databases: [database] }
const PRINCIPALS = {
  wide: WIDE,
  all: { ...WIDE, narrow: {} },
  some: { ...WIDE, narrow: { tables: ['ft', 'ft_data', 'near', 'note', 'note_data', 'shown'] } },
  reader: { ...WIDE, scope: 'read', narrow: {} },
} satisfies Record<string, Principal>
type Who = keyof typeof PRINCIPALS

const SCHEMA = [
  'CREATE TABLE note (id INTEGER PRIMARY KEY, note, e F32_BLOB(2))',
  'CREATE INDEX near ON note (libsql_vector_idx(e))',
  'CREATE TABLE note_data (v)',
  'CREATE TABLE secret (v)',
  "INSERT INTO secret VALUES ('hidden')",
  'CREATE TABLE child (note REFERENCES note ON DELETE CASCADE, e F32_BLOB(2))',
  'CREATE INDEX far ON child (libsql_vector_idx(e))',
  'CREATE TABLE dbcluster_migrations (name)',
  'CREATE VIEW shown AS SELECT count(*) AS n FROM child',
  'CREATE VIEW unlisted AS SELECT * FROM note',
  'CREATE TRIGGER adds INSTEAD OF INSERT ON shown BEGIN INSERT INTO child (note) VALUES (new.n); END',
  'CREATE VIRTUAL TABLE ft USING fts5 (body)',
  'CREATE VIRTUAL TABLE words USING fts5vocab (ft, row)',
]

let rqlited: TestReplica
let world: World
beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  world.components.authenticator.authenticate = async (who) => PRINCIPALS[who as Who]
  await send('wide', { op: 'transaction', database, statements: SCHEMA.map((sql) => ({ sql })) })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const send = <T>(credential: Who, operation: Operation) => world.result<T>(operation, { credential })
const execute = (sql: string) => ({ op: 'execute', database, statement: { sql } }) as const
const query = (sql: string) => ({ op: 'query', database, statement: { sql } }) as const
const rows = async (who: Who, sql: string) => (await send<RowsResult>(who, query(sql))).rows
const codeOf = (answer: Promise<unknown>): Promise<string> =>
  answer.then(
    () => 'ok',
    ({ code }) => code,
  )

const expectRefused = async (who: Who, sql: string): Promise<void> => {
  const statements = [{ sql: 'SELECT 1' }, { sql }]
  expect(await codeOf(send(who, execute(sql)))).toBe('SQL_FORBIDDEN')
  expect(await codeOf(world.result(execute(sql), { hops: 1, principal: PRINCIPALS[who] }))).toBe('SQL_FORBIDDEN')
  for (const op of ['batch', 'transaction', 'interact'] as const)
    await expect(send(who, { op, database, statements })).rejects.toMatchObject({
      code: 'SQL_FORBIDDEN',
      statement_index: 1,
    })
  for (const op of ['query', 'watch'] as const)
    expect(await codeOf(send(who, { op, database, statement: { sql } }))).toMatch(/^SQL_(FORBIDDEN|NOT_A_READ)$/)
}

test.each([
  'VALUES (1)',
  `SELECT * FROM main."NOTE", 'shown' AS secret WHERE 1 IN note_data`,
  "INSERT INTO note (id, note) VALUES (1, 'a') ON CONFLICT DO UPDATE SET note = excluded.note RETURNING *",
  'REPLACE INTO note_data VALUES (random())',
  'WITH one AS (SELECT 1 AS n) UPDATE note SET note = n FROM one',
  'DELETE FROM note_data LIMIT 1',
  'INSERT INTO note_data SELECT value FROM generate_series(1, 2)',
  'WITH RECURSIVE c(n) AS (SELECT 1 UNION SELECT n + 1 FROM c LIMIT 3) SELECT * FROM c',
  "SELECT * FROM json_each('[1]'), json_tree('{}')",
  "INSERT INTO ft (body) VALUES ('word')",
  "SELECT highlight(ft, 0, '[', ']') FROM ft('word') ORDER BY rank",
  "SELECT * FROM vector_top_k('near', '[1,2]', 1)",
  'PRAGMA foreign_keys',
  'PRAGMA foreign_keys = ON',
  'PRAGMA journal_mode = WAL',
])('a token with tables runs %s', async (sql) => {
  expect(await codeOf(send('some', execute(sql)))).toBe('ok')
})

test.each([
  ...['secret', '"SECRET"', "'secret'", '[secret]', '`secret`', 'main.secret', 'secret AS note'].map(
    (name) => `SELECT * FROM ${name}`,
  ),
  ...['(secret)', '(note JOIN secret)', 'unlisted', 'words'].map((name) => `SELECT * FROM ${name}`),
  'SELECT 1 IN secret',
  "SELECT 1 NOT IN main.'secret'",
  'SELECT * FROM json_each((SELECT json_array(v) FROM secret))',
  'SELECT * FROM generate_series(1, (SELECT count(*) FROM secret))',
  "SELECT * FROM vector_top_k('far', '[1,2]', 1)",
  'SELECT count(*) OVER w FROM note WINDOW w AS (ORDER BY (SELECT v FROM secret))',
  'WITH note AS (SELECT * FROM secret) SELECT * FROM note',
  'WITH secret AS (SELECT 1) SELECT * FROM main.secret',
  'SELECT * FROM (WITH secret AS (SELECT 1) SELECT * FROM secret), secret',
  'WITH secret(v) AS (SELECT 1) SELECT 1 UNION SELECT 2 ORDER BY 1 COLLATE nocase LIMIT (SELECT length(v) FROM secret)',
  'WITH secret AS (SELECT 1) DELETE FROM secret WHERE 0',
  'INSERT INTO note (note) WITH secret(v) AS (SELECT 1) VALUES ((SELECT v FROM secret))',
  'INSERT INTO note_data SELECT * FROM secret',
  'INSERT INTO note (id) VALUES (1) ON CONFLICT DO UPDATE SET note = (SELECT v FROM secret)',
  'UPDATE note SET note = v FROM secret',
  'UPDATE secret AS note SET v = v',
  'DELETE FROM note RETURNING (SELECT v FROM secret)',
])('only a token for all tables runs %s', async (sql) => {
  await expectRefused('some', sql)
  expect(await codeOf(send('all', execute(sql)))).toBe('ok')
})

test.each([
  'CREATE TABLE more (v)',
  'CREATE TEMP TABLE more AS SELECT 1',
  'CREATE VIEW more AS SELECT 1',
  'CREATE INDEX more ON note (note)',
  'CREATE TRIGGER more AFTER INSERT ON note BEGIN SELECT 1; END',
  'CREATE VIRTUAL TABLE more USING fts5 (v)',
  'ALTER TABLE note ADD COLUMN more',
  ...['TABLE note', 'VIEW shown', 'INDEX near', 'TRIGGER adds'].map((what) => `DROP ${what}`),
  ...[
    'ANALYZE',
    'REINDEX',
    'VACUUM',
    "ATTACH ':memory:' AS more",
    'EXPLAIN SELECT 1',
    'EXPLAIN QUERY PLAN DELETE FROM note',
  ],
  ...[
    'table_list',
    'table_info(note)',
    'user_version',
    'user_version = 1',
    'application_id',
    'integrity_check',
    'foreign_key_check',
    'foreign_keys = OFF',
  ].map((what) => `PRAGMA ${what}`),
  ...[
    'sqlite_schema',
    "'SQLITE_MASTER'",
    'sqlite_temp_schema',
    'sqlite_stat1',
    'temp.note',
    'dbstat',
    "pragma_table_info('note')",
    'pragma_table_list',
    'dbcluster_migrations',
    '_dbcluster_keys',
  ].map((name) => `SELECT * FROM ${name}`),
  'INSERT INTO note (note) WITH sqlite_master AS (SELECT 1) VALUES ((SELECT sql FROM sqlite_master))',
  'DELETE FROM sqlite_sequence',
  'DELETE FROM dbcluster_migrations',
  'DELETE FROM ft_data',
  "INSERT INTO ft (ft) VALUES ('rebuild')",
  `REPLACE INTO main.ft AS f ('FT', rank) SELECT 'pgsz', 64`,
  'SELECT optimize(ft) FROM ft',
  "SELECT rtreecheck('secret')",
])('no narrow token runs %s', async (sql) => {
  await expectRefused('all', sql)
  await expectRefused('some', sql)
})

test.each([
  'SELECT block FROM ft_data',
  'SELECT * FROM ft_content',
  'SELECT 1 WHERE 1 IN (SELECT segid FROM main."FT_idx")',
  'INSERT INTO note_data SELECT block FROM ft_data',
])('a token for all rows finds no deleted words with %s', async (sql) => {
  const batch: Operation = { op: 'batch', database, statements: [{ sql }] }
  for (const operation of [execute(sql), query(sql), batch])
    expect(await codeOf(send('all', operation))).toMatch(/^SQL_(FORBIDDEN|NOT_A_READ)$/)
  expect(await codeOf(send('all', { op: 'interact', database, statements: [{ sql }] }))).toBe('SQL_FORBIDDEN')
  expect(await codeOf(send('all', query('SELECT * FROM note_data')))).toBe('ok')
})

test.each([
  'SELECT * FROM secret',
  'VALUES ((SELECT v FROM secret))',
  'VALUES (1), ((SELECT v FROM secret)), (2)',
  'SELECT v FROM secret UNION SELECT v FROM secret ORDER BY 1 COLLATE nocase',
  'SELECT value FROM json_each((SELECT json_array(v) FROM secret))',
  "SELECT 'hidden' LIMIT (SELECT length(v) - 1 FROM secret)",
])('a common table hides the real one in %s', async (body) => {
  const sql = `WITH secret(v) AS (SELECT 1) ${body}`
  for (const text of [
    sql,
    `SELECT * FROM (${sql})`,
    `SELECT (${sql})`,
    `SELECT 'hidden' WHERE 'hidden' IN (${sql})`,
    `SELECT 'hidden' WHERE 'hidden' IN ((${sql}))`,
  ])
    expect((await rows('some', text)).flat()).not.toContain('hidden')
})

test('views, triggers and cascades reach tables that the token does not list', async () => {
  await send('some', execute('INSERT INTO note (id) VALUES (70)'))
  await send('some', execute('INSERT INTO shown VALUES (70)'))
  expect(await rows('some', 'SELECT n FROM shown')).toEqual([[1]])
  await send('some', execute('DELETE FROM note WHERE id = 70'))
  expect(await rows('wide', 'SELECT count(*) FROM child')).toEqual([[0]])
})

test('the scope and the foreign keys still hold', async () => {
  const statements = [{ sql: 'DELETE FROM note' }]
  expect(await codeOf(send('reader', { op: 'batch', database, statements }))).toBe('FORBIDDEN')
  for (const op of ['transaction', 'interact'] as const)
    expect(await codeOf(send('all', { op, database, statements, foreignKeys: false }))).toBe('FORBIDDEN')
})

test.each(['wide', 'all'] as const)('a token with other rights does not find a transaction of %s', async (owner) => {
  const step = { op: 'interact', database, statements: [{ sql: 'UPDATE secret SET v = v' }] } satisfies Operation
  const { transaction = '' } = await send<InteractResult>(owner, step)
  const commit = { ...step, transaction, statements: [], end: 'commit' } satisfies Operation
  for (const who of ['some', 'reader'] as const) {
    expect(await codeOf(send(who, commit))).toBe('TRANSACTION_NOT_FOUND')
    expect(await send(who, { op: 'outcome', database, transaction })).toEqual({ outcome: 'unknown' })
  }
  await send(owner, commit)
  expect(await send(owner, { op: 'outcome', database, transaction })).toEqual({ outcome: 'committed' })
})

test('a narrow token takes no idempotency key of the server, and replays nothing that it may not run', async () => {
  const keyed = { ...execute('UPDATE secret SET v = v'), idempotencyKey: 'order 1' }
  expect(await send('all', keyed)).not.toHaveProperty('replayed')
  expect(await send('wide', keyed)).not.toHaveProperty('replayed')
  expect(await send('all', keyed)).toHaveProperty('replayed')
  expect(await codeOf(send('some', keyed))).toBe('SQL_FORBIDDEN')
})

test('a live query shares no result with a token that may not read it', async () => {
  const watch = { ...query('SELECT v FROM secret'), op: 'watch' } as const
  const codes = await Promise.all((['wide', 'some', 'all'] as const).map((who) => codeOf(send(who, watch))))
  expect(codes).toEqual(['ok', 'SQL_FORBIDDEN', 'ok'])
})

test('a serving process leaves a refused read to the node', async () => {
  const lease = await world.service.grant({ credential: 'some', database, requests: 0, proven: false })
  if (lease === undefined) throw new Error('there is no lease')
  const time = { deadline: new Deadline(30_000), timeoutMs: 30_000 }
  const read = (sql: string) =>
    leasedRead(
      { reader: testReader(), planner: world.components.planner },
      { operation: query(sql), lease, released: { aborted: false }, startedMs: 0, time },
    )
  expect(await read('SELECT id FROM note WHERE rowid = 1')).toHaveProperty('result')
  expect(await read('SELECT v FROM secret WHERE rowid = 1')).toBe('refused')
  time.deadline.end()
})

test('errors name no internal database, node or command', async () => {
  const error = {
    code: 'NO_LEADER',
    message: 'app_users on nodeA',
    hint: 'dbcluster db recover',
    details: { leader: 'nodeA', retry_after: 1 },
  }
  const plain = { code: 'NO_LEADER', message: 'the database cannot answer now: try again', details: { retry_after: 1 } }
  expect(withPlainErrors({ ok: false, error }, WIDE)).toEqual({ ok: false, error: plain })
  const answer = {
    ok: true,
    meta: { servedBy: '', durationMs: 0 },
    result: { results: [{ error }], failure: error },
  } as const
  expect(withPlainErrors(answer, WIDE)).toEqual({ ...answer, result: { results: [{ error: plain }], failure: plain } })
  await expect(send('wide', execute("VACUUM INTO 'file'"))).rejects.toHaveProperty('hint')
  await expect(send('all', execute("VACUUM INTO 'file'"))).rejects.not.toHaveProperty('hint')
  await expect(rows('all', 'SELECT * FROM app_users')).rejects.toHaveProperty('message', 'no such table: app_users')
})
