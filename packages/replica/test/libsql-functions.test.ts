import type { RowsResult, SqlArgs, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'

const database = 'users'
const INDEX = "CREATE INDEX near ON docs(libsql_vector_idx(e, 'metric=cosine'))"
let rqlited: TestReplica
let world: World

const execute = (sql: string, args: SqlArgs = []) =>
  world.result<WriteResult>({ op: 'execute', database, statement: { sql, args } } as never)

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  const statements = [
    'CREATE TABLE docs(id INTEGER PRIMARY KEY, name TEXT, e F32_BLOB(2))',
    INDEX,
    "CREATE INDEX far ON docs(libsql_vector_idx(e, 'metric=l2')) WHERE docs.id > 1",
    "INSERT INTO docs VALUES (1, 'a1', vector32('[1,0]')), (2, 'b2', '[0,1]'), (4, 'dd', NULL)",
    'CREATE TABLE asks(ask INTEGER PRIMARY KEY, name TEXT, type, k)',
    "INSERT INTO asks VALUES (1, 'a1', '[0,1]', 1), (2, 'b2', '[1,0]', 2)",
    'CREATE TABLE keyed(id PRIMARY KEY, e "F32_BLOB(2)") WITHOUT ROWID',
    'CREATE INDEX by_key ON keyed(libsql_vector_idx(e))',
    "INSERT INTO keyed VALUES (x'00ff', '[1,0]'), ('[1]', '[1,1]'), (0.1 + 0.2, '[0,1]'), (9007199254740993, '[-1,0]')",
  ].map((sql) => ({ sql }))
  await world.result({ op: 'transaction', database, statements })
  await execute('INSERT INTO docs VALUES (3, :v, vector(:v))', { v: '[9,9]' })
})
afterAll(() => rqlited.stop())

test('a read and a write convert UUIDs alike', async () => {
  const text = '018bcfe5-687b-7abc-8def-0123456789ab'
  const values = [
    `'${text}'`,
    `'{${text.toUpperCase()}}'`,
    `unhex('${text}', '-')`,
    'uuid4()',
    `'${text}0'`,
    "'x'",
    "x'00'",
    '5',
    'NULL',
  ]
  const forms = 'uuid_str(v), uuid_str(uuid_blob(v)), uuid7_timestamp_ms(v)'
  await execute('CREATE TABLE ids (v, text AS (uuid_str(v)))')
  const { rows } = await execute(`INSERT INTO ids VALUES (${values.join('), (')}) RETURNING text, ${forms}`)
  expect(rows?.slice(0, 3)).toEqual(Array(3).fill([text, text, text, 1_700_000_000_123]))
  expect(rows?.slice(4)).toEqual(Array(5).fill([null, null, null, null]))
  const statement = { sql: `SELECT text, ${forms} FROM ids` }
  expect((await world.result<RowsResult>({ op: 'query', database, statement })).rows).toEqual(rows)
})

