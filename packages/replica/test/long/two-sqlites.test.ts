import {
  asReal,
  type InteractResult,
  type RowsResult,
  type SqlValue,
  type TransferStatus,
  type WriteResult,
} from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

/* The reader and a real rqlited have different versions of SQLite. The tests of `@dbcluster/sql` compare each rewrite. */

let rqlited: TestReplica
let world: World
const database = 'users'
const execute = (sql: string, args: readonly SqlValue[] = []): Promise<WriteResult> =>
  world.result({ op: 'execute', database, statement: { sql, args: [...args] } })
const query = (sql: string, args: readonly SqlValue[] = []): Promise<RowsResult> =>
  world.result({ op: 'query', database, statement: { sql, args: [...args] } })
const rows = async (sql: string): Promise<RowsResult['rows']> => (await query(sql)).rows
/** One request of a transaction that is rolled back. */
const tryOut = (...statements: readonly { sql: string; args?: SqlValue[] }[]): Promise<InteractResult> =>
  world.result({ op: 'interact', database, statements: [...statements], end: 'rollback' })

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await execute('CREATE TABLE t (n, price REAL, j TEXT, day TEXT, bytes BLOB)')
  await execute(`INSERT INTO t VALUES (-1, 0.1 + 0.2, '{"2024":[4,5]}', '2024-12-31', x'6162')`)
})
afterAll(async () => {
  await world?.service.close()
  await rqlited?.stop()
})

const REFUSED = { code: 'SQL_FORBIDDEN', message: expect.stringContaining('sqrt()') }

test.each<readonly [string, SqlValue, ...SqlValue[]]>([
  ["j -> '2024' ->> n", 5],
  ['j -> ? ->> ?', 5, '2024', -1],
  ["strftime('%G-%V', day)", '2025-01'],
  ["date(day, '+2 months', 'floor')", '2025-02-28'],
  ["bytes LIKE 'a%'", 0],
  ['floor(price * 25) + mod(7, n * 4)', 10],
  ['sqrt(?) + 1_000', 1004, 16],
  ['if(n > 0, \'yes\', "no")', 'no'],
  ["strftime('%V', 'now') = strftime('%V', CURRENT_TIMESTAMP, '+0 days')", 1],
])(
  '%s has one name and one value in a read, a write, a batch and an open transaction',
  async (expression, value, ...args) => {
    const read = { sql: `SELECT ${expression} FROM t`, args }
    const write = { sql: `UPDATE t SET n = n RETURNING ${expression}`, args }
    const touch = { sql: 'UPDATE t SET n = n' }
    const expected = { columns: [expression], rows: [[value]] }
    expect(await query(read.sql, args)).toMatchObject(expected)
    expect(await execute(write.sql, args)).toMatchObject(expected)
    expect(await world.result({ op: 'batch', database, statements: [touch, read] })).toMatchObject({
      results: [{}, expected],
    })
    expect(await tryOut(touch, read, write)).toMatchObject({ results: [{}, expected, expected] })
  },
)

test('floor() of a random value gives each row its own whole number', async () => {
  await execute('CREATE TABLE dice AS SELECT value AS n FROM json_each(?)', [JSON.stringify(Array(40).fill(0))])
  await execute('UPDATE dice SET n = floor(abs(random() / 1e15))')
  expect(await rows('SELECT min(n = round(n)), count(DISTINCT n) > 20 FROM dice')).toEqual([[1, 1]])
})

test('ADD COLUMN with a CHECK after an added REAL default works, or says what to do first', async () => {
  await execute('CREATE TABLE scores AS SELECT 1 AS id')
  await execute('ALTER TABLE scores ADD x REAL NOT NULL DEFAULT 0.5')
  const add = { sql: 'ALTER TABLE scores ADD flag NOT NULL DEFAULT 0 CHECK (flag IN (0, 1))' }
  const { failure } = await tryOut(add)
  if (failure !== undefined) {
    const refused = { code: 'SQL_FORBIDDEN', hint: expect.stringContaining('UPDATE t SET x = x') }
    expect(failure).toMatchObject(refused)
    await expect(execute(add.sql)).rejects.toMatchObject(refused)
    await execute('UPDATE scores SET x = x')
  }
  await execute(add.sql)
  expect(await rows('SELECT * FROM scores')).toEqual([[1, 0.5, 0]])
  await expect(execute('ALTER TABLE scores ADD g AS (nullif(id, 1)) NOT NULL')).rejects.toMatchObject({
    code: 'SQLITE_CONSTRAINT_NOTNULL',
  })
})

