import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import type { JsonRows } from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { Connection, FileReader, type ReadStatement } from '../src/index.js'
import { InlineReads } from '../src/inline/inline-reads.js'
import { Moves } from '../src/inline/moves.js'
import { TurnBudget } from '../src/inline/turn-budget.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

const LIMITS = { rowsMax: 1_000, bytesMax: 1_000_000 }
const NO_LIMIT = { signal: new AbortController().signal }
const BY_KEY = 'SELECT name FROM t WHERE id = 1'
const fill = (count: number): string =>
  `INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n LIMIT ${count}) SELECT i, 'name ' || i FROM n`

const program = readerProgram()
let written: WrittenFile
let reader: FileReader

beforeEach(() => {
  written = new WrittenFile()
  written.write(`CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO t VALUES (1, 'one'), (2, 'two')`)
  reader = new FileReader({ program, processesMax: 1, budgetMs: 5_000 })
})

afterEach(async () => {
  await reader.close()
  written.remove()
})

const outcomeOf = async (
  statement: ReadStatement,
  file = written.file,
  format?: Parameters<FileReader['readNow']>[2],
) => {
  for (;;) {
    await new Promise(setImmediate)
    const outcome = reader.readNow({ file, statement, limits: LIMITS }, undefined, format)
    if (outcome !== 'new') return outcome
    await reader.read({ file, statement, limits: LIMITS }, NO_LIMIT)
  }
}

const read = async (sql: string, file = written.file): Promise<string> => {
  const outcome = await outcomeOf({ sql, params: [] }, file)
  return typeof outcome === 'string' ? outcome : outcome.rows
}

describe('a read in the calling process gives what the native SQLite gives', () => {
  const VALUES = `(NULL), (0), (-1), (9007199254740993), (-9223372036854775808), (1.0), (-0.0), (0.1), (1e300), (9e999), (1e18), (''),
    ('é"\\\\' || char(10, 128512)), ('a' || char(0) || 'b'), (CAST(x'ff41' AS TEXT)), (x''), (x'00ff'), ('12'), ('2020-02-30 10:11:12.5')`

  it.each<[string, Partial<ReadStatement>?]>([
    ['SELECT v, v AS v, typeof(v) FROM any'],
    [
      'SELECT length(v), upper(v), hex(v), substr(v, 2, 9), trim(v), CAST(v AS TEXT), v || 1, round(v, 2), date(v) FROM any',
    ],
    ["SELECT count(v), max(v), total(v), avg(v), group_concat(hex(v), '') FROM any"],
    ['SELECT name, row_number() OVER (ORDER BY id DESC) FROM t ORDER BY id'],
    ["SELECT json_group_array(json_array(id, name, id / 3.0)), json_object('a', 1) FROM t"],
    ['SELECT "not a column", a.name FROM t AS a LEFT JOIN t AS b ON b.id = a.id + 1 WHERE b.id IS NULL'],
    [
      'SELECT ?, ?, ?, ?, ?, ?, 5 / ?',
      { params: [null, 2n ** 62n, 0.5, 'é', new Uint8Array([1]), { $real: 3 } as never, 2] },
    ],
    ['SELECT :a, ?, @b, :a', { params: [1], named: { ':a': 'x', '@b': 3 } }],
    ['SELECT :a, @a', { named: { ':a': 1, '@a': 1 } }],
    ['SELECT name FROM t ORDER BY id LIMIT ? OFFSET ?', { params: [1, 1] }],
    ['SELECT id, name, 1 FROM t', { describesOnly: true }],
    ['SELECT name FROM t WHERE id = 0'],
  ])('%s', async (sql, more = {}) => {
    written.write(`CREATE TABLE any (v); INSERT INTO any VALUES ${VALUES}`)
    const native = new Connection(written.file, LIMITS.bytesMax)
    const parsed = (result: object): unknown =>
      Object.entries(result)
        .map(([name, part]) => [name, typeof part === 'string' ? parseExactly(part) : part])
        .sort()
    for (const form of [{}, { withObjects: true }, { withTypes: true }]) {
      const statement = { sql, params: [], ...form, ...more }
      expect(parsed((await outcomeOf(statement)) as object)).toEqual(parsed(native.read(statement, LIMITS)))
    }
    native.close()
  })

  const parseExactly = (json: string): unknown => JSON.parse(json.replace(/(?<=[[,:])-?\d{16,}(?=[\],}])/g, '"$&n"'))

  it('in the format of the caller', async () => {
    const format = {
      null: 'N',
      integer: (v: unknown) => `I${v}`,
      real: (v: unknown) => `R${v}`,
      text: (v: unknown) => `T${v}`,
      blob: (v: Uint8Array) => `B${v.length}`,
    }
    const outcome = await outcomeOf({ sql: "SELECT NULL, 1, 1.0, 'a', x'0000'", params: [] }, written.file, format)
    expect(outcome).toMatchObject({ rows: '[[N,I1,R1,Ta,B2]]' })
  })
})

