import { asReal, type JsonRows, type SqlArgument, type SqlValue } from '@dbcluster/protocol'
import { Catalog, realArgumentsOf, withRealTexts } from '@dbcluster/sql'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import sqlite3InitModule, { type Database } from '@sqlite.org/sqlite-wasm'
import { Connection, FileReader, type ReadStatement } from '../src/index.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

const LONG = 1735689600123456
const VALUES = [LONG, 0.1 + 0.2, -1e-7 / 3, 98.58825367410995]
const TEXTS = ['1.73568960012346e+15', '0.3', '-3.33333333333333e-08', '98.5882536741099', '98.58825367411']
const REALS = [...VALUES, 1, 1e15 - 0.125, 1e17].map((value) => `(${value.toExponential()})`)
const SCHEMA = `CREATE TABLE t (id INTEGER PRIMARY KEY, k TEXT, n NUMERIC, r REAL, x, c VARCHAR(30) COLLATE RTRIM);
  INSERT INTO t SELECT NULL, v, v, v, v, v FROM (SELECT column1 AS v FROM (VALUES ${TEXTS.map((text) => `('${text}')`)},
    ('${LONG}.0'), ('${0.1 + 0.2}'), ('0.3 '), ('a'), (NULL)));
  INSERT INTO t SELECT NULL, NULL, column1, column1, column1, NULL FROM (VALUES ${REALS}, (9e999), (7));
  CREATE TABLE u (id INTEGER PRIMARY KEY, k REAL); INSERT INTO u SELECT id, r FROM t;
  CREATE TABLE w (name TEXT, doc JSON, mail, at DATETIME); INSERT INTO w SELECT k, '{"a":{"b":0.30000000000000004}}', 'A', r FROM t;
  CREATE INDEX by_k ON t (k); CREATE INDEX by_r ON t (r); CREATE INDEX partly ON t (c) WHERE id > 0;
  CREATE INDEX by_mail ON w (LOWER("mail")); CREATE INDEX by_a ON w (json_extract(doc, '$.a')); CREATE INDEX by_at ON w (at);
  CREATE VIRTUAL TABLE f USING fts5(body, tokenize = trigram); INSERT INTO f VALUES ('a 123 b'), ('0.3');
  CREATE TABLE m (s STRING COLLATE NOCASE, x, k TEXT COLLATE NOCASE);
  INSERT INTO m VALUES ('Ab', 1, 'a'), ('aB', 1.0, 'a'), ('B', '1.5', 'a'), ('a', 1.5, 'a'), ('c', 'A', 'a');
  CREATE VIEW v AS SELECT id, k AS name FROM t;
  CREATE VIEW shown (id, text, cast_text, twice) AS SELECT id, k || '', CAST(k AS TEXT), k * 1 FROM u;
  CREATE VIEW "outer ""view" AS WITH s AS (SELECT * FROM shown) SELECT text, length(twice) FROM s;
  CREATE VIEW texts AS SELECT k || '' FROM u; CREATE VIEW circle AS SELECT a || '' AS a FROM circle`
const LIMITS = { rowsMax: 1_000, bytesMax: 1_000_000 }

/** It has the SQLite of rqlite 8.43.4. */
let writer: Database
const written = new WrittenFile()
written.write(SCHEMA)
const native = new Connection(written.file, LIMITS.bytesMax)
const reader = new FileReader({ program: readerProgram(), processesMax: 1, budgetMs: 5_000 })
beforeAll(async () => {
  writer = new (await sqlite3InitModule({ print: () => undefined })).oo1.DB(':memory:')
  writer.exec(SCHEMA)
})
afterAll(async () => {
  writer.close()
  native.close()
  await reader.close()
  written.remove()
})

const statementOf = (sql: string, values: readonly SqlArgument[] = []): ReadStatement => ({
  sql,
  params: values as SqlValue[],
  realArguments: realArgumentsOf(sql, values),
})
const plainly = (rows: unknown): unknown =>
  JSON.parse(JSON.stringify(rows, (_, value) => (typeof value === 'bigint' ? Number(value) : value)))
const rowsOf = ({ rows }: JsonRows): unknown => plainly(JSON.parse(rows))
const writtenRows = (sql: string): unknown => plainly(writer.selectArrays(sql))

const expectRowsOfWrite = (sql: string, literal = sql, values: readonly SqlArgument[] = []): void => {
  const { columns, types } = native.read({ sql, params: [], describesOnly: true }, LIMITS)
  const typed = native.read({ ...statementOf(sql, values), withTypes: true }, LIMITS)
  const rows = writtenRows(literal)
  expect([values, typed.columns, typed.types, rowsOf(typed)]).toEqual([values, columns, types, rows])
  expect(rowsOf(native.read(statementOf(sql, values), LIMITS))).toEqual(rows)
}

