import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { failureOf } from '../src/failure-of.js'
import { openDatabase } from '../src/open-database.js'
import { contentOf } from './support/content-of.js'
import { Bench } from './support/in-process.js'

let bench: Bench

beforeAll(() => {
  bench = new Bench()
})
afterAll(() => bench.remove())

const failure = (path: string): unknown => {
  try {
    bench.load(path)
  } catch (error) {
    return failureOf(error)
  }
  throw new Error('it was loaded')
}

/** A file whose schema was written by hand, as no statement could have made it. */
const forged = (sql: string, forge: string): string => {
  const path = bench.database(sql)
  const database = openDatabase(path, { defensive: false })
  database.exec(`PRAGMA writable_schema = ON; ${forge}`)
  database.close()
  return path
}

describe('a SQLite file is loaded', () => {
  test.each([
    ['with a write-ahead log', 'PRAGMA journal_mode = wal;'],
    ['with large pages', 'PRAGMA page_size = 65536;'],
    ['that gives free pages back', 'PRAGMA auto_vacuum = FULL;'],
  ])('%s', (_, pragma) => {
    const from = bench.database(
      `${pragma} CREATE TABLE t (a DEFAULT 'é'); INSERT INTO t VALUES ('ünï'), (1.5), (X'00')`,
    )
    const { path } = bench.load(from)
    expect(bench.rows(path, 'SELECT * FROM t')).toEqual([['ünï'], [1.5], [new Uint8Array(1)]])
    expect(bench.rows(path, 'SELECT * FROM pragma_journal_mode, pragma_encoding')).toEqual([['delete', 'UTF-8']])
  })
})

describe('a SQLite file is refused', () => {
  test('that was cut off', () => {
    const path =
      bench.database(`CREATE TABLE t (a); WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9999)
      INSERT INTO t SELECT i || ' and more text' FROM n`)
    truncateSync(path, 40_960)
    expect(failure(path)).toMatchObject({ code: 'FILE_INVALID' })
  })

  test('whose last page lacks a few bytes, which SQLite would read as zeros', () => {
    const path = bench.database("CREATE TABLE t (name, balance); INSERT INTO t VALUES ('Alice', 123456)")
    truncateSync(path, 8_190)
    expect(failure(path)).toMatchObject({ code: 'FILE_INVALID', message: expect.stringContaining('8190 of 8192') })
  })

  test('with bytes that are none of SQLite', () => {
    const path = bench.database('CREATE TABLE t (a); INSERT INTO t VALUES (1)')
    const bytes = readFileSync(path)
    writeFileSync(path, Buffer.concat([bytes.subarray(0, 100), Buffer.alloc(bytes.length - 100, 0xa5)]))
    expect(failure(path)).toMatchObject({ code: 'FILE_INVALID' })
  })

  test('in UTF-16, with a way out', () => {
    const path = bench.database("PRAGMA encoding = 'UTF-16le'; CREATE TABLE t (a)")
    expect(failure(path)).toMatchObject({ code: 'FILE_INVALID', hint: 'import what `sqlite3 FILE .dump` writes' })
  })

  test('whose index contradicts its table', () => {
    const path = forged(
      'CREATE TABLE t (a, b); CREATE INDEX i ON t (a); INSERT INTO t VALUES (1, 2)',
      `UPDATE sqlite_schema SET sql = 'CREATE INDEX i ON t (b)' WHERE name = 'i'`,
    )
    expect(failure(path)).toMatchObject({ code: 'FILE_INVALID' })
  })

  test.each([
    [
      'a trigger that reads files',
      `CREATE TRIGGER x AFTER INSERT ON t BEGIN SELECT readfile('/etc/passwd'); END`,
      'readfile',
    ],
    ['a view that loads code', `CREATE VIEW x AS SELECT load_extension('x')`, 'load_extension'],
    ['a view of raw pages', 'CREATE VIEW x AS SELECT * FROM sqlite_dbpage', 'sqlite_dbpage'],
  ])('with %s', (_, sql, name) => {
    const type = sql.includes('TRIGGER') ? 'trigger' : 'view'
    const path = forged(
      'CREATE TABLE t (a)',
      `INSERT INTO sqlite_schema VALUES ('${type}', 'x', '${type === 'trigger' ? 't' : 'x'}', 0, '${sql.replaceAll("'", "''")}')`,
    )
    expect(failure(path)).toMatchObject({ code: 'IMPORT_REFUSED', message: expect.stringContaining(name) })
  })

  test('with a virtual table that rqlited does not have', () => {
    const path = forged(
      'CREATE TABLE t (a)',
      `INSERT INTO sqlite_schema VALUES ('table', 'x', 'x', 0, 'CREATE VIRTUAL TABLE x USING dbstat')`,
    )
    expect(failure(path)).toMatchObject({ code: 'IMPORT_REFUSED', message: expect.stringContaining('dbstat') })
  })
})