describe('a text that is prepared', () => {
  it('sees each commit, and no open transaction', async () => {
    expect(await read(BY_KEY)).toBe('[["one"]]')
    written.write("UPDATE t SET name = 'new'")
    expect(await read(BY_KEY)).toBe('[["new"]]')
    written.write(`PRAGMA cache_size = 5; BEGIN; UPDATE t SET name = 'open'; ${fill(20_000)}`)
    expect(await read(BY_KEY)).toBe('[["new"]]')
    written.write('COMMIT')
    expect(await read(`${BY_KEY} UNION ALL SELECT max(id) FROM t`)).toBe('[["open"],[20002]]')
  })

  it('follows a log with several blocks in its index, and checkpoints', async () => {
    written.write('PRAGMA wal_autocheckpoint = 0; PRAGMA synchronous = OFF')
    for (let round = 0; round < 12; round += 1) {
      for (let at = 0; at < 1_500; at += 1) written.write(`UPDATE t SET name = '${round} ${at}' WHERE id = 1`)
      if (round === 6) expect(written.checkpoint()).toEqual({ busy: 0 })
      if (round === 8) written.write('PRAGMA wal_checkpoint(PASSIVE)')
      expect(await read(BY_KEY)).toBe(`[["${round} 1499"]]`)
    }
  })

  it('gets the columns of a new schema, and moves when that has made it costly', async () => {
    const statement = { sql: 'SELECT * FROM t', params: [], withTypes: true }
    expect(await outcomeOf(statement)).toMatchObject({ columns: ['id', 'name'] })
    written.write('ALTER TABLE t ADD born DATE')
    expect(await outcomeOf(statement)).toMatchObject({ types: ['INTEGER', 'TEXT', 'DATE'] })
    written.write("ALTER TABLE t ADD slow AS (instr(name, 'a'))")
    expect(await outcomeOf(statement)).toBe('function')
  })

  it('goes on with the file that has replaced its file', async () => {
    await read(BY_KEY)
    written.replace()
    written.write("CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO t VALUES (1, 'new')")
    expect(await read(BY_KEY, { ...written.file })).toBe('[["new"]]')
  })

  it('skips the check for commits on a fixed file, but never for another object', async () => {
    const fixed = { ...written.file, isFixed: true }
    await read(BY_KEY, fixed)
    written.write("UPDATE t SET name = 'new'")
    expect([await read(BY_KEY, fixed), await read(BY_KEY, { ...fixed })]).toEqual(['[["one"]]', '[["new"]]'])
  })

  it.each(['PASSIVE', 'TRUNCATE'])('drops pages that a checkpoint (%s) has overwritten under it', async (mode) => {
    written.write(fill(5_000))
    written.checkpoint()
    const fixed = { ...written.file, isFixed: true }
    const LAST = 'SELECT name FROM t WHERE id IN (1, 5000)'
    await read(BY_KEY, fixed)
    written.write(`UPDATE t SET name = 'new'; PRAGMA wal_checkpoint(${mode})`)
    expect([await read(LAST, fixed), await read(LAST, fixed)]).toEqual(['file', '[["new"],["new"]]'])
  })
})

describe('the file of a stopped rqlited', () => {
  it('has the commits of its log, although the index of the log is older or missing', async () => {
    const [{ path }, copy] = [written.file, `${written.file.path}.copy`]
    execFileSync('cp', [`${path}-shm`, `${copy}-shm`])
    written.write("UPDATE t SET name = 'new'")
    for (const end of ['', '-wal']) execFileSync('cp', [path + end, copy + end])
    expect(await read(BY_KEY, { path: copy, run: '1' })).toBe('[["new"]]')
    rmSync(`${copy}-shm`)
    expect(await read(BY_KEY, { path: copy, run: '2' })).toBe('[["new"]]')
  })

  it('gives no rows if it has lost its end', async () => {
    written.write(fill(5_000))
    const copy = written.copy()
    execFileSync('truncate', ['--size=-8192', copy.file.path])
    expect(await read(BY_KEY, copy.file)).toBe('error')
    copy.remove()
  })
})

it.each([
  ['SELECT missing FROM t', 'error'],
  ['SELECT ? FROM t', 'error'],
  ['WITH n AS (SELECT 1) DELETE FROM t', 'error'],
  ['PRAGMA table_info(t)', 'statement'],
  ["SELECT * FROM pragma_table_info('t')", 'function'],
  ['SELECT last_insert_rowid()', 'function'],
  ["SELECT substr('hello', -100000)", 'function'],
  ["SELECT datetime(0, 'unixepoch', 'localtime')", 'function'],
  [`SELECT 1 -- ${'x'.repeat(9_000)}`, 'size'],
  [`SELECT 1 FROM ${Array(10).fill('t')}`, 'size'],
])('a read moves for a named reason: %#', async (sql, reason) => {
  expect(await read(sql)).toBe(reason)
  expect(await read(BY_KEY)).toBe('[["one"]]')
})