test.each([
  ['virtual', ["CREATE TABLE typed (j TEXT, n INTEGER AS (j ->> 'n')) STRICT"]],
  ['stored', ["CREATE TABLE typed (j TEXT, n INTEGER AS (j ->> 'n') STORED) STRICT"]],
  ['added', ['CREATE TABLE typed (j TEXT) STRICT', "ALTER TABLE typed ADD n INTEGER AS (j ->> 'n');"]],
])('a STRICT table checks the type of its %s generated column', async (_, definitions) => {
  for (const sql of ['DROP TABLE IF EXISTS typed', ...definitions]) await execute(sql)
  await execute(`INSERT INTO typed VALUES ('{"n":1}'), ('{"n":"2"}'), ('{"n":3.0}'), ('{}')`)
  const wrong = (type: string) => ({
    code: 'SQLITE_CONSTRAINT_DATATYPE',
    message: expect.stringContaining(`cannot store ${type} value in INTEGER column`),
  })
  await expect(execute(`INSERT OR IGNORE INTO typed VALUES ('{"n":1.5}')`)).rejects.toMatchObject(wrong('REAL'))
  await expect(execute(`UPDATE typed SET j = '{"n":"a"}'`)).rejects.toMatchObject(wrong('TEXT'))
  expect(await tryOut({ sql: `UPDATE typed SET j = '{"n":"a"}'` })).toMatchObject({ failure: wrong('TEXT') })
  expect(await rows('SELECT n FROM typed')).toEqual([[1], [2], [3], [null]])
  expect(String(await rows("SELECT sql FROM sqlite_schema WHERE name = 'typed'"))).not.toContain('CHECK')
  await execute('ALTER TABLE typed ADD r REAL AS (n * 2)')
  await execute(`INSERT INTO typed VALUES ('{"n":4}')`)
  await execute('ALTER TABLE typed DROP r')
})

describe('a function that rqlited lacks', () => {
  test('is refused at its statement in an open transaction, and works in its reads', async () => {
    const read = { sql: 'SELECT sqrt(n * -4) FROM t' }
    expect(await tryOut(read)).toMatchObject({ results: [{ rows: [[2]] }] })
    expect(await tryOut({ sql: 'UPDATE t SET n = n RETURNING n' }, read)).toMatchObject({
      results: [{}, { rows: [[2]] }],
    })
    expect(await tryOut({ sql: 'UPDATE t SET n = sqrt(price)' })).toMatchObject({ results: [], failure: REFUSED })
  })

  test('can be read through a view, which a write cannot use', async () => {
    await execute('CREATE VIEW roots AS SELECT sqrt(n * -9) AS root FROM t')
    expect(await rows('SELECT * FROM roots')).toEqual([[3]])
    const sql = 'UPDATE t SET n = (SELECT root FROM t AS other, roots)'
    await expect(execute(sql)).rejects.toMatchObject(REFUSED)
    expect(await tryOut({ sql })).toMatchObject({ results: [], failure: REFUSED })
    await execute('DROP VIEW roots')
  })
})

test('a format that only the row shows is refused, and changes nothing', async () => {
  const write = execute("UPDATE t SET day = strftime('%' || char(86 + 0 * n), day)")
  await expect(write).rejects.toMatchObject({ code: 'SQL_FORBIDDEN', message: expect.stringContaining('%V') })
})

test('a definition works, and shows as it was written', async () => {
  const table = `CREATE TABLE prices (price REAL, code CHECK (code GLOB 'a*'), tens AS (floor(price / 10)), n DEFAULT (ceil(1.5)))`
  await execute(table)
  await execute("INSERT INTO prices(price, code) VALUES (25.5, 'a')")
  expect(await rows('SELECT tens, n FROM prices')).toEqual([[2, 2]])
  expect(await rows("SELECT sql, length(sql) FROM sqlite_schema WHERE name = 'prices'")).toEqual([
    [table, table.length],
  ])
  expect(await rows("SELECT dflt_value FROM pragma_table_info('prices') WHERE name = 'n'")).toEqual([['ceil(1.5)']])
  await expect(execute("INSERT INTO prices(code) VALUES (x'61')")).rejects.toMatchObject({
    code: 'SQLITE_CONSTRAINT_CHECK',
    message: expect.stringMatching(/: code GLOB 'a\*'$/),
  })
})