test('numbers are stored as every version of SQLite reads them', () => {
  const { path } = bench.load(
    bench.database('CREATE TABLE t (a_1 DEFAULT 1_000, b DEFAULT (0x1_0 + 2), c DEFAULT "1_0")'),
  )
  const sql = 'CREATE TABLE t (a_1 DEFAULT 1000, b DEFAULT (0x10 + 2), c DEFAULT "1_0")'
  expect(String(bench.rows(path, 'SELECT sql FROM sqlite_schema')).replace(/\/\*.*?\*\//g, '')).toBe(sql)
})

test('a file comes out as it went in', () => {
  const from = bench.database('CREATE TABLE t (a DEFAULT CURRENT_TIMESTAMP); INSERT INTO t VALUES (1)')
  expect(contentOf(bench.write(bench.load(from).path, 'sqlite'))).toEqual(contentOf(from))
})

describe('functions that SQLite lacks', () => {
  const asFile = (sql: string): string => {
    const path = bench.database('')
    const database = openDatabase(path)
    for (const name of ['slug', 'regexp', 'libsql_vector_idx'])
      database.function(name, { deterministic: true, varargs: true }, () => 1)
    database.exec(sql)
    database.close()
    return path
  }
  const forms = (sql: string): readonly string[] => [asFile(sql), bench.file(sql)]

  test.each([
    ['CREATE TABLE u (a CHECK (slug(a)))', 'table "u": it calls slug()'],
    ['CREATE TABLE u (a DEFAULT (slug()))', 'table "u": it calls slug()'],
    ['CREATE INDEX i ON t (slug(a))', 'index "i" on "t": it calls slug()'],
    ['CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT slug(1); END', 'trigger "g" on "t": it calls slug()'],
    ["CREATE INDEX i ON t (a) WHERE a REGEXP 'x'", 'index "i" on "t": rqlited\'s SQLite does not support regexp()'],
    ["INSERT INTO t (e) VALUES (X'00000000'); CREATE INDEX i ON t (libsql_vector_idx(e))", 'different: 1 != 2'],
  ])('an import names the object: %s', (sql, words) => {
    for (const from of forms(`CREATE TABLE t (a, e F32_BLOB(2)); ${sql};`))
      expect(failure(from)).toMatchObject({ code: 'IMPORT_REFUSED', message: expect.stringContaining(words) })
  })

  test('a view with one is kept, with a note', () => {
    for (const from of forms('CREATE VIEW v AS SELECT slug(1);'))
      expect(bench.load(from).found.notes).toEqual([expect.stringContaining('view "v": it calls slug()')])
  })

  test('an index of vectors loses its shadow tables, and its exports work without libSQL', () => {
    const sql = `CREATE TABLE t (e F32_BLOB(1)); INSERT INTO t (rowid, e) VALUES (7, X'0000803F');
      CREATE TABLE libsql_vector_meta_shadow (name); CREATE TABLE i_shadow (data); CREATE TABLE t_shadow (own);
      INSERT INTO i_shadow VALUES (zeroblob(1e6)); CREATE INDEX i ON t (libsql_vector_idx(e));`
    for (const from of forms(sql)) {
      const { path, found } = bench.load(from)
      expect(found.left_out).toEqual(['i_shadow', 'libsql_vector_meta_shadow'])
      expect(readFileSync(path).length).toBeLessThan(100_000)
      const [file, text] = [bench.write(path, 'sqlite'), bench.write(path, 'sql')]
      for (const plain of [file, bench.database(readFileSync(text, 'utf8'))])
        expect(bench.rows(plain, 'SELECT t.rowid, * FROM pragma_integrity_check, t')[0]?.slice(0, 2)).toEqual([
          7n,
          'ok',
        ])
      const stored = "SELECT sql FROM sqlite_schema WHERE name = 'i'"
      for (const again of [file, text])
        expect(bench.rows(bench.load(again).path, stored)).toEqual(bench.rows(path, stored))
    }
  })
})
