/** A small input that once had a wrong answer, with the answer of plain SQLite. */
export interface SqlCase {
  readonly name: string
  /**
   * How `sql` is sent. An import makes the database from `setup`, and `sql` then goes over HTTP. `libSQL types` is a batch whose
   * only row is the declared types of its last result.
   */
  readonly how:
    | 'HTTP'
    | 'libSQL'
    | `libSQL ${'batch' | 'script' | 'transaction' | 'types'}`
    | `import a ${'file' | 'text'}`
  readonly setup?: readonly string[]
  readonly sql: string | readonly string[]
  readonly args?: readonly (string | number)[]
  /** A read afterwards. With it, its rows are expected, and not those of `sql`. */
  readonly check?: string
  /** Whether `check` reads the exported file. */
  readonly checksExport?: boolean
  /** Values as the HTTP API writes them. */
  readonly expected: readonly (readonly unknown[])[]
}

/** Cases from the public bug reports of other SQLite servers, and from real database files. */
export const SQL_CASES: readonly SqlCase[] = [
  {
    name: 'an import keeps a table whose name begins with libsql_',
    how: 'import a file',
    setup: [
      'CREATE TABLE libsql_migrations(id TEXT PRIMARY KEY)',
      "INSERT INTO libsql_migrations VALUES('0001')",
      'CREATE TABLE t(id INTEGER PRIMARY KEY, v)',
    ],
    sql: 'SELECT id FROM libsql_migrations',
    expected: [['0001']],
  },
  {
    name: 'an export keeps a table whose name begins with libsql_',
    how: 'HTTP',
    setup: ['CREATE TABLE libsql_migrations(id TEXT PRIMARY KEY)', 'CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: "INSERT INTO libsql_migrations VALUES('0001')",
    check: 'SELECT id FROM libsql_migrations',
    checksExport: true,
    expected: [['0001']],
  },
  {
    name: 'old rows keep the whole REAL of an added default when they are updated',
    how: 'HTTP',
    setup: [
      'CREATE TABLE t(n)',
      'INSERT INTO t VALUES(1)',
      'ALTER TABLE t ADD COLUMN a DEFAULT (0.0)',
      'ALTER TABLE t ADD b BLOB NOT NULL DEFAULT -1e2',
      'ALTER TABLE t ADD c TEXT DEFAULT 1e2',
    ],
    sql: 'UPDATE t SET n = 2',
    check: `SELECT quote(a), quote(b), c, (SELECT group_concat(dflt_value, ' ') FROM pragma_table_info('t')), sql FROM t, sqlite_schema WHERE name = 't'`,
    expected: [
      [
        '0.0',
        '-100.0',
        '1e2',
        '0.0 -1e2 1e2',
        'CREATE TABLE t(n, a DEFAULT (0.0), b BLOB NOT NULL DEFAULT -1e2, c TEXT DEFAULT 1e2)',
      ],
    ],
  },
  {
    name: 'a unique index with GLOB leaves blobs out, and an upsert finds it',
    how: 'HTTP',
    setup: [
      'CREATE TABLE t(k, name, n DEFAULT 0)',
      "INSERT INTO t(k, name) VALUES(1, 'a'), (1, x'61')",
      "CREATE UNIQUE INDEX i ON t(k) WHERE name GLOB 'a*'",
    ],
    sql: "INSERT INTO t(k, name) VALUES(1, 'ab'), (1, x'6162') ON CONFLICT(k) WHERE name GLOB 'a*' DO UPDATE SET n = n + 1",
    check: 'SELECT quote(name), n FROM t ORDER BY rowid',
    expected: [
      ["'a'", 1],
      ["X'61'", 0],
      ["X'6162'", 0],
    ],
  },
  {
    name: 'a read finds a blob through a unique index with NOT LIKE',
    how: 'HTTP',
    setup: ['CREATE TABLE t(k, name)', "CREATE UNIQUE INDEX i ON t(k) WHERE name NOT LIKE 'a%'"],
    sql: "INSERT INTO t VALUES(1, x'61')",
    check: "SELECT k FROM t INDEXED BY i WHERE k = 1 AND name NOT LIKE 'a%'",
    expected: [[1]],
  },
  {
    name: 'an argument keeps its byte order mark',
    how: 'HTTP',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: 'INSERT INTO t(v) VALUES(?)',
    args: ['\ufeffid,name'],
    check: 'SELECT hex(v) FROM t',
    expected: [['EFBBBF69642C6E616D65']],
  },
  {
    name: 'a result keeps its byte order mark',
    how: 'libSQL',
    sql: "SELECT char(65279)||'k'",
    expected: [['\ufeffk']],
  },
  {
    name: 'an insert from a compound keeps its integers, also beside a time default',
    how: 'HTTP',
    setup: [
      'CREATE TABLE prices(x REAL)',
      'CREATE TABLE counts(x INTEGER)',
      'INSERT INTO prices VALUES(1.5)',
      'INSERT INTO counts VALUES(9007199254740993)',
      'CREATE TABLE t(v TEXT, at DEFAULT CURRENT_TIMESTAMP)',
    ],
    sql: 'INSERT INTO t(v) SELECT x FROM prices UNION ALL SELECT 5',
    check: 'SELECT v FROM t ORDER BY rowid',
    expected: [['1.5'], ['5']],
  },
  {
    name: 'a compound keeps a large integer behind a REAL column',
    how: 'HTTP',
    setup: [
      'CREATE TABLE prices(x REAL)',
      'CREATE TABLE counts(x INTEGER)',
      'INSERT INTO prices VALUES(1.5)',
      'INSERT INTO counts VALUES(9007199254740993)',
    ],
    sql: 'SELECT x FROM prices UNION ALL SELECT x FROM counts',
    expected: [[1.5], [{ $int: '9007199254740993' }]],
  },
  {
    name: 'RETURNING with a parameter keeps a text in a DATETIME column',
    how: 'HTTP',
    setup: ['CREATE TABLE t(due DATETIME, n)', "INSERT INTO t VALUES('next week',5)"],
    sql: 'UPDATE t SET n = n-1 RETURNING due, n < ?',
    args: [10],
    expected: [['next week', 1]],
  },
  {
    name: 'a table that the same batch creates keeps dates and booleans as they are',
    how: 'libSQL batch',
    sql: ['CREATE TABLE t(d DATE, ok BOOLEAN)', "INSERT INTO t VALUES('2024-02-03',7)", 'SELECT * FROM t'],
    expected: [['2024-02-03', 7]],
  },
  {
    name: 'a table that the same batch alters keeps dates as they are',
    how: 'libSQL batch',
    setup: ['CREATE TABLE t(d DATE)', "INSERT INTO t VALUES('2024-02-03')"],
    sql: ['ALTER TABLE t ADD x', 'SELECT * FROM t'],
    expected: [['2024-02-03', null]],
  },
  {
    name: 'a trigger uses the defaults of a table that was created again',
    how: 'HTTP',
    setup: [
      'CREATE TABLE t(id INTEGER PRIMARY KEY, v)',
      'CREATE TABLE audit(what, at DEFAULT CURRENT_TIMESTAMP)',
      'CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(what) VALUES(new.v); END',
      'DROP TABLE audit',
      'CREATE TABLE audit(what, at INTEGER DEFAULT (unixepoch()))',
    ],
    sql: 'INSERT INTO t(v) VALUES(1)',
    check: 'SELECT typeof(at) FROM audit',
    expected: [['integer']],
  },
  {
    name: 'a trigger uses the defaults of a table that was created after it',
    how: 'libSQL',
    setup: [
      'CREATE TABLE t(id INTEGER PRIMARY KEY, v)',
      'CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO audit(what) VALUES(new.v); END',
      'CREATE TABLE audit(what, at DEFAULT CURRENT_TIMESTAMP)',
    ],
    sql: 'INSERT INTO t(v) VALUES(1)',
    check: 'SELECT what, length(at) FROM audit',
    expected: [[1, 19]],
  },
  {
    name: "a trigger can use 'now' inside an expression",
    how: 'HTTP',
    setup: [
      'CREATE TABLE t(d, e)',
      "CREATE TRIGGER g AFTER INSERT ON t BEGIN UPDATE t SET e = datetime(coalesce(new.d,'now'),'+1 day') WHERE rowid = new.rowid; END",
    ],
    sql: 'INSERT INTO t(d) VALUES(NULL)',
    check: 'SELECT length(e) FROM t',
    expected: [[19]],
  },
  {
    name: 'a trigger can use "now" in double quotes',
    how: 'HTTP',
    setup: [
      'CREATE TABLE t(v, u)',
      'CREATE TRIGGER g AFTER INSERT ON t BEGIN UPDATE t SET u = datetime("now") WHERE rowid = new.rowid; END',
    ],
    sql: 'INSERT INTO t(v) VALUES(1)',
    check: 'SELECT length(u) FROM t',
    expected: [[19]],
  },
  {
    name: "a script can follow SQLite's recipe for rebuilding a table",
    how: 'libSQL script',
    setup: [
      'CREATE TABLE p(id INTEGER PRIMARY KEY, n)',
      'CREATE TABLE c(p REFERENCES p(id) ON DELETE CASCADE)',
      'INSERT INTO p VALUES(1,1)',
      'INSERT INTO c VALUES(1)',
    ],
    sql: 'PRAGMA foreign_keys=OFF; BEGIN; CREATE TABLE p2(id INTEGER PRIMARY KEY, n, m); INSERT INTO p2 SELECT id, n, 0 FROM p; DROP TABLE p; ALTER TABLE p2 RENAME TO p; PRAGMA foreign_key_check; COMMIT; PRAGMA foreign_keys=ON;',
    check: "SELECT (SELECT count(*) FROM c), (SELECT count(*) FROM pragma_table_info('p'))",
    expected: [[1, 3]],
  },
  {
    name: 'a script can use SAVEPOINT outside a transaction',
    how: 'libSQL script',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: 'SAVEPOINT a; INSERT INTO t(v) VALUES(1); RELEASE a;',
    check: 'SELECT v FROM t',
    expected: [[1]],
  },
  {
    name: 'a script can use VACUUM',
    how: 'libSQL script',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: 'INSERT INTO t(v) VALUES(1); VACUUM; INSERT INTO t(v) VALUES(2);',
    check: 'SELECT v FROM t',
    expected: [[1], [2]],
  },
  {
    name: 'a PRAGMA may follow a comment',
    how: 'libSQL',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: '/* app */ PRAGMA foreign_keys=ON',
    check: 'PRAGMA foreign_keys',
    expected: [[1]],
  },
  {
    name: 'a batch with a write shows a definition as it was written',
    how: 'libSQL batch',
    setup: ['CREATE TABLE t(a DEFAULT CURRENT_TIMESTAMP)'],
    sql: ['DELETE FROM t', "SELECT sql FROM sqlite_master WHERE name = 't'"],
    expected: [['CREATE TABLE t(a DEFAULT CURRENT_TIMESTAMP)']],
  },
  {
    name: 'an expression sees a default as it was written',
    how: 'HTTP',
    setup: ["CREATE TABLE t(a DEFAULT (datetime('now')))"],
    sql: "SELECT json_group_array(dflt_value) FROM pragma_table_info('t')",
    expected: [['["datetime(\'now\')"]']],
  },
  {
    name: 'RETURNING has declared types',
    how: 'libSQL types',
    setup: ['CREATE TABLE t(d DATETIME, r REAL)'],
    sql: ['INSERT INTO t VALUES(1,2) RETURNING d, r'],
    expected: [['DATETIME', 'REAL']],
  },
  {
    name: "an import and an export keep the owner's application_id",
    how: 'import a file',
    setup: ['PRAGMA application_id = 1196444487', 'CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: 'SELECT 1',
    check: 'PRAGMA application_id',
    checksExport: true,
    expected: [[1196444487]],
  },
  {
    name: 'RETURNING gives an infinity',
    how: 'HTTP',
    setup: ['CREATE TABLE t(name, best REAL DEFAULT 9e999)'],
    sql: "INSERT INTO t(name) VALUES('a') RETURNING best",
    expected: [[{ $real: 'Infinity' }]],
  },
  {
    name: '1e20 is an argument',
    how: 'HTTP',
    setup: ['CREATE TABLE t(v REAL)'],
    sql: 'INSERT INTO t VALUES(?)',
    args: [1e20],
    check: 'SELECT v FROM t',
    expected: [[1e20]],
  },
  {
    name: 'an imported script can turn foreign keys on',
    how: 'import a text',
    setup: [
      'PRAGMA foreign_keys=ON',
      'CREATE TABLE p(id INTEGER PRIMARY KEY, n)',
      'CREATE TABLE c(p REFERENCES p(id) ON DELETE CASCADE)',
      'INSERT INTO p VALUES(1,1)',
      'INSERT INTO c VALUES(1)',
      'DELETE FROM p',
      'INSERT INTO p VALUES(1,2)',
    ],
    sql: 'SELECT count(*) FROM c',
    expected: [[0]],
  },
  {
    name: 'an UPDATE can use randomblob()',
    how: 'HTTP',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)', 'INSERT INTO t(v) VALUES(NULL),(NULL)'],
    sql: 'UPDATE t SET v = lower(hex(randomblob(16))) WHERE id = 1',
    check: 'SELECT count(v) FROM t',
    expected: [[1]],
  },
  {
    name: "an import takes a view with 'now'",
    how: 'import a file',
    setup: [
      'CREATE TABLE s(e)',
      "INSERT INTO s VALUES('2999-01-01')",
      "CREATE VIEW live AS SELECT e FROM s WHERE e > datetime('now')",
    ],
    sql: 'SELECT e FROM live',
    expected: [['2999-01-01']],
  },
  {
    name: 'an import takes a row without its parent',
    how: 'import a file',
    setup: [
      'PRAGMA foreign_keys=OFF',
      'CREATE TABLE p(id INTEGER PRIMARY KEY, n)',
      'CREATE TABLE c(p REFERENCES p(id) ON DELETE CASCADE)',
      'INSERT INTO c VALUES(5)',
    ],
    sql: 'SELECT p FROM c',
    expected: [[5]],
  },
  {
    name: 'PRAGMA optimize is accepted',
    how: 'libSQL',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: 'PRAGMA optimize',
    check: 'SELECT count(*) FROM t',
    expected: [[0]],
  },
  {
    name: 'EXISTS works with OFFSET',
    how: 'HTTP',
    setup: [
      'CREATE TABLE users(id INTEGER PRIMARY KEY)',
      'CREATE TABLE posts(user_id)',
      'INSERT INTO users VALUES (1),(2),(3)',
      'INSERT INTO posts VALUES (1),(1),(1),(2),(2),(3)',
    ],
    sql: 'SELECT id FROM users u WHERE EXISTS (SELECT 1 FROM posts WHERE user_id = u.id) ORDER BY id LIMIT 2 OFFSET 2',
    expected: [[3]],
  },
  {
    name: 'EXISTS works inside EXISTS',
    how: 'HTTP',
    setup: [
      'CREATE TABLE a(k)',
      'CREATE TABLE b(x)',
      'CREATE TABLE c(p,q)',
      'INSERT INTO a VALUES (1)',
      'INSERT INTO b VALUES (7),(8)',
      'INSERT INTO c VALUES (8,1)',
    ],
    sql: 'SELECT k FROM a WHERE EXISTS (SELECT 1 FROM b WHERE EXISTS (SELECT 1 FROM c WHERE p = x AND q = k))',
    expected: [[1]],
  },
  {
    name: 'last_insert_rowid() stays after an upsert that updated',
    how: 'libSQL batch',
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY, v)'],
    sql: [
      "INSERT INTO t VALUES (6,'a')",
      "INSERT INTO t VALUES (6,'b') ON CONFLICT(id) DO UPDATE SET v = excluded.v",
      'SELECT last_insert_rowid()',
    ],
    expected: [[6]],
  },
  ...(['libSQL script', 'libSQL transaction'] as const).map((how) => ({
    name: `last_insert_rowid() is 0 after the insert of that id, in a ${how}`,
    how,
    setup: ['CREATE TABLE t(id INTEGER PRIMARY KEY)', 'CREATE TABLE seen(id)'],
    sql: ['INSERT INTO t VALUES (6);', 'INSERT INTO t VALUES (0);', 'INSERT INTO seen VALUES (last_insert_rowid())'],
    check: 'SELECT id FROM seen',
    expected: [[0]],
  })),
]