test('triggers, views and defaults have both forms, and show as written after a rename', async () => {
  const definitions = (day: string): readonly string[] => [
    `CREATE TABLE bills (id INTEGER PRIMARY KEY, ${day}, due, week DEFAULT (strftime('%G-%V', 'now')))`,
    `CREATE VIEW late AS SELECT mod(id, 0.75), date(${day}, '+1 month', 'floor') AS next FROM bills WHERE date(${day}) < date('now')`,
    `CREATE TRIGGER bill AFTER INSERT ON bills WHEN NEW.${day} LIKE '2%' BEGIN
      INSERT INTO bills (id, due) VALUES (floor(NEW.id * 2.5), (SELECT strftime('%V', next, id || ' months', 'floor') FROM late, bills)); END`,
  ]
  for (const sql of definitions('day')) await execute(sql)
  await execute('ALTER TABLE bills RENAME day TO issued')
  await execute("ALTER TABLE bills ADD note DEFAULT 'x'")
  await execute('ALTER TABLE bills DROP note')
  await execute("INSERT INTO bills (id, issued) VALUES (1, '2024-01-31')")
  expect(await rows("SELECT id, due, week GLOB '2???-??' FROM bills")).toEqual([
    [1, null, 1],
    [2, '13', 1],
  ])
  expect(await query('SELECT * FROM late')).toMatchObject({
    columns: ['mod(id, 0.75)', 'next'],
    rows: [[0.25, '2024-02-29']],
  })
  const shown = await rows(
    "SELECT sql FROM sqlite_schema WHERE name IN ('bills', 'late', 'bill') ORDER BY type = 'trigger', type",
  )
  expect(shown.flat()).toEqual(definitions('issued'))
})

test('a read finds its row although an index has the REAL as a text', async () => {
  await execute("CREATE INDEX as_text ON t (price || '')")
  expect(await rows("SELECT n FROM t WHERE price || '' = (0.1 + 0.2) || ''")).toEqual([[-1]])
  expect(await rows('PRAGMA integrity_check')).toEqual([['ok']])
})

test.each([
  ['UNIQUE', "a || ':' || b"],
  ['', "a || ' ' || b"],
])('a read finds its row although an index joins a REAL of a column without a type: %s %s', async (unique, key) => {
  for (const sql of ['DROP TABLE IF EXISTS pairs', 'CREATE TABLE pairs (a, b)']) await execute(sql)
  await execute(`CREATE ${unique} INDEX by_pair ON pairs (${key})`)
  await execute('INSERT INTO pairs VALUES (0.1 + 0.2, 1)')
  const wanted = key.replace('a', '?').replace('b', '1')
  expect((await query(`SELECT b FROM pairs WHERE ${key} = ${wanted}`, [0.1 + 0.2])).rows).toEqual([[1]])
  expect(await rows('PRAGMA integrity_check')).toEqual([['ok']])
  await execute('DROP TABLE pairs')
})

describe('a REAL argument that a write has turned into a text', () => {
  const LONG = 1735689600123456
  const VALUES = [LONG, 0.1 + 0.2, 1e15, -1e-7 / 3, 19.99, 1e100, 42, 98.58825367410995]
  const real = (value: number) => asReal(value) as SqlValue
  beforeAll(async () => {
    await execute('CREATE TABLE keys (id INTEGER PRIMARY KEY, k TEXT COLLATE NOCASE, i INTEGER, r REAL, any)')
    await execute('CREATE INDEX by_k ON keys (k)')
    await execute('CREATE VIEW renamed AS SELECT id, k AS name FROM keys')
    for (const value of VALUES) await execute('INSERT INTO keys VALUES (NULL, ?1, ?1, ?1, ?1)', [real(value)])
    // Other columns do not turn the argument into that text, so these rows must not match.
    await execute('INSERT INTO keys SELECT NULL, NULL, k, k, k FROM keys')
    // A write does not find these texts by their REALs.
    await execute(`INSERT INTO keys (k) VALUES ('${LONG}.0'), ('${0.1 + 0.2}')`)
  })

  test.each([
    ...['k', 'i', 'r', 'any'].flatMap((column) => [`${column} = ?1`, `${column} NOT IN (7, ?1)`, `${column} >= ?1`]),
    '?1 == (keys.k)',
    'k <> ?1',
    'k IS ?1',
    'k IS NOT ?1',
    'k IS DISTINCT FROM ?1',
    'k IS NOT DISTINCT FROM ?1',
    'k IN (19.99, ?1, ?1)',
    'NOT k = ?1 AND r != ?1',
    'id IN (SELECT id FROM renamed WHERE name = ?1)',
    'k BETWEEN ?1 AND ?1',
    '?1 < k',
    '(k, id) > (?1, 0)',
    '?1 IN (SELECT name FROM renamed)',
    `k IN (?1, ${LONG}.0) OR k < -3.3333333333333334e-8`,
  ])('selects the rows that it updates: %s', async (condition) => {
    for (const value of VALUES) {
      const updated = await execute(`UPDATE keys SET i = i WHERE ${condition} RETURNING id`, [real(value)])
      const read = await query(`SELECT id FROM keys WHERE ${condition}`, [real(value)])
      expect([value, read.rows.flat().sort()]).toEqual([value, updated.rows?.flat().sort()])
    }
  })

  test('keeps the names of the result and the other arguments', async () => {
    const statement = { sql: 'SELECT :a, k = :k, @b FROM keys WHERE k = :k', args: { a: 'a\0', k: real(LONG), b: 2 } }
    expect(await world.result({ op: 'query', database, statement })).toMatchObject({
      columns: [':a', 'k = :k', '@b'],
      rows: [['a\0', 1, 2]],
    })
  })
})

