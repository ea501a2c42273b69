import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { encodeDefault } from '../../src/determinism/marker.js'
import { originalDefinition, setClock } from '../../src/index.js'
import { dropAll, runRewritten } from '../support/replica.js'
import { type Judge, openJudge } from '../support/sqlite.js'

const NOW_MS = Date.UTC(2026, 1, 28, 23, 59, 58, 876)

let replica: Judge
let plainSqlite: Judge
beforeAll(async () => {
  jest.spyOn(console, 'warn').mockImplementation(() => undefined)
  replica = await openJudge('SELECT 1')
  plainSqlite = await openJudge('SELECT 1')
})
afterAll(() => {
  jest.restoreAllMocks()
  replica?.close()
  plainSqlite?.close()
})
beforeEach(() => {
  for (const sqlite of [replica, plainSqlite]) dropAll(sqlite)
  replica.rows(setClock(NOW_MS))
})

/** Runs statements on both. The replica's own clock is wrong, and must not matter. */
const both = (...statements: readonly string[]): void => {
  for (const sql of statements) {
    jest.spyOn(Date, 'now').mockReturnValue(0)
    const found = runRewritten(replica, sql, { nowMs: NOW_MS })
    jest.spyOn(Date, 'now').mockReturnValue(NOW_MS)
    expect([sql, found]).toEqual([sql, plainSqlite.rows(sql)])
  }
}
const SCHEMA = "SELECT sql || '' FROM sqlite_schema ORDER BY name"

describe('a trigger uses the defaults that its table has when it fires', () => {
  const T = 'CREATE TABLE t(id INTEGER PRIMARY KEY, v)'
  const AUDIT = 'CREATE TABLE audit(what, at DEFAULT CURRENT_TIMESTAMP)'
  const TRIGGER =
    'CREATE TRIGGER IF NOT EXISTS g AFTER INSERT ON t BEGIN INSERT INTO audit(what) VALUES(new.v); INSERT INTO audit(what) SELECT new.id; END'

  test.each([
    ['made later', [TRIGGER, AUDIT]],
    ['made again', [AUDIT, TRIGGER, 'DROP TABLE audit', 'CREATE TABLE audit(what, at INTEGER DEFAULT (unixepoch()))']],
    ['made again with a plain default', [AUDIT, TRIGGER, 'DROP TABLE audit', 'CREATE TABLE AUDIT(what, at DEFAULT 5)']],
    ['made again without the column', [AUDIT, TRIGGER, 'DROP TABLE audit', 'CREATE TABLE audit AS SELECT 1 AS what']],
    ['with a column more', [AUDIT, TRIGGER, 'ALTER TABLE audit ADD day DEFAULT CURRENT_DATE']],
    ['with a column less', [AUDIT, TRIGGER, 'ALTER TABLE audit DROP COLUMN at']],
    ['with a renamed column', [AUDIT, TRIGGER, 'ALTER TABLE audit RENAME at TO since', 'ALTER TABLE audit ADD at']],
    ['renamed twice', [AUDIT, TRIGGER, 'ALTER TABLE audit RENAME TO a', 'ALTER TABLE a RENAME TO audit']],
  ])('%s', (_, statements) => {
    both(T, ...statements, "INSERT INTO t(v) VALUES ('x')", 'SELECT * FROM audit', SCHEMA)
  })

  test('and the triggers of a table still fire in their order', () => {
    const other = (name: string): string =>
      `CREATE TRIGGER ${name} AFTER INSERT ON t BEGIN INSERT INTO log VALUES ('${name}', (SELECT count(*) FROM audit)); END`
    both(T, 'CREATE TABLE log(name, seen)', other('first'), TRIGGER, other('last'), AUDIT)
    both('INSERT INTO t(v) VALUES (1)', 'SELECT * FROM log')
  })

  test('a table whose random default is too large for a trigger is refused, and the error names the trigger', () => {
    both(T, TRIGGER)
    expect(() => both('CREATE TABLE audit(what, token DEFAULT (randomblob(2000)))')).toThrow(
      /the trigger g .* too large/,
    )
    expect(replica.rows("SELECT * FROM sqlite_schema WHERE name = 'audit'")).toEqual([])
  })

  test('a rowid that it computes is guarded, also if the table comes later', () => {
    both(T, 'CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO late VALUES (new.v + 1); END')
    both('CREATE TABLE late(id INTEGER PRIMARY KEY)', 'INSERT INTO t(v) VALUES (1)', SCHEMA)
    expect(() => both('INSERT INTO t(v) VALUES (9223372036854775806)')).toThrow('largest rowid')
  })
})

