import { describe, expect, test } from '@jest/globals'
import {
  announceBuild,
  commonEngine,
  type KnownSchema,
  knownSchemaOf,
  OLDEST_ENGINE,
  planStatement,
  READER_ENGINE,
  readBuild,
} from '../../src/index.js'
import { withoutRewrites } from '../../src/syntax/stored-form.js'
import { withCode } from '../support/with-code.js'
import { dialectOf, openReader } from './reader.js'

const oldest = dialectOf()
const recommended = dialectOf({ version: '3.50.4', options: [] })

const TABLE = 'CREATE TABLE t (n INTEGER, price REAL, name TEXT, at DATETIME, j, "like" TEXT)'
const schemaOf = (...definitions: readonly string[]): KnownSchema =>
  knownSchemaOf(
    definitions.map((sql) => {
      const { verb, target = '' } = planStatement(sql)
      return { type: verb.slice('CREATE '.length).toLowerCase(), name: target, table: target, sql }
    }),
  )
const rewrite = (sql: string, dialect = oldest, schema = schemaOf(TABLE)): string =>
  dialect.rewrite({ plan: planStatement(sql) }, schema).plan.sql

describe('a statement that all versions run alike', () => {
  test.each([
    "INSERT INTO log(n, floor) VALUES (1.25, 'sqrt(2) like')",
    'INSERT INTO main.log AS mod(n) VALUES (1)',
    "WITH glob(n) AS (SELECT 1), log(n) AS (SELECT 2) DELETE FROM t WHERE n IN (SELECT rowid FROM log('word'), ln('x'))",
    "UPDATE t SET n = j ->> 'a', name = j -> '$.b' ->> 0, at = datetime('now', n || ' days') WHERE lower(name) LIKE 'a%'",
    'CREATE TABLE log (exp DECIMAL(10, 2) REFERENCES log(exp), glob TEXT DEFAULT 85.4182525100126)',
    'ALTER TABLE t ADD COLUMN glob TEXT',
    'CREATE VIEW log(n) AS SELECT sqrt(price) FROM t',
    "CREATE INDEX i ON t (substr(at, 1, 7), lower(j ->> 'a'), name || ':' || n, CAST(j ->> 'a' AS INTEGER), price * n)",
    "CREATE UNIQUE INDEX i ON t (name || n) WHERE lower(name) LIKE 'a%'",
    'ALTER TABLE t ADD COLUMN x TEXT DEFAULT 1e2',
    'ALTER TABLE t ADD COLUMN x DEFAULT 1.5',
    "INSERT INTO t(n) VALUES (1) ON CONFLICT (date(at)) WHERE name LIKE 'a%' DO NOTHING",
    "CREATE TRIGGER r AFTER INSERT ON t BEGIN SELECT RAISE(ABORT, 'no'); INSERT INTO log(n) VALUES (1); END",
  ])('stays as it is: %s', (sql) => expect(rewrite(sql)).toBe(sql))
})

