import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { originalDefinition, planStatement, poolNeedOf } from '../../src/index.js'
import { dropAll, runRewritten, schemaOf } from '../support/replica.js'
import { type Judge, openJudge } from '../support/sqlite.js'
import { withCode } from '../support/with-code.js'

const count = (n: number): string =>
  `WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c WHERE x < ${n}) SELECT x FROM c`
const SCHEMA = [
  'CREATE TABLE pages (id INTEGER PRIMARY KEY, body, etag)',
  'CREATE TABLE events (n UNIQUE)',
  'CREATE TABLE trail (tag, note)',
  'CREATE TABLE keyed (a, b, etag, PRIMARY KEY (a, b)) WITHOUT ROWID',
  'CREATE TABLE stamped (tag DEFAULT (uuid4()), at DEFAULT CURRENT_TIMESTAMP, note)',
  `INSERT INTO pages (id) ${count(20)}`,
  "INSERT INTO keyed (a, b) VALUES (1, 1), ('1', 1), (1.5, x'31'), ('a' || char(0) || 'b', 1), ('a' || char(0) || 'c', 1)",
]
const TAGS = `SELECT count(tag), count(DISTINCT tag) FROM (SELECT etag AS tag FROM pages UNION ALL SELECT etag FROM keyed
  UNION ALL SELECT tag FROM trail UNION ALL SELECT tag FROM stamped)`
const TWO_EVENTS = 'INSERT INTO events VALUES (0), (1)'
const onEvent = (body: string): string => `CREATE TRIGGER g AFTER INSERT ON events BEGIN ${body}; END`

let sqlite: Judge
const run = (...statements: readonly string[]): void => {
  for (const sql of statements) runRewritten(sqlite, sql, { nowMs: 1_700_000_000_123 })
}
const stored = (): string => String(sqlite.rows("SELECT sql FROM sqlite_schema WHERE name = 'g'"))

beforeAll(async () => {
  // The WebAssembly build warns of each failing step.
  jest.spyOn(console, 'warn').mockImplementation(() => undefined)
  sqlite = await openJudge('SELECT 1')
})
afterAll(() => {
  jest.restoreAllMocks()
  sqlite?.close()
})
beforeEach(() => {
  dropAll(sqlite)
  run(...SCHEMA)
})

