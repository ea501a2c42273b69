import type { DataOperation, InteractResult } from '@dbcluster/protocol'
import { HAS_SAME_SQLITE, Twins } from '@dbcluster/query/test-twins'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'

const SCHEMA = `
  CREATE TABLE parent (id INTEGER PRIMARY KEY, name UNIQUE, body, made DEFAULT 0);
  CREATE TABLE child (id INTEGER PRIMARY KEY AUTOINCREMENT, parent REFERENCES parent ON DELETE CASCADE);
  CREATE TABLE counted (n); CREATE TABLE summed (n); CREATE TABLE rounded (x REAL, y AS (round(x, 2)) STORED);
  CREATE TRIGGER sums AFTER INSERT ON counted BEGIN INSERT INTO summed SELECT total(n) FROM counted; END;
  CREATE TRIGGER lies BEFORE DELETE ON summed BEGIN SELECT RAISE(ABORT, 'database or disk is full'); END;
  CREATE TABLE wasted (a); CREATE TRIGGER wastes AFTER INSERT ON wasted BEGIN DELETE FROM wasted; END;
  CREATE VIRTUAL TABLE words USING fts5 (body); CREATE VIRTUAL TABLE old USING fts4 (body)`

let twins: Twins
beforeAll(async () => {
  twins = await Twins.start({ first: SCHEMA, maxSizeBytes: 512 * 1024 })
}, 120_000)
afterEach(() => expect(twins.differences.splice(0)).toEqual([]))
afterAll(() => twins?.stop())

const run = (op: string, fields: object): Promise<unknown> =>
  twins.run({ op, database: 'test', ...fields } as DataOperation)
const execute = (sql: string, args: readonly unknown[] = [], more = {}) =>
  run('execute', { statement: { sql, args }, ...more })
const several = (op: string, sqls: readonly string[], more = {}) =>
  run(op, { statements: sqls.map((sql) => ({ sql })), ...more })
const failure = (code: string) => expect.objectContaining({ code })

/** How the commands since the last call have ended. Another SQLite may fill pages in another way. */
const verdicts = (): readonly string[] => [
  ...new Set(twins.verdicts.splice(0).map((one) => (one === 'same rows' && !HAS_SAME_SQLITE ? 'same bytes' : one))),
]
const SAME = ['same bytes']

test('inserts, updates and deletes by key run beside any rqlited, alone and in a group', async () => {
  await execute(
    "CREATE TRIGGER stamps AFTER INSERT ON parent BEGIN UPDATE parent SET made = datetime('now') || random() WHERE id = NEW.id; END",
  )
  const values = [null, -0, 1.5, 2n ** 63n - 1n, 1e300, "x'00'", '\ufeffä\0', new Uint8Array(30_000).fill(7)]
  await Promise.all(values.map((value, id) => execute('INSERT INTO parent (id, body) VALUES (?, ?)', [id, value])))
  expect(twins.verdicts.length).toBeLessThan(values.length)
  expect(await execute('INSERT INTO child (parent) VALUES (7), (1)')).toEqual({ rowsAffected: 2, lastInsertId: 2 })
  expect(await execute("UPDATE parent SET name = 'a' WHERE id = ? RETURNING body", [3])).toMatchObject({
    rows: [[2n ** 63n - 1n]],
  })
  await execute("INSERT INTO parent (name) VALUES ('a') ON CONFLICT DO UPDATE SET body = 1")
  // SQLite fills these pages and frees them in one transaction. Only with a write-ahead log does it write them.
  await several('transaction', [
    'UPDATE parent SET body = zeroblob(9000) WHERE id = 1',
    'DELETE FROM parent WHERE id IN (1, 7)',
  ])
  await execute("INSERT INTO words VALUES ('sleeping databases')")
  expect(
    await several('batch', ["INSERT INTO words VALUES ('take writes')", "SELECT rowid FROM words('writes')"]),
  ).toMatchObject({ results: [{}, { rows: [[2]] }] })
  expect(verdicts()).toEqual(SAME)
})

