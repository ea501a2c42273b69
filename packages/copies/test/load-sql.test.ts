import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Bench } from './support/in-process.js'

const fixture = (name: string): string =>
  readFileSync(fileURLToPath(new URL(`fixtures/${name}.sql`, import.meta.url)), 'utf8')

let bench: Bench

beforeAll(() => {
  bench = new Bench()
})
afterAll(() => bench.remove())

const load = (sql: string | Uint8Array): ReturnType<Bench['load']> => bench.load(bench.file(sql))

/** What loading a text fails with. */
const failure = (sql: string | Uint8Array): unknown => {
  try {
    load(sql)
  } catch (error) {
    return error
  }
  throw new Error('it was loaded')
}

test.each(['PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCOMMIT;\n', '-- nothing'])(
  'a text without tables makes a database without tables, in a file that rqlited opens',
  (sql) => {
    const { path, found } = load(sql)
    expect(found).toEqual({ tables: 0, rows: 0 })
    expect(readFileSync(path).subarray(0, 15).toString()).toBe('SQLite format 3')
  },
)

test.each<[string, string | Uint8Array, string]>([
  ['nothing', '', 'is empty'],
  ['an empty line', '\n', 'is empty'],
  ['gzip', Buffer.from('1f8b08000000', 'hex'), 'compressed with gzip'],
  ['a ZIP archive', 'PK\u0003\u0004...', 'ZIP'],
  ['JSON', '[{"id": 1}]', 'JSON'],
  ['a dump of PostgreSQL', '--\n-- PostgreSQL database dump\n--\nSET x = 0;', 'PostgreSQL'],
  ['a dump of MySQL', '-- MySQL dump 10.13\nCREATE TABLE t (id int AUTO_INCREMENT);', 'MySQL'],
  ['something encrypted', Buffer.from('9a0002f31c00ff', 'hex'), 'neither a SQLite file nor a text'],
])('%s is refused as what it is', (_, content, message) => {
  expect(failure(content)).toMatchObject({ code: 'FILE_INVALID', message: expect.stringContaining(message) })
})

describe('dumps of the same shop', () => {
  test.each([
    ['sqlite3', 'sqlite3 3.40'],
    ['sqlite3-new', 'sqlite3 3.51'],
    ['rqlite', 'the backup of an rqlited of ours'],
    ['python', 'Python'],
    ['turso', 'Turso and libSQL'],
    ['d1', 'Cloudflare D1'],
  ])('%s.sql, as by %s', (name) => {
    const { path, found } = load(fixture(name))
    const rows = (sql: string): unknown => bench.rows(path, sql)
    expect(found).toMatchObject({ rows: name === 'd1' ? 9 : expect.any(Number) })
    expect(rows('SELECT * FROM orders')).toEqual([
      [1n, 'ada', 12.5, '2026-01-01'],
      [7n, 'bob', 0.1, '2026-01-02'],
      [9n, 'ada', 1e20, null],
    ])
    expect(rows('SELECT id, name, hex(photo) FROM customers')).toEqual([
      ['ada', 'Ada Lovelace', '00FF10'],
      ['bob', 'Bob\'s "shop"', ''],
    ])
    expect(rows('SELECT text, length FROM notes')).toEqual([
      ['large; order 9', 14n],
      ['two\nlines', 9n],
      ['Ünïcödé; 9007199254740993', 25n],
      [9007199254740993n, 16n],
    ])
    expect(rows('SELECT * FROM spent')).toEqual([
      ['ada', 1e20],
      ['bob', 0.1],
    ])
    expect(rows('SELECT * FROM sqlite_sequence')).toEqual([['orders', 9n]])
    const objects = rows(`SELECT name FROM sqlite_schema WHERE type IN ('trigger', 'view', 'index') AND sql NOT NULL`)
    expect(String(objects).split(',').sort()).toEqual(['order_placed', 'orders_by_customer', 'spend', 'spent'])
    if (name === 'd1') return
    expect(rows(`SELECT text FROM search WHERE search MATCH 'fox'`)).toEqual([['the quick brown fox']])
  })
})