describe('what has no exact form', () => {
  const REFUSED: readonly (readonly [sql: string, what: string])[] = [
    ['UPDATE t SET price = sqrt(price)', 'sqrt()'],
    ['DELETE FROM t WHERE n > (SELECT median(n) FROM t)', 'median()'],
    ['INSERT INTO t(j) SELECT value FROM t, jsonb_each(j)', 'jsonb_each()'],
    ['CREATE TABLE u (a CHECK (ln(a) > 0))', 'ln()'],
    ['ALTER TABLE t ADD b AS (json_pretty(j))', 'json_pretty()'],
    ['CREATE INDEX i ON t (soundex(name))', 'soundex()'],
    ['CREATE TRIGGER r AFTER INSERT ON t WHEN pow(NEW.n, 2) > 4 BEGIN SELECT 1; END', 'pow()'],
    ["CREATE TRIGGER r AFTER INSERT ON t BEGIN SELECT RAISE(ABORT, 'bad ' || NEW.n); END", 'RAISE()'],
    ['ALTER TABLE t ADD CONSTRAINT c CHECK (n > 0)', 'constraint'],
    ['ALTER TABLE main.t DROP CONSTRAINT c', 'constraint'],
    ['CREATE VIRTUAL TABLE f USING fts5(a, locale = 1)', 'locale'],
    [`UPDATE t SET j = json_array(${Array(128).fill('n')})`, '127 arguments'],
    [String.raw`UPDATE t SET j = json_set(j, '$."a\"b"', 1)`, 'JSON path'],
    ["UPDATE t SET name = printf('%#q', name)", '%#q'],
    ["UPDATE t SET at = date(at, '+1 month', 'localtime', 'floor')", 'floor'],
    ['CREATE TABLE u (a DEFAULT (floor(random() / 2.0)))', 'floor of a random value'],
  ]

  test.each(REFUSED)('is refused with the reason: %s', (sql, what) => {
    expect(() => rewrite(sql)).toThrow(withCode('SQL_FORBIDDEN'))
    expect(() => rewrite(sql)).toThrow(what)
  })

  test.each(REFUSED.map(([sql]) => sql))('passes when all rqliteds have it: %s', (sql) =>
    expect(rewrite(sql, dialectOf(READER_ENGINE))).toBe(sql),
  )

  test('is refused if only a newer SQLite than that of reads has it', () => {
    expect(() => rewrite("UPDATE t SET at = date(at, 'end of month')", dialectOf(READER_ENGINE))).toThrow('end of')
  })

  test('is refused when a write or a trigger uses it through views', () => {
    const schema = schemaOf(
      TABLE,
      'CREATE VIEW v AS SELECT sqrt(price) AS r FROM t',
      'CREATE VIEW w AS SELECT r FROM v',
    )
    const write = 'INSERT INTO t(n) SELECT r FROM w'
    expect(() => rewrite(write, oldest, schema)).toThrow('sqrt(), which the view w calls')
    expect(() => rewrite(`CREATE TRIGGER r AFTER DELETE ON t BEGIN ${write}; END`, oldest, schema)).toThrow('view w')
    expect(rewrite(write, dialectOf(READER_ENGINE), schema)).toBe(write)
  })
})

