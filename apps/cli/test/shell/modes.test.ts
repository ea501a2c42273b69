import { stripVTControlCharacters } from 'node:util'
import type { Client, Database } from '@dbcluster/client'
import { describe, expect, test } from '@jest/globals'
import { type FormatOptions, formatRows, type ModeName, type Rows } from '../../src/shell/modes.js'
import { Results } from '../../src/shell/results.js'
import { Shell } from '../../src/shell/shell.js'
import { WriteKeys } from '../../src/shell/write-keys.js'

const OPTIONS: FormatOptions = {
  headers: undefined,
  nullText: undefined,
  separator: undefined,
  width: undefined,
  table: 't',
}

const format = (mode: ModeName, rows: Rows, options: Partial<FormatOptions> = {}): string =>
  stripVTControlCharacters(formatRows(mode, rows, { ...OPTIONS, ...options }))

test.each<[string, boolean, boolean, string[]]>([
  ['a read', false, false, ['SELECT * FROM t']],
  ['a write', false, false, ['DELETE FROM t RETURNING *']],
  ['a write with a key', true, false, ['DELETE FROM t RETURNING *']],
  ['a transaction of a script', false, false, ['BEGIN', 'SELECT * FROM t', 'COMMIT']],
  ['an open transaction', false, true, ['BEGIN', 'SELECT * FROM t']],
])('the mode insert keeps a whole REAL of %s', async (_, key, isTyped, script) => {
  const rows = {
    columns: ['a', 'b'],
    values: [
      [1, 1],
      [2 ** 60, -3],
      [1e21, 0.5],
    ],
  }
  // As the nodes do, it names the REALs only on request.
  const results = async ([first]: readonly { readonly types?: boolean }[]) => [
    { ...rows, ...(first?.types && { reals: [0, 2, 3, 4] }) },
  ]
  const list = async (statements: Parameters<typeof results>[0]) => ({ results: await results(statements) })
  const one = async () => rows
  const database = {
    query: one,
    execute: one,
    batch: list,
    transaction: list,
    begin: () => ({ execute: one, batch: results }),
  }
  let printed = ''
  const [screen, notes] = [
    {
      write: (text: string) => {
        printed += text
      },
    },
    { write: () => undefined },
  ]
  const shell = new Shell({
    ...{ client: {} as Client, database: database as unknown as Database, keys: new WriteKeys(key, notes) },
    ...{ results: new Results(screen, { mode: 'insert' }), notes, interactive: false, bail: true },
  })
  for (const sql of script) await shell.run(sql, new AbortController().signal, isTyped)
  expect(printed.match(/(?<=VALUES\().*(?=\))/g)).toEqual(['1.0,1', '1152921504606847000.0,-3.0', '1e+21,0.5'])
})

const USERS: Rows = {
  columns: ['id', 'name', 'photo'],
  rows: [
    [1, 'Ann "A"', null],
    [20, '漢字,\nx', new Uint8Array([0, 255])],
  ],
}

test.each<[ModeName, string]>([
  [
    'box',
    `\
┌────┬─────────┬─────────┐
│ id │ name    │ photo   │
├────┼─────────┼─────────┤
│  1 │ Ann "A" │ NULL    │
│ 20 │ 漢字,␊x │ x'00ff' │
└────┴─────────┴─────────┘`,
  ],
  [
    'markdown',
    `\
| id | name    | photo   |
| -- | ------- | ------- |
|  1 | Ann "A" | NULL    |
| 20 | 漢字,␊x | x'00ff' |`,
  ],
  ['column', `id  name     photo\n--  -------  -------\n 1  Ann "A"  NULL\n20  漢字,␊x  x'00ff'`],
  ['line', `   id = 1\n name = Ann "A"\nphoto = NULL\n\n   id = 20\n name = 漢字,␊x\nphoto = x'00ff'`],
  ['list', `1|Ann "A"|\n20|漢字,\nx|x'00ff'`],
  ['csv', `1,"Ann ""A""",\n20,"漢字,\nx",x'00ff'`],
  ['quote', `1,'Ann "A"',NULL\n20,'漢字,\nx',x'00ff'`],
  ['insert', `INSERT INTO "t" VALUES(1,'Ann "A"',NULL);\nINSERT INTO "t" VALUES(20,'漢字,\nx',x'00ff');`],
  ['json', `[{"id":1,"name":"Ann \\"A\\"","photo":null},\n{"id":20,"name":"漢字,\\nx","photo":{"$blob":"AP8="}}]`],
])('mode %s', (mode, expected) => {
  expect(format(mode, USERS)).toBe(expected)
})

