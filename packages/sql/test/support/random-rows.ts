import type { SqlArgs } from '@dbcluster/protocol'

/** Each has 60 rows, with the numbers 1 to 60 in `n`. */
export const RANDOM_TABLES: readonly string[] = [
  'CREATE TABLE t(id INTEGER PRIMARY KEY, n, v)',
  'INSERT INTO t(id, n) WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT 60) SELECT i * i * 1000, i FROM c',
  'CREATE TABLE w(a TEXT COLLATE NOCASE, b INTEGER, n, v, PRIMARY KEY(a, b)) WITHOUT ROWID',
  "INSERT INTO w(a, b, n) SELECT 'k' || (n % 7), n, n FROM t",
  'CREATE VIEW numbers AS SELECT n FROM t',
  'CREATE TABLE o(v, n)',
  'CREATE TABLE d(n, v DEFAULT (lower(hex(randomblob(8)))))',
]

const UUID = `lower(hex(randomblob(4)) || '-' || hex(randomblob(2)) || '-4' || substr(hex(randomblob(2)), 2) || '-' ||
  substr('89ab', abs(random()) % 4 + 1, 1) || substr(hex(randomblob(2)), 2) || '-' || hex(randomblob(6)))`

/** A write, the table whose column `v` it fills, how many rows get a value and how many values differ, and its arguments. */
export type RandomWrite = readonly [sql: string, table: string, rows: number, distinct: number, args?: SqlArgs]