describe('a default that the node writes in', () => {
  test.each([
    '(id INTEGER PRIMARY KEY DEFAULT (unixepoch()), v)',
    '(id integer DEFAULT (unixepoch()), v, PRIMARY KEY (id DESC AUTOINCREMENT))',
    '(id INTEGER PRIMARY KEY DESC DEFAULT (unixepoch()), v)',
    '(id INTEGER(8) PRIMARY KEY DEFAULT (unixepoch()), v)',
    '(id INTEGER PRIMARY KEY DEFAULT (unixepoch()), v) WITHOUT ROWID',
  ])('is ignored only for the rowid: %s', (columns) =>
    both(`CREATE TABLE r ${columns}`, 'INSERT INTO r(v) VALUES (1) RETURNING id'),
  )

  test('leaves the numbers in the error for a wrong count of values', () => {
    both(
      'CREATE TABLE s(k, v, at DEFAULT CURRENT_DATE)',
      'INSERT INTO s(k, v) SELECT 1 IS DISTINCT FROM 2, max(1, 2) ORDER BY 1, 2',
    )
    both('INSERT INTO s(k, v) SELECT * FROM (SELECT 1, 2)', 'SELECT * FROM s')
    expect(() => both('INSERT INTO s(k, v) SELECT 1')).toThrow('1 values for 2 columns')
  })

  test('takes the place of NULL in a REPLACE, if the column is NOT NULL', () => {
    both('CREATE TABLE s(k PRIMARY KEY, at NOT NULL DEFAULT CURRENT_DATE, other DEFAULT CURRENT_TIME)')
    both("REPLACE INTO s VALUES (1, NULL, NULL), (2, 'kept', NULL)", 'CREATE TABLE t(k)')
    const keep = (k: string): string =>
      `INSERT OR REPLACE INTO s(k, at) VALUES (${k}, (SELECT at FROM s WHERE k = ${k}))`
    both(
      keep('2'),
      keep('3'),
      `CREATE TRIGGER g AFTER INSERT ON t BEGIN ${keep('new.k')}; END`,
      'INSERT INTO t VALUES (4)',
    )
    both('SELECT * FROM s ORDER BY k', SCHEMA)
    const args = [5, null]
    expect(runRewritten(replica, 'REPLACE INTO s(k, at) VALUES (?, ?) RETURNING at', { args, nowMs: NOW_MS })).toEqual([
      ['2026-02-28'],
    ])
  })

  test('shows a text of an earlier release in the quotes that SQLite needs', () => {
    replica.rows(`CREATE TABLE z(t DEFAULT ${encodeDefault('(datetime("now"))')})`)
    plainSqlite.rows(originalDefinition(String(replica.rows(SCHEMA).at(-1))))
    both('INSERT INTO z DEFAULT VALUES RETURNING t')
  })
})

const TIMES = [
  "datetime(coalesce(d, 'now'), '+1 day')",
  'datetime("now")',
  'date(e)',
  "date('n' || 'ow') || 'x'",
  "julianday(ifnull(d, 'NOW')) - julianday(date(e))",
  'unixepoch()',
  "strftime('%s')",
  "unixepoch('subsec')",
  'CURRENT_TIMESTAMP',
  'e || current_date AS "date"',
]

describe('the current time', () => {
  beforeEach(() => both('CREATE TABLE t(d, e)', 'CREATE TABLE log(v)', "INSERT INTO t VALUES (NULL, 'now')"))

  test.each(TIMES)('in a trigger: %s', (value) => {
    both(`CREATE TRIGGER g AFTER UPDATE ON t BEGIN INSERT INTO log SELECT ${value} FROM t; END`)
    both('UPDATE t SET d = NULL', 'SELECT * FROM log', SCHEMA)
  })

  test.each(TIMES)('in a view: %s', (value) => {
    both(`CREATE VIEW v AS SELECT ${value} FROM t`, 'INSERT INTO log SELECT * FROM v', 'SELECT * FROM log')
    both(SCHEMA, "SELECT name FROM pragma_table_info('v')")
    // The connection of a reader has no clock.
    replica.rows('PRAGMA journal_size_limit=-1')
    expect(replica.rows('SELECT * FROM v')).toEqual(plainSqlite.rows('SELECT * FROM v'))
  })

  test('at the end of a view shows as it was written', () =>
    both("CREATE VIEW v AS SELECT date('now')", 'CREATE VIEW w AS SELECT 1, CURRENT_TIME', SCHEMA))
})