test.each<[string, SqlArgs, unknown]>([
  ['SELECT name FROM docs WHERE name REGEXP ?', ['[0-9]$'], [['a1'], ['b2']]],
  ['SELECT * FROM generate_series(?, 1, ?)', [10, -4], [[10], [6], [2]]],
  ['SELECT value AS step FROM generate_series(1, 2) ORDER BY step DESC', [], [[2], [1]]],
  ['SELECT (SELECT value + t.step FROM generate_series(5, 6)) FROM (SELECT 7 AS step) AS t', [], [[12]]],
  ['SELECT (SELECT max(rowid) FROM asks) FROM generate_series(1, 1)', [], [[2]]],
  ['SELECT rowid FROM generate_series(1, 1), (SELECT 7 AS rowid)', [], [[7]]],
  ['SELECT generate_series.value FROM generate_series(7) LIMIT 1', [], [[7]]],
  ['SELECT (SELECT sum(value) FROM generate_series(1, id)) FROM docs WHERE id IN generate_series(3, 9, 2)', [], [[6]]],
  ["SELECT count(*) FROM generate_series(1, 3) WHERE value = '2' OR value = CAST(3 AS TEXT)", [], [[0]]],
  ['SELECT count(*) FROM (SELECT 1 FROM generate_series(-9223372036854775807, -1 << 63, -1) LIMIT 9)', [], [[2]]],
  ['SELECT hex(e), vector_extract(e), name FROM docs WHERE id = 3', [], [['0000104100001041', '[9,9]', '[9,9]']]],
  ["SELECT * FROM vector_top_k('near', vector32(?), ?)", ['[1,0.1]', 9], [[1], [3], [2]]],
  ['SELECT d.id FROM vector_top_k(:i, :v, 9) k JOIN docs d ON k.rowid = d.rowid', { i: 'far', v: '[9,8]' }, [[3], [2]]],
  ["SELECT vector_distance_cos(e, ?), vector_distance_l2('[4,4]', e) FROM docs WHERE id = 1", ['[0,3]'], [[1, 5]]],
  [
    "SELECT (SELECT id FROM vector_top_k('near', (SELECT column2 FROM (VALUES ('a1', '[0,1]'), ('b2', '[1,0]')) WHERE column1 = name), 1)) FROM asks",
    [],
    [[2], [1]],
  ],
  ["SELECT (SELECT id FROM vector_top_k('near', (SELECT e), 1)) FROM docs WHERE id < 4", [], [[1], [2], [3]]],
  ["SELECT (SELECT id FROM vector_top_k('near', iif(rowid = 1, '[0,1]', '[1,0]'), 1)) FROM asks", [], [[2], [1]]],
  [
    "SELECT (SELECT group_concat(id) FROM vector_top_k('near', s.e, 2)) FROM docs s WHERE s.id < 3",
    [],
    [['1,3'], ['2,3']],
  ],
  ["SELECT ask FROM asks WHERE 3 IN vector_top_k('near', type, k)", [], [[2]]],
  ["SELECT v.* FROM vector_top_k('near', '[1,0]', 1) v JOIN docs d ON d.rowid = v.rowid", [], [[1]]],
  ["SELECT x.rowid, * FROM (SELECT rowid, * FROM vector_top_k('near', '[0,1]', 1) WHERE oid > 0) x", [], [[2, 2, 2]]],
  ["SELECT (SELECT _rowid_ FROM vector_top_k('near', '[1,1]', 1), (SELECT 1)) FROM asks", [], [[3], [3]]],
  ["SELECT (SELECT v.rowid FROM asks v WHERE k = 1) FROM vector_top_k('near', '[1,1]', 1) v", [], [[1]]],
  ["SELECT v.id FROM docs s CROSS JOIN vector_top_k('near', s.e, ?) v WHERE s.id = 3", [2], [[3], [1]]],
  [
    "SELECT d.name, v.rowid FROM docs s, vector_top_k('near', s.e, 3) v JOIN docs d ON d.id = v.id WHERE s.id = 2 AND d.id <> s.id",
    [],
    [
      ['[9,9]', 3],
      ['a1', 1],
    ],
  ],
  [
    "SELECT * FROM asks CROSS JOIN vector_top_k('near', type, k)",
    [],
    [
      [1, 'a1', '[0,1]', 1, 2],
      [2, 'b2', '[1,0]', 2, 1],
      [2, 'b2', '[1,0]', 2, 3],
    ],
  ],
  [
    "SELECT ask, v.* FROM asks LEFT JOIN vector_top_k('near', type, k) v ON id = 3 OR 0",
    [],
    [
      [1, null],
      [2, 3],
    ],
  ],
  [
    "WITH json_each(q) AS (SELECT '[0,1]') SELECT id, name FROM json_each JOIN vector_top_k('near', q, 2) JOIN docs USING (id)",
    [],
    [
      [2, 'b2'],
      [3, '[9,9]'],
    ],
  ],
  ["SELECT DISTINCT count(*) OVER () FROM asks JOIN vector_top_k('near', type, 2)", [], [[4]]],
  [
    "SELECT * FROM (SELECT 2 AS id) JOIN vector_top_k('near', (SELECT e FROM docs WHERE id = 3), 3) USING (id)",
    [],
    [[2]],
  ],
  [
    "SELECT typeof(id) FROM asks JOIN vector_top_k('by_key', type, 9) JOIN keyed USING (id) WHERE ask = 2",
    [],
    [['blob'], ['text'], ['real'], ['integer']],
  ],
  ["SELECT sql FROM sqlite_master WHERE sql LIKE '%(libsql_vector_idx(e, ''metric=cos%'", [], [[INDEX]]],
])('%s has one answer alone, in a batch and in an open transaction', async (sql, args, rows) => {
  const statement = { sql, args }
  const alone = await world.result<RowsResult>({ op: 'query', database, statement } as never)
  expect(alone.rows).toEqual(rows)
  const answer = { columns: alone.columns, rows }
  const batch = await world.result({ op: 'batch', database, statements: [statement, statement] } as never)
  expect(batch).toMatchObject({ results: [answer, answer] })
  const statements = [{ sql: 'UPDATE docs SET name = name' }, statement]
  const open = await world.result({ op: 'interact', database, statements, end: 'rollback' } as never)
  expect(open).toMatchObject({ results: [{}, answer] })
})

