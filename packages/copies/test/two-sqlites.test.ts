import { afterAll, describe, expect, test } from '@jest/globals'
import { checkCopy } from '../src/load/check-copy.js'
import { openDatabase } from '../src/open-database.js'
import { Bench } from './support/in-process.js'

/* Files are loaded and checked by SQLite 3.53, and rqlited has an older one. */

const bench = new Bench()
afterAll(() => bench.remove())

const TABLE = 'CREATE TABLE t (x REAL); INSERT INTO t VALUES (0.1 + 0.2), (2.5);'
const intact = (path: string): unknown => bench.rows(path, 'PRAGMA integrity_check')

describe.each([
  ['a SQLite file', (sql: string) => bench.database(sql)],
  ['SQL text', (sql: string) => bench.file(sql)],
])('%s', (_, fileOf) => {
  test.each([
    ['CREATE TABLE u (a, b AS (sqrt(a)))', 'table "u"'],
    ['CREATE TABLE u (a CHECK (pow(a, 2) < 9))', 'table "u"'],
    ['CREATE INDEX i ON t (ln(x))', 'index "i" on "t"'],
    ['CREATE TRIGGER r AFTER INSERT ON t BEGIN SELECT exp(NEW.x); END', 'trigger "r" on "t"'],
    ['CREATE TRIGGER r AFTER INSERT ON t BEGIN SELECT RAISE(ABORT, NEW.x); END', 'trigger "r" on "t"'],
    [`CREATE VIEW v AS SELECT ${'lower('.repeat(35)}x${')'.repeat(35)} FROM t`, '"v"'],
  ])('is refused if rqlited could not use its schema: %s', (definition, where) => {
    const path = fileOf(`${TABLE} ${definition};`)
    expect(() => bench.load(path)).toThrow(`${where}: rqlited's SQLite does not support`)
    expect(() => bench.load(path, {}, { version: '3.50.4', options: ['math'] })).not.toThrow()
  })

  test('keeps a view that only reads can use', () => {
    const { path } = bench.load(fileOf(`${TABLE} CREATE VIEW v AS SELECT sqrt(x * 10) FROM t WHERE x > 1;`))
    expect(bench.rows(path, 'SELECT * FROM v')).toEqual([[5]])
  })

  test('gets a default that is a REAL in all versions, also for rows that are older than its column', () => {
    const { path } = bench.load(fileOf(`${TABLE} ALTER TABLE t ADD y DEFAULT 1.0;`))
    const defaultOf = (file: string): string =>
      String(bench.rows(file, "SELECT dflt_value FROM pragma_table_info('t') WHERE name = 'y'"))
    expect(defaultOf(path).replace(/\/\*.*?\*\//g, '')).toBe('CAST(1.0 AS REAL)')
    expect(defaultOf(bench.write(path, 'sqlite'))).toBe('1.0')
  })

  test('gets indexes that are right for all versions, and comes back as it was written', () => {
    const index = "CREATE INDEX i ON t (x || '', floor(x))"
    const { path, found } = bench.load(fileOf(`${TABLE} ${index}; CREATE INDEX plain ON t (x) WHERE x IS NOT NULL;`))
    expect(found.computedIndexes).toEqual(['i'])
    const exported = bench.write(path, 'sqlite')
    expect([intact(path), intact(exported)]).toEqual([[['ok']], [['ok']]])
    expect(bench.rows(exported, "SELECT sql FROM sqlite_schema WHERE name = 'i'")).toEqual([[index]])
  })
})

describe('a file that an older SQLite wrote', () => {
  /** Its entries and rows are right for 15 digits, which its definitions do not say. */
  const written = (definitions: string): string => {
    const path = bench.database(definitions)
    const database = openDatabase(path, { defensive: false })
    database.exec(`PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'round(x, 14)', 'x')`)
    database.close()
    return path
  }
  const OLDER = `CREATE TABLE t (x REAL CHECK (length(round(x, 14)) < 6)); INSERT INTO t VALUES (0.1 + 0.2);
    CREATE INDEX i ON t (round(x, 14) || '')`

  test('is not damaged', () => {
    const file = written(OLDER)
    expect(intact(file)).not.toEqual([['ok']])
    expect(() => checkCopy({ file })).not.toThrow()
  })

  test.each(['sqlite', 'sql'] as const)('can be exported as %s, and imported again', (format) => {
    const { path } = bench.load(bench.write(written(OLDER), format))
    expect([intact(path), bench.rows(path, 'SELECT x FROM t')]).toEqual([[['ok']], [[0.1 + 0.2]]])
  })

  test('is damaged if an index of plain columns has other entries', () => {
    expect(() => checkCopy({ file: written(`${OLDER}; CREATE INDEX plain ON t (round(x, 14))`) })).toThrow(
      'index plain',
    )
  })
})

describe.each([
  ['FTS4', "CREATE VIRTUAL TABLE f USING fts4(content='n', t)"],
  ['FTS5', "CREATE VIRTUAL TABLE f USING fts5(t); INSERT INTO f VALUES ('old'); UPDATE f_content SET c0 = 'new'"],
])('a database whose %s index does not match its rows', (module, index) => {
  const written = (): string => {
    const path = bench.database("CREATE TABLE n (id INTEGER PRIMARY KEY, t TEXT); INSERT INTO n VALUES (1, 'old')")
    const database = openDatabase(path, { defensive: false })
    database.exec(index)
    database.close()
    return path
  }

  test('is not damaged', () => expect(() => checkCopy({ file: written() })).not.toThrow())

  test.each(['sqlite', 'sql'] as const)('can be exported as %s, and imported again', (format) => {
    const { path } = bench.load(bench.write(written(), format))
    expect(bench.rows(path, 'SELECT t FROM n')).toEqual([['old']])
  })

  test('is imported with a note', () => {
    expect(bench.load(written()).found.notes).toEqual([expect.stringMatching(new RegExp(`${module}.*'rebuild'`, 'i'))])
  })
})
