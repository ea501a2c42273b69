import type { InteractResult, RowsResult, SqlValue, StatementResult, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World
beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})
beforeEach(async () => {
  const objects = await read("SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view')")
  await transaction(
    ...objects.map(([type, name]) => `DROP ${type} ${name}`),
    'CREATE TABLE t(id INTEGER PRIMARY KEY, v)',
  )
})

const database = 'users'
const statementsOf = (texts: readonly string[]) => texts.map((sql) => ({ sql }))
const execute = (sql: string, args: SqlValue[] = []): Promise<WriteResult> =>
  world.result({ op: 'execute', database, statement: { sql, args } })
const read = async (sql: string): Promise<RowsResult['rows']> =>
  (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
const together = async (operation: object, texts: readonly string[]): Promise<readonly StatementResult[]> =>
  (
    await world.result<{ results: StatementResult[] }>({
      database,
      statements: statementsOf(texts),
      ...operation,
    } as never)
  ).results
const transaction = (...texts: string[]) => together({ op: 'transaction' }, texts)

type Way = (...texts: string[]) => Promise<readonly StatementResult[]>

const alone: Way = async (...texts) => {
  const results: WriteResult[] = []
  for (const sql of texts) results.push(await execute(sql))
  return results
}
const batch: Way = async (...texts) => {
  const results = await together({ op: 'batch' }, texts)
  for (const result of results) if ('error' in result) throw result.error
  return results
}
/** One request for each statement, and one for the commit. */
const open: Way = async (...texts) => {
  const results: WriteResult[] = []
  let answer: InteractResult | undefined
  for (const statements of [...statementsOf(texts).map((one) => [one]), []]) {
    const own = {
      ...(answer && { transaction: answer.transaction }),
      ...(statements.length === 0 && { end: 'commit' }),
    }
    answer = await world.result<InteractResult>({ op: 'interact', database, statements, ...own } as never)
    if (answer.failure !== undefined) throw answer.failure
    results.push(...answer.results)
  }
  return results
}
const migration: Way = (...texts) => together({ op: 'transaction', foreignKeys: false }, texts)

const WITH_ROWS = Object.entries({ alone, batch, transaction, open })
const WAYS = [...WITH_ROWS, ['migration', migration] as [string, Way]]

const lastRows = (results: readonly StatementResult[]): unknown => (results.at(-1) as WriteResult).rows
const fill = (rows: number): string =>
  `INSERT INTO t(id) SELECT 3 * key FROM json_each('[' || replace(hex(zeroblob(${rows - 1})), '00', '0,') || '0]')`

describe.each(WAYS)('%s', (_, send) => {
  test('each row gets its own random value, however many there are', async () => {
    await send(
      'UPDATE t SET v = randomblob(16)',
      fill(700),
      "UPDATE t SET v = hex(randomblob(6)) || substr('89ab', abs(random()) % 4 + 1, 1)",
      'CREATE TABLE made AS SELECT id, random() AS v FROM t ORDER BY random() LIMIT 500',
      'INSERT INTO t(id) SELECT id FROM made WHERE true ON CONFLICT (id) DO UPDATE SET v = randomblob(8)',
    )
    expect(await read('SELECT typeof(v), count(DISTINCT v) FROM t GROUP BY 1')).toEqual([
      ['blob', 500],
      ['text', 200],
    ])
    expect(await read('SELECT count(DISTINCT v) FROM made')).toEqual([[500]])
  })

  test('a trigger follows the defaults of the table that it writes', async () => {
    await send(
      'CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(v) VALUES (new.v); END',
      'CREATE TABLE audit(v, at DEFAULT CURRENT_TIMESTAMP)',
      // Only SQLite knows which v of the trigger this renames.
      'ALTER TABLE t RENAME v TO w',
      'DROP TABLE audit',
      'CREATE TABLE audit(v, at INTEGER DEFAULT (unixepoch()))',
      'INSERT INTO t(w) VALUES (7)',
    )
    expect(await read('SELECT v, typeof(at), abs(at - unixepoch()) < 600 FROM audit')).toEqual([[7, 'integer', 1]])
    expect(await read("SELECT sql FROM sqlite_schema WHERE name = 'g'")).toEqual([
      ['CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(v) VALUES (new.w); END'],
    ])
  })

  test('writes read the time of their request in a view, and reads their own', async () => {
    await execute("CREATE VIEW clock AS SELECT unixepoch('now', 'subsec') AS now")
    await rqlited.replica.client.execute([{ sql: 'PRAGMA journal_size_limit=1000000000000' }])
    await send('CREATE TABLE made AS SELECT now FROM clock', 'INSERT INTO made SELECT now FROM clock')
    expect(await read('SELECT clock.now - made.now BETWEEN 0 AND 600 FROM made, clock')).toEqual([[1], [1]])
  })
})

describe.each(Object.entries({ batch, open }))('%s', (_, send) => {
  test('a rename is not refused for a column with the same name in a trigger', async () => {
    await execute('CREATE TABLE audit(t DEFAULT (random()), v DEFAULT (random()))')
    await execute('CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(t, v) VALUES (1, new.v); END')
    await send(
      'ALTER TABLE t RENAME TO tt',
      'ALTER TABLE tt RENAME v TO w',
      'ALTER TABLE tt ADD z',
      'INSERT INTO tt(w) VALUES (7)',
    )
    expect(await read('SELECT t, v FROM audit')).toEqual([[1, 7]])
  })

  test('an upsert names an index that is stored in another form', async () => {
    const upsert = (target: string): string =>
      `INSERT INTO p AS q VALUES (1.5, 'b', '{"7":1}', 0) ON CONFLICT ${target} DO UPDATE SET n = n + 1`
    await send(
      'CREATE TABLE p(a REAL, b TEXT, j, n)',
      "CREATE UNIQUE INDEX i ON p (a || '-' || b DESC, b COLLATE nocase)",
      upsert(`(b, ((Q."a" || '-') || b))`),
      upsert("(a||'-'||b, b) WHERE n >= 0"),
      "CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO p VALUES (1.5, 'b', 0, 0) ON CONFLICT (a || '-' || b, b) DO UPDATE SET n = n + 10; END",
      'INSERT INTO t(v) VALUES (1)',
      'DROP TRIGGER g',
      'DROP INDEX i',
      "CREATE UNIQUE INDEX i ON p (j ->> '7') WHERE lower(p.a) != 'x' AND n < 1_000",
      upsert("(j ->> '7') WHERE lower(a) <> 'x' AND n < 1_000"),
    )
    expect(await read('SELECT n FROM p')).toEqual([[12]])
  })

  test('an upsert names an index that an earlier release has stored', async () => {
    const target = "(j ->> b, a || 1.5) WHERE lower(a) <> 'x'"
    const upsert = `INSERT INTO p VALUES (1.5, 'b', '{"b":1}', 0) ON CONFLICT ${target} DO UPDATE SET n = n + 1`
    await rqlited.replica.client.execute(
      statementsOf(['CREATE TABLE p(a REAL, b, j, n)', `CREATE UNIQUE INDEX i ON p ${target}`]),
    )
    await execute(upsert)
    await send(upsert, `CREATE TRIGGER g AFTER INSERT ON t BEGIN ${upsert}; END`, 'INSERT INTO t(v) VALUES (1)')
    expect(await read('SELECT n FROM p')).toEqual([[2]])
  })
})

describe.each(WITH_ROWS)('%s', (_, send) => {
  const TABLE = "CREATE TABLE s(a DEFAULT (datetime('now')), b DEFAULT (floor(unixepoch() / 60.0)))"
  const TRIGGER = 'CREATE TRIGGER g AFTER DELETE ON t BEGIN INSERT INTO t(v) VALUES (date(old.v)); END'

  test('the stored form does not show', async () => {
    const results = await send(
      TABLE,
      TRIGGER,
      "SELECT sql, length(sql) FROM sqlite_master WHERE name <> 't'",
      "SELECT json_group_array(dflt_value) FROM pragma_table_info('s')",
      'PRAGMA table_info(s)',
    )
    expect(results.slice(2).map((result) => (result as WriteResult).rows)).toEqual([
      [TABLE, TRIGGER].map((sql) => [sql, sql.length]),
      [[`["datetime('now')","floor(unixepoch() / 60.0)"]`]],
      [
        [0, 'a', '', 0, "datetime('now')", 0],
        [1, 'b', '', 0, 'floor(unixepoch() / 60.0)', 0],
      ],
    ])
    const like = "SELECT name FROM sqlite_schema WHERE sql LIKE '%(date(old.v))%' OR sql LIKE '%(datetime(''now''))%'"
    expect(lastRows(await send(like))).toEqual([['s'], ['g']])
  })

  test('a read among writes can list the tables', async () => {
    const list = "SELECT name, user_version FROM pragma_table_list, pragma_user_version WHERE name NOT LIKE 'sqlite%'"
    expect(lastRows(await send(fill(1), list))).toEqual([['t', 0]])
  })

  test('a read among writes can be in a random order', async () => {
    const rows = lastRows(await send(fill(300), 'SELECT id FROM t ORDER BY random()')) as number[][]
    const sorted = await read('SELECT id FROM t ORDER BY id')
    expect(rows).not.toEqual(sorted)
    expect(rows.toSorted(([one = 0], [other = 0]) => one - other)).toEqual(sorted)
  })
})

test.each(WITH_ROWS.slice(1))('last_insert_rowid() outlasts an upsert that updates: %s', async (_, send) => {
  const upsert = "INSERT INTO t VALUES (6, 'b') ON CONFLICT (id) DO UPDATE SET v = excluded.v"
  expect(lastRows(await send("INSERT INTO t VALUES (6, 'a')", upsert, 'SELECT last_insert_rowid()'))).toEqual([[6]])
})

test('an open transaction commits the random values that it has seen', async () => {
  const all = 'SELECT v FROM t ORDER BY id'
  await execute(fill(20))
  const [, few, , , many] = await open(
    'UPDATE t SET v = random()',
    all,
    fill(900).replace('3 *', '1 + 3 *'),
    'UPDATE t SET v = random() WHERE v IS NULL',
    all,
  )
  expect(await read(all)).toEqual((many as WriteResult).rows)
  expect(await read('SELECT v FROM t WHERE id % 3 = 0 ORDER BY id')).toEqual((few as WriteResult).rows)
})

test('a batch goes on after a failure, and still has enough random values', async () => {
  const texts = ['INSERT INTO absent VALUES (1)', fill(300), 'UPDATE t SET v = random()']
  expect(await together({ op: 'batch' }, texts)).toMatchObject([
    { error: {} },
    { rowsAffected: 300 },
    { rowsAffected: 300 },
  ])
})

test('a column of the catalog keeps its type behind a common table', async () => {
  const statement = { sql: 'WITH l AS (SELECT sql FROM sqlite_master) SELECT l.sql FROM l', types: true }
  expect(await world.result({ op: 'query', database, statement })).toMatchObject({ types: ['TEXT'] })
  const statements = [{ sql: fill(1) }, statement]
  expect(await world.result({ op: 'interact', database, statements, end: 'rollback' })).toMatchObject({
    results: [{}, { types: ['TEXT'] }],
  })
})

test('the inserts of a batch get the defaults that their table has after a definition has failed', async () => {
  await batch(fill(1), 'CREATE TABLE s(v, at DEFAULT CURRENT_TIME)')
  const failing = ['ALTER TABLE t ADD at DEFAULT CURRENT_TIME', 'ALTER TABLE s RENAME TO t']
  const results = await together({ op: 'batch' }, [
    ...failing,
    'INSERT INTO t(v) VALUES (1)',
    'INSERT INTO s(v) VALUES (1)',
  ])
  expect(results).toMatchObject([{ error: {} }, { error: {} }, { rowsAffected: 1 }, { rowsAffected: 1 }])
})

test('a SELECT * of a batch has the columns that its table has after a definition has failed', async () => {
  const texts = [
    fill(1),
    'ALTER TABLE t ADD w NOT NULL',
    'ALTER TABLE t ADD CHECK (v)',
    'ALTER TABLE t ADD x',
    'SELECT * FROM t',
  ]
  expect(await together({ op: 'batch' }, texts)).toMatchObject([
    {},
    { error: {} },
    { error: {} },
    {},
    { columns: ['id', 'v', 'x'] },
  ])
})

test('a SELECT * of a batch works although a deferred foreign key has kept another table from being dropped', async () => {
  await batch(
    'CREATE TABLE parent(id INTEGER PRIMARY KEY)',
    'CREATE TABLE child(p REFERENCES parent DEFERRABLE INITIALLY DEFERRED)',
  )
  await batch('INSERT INTO parent VALUES (1)', 'INSERT INTO child VALUES (1)')
  const results = await together({ op: 'batch' }, ['DROP TABLE parent', 'SELECT * FROM child', 'SELECT * FROM parent'])
  expect(results).toMatchObject([{ error: {} }, { rows: [[1]] }, { rows: [[1]] }])
})

test('a batch with many failures still has enough random values', async () => {
  const failing = Array<string>(120).fill('INSERT INTO t(id) VALUES (0)')
  const results = await together({ op: 'batch' }, [fill(300), ...failing, 'UPDATE t SET v = randomblob(16)'])
  expect(results.slice(-2)).toMatchObject([{ error: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY' } }, { rowsAffected: 300 }])
})

test('a failure in a batch has the code of the constraint that a later statement renames or drops', async () => {
  await batch(fill(1), "CREATE TRIGGER g BEFORE DELETE ON t BEGIN SELECT RAISE(ABORT, 'no'); END")
  const again = ['CREATE TABLE t(id UNIQUE)', fill(1), fill(1)]
  const results = await together({ op: 'batch' }, [
    fill(1),
    'DELETE FROM t',
    'ALTER TABLE t RENAME TO u',
    'DROP TRIGGER g',
    ...again,
  ])
  expect(results.flatMap((result) => ('error' in result ? result.error.code : []))).toEqual([
    'SQLITE_CONSTRAINT_PRIMARYKEY',
    'SQLITE_CONSTRAINT_TRIGGER',
    'SQLITE_CONSTRAINT_UNIQUE',
  ])
})

test('a read after a write of an open transaction can use what rqlited lacks', async () => {
  await execute('CREATE VIEW roots AS SELECT sqrt(v) FROM t')
  const results = await open(
    'INSERT INTO t(v) VALUES (16)',
    'SELECT sqrt(v), mod(v * 1e30, 0.5) FROM t',
    'SELECT * FROM roots',
  )
  expect(results.slice(1)).toMatchObject([{ rows: [[4, 0]] }, { rows: [[4]] }])
})

test.each(['SELECT sqrt(v) FROM t', 'UPDATE t SET v = sqrt(v)', 'CREATE INDEX i ON t (sqrt(v))'])(
  'a batch goes on behind what rqlited lacks: %s',
  async (sql) => {
    expect(await together({ op: 'batch' }, [fill(2), sql, 'DELETE FROM t'])).toMatchObject([
      { rowsAffected: 2 },
      { error: { code: 'SQL_FORBIDDEN', message: expect.stringContaining('sqrt()') } },
      { rowsAffected: 2 },
    ])
  },
)

test('a random default that is too large for a trigger is refused also behind a rename', async () => {
  await batch('CREATE TABLE audit(v)')
  await execute('CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(v) VALUES (new.v); END')
  const rename = transaction('ALTER TABLE t RENAME v TO w', 'ALTER TABLE audit ADD tag DEFAULT (randomblob(2000))')
  await expect(rename).rejects.toMatchObject({
    code: 'NONDETERMINISTIC_SQL',
    message: expect.stringContaining('trigger g'),
  })
})

test('a definition that fails in a batch leaves the triggers as they were', async () => {
  await batch(
    'CREATE TABLE audit(v)',
    'CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(v) VALUES (1); END',
    fill(1),
  )
  const texts = ['ALTER TABLE audit ADD at DEFAULT CURRENT_TIME', 'INSERT INTO t(v) VALUES (2)']
  expect(await together({ op: 'batch' }, texts)).toMatchObject([{ error: { code: 'SQL_ERROR' } }, { rowsAffected: 1 }])
  expect(await read('SELECT * FROM audit')).toEqual([[1], [1]])
})

test('too many rows for their random values are refused with the limit', async () => {
  await execute(fill(3))
  await expect(execute('UPDATE t SET v = randomblob(?)', [4_200_000])).rejects.toMatchObject({
    code: 'NONDETERMINISTIC_SQL',
    message: expect.stringContaining('the limit is 8 MiB'),
  })
  expect(await read('SELECT count(v) FROM t')).toEqual([[0]])
})