it('a text with subqueries moves until a reader process has compiled it, once for all files with that schema', async () => {
  const statement = { sql: `SELECT (${BY_KEY})`, params: [] }
  const now = ({ file }: WrittenFile) => reader.readNow({ file, statement, limits: LIMITS })
  const [same, other] = [written.copy(), written.copy()]
  other.write('CREATE TABLE more (a)')
  expect(now(written)).toBe('new')
  expect(await read(statement.sql)).toBe('[["one"]]')
  await new Promise(setImmediate)
  expect(now(same)).toMatchObject({ rows: '[["one"]]' })
  await new Promise(setImmediate)
  expect(now(other)).toBe('new')
  await reader.close()
  for (const copy of [same, other]) copy.remove()
})

it.each(['SELECT *, *, * FROM t, t, t, t, t, t, t', 'SELECT 1 FROM t NATURAL JOIN t AS u'])(
  'a text that repeats columns is not compiled in the calling process first: %s',
  (sql) => expect(reader.readNow({ file: written.file, statement: { sql, params: [] }, limits: LIMITS })).toBe('new'),
)

it('the time of a compilation does not count if the schema has changed meanwhile', async () => {
  const inline = new InlineReads()
  const before = written.copy()
  const statements = [{ sql: `SELECT (${BY_KEY})`, params: [] }]
  const now = ({ file }: WrittenFile) => inline.read({ file, statements, limits: LIMITS, budgetMs: 5_000 })
  expect(now(written)).toBe('new')
  await inline.admit(written.file.path, { sql: `SELECT (${BY_KEY})`, params: [] }, async () => {
    written.write('CREATE TABLE more (a)')
    return 0
  })
  expect(now(before)).toBe('new')
  inline.files.closeAll()
  before.remove()
})

it('keeps no statement whose column types are long', async () => {
  written.write(`CREATE TABLE typed (a ${'T'.repeat(15_000)})`)
  expect([await read('SELECT a FROM typed'), await read('SELECT a, a, a FROM typed')]).toEqual(['[]', 'size'])
})

it('prepares all texts again when they have taken much memory', async () => {
  written.write(`CREATE TABLE typed (a ${'T'.repeat(15_000)})`)
  const columnsOfFirst = async () => ((await outcomeOf({ sql: BY_KEY, params: [] })) as JsonRows).columns
  const before = await columnsOfFirst()
  expect(await columnsOfFirst()).toBe(before)
  for (let at = 0; at < 150; at += 1) await read(`SELECT a, a FROM typed LIMIT ${at}`)
  expect(await columnsOfFirst()).not.toBe(before)
})

it("the node's own texts may use the functions of PRAGMAs, and see each commit", () => {
  const inline = new InlineReads()
  const statements = [{ sql: 'SELECT * FROM pragma_application_id, pragma_page_count', params: [] }]
  const now = () => inline.read({ file: written.file, statements, limits: LIMITS, budgetMs: Infinity })
  expect(now()).toMatchObject([{ rows: '[[0,3]]' }])
  written.write('PRAGMA application_id = -7; INSERT INTO about VALUES (zeroblob(5000))')
  expect(now()).toMatchObject([{ rows: '[[-7,4]]' }])
  inline.files.closeAll()
})

it('with a budget of zero, each read moves', async () => {
  reader = new FileReader({ program: 'unused', processesMax: 1, budgetMs: 0 })
  expect(await read(BY_KEY)).toBe('budget')
})

it('a text that keeps moving is tried ever more seldom, and at once after an answer', () => {
  const moves = new Moves()
  const skipsAfterMove = (): number => {
    moves.onMoved('budget')
    let skips = 0
    while (moves.skip() !== undefined) skips += 1
    return skips
  }
  expect(Array.from({ length: 9 }, skipsAfterMove)).toEqual([0, 1, 2, 4, 8, 16, 32, 64, 64])
  moves.onAnswered()
  expect(skipsAfterMove()).toBe(0)
})

it('reads beyond the time of a turn wait for later turns, and fail when their file is released', async () => {
  const [turns, order] = [new TurnBudget(), [] as string[]]
  const run = (path: string): Promise<unknown> =>
    turns.run(path, async () => {
      turns.use(5)
      order.push(path)
    })
  const all = ['a', 'b', 'c', 'gone', 'd', 'e'].map((path) => run(path).catch(({ reason }) => order.push(reason)))
  setImmediate(() => order.push('other work'))
  turns.release('gone')
  await Promise.all(all)
  expect(order).toEqual(['a', 'b', 'moved', 'c', 'd', 'other work', 'e'])
})
