import {
  asReal,
  type ErrorBody,
  type InteractResult,
  type Operation,
  type Statement,
  type StatementResult,
  type TypedArgs,
  type WriteResult,
} from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, readerWithViews, recordOf, testReader, type World } from '@dbcluster/query/test-world'
import { ReadFailure } from '@dbcluster/reader'
import { afterAll, beforeAll, expect, test } from '@jest/globals'

const database = 'users'
const INF = Number.POSITIVE_INFINITY
const BYTES = Uint8Array.of(0, 255)

let rqlited: TestReplica
let world: World
/** What the reader of the node can do. */
const reading = { hasViews: true, isDamaged: false, lookups: 0 }

beforeAll(async () => {
  rqlited = await startReplica()
  const reader = testReader()
  const checkFile = (): void => {
    reading.lookups += 1
    if (reading.isDamaged) throw new ReadFailure('damaged', 'database disk image is malformed')
  }
  world = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    reader: readerWithViews(() => reading.hasViews, {
      readNow: () => 'statement',
      read: async (job, caller) => (job.schema ? undefined : checkFile()) ?? reader.read(job, caller),
      readTogether: async (job, caller) => (job.schema ? undefined : checkFile()) ?? reader.readTogether(job, caller),
    }),
  })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

type Sent = Statement & { args?: never }
type Way = (setup: readonly Sent[], last: Sent) => Promise<StatementResult | undefined>

const run = async (operation: object): Promise<StatementResult | undefined> => {
  const response = await world.ask({ database, ...operation } as Operation)
  if (!response.ok) return { error: response.error }
  const result = response.result as { results?: StatementResult[]; failure?: ErrorBody }
  if (result.failure !== undefined) return { error: result.failure }
  return result.results === undefined ? (result as StatementResult) : result.results.at(-1)
}

const WRITE = { sql: 'PRAGMA user_version = 1' }
const apply = (setup: readonly Sent[]) => world.result({ op: 'transaction', database, statements: [WRITE, ...setup] })

const afterSetup =
  (operation: (last: Sent) => object, flags: Partial<typeof reading> = {}): Way =>
  async (setup, last) => {
    await apply(setup)
    Object.assign(reading, flags)
    return run(operation(last)).finally(() => Object.assign(reading, { isDamaged: false }))
  }

/** The commit sends all writes once more. */
const inOpenTransaction =
  (hasViews: boolean): Way =>
  async (setup, last) => {
    reading.hasViews = hasViews
    const open = await world.result<InteractResult>({ op: 'interact', database, statements: [WRITE, ...setup, last] })
    await world.result({ op: 'interact', database, transaction: open.transaction ?? '', statements: [], end: 'commit' })
    reading.hasViews = true
    return open.failure === undefined ? open.results.at(-1) : { error: open.failure }
  }

const WAYS: Readonly<Record<string, Way>> = {
  alone: afterSetup((statement) => ({ op: 'execute', statement })),
  'with a damaged file': afterSetup((statement) => ({ op: 'execute', statement }), { isDamaged: true }),
  'beside a write': afterSetup((last) => ({ op: 'transaction', statements: [WRITE, last] })),
  'in a batch with its definitions': (setup, last) => run({ op: 'batch', statements: [WRITE, ...setup, last] }),
  'in a transaction with its definitions': (setup, last) =>
    run({ op: 'transaction', statements: [WRITE, ...setup, last] }),
  'in an open transaction without a view': inOpenTransaction(false),
  'in an open transaction': inOpenTransaction(true),
}

let tables = 0

/** Each run has tables of its own: `#` stands for their prefix. */
const withTables = (setup: readonly string[], sql: string, args: TypedArgs = []): readonly [Sent[], Sent] => {
  tables += 1
  const named = (text: string): string => text.replaceAll('#', `t${tables}`)
  return [setup.map((text) => ({ sql: named(text) })), { sql: named(sql), args, types: true } as Sent]
}

const DATES = ['CREATE TABLE #(due DATETIME, ok BOOLEAN)', "INSERT INTO # VALUES ('next week', 7)"]
const KEYS = [
  'CREATE TABLE #(id INTEGER PRIMARY KEY, name UNIQUE)',
  'CREATE TABLE #_pair(a, b, PRIMARY KEY (b, a)) WITHOUT ROWID',
  'CREATE TABLE #_plain(a)',
  "CREATE TRIGGER #_check BEFORE INSERT ON # WHEN new.id < 0 BEGIN SELECT RAISE(ABORT, 'it''s negative'); END",
  "INSERT INTO # VALUES (1, 'a')",
  'INSERT INTO #_pair VALUES (1, 2)',
  'INSERT INTO #_plain VALUES (1)',
]
const failsWith = (code: string, message = /./): object => ({
  error: { code, message: expect.stringMatching(message) },
})