export const RANDOM_WRITES: readonly RandomWrite[] = [
  ['UPDATE t SET v = random()', 't', 60, 60],
  [`UPDATE main.t AS x SET v = ${UUID} WHERE x.n BETWEEN 11 AND 30 AND v IS NULL`, 't', 20, 20],
  ['UPDATE OR IGNORE t SET v = randomblob(?), n = ? WHERE n > ? OR n = ?', 't', 11, 11, [9, 0, 50, 1]],
  ['UPDATE t SET v = randomblob(:size) || :s WHERE n > :n', 't', 10, 10, { size: 9, s: 'x', n: 50 }],
  ['UPDATE t SET v = CASE WHEN n > 30 THEN random() ELSE hex(randomblob(8)) END WHERE v IS NULL', 't', 60, 60],
  ['UPDATE t SET (v, id) = (random(), id + 1)', 't', 60, 60],
  ['UPDATE t SET v = random() WHERE 0', 't', 0, 0],
  ["UPDATE t SET v = datetime(abs(random()) % 4000000000, 'unixepoch')", 't', 60, 60],
  ['UPDATE w SET v = random()', 'w', 60, 60],
  ['UPDATE t SET v = random() FROM w WHERE w.n >= t.n AND t.n <= 20', 't', 20, 20],
  ['UPDATE t SET v = r.x FROM (SELECT id, random() AS x FROM t) AS r WHERE r.id = t.id', 't', 60, 60],
  ['WITH few AS (SELECT id FROM t LIMIT 9) UPDATE t SET v = random() WHERE id IN few RETURNING id', 't', 9, 9],
  ['UPDATE t SET v = random() WHERE id IN (SELECT id FROM t ORDER BY random() LIMIT 7)', 't', 7, 7],
  ['UPDATE t SET v = n WHERE n IN (SELECT n FROM numbers ORDER BY random() LIMIT 7)', 't', 7, 7],
  // SQLite evaluates a subquery once, unless it uses the row.
  ['UPDATE t SET v = (SELECT random())', 't', 60, 1],
  ['UPDATE t SET v = (SELECT n FROM w ORDER BY random() LIMIT 1)', 't', 60, 1],
  ['UPDATE t SET v = (SELECT random() WHERE id = id)', 't', 60, 60],
  ['UPDATE t SET v = (SELECT random() FROM w WHERE w.n >= t.n ORDER BY random() LIMIT 1)', 't', 60, 60],
  ['UPDATE t SET v = (SELECT id + n FROM numbers WHERE id > 0 ORDER BY random() LIMIT 1)', 't', 60, 60],
  ['UPDATE t SET v = (SELECT * FROM numbers WHERE numbers.n = t.n ORDER BY random() LIMIT 1)', 't', 60, 60],
  ['UPDATE t AS _dbc SET v = random()', 't', 60, 60],
  ['UPDATE t SET v = random() WHERE n > :_dbc_1', 't', 10, 10, { _dbc_1: 50 }],
  ['WITH json_each(a) AS (SELECT 1 WHERE 0) UPDATE t SET v = random()', 't', 60, 60],
  ['UPDATE t SET v = (SELECT group_concat(hex(randomblob(1))) FROM w WHERE b <= 9 AND id > 0)', 't', 60, 60],
  ['INSERT INTO o SELECT lower(hex(randomblob(16))) , n FROM t u where u.n IS NOT NULL', 'o', 60, 60],
  [
    'INSERT INTO o SELECT random(), n FROM t UNION ALL SELECT random(), n FROM w UNION SELECT random(), 0',
    'o',
    121,
    121,
  ],
  ['INSERT INTO o SELECT DISTINCT random(), 1 FROM t, w WHERE t.n <= 2', 'o', 120, 120],
  ['INSERT INTO o SELECT random(), count(*) FROM w GROUP BY a', 'o', 7, 7],
  ['INSERT INTO o SELECT random(), count(*) FROM w GROUP BY 1', 'o', 60, 60],
  ['INSERT INTO o SELECT max(random()), a FROM w GROUP BY a', 'o', 7, 7],
  [
    'INSERT INTO o SELECT sum(random() / 100), t.n FROM t LEFT JOIN w ON w.n < t.n AND w.n < 3 GROUP BY t.n',
    'o',
    60,
    60,
  ],
  ['INSERT INTO o SELECT random() AS r, n FROM t WHERE r IS NOT NULL', 'o', 60, 60],
  ['INSERT INTO o SELECT n, n FROM t ORDER BY random() LIMIT 5', 'o', 5, 5],
  ['INSERT INTO o SELECT (SELECT random() WHERE n), n FROM numbers', 'o', 60, 60],
  ['INSERT INTO o SELECT x, n FROM t, (SELECT random() AS x)', 'o', 60, 1],
  [
    'WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c) INSERT INTO o SELECT random(), i FROM c LIMIT 99',
    'o',
    99,
    99,
  ],
  ["INSERT INTO o SELECT random(), value FROM json_each('[1,1,1,1,1,1]')", 'o', 6, 6],
  ['INSERT INTO d(n) SELECT n FROM t', 'd', 60, 60],
  ['CREATE TABLE made AS SELECT n, randomblob(8) AS v FROM t', 'made', 60, 60],
  ['INSERT INTO t(id) SELECT id FROM t WHERE n > 9 ON CONFLICT (id) DO UPDATE SET v = random()', 't', 51, 51],
  ['INSERT INTO t(id) SELECT id FROM t WHERE n > 9 ON CONFLICT DO UPDATE SET v = random()', 't', 51, 51],
  ['INSERT INTO t AS x (id) SELECT n / 2 FROM t WHERE true ON CONFLICT (id) DO UPDATE SET v = random()', 't', 29, 29],
  [
    'INSERT INTO w VALUES (?, ?, 0, random()), (?, 2.0, 0, random()), (3, 3, 0, random()) ON CONFLICT (a, "w"."b") DO UPDATE SET v = randomblob(?)',
    'w',
    3,
    3,
    ['K1', '1', 'k2', 8],
  ],
]

/** A write that chooses about half of 60 rows, and a query that counts them. */
export const RANDOM_CHOICES: readonly (readonly [sql: string, count: string])[] = [
  ['DELETE FROM t WHERE random() > 0', 'SELECT count(*) FROM t'],
  ['DELETE FROM w WHERE n > 0 AND abs(random()) % 2 = 0', 'SELECT count(*) FROM w'],
  ['UPDATE t SET v = 1 WHERE n < 0 OR random() > 0', 'SELECT count(v) FROM t'],
  ['INSERT INTO o SELECT v, n FROM t WHERE random() % 2', 'SELECT count(*) FROM o'],
  ['INSERT INTO o SELECT 1, x.n FROM numbers x WHERE random() > 0', 'SELECT count(*) FROM o'],
  ['INSERT INTO o SELECT 1, 1 FROM t JOIN w USING (n) WHERE random() > 0', 'SELECT count(*) FROM o'],
  ['INSERT INTO o SELECT 1, n FROM t GROUP BY n HAVING random() > 0', 'SELECT count(*) FROM o'],
  [
    'INSERT INTO t(id) SELECT id FROM t WHERE 1 ON CONFLICT (id) DO UPDATE SET v = 1 WHERE random() > 0',
    'SELECT count(v) FROM t',
  ],
]