test.each([
  ["INSERT INTO docs(e) VALUES (vector32('[1,2,3]'))", 'SQL_ERROR', 'dimensions are different: 3 != 2'],
  ['UPDATE docs SET e = \'["a",1]\'', 'SQL_ERROR', 'this text value is no vector'],
  ["UPDATE docs SET e = vector32('[1,x]')", 'SQL_ERROR', "invalid float at position 1: 'x'"],
  ['CREATE INDEX i ON docs(libsql_vector_idx(name))', 'SQL_FORBIDDEN', 'unexpected vector column type'],
  ["SELECT * FROM vector_top_k('none', '[1,2]', 1)", 'SQL_ERROR', 'no such vector index: none'],
  ["SELECT * FROM vector_top_k('near', '[1]', 1)", 'SQL_ERROR', 'same length: 2 != 1'],
  ["DELETE FROM docs WHERE name NOT REGEXP 'a'", 'SQL_FORBIDDEN', 'regexp()'],
  ["CREATE TABLE c(x CHECK (x REGEXP 'a'))", 'SQL_FORBIDDEN', 'regexp()'],
  ["DELETE FROM docs WHERE vector_distance_cos(e, '[1,2]') > 1", 'SQL_FORBIDDEN', 'vector_distance_cos()'],
  ["DELETE FROM docs WHERE id IN (SELECT id FROM vector_top_k('near', '[1,2]', 1))", 'SQL_FORBIDDEN', 'vector_top_k()'],
  ['UPDATE docs SET e = vector32(name)', 'SQL_FORBIDDEN', 'vector32()'],
  ['UPDATE docs SET e = vector32(json(name))', 'SQL_FORBIDDEN', 'vector32()'],
  ["UPDATE docs SET e = vector32(json('[1,'))", 'SQL_ERROR', 'malformed JSON'],
  ["UPDATE docs SET e = vector32(x'00')", 'SQL_ERROR', 'a blob of 1 bytes'],
  ["CREATE TABLE c(e DEFAULT (vector32(json('[1]'))))", 'SQL_FORBIDDEN', 'vector32()'],
  ["SELECT id FROM asks JOIN vector_top_k('near', type, -k)", 'SQLITE_MISMATCH', 'datatype mismatch'],
  ["SELECT DISTINCT id FROM asks LEFT JOIN vector_top_k('near', type, 1)", 'SQL_FORBIDDEN', 'beside DISTINCT'],
  ["SELECT id FROM asks FULL JOIN vector_top_k('near', type, 1)", 'SQL_FORBIDDEN', 'a RIGHT or FULL JOIN'],
  ["SELECT 1 FROM docs s JOIN vector_top_k('near', s.e, 1) USING (id)", 'SQL_FORBIDDEN', 'USING or NATURAL'],
  ["SELECT * FROM asks JOIN vector_top_k('near', type, 1) JOIN docs USING (id)", 'SQL_FORBIDDEN', 'beside *'],
  ['SELECT (SELECT max(rowid) FROM generate_series(5, 6)) FROM asks', 'SQL_FORBIDDEN', 'has no rowid'],
  ['SELECT (SELECT rowid AS rowid FROM generate_series(5, 6)) FROM asks', 'SQL_FORBIDDEN', 'has no rowid'],
  ['SELECT (SELECT (SELECT rowid) FROM generate_series(5, 6)) FROM asks', 'SQL_FORBIDDEN', 'has no rowid'],
  ['SELECT (SELECT rowid FROM generate_series(5, 6), (SELECT 1)) FROM asks', 'SQL_FORBIDDEN', 'has no rowid'],
  ['SELECT (SELECT step FROM generate_series(5, 6)) FROM (SELECT 7 AS step)', 'SQL_FORBIDDEN', 'has no step'],
  ['SELECT * FROM docs, generate_series(1, id)', 'SQL_FORBIDDEN', 'cannot take a column'],
  ["SELECT vec_length('[1]')", 'SQL_FORBIDDEN', 'sqlite-vec'],
])('%s fails with its reason', (sql, code, words) =>
  expect(execute(sql)).rejects.toMatchObject({ code, message: expect.stringContaining(words) }),
)