test('failures in the middle, of a size limit and of a deferred key have the same effects and errors', async () => {
  const inserts = [
    "INSERT INTO parent (name) VALUES ('b')",
    "INSERT OR FAIL INTO parent (name) VALUES ('c'), ('a')",
    'INSERT INTO child (parent) VALUES (99)',
    'DELETE FROM missing',
  ]
  expect(await several('transaction', inserts.slice(0, 2))).toEqual(failure('SQLITE_CONSTRAINT_UNIQUE'))
  expect(await several('batch', inserts)).toMatchObject({
    results: [{ rowsAffected: 1 }, { error: {} }, { error: {} }, { error: {} }],
  })
  expect(await several('transaction', ['PRAGMA defer_foreign_keys=ON', inserts[2] as string])).toEqual(
    failure('SQLITE_CONSTRAINT_FOREIGNKEY'),
  )
  expect(await several('transaction', [inserts[2] as string], { foreignKeys: false })).toHaveProperty('results')
  expect(await execute(inserts[2] as string)).toEqual(failure('SQLITE_CONSTRAINT_FOREIGNKEY'))
  const grow = (): Promise<unknown> => execute('INSERT INTO parent (id, body) VALUES (NULL, zeroblob(170000))')
  expect([await grow(), await grow(), await grow()].at(-1)).toEqual(failure('DATABASE_FULL'))
  await execute('DELETE FROM parent WHERE length(body) > 100000')
  expect(verdicts()).toEqual(SAME)
})

test('idempotency keys and the commits of open transactions do the same', async () => {
  const keyed = (): Promise<unknown> =>
    execute("INSERT INTO parent (name) VALUES ('once')", [], { idempotencyKey: 'one' })
  expect({ ...((await keyed()) as object), replayed: true }).toEqual(await keyed())
  const { transaction } = (await several('interact', [
    'CREATE TABLE later (a)',
    'INSERT INTO later VALUES (1)',
  ])) as InteractResult
  expect(await several('interact', [], { transaction, end: 'commit' })).toEqual({ results: [] })
  expect(verdicts()).toEqual(SAME)
})

test('a batch does not read the counts of an earlier request', async () => {
  await execute('INSERT INTO later VALUES (2), (3)')
  const answer = await several('batch', ['SELECT changes(), last_insert_rowid()', 'DELETE FROM later'])
  expect(answer).toMatchObject({ results: [{ rows: [[0, 0]] }, { rowsAffected: 3 }] })
  expect(verdicts()).toEqual(SAME)
})

test.each([
  ['a query', 'INSERT INTO later SELECT id FROM parent'],
  ['a query in a trigger', 'INSERT INTO counted VALUES (1)'],
  ['a conversion of decimals', "INSERT INTO later VALUES (CAST(' 29.849831' AS REAL))"],
  ['a conversion in a generated column', 'INSERT INTO rounded VALUES (1)'],
])('a write with %s runs only if rqlited has the same SQLite', async (_, sql) => {
  expect(await execute(sql)).toHaveProperty('rowsAffected')
  expect(verdicts()).toEqual(HAS_SAME_SQLITE ? SAME : ['otherSqlite'])
})

test.each([
  ['estimate', "INSERT INTO old VALUES ('a')"],
  ['fault', 'DELETE FROM summed WHERE rowid = 1'],
  ['size', 'INSERT INTO wasted VALUES (zeroblob(4300000))'],
  ['vacuum', 'VACUUM'],
])('the executor declines with %s: %s', async (reason, sql) => {
  await execute(sql)
  expect(verdicts()).toEqual([reason])
})

test('its commands are those that rqlited has logged, and their replay gives the same file', async () => {
  expect(await twins.checkHistory()).toMatch(HAS_SAME_SQLITE ? /same bytes/ : /same/)
}, 120_000)