describe('a definition', () => {
  const DEFINITIONS = [
    `CREATE TABLE u (price REAL CHECK (price NOT LIKE '*/%' /* why */), m DEFAULT 1_000, r DEFAULT (sqrt( 2 )),
      g AS (FLOOR( price )-mod(price,0.5)), label TEXT AS (price * 2), CHECK (if(price, 1, m)))`,
    'CREATE TABLE typed (j TEXT, n INTEGER AS (floor(j)), "it\'s" TEXT AS (j) STORED NOT NULL, a ANY AS (j)) STRICT',
    "CREATE INDEX i ON t (floor(price), price || '', j ->> -1, (j ->> 'a') COLLATE NOCASE DESC) WHERE name LIKE 'a%'",
    "CREATE VIEW v AS SELECT ceil(price), strftime('%G\\%V', at) w, (SELECT concat_ws('/', price, n)) FROM t",
    `CREATE TRIGGER r AFTER UPDATE ON t WHEN NEW.name GLOB OLD.name BEGIN
      UPDATE t SET at = date(at, '+1 month', 'floor'), j = (SELECT json_group_object(name, trunc(price)) FROM t); END`,
  ]
  const storedAfter = (form: (sql: string) => string): readonly string[] => {
    const rows = openReader()
    for (const sql of [TABLE, ...DEFINITIONS]) rows(form(sql))
    for (const change of [
      't RENAME price TO "the cost"',
      'u RENAME price TO p',
      'typed RENAME n TO m',
      't RENAME at TO since',
      't RENAME TO s',
    ])
      rows(`ALTER TABLE ${change}`)
    return rows('SELECT sql FROM sqlite_schema').flat().map(String)
  }

  test.each(DEFINITIONS)('can be restored, and is not rewritten twice: %s', (sql) => {
    const stored = rewrite(sql)
    expect(stored).not.toBe(sql)
    expect(withoutRewrites(stored)).toBe(sql)
    expect(rewrite(stored)).toBe(stored)
  })

  test('shows the new names of its tables and columns', () => {
    expect(storedAfter((sql) => rewrite(sql)).map(withoutRewrites)).toEqual(storedAfter((sql) => sql))
  })

  test.each([
    ['(datetime("now"))', 'default value of column [b] is not constant'],
    ['(CASE WHEN n THEN random() END)', 'is not constant'],
    ['((SELECT unixepoch()))', 'is not constant'],
  ])('is refused with a default that SQLite would not take: %s', (value, message) => {
    expect(() => rewrite(`CREATE TABLE u (n, b DEFAULT ${value})`)).toThrow(message)
    expect(() => rewrite(`ALTER TABLE t ADD b DEFAULT ${value}`)).toThrow(message)
    expect(() => rewrite(`CREATE TABLE IF NOT EXISTS t (b DEFAULT ${value})`)).not.toThrow()
  })

  test('makes a text of 15 digits from a REAL', () => {
    const rows = openReader()
    rows(
      rewrite(
        "CREATE TABLE u (x REAL, y, a AS (x || y), b TEXT AS (x * 1), c AS (json_array(x)), d AS (printf('%s', x)))",
      ),
    )
    rows('INSERT INTO u VALUES (0.1 + 0.2, 1.0 / 3)')
    expect(rows('SELECT a, b, c, d FROM u')).toEqual([['0.30.333333333333333', '0.3', '[0.3]', '0.3']])
  })

  test.each([
    "first || ' ' || last",
    "lower(last || ', ' || first)",
    "email || ':' || kind",
    'lower(email)',
    'upper(kind)',
    "j ->> 'a'",
    "json_extract(j, '$.a')",
    'date(at)',
    "strftime('%Y', at)",
    'substr(first, 1, 2)',
  ])('of an index on %s still serves the query', (expression) => {
    const table = 'CREATE TABLE p (first TEXT, last TEXT, email VARCHAR(80), kind ENUM, j, at DATETIME)'
    const rows = openReader()
    for (const sql of [table, `CREATE INDEX i ON p (${expression})`]) rows(rewrite(sql, recommended, schemaOf(table)))
    expect(String(rows(`EXPLAIN QUERY PLAN SELECT * FROM p WHERE ${expression} = 'a'`))).toContain(
      'SEARCH p USING INDEX i',
    )
  })

  test.each([
    ["j ->> 'a'", false],
    ['date(at)', false],
    ['name * 2', false],
    ['parsed', false],
    ['kept', true],
    ['label', true],
    ["lower(j ->> 'a')", true],
    ["CAST(j ->> 'a' AS INTEGER)", true],
  ])('of an index on %s serves queries only if the oldest SQLite computes its keys alike', (key, isUsed) => {
    const table = `CREATE TABLE p (name TEXT, j, at, parsed AS (j ->> 'a'), kept AS (j ->> 'a') STORED, label TEXT AS (j ->> 'b'))`
    const rows = openReader()
    for (const sql of [table, `CREATE INDEX i ON p (${key})`]) rows(rewrite(sql, oldest, schemaOf(table)))
    expect(String(rows(`EXPLAIN QUERY PLAN SELECT * FROM p WHERE ${key} = 1`)).includes('SEARCH')).toBe(isUsed)
  })

  test('of a partial index with LIKE still serves the query', () => {
    const rows = openReader()
    for (const sql of [TABLE, "CREATE INDEX i ON t (n) WHERE name LIKE 'a%'"]) rows(rewrite(sql))
    rows("INSERT INTO t(n, name) VALUES (1, 'a'), (2, x'61')")
    expect(rows("SELECT n FROM t INDEXED BY i WHERE name LIKE 'a%'")).toEqual([[1]])
  })
})

