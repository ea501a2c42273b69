import { readFileSync } from 'node:fs'
import { afterAll, describe, expect, test } from '@jest/globals'
import { Bench } from './support/in-process.js'

const bench = new Bench()
afterAll(() => bench.remove())

const SCRIPT = "-- a note\nCREATE TABLE t (a);\nINSERT INTO t VALUES ('Zoë\n€');\n"

test.each<[string, string | Uint8Array, string | undefined]>([
  ['windows-1252', Buffer.from(SCRIPT.replace('€', '\x80'), 'latin1'), 'read as windows-1252: line 3 has "Zoë"'],
  ['UTF-16 without a mark', Buffer.from(SCRIPT, 'utf16le'), 'read as utf-16le'],
  ['line ends of Windows', SCRIPT.replaceAll('\n', '\r\n'), undefined],
  ['line ends of an old Mac', SCRIPT.replaceAll('\n', '\r'), undefined],
])('SQL text with %s gives the same rows', (_, content, note) => {
  const { path, found } = bench.load(bench.file(content))
  expect(bench.rows(path, 'SELECT a FROM t')).toEqual([['Zoë\n€']])
  expect(found.notes).toEqual(note && [expect.stringContaining(note)])
})

test('bytes that are not UTF-8 stay if the user says so, and come back from an export', () => {
  const file = bench.file(Buffer.from("CREATE TABLE t (a);\nINSERT INTO t VALUES ('\xe9\r\n');", 'latin1'))
  const { path } = bench.load(file, { encoding: 'utf-8' })
  expect(bench.rows(bench.load(bench.write(path, 'sql')).path, 'SELECT hex(a) FROM t')).toEqual([['E90D0A']])
})

const FAMILY = 'CREATE TABLE p (id INTEGER PRIMARY KEY); CREATE TABLE c (p REFERENCES p (id) ON DELETE CASCADE);'

describe('a script', () => {
  const DELETES = `${FAMILY} INSERT INTO p VALUES (1); INSERT INTO c VALUES (1); DELETE FROM p; INSERT INTO p VALUES (1);`
  test.each([
    [`PRAGMA foreign_keys=ON; ${DELETES}`, 0n],
    [`pragma "main" . /* yes */ Foreign_Keys('true'); BEGIN; ${DELETES} COMMIT;`, 0n],
    [DELETES, 1n],
    [`BEGIN; PRAGMA foreign_keys=ON; ${DELETES} COMMIT;`, 1n],
    [`PRAGMA foreign_keys=ON; PRAGMA foreign_keys=0; ${DELETES}`, 1n],
    [`PRAGMA foreign_keys=ON; ${FAMILY} INSERT INTO c VALUES (1); INSERT INTO p VALUES (1); DELETE FROM p;`, 0n],
    [
      `PRAGMA recursive_triggers=ON; ${FAMILY} CREATE TRIGGER more AFTER INSERT ON c WHEN new.p < 3 BEGIN INSERT INTO c VALUES (new.p + 1); END; INSERT INTO c VALUES (0);`,
      4n,
    ],
  ])('leaves the rows that SQLite leaves: %s', (sql, count) => {
    expect(bench.rows(bench.load(bench.file(sql)).path, 'SELECT count(*) FROM c')).toEqual([[count]])
  })

  test('fails where its foreign keys forbid a statement', () => {
    const sql = `PRAGMA foreign_keys=ON; ${FAMILY.replace('CASCADE', 'RESTRICT')} INSERT INTO p VALUES (1); INSERT INTO c VALUES (1);\nDELETE FROM p;`
    expect(() => bench.load(bench.file(sql))).toThrow('line 2: FOREIGN KEY constraint failed')
  })
})

describe.each(['database', 'file'] as const)('from a %s', (make) => {
  test('orphan rows are taken and reported, also from each export', () => {
    const loaded = bench.load(
      bench[make](
        `${FAMILY} INSERT INTO c VALUES (5), (6), (NULL); CREATE TABLE d (a REFERENCES gone); INSERT INTO d VALUES (1);`,
      ),
    )
    const orphans = [
      { table: 'c', parent: 'p', rows: 2 },
      { table: 'd', parent: 'gone', rows: 1 },
    ]
    const again = (['sqlite', 'sql'] as const).map((format) => bench.load(bench.write(loaded.path, format)))
    for (const { found } of [loaded, ...again]) expect(found).toEqual({ tables: 3, rows: 4, orphans })
  })

  test('a foreign key to a column that is not unique is reported', () => {
    const { found } = bench.load(bench[make]('CREATE TABLE p (a); CREATE TABLE c (a REFERENCES p (a));'))
    expect(found.notes).toEqual([expect.stringContaining('foreign key mismatch')])
  })

  test('the application id leaves the header, and returns in exports', () => {
    const { path, found } = bench.load(bench[make]('PRAGMA application_id = 0x47504B47; CREATE TABLE t (a);'))
    expect(bench.rows(path, 'PRAGMA application_id')).toEqual([[0n]])
    // A backup is such a stored file.
    for (const stored of [{ path, found }, bench.load(path)]) {
      expect(stored.found).toEqual({ tables: 1, rows: 0 })
      const file = bench.write(stored.path, 'sqlite')
      expect(bench.rows(file, 'SELECT application_id, name FROM pragma_application_id, sqlite_schema')).toEqual([
        [1196444487n, 't'],
      ])
      expect(readFileSync(bench.write(stored.path, 'sql'), 'utf8')).toContain(
        '\nPRAGMA application_id=1196444487;\nCREATE TABLE t (a);\nCOMMIT;',
      )
    }
  })
})

describe('an import names a no-break space', () => {
  test.each([
    ['CREATE\u00a0TABLE t (\na,\nb\n);', 1],
    ['CREATE TABLE t (a);\nINSERT INTO t\u00a0VALUES (1);', 2],
    ['CREATE TABLE t (a);\nINSERT INTO t VALUES (1,\u00a02);', 2],
    ['CREATE TABLE t (\na\u00a0TEXT);\nINSERT INTO t (a) VALUES (1);', 2],
    ['CREATE TABLE t (a);\n\u00a0\nCREATE TABLE u (a);', 2],
  ])('in the error of %j', (sql, line) => {
    for (const encoding of ['utf8', 'latin1'] as const)
      expect(() => bench.load(bench.file(Buffer.from(sql, encoding)))).toThrow(
        new RegExp(`in line ${line} has a no-break space \\(U\\+00A0\\)`),
      )
  })

  test('in a note, if SQLite takes it for a part of a name', () => {
    const notesOf = (text: string) =>
      bench.load(bench.file(text), text.startsWith('n,') ? { table: 't' } : {}).found.notes
    expect(notesOf('CREATE TABLE t (a\u2009TEXT);')).toEqual([expect.stringContaining('special space (U+2009)')])
    expect(notesOf('n,first\u00a0name\n1,x\n')).toEqual([expect.stringContaining('no-break space (U+00A0)')])
    expect(notesOf('CREATE TABLE t ("a\u00a0b" DEFAULT \'\u00a0\' /* \u00a0 */);')).toBeUndefined()
  })
})
