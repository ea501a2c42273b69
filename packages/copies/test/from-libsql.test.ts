import { afterAll, describe, expect, test } from '@jest/globals'
import { failureOf } from '../src/failure-of.js'
import { Bench } from './support/in-process.js'

const bench = new Bench()
afterAll(() => bench.remove())

const failure = (path: string): unknown => {
  try {
    return bench.load(path)
  } catch (error) {
    return failureOf(error)
  }
}

/** A file whose table got another text, and nothing else. That is all that libSQL's ALTER COLUMN does. */
const altered = (sql: string, old: string, next: string): string =>
  bench.database(`${sql}; PRAGMA writable_schema = ON;
    UPDATE sqlite_schema SET sql = replace(sql, '${old}', '${next.replaceAll("'", "''")}') WHERE name = 't'`)

const INDEXED = 'CREATE INDEX i ON t (c); CREATE INDEX p ON t (id) WHERE c > 9'
const LOGGED = 'CREATE TABLE log (n); CREATE TRIGGER g AFTER UPDATE ON t BEGIN INSERT INTO log VALUES (1); END'
const withValues = (type: string, values: string, options = ''): string =>
  `CREATE TABLE t (id INTEGER PRIMARY KEY, c ${type})${options}; INSERT INTO t (c) VALUES ${values}; ${LOGGED}`

describe("a file that went through libSQL's ALTER COLUMN", () => {
  const ADDED = `CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1); ALTER TABLE t ADD c TEXT;
    INSERT INTO t VALUES (2, 'x'); CREATE INDEX i ON t (c); ${LOGGED}`

  test.each([
    [`${withValues('INT', '(10115), (9)')}; ${INDEXED}`, 'c INT', 'c TEXT', ['10115', '9'], 'column "c" of "t"'],
    [`${withValues('TEXT', "('10'), ('9'), ('x')")}; ${INDEXED}`, 'c TEXT', 'c INT', [9n, 10n, 'x'], 'column "c"'],
    [
      withValues('REAL', '(1735689600123456)'),
      'c REAL',
      'c TEXT',
      [expect.stringMatching(/^1735689600123456(?:\.0)?$/)],
      'column "c"',
    ],
    [withValues('REAL', '(0.1 + 0.2)'), 'c REAL', 'c TEXT', ['0.30000000000000004'], 'column "c"'],
    [withValues('TEXT', "('5')", ' STRICT'), 'c TEXT', 'c INT', [5n], 'column "c"'],
    [
      `${withValues('TEXT COLLATE NOCASE', "('b'), ('C'), ('a'), ('D')")}; CREATE INDEX i ON t (c)`,
      'c TEXT COLLATE NOCASE',
      'c TEXT',
      ['C', 'D', 'a', 'b'],
      'index "i"',
    ],
    [ADDED, 'c TEXT', "c TEXT NOT NULL DEFAULT 'user'", ['user', 'x'], 'index "i"'],
  ])('is imported with a note: %#', (sql, old, next, values, note) => {
    const { path, found } = bench.load(altered(sql, old, next))
    expect(found.notes).toEqual([expect.stringContaining(note)])
    expect(bench.rows(path, 'SELECT c FROM t ORDER BY c').flat()).toEqual(values)
    const state =
      "SELECT *, (SELECT count(*) FROM log), name FROM pragma_integrity_check, (SELECT name FROM sqlite_schema WHERE type = 'trigger')"
    expect(bench.rows(path, state)).toEqual([['ok', 'g', 0n, 'g']])
  })

  test.each([
    [
      withValues('TEXT', '(NULL)'),
      "c TEXT NOT NULL DEFAULT 'u'",
      `UPDATE "t" SET "c" = 'u' WHERE typeof("c") = 'null'`,
    ],
    [withValues('TEXT', "('89490200001234567891')"), 'c INT', "lose digits of '89490200001234567891'"],
    [withValues('TEXT', "('x')", ' STRICT'), 'c INT', 'cannot store TEXT value in INT column t.c'],
    [
      `${withValues('TEXT', "('1'), ('01')")}; CREATE UNIQUE INDEX i ON t (c)`,
      'c INT',
      'UNIQUE constraint failed: t.c',
    ],
  ])('is refused with the cause if its rows do not fit: %#', (sql, next, words) => {
    const refused = { code: 'IMPORT_REFUSED', message: expect.stringContaining(words) }
    expect(failure(altered(sql, 'c TEXT', next))).toMatchObject(refused)
  })

  test('is still damaged if an index has rows that its table lacks', () => {
    const from = bench.database(`CREATE TABLE t (id, c); CREATE TABLE u (id, c); CREATE INDEX i ON u (c);
      INSERT INTO u VALUES (1, 1), (2, 2); INSERT INTO t VALUES (1, 1); PRAGMA writable_schema = ON;
      UPDATE sqlite_schema SET tbl_name = 't', sql = 'CREATE INDEX i ON t (c)' WHERE name = 'i'`)
    expect(failure(from)).toMatchObject({ code: 'FILE_INVALID' })
  })

  test('has a dump whose NULL in a NOT NULL column gets the statement that mends it', () => {
    const dump = bench.file('CREATE TABLE t (c NOT NULL);\nINSERT INTO t VALUES (NULL);')
    expect(failure(dump)).toMatchObject({ hint: expect.stringContaining(`WHERE typeof("c") = 'null'`) })
  })
})

test.each([
  [' RANDOM ROWID', ''],
  [' random /* so */ rowid, STRICT', ' STRICT'],
  [' STRICT, RANDOM ROWID', ' STRICT'],
])('a table with%s is imported without that option, with a note', (options, kept) => {
  const table = 'CREATE TABLE t (id INTEGER PRIMARY KEY, c TEXT)'
  const rest = "CREATE INDEX i ON t (c); INSERT INTO t VALUES (2555239724487369195, 'random rowid')"
  for (const from of [
    altered(`${table}${kept}; ${rest}`, `)${kept}`, `)${options}`),
    bench.file(`${table}${options}; ${rest};`),
  ]) {
    const { path, found } = bench.load(from)
    expect(found.notes).toEqual([expect.stringMatching(/^table "t": RANDOM ROWID .*abs\(random\(\)\)/)])
    expect(bench.rows(path, "SELECT *, (SELECT sql FROM sqlite_schema WHERE name = 't') FROM t")).toEqual([
      [2555239724487369195n, 'random rowid', table + kept],
    ])
  }
})

describe('a row that breaks a constraint', () => {
  const dump = (table: string): string =>
    bench.file(`CREATE TABLE docs (id INTEGER PRIMARY KEY, e F32_BLOB(2));
      INSERT INTO docs VALUES (1, X'0000803f00000000');
      CREATE TABLE ${table} (name TEXT PRIMARY KEY, metadata BLOB) WITHOUT ROWID;
      INSERT INTO ${table} VALUES ('near', X'01');
      INSERT INTO ${table} VALUES ('near', X'01');
      INSERT INTO ${table} SELECT 'near', X'01';
      CREATE INDEX near ON docs (libsql_vector_idx(e));`)

  test.each(['libsql_vector_meta_shadow', 'near_shadow'])('does not matter in %s, which is left out', (table) => {
    const notes = [expect.stringContaining(`table "${table}"`)]
    expect(bench.load(dump(table)).found).toMatchObject({ rows: 1, left_out: [table], notes })
  })

  test("fails with its line in an application's table with a similar name", () => {
    expect(failure(dump('docs_shadow'))).toMatchObject({ message: expect.stringMatching(/^line 5: UNIQUE/) })
  })
})