const OF_VALUE = [
  ..."X || '';'' || -X;CAST(X AS VARCHAR(3));hex(CAST(X AS BLOB));CAST(X AS REAL) || CAST(X AS INT);quote(X)".split(
    ';',
  ),
  ...'length hex upper trim octet_length unicode concat'.split(' ').map((name) => `${name}(X)`),
  ..."substr(X, 2);instr(X, 4);replace(X, 3, X);concat_ws('-', X, X);X LIKE '%3';X NOT GLOB '*[4]';like(X, '0.3')".split(
    ';',
  ),
  ..."printf('%% %*s %.2f %q', 3, X, X, X);printf('%s' || ' %.1f', X, X);group_concat(X, X);group_concat(DISTINCT X) FILTER (WHERE id > 12)".split(
    ';',
  ),
  ..."json_array(X, json('[1]'));json_object(concat('a', X), X);json_quote(X);json(jsonb_array(X));json_group_array(X)".split(
    ';',
  ),
  ..."json_set('{}', '$.a', X);json_group_object(id, X) OVER (ORDER BY id);(SELECT X) || '';max(X, 0) || ''".split(';'),
  ..."CASE WHEN id THEN X END || '';lower(abs(upper(X)));(X COLLATE NOCASE) || '' = 'A';json_valid(X) || sum(X)".split(
    ';',
  ),
]

test.each(OF_VALUE)('a read makes the text of a write from a column, an argument and a literal: %s', (expression) => {
  const query = (value: string): string => `SELECT ${expression.replaceAll('X', value)} /* named */ FROM t`
  for (const column of ['r', 't.x', 'n', '(r * 1)']) expectRowsOfWrite(query(column))
  for (const value of VALUES) {
    const literal = query(`(${value.toExponential()})`)
    expectRowsOfWrite(literal)
    expectRowsOfWrite(query('?'), literal, Array(expression.split('X').length - 1).fill(asReal(value)))
  }
})

test.each([
  'SELECT * FROM shown',
  'SELECT main.shown.text, (main.shown.id) FROM main.shown WHERE main.shown.id > 2',
  'SELECT o.*, 1 FROM "outer ""view" o',
  "WITH u AS (SELECT 1 AS id, 2 AS k) SELECT * FROM shown WHERE cast_text = '0.3'",
  'SELECT k IN texts FROM t',
  'SELECT w.name, shown.id FROM w JOIN shown ON twice = name ORDER BY 1, 2',
  'SELECT id FROM shown WHERE cast_text = 0.1 + 0.2',
  'SELECT t.id, u.id FROM t, u WHERE t.k = u.k * 1 OR t.k = u.k OR t.c IN (u.k, 1) ORDER BY 1, 2',
  'SELECT id FROM t WHERE k IN (SELECT k * 1 AS z FROM u WHERE z > 0 ORDER BY z LIMIT 3) ORDER BY id',
  'SELECT id FROM t WHERE (k, id) IN (SELECT +k, 2 FROM u) OR (c, 1) = (SELECT 0.1 + 0.2, 1) ORDER BY id',
  "SELECT name FROM w WHERE name = doc ->> '$.a.b'",
  "SELECT json_array(json_extract(doc, '$.a'), doc ->> '$.a.b') FROM w WHERE json_extract(doc, '$.a') > ''",
  "SELECT value || '' FROM w, json_tree(doc) WHERE type = 'real'",
  "SELECT * FROM (SELECT r || '' FROM t) UNION SELECT k || '' FROM u ORDER BY k || ''",
  "SELECT z || '' FROM (SELECT * FROM (SELECT id, 1 AS one FROM t) JOIN (SELECT id, k AS z FROM u) USING (id))",
  "WITH RECURSIVE s(a, b) AS (SELECT 1, 0.1 + 0.2 UNION ALL SELECT b, a FROM s LIMIT 3) SELECT a || '' FROM s",
  "SELECT (SELECT y FROM (SELECT r || '' AS y), (SELECT 'other' AS r)) FROM t",
  "SELECT column1 || '' FROM (VALUES ('a'), (1 / 3.0))",
  "SELECT highlight(f, 0, '<', '>'), rank || '' FROM f WHERE f MATCH '123' OR body LIKE '%0.3%' AND 0",
  "WITH unused AS (SELECT a || '' FROM circle, unused) SELECT 1",
  "SELECT s FROM m WHERE CAST(s AS TEXT) = 'ab'",
  'SELECT x FROM m WHERE (CAST(x AS TEXT)) = k',
  'SELECT json_group_array(DISTINCT x) FROM m',
  'SELECT json_group_array(DISTINCT k) FROM u WHERE id < 6',
  'SELECT * FROM shown NOT INDEXED',
  'SELECT count(*) FROM shown AS a NOT INDEXED JOIN shown ON a.text IS NOT NULL',
  "SELECT r -> '$', r ->> 'a', r -> 0, json_extract(r, '$.a', '$') FROM t WHERE r < 9e999",
])('a read has the rows of a write: %s', (sql) => expectRowsOfWrite(sql))

