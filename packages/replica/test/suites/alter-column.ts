import type { InteractResult, RowsResult } from '@dbcluster/protocol'
import type { World } from '@dbcluster/query/test-world'
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals'

const database = 'users'

type Answer = Omit<InteractResult, 'results'> & { readonly results: readonly { readonly error?: object }[] }

const alter = (column: string, definition: string, table = 't'): string =>
  `ALTER TABLE ${table} ALTER COLUMN ${column} TO ${column} ${definition}`

const SCHEMA = [
  `CREATE TABLE t(id INTEGER PRIMARY KEY AUTOINCREMENT, n TEXT NOT NULL /* old */, u TEXT UNIQUE ON CONFLICT REPLACE, z,
    twice AS (n || n) STORED, CONSTRAINT named CHECK ("t"."id" > 0))`,
  'CREATE TABLE kids(t REFERENCES t ON DELETE CASCADE, u REFERENCES t(u) ON UPDATE SET NULL)',
  'CREATE TABLE log(what, at)',
  'CREATE TABLE k(a TEXT PRIMARY KEY, b TEXT, e F32_BLOB(2)) WITHOUT ROWID',
  'CREATE TABLE s(a INT PRIMARY KEY, b ANY, UNIQUE (b), UNIQUE (b COLLATE NOCASE)) STRICT',
  "INSERT INTO t(n, u) VALUES ('10', '1'), ('9', '01'), ('a', 'x'), ('B', 'X')",
  "INSERT INTO kids VALUES (1, '1')",
  "INSERT INTO s VALUES (1, 'text')",
  'ALTER TABLE t ADD late DEFAULT 5',
  'CREATE INDEX by_n ON t(n, late)',
  'CREATE INDEX some ON t(twice) WHERE n > 9',
  'CREATE INDEX near ON k(libsql_vector_idx(e))',
  'CREATE VIEW v AS SELECT n FROM t',
  "CREATE TRIGGER one AFTER UPDATE ON t BEGIN INSERT INTO log(what) VALUES ('one'); END",
  "CREATE TRIGGER two AFTER UPDATE ON t BEGIN INSERT INTO log(what) VALUES ('two'); END",
]
const DEFINITIONS = 'SELECT sql FROM sqlite_schema ORDER BY name'