describe('an index finds a row whose key an older SQLite computes differently', () => {
  beforeAll(async () => {
    await execute("CREATE TABLE places (doc TEXT, s TEXT, r REAL, at TEXT, x AS (doc ->> 'x'), y REAL AS (x * 2))")
    // SQLite 3.45 takes the next REAL for this decimal, and the next day for this time.
    await execute('INSERT INTO places VALUES (?, ?, ?, ?)', [
      '{"x":15.927454}',
      '15.927454',
      15.927454,
      '2024-12-31 23:59:59.999999',
    ])
  })

  test.each<readonly [string, string, SqlValue]>([
    ['', "doc ->> 'x'", 15.927454],
    ['UNIQUE', "json_extract(doc, '$.x')", 15.927454],
    ['', 'CAST(s AS REAL)', 15.927454],
    ['', 's + 0', 15.927454],
    ['', 'round(r, 6)', 15.927454],
    ['', 'x', 15.927454],
    ['', 'y', 2 * 15.927454],
    ['', 'date(at)', '2024-12-31'],
  ])('%s %s', async (unique, key, value) => {
    await execute('DROP INDEX IF EXISTS by_key')
    await execute(`CREATE ${unique} INDEX by_key ON places (${key})`)
    expect((await query(`SELECT count(*) FROM places WHERE ${key} = ?`, [value])).rows).toEqual([[1]])
  })

  test('and stays unique, also for the upserts of statements and triggers', async () => {
    const upsert = `INSERT INTO places (doc) VALUES ('{"x":15.927454}') ON CONFLICT (doc ->> 'x') DO UPDATE SET s = s || '!'`
    await execute("CREATE UNIQUE INDEX one_place ON places (doc ->> 'x')")
    await execute(`CREATE TRIGGER again AFTER UPDATE OF r ON places BEGIN ${upsert}; END`)
    for (const sql of [upsert, 'UPDATE places SET r = 0']) await execute(sql)
    expect(await rows('SELECT s FROM places')).toEqual([['15.927454!!']])
    await execute('DROP TABLE places')
  })
})

test('REINDEX gives the indexes of an earlier release the form that reads can rely on', async () => {
  const definitions = [
    'CREATE TABLE old (r REAL, j TEXT)',
    "CREATE UNIQUE INDEX old_r ON old (r || '')",
    "CREATE INDEX old_j ON old (j ->> '2024')",
  ]
  const insert = `INSERT INTO old VALUES (0.1 + 0.2, '{"2024":5}') ON CONFLICT (r || '') DO NOTHING`
  await rqlited.replica.client.execute(definitions.map((sql) => ({ sql })))
  await execute(insert)
  await execute('REINDEX old_j')
  expect(await rows("SELECT count(*) FROM old WHERE j ->> '2024' = 5")).toEqual([[1]])
  await world.result({ op: 'transaction', database, statements: [{ sql: 'REINDEX' }, { sql: insert }] })
  expect(await rows("SELECT count(*) FROM old WHERE r || '' = (0.1 + 0.2) || ''")).toEqual([[1]])
  expect(await rows('PRAGMA integrity_check')).toEqual([['ok']])
  expect((await rows("SELECT sql FROM sqlite_schema WHERE tbl_name = 'old'")).flat().sort()).toEqual(definitions.sort())
})

test('an import lets rqlited compute its indexes on expressions again', async () => {
  // The successor must be another cluster than the replaced one, whose writes the import stops.
  const record = recordOf('app_users')
  world.records.set(record.name, { ...record, decree: { ...record.decree, clusterId: 'f'.repeat(32) } })
  const { transfer } = await world.result<TransferStatus>({ op: 'import', database, replace: true })
  // The double of the coordinator keeps the replica, which has the first index and lacks the second.
  const sql = "CREATE TABLE t (j); CREATE INDEX as_text ON t (j ->> 'a'); CREATE INDEX other ON t (j ->> 'b');"
  await world.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from(sql) })
  let status: TransferStatus
  do status = await world.result({ op: 'transfer', transfer })
  while (status.phase !== 'done')
  await world.result({ op: 'endTransfer', transfer })
  expect(status).toMatchObject({ notes: [expect.stringContaining('Could not rebuild the index "other"')] })
  expect(status).not.toHaveProperty('computedIndexes')
})