test.each<[string, SqlArgs]>([
  ['vector32(json(?))', ['[1, 2]']],
  ["vector32(X'0000803F00000040')", []],
  ["vector('[' || :a || ',' || :b || ']')", { a: 1, b: 2 }],
  ["vector32(json_extract(?, '$.e'))", ['{"e":[1,2]}']],
  ["vector32(replace(replace(trim(?), '{', '['), '}', ']'))", [' {1,2} ']],
  ['vector32(CASE WHEN ? THEN json_array(1, 2) ELSE zeroblob(8) END)', [1]],
  ['vector32(vector32(?))', ['[1,2]']],
  ["iif(?1 ISNULL, vector32(unhex('0000803F00000040')), vector32(json(?1)))", [null]],
])('a write takes the constant %s', async (vector, args) => {
  await execute(`UPDATE docs SET e = ${vector} WHERE id = 4`, args)
  const { rows } = await execute('SELECT hex(e) FROM docs WHERE id = 4')
  await execute('UPDATE docs SET e = NULL WHERE id = 4')
  expect(rows).toEqual([['0000803F00000040']])
})

test.each(['[\n  -1,\n  -2\n]', ' \t[-1,-2]\r\n', '[-.5,-1.]', '[-01,\v-.2E+1\f]', '[+0,-1e-0]'])(
  'an index takes the text %j, and a search finds it',
  async (text) => {
    await execute('UPDATE docs SET e = ? WHERE id = 4', [text])
    const { rows } = await execute("SELECT id FROM vector_top_k('near', '[-1,-2]', 1)")
    await execute('UPDATE docs SET e = NULL WHERE id = 4')
    expect(rows).toEqual([[4]])
  },
)

test.each(['[1,2,]', '[1 2,3]', '[.,1]', '[1,-.e1]', '[1e,2]', '[1.2.3,4]', '[+-1,2]', '[1,[2]]', '[1,2]x', '[]', ''])(
  'an index refuses the text %j, which would break each search',
  (text) =>
    expect(execute('UPDATE docs SET e = ?', [text])).rejects.toMatchObject({
      message: expect.stringContaining('vector index(insert)'),
    }),
)

test('vector32 of NULL fails only where it is evaluated', async () => {
  const guarded = 'UPDATE docs SET e = CASE WHEN ?1 NOTNULL THEN vector32(?1) END WHERE id = 4'
  expect(await execute(guarded, [null])).toMatchObject({ rowsAffected: 1 })
  const plain = execute('UPDATE docs SET e = vector32(?)', [null])
  await expect(plain).rejects.toMatchObject({ message: expect.stringContaining('got NULL') })
})

test('a transaction with a write refuses a search, and takes a series', async () => {
  const withWrite = (sql: string) =>
    world.result({ op: 'transaction', database, statements: [{ sql: 'UPDATE docs SET name = name' }, { sql }] })
  for (const sql of ["SELECT id FROM vector_top_k('near', '[1,2]', 1)", "SELECT 'a' REGEXP 'a'"])
    await expect(withWrite(sql)).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
  const series = await withWrite("SELECT *, hex(vector32('[1]')) FROM generate_series(1, 1)")
  expect(series).toMatchObject({
    results: [{}, { columns: ['value', "hex(vector32('[1]'))"], rows: [[1, '0000803F']] }],
  })
})

test('a read beside a write in a batch has uuid()', async () => {
  const sqls = ['UPDATE docs SET name = name', 'SELECT length(uuid())', 'SELECT count(DISTINCT uuid()) FROM docs']
  const many = 'SELECT count(DISTINCT u) FROM (SELECT uuid() AS u FROM generate_series(1, 3000))'
  expect(
    await world.result({ op: 'batch', database, statements: [...sqls, many].map((sql) => ({ sql })) }),
  ).toMatchObject({
    results: [{}, { columns: ['length(uuid())'], rows: [[36]] }, { rows: [[4]] }, { rows: [[3000]] }],
  })
})

test('an index of vectors follows a renamed column, and a write can use a series', async () => {
  await execute('ALTER TABLE docs RENAME e TO embedding')
  await execute("INSERT INTO docs SELECT value, 'new', vector32(?) FROM generate_series(5, 6)", ['[-1,0]'])
  expect((await execute("SELECT id FROM vector_top_k('near', '[-1,0]', 2)")).rows).toEqual([[5], [6]])
})
