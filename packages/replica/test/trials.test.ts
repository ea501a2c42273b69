import type { InteractResult, Operation, RowsResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, readerWithViews, recordOf, testReader, type World } from '@dbcluster/query/test-world'
import type { ViewResult } from '@dbcluster/reader'
import type { RqliteClient } from '@dbcluster/rqlite'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World
/** Entries of the Raft log with statements, and the texts that views have run. */
let entries = 0
let viewed: string[] = []
let lastLimitMs = 0
let lastRun: Promise<ViewResult> | undefined
/** Views lose their snapshot whenever they run this statement. */
const OUTDATED = 'UPDATE orders SET n = n WHERE n IN (SELECT -a.id FROM notes a, notes b)'

const database = 'users'
const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
const many = (op: 'batch' | 'transaction' | 'interact', ...sqls: readonly string[]): Operation => ({
  op,
  database,
  statements: statementsOf(sqls),
})
const execute = (sql: string): Operation => ({ op: 'execute', database, statement: { sql } })
const read = async (sql: string) => (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
const NUMBERS = 'WITH c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c)'

beforeAll(async () => {
  rqlited = await startReplica()
  const client: RqliteClient = {
    ...rqlited.replica.client,
    execute: (...request) => {
      entries += 1
      return rqlited.replica.client.execute(...request)
    },
  }
  const real = testReader().views
  const open: typeof real.open = (init) => {
    const history = () => {
      const steps = init.history?.() ?? []
      viewed.push(...steps.map(({ sql }) => sql))
      return steps
    }
    const view = real.open({ ...init, history })
    const run = view.run.bind(view)
    view.run = (job) => {
      viewed.push(...job.steps.map(({ sql }) => sql))
      lastLimitMs = job.timeLimitMs
      if (job.steps.some(({ sql }) => sql === OUTDATED))
        return Promise.reject(Object.assign(new Error('outdated'), { name: 'ViewFailure', reason: 'outdated' }))
      lastRun = run(job)
      return lastRun
    }
    return view
  }
  const reader = readerWithViews(() => true, {
    views: { ...readerWithViews(() => true).views, open, pendingCheckpoint: () => undefined },
  })
  world = createWorld({
    replicas: { app_users: { ...rqlited.replica, client } },
    records: [recordOf('app_users')],
    reader,
  })
  await world.result(
    many(
      'transaction',
      'CREATE TABLE orders (id INTEGER PRIMARY KEY, code UNIQUE, n)',
      'CREATE TABLE items (id INTEGER PRIMARY KEY, twice AS (2 * n), n INT, "order" INT REFERENCES [Orders] ON DELETE CASCADE)',
      'CREATE TABLE kinds (id INTEGER PRIMARY KEY)',
      'CREATE TABLE things (kind INT REFERENCES kinds, name PRIMARY KEY) WITHOUT ROWID',
      'CREATE TABLE notes (id INTEGER PRIMARY KEY, n)',
      'CREATE TABLE stamped (id INTEGER PRIMARY KEY, n, at)',
      'CREATE TABLE counters (n)',
      'CREATE TABLE tree (id INTEGER PRIMARY KEY, parent REFERENCES tree, size REAL)',
      'CREATE VIRTUAL TABLE texts USING fts4(body)',
      'CREATE TRIGGER stamp AFTER UPDATE OF n ON stamped BEGIN UPDATE stamped SET at = CURRENT_TIMESTAMP WHERE id = new.id; END',
      `CREATE TRIGGER count AFTER INSERT ON counters BEGIN SELECT max(x) FROM (${NUMBERS} SELECT x FROM c WHERE x > new.n LIMIT 1); END`,
      `${NUMBERS} INSERT INTO orders SELECT x, x, x FROM c LIMIT 30000`,
      'INSERT INTO items (n, "order") SELECT id, id FROM orders',
      'INSERT INTO tree (id) SELECT -id FROM orders',
      'INSERT INTO kinds SELECT id FROM orders',
      'INSERT INTO things SELECT 1, id FROM orders',
      'CREATE TABLE tags (id INTEGER PRIMARY KEY, name TEXT COLLATE NOCASE UNIQUE)',
      'CREATE TABLE tagged (tag TEXT REFERENCES tags (name) ON DELETE CASCADE)',
      'CREATE TABLE owners (id INTEGER PRIMARY KEY)',
      'CREATE TABLE untyped (owner REFERENCES owners ON DELETE CASCADE)',
      'CREATE INDEX useless ON untyped (owner)',
      'INSERT INTO tags SELECT id, id FROM orders',
      'INSERT INTO tagged SELECT name FROM tags',
      'INSERT INTO owners SELECT id FROM orders',
      'INSERT INTO untyped SELECT id FROM owners',
    ),
  )
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})
beforeEach(() => {
  entries = 0
  viewed = []
})

describe('a write that would not end gets TIMEOUT, and never reaches the log', () => {
  const ITEMS = 'CREATE INDEX "items_order" ON "items" ("order")'
  const byKey = Array.from({ length: 5_000 }, (_, id) => ({ sql: 'DELETE FROM orders WHERE id = ?', args: [id] }))
  test.each<readonly [string, Operation, string]>([
    ['a cascade', execute('DELETE FROM orders WHERE id <= 20000'), ITEMS],
    ['the same in an open transaction', many('interact', 'DELETE FROM orders'), ITEMS],
    ['many cascades by key', { op: 'batch', database, statements: byKey }, ITEMS],
    ['a foreign key without an action', execute('DELETE FROM kinds WHERE id > 1'), 'ON "things" ("kind")'],
    [
      'a correlated subquery',
      execute('UPDATE orders SET n = (SELECT count(*) FROM items WHERE n = orders.id)'),
      'ON "items" ("n")',
    ],
    ['a key with a collation', execute('DELETE FROM tags'), 'ON "tagged" ("tag" COLLATE NOCASE)'],
    ['a column whose type lets no index help', execute('DELETE FROM owners'), 'no index on "untyped"."owner"'],
  ])('its hint names the missing index: %s', async (_, operation, index) => {
    let answer: unknown
    // The search for the index gets a tenth of the time, which may be too little on a busy machine.
    for (let timeoutMs = 400; timeoutMs < 8_000 && !JSON.stringify(answer)?.includes('again and again'); timeoutMs *= 2)
      answer = await world.ask(operation, { timeoutMs })
    expect([entries, answer]).toMatchObject([0, { error: { code: 'TIMEOUT', hint: expect.stringContaining(index) } }])
  })

  test.each<readonly [string, Operation]>([
    ['a trigger that was quick with another value', execute('INSERT INTO counters VALUES (1e15)')],
    ['the deletions of DROP TABLE', execute('DROP TABLE kinds')],
    ['those of REPLACE', execute('UPDATE OR REPLACE orders SET code = 1')],
    [
      'children before their parent',
      execute(`INSERT INTO tree (id, parent) VALUES ${byKey.map((_, id) => `(${id}, 4999)`)}`),
    ],
    ['a table that views lack', execute(`${NUMBERS} INSERT INTO texts SELECT x FROM c`)],
    [
      'a trigger of the same request',
      many(
        'batch',
        'CREATE TRIGGER slow AFTER INSERT ON notes BEGIN DELETE FROM orders; END',
        'INSERT INTO notes (n) VALUES (1)',
      ),
    ],
  ])('%s', async (_, operation) => {
    await world.result(execute('INSERT INTO counters VALUES (1)'))
    const answer = await world.ask(operation, { timeoutMs: 400 })
    expect([entries, answer]).toMatchObject([1, { error: { code: 'TIMEOUT' } }])
  })
})

test.each([
  'INSERT INTO orders (n) VALUES (#)',
  'UPDATE orders SET n = # WHERE id = # RETURNING *',
  'UPDATE orders SET n = 0 WHERE n = -#',
  'INSERT INTO orders (code, n) VALUES (#, 1) ON CONFLICT (code) DO UPDATE SET n = n + 1',
  'UPDATE stamped SET n = # WHERE id = #',
  'INSERT INTO notes (n) VALUES ((SELECT n FROM orders WHERE code = #))',
  'DELETE FROM items WHERE n < -#',
])('a shape that is cheap with any value needs no view again: %s', async (shape) => {
  await world.result(execute(shape.replaceAll('#', '1')))
  viewed = []
  await world.result(execute(shape.replaceAll('#', '2')))
  expect(viewed).toEqual([])
})

test.each([
  ['an index', 'CREATE INDEX i ON lines (a, b)', false],
  ['an index on a part of its key', 'CREATE INDEX i ON lines (a)', true],
  ['an index with another collation', 'CREATE INDEX i ON lines (a COLLATE NOCASE, b)', true],
  [
    'an index, and a further level without',
    'CREATE INDEX i ON lines (a, b)\nALTER TABLE lines ADD up REFERENCES lines',
    true,
  ],
  [
    'an index, and a trigger that searches',
    'CREATE INDEX i ON lines (a, b)\nCREATE TRIGGER t AFTER DELETE ON lines BEGIN SELECT sum(id) FROM lines WHERE a = 1; END',
    true,
  ],
])('whether a cascade gets a trial, with %s', async (_, definitions, isTried) => {
  const tables = [
    'CREATE TABLE IF NOT EXISTS bills (a, b, PRIMARY KEY (a, b))',
    'DROP TABLE IF EXISTS lines',
    'CREATE TABLE lines (id INTEGER PRIMARY KEY, a, b, FOREIGN KEY (a, b) REFERENCES bills ON DELETE CASCADE)',
  ]
  await world.result(many('transaction', ...tables, ...definitions.split('\n')))
  await world.result(execute('DELETE FROM bills WHERE a = 1'))
  expect(viewed.includes('DELETE FROM bills WHERE a = 1')).toBe(isTried)
})

describe('generated columns that each double the last', () => {
  const doubling = (count: number): string =>
    Array.from({ length: count }, (_, at) => `g${at + 1} AS (g${at} + g${at})`).join()
  const uses = Array(16).fill('g12').join(' + ')

  test.each([
    [`UPDATE doubled SET g0 = ${uses}`, true],
    [`DELETE FROM doubled WHERE ${uses}`, true],
    [`CREATE INDEX doubled_sum ON doubled (${uses})`, true],
    ['UPDATE items SET n = twice WHERE id = 1', false],
  ])('%s: trial %s', async (sql, isTried) => {
    await world.result(execute(`CREATE TABLE IF NOT EXISTS doubled (g0, ${doubling(12)})`))
    viewed = []
    await world.result(execute(sql))
    expect(viewed.some((one) => !one.startsWith('EXPLAIN') && /doubled|items/.test(one))).toBe(isTried)
  })

  test('too many uses are refused before SQLite compiles them, and other writes work', async () => {
    const stored = doubling(12).replaceAll(')', ') STORED')
    await world.result(many('batch', `CREATE TABLE big (g0, ${doubling(12)})`, `CREATE TABLE kept (g0, ${stored})`))
    const sum = Array(130).fill('g12').join('+')
    const refusal = { code: 'SQL_TOO_LARGE', message: expect.stringContaining('the limit is 1000000') }
    ;[entries, viewed] = [0, []]
    for (const sql of [`UPDATE big SET g0 = ${sum}`, `CREATE INDEX i ON big (${sum})`]) {
      expect(await world.ask(execute(sql))).toMatchObject({ error: refusal })
      expect(await world.result({ ...many('interact', sql), end: 'rollback' } as Operation)).toMatchObject({
        failure: refusal,
      })
    }
    expect([entries, viewed.filter((sql) => sql.includes(sum))]).toEqual([0, []])
    await world.result(many('batch', 'INSERT INTO big VALUES (1)', `UPDATE kept SET g0 = ${sum}`))
    expect(await read('SELECT g12 FROM big')).toEqual([[4_096]])
  })
})

test('a transaction that fails in its trial ends there, with the results before the failure', async () => {
  const sent = many(
    'transaction',
    'DELETE FROM orders WHERE id = 9',
    'INSERT INTO kinds VALUES (1)',
    'DELETE FROM orders',
  )
  expect([await world.result({ ...sent, reportsFailure: true } as Operation), entries]).toMatchObject([
    { results: [{ rowsAffected: 1 }], failure: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY', statement_index: 1 } },
    0,
  ])
})

test('a transaction gets more than a minute if its caller allows that', async () => {
  await world.result(many('transaction', 'DELETE FROM orders WHERE id = 8'), { timeoutMs: 600_000 })
  expect(lastLimitMs).toBeGreaterThan(400_000)
})

test('a batch whose guesses need a trial is one entry of the log', async () => {
  const batch = many('batch', 'DELETE FROM missing', 'UPDATE orders SET n = random() WHERE id BETWEEN 101 AND 600')
  expect([await world.result(batch), entries]).toMatchObject([{ results: [{ error: {} }, { rowsAffected: 500 }] }, 1])
})

describe('an open transaction', () => {
  const begin = () => {
    let named = {}
    return async (sql?: string) => {
      const operation = sql === undefined ? { ...many('interact'), end: 'commit' } : many('interact', sql)
      const { transaction, results, failure } = await world.result<InteractResult>({
        ...operation,
        ...named,
      } as Operation)
      named = { transaction }
      return failure ?? results[0]?.rows
    }
  }

  test('runs each statement once, and is one entry of the log', async () => {
    const send = begin()
    const inserts = [101, 102, 103].map((id) => `INSERT INTO notes (id) VALUES (${id}) RETURNING id`)
    for (const [at, sql] of inserts.entries()) expect(await send(sql)).toEqual([[101 + at]])
    await send()
    expect([viewed.filter((sql) => sql !== 'BEGIN'), entries]).toEqual([inserts, 1])
  })

  test('that only reads keeps its rows and its schema beside writers, and can then write no more', async () => {
    await world.result(execute('CREATE TABLE brief AS SELECT 1 AS n'))
    const [send, other] = [begin(), begin()]
    await Promise.all([send('SELECT 1'), other('SELECT 1')])
    await world.result(execute('DROP TABLE brief'))
    expect(await send("SELECT n, name FROM brief, sqlite_schema WHERE sql LIKE '%brief%'")).toEqual([[1, 'brief']])
    expect(await send()).toBeUndefined()
    await expect(other('DELETE FROM notes')).rejects.toMatchObject({ code: 'SQLITE_BUSY_SNAPSHOT' })
  })

  test.each([
    "INSERT INTO tree (id, size) VALUES (1, '29.849831')",
    "INSERT INTO tree (id, size) VALUES (1, ('[29.84' || '9831]') ->> 0)",
    "INSERT INTO tree (id, size) VALUES (1, 'a' || quote(1 / 3.0))",
  ])('sees the digits that it commits, on every SQLite: %s', async (sql) => {
    const [send, query] = [begin(), 'SELECT size FROM tree WHERE id = 1']
    await send('DELETE FROM tree WHERE id = 1')
    const seen = [
      await send(`${sql} RETURNING size`),
      await send(query),
      await send('SELECT sqrt(id / 4.0) FROM tree WHERE id = 1'),
    ]
    await send()
    expect(seen).toEqual([await read(query), await read(query), [[0.5]]])
  })

  test('that adds a column lets no untried write with that column wait for it', async () => {
    const send = begin()
    await send('ALTER TABLE tree ADD k')
    const answer = await world.ask(execute('UPDATE tree SET k = (SELECT 1)'))
    expect([answer, entries]).toMatchObject([{ error: { message: 'no such column: k' } }, 0])
    await send()
  })

  test('gets what views lack from the file, and after a write from rqlited', async () => {
    const [send, search] = [begin(), "SELECT docid, offsets(texts) FROM texts WHERE texts MATCH 'b'"]
    expect([await send(search), await send("SELECT count(*) FROM jsonb_each('[1]')"), entries]).toEqual([[], [[1]], 0])
    await send("INSERT INTO texts VALUES ('a b')")
    expect(await send('INSERT INTO notes SELECT 200 + docid, body FROM texts RETURNING n')).toEqual([['a b']])
    expect([await send('SELECT n FROM notes WHERE id = 201'), await send(search)]).toEqual([
      [['a b']],
      [[1, '0 0 2 1']],
    ])
    await send()
    expect(await read(search)).toEqual([[1, '0 0 2 1']])
  })

  test('is not committed if rqlited changes other rows than the view did, and works the second time', async () => {
    const [first, second, sql] = [begin(), begin(), 'DELETE FROM notes WHERE id = 300']
    await first(sql)
    // This write keeps the version of the data, so it looks like a difference between two SQLites.
    await rqlited.replica.client.execute(statementsOf(['INSERT INTO notes (id) VALUES (300)']))
    await expect(first()).rejects.toMatchObject({ code: 'SQLITE_BUSY_SNAPSHOT' })
    expect(await read('SELECT id FROM notes WHERE id = 300')).toEqual([[300]])
    await second(sql)
    expect([await second(), entries]).toEqual([undefined, 3])
  })
})

describe('a write that has used up its trials', () => {
  test('never reaches the log if each view has lost its snapshot', async () => {
    expect([await world.ask(execute(OUTDATED)), entries]).toMatchObject([
      { error: { code: 'SQLITE_BUSY_SNAPSHOT' } },
      0,
    ])
  })

  test('has run to its end on the last view if each trial has corrected a guess', async () => {
    const failing = Array.from({ length: 100 }, () => 'CREATE TABLE notes (n)')
    await world.result(
      many('batch', ...failing, `${NUMBERS} INSERT INTO notes (n) SELECT random() FROM (SELECT x FROM c LIMIT 1000)`),
    )
    expect((await lastRun)?.outcomes[failing.length]).not.toHaveProperty('failure')
  })
})