const CONDITIONS = [
  ...['k', 'n', 'r', 'x', 'c'].flatMap((column) => [`${column} = ?1`, `${column} < ?1`, `${column} IN (7, (?1), 'a')`]),
  '?1 IS NOT (t.k COLLATE NOCASE)',
  'k NOT BETWEEN ?1 AND ?1',
  '?1 BETWEEN k AND c',
  'k = -(-?1)',
  '+k = ?1',
  'k NOT IN (?1, NULL) IS NULL',
  'k IN (?1, id)',
  '(k, id) >= (?1, 0)',
  '(k, c) IN ((?1, ?1), (1, 2))',
  '(k, c) IN (VALUES (?1, ?1), (1, 2))',
  'k IN (VALUES (?1))',
  'CASE k WHEN ?1 THEN 1 END',
  'CASE WHEN k THEN ?1 END = r',
  '?1 IN (SELECT name FROM v WHERE v.id = t.id)',
  '?1 IN (k, r)',
  '(SELECT name FROM v WHERE v.id = t.id) = ?1',
  'EXISTS (SELECT 1 FROM u WHERE u.id = t.id AND (k = ?1 OR t.k = ?1))',
]

test.each([
  ...CONDITIONS.map((condition) => `SELECT id FROM t WHERE ${condition} ORDER BY id`),
  'SELECT id FROM t INDEXED BY partly WHERE id > 0 AND c = ?1 ORDER BY id',
  'SELECT v.id, name = ?1 FROM u LEFT JOIN v ON v.id = u.id AND name >= ?1 ORDER BY u.id',
  'SELECT j.id FROM (t JOIN (SELECT 1) ON k = ?1) AS j, u WHERE u.id = j.id',
  'SELECT k AS alias FROM t WHERE alias = ?1',
  'SELECT id, sum(r) AS total FROM t GROUP BY id HAVING total = ?1 OR k = ?1',
  'SELECT id FROM t ORDER BY k = ?1, id',
  'SELECT id, sum(r) OVER (ORDER BY id) AS running FROM t ORDER BY running > ?1, id',
  'SELECT r = ?1 FROM t UNION SELECT 2 ORDER BY r = ?1',
  'SELECT s."k = ?1" FROM (SELECT id, k = ?1 FROM t) AS s ORDER BY id',
  'SELECT id FROM (SELECT id, k FROM t UNION ALL SELECT id, name FROM v) WHERE k = ?1',
  'WITH u AS (SELECT id, k FROM t) SELECT * FROM (WITH b AS (SELECT * FROM u) SELECT id FROM b WHERE k = ?1)',
  'WITH RECURSIVE s(i, k) AS (SELECT 0, k FROM t UNION ALL SELECT i + 1, k FROM s WHERE i < 1 AND k = ?1) SELECT sum(i) FROM s',
  "SELECT id FROM t WHERE k = ?1 AND EXISTS (SELECT 1 FROM json_each('[0]') WHERE value <> ?1)",
])('a read compares as a write does, with an argument and with a literal: %s', (sql) => {
  for (const value of VALUES) {
    const literal = sql.replaceAll('?1', `(${value.toExponential()})`)
    expectRowsOfWrite(sql, literal, [asReal(value)])
    expectRowsOfWrite(literal)
  }
})

