import { readdirSync, readlinkSync } from 'node:fs'
import { valuesOf } from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { Connection } from '../src/connection.js'
import type { ReadStatement } from '../src/types.js'
import { WrittenFile } from './support/written-file.js'

const LIMITS = { rowsMax: 1_000, bytesMax: 1_000_000 }

/** SQLite writes rows as JSON only for a statement that begins with its keyword. */
const ROW_BY_ROW = '/**/'

let written: WrittenFile
let connection: Connection

beforeEach(() => {
  written = new WrittenFile()
  connection = new Connection(written.file, 100_000)
})

afterEach(() => {
  connection.close()
  written.remove()
})

const read = (sql: string, ...params: (string | number | bigint | null | Uint8Array)[]) =>
  valuesOf(connection.read({ sql, params }, LIMITS))

const reasonOf = (action: () => unknown): unknown => {
  try {
    return action()
  } catch (error) {
    return (error as { readonly reason?: unknown }).reason ?? error
  }
}

describe('a connection to the file of a running rqlited', () => {
  // A connection that lingers would pass its deleted index of the write-ahead log on to the next one, which then misses writes.
  it('holds no file after it is closed, although it has prepared statements', () => {
    const held = (): number =>
      readdirSync('/dev/fd').filter((fd) =>
        String(reasonOf(() => readlinkSync(`/dev/fd/${fd}`))).includes(written.directory),
      ).length
    const other = new Connection(written.file, 100_000)
    other.begin().read({ sql: 'SELECT * FROM about', params: [] }, LIMITS)
    connection.close()
    written.close()
    expect(held()).toBeGreaterThan(0)
    other.close()
    expect(held()).toBe(0)
    written.replace()
    connection = new Connection(written.file, 100_000)
  })

  describe.each([
    ['as JSON', {}],
    ['row by row', { withTypes: true }],
  ])('gives a read %s nothing of the one before', (_, form) => {
    const answer = (sql: string, given: Partial<ReadStatement>): unknown => {
      try {
        return valuesOf(connection.read({ sql, params: [], ...form, ...given }, LIMITS)).rows
      } catch (error) {
        return (error as Error).message
      }
    }

    it('not its error', () => {
      const answers = ['secret', '$.a'].map((path) => answer(`SELECT json_extract('{"a":1}', ?)`, { params: [path] }))
      expect(answers).toEqual(["bad JSON path: 'secret'", [[1]]])
    })

    it('not its arguments', () => {
      const answers = [['a', 'secret'], ['b']].map((params) => answer('SELECT ?, ?', { params }))
      expect(answers).toEqual([[['a', 'secret']], [['b', null]]])
    })

    it('not its named arguments, nor their spelling', () => {
      const all = [{ ':a': 'secret' }, { ':b': 2 }, { a: 3 }].map((named) => answer('SELECT :a, :b', { named }))
      expect(all).toEqual([[['secret', null]], [[null, 2]], [[3, null]]])
    })
  })

  it('gives values as SQLite holds them', () => {
    const { columns, rows } = read(
      `SELECT 1 AS a, 1.5, 'x', NULL, x'00ff', 9007199254740993, -9223372036854775808, 1e999`,
    )
    expect(columns[0]).toBe('a')
    expect(rows).toEqual([
      [1, 1.5, 'x', null, new Uint8Array([0, 255]), 9007199254740993n, -(2n ** 63n), Number.POSITIVE_INFINITY],
    ])
  })

  it('binds whole numbers as integers, others as reals', () => {
    const sql = 'SELECT typeof(?1), ?1 / 2, typeof(?2), typeof(?3), ?4'
    expect(read(sql, 5, 0.5, 1e20, 2n ** 62n).rows).toEqual([['integer', 2, 'real', 'real', 2n ** 62n]])
  })

  it('binds named parameters by name, and the others in their order', () => {
    const statement = { sql: 'SELECT :a, ?, @b, $c, ?, :a', params: ['x', 'y'], named: { ':a': 1, '@b': 2, $c: 3 } }
    expect(valuesOf(connection.read(statement, LIMITS)).rows).toEqual([[1, 'x', 2, 3, 'y', 1]])
  })

  it('takes "text" for a string where no column has that name, as rqlited does', () => {
    expect(read('SELECT "none such"').rows).toEqual([['none such']])
  })

  it('sees each write at once', () => {
    written.write('CREATE TABLE t (id INTEGER PRIMARY KEY)')
    for (let id = 1; id <= 50; id += 1) {
      written.write(`INSERT INTO t VALUES (${id})`)
      expect(read('SELECT max(id) FROM t').rows).toEqual([[id]])
    }
  })

  it('names the columns that a table has now', () => {
    written.write('CREATE TABLE t (a)')
    expect(read('SELECT * FROM t').columns).toEqual(['a'])
    written.write('ALTER TABLE t ADD COLUMN b')
    expect(read('SELECT * FROM t').columns).toEqual(['a', 'b'])
  })

  it('answers PRAGMAs from the schema as it is now, not as the connection remembers it', () => {
    written.write('CREATE TABLE t (a, b)')
    expect(read('PRAGMA index_info(i)').rows).toEqual([])
    written.write('CREATE INDEX i ON t (b)')
    expect(read('PRAGMA index_info(i)').rows).toEqual([[0, 1, 'b']])
    written.write('ALTER TABLE t ADD COLUMN c')
    expect(read(`SELECT name FROM pragma_table_info('t')`).rows).toEqual([['a'], ['b'], ['c']])
  })

  it.each([[false], [true]])(
    'gives a cheap read the names and types of a new table (in a transaction: %s)',
    (begins) => {
      const statement = { sql: 'SELECT name FROM t WHERE id = 1', params: [], withTypes: true }
      const readTyped = (): unknown => {
        if (begins) connection.begin()
        const result = connection.read(statement, LIMITS)
        connection.end()
        return result
      }
      written.write('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT)')
      expect(readTyped()).toMatchObject({ columns: ['name'], types: ['TEXT'] })
      written.write('DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, Name DATE)')
      expect(readTyped()).toMatchObject({ columns: ['Name'], types: ['DATE'] })
    },
  )

  it('ends a result at its limits', () => {
    const many = 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n'
    expect(reasonOf(() => read(many))).toBe('rows')
    expect(
      reasonOf(() =>
        read(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT hex(zeroblob(9999)) FROM n`),
      ),
    ).toBe('bytes')
    expect(reasonOf(() => read('SELECT zeroblob(100001)'))).toBe('bytes')
  })

  it('tells what SQLite says of a statement that fails', () => {
    expect(() => read('SELECT * FROM missing')).toThrow('no such table: missing')
    expect(reasonOf(() => read('SELECT * FROM missing'))).toBe('sqlite')
  })

  it('keeps texts with the character U+0000 whole, and takes none as an argument, which the binding would cut off', () => {
    written.write(`CREATE TABLE t (a); INSERT INTO t VALUES ('a' || char(0) || 'b')`)
    expect(read('SELECT a FROM t').rows).toEqual([['a\0b']])
    expect(reasonOf(() => read('SELECT ?', 'a\0b'))).toBe('unsupported')
  })

  it('writes rows as JSON: exact numbers, blobs, and texts that look like either', () => {
    const sql = `SELECT 0.1 AS a, 1 / 3.0 AS b, 5.0 AS c, 9007199254740993 AS d, x'00ff' AS e, json('[1]') AS f,
      '{"$blob":0}' AS g, NULL AS "it's", 1 AS a`
    const { rows, objects, count } = connection.read({ sql, params: [], withObjects: true }, LIMITS)
    const [b, e, g] = ['0.3333333333333333', '{"$blob":"AP8="}', '"{\\"$blob\\":0}"']
    expect(rows).toBe(`[[0.1,${b},5,9007199254740993,${e},"[1]",${g},null,1]]`)
    expect(objects).toBe(`[{"a":1,"b":${b},"c":5,"d":9007199254740993,"e":${e},"f":"[1]","g":${g},"it's":null}]`)
    expect(count).toBe(1)
  })

  it('computes each expression once, and keeps the order of the rows', () => {
    written.write('CREATE TABLE t (a); INSERT INTO t VALUES (3), (1), (2)')
    const { rows, objects } = connection.read(
      { sql: 'SELECT a, random() AS r FROM t ORDER BY a DESC', params: [], withObjects: true },
      LIMITS,
    )
    const arrays = (JSON.parse(objects ?? '') as { readonly a: number; readonly r: number }[]).map(({ a, r }) => [a, r])
    expect(arrays).toEqual(JSON.parse(rows))
    expect(arrays.map(([a]) => a)).toEqual([3, 2, 1])
  })

  it('runs a statement again after it has failed', () => {
    written.write(`CREATE TABLE t (a); INSERT INTO t VALUES ('{}'), ('{')`)
    const sql = 'SELECT json(a) FROM t WHERE rowid = ?'
    expect(reasonOf(() => read(sql, 2))).toBe('sqlite')
    expect(read(sql, 1).rows).toEqual([['{}']])
  })

  it('can neither write, nor attach, nor copy to another file', () => {
    const other = `${written.directory}/other.sqlite`
    for (const sql of ['DELETE FROM about', `ATTACH '${other}' AS other`, `VACUUM INTO '${other}'`]) {
      expect(reasonOf(() => read(sql))).toBe('sqlite')
    }
  })

  it('notices that another file has taken its place', () => {
    expect(connection.isCurrent()).toBe(true)
    written.replace()
    expect(connection.isCurrent()).toBe(false)
  })

  it('refuses a file that is not written with a write-ahead log', () => {
    const path = `${written.directory}/plain.sqlite`
    new DatabaseSync(path).exec('CREATE TABLE t (a)')
    expect(reasonOf(() => new Connection({ path, run: '1' }, 1_000))).toBe('moved')
  })

  it('leaves nothing beside a file that no process writes', () => {
    const path = `${written.directory}/new ?#%.sqlite`
    const maker = new DatabaseSync(path)
    maker.exec('PRAGMA journal_mode = WAL; PRAGMA application_id = 7')
    maker.close()
    const reader = new Connection({ path, run: '0', isImmutable: true }, 1_000)
    expect(reader.read({ sql: 'PRAGMA application_id', params: [] }, { rowsMax: 1, bytesMax: 100 }).rows).toBe('[[7]]')
    reader.close()
    expect(readdirSync(written.directory).filter((name) => name.startsWith('new'))).toHaveLength(1)
  })

  it('keeps no snapshot of rqlited waiting, whatever became of its reads', () => {
    written.write(`CREATE TABLE t (a); INSERT INTO t VALUES (1), (2), (3)`)
    expect(reasonOf(() => connection.read({ sql: 'SELECT a FROM t', params: [] }, { rowsMax: 1, bytesMax: 100 }))).toBe(
      'rows',
    )
    expect(reasonOf(() => read(`SELECT json(a || '{') FROM t`))).toBe('sqlite')
    read('SELECT a FROM t')
    expect(written.checkpoint()).toEqual({ busy: 0 })
  })

  it('leaves no lock when it is closed in the middle of a transaction', () => {
    written.write('CREATE TABLE t (a)')
    connection.begin()
    read('SELECT count(*) FROM t')
    written.write('INSERT INTO t VALUES (1)')
    expect(written.checkpoint()).toEqual({ busy: 1 })
    connection.close()
    expect(written.checkpoint()).toEqual({ busy: 0 })
    connection = new Connection(written.file, 100_000)
  })
})

describe('a result beyond its limit', () => {
  const MB = 1_000_000
  /** Fails with an error of SQLite if the read gets as far as this row. */
  const until = (last: number, value: string): string =>
    `SELECT iif(rowid > ${last}, json('too far'), ${value}) FROM numbers`

  beforeEach(() => {
    written.write(`CREATE TABLE numbers AS
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 6000) SELECT i FROM n`)
    connection.close()
    connection = new Connection(written.file, 64 * MB)
  })

  describe.each([
    ['as JSON', '', false],
    ['as JSON with objects', '', true],
    ['row by row', ROW_BY_ROW, true],
  ])('that is read %s', (_, start, withObjects) => {
    it.each([
      ['blobs of 1 MB', until(5, `zeroblob(${MB})`), 4 * MB],
      ['texts of 1 MB', until(5, `hex(zeroblob(${MB / 2}))`), 4 * MB],
      ['short texts', until(600, 'hex(zeroblob(100))'), 100_000],
      ['texts that grow as JSON', until(600, 'CAST(zeroblob(33) AS TEXT)'), 100_000],
    ])('ends soon after the limit: %s', (_, sql, bytesMax) => {
      const limits = { rowsMax: 10_000, bytesMax }
      expect(reasonOf(() => connection.read({ sql: start + sql, params: [], withObjects }, limits))).toBe('bytes')
      expect(written.checkpoint()).toEqual({ busy: 0 })
    })
  })

  it('ends soon after the limit in rows of numbers', () => {
    const sql = until(600, 'i / 7.0').replace(' FROM', `${', 1 / 3.0, 9007199254740993'.repeat(5)} FROM`)
    expect(reasonOf(() => connection.read({ sql, params: [] }, { rowsMax: 10_000, bytesMax: 100_000 }))).toBe('bytes')
  })

  it.each(['PRAGMA table_list', 'EXPLAIN SELECT * FROM numbers'])('is refused for %s', (sql) => {
    expect(reasonOf(() => connection.read({ sql, params: [] }, { rowsMax: 2, bytesMax: MB }))).toBe('rows')
    expect(reasonOf(() => connection.read({ sql, params: [] }, { rowsMax: 100, bytesMax: 50 }))).toBe('bytes')
  })

  it('does not affect the next run of the same statement', () => {
    const statement = { sql: 'SELECT zeroblob(?) FROM numbers LIMIT 3', params: [MB] }
    expect(reasonOf(() => connection.read(statement, LIMITS))).toBe('bytes')
    expect(connection.read({ ...statement, params: [MB / 4] }, LIMITS).count).toBe(3)
    expect(() => read(`SELECT json('{')`)).toThrow('malformed JSON')
  })
})

describe('the rows of a read', () => {
  it('are the right page of a filter with EXISTS, also through a view', () => {
    const page = 'SELECT id FROM users u WHERE EXISTS (SELECT 1 FROM posts WHERE user_id = u.id) ORDER BY id'
    written.write(`
      CREATE TABLE users (id INTEGER PRIMARY KEY); INSERT INTO users VALUES (1), (2), (3);
      CREATE TABLE posts (user_id); INSERT INTO posts VALUES (1), (1), (1), (2), (2), (3);
      CREATE VIEW authors AS ${page}`)
    expect(read(`${page} LIMIT 2 OFFSET 2`).rows).toEqual([[3]])
    expect(read('SELECT * FROM authors LIMIT 2 OFFSET 2').rows).toEqual([[3]])
  })

  it('are complete with one EXISTS within another', () => {
    written.write(`CREATE TABLE a (k); CREATE TABLE b (x); CREATE TABLE c (p, q);
      INSERT INTO a VALUES (1); INSERT INTO b VALUES (7), (8); INSERT INTO c VALUES (8, 1)`)
    const sql = 'SELECT k FROM a WHERE EXISTS (SELECT 1 FROM b WHERE EXISTS (SELECT 1 FROM c WHERE p = x AND q = k))'
    expect(read(sql).rows).toEqual([[1]])
  })

  it.each([
    'SELECT x FROM prices UNION ALL SELECT x FROM counts',
    'VALUES ((SELECT x FROM prices)), (9007199254740993)',
    'SELECT x FROM prices FULL JOIN counts USING (x) LIMIT 2',
    'SELECT x FROM both LIMIT 2',
    'SELECT (SELECT x FROM counts UNION ALL SELECT x FROM prices) AS x',
  ])('keep an integer that shares its column with reals: %s', (sql) => {
    written.write(`CREATE TABLE prices (x REAL); INSERT INTO prices VALUES (1.5);
      CREATE TABLE counts (x INTEGER); INSERT INTO counts VALUES (9007199254740993);
      CREATE VIEW both AS SELECT x FROM prices FULL JOIN counts USING (x)`)
    expect(read(sql).rows.at(-1)).toEqual([9007199254740993n])
  })

  it('are the same JSON whether SQLite writes them or they are read one by one', () => {
    const sql = `SELECT 0.1 AS a, 5.0 AS b, x'00ff' AS c, 'a' || char(0, 65279) AS "it's", '{"$blob":0}' AS e, 1 AS a`
    const [json, oneByOne] = [sql, ROW_BY_ROW + sql].map((text) =>
      connection.read({ sql: text, params: [], withObjects: true }, LIMITS),
    )
    expect(oneByOne).toEqual(json)
  })

  it('have tiny reals as they were given', () => {
    expect(read('SELECT ?, ?', 1e-20, 5e-324).rows).toEqual([[1e-20, 5e-324]])
  })
})