describe('texts that sqlite3 loads, too', () => {
  const UTF16 = Buffer.from("\ufeffCREATE TABLE t (a);\r\nINSERT INTO t VALUES ('é', 1);".replace(', 1', ''), 'utf16le')
  test.each<[string, string | Uint8Array, unknown]>([
    ['only comments', '-- nothing\n/* here; */;', undefined],
    ['no semicolon at the end', 'CREATE TABLE t (a); INSERT INTO t VALUES (1)', [[1n]]],
    [
      'lines that end as on Windows',
      'BEGIN;\r\nCREATE TABLE t (a);\r\nINSERT INTO t VALUES (1);\r\nCOMMIT;\r\n',
      [[1n]],
    ],
    ['a byte order mark', '\ufeffCREATE TABLE t (a); INSERT INTO t VALUES (1);', [[1n]]],
    ['UTF-16, as PowerShell writes it', UTF16, [['é']]],
    ['UTF-16 the other way round', Buffer.from(UTF16).swap16(), [['é']]],
    [
      'bytes that are no UTF-8',
      Buffer.from("CREATE TABLE t (a); INSERT INTO t VALUES (hex('\xe9''')), ('\xc3\xa9');", 'latin1'),
      [['E927'], ['é']],
    ],
    [
      'rows before the rows that they refer to',
      'PRAGMA foreign_keys=ON; CREATE TABLE t (a REFERENCES p (b)); INSERT INTO t VALUES (1); CREATE TABLE p (b PRIMARY KEY); INSERT INTO p VALUES (1);',
      [[1n]],
    ],
    [
      'values that are computed',
      "CREATE TABLE t (a); INSERT INTO t VALUES (upper('a') || 1); UPDATE t SET a = a || 2;",
      [['A12']],
    ],
    [
      'defaults',
      'CREATE TABLE t (a DEFAULT (1 + 1), b); INSERT INTO t (b) VALUES (1); INSERT INTO t DEFAULT VALUES;',
      undefined,
    ],
    [
      'comments among values',
      'CREATE TABLE t (a); INSERT INTO t VALUES (1)--;\n,(2); INSERT INTO t VALUES (3)/*;*/;',
      [[1n], [2n], [3n]],
    ],
    [
      'names of every kind',
      'CREATE TABLE "t" ("sé;l", [b c]); INSERT INTO `t` ("sé;l", [b c]) VALUES (1, 2); INSERT INTO \'t\' VALUES (3, 4);',
      [
        [1n, 2n],
        [3n, 4n],
      ],
    ],
    ['queries', 'SELECT 1; CREATE TABLE t (a); PRAGMA table_info(t); VALUES (1); INSERT INTO t VALUES (1);', [[1n]]],
    [
      'counters of a table that is gone',
      'CREATE TABLE t (a); DELETE FROM sqlite_sequence; INSERT INTO t VALUES (1);',
      [[1n]],
    ],
    [
      'tables of the system that it came from',
      'CREATE TABLE _dbcluster_x (a); INSERT INTO _dbcluster_x VALUES (1); CREATE TABLE _cf_KV (a); CREATE TABLE t (a); INSERT INTO t VALUES (1);',
      [[1n]],
    ],
    [
      'comments before the names of system tables',
      'CREATE TABLE /**/ _dbcluster_x (a); INSERT -- own\nINTO _dbcluster_x VALUES (1); DELETE /* (all) */ FROM sqlite_sequence; CREATE TABLE t (a);',
      [],
    ],
    [
      'what .recover writes first',
      ".dbconfig defensive off\nBEGIN;\nPRAGMA writable_schema = on;\nPRAGMA encoding = 'UTF-8';\nCREATE TABLE t (a);\nINSERT OR IGNORE INTO 't'(_rowid_, \"a\") VALUES (1, 1);\nCOMMIT;",
      [[1n]],
    ],
  ])('%s', (_, sql, rows) => {
    const { path } = load(sql)
    if (rows !== undefined) expect(bench.rows(path, 'SELECT * FROM t')).toEqual(rows)
    expect(bench.rows(path, `SELECT name FROM sqlite_schema WHERE name LIKE '~_%' ESCAPE '~'`)).toEqual([])
  })

  test('numbers that the application keeps', () => {
    const { path } = load("PRAGMA user_version=7; PRAGMA application_id('-3'); PRAGMA main.foreign_keys=OFF;")
    expect(bench.rows(bench.write(path, 'sqlite'), 'SELECT * FROM pragma_user_version, pragma_application_id')).toEqual(
      [[7n, -3n]],
    )
  })
})