test.each<[string, SqlArgument[], string]>([
  ['SELECT * FROM t WHERE k = ?', [0.1 + 0.2], 'by_k (k=?)'],
  ['SELECT * FROM t WHERE k IN (?, 2)', [0.1 + 0.2], 'by_k (k=?)'],
  ['SELECT t.id FROM u CROSS JOIN t ON t.k = u.k * 2', [], 'by_k (k=?)'],
  ['WITH s AS (SELECT * FROM t) SELECT * FROM s WHERE r BETWEEN ? AND 7 ORDER BY r', [0.1 + 0.2], 'by_r (r>? AND r<?)'],
  ['SELECT length(at) FROM w AS a WHERE lower((a.mail)) = ?', ['a'], 'by_mail (<expr>=?)'],
  ["SELECT 1 FROM w WHERE json_extract(doc, '$.a') = 1", [], 'by_a (<expr>=?)'],
  ["SELECT 1 FROM (SELECT doc AS body FROM w) WHERE json_extract(body, '$.a') = 1", [], 'by_a (<expr>=?)'],
  ["SELECT 1 FROM w WHERE at GLOB '2024-01*'", [], 'by_at (at>? AND at<?)'],
  ["SELECT 1 FROM v WHERE name GLOB '0.*'", [], 'by_k (k>? AND k<?)'],
  ["SELECT 1 FROM f WHERE body LIKE '%123%'", [], 'INDEX 0:L0'],
  ['SELECT * FROM shown WHERE id = 1', [], 'INTEGER PRIMARY KEY (rowid=?)'],
])('an index still serves %s', (sql, values, search) => {
  const resultOf = (query: string, ...params: string[]): string =>
    JSON.parse(native.read({ sql: query, params }, LIMITS).rows)[0][0]
  const rewritten = withRealTexts(sql, realArgumentsOf(sql, values), new Catalog(resultOf))
  expect(native.read(statementOf(`EXPLAIN QUERY PLAN ${rewritten}`, values), LIMITS).rows).toContain(search)
})

test('a chain of JSON paths does not multiply a query', () => {
  const sql = `SELECT doc${" ->> 'a' ->> 0".repeat(3)} FROM w`
  const catalog = new Catalog((query, ...params) => JSON.parse(native.read({ sql: query, params }, LIMITS).rows)[0][0])
  expect(withRealTexts(sql, realArgumentsOf(sql, []), catalog).length).toBe(sql.length)
})

test('the calling process gives those texts too, also after a change of the schema and of the arguments', async () => {
  const here = async (statement: ReadStatement): Promise<unknown> => {
    for (const job = { file: written.file, statement, limits: LIMITS }; ; await new Promise(setImmediate)) {
      const outcome = reader.readNow(job)
      if (outcome !== 'new' && outcome !== 'busy')
        return typeof outcome === 'string' ? outcome : [outcome.columns, rowsOf(outcome)]
      await reader.read(job, { signal: new AbortController().signal })
    }
  }
  const sql = "SELECT r || '', json_array(r) FROM t"
  expect(await here(statementOf(sql))).toEqual([["r || ''", 'json_array(r)'], writtenRows(sql)])
  const lookup = 'SELECT id FROM t WHERE k = ?'
  expect(await here(statementOf(lookup, ['a']))).toEqual([['id'], [[9]]])
  expect(await here(statementOf(lookup, [asReal(LONG)]))).toEqual([['id'], [[1]]])
  expect(await here({ sql: lookup, params: [asReal(LONG) as SqlValue] })).toEqual([['id'], [[6]]])
  const shown = statementOf('SELECT * FROM texts LIMIT 1')
  for (const [view, text] of [
    ["1 / 3.0 || ''", 1 / 3],
    ["(1 / 3.0) || ''", '0.333333333333333'],
  ]) {
    written.write(`DROP VIEW texts; CREATE VIEW texts(a) AS SELECT ${view}`)
    expect([await here(shown), rowsOf(native.read(shown, LIMITS))]).toEqual([[['a'], [[text]]], [[text]]])
  }
})

test('any REAL gets the text of a write', () => {
  const reals = Array.from({ length: 900 }, (_, at) => Number(`${Math.sin(at).toFixed(at % 19)}e${(at % 48) - 30}`))
  const sql = `SELECT column1 || '', quote(column1) FROM (VALUES ${reals.map(() => '(? * 1.0)')})`
  expect(rowsOf(native.read(statementOf(sql, reals), LIMITS))).toEqual(writer.selectArrays(sql, reals))
})

test('a read has the digits of its own SQLite where rqlited has those too', async () => {
  const newer = new FileReader({ program: readerProgram(), processesMax: 1, writerVersion: '3.53.2' })
  const job = { file: written.file, statement: statementOf("SELECT (0.1 + 0.2) || ''"), limits: LIMITS }
  const { rows } = await newer.read(job, { signal: new AbortController().signal }).finally(() => newer.close())
  expect(rows).toBe('[["0.30000000000000004"]]')
})
