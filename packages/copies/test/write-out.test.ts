import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { openDatabase } from '../src/open-database.js'
import { hashContent } from '../src/write/hash-content.js'
import { contentOf } from './support/content-of.js'
import { Bench } from './support/in-process.js'

const SHOP = fileURLToPath(new URL('fixtures/sqlite3.sql', import.meta.url))

let bench: Bench
let shop: string

beforeAll(() => {
  bench = new Bench()
  shop = bench.load(SHOP).path
})
afterAll(() => bench.remove())

const written = (copy: string, format: 'sql' | 'csv', table?: string): string =>
  readFileSync(bench.write(copy, format, table), 'utf8')

/** What a plain SQLite makes of a text, without any help of ours. */
const loadedBySqlite = (sql: string): string => {
  const path = bench.database('')
  const database = openDatabase(path, { defensive: false })
  database.exec(sql)
  database.close()
  return path
}

describe('SQL text', () => {
  test('is the same after it was loaded and written again', () => {
    const text = written(shop, 'sql')
    expect(written(bench.load(bench.file(text)).path, 'sql')).toBe(text)
    expect(text).toContain('placed_at TEXT DEFAULT CURRENT_TIMESTAMP')
    expect(text).not.toContain('dbcluster')
  })

  test('is loaded by SQLite itself', () => {
    const path = loadedBySqlite(written(shop, 'sql'))
    // This build of SQLite adds sqlite_stat4.
    expect(contentOf(path)).toMatchObject(contentOf(bench.write(shop, 'sqlite')))
    expect(bench.rows(path, `SELECT text FROM search WHERE search MATCH 'dog'`)).toEqual([['a lazy dog']])
    expect(bench.rows(path, 'PRAGMA integrity_check')).toEqual([['ok']])
  })

  test('has the version that applications keep in a PRAGMA, not the one of dbcluster, and rowids where SQLite would choose others', () => {
    const from = bench.database(`PRAGMA user_version = 7; PRAGMA application_id = -3;
      CREATE TABLE gaps (a, rowid); INSERT INTO gaps (_rowid_, a) VALUES (5, 'x'), (9223372036854775807, 'y');
      CREATE TABLE whole (a); INSERT INTO whole VALUES (1), (2); CREATE TABLE _dbcluster_own (a)`)
    expect(written(from, 'sql').split('\n')).toEqual([
      'PRAGMA foreign_keys=OFF;',
      'BEGIN TRANSACTION;',
      'PRAGMA user_version=7;',
      'CREATE TABLE gaps (a, rowid);',
      `INSERT INTO "gaps"(_rowid_,"a","rowid") VALUES(5,'x',NULL);`,
      `INSERT INTO "gaps"(_rowid_,"a","rowid") VALUES(9223372036854775807,'y',NULL);`,
      'CREATE TABLE whole (a);',
      'INSERT INTO "whole" VALUES(1);',
      'INSERT INTO "whole" VALUES(2);',
      'COMMIT;',
      '',
    ])
  })
})

test('SQL text has no carriage return, which the program sqlite3 leaves out of what it reads', () => {
  const from = bench.database(
    `CREATE TABLE t (a); INSERT INTO t VALUES ('a' || char(13, 10) || 'b'), ('\\r' || char(13))`,
  )
  const text = written(from, 'sql')
  expect(text).toContain(`VALUES(replace('a\\r\nb','\\r',char(13)));`)
  expect(text).not.toContain('\r')
  expect(bench.rows(loadedBySqlite(text), 'SELECT a FROM t')).toEqual([['a\r\nb'], ['\\r\r']])
})