describe('a rewritten statement', () => {
  test('keeps the names of result columns, also of those in subqueries', () => {
    const rows = openReader()
    const sql = 'SELECT *, ceil(1.5) + 1, floor(2.5) x, 1_0 FROM (SELECT floor( 0.5 ), 2)'
    rows(`CREATE TABLE names AS ${rewrite(sql)}`)
    expect(rows("SELECT name FROM pragma_table_info('names')").flat()).toEqual([
      'floor( 0.5 )',
      '2',
      'ceil(1.5) + 1',
      'x',
      '1_0',
    ])
  })

  test('takes its arguments by position, without those that it no longer needs', () => {
    const plan = planStatement('UPDATE t SET n = floor(:a) + :b, price = sqrt(:c)')
    const { args, plan: made } = oldest.rewrite({ plan, args: { c: 16, b: 2, a: 1.5 } as const })
    expect([args, made.parameters.count]).toEqual([[1.5, 2], 2])
  })

  test('is made once for ordinary arguments, and again when the engine changes', () => {
    let engine = OLDEST_ENGINE
    const dialect = dialectOf(() => engine)
    const plan = planStatement('UPDATE t SET n = floor(j ->> ?)')
    const planFor = (key: string) => dialect.rewrite({ plan, args: [key] }).plan
    expect(planFor('a')).toBe(planFor('b'))
    expect(planFor('2024').sql).toContain("'$.2024'")
    engine = READER_ENGINE
    expect(planFor('2024')).toBe(plan)
  })

  test.each([
    ['nested rewrites', `UPDATE t SET n = ${'floor('.repeat(12)}n${')'.repeat(12)}`],
    ['nested parentheses', `UPDATE t SET n = floor(${'('.repeat(100_000)}n${')'.repeat(100_000)})`],
    ['constants that grow', `UPDATE t SET n = sqrt(${"json_array(''||".repeat(40)}'"'${')'.repeat(40)})`],
  ])('has a limit for %s', (_, sql) => expect(() => rewrite(sql)).toThrow(withCode('SQL_TOO_LARGE')))

  test("fails with SQLite's message for a constant that is wrong", () => {
    expect(() => rewrite('UPDATE t SET n = sqrt(1, 2)')).toThrow('wrong number of arguments to function sqrt()')
  })
})

test('a network can do what each of its builds can', () => {
  const engines = [announceBuild('8.43.4', ['geopoly', 'math']), announceBuild('9.0.0', ['math'])].map(
    (announced, at) => ({
      version: ['3.50.4', '3.9.10'][at],
      options: readBuild(announced).options,
    }),
  )
  expect(commonEngine(engines)).toEqual({ version: '3.9.10', options: ['math'] })
  expect(readBuild(announceBuild('8', []))).toEqual({ version: '8', options: [] })
})

test('REINDEX gives a vector index of release 0.4.0 the present form', () => {
  const found = (column: string) =>
    `CASE typeof((${column})) WHEN 'blob' THEN CASE length((e))%4 WHEN 0 THEN length((e))/4 ELSE 'blob' END WHEN 'text' THEN CASE WHEN json_valid((e)) AND (e) GLOB '[[]*' AND (e) NOT GLOB '?*[^-+.0-9eE, ]*?' THEN json_array_length((e)) ELSE 'text' END ELSE typeof((e)) END`
  const old = `CREATE INDEX i ON d (/*dbcluster 6 libsql_vector_idx(*/CASE WHEN ${found('e/*dbcluster 163 )*/')} NOT IN (2,'null') THEN json_extract('{}','dbcluster vector: '||${found('e')}||' != 2') END)`
  const table = 'CREATE TABLE d (e F32_BLOB(2))'
  const renewed = oldest.afterReindex(planStatement('REINDEX'), schemaOf(table, old)).at(-1)?.sql
  expect(renewed).toBe(rewrite('CREATE INDEX i ON d (libsql_vector_idx(e))', oldest, schemaOf(table)))
  expect(renewed).not.toBe(old)
})
