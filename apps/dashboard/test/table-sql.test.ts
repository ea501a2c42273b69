import type { SqlValue } from '@dbcluster/client'
import { expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { type Edit, updateOfEdit } from '../src/pages/database/rows/cell-update.js'
import { type Link, matchesIn, whereOfLink } from '../src/pages/database/rows/links.js'
import {
  countRows,
  deleteRow,
  idOfRow,
  insertRow,
  readTable,
  type SeenRow,
  type Selection,
  type Statement,
  seenOnPage,
  selectPage,
  selectRow,
  updateRow,
} from '../src/pages/database/rows/table-sql.js'
import { writeRow } from '../src/pages/database/rows/write-row.js'
import { fromTyped, type Typed } from '../src/pages/database/values.js'

const open = async (schema: string, name = 't') => {
  const file = new DatabaseSync(':memory:')
  file.exec(schema)
  const all = ({ sql, args }: Statement): SqlValue[][] => {
    const prepared = file.prepare(sql)
    prepared.setReturnArrays(true)
    return Array.from(prepared.all(...args), (row) => [...row])
  }
  const table = await readTable({ query: async (sql, args) => ({ values: all({ sql, args }) }) }, name)
  const page = (selection: Partial<Selection> = {}) =>
    all(selectPage(table, { ...ALL, ...selection }, { limit: 50, offset: 0 }))
  const seen = (at: number) => {
    const key = page()[at]?.slice(0, table.key.length) ?? []
    return { key, values: all(selectRow(table, key))[0] ?? [] }
  }
  const run = ({ sql, args }: Statement) => file.prepare(sql).run(...args).changes
  const execute = async (sql: string, args: SqlValue[]) =>
    sql.startsWith('SELECT') ? { values: all({ sql, args }) } : { rowsAffected: run({ sql, args }) }
  const database = { execute, transaction: (work: (open: object) => unknown) => work({ execute }) }
  const write = (row: SeenRow, statement: Statement) => writeRow(database as never, { table, row }, statement)
  return { file, table, all, page, seen, run, write }
}

const ALL: Selection = { test: 'contains', text: '', isDescending: false }
const change = (name: string, typed: Typed) => new Map([[name, fromTyped(typed, name)]])

test.each([
  ['twin rows without a key', 'CREATE TABLE t (v); INSERT INTO t VALUES (1), (1)'],
  ['a column named rowid', 'CREATE TABLE t (v, ROWID); INSERT INTO t VALUES (1, 7), (1, 7)'],
  ['a key of NULLs', 'CREATE TABLE t (v, k TEXT PRIMARY KEY); INSERT INTO t VALUES (1, NULL), (1, NULL)'],
  [
    'no rowid',
    `CREATE TABLE t (v, "a""b", c, PRIMARY KEY ("a""b", c)) WITHOUT ROWID; INSERT INTO t VALUES (1, 'k', x'01'), (1, 'k', x'02')`,
  ],
  ['a generated column', 'CREATE TABLE t (v, w AS (v + 1)); INSERT INTO t VALUES (1), (1)'],
  ['full-text search', 'CREATE VIRTUAL TABLE t USING fts5(v); INSERT INTO t VALUES (1), (1)'],
  [
    '1,500 columns',
    `CREATE TABLE t (v, ${Array.from({ length: 1_499 }, (_, at) => `c${at}`)}); INSERT INTO t (v) VALUES (1), (1)`,
  ],
])('an edit and a deletion hit exactly one row of a table with %s', async (_, schema) => {
  const { table, all, seen, run, page } = await open(schema)
  const values = () => all({ sql: 'SELECT v FROM t', args: [] })
  expect(run(updateRow(table, seen(1), change('v', { kind: 'text', text: "it's" })))).toBe(1)
  expect(values()).toEqual([[1], ["it's"]])
  expect(page({ text: "IT'" })).toHaveLength(1)
  expect(run(deleteRow(table, seen(0)))).toBe(1)
  expect(values()).toEqual([["it's"]])
})

test('a new row that took the rowid of a deleted one is left alone', async () => {
  const { file, table, seen, run } = await open("CREATE TABLE t (v, w); INSERT INTO t VALUES ('old', 0)")
  const row = seen(0)
  file.exec("DELETE FROM t; INSERT INTO t VALUES ('new', 0)")
  expect([run(updateRow(table, row, change('w', { kind: 'null', text: '' }))), run(deleteRow(table, row))]).toEqual([
    0, 0,
  ])
})

test.each([
  ['a long text', 'hex(zeroblob(40000))', "v || 'x'"],
  ['a long blob', 'zeroblob(70000)', "CAST(zeroblob(69999) || 'x' AS BLOB)"],
  ['a text that is not UTF-8', "CAST(x'ff' AS TEXT)", "'theirs'"],
  ['infinity', '9e999', '1'],
])("somebody else's change of %s is not overwritten", async (_, first, theirs) => {
  const { file, table, seen, write } = await open(`CREATE TABLE t (v); INSERT INTO t VALUES (${first}), (${first})`)
  const rows = [seen(0), seen(1)]
  file.exec(`UPDATE t SET v = ${theirs} WHERE rowid = 1`)
  const mine = change('v', { kind: 'text', text: 'mine' })
  expect(await Promise.all(rows.map((row) => write(row, updateRow(table, row, mine))))).toEqual([0, 1])
})

test('an edit in a cell leaves a new row alone that differs only in a value that is cut', async () => {
  const { file, table, page, write } = await open('CREATE TABLE t (v, w); INSERT INTO t VALUES (hex(zeroblob(200)), 0)')
  const save = (row: SeenRow) => write(row, updateRow(table, row, change('w', { kind: 'null', text: '' })))
  const old = seenOnPage(table, page()[0] ?? [])
  file.exec("UPDATE t SET v = 'x' || v")
  expect([await save(old), await save(seenOnPage(table, page()[0] ?? []))]).toEqual([0, 1])
})

test('after a column was renamed, old statements fail instead of taking its name for a text', async () => {
  const { file, table, all, page, seen, run } = await open(
    "CREATE TABLE t (k PRIMARY KEY, v) WITHOUT ROWID; INSERT INTO t VALUES ('k', 1), ('l', 1)",
  )
  const row = seen(0)
  const statements = [
    deleteRow(table, row),
    selectRow(table, row.key),
    selectPage(table, { ...ALL, text: 'x', sort: table.columns[0] }, { limit: 1, offset: 0 }),
  ]
  // rqlite's SQLite takes such a name for a text; this one does not.
  for (const { sql } of statements) expect(sql).not.toMatch(/(?<!\.)"[kv]"/)
  file.exec('ALTER TABLE t RENAME COLUMN k TO id')
  expect(() => page()).toThrow('no such column')
  expect(() => run(deleteRow(table, row))).toThrow('no such column')
  expect(all({ sql: 'SELECT count(*) FROM t', args: [] })).toEqual([[2]])
})

test('a change of case by somebody else counts, whatever the collation', async () => {
  const { file, table, seen, run } = await open("CREATE TABLE t (v TEXT COLLATE NOCASE); INSERT INTO t VALUES ('bob')")
  const row = seen(0)
  file.exec("UPDATE t SET v = 'BOB'")
  expect(run(deleteRow(table, row))).toBe(0)
})

test.each(['5', "x'AB'"])('the filter finds %s in a column of any type', async (text) => {
  const { page } = await open("CREATE TABLE t (v ANY) STRICT; INSERT INTO t VALUES (5), (x'ab'), ('other')")
  expect(page({ test: '=', text })).toHaveLength(1)
})

test('a view has no key, and a page has only the start of a long value', async () => {
  const { table, page } = await open('CREATE VIEW t AS SELECT hex(zeroblob(5000)) AS v, zeroblob(5000) AS w')
  expect(table.key).toEqual([])
  expect(page()[0]?.map((value) => (value as string).length)).toEqual([201, 201])
})

test.each([
  [{ kind: 'number', text: ' 9007199254740993 ' }, 'integer 9007199254740993'],
  [{ kind: 'number', text: '1.0' }, 'real 1.0'],
  [{ kind: 'text', text: '007' }, "text '007'"],
  [{ kind: 'text', text: '' }, "text ''"],
  [{ kind: 'blob', text: '00 fF' }, "blob X'00FF'"],
  [{ kind: 'null', text: 'left over' }, 'null NULL'],
] as const)('%j is stored as %s', async (typed, stored) => {
  const { table, all, run } = await open('CREATE TABLE t (v)')
  run(insertRow(table, change('v', typed)))
  expect(all({ sql: "SELECT typeof(v) || ' ' || quote(v) FROM t", args: [] })).toEqual([[stored]])
})

test.each([
  ['number', '1,5'],
  ['number', ''],
  ['number', '9223372036854775808'],
  ['number', '1e999'],
  ['blob', 'abc'],
  ['blob', 'zz'],
] as const)('the %s "%s" is refused with its column', (kind, text) => {
  expect(() => fromTyped({ kind, text }, 'price')).toThrow(`The value of price is "${text}"`)
})

test.each([
  ['n', '>', '9', 1],
  ['any', '=', '10', 2],
  ['any', '<', '10', 1],
  ['s', '=', '010', 1],
  ['s', '≠', '010', 2],
  ['s', 'contains', '%', 1],
  ['s', 'is null', '', 1],
] as const)('the filter %s %s %s finds %i rows', async (name, test, text, count) => {
  const { table, all } = await open(
    "CREATE TABLE t (n INTEGER, any, s TEXT); INSERT INTO t VALUES (10, 10, '010'), (9, '10', '5%'), (2, 9, NULL)",
  )
  const column = table.columns.find((one) => one.name === name)
  expect(all(countRows(table, { ...ALL, column, test, text }))).toEqual([[count]])
})

test('links follow foreign keys in both directions, with several columns and exact values', async () => {
  const schema = `CREATE TABLE Parent (a, b, PRIMARY KEY (b, a));
    CREATE TABLE t (x, y, z REFERENCES gone, FOREIGN KEY (x, y) REFERENCES PARENT);
    INSERT INTO Parent VALUES ('7', x'01'), (7, x'01'), (7, x'02'), (1e30, 9007199254740993)`
  const [child, parent] = [await open(schema), await open(schema, 'Parent')]
  const [link] = child.table.links
  expect(JSON.stringify([child.table.links, parent.table.links])).toBe(
    '[[{"table":"Parent","pairs":[["x","b"],["y","a"]],"isOutgoing":true}],' +
      '[{"table":"t","pairs":[["b","x"],["a","y"]],"isOutgoing":false}]]',
  )
  const whereOf = (row: Record<string, SqlValue>) => whereOfLink(link as Link, (name) => row[name])
  const follow = (row: Record<string, SqlValue>, text = '') =>
    parent.page({ text, matches: matchesIn(whereOf(row) ?? '', ['a', 'b']) ?? [] }).map(([rowid]) => rowid)
  expect(follow({ x: Uint8Array.of(1), y: 7 })).toEqual([2])
  expect(follow({ x: Uint8Array.of(1), y: '7' }, '7')).toEqual([1])
  const matches = matchesIn(whereOf({ x: 9007199254740993n, y: 1e30 }) ?? '', ['a', 'b']) ?? []
  expect(parent.all(countRows(parent.table, { ...ALL, matches }))).toEqual([[1]])
  expect(whereOf({ x: null, y: 7 })).toBeUndefined()
  for (const bad of ['{', '7', '[["c","text",""]]', '[["a","number","x"]]'])
    expect(matchesIn(bad, ['a'])).toBeUndefined()
})

test('an edit in a cell changes a new row that has taken its rowid only after a warning', async () => {
  const { file, table, page, run } = await open("CREATE TABLE t (v, owner); INSERT INTO t VALUES (1, 'Al')")
  const sheet = { table, rows: page() }
  const [id, column] = [idOfRow(table, sheet.rows[0] ?? []), table.columns[0]]
  const edit = { sheet, id, column, old: 1, typed: { kind: 'text', text: 'mine' }, isReplacing: false } as Edit
  file.exec("DELETE FROM t; INSERT INTO t VALUES (1, 'Bo')")
  const live = { table, rows: page() }
  expect(run(updateOfEdit(edit, live))).toBe(0)
  expect(run(updateOfEdit({ ...edit, isWarned: true }, live))).toBe(1)
})