describe('CSV', () => {
  test('has the columns, then one row after the other', () => {
    const from = bench.database(`CREATE TABLE t (id INTEGER PRIMARY KEY, "a ""b""", c AS (id * 2));
      INSERT INTO t VALUES (1, 'x, "y"' || char(13, 10) || 'z'), (2, ''), (3, NULL), (4, 0.1), (5, X'00ff'), (6, 9007199254740993)`)
    const lines = [
      '"id","a ""b""","c"',
      '1,"x, ""y""\r\nz",2',
      '2,"",4',
      '3,,6',
      '4,0.1,8',
      '5,00FF,10',
      '6,9007199254740993,12',
    ]
    expect(written(from, 'csv', 'T')).toBe(`${lines.join('\r\n')}\r\n`)
  })

  test.each([
    ['a view', 'spent', '"customer","total"\r\n"ada",1.0e+20\r\n"bob",0.1\r\n'],
    [
      'a table without rowids',
      'customers',
      '"id","name","photo"\r\n"ada","Ada Lovelace",00FF10\r\n"bob","Bob\'s ""shop""",\r\n',
    ],
    ['a full-text table', 'search', '"text"\r\n"the quick brown fox"\r\n"a lazy dog"\r\n'],
  ])('of %s', (_, table, csv) => expect(written(shop, 'csv', table)).toBe(csv))

  test('needs a table that is there', () => {
    expect(() => written(shop, 'csv')).toThrow(expect.objectContaining({ code: 'INVALID_VALUE' }))
    expect(() => written(shop, 'csv', 'missing')).toThrow(expect.objectContaining({ code: 'TABLE_NOT_FOUND' }))
  })
})

test('definitions are as their owner wrote them, also from a copy in the form that replicas store', () => {
  const from = bench.database(`CREATE TABLE notes (id INTEGER PRIMARY KEY, at TEXT DEFAULT CURRENT_TIMESTAMP, day);
    CREATE TABLE days (id INTEGER PRIMARY KEY, day);
    CREATE VIEW ages AS SELECT id, julianday(at) - julianday( day ) FROM notes;
    CREATE TRIGGER count AFTER INSERT ON notes BEGIN INSERT INTO days (id, day) VALUES (NEW.id + 1, date(NEW.at)); END`)
  const stored = bench.load(from).path
  expect(JSON.stringify(contentOf(stored))).toMatch(/volatile default.*journal_size_limit.*largest rowid/)
  for (const copy of [stored, bench.load(stored).path]) {
    expect(contentOf(bench.write(copy, 'sqlite'))).toEqual(contentOf(from))
    expect(written(copy, 'sql')).toBe(written(from, 'sql'))
  }
})

test('rows that are large and small are written alike', () => {
  const from = bench.database(`CREATE TABLE t (a);
    WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 4000)
    INSERT INTO t SELECT printf('%.*c', CASE i % 1500 WHEN 7 THEN 700000 ELSE 3 END, 'x') FROM n`)
  const text = bench.write(from, 'sql')
  expect(contentOf(bench.load(text).path)).toEqual(contentOf(from))
})

describe('a wide table', () => {
  const namesOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `c${at}`)
  /** Its rowids have a gap, so SQL text needs one value more than the table has columns. */
  const wide = (count: number, options = ''): string => {
    const values = namesOf(count).map((_, at) => [at, `'t${at}'`, 'NULL', "x'00'", 0.5][at % 5])
    return bench.database(`CREATE TABLE t (${namesOf(count)}, PRIMARY KEY (c0)) ${options};
      INSERT INTO t (c0) VALUES (-1); INSERT INTO t VALUES (${values}); DELETE FROM t WHERE c0 = -1`)
  }

  test.each(['', 'WITHOUT ROWID'])('with 2,000 columns is exported, loaded again and hashed %s', (options) => {
    const file = wide(2_000, options)
    const again = bench.load(bench.write(file, 'sql')).path
    expect(bench.rows(again, 'SELECT * FROM t')).toEqual(bench.rows(file, 'SELECT * FROM t'))
    const fields = namesOf(2_000).map((_, at) => [at, `"t${at}"`, '', '00', 0.5][at % 5])
    expect(written(file, 'csv', 't').split('\r\n')[1]).toBe(fields.join())
    expect(hashContent({ file, isReplica: true })).toEqual(hashContent({ file: again }))
  })

  test('has the hash that release 0.6.0 gives it', () => {
    expect(hashContent({ file: wide(400) }).hash).toBe(
      '8211100b569d95fca1260dc344586158dd96c7f4cb0e8bc804c881d4b0e9adf2',
    )
  })
})