describe('a random value in a trigger', () => {
  test.each([
    ['INSERT INTO trail VALUES (random(), 0), (randomblob(40), 1)', 4],
    ['INSERT INTO trail VALUES ("Random" /* a/b */ ( ), 0)', 2],
    ['UPDATE pages SET etag = hex(randomblob(12)) WHERE id % 2 = new.n', 20],
    ['UPDATE pages SET etag = (SELECT uuid7() || pages.id) WHERE id > 10', 10],
    ['UPDATE pages SET etag = random() FROM keyed AS k WHERE pages.id <= 3', 3],
    ['UPDATE pages SET id = abs(random()) % 1000000000, etag = gen_random_uuid()', 20],
    ['UPDATE keyed SET etag = uuid()', 5],
    ['INSERT INTO trail SELECT DISTINCT random(), body FROM pages', 40],
    ['INSERT INTO trail SELECT random(), count(*) FROM pages WHERE 0', 2],
    ['INSERT INTO trail SELECT random(), 0 FROM pages GROUP BY id % 4 UNION ALL SELECT random(), 1 FROM keyed', 18],
    ['INSERT INTO trail SELECT id + 100 * new.n, 0 FROM pages ORDER BY random() LIMIT 3', 6],
    ['INSERT INTO trail WITH c AS (SELECT random() FROM pages) SELECT random(), "random()" FROM c', 40],
    ['INSERT INTO stamped (note) VALUES (1), (2)', 4],
    ['INSERT INTO stamped (note) SELECT DISTINCT random() FROM pages', 40],
    ['INSERT INTO pages (id) VALUES (1 + new.n) ON CONFLICT DO UPDATE SET etag = random()', 2],
    ["INSERT INTO trail VALUES (datetime(abs(random()) % 4000000000, 'unixepoch'), 0)", 2],
  ])('differs for each row, and is shown as it was written: %s', (body, rows) => {
    run(onEvent(body), TWO_EVENTS)
    expect(sqlite.rows(TAGS)).toEqual([[rows, rows]])
    expect(originalDefinition(stored())).toBe(onEvent(body))
  })

  test('differs for a text key and a number with the digits of its bytes', () => {
    run("DELETE FROM keyed WHERE a IS NOT '1'", 'INSERT INTO keyed (a, b) VALUES (31, 1)')
    run(onEvent('UPDATE keyed SET etag = random()'), TWO_EVENTS)
    expect(sqlite.rows(TAGS)).toEqual([[2, 2]])
  })

  test('differs after a column has got a name of the rowid', () => {
    run(onEvent('UPDATE pages SET etag = random()'), 'UPDATE pages SET body = 1')
    run('ALTER TABLE pages RENAME body TO _rowid_', TWO_EVENTS)
    expect(sqlite.rows(TAGS)).toEqual([[20, 20]])
  })

  test('has the type and the form of its function', () => {
    run(onEvent('INSERT INTO trail (tag) VALUES (random()), (randomblob(3)), (uuid4()), (uuid7())'), TWO_EVENTS)
    expect(sqlite.rows("SELECT iif(typeof(tag) = 'text', tag, typeof(tag)) FROM trail LIMIT 4").flat()).toEqual([
      'integer',
      'blob',
      expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
      expect.stringMatching(/^018bcfe5-687b-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
    ])
  })

  test('differs in triggers that fire each other, and under an outer OR IGNORE', () => {
    const back =
      'CREATE TRIGGER h AFTER UPDATE ON pages BEGIN INSERT INTO trail VALUES (random(), 0); INSERT INTO events VALUES (NULL); END'
    run(onEvent('UPDATE pages SET etag = random()'), back, 'INSERT OR IGNORE INTO events VALUES (1), (1), (2)')
    expect(sqlite.rows(TAGS)).toEqual([[60, 60]])
  })

  test('leaves last_insert_rowid() as it is, and changes() for a later statement', () => {
    const body = `INSERT INTO pages (id) VALUES (777); INSERT INTO trail VALUES (random(), last_insert_rowid());
      UPDATE pages SET etag = random() WHERE id <= 7; INSERT INTO trail (note) VALUES (changes())`
    run(onEvent(body), 'INSERT INTO events VALUES (1)')
    expect(sqlite.rows('SELECT note FROM trail')).toEqual([[777], [7]])
  })

  test('follows its tables through a rename, a new default and a rebuild', () => {
    run(onEvent('UPDATE pages SET etag = random(); INSERT INTO trail (note) VALUES (1)'))
    run('ALTER TABLE pages RENAME TO sheets', 'ALTER TABLE sheets RENAME etag TO mark', 'DROP TABLE trail')
    run('CREATE TABLE trail (tag DEFAULT (random()), note)', TWO_EVENTS)
    expect(sqlite.rows('SELECT count(DISTINCT mark), (SELECT count(DISTINCT tag) FROM trail) FROM sheets')).toEqual([
      [20, 2],
    ])
    expect(originalDefinition(stored())).toBe(
      onEvent('UPDATE "sheets" SET mark = random(); INSERT INTO trail (note) VALUES (1)'),
    )
  })

  test.each([
    ['CREATE TRIGGER g AFTER INSERT ON events WHEN random() > 0 BEGIN SELECT 1; END', 'WHEN'],
    [onEvent('DELETE FROM pages WHERE random() > 0'), 'at this place'],
    [onEvent('UPDATE pages SET etag = 1 WHERE random() > 0'), 'at this place'],
    [onEvent('INSERT INTO trail SELECT sum(random() % 9), 0 FROM pages'), 'at this place'],
    [onEvent('INSERT INTO pages (id) VALUES (1), (2) ON CONFLICT DO UPDATE SET etag = random()'), 'for each row'],
    [onEvent('DELETE FROM pages; INSERT INTO trail VALUES (random(), changes())'), 'changes()'],
    [onEvent('INSERT INTO trail VALUES (randomblob(new.n), 0)'), 'no plain number'],
    [onEvent('INSERT INTO trail VALUES (randomblob(1025), 0)'), 'too large'],
  ])('is refused in %s', (sql, words) => {
    expect(() => run(sql)).toThrow(withCode('NONDETERMINISTIC_SQL'))
    expect(() => run(sql)).toThrow(words)
  })
})

describe('the pool', () => {
  test('is filled for the writes that reach a random call through triggers and foreign keys, and for no others', () => {
    run(
      onEvent('INSERT INTO trail VALUES (random(), randomblob(20))'),
      'CREATE TABLE parents (id INTEGER PRIMARY KEY)',
      'CREATE TABLE children (parent REFERENCES parents ON UPDATE CASCADE, page REFERENCES pages)',
      'CREATE TRIGGER h AFTER UPDATE ON children BEGIN INSERT INTO events VALUES (1); END',
    )
    const needs = ['events', 'parents', 'pages', 'trail'].map((table) =>
      poolNeedOf(planStatement(`DELETE FROM ${table}`), schemaOf(sqlite)),
    )
    expect(needs).toEqual([{ calls: 2, bytes: 20 }, { calls: 2, bytes: 20 }, undefined, undefined])
  })

  test.each([
    'SELECT * FROM _dbcluster_pool',
    "SELECT 1 IN main.'_DBCLUSTER_DRAWN'",
    'CREATE VIEW v AS SELECT * FROM _dbcluster_pool',
    'CREATE VIRTUAL TABLE f USING fts5(hex, content=_dbcluster_pool)',
    onEvent('INSERT INTO trail SELECT * FROM _dbcluster_pool'),
  ])('cannot be read: %s', (sql) => expect(() => planStatement(sql)).toThrow(withCode('SQL_FORBIDDEN')))
})