const CASES: readonly (readonly [setup: readonly string[], sql: string, args: TypedArgs, expected: object])[] = [
  [
    DATES,
    'UPDATE # SET ok = ok + ? RETURNING DUE, ok < ?, ? b, (ok) "and", ?',
    [1, 10, BYTES, "x'00'"],
    {
      rowsAffected: 1,
      columns: ['due', 'ok < ?', 'b', 'and', '?'],
      types: ['DATETIME', null, null, 'BOOLEAN', null],
      rows: [['next week', 1, BYTES, 8, "x'00'"]],
    },
  ],
  [
    DATES,
    'WITH c(n) AS (SELECT :a) DELETE FROM # RETURNING (SELECT n FROM c) AS n, *, :b, *',
    { a: 'a', b: BYTES },
    { rows: [['a', 'next week', 7, BYTES, 'next week', 7]] },
  ],
  [
    [...DATES, 'ALTER TABLE # ADD x BLOB', 'ALTER TABLE # RENAME due TO day'],
    'SELECT *, ok FROM #',
    [],
    {
      columns: ['day', 'ok', 'x', 'ok'],
      types: ['DATETIME', 'BOOLEAN', 'BLOB', 'BOOLEAN'],
      rows: [['next week', 7, null, 7]],
    },
  ],
  [
    [...DATES, "CREATE TABLE #_copy AS SELECT ok, x'ff' AS b FROM #", 'CREATE VIEW #_view AS SELECT * FROM #, #_copy'],
    'SELECT due, b FROM #_view',
    [],
    { rows: [['next week', Uint8Array.of(255)]] },
  ],
  [
    ['CREATE VIRTUAL TABLE # USING fts5(a)', "INSERT INTO # VALUES ('one two')"],
    "SELECT *, 9e999 FROM # WHERE # MATCH 'two'",
    [],
    { rows: [['one two', INF]] },
  ],
  [
    ['CREATE TABLE #(id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, best REAL DEFAULT 9e999)'],
    "INSERT INTO # (id, name) VALUES (9007199254740993, 5), (NULL, ?), (NULL, NULL), (7, 'NULL') RETURNING *",
    [BYTES],
    {
      rowsAffected: 4,
      lastInsertId: 7,
      rows: [
        [9007199254740993n, '5', INF],
        [9007199254740994n, BYTES, INF],
        [9007199254740995n, null, INF],
        [7, 'NULL', INF],
      ],
    },
  ],
  [
    ['CREATE TABLE #(rowid, r REAL, at DEFAULT CURRENT_TIMESTAMP)'],
    "INSERT INTO # (rowid, r) VALUES ('a', 1), (2.5, 2) RETURNING rowid, r",
    [],
    {
      rowsAffected: 2,
      lastInsertId: 2,
      rows: [
        ['a', 1],
        [2.5, 2],
      ],
      reals: [1, 3],
    },
  ],
  [
    ['CREATE TABLE #(v)'],
    'INSERT INTO # VALUES (?), (?), (?), (?), (?), (?), (?) RETURNING v',
    [INF, -INF, 1e20, -0, Number.MIN_VALUE, asReal(5), 5],
    { rows: [[INF], [-INF], [1e20], [-0], [Number.MIN_VALUE], [5], [5]], reals: [5] },
  ],
  [
    [],
    'SELECT ?/2, ?/2, ?, ?, ?, ?, 2.0',
    [asReal(5), 5, -INF, -0, BYTES, 'a\0b'],
    { columns: ['?/2', '?/2', '?', '?', '?', '?', '2.0'], rows: [[2.5, 2, -INF, -0, BYTES, 'a\0b', 2]], reals: [6] },
  ],
  [
    ['CREATE TABLE #(r REAL)', 'INSERT INTO # VALUES (1)'],
    'SELECT r FROM # UNION ALL SELECT 5 UNION ALL SELECT 9007199254740993',
    [],
    { rows: [[1], [5], [9007199254740993n]], reals: [0] },
  ],
  [[], 'SELECT char(65279) || ? AS "\ufeffa"', ['\ufeff'], { columns: ['\ufeffa'], rows: [['\ufeff\ufeff']] }],
  [DATES, "SELECT name, type FROM pragma_table_info('#') WHERE cid", [], { rows: [['ok', 'BOOLEAN']] }],
  [
    DATES,
    'PRAGMA table_info(#)',
    [],
    {
      rows: [
        [0, 'due', 'DATETIME', 0, null, 0],
        [1, 'ok', 'BOOLEAN', 0, null, 0],
      ],
    },
  ],
  [DATES, 'SELECT missing FROM #', [], failsWith('SQL_ERROR', /^no such column: missing$/)],
  [DATES, 'DELETE FROM # RETURNING missing', [], failsWith('SQL_ERROR', /^no such column: missing$/)],
  [KEYS, "INSERT INTO # VALUES (1, 'b')", [], failsWith('SQLITE_CONSTRAINT_PRIMARYKEY', /^UNIQUE constraint failed/)],
  [KEYS, 'INSERT INTO #_pair VALUES (1, 2) RETURNING a', [], failsWith('SQLITE_CONSTRAINT_PRIMARYKEY')],
  [KEYS, "INSERT INTO # VALUES (2, 'a')", [], failsWith('SQLITE_CONSTRAINT_UNIQUE')],
  [KEYS, 'INSERT INTO #_plain (rowid) VALUES (1)', [], failsWith('SQLITE_CONSTRAINT_ROWID')],
  [KEYS, "INSERT INTO # VALUES (-1, 'b')", [], failsWith('SQLITE_CONSTRAINT_TRIGGER', /^it's negative$/)],
]

/** Tests each case on so many of the ways. The next case begins with the next way. */
export const testCases = (waysEach: number): void => {
  const ways = Object.entries(WAYS)
  for (const [index, [setup, sql, args, expected]] of CASES.entries()) {
    const first = index % ways.length
    test.each([...ways, ...ways].slice(first, first + Math.min(waysEach, ways.length)))(
      `%s, SQLite answers ${sql}`,
      async (_, way) => {
        expect(await way(...withTables(setup, sql, args))).toMatchObject(expected)
      },
    )
  }
}

/** Tests the lookup of columns. */
export const testLookups = (): void => {
  test('a RETURNING may have more than 500 columns', async () => {
    const [setup, last] = withTables(DATES, `DELETE FROM # RETURNING ${new Array(600).fill('due')}`)
    expect(await WAYS.alone?.(setup, last)).toMatchObject({ rows: [new Array(600).fill('next week')] })
  })

  test('inserts with other values and the same RETURNING need one lookup', async () => {
    await apply([{ sql: 'CREATE TABLE hot(id INTEGER PRIMARY KEY, a)' }])
    const insert = (value: number) =>
      run({ op: 'execute', statement: { sql: `INSERT INTO hot (a) VALUES (${value}) RETURNING *` } })
    await insert(1)
    reading.lookups = 0
    expect([await insert(2), await insert(3)]).toMatchObject([{ rows: [[2, 2]] }, { rows: [[3, 3]] }])
    expect(reading.lookups).toBe(0)
  })

  test('a read beside a write has the columns of a table that is rebuilt at the same moment', async () => {
    await apply([{ sql: "CREATE TABLE swapped AS SELECT 'a' AS a, 'b' AS b" }])
    const rebuild = [
      'DROP TABLE swapped',
      "CREATE TABLE swapped(b DEFAULT 'b', a DEFAULT 'a')",
      'INSERT INTO swapped DEFAULT VALUES',
    ]
    const read = () => run({ op: 'transaction', statements: [WRITE, { sql: 'SELECT * FROM swapped' }] })
    await read()
    const [, ...results] = await Promise.all([apply(rebuild.map((sql) => ({ sql }))), read(), read(), read()])
    for (const result of results) expect(result).toMatchObject({ rows: [(result as WriteResult).columns] })
  })

  test('behind a definition that fails only because of the rows, a batch has the columns without it', async () => {
    const [setup, last] = withTables(DATES, 'ALTER TABLE # ADD x NOT NULL')
    await apply(setup)
    const later = ['SELECT * FROM #', 'SELECT due FROM #'].map((sql) => ({ sql: sql.replace('#', `t${tables}`) }))
    expect(await world.result({ op: 'batch', database, statements: [last, ...later] })).toMatchObject({
      results: [
        failsWith('SQL_ERROR'),
        { columns: expect.not.arrayContaining(['x']), rows: [expect.arrayContaining(['next week'])] },
        { rows: [['next week']] },
      ],
    })
  })

  test('a RETURNING * is refused before it writes, if its table got a column behind the node', async () => {
    await apply([{ sql: 'CREATE TABLE grown(a)' }])
    const { client } = rqlited.replica
    const racing = createWorld({
      records: [recordOf('app_users')],
      replicas: {
        app_users: {
          ...rqlited.replica,
          client: {
            ...client,
            execute: async (...request) => {
              await client.execute([{ sql: 'ALTER TABLE grown ADD b' }])
              return client.execute(...request)
            },
          },
        },
      },
    })
    const statement = { sql: 'INSERT INTO grown (a) VALUES (1) RETURNING *' }
    expect(await racing.ask({ op: 'execute', database, statement })).toMatchObject(failsWith('SQLITE_SCHEMA'))
    await racing.service.drain()
    expect(await run({ op: 'execute', statement: { sql: 'SELECT * FROM grown' } })).toMatchObject({ rows: [] })
  })
}