describe('the hash of what a database holds', () => {
  const MAKE = 'CREATE TABLE t (a UNIQUE); CREATE TABLE other (b); INSERT INTO t VALUES (1), (2);'

  test('is the same wherever SQLite has put the rows in the file', () => {
    const straight = bench.database(MAKE)
    const rewritten = bench.database(`${MAKE} INSERT INTO other SELECT zeroblob(100000); DELETE FROM other;`)
    expect(readFileSync(straight).equals(readFileSync(rewritten))).toBe(false)
    expect(hashContent({ file: rewritten })).toEqual(hashContent({ file: straight }))
  })

  test.each([
    ['a value', 'UPDATE t SET a = 3 WHERE a = 2'],
    ['the type of a value', "UPDATE t SET a = '2' WHERE a = 2"],
    ['a row', 'DELETE FROM t WHERE a = 1'],
    ['a definition', 'CREATE INDEX i ON other (b)'],
  ])('changes with %s', (_, change) => {
    expect(hashContent({ file: bench.database(`${MAKE} ${change}`) })).not.toEqual(
      hashContent({ file: bench.database(MAKE) }),
    )
  })

  test.each([
    ['nothing', undefined],
    ['a zeroed page of a table', (file: Buffer) => file.fill(0, 4_096, 8_192)],
    ['a flipped bit in an index', (file: Buffer) => file.write('9', file.lastIndexOf('1100 euros'))],
    ['a zeroed header', (file: Buffer) => file.fill(0, 0, 100)],
  ])('of a replica says whether it is malformed by %s', (_, harm) => {
    const file = bench.database(`${MAKE} INSERT INTO t VALUES ('1100 euros')`)
    const content = readFileSync(file)
    harm?.(content)
    writeFileSync(file, content)
    expect(hashContent({ file, isReplica: true }).isMalformed).toBe(harm && true)
  })
})

describe('tables that are named like those of other systems', () => {
  const MIGRATIONS =
    "CREATE TABLE libsql_migrations (id TEXT PRIMARY KEY); INSERT INTO libsql_migrations VALUES ('0001');"
  const tablesOf = (path: string): unknown =>
    bench.rows(path, `SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name`).flat()

  test('are exported in every format', () => {
    const copy = bench.database(`${MIGRATIONS} CREATE TABLE _cf_KV (a); CREATE TABLE _dbcluster_x (a)`)
    for (const path of [bench.write(copy, 'sqlite'), loadedBySqlite(written(copy, 'sql'))]) {
      expect(tablesOf(path)).toEqual(['_cf_KV', 'libsql_migrations'])
      expect(bench.rows(path, 'SELECT id FROM libsql_migrations')).toEqual([['0001']])
    }
    expect(written(copy, 'csv', 'libsql_migrations')).toBe('"id"\r\n"0001"\r\n')
  })

  test.each(['database', 'file'] as const)('are imported from a %s, unless the whole name is a known one', (make) => {
    const records = ['__drizzle_migrations', '_prisma_migrations', 'd1_migrations', 'dbcluster_migrations']
    const others = [...records, '_cf_KV', '_cf_mine', '_litestream_seq', '_rqlite_x'].map(
      (name) => `CREATE TABLE ${name} (a);`,
    )
    const { path } = bench.load(bench[make](`${MIGRATIONS} ${others.join('')}`))
    expect(tablesOf(path)).toEqual([...records, '_cf_mine', 'libsql_migrations'].sort())
    expect(bench.rows(path, 'SELECT id FROM libsql_migrations')).toEqual([['0001']])
  })
})