/** Tests libSQL's ALTER COLUMN on a real rqlited. @param setViews switches the private views of the world on and off */
export const testAlterColumn = (world: () => World, setViews: (hasViews: boolean) => void): void => {
  const send = (op: object, ...list: readonly string[]) =>
    world().result<Answer>({ ...op, database, statements: list.map((sql) => ({ sql, types: true })) } as never)
  const execute = (sql: string) => world().result({ op: 'execute', database, statement: { sql } })
  const rows = async (sql: string) =>
    (await world().result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
  const migrate = (...list: readonly string[]) => send({ op: 'transaction', foreignKeys: false }, ...list)
  const reset = async (): Promise<void> => {
    const tables = ['kids', 't', 'log', 'k', 's'].map((name) => `DROP TABLE IF EXISTS ${name}`)
    await migrate('DROP VIEW IF EXISTS v', ...tables, ...SCHEMA)
  }
  beforeAll(() => setViews(true))
  afterEach(() => setViews(true))

  const expectSound = async (): Promise<void> => {
    expect(await rows('PRAGMA integrity_check')).toEqual([['ok']])
    expect(await rows('SELECT * FROM kids')).toEqual([[1, '1']])
    expect(await rows('SELECT * FROM log')).toEqual([])
  }

  const open = async (list: readonly string[]): Promise<void> => {
    let { transaction } = await send({ op: 'interact' })
    for (const sql of list) {
      const answer = await send({ op: 'interact', transaction }, sql)
      expect(answer.failure).toBeUndefined()
      transaction = answer.transaction
    }
    await send({ op: 'interact', transaction, end: 'commit' })
  }

  const WAYS: Readonly<Record<string, (list: readonly string[]) => Promise<unknown>>> = {
    alone: async (list) => {
      for (const sql of list) await execute(sql)
    },
    batch: async (list) =>
      expect((await send({ op: 'batch' }, ...list)).results.filter((one) => one.error)).toEqual([]),
    transaction: (list) => send({ op: 'transaction' }, ...list),
    migration: (list) => migrate(...list),
    'open transaction': open,
    'open transaction without a view': (list) => {
      setViews(false)
      return open(list)
    },
  }

  test.each(Object.keys(WAYS))('columns change, and children, indexes and triggers stay: %s', async (way) => {
    await reset()
    await WAYS[way]?.([
      alter('n', 'INTEGER COLLATE NOCASE CHECK (t.n <> 0)'),
      'ALTER TABLE t RENAME z TO y',
      alter('late', 'DEFAULT (random())'),
      'ALTER TABLE log DROP at',
      'ALTER TABLE log ADD at',
      alter('at', 'NOT NULL DEFAULT CURRENT_TIMESTAMP', 'log'),
      alter('"y"', 'REFERENCES k(a)', '`T`'),
      'INSERT INTO t DEFAULT VALUES',
    ])
    await expectSound()
    expect(await rows('SELECT n, late = 5 FROM t ORDER BY n')).toEqual(
      [null, 9, 10, 'a', 'B'].map((n) => [n, n ? 1 : 0]),
    )
    expect((await rows("SELECT sql FROM sqlite_schema WHERE name = 't'"))[0]?.[0]).toMatch(
      /, n INTEGER COLLATE NOCASE CHECK \(t.n <> 0\), u .* "y" REFERENCES k\(a\),.*, late DEFAULT \(random\(\)\), CONSTRAINT/s,
    )
    await execute('UPDATE t SET n = 1 WHERE id = 2')
    expect(await rows("SELECT what FROM log WHERE at > '2020'")).toEqual([['two'], ['one']])
    await execute('DELETE FROM t WHERE id = 1')
    expect(await rows('SELECT * FROM kids')).toEqual([])
  })

  test.each(['batch', 'transaction', 'interact'])('later statements of a %s find the new type', async (op) => {
    await execute('DROP TABLE IF EXISTS made')
    const insert = "INSERT INTO made(a) VALUES ('7') RETURNING a"
    const list = ['create table if not exists made(a TEXT)', alter('a', 'INT', 'made'), insert, 'SELECT a FROM made']
    const { results } = await send({ op, ...(op === 'interact' && { end: 'commit' }) }, ...list)
    expect(results.slice(2)).toMatchObject([0, 1].map(() => ({ rows: [[7]], types: ['INT'] })))
  })

  test('an index on an expression gets the form for the new type', async () => {
    await reset()
    await execute("CREATE INDEX texts ON k(b || '')")
    await execute("INSERT INTO k(a, b) VALUES ('a', '0.30000000000000004')")
    await execute(alter('b', 'REAL', 'k'))
    await expectSound()
  })

  describe('a new type', () => {
    const convert = async (old: string, value: string, next: string): Promise<void> => {
      await migrate('DROP TABLE IF EXISTS made', `CREATE TABLE made(v ${old})`, `INSERT INTO made VALUES (${value})`)
      await execute(alter('v', next, 'made'))
    }

    test.each([
      ['REAL', '1735689600123456', 'TEXT', '1735689600123456'],
      ['REAL', '-85.4182525100126', 'TEXT', '-85.4182525100126'],
      ['', '1.5e-30', 'VARCHAR(9)', '1.5e-30'],
      ['', '1e300', 'TEXT', '1.0e+300'],
      ['', '0.0', 'TEXT', '0.0'],
      ['TEXT', "'9223372036854775807'", 'INTEGER', 9223372036854775807n],
      ['TEXT', "' -0012.50e1 '", 'INTEGER', -125],
      ['TEXT', "'89490200001234567891 x'", 'INTEGER', '89490200001234567891 x'],
      ['TEXT', "'0.30000000000000004'", 'REAL', 0.30000000000000004],
      ['TEXT', "'1e23'", 'REAL', 1e23],
      ['TEXT', "'0.000'", 'REAL', 0],
      ['INT', '1735689600123456', 'REAL', 1735689600123456],
    ])('keeps the %s %s as %s', async (old, value, next, expected) => {
      await convert(old, value, next)
      expect(await rows('SELECT v FROM made')).toEqual([[expected]])
    })

    test.each([
      ['REAL', '0.30000000000000004', 'TEXT'],
      ['REAL', '1735689600.123456', '"TEXT"(9)'],
      ['TEXT', "'89490200001234567891'", 'INTEGER'],
      ['TEXT', "'9007199254740993.0'", 'NUMERIC'],
      ['TEXT', "'99999999999999.99'", 'DECIMAL(16,2)'],
      ['TEXT', "'3.14159265358979323846'", 'REAL'],
      ['TEXT', "'9007199254740993'", 'REAL'],
      ['TEXT', "'1e999'", 'REAL'],
      ['TEXT', "'1e-999'", 'INT'],
      ['INT', '9007199254740993', 'DOUBLE'],
    ])('is refused if the %s %s would lose digits as %s', async (old, value, next) => {
      const message = expect.stringContaining(`made.v = ${value.slice(0, 16)}`)
      await expect(convert(old, value, next)).rejects.toMatchObject({ code: 'SQL_FORBIDDEN', message })
      expect(await rows(`SELECT v = ${value} FROM made`)).toEqual([[1]])
    })
  })

  test.each(Object.keys(WAYS))('rows that are older than a column get its default with NOT NULL: %s', async (way) => {
    await reset()
    await WAYS[way]?.([
      'ALTER TABLE t ADD role text',
      'CREATE INDEX by_role ON t(role)',
      alter('role', "text NOT NULL DEFAULT 'user'"),
      alter('role', "text DEFAULT 'guest'"),
    ])
    expect(await rows("SELECT count(*) FROM t WHERE role = 'user'")).toEqual([[4]])
    await expectSound()
  })

  describe('a refusal changes nothing', () => {
    beforeAll(reset)

    test.each([
      [alter('z', 'NOT NULL DEFAULT 1'), 'SQLITE_CONSTRAINT_NOTNULL', 'NOT NULL constraint failed: t.z'],
      [alter('z', "CHECK (n LIKE 'a%')"), 'SQLITE_CONSTRAINT_CHECK', "CHECK constraint failed: n LIKE 'a%'"],
      [alter('b', 'INT', 's'), 'SQLITE_CONSTRAINT_DATATYPE', 'cannot store TEXT value in INT column s.b'],
      [alter('u', 'TEXT UNIQUE COLLATE NOCASE'), 'SQLITE_CONSTRAINT_UNIQUE', 't.u'],
      [alter('u', 'INT UNIQUE'), 'SQL_FORBIDDEN', 'ON UPDATE actions'],
      [alter('u', 'TEXT'), 'SQL_ERROR', 'UNIQUE constraint cannot be altered'],
      [alter('z', 'UNIQUE'), 'SQL_ERROR', 'UNIQUE constraint cannot be altered'],
      [alter('id', 'INTEGER PRIMARY KEY'), 'SQL_ERROR', 'PRIMARY KEY constraint cannot be altered'],
      [alter('a', 'INTEGER PRIMARY KEY', 's'), 'SQL_FORBIDDEN', 'how the key a is stored'],
      [alter('a', 'INT PRIMARY KEY', 'k'), 'SQL_FORBIDDEN', 'how the key a is stored'],
      [alter('b', 'ANY COLLATE NOCASE', 's'), 'SQL_FORBIDDEN', 'how the key b is stored'],
      [alter('e', 'F32_BLOB(3)', 'k'), 'SQL_FORBIDDEN', 'vector index near'],
      [alter('twice', 'TEXT'), 'SQL_FORBIDDEN', 'generated column twice'],
      [alter('z', 'AS (1)'), 'SQL_FORBIDDEN', 'generated column z'],
      [alter('z', 'COLLATE nope'), 'SQL_ERROR', 'no such collation sequence: nope'],
      [alter('z', 'CHECK (nope(z))'), 'SQL_ERROR', 'no such function: nope'],
      [alter('z', 'CHECK (nope)'), 'SQL_ERROR', 'no such column: nope'],
      [alter('z', 'CHECK (c.z)'), 'SQL_ERROR', 'no such column: c.z'],
      [alter('z', 'DEFAULT (n)'), 'SQL_ERROR', 'is not constant'],
      [alter('b', 'VARCHAR', 's'), 'SQL_ERROR', 'unknown datatype'],
      [alter('what', 'TEXT', 'nope'), 'SQL_ERROR', 'no such table: nope'],
      [alter('nope', 'TEXT'), 'SQL_ERROR', 'no such column: "nope"'],
      [alter('n', 'TEXT', 'v'), 'SQL_ERROR', 'columns of view "v"'],
      [alter('seq', 'TEXT', 'sqlite_sequence'), 'SQL_FORBIDDEN', 'reserved name'],
      [alter('at', 'DEFAULT (randomblob(2000))', 'log'), 'NONDETERMINISTIC_SQL', 'too large'],
      ['ALTER TABLE t ALTER COLUMN z TO y', 'SQL_ERROR', 'cannot also rename "z" to "y"'],
    ])('%s', async (sql, code, words) => {
      const before = await rows(DEFINITIONS)
      await expect(execute(sql)).rejects.toMatchObject({ code, message: expect.stringContaining(words) })
      expect(await rows(DEFINITIONS)).toEqual(before)
      await expectSound()
    })

    test.each([true, false])('also behind the edit, in a transaction that goes on. With views: %s', async (views) => {
      setViews(views)
      const { transaction } = await send({ op: 'interact' })
      const failed = await send({ op: 'interact', transaction }, alter('z', 'DEFAULT 1 CHECK (id = 1)'))
      expect(JSON.stringify(failed.failure)).toContain('CHECK constraint failed: id = 1')
      await send({ op: 'interact', transaction: failed.transaction, end: 'commit' }, "INSERT INTO t(n) VALUES ('new')")
      expect(await rows("SELECT z FROM t WHERE n = 'new'")).toEqual([[null]])
      await execute("DELETE FROM t WHERE n = 'new'")
    })

    test('a conversion never replaces a row', async () => {
      const merging = migrate(alter('u', 'INT UNIQUE ON CONFLICT REPLACE'))
      await expect(merging).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_UNIQUE' })
      await execute('DELETE FROM t WHERE id = 2')
      await migrate(alter('u', 'INT UNIQUE'))
      await expectSound()
    })
  })

  test('a request cannot repeat a long definition without end', async () => {
    const create = `CREATE TABLE long(a, b DEFAULT '${'x'.repeat(500_000)}')`
    const many = migrate(create, ...Array.from({ length: 10 }, () => alter('a', 'NULL', 'long')))
    await expect(many).rejects.toMatchObject({ code: 'SQL_TOO_LARGE' })
  })
}