describe('a text is refused', () => {
  const before = 'BEGIN;\nCREATE TABLE t (a PRIMARY KEY);\nINSERT INTO t VALUES (1);\n'
  test.each([
    [`ATTACH '/etc/passwd' AS x`, 'SQL_FORBIDDEN', 'line 4: ATTACH is not allowed'],
    [`VACUUM INTO '/tmp/x'`, 'SQL_FORBIDDEN', 'line 4: VACUUM INTO is not allowed'],
    [`SELECT load_extension('x')`, 'SQL_FORBIDDEN', 'line 4: the function load_extension() is not allowed'],
    [
      `INSERT INTO t VALUES (readfile('/etc/passwd'))`,
      'SQL_FORBIDDEN',
      'line 4: the function readfile() is not allowed',
    ],
    [`INSERT INTO t SELECT data FROM sqlite_dbpage`, 'SQL_FORBIDDEN', 'line 4: the table sqlite_dbpage is not allowed'],
    ['PRAGMA temp_store_directory = "/"', 'SQL_FORBIDDEN', 'line 4: PRAGMA temp_store_directory is not allowed'],
    ['CREATE TEMP TABLE x (a)', 'SQL_FORBIDDEN', 'line 4: temporary objects are not allowed'],
    [
      'CREATE VIRTUAL TABLE x USING csv(filename="/etc/passwd")',
      'SQL_FORBIDDEN',
      'line 4: virtual tables of the module csv',
    ],
    [
      `INSERT INTO sqlite_schema VALUES ('table', 'x', 'x', 0, 'CREATE VIRTUAL TABLE x USING csv(filename="/etc/passwd")')`,
      'SQL_FORBIDDEN',
      'line 4: virtual tables of the module csv',
    ],
    [
      `INSERT INTO sqlite_schema VALUES ('view', 'x', 'x', 0, 'CREATE VIEW x AS SELECT 1')`,
      'SQL_FORBIDDEN',
      'line 4: only a virtual table can be written into sqlite_schema',
    ],
    [`UPDATE sqlite_schema SET sql = ''`, 'SQL_FORBIDDEN', 'line 4: sqlite_schema is a reserved name'],
    ['SELEC 1', 'SQL_ERROR', 'line 4: near "SELEC": syntax error'],
    ['INSERT INTO t VALUES (1)', 'SQL_ERROR', 'line 4: UNIQUE constraint failed: t.a'],
    ['INSERT INTO t VALUES (?)', 'SQL_ERROR', 'line 4: the statement has parameters'],
    ['ROLLBACK; -- due to errors', 'FILE_INVALID', 'line 4: the SQL is incomplete: it ends with ROLLBACK'],
    ['', 'FILE_INVALID', 'the SQL is incomplete: its transaction has no COMMIT'],
  ])('%s', (statement, code, message) => {
    expect(failure(`${before}${statement};\nINSERT INTO t VALUES (2);`)).toMatchObject({
      code,
      message: expect.stringContaining(message),
    })
  })

  test('that was cut off in the middle of a statement', () => {
    expect(failure(`${before}INSERT INTO t VALUES ('a`)).toMatchObject({
      code: 'FILE_INVALID',
      message: 'line 4: the SQL is incomplete: it ends in the middle of a statement',
    })
  })

  test('with the line of the one row that does not fit', () => {
    const rows = Array.from({ length: 1_000 }, (_, at) => `INSERT INTO t VALUES (${at === 777 ? 5 : at + 2});\n`)
    const hint = expect.stringContaining('nothing was imported: correct or delete this statement')
    expect(failure(before + rows.join(''))).toMatchObject({ hint, details: { line: 4 + 777 } })
  })
})

test('reports the internal tables that it left out', () => {
  const { found } = load(`CREATE TABLE t (a); CREATE TABLE _cf_KV (a); CREATE TABLE "_rqlite-x" (a);
    CREATE TABLE _dbcluster_x (a); INSERT INTO _dbcluster_x VALUES (1); ANALYZE;`)
  expect(found).toEqual({ tables: 1, rows: 0, left_out: ['_cf_KV', '_dbcluster_x', '_rqlite-x'] })
  expect(load('CREATE TABLE t (a);').found).toStrictEqual({ tables: 1, rows: 0 })
})