test('what release 0.2.0 has stored works, shows as it was written, and follows its tables', () => {
  const guarded = (time: string): string =>
    `CASE WHEN lower(printf('%s',(${time})))IN('now','subsec','subsecond')THEN json_extract('{}','dbcluster volatile time value') ELSE ${time} END`
  const clock = `(SELECT date(journal_size_limit/1000.0,'unixepoch')AS "CURRENT_DATE" FROM pragma_journal_size_limit)`
  const trigger = (first: string, second: string): string =>
    `CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO log(a, b) VALUES (date(${first}), ${second}); END`
  both('CREATE TABLE t(d)', 'CREATE TABLE log(a, b)')
  replica.rows(trigger(guarded('new.d'), clock))
  replica.rows(`CREATE VIEW v AS SELECT date(${guarded('d')}) AS "date(d)" FROM t`)
  plainSqlite.rows(trigger('new.d', 'CURRENT_DATE'))
  plainSqlite.rows('CREATE VIEW v AS SELECT date(d) FROM t')
  both("INSERT INTO t VALUES ('2020-01-01 10:00')", 'SELECT * FROM log, v', SCHEMA, 'DELETE FROM log')
  both('ALTER TABLE log ADD at DEFAULT CURRENT_TIME', "INSERT INTO t VALUES ('now')", 'SELECT * FROM log', SCHEMA)
})

test('a trigger that an earlier release accepted, and that cannot fire, does not stop other definitions', () => {
  both('CREATE TABLE t(d)', 'CREATE TABLE log(a, tag DEFAULT (randomblob(2000)))')
  for (const sqlite of [replica, plainSqlite])
    sqlite.rows('CREATE TRIGGER g AFTER DELETE ON t BEGIN INSERT INTO log(a) VALUES (1); END')
  both('ALTER TABLE t ADD e', 'CREATE TABLE lo(a)', SCHEMA)
})

describe('expressions over the catalog see what was written', () => {
  beforeEach(() =>
    both(
      `CREATE TABLE t(id INTEGER PRIMARY KEY, a DEFAULT CURRENT_TIMESTAMP, "é""\\" DEFAULT ( datetime('now', '+1 day') || '''))"'\n), c DEFAULT 'x', sql)`,
      "CREATE VIEW v AS SELECT date(a), datetime('now') FROM t",
      'CREATE TRIGGER g AFTER DELETE ON t BEGIN INSERT INTO t(id, c) VALUES (old.id + 1, date(old.a)); END',
      'CREATE TABLE plain(a UNIQUE)',
    ),
  )

  test.each([
    'SELECT name, length(sql), hex(m.sql) FROM main.sqlite_master AS m',
    "SELECT name FROM sqlite_schema WHERE sql LIKE '%dbcluster%' OR sql LIKE '%journal%' OR \"sql\" LIKE '%DEFAULT CURRENT%'",
    "SELECT json_group_array(dflt_value) FROM pragma_table_info('t')",
    "SELECT m.name, quote(p.dflt_value) FROM sqlite_master m JOIN pragma_table_xinfo(m.name) p WHERE p.dflt_value LIKE '%T%'",
    "SELECT group_concat(s, ';') FROM (SELECT sql s FROM sqlite_master ORDER BY rowid)",
    'SELECT max(length(sql)) FROM (SELECT sql FROM sqlite_master WHERE sql IS NOT NULL UNION SELECT 1 ORDER BY sql)',
    'WITH c(a, b, c, d, e) AS (SELECT * FROM sqlite_master) SELECT length(e) FROM c',
    "SELECT (SELECT sql FROM sqlite_master WHERE name = 'g') || 1",
    'SELECT count(*) FROM sqlite_master a JOIN sqlite_master b USING (name, sql)',
  ])('%s', (sql) => both(sql))

  test('also in writes', () => {
    both(
      'CREATE TABLE saved AS SELECT name, sql, length(sql) FROM sqlite_master',
      "CREATE TABLE columns AS SELECT * FROM pragma_table_info('t')",
      "INSERT INTO t(sql) SELECT sql FROM sqlite_master WHERE name = 'v'",
      "UPDATE t SET c = 1, sql = sql || (SELECT sql FROM sqlite_master WHERE name = 't')",
      'SELECT * FROM saved',
      'SELECT * FROM columns',
      'SELECT sql FROM t',
      "SELECT name FROM pragma_table_info('saved')",
    )
  })
})