test('insert writes texts with a NUL or a carriage return so that a shell reads them unchanged', () => {
  expect(format('insert', { columns: ['a', 'b'], rows: [['a\0é', '\r\n']] })).toBe(
    `INSERT INTO "t" VALUES(CAST(x'6100c3a9' AS TEXT),CAST(x'0d0a' AS TEXT));`,
  )
})

test('list, tabs and csv take names, a separator and a text for NULL', () => {
  const rows: Rows = { columns: ['a', 'b'], rows: [['x;y', null]] }
  expect(format('csv', rows, { headers: true, separator: ';', nullText: '-' })).toBe('a;b\n"x;y";-')
  expect(format('tabs', rows, { headers: true })).toBe('a\tb\nx;y\t')
})

describe('on a terminal', () => {
  const widest = (text: string): number => Math.max(...text.split('\n').map((line) => line.length))

  test('long texts are cut until the grid fits; numbers are not', () => {
    const rows: Rows = {
      columns: ['id', 'text', 'number', 'blob'],
      rows: [[1, 'x'.repeat(50_000), 9_007_199_254_740_993n, new Uint8Array(5_000)]],
    }
    expect(format('box', rows, { width: 60 })).toBe(`\
┌────┬────────────────┬──────────────────┬────────────────┐
│ id │ text           │           number │ blob           │
├────┼────────────────┼──────────────────┼────────────────┤
│  1 │ xxxxxxxxxxxxx… │ 9007199254740993 │ x'00000000…' … │
└────┴────────────────┴──────────────────┴────────────────┘`)
    expect(format('box', rows, { width: 200 })).toContain("│ x'00000000…' (5,000 bytes) │")
    for (const width of [50, 70, 90, 110]) expect(widest(format('table', rows, { width }))).toBeLessThanOrEqual(width)
  })

  test('a row with too many columns for a grid is shown line by line', () => {
    const columns = Array.from({ length: 30 }, (_, at) => `c${at}`)
    expect(format('box', { columns, rows: [columns] }, { width: 80 })).toMatch(/^ c0 = c0\n c1 = c1\n/)
  })

  test('no text can control it', () => {
    const hostile: Rows = { columns: ['a\x1b'], rows: [['\x1b[2J\x9b1m\u202eb\n\tc']] }
    for (const mode of ['box', 'column', 'line', 'list', 'csv', 'quote', 'json'] as const) {
      const text = formatRows(mode, hostile, { ...OPTIONS, width: 80 })
      expect(text.replace(/[\n\t]/g, '')).not.toMatch(/[\p{Cc}\u202e]/u)
    }
  })
})

test('a query plan is a tree', () => {
  const columns = ['id', 'parent', 'notused', 'detail']
  const rows = [
    [2, 0, 0, 'SCAN a'],
    [5, 2, 0, 'SCAN b'],
    [9, 0, 0, 'SCAN c'],
  ]
  expect(format('box', { columns, rows })).toBe('QUERY PLAN\n|--SCAN a\n|  `--SCAN b\n`--SCAN c')
  expect(format('csv', { columns, rows })).toBe('2,0,0,SCAN a\n5,2,0,SCAN b\n9,0,0,SCAN c')
})
