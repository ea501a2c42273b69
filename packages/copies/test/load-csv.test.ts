import { readFileSync } from 'node:fs'
import type { ImportSettings } from '@dbcluster/protocol'
import { afterAll, describe, expect, test } from '@jest/globals'
import { parse } from 'csv-parse/sync'
import fc from 'fast-check'
import { readCsv } from '../src/csv/read-csv.js'
import { recordsOf } from '../src/csv/records.js'
import { Bench } from './support/in-process.js'

const bench = new Bench()
afterAll(() => bench.remove())

const load = (content: string | Uint8Array, settings: ImportSettings = { format: 'csv' }) => {
  const { path, found } = bench.load(bench.file(content), settings)
  const [[schema] = []] = bench.rows(path, 'SELECT sql FROM sqlite_schema')
  return { rows: bench.rows(path, 'SELECT * FROM data'), schema, notes: (found.notes ?? []).join('\n') }
}

const HEADER = 'id,name,price'
const CLEAN = `${HEADER}\n1,Zoë,1234.5\n2,"€, ""x""",0.25\n`
const ROWS = [
  [1n, 'Zoë', 1234.5],
  [2n, '€, "x"', 0.25],
]
const GERMAN = 'id;name;price\r\n1;Zoë;1234,5\r\n2;"€, ""x""";0,25\r\n'
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const windows = (text: string): Buffer => Buffer.from(text.replace('€', '\x80'), 'latin1')

describe('a guessed type merges no values that differ', () => {
  const column = (values: readonly string[]) => load(`name;n\n${values.map((value) => `a;${value}\n`).join('')}`)

  test.each([
    [['1.1', '1.2', '1.10'], '"1.1" in the column "n" would be the same number as "1.10"'],
    [['250.00', '3', '250.0'], 'the same number'],
    [['250', '250.0'], 'the same number'],
    [['1,10', '1,1'], 'the same number'],
    [['1000.5', '1.0005e3'], 'the same number'],
    [['20240315.123456781', '20240315.123456782'], 'would change as a number'],
    [['0.1', '0.10000000000000001'], 'the same number'],
    [['9007199254740993.0', '1.5'], 'would change as a number'],
    [['2024.09', '2024.10'], 'looks like a year and a month'],
  ])('%j stay texts', (values, note) => {
    const { rows, notes } = column(values)
    expect([rows.map(([, value]) => value), notes]).toEqual([values, expect.stringContaining(note)])
  })

  test.each([
    [['1.50', '3.00', '4.10', '1.50']],
    [['3.0', '2.25', '1e-05', '0.30000000000000004']],
    [['10', '12.50', '12.50', '9.9']],
    [['0.00', '-0.00', '.50', '0.50']],
    [['2024.10', '19.99']],
  ])('%j become numbers', (values) => {
    expect(column(values).rows.map(([, value]) => Math.abs(value as number))).toEqual(
      values.map((one) => Math.abs(+one)),
    )
    expect(column(values).schema).toContain('"n" REAL')
  })

  test('also where only texts have quotes, but an integer and a REAL of an export stay apart', () => {
    const { rows } = load('"name","section","any"\r\n"a",1.1,1\r\n"b",1.10,1.0\r\n')
    expect(rows).toEqual([
      ['a', '1.1', 1n],
      ['b', '1.10', 1],
    ])
  })
})

describe('the same table', () => {
  test.each<[string, string | Uint8Array, string]>([
    ['clean', CLEAN, ''],
    ['with a byte order mark', `\ufeff${CLEAN}`, ''],
    ['in UTF-16', utf16(`\ufeff${CLEAN}`), ''],
    ['in UTF-16, big-endian', utf16(`\ufeff${CLEAN}`).swap16(), ''],
    ['in UTF-16 without a mark', utf16(CLEAN), 'read as utf-16le'],
    ['in windows-1252', windows(CLEAN), 'read as windows-1252: line 2 has "Zoë"'],
    ['with line ends of an old Mac', CLEAN.replaceAll('\n', '\r'), ''],
    ['with mixed line ends, and none at the end', CLEAN.replace('\n', '\r\n').trim(), ''],
    ['with blank rows', `\n${CLEAN.replace('\n2', '\n \n,,\n2')},,\r\n\r\n\x1a`, ''],
    ['with semicolons and decimal commas', GERMAN, '"1234,5" in the column "price" was read as 1234.5'],
    ['with points between thousands', GERMAN.replace('1234', '1.234'), 'was read as 1234.5'],
    ['with commas between thousands', CLEAN.replace('1234.5', '"1,234.5"'), 'was read as 1234.5'],
    ['with tabs', 'id\tname\tprice\n1\tZoë\t1234.5\n2\t€, "x"\t.25\n', 'separated by "\\t"'],
    ['with a line for Excel', `sep=:\n${CLEAN.replaceAll(/,(?! )/g, ':')}`, ''],
    ['with spaces after the separators', CLEAN.replaceAll(/,(?! )/g, ', '), ''],
    ['with a separator at the end of each line', CLEAN.replaceAll('\n', ',\n'), ''],
    [
      'with all fields in quotes',
      '"id","name","price"\r\n"1","Zoë","1234.5"\r\n"2","€, ""x""","0.25"\r\n',
      '"1" in the column "id" was read as a number',
    ],
    ['below a title', `Sales,,\n,,\n${CLEAN}`, 'the header is in line 3'],
    ['below comments', `# Exported: today, by me\n# Source: shop\n${CLEAN}`, 'the header is in line 3'],
    ['below names of groups', `Details,,Values\n${CLEAN}`, 'the header is in line 2'],
    ['above its sums', `${CLEAN}Total,,1234.75\n`, 'line 4 has the sums'],
    ['from two files with byte order marks', `\ufeff${CLEAN.replace('\n2', `\n\ufeff${HEADER}\n2`)}`, 'line 3 repeats'],
    ['from two files', CLEAN.replace('\n2', `\n${HEADER}\n2`), 'line 3 repeats the header'],
  ])('%s', (_, content, note) => {
    const { rows, schema, notes } = load(content, {})
    expect(rows).toEqual(ROWS)
    expect(schema).toBe('CREATE TABLE "data"("id" INTEGER, "name" TEXT, "price" REAL)')
    expect(notes).toEqual(note === '' ? '' : expect.stringContaining(note))
  })
})

test.each<[string, string | Uint8Array, ImportSettings, unknown]>([
  [
    'the encoding',
    Buffer.from('a\n\xcf\xf0\xe8\xe2\xe5\xf2', 'latin1'),
    { encoding: 'cp1251', format: 'csv' },
    [['Привет']],
  ],
  ['the separator', 'a;b:c\n1;2:3\n', { separator: ':' }, [['1;2', 3n]]],
  ['the lines to skip, which need not be CSV', 'x,"y\na,b\n1,2\n', { skip: 1 }, [[1n, 2n]]],
  ['a header of numbers', '1,2\n3,4\n', { skip: 0 }, [[3n, 4n]]],
  ['the decimal mark', 'a;b\n1.234;1,234\n', { decimal: ',', separator: ';' }, [[1234n, 1.234]]],
])('a setting names %s', (_, content, settings, rows) =>
  expect(load(content, settings)).toMatchObject({ rows, notes: '' }),
)

test.each([
  ['007', 'would change'],
  ['+4930123', 'would change'],
  ['4111111111111111', 'would change'],
  ['123456789012345678901234', 'would change'],
  ['12E3', 'would change'],
  ['3.', 'would change'],
  ['0.12345678901234567890', 'would change'],
  ['1,234', 'no certain decimal mark'],
  ['192.168.100.200', 'thousands'],
  ['n/a', 'is not a number'],
])('a column with %s stays text', (value, note) => {
  expect(load(`a,b\n5,x\n"${value}",y\n`)).toMatchObject({
    rows: [
      ['5', 'x'],
      [value, 'y'],
    ],
    notes: expect.stringMatching(`^line 3: .*${note}`),
  })
})

test.each<[string, string, unknown, string]>([
  [
    'an empty field is NULL among numbers only',
    'a,b\n1,x\n,y\n2,\n',
    [
      [1n, 'x'],
      [null, 'y'],
      [2n, ''],
    ],
    '',
  ],
  [
    'and among texts, if an empty text has quotes',
    'a,b\n1,""\n2,\n',
    [
      [1n, ''],
      [2n, null],
    ],
    '',
  ],
  [
    'NA among numbers is NULL',
    'a,b\nNA,NA\n1,x\n',
    [
      [null, 'NA'],
      [1n, 'x'],
    ],
    'read as NULL',
  ],
  [
    'a first row of values is no header',
    '1,Ann\n2,Bob\n',
    [
      [1n, 'Ann'],
      [2n, 'Bob'],
    ],
    'so it is a row',
  ],
  ['years are names', 'land,2023,2024\nx,1,2\n', [['x', 1n, 2n]], ''],
  ['a column without a name gets one', ',a,a\n0,x,y\n', [[0n, 'x', 'y']], '"column_1"'],
  ['a separator in one value does not split a single column', 'a\nx;y\nz\n', [['x;y'], ['z']], ''],
  ['nor does one in each value', 'tags\na;b\nc;d\n', [['a;b'], ['c;d']], '--skip 1 takes the first row for a title'],
  ['a word above a clear header is a title', 'Sales\na;b\nx;1\n', [['x', 1n]], 'the header is in line 2'],
  ['labels above it are titles too', 'Account:,Main\nCurrency:,EUR\n\na,b\nx,1\n', [['x', 1n]], 'header is in line 4'],
  ['a header may have a colon', 'No:,b\nx,y\n', [['x', 'y']], ''],
  ['the first line of PowerShell is no header', '#TYPE Selected.System.IO.FileInfo\r\n"a"\r\n"x"\r\n', [['x']], ''],
  ['a shortened number is reported', 'a,ean\n1,4.00638E+12\n', [[1n, 4006380000000]], 'a spreadsheet has cut off'],
  ['of two separators, the one between numbers wins', '1,a;b\n', [[1n, 'a;b']], 'so it is a row'],
  ['ranges are names, if a word stands above numbers', 'id,0-17\n1,5\n', [[1n, 5n]], 'taken for the header'],
  ['so are the numbers in the header of an export', '"1","2"\r\n3,4\r\n', [[3n, 4n]], 'taken for the header'],
  ['"" is a value of a single column', 'a\nx\n""\n', [['x'], ['']], ''],
  ['an empty line among its values is reported', 'a\nx\n\ny\n', [['x'], ['y']], 'line 3 is empty'],
  ['dates stay as they are', 'a;b\n1;15.03.2024\n', [[1n, '15.03.2024']], 'kept as text'],
  ['so do numbers for days', 'a,joined\n1,45366\n', [[1n, 45366n]], 'number for a day'],
  ['so do spaces', 'a,b\n 1 , x\n', [[1n, ' x']], 'outer spaces'],
  [
    'a Total that is no sum is a row',
    'a,b\nx,1\ny,2\nTotal,9\n',
    [
      ['x', 1n],
      ['y', 2n],
      ['Total', 9n],
    ],
    '',
  ],
])('%s', (_, content, rows, note) => {
  expect(load(content)).toMatchObject({ rows, notes: note === '' ? '' : expect.stringContaining(note) })
})

test.each<[string, string | Uint8Array, string]>([
  [
    'a short row',
    'a,b\n"1\n",2\n3\n',
    'line 4: the row that begins with "3" has 1 field, and the header in line 1 has 2',
  ],
  ['a long row', 'a,b\n1,2\n3,4,5\n', 'line 3: the row that begins with "3" has 3 fields'],
  ['a value that was split', 'a,b,c\n1,12,5,\n2,7,\n', 'line 2: the row that begins with "1" has 4 fields'],
  ['an open quote', 'a,b\r\n1,2\r\n3,"x\r\n4,5\r\n', 'line 3: the quote before "x'],
  ['an escaped quote', 'a,b\n1,"x\\"y"\n', 'line 2: the field "x\\\\" goes on behind its closing quote'],
  ['an open quote in the header', '"a,b\n1,2\n', 'line 1: the quote'],
  ['a row of units', 'a,b\n,kg\nx,1\ny,2\n', 'line 2: the row has only labels or units'],
  [
    'a title without a header',
    'Sales,,\n1,2,3\n4,5,6\n',
    'line 1: the row "Sales", "", "" does not name all 3 columns',
  ],
  [
    'another alphabet',
    Buffer.from('a,b\n1,\xcf\xf0\xe8\xe2\xe5\xf2', 'latin1'),
    'line 2: the text is neither UTF-8 nor',
  ],
  [
    'letters of Central Europe',
    Buffer.from('a,b\n1,Wa\xb3\xeasa\n2,Bia\xb3a', 'latin1'),
    'line 2: the text is neither',
  ],
  [
    'Czech, whose bytes are letters of windows-1252 too',
    Buffer.from('a,b\n1,Ji\xf8\xed\n2,Dvo\xf8\xe1k\n3,Kov\xe1\xf8', 'latin1'),
    'line 2: the text is not UTF-8, and looks more like windows-1250',
  ],
  [
    'Czech after a long text in ASCII',
    Buffer.from(`a,b\n${'1,x\n'.repeat(40_000)}2,Ji\xf8\xed\n2,Dvo\xf8\xe1k\n3,Kov\xe1\xf8`, 'latin1'),
    'line 40002: the text is not UTF-8, and looks more like windows-1250',
  ],
  ['letters of a Mac', Buffer.from('a,b\n1,Gr\x9fn', 'latin1'), 'line 2: the text is neither'],
  [
    'names from a Mac',
    Buffer.from('a,b\n1,Str\x9amberg\n2,Engstr\x9am\n3,M\x8cnsson', 'latin1'),
    'line 2: the text is neither',
  ],
  ['Spanish from a Mac', Buffer.from('a,b\n1,Jos\x8e\n2,Mar\x92a', 'latin1'), 'line 2: the text is neither'],
  [
    'Polish, whose ń is the ñ of windows-1252',
    Buffer.from('a,b\n1,katalo\xf1ski', 'latin1'),
    'line 2: the text is neither',
  ],
  ['Czech with ě and ů', Buffer.from('a,b\n1,M\xecsto\n2,p\xf9j\xe8ka', 'latin1'), 'line 2: the text is neither'],
  ['letters of DOS', Buffer.from('a,b\n1,K\x84se', 'latin1'), 'line 2: the text is neither'],
  ['two encodings', Buffer.from('a,b\n1,\xc3\xa9\n2,Zo\xeb\n', 'latin1'), 'line 3: "Zo\ufffd" is not UTF-8'],
  ['UTF-16 that was cut off', utf16('\ufeffa,b\n1,xy').subarray(0, -1), 'line 2: the text is not utf-16le'],
  ['only separators', ',,\n,,\n', 'the file has no row'],
])('%s is refused with its line', (_, content, message) => {
  expect(() => load(content)).toThrow(
    expect.objectContaining({ code: 'FILE_INVALID', message: expect.stringContaining(message) }),
  )
})

test.each(['Calabrò', 'Eloá Silva', 'Muñoz', 'Camões', 'Niccolò', 'où'])(
  '%s in windows-1252 is not taken for another encoding',
  (name) => {
    expect(load(Buffer.from(`a,b\n1,${name}\n`, 'latin1')).rows).toEqual([[1n, name]])
  },
)

test.each<[ImportSettings, string]>([
  [{ encoding: 'klingon' }, 'INVALID_VALUE'],
  [{ separator: '::' }, 'INVALID_VALUE'],
  [{ table: '_dbcluster_x' }, 'SQL_FORBIDDEN'],
  [{ format: 'sql', skip: 1 }, 'INVALID_REQUEST'],
])('the settings %j are refused', (settings, code) => {
  expect(() => load(CLEAN, settings)).toThrow(expect.objectContaining({ code }))
})

test('a mistyped statement is not taken for CSV, nor a column named like one for SQL', () => {
  expect(() => load('CREAT TABLE t (a, b);\n', {})).toThrow('line 1: near "CREAT"')
  expect(load('Create date;Begin\n1;"x\nCREATE TABLE t (a);"\n', {}).rows).toEqual([[1n, 'x\nCREATE TABLE t (a);']])
})

test.each([
  ['name\nAnn\n', [['Ann']]],
  ['Select one,b\n1,2\n', [[1n, 2n]]],
  ['BEGIN; CREATE TABLE data (a, b); INSERT INTO data VALUES (1, 2); COMMIT;\n', [[1n, 2n]]],
  ['create table[data](a,\nb); insert into data\nselect 1, 2', [[1n, 2n]]],
])('the format of %j is found', (content, rows) => expect(load(content, {}).rows).toEqual(rows))

test('a header of values is reported, if lines above it were skipped', () => {
  expect(load('a,b\n1,2\n3,4\n', { skip: 1 }).notes).toContain('line 2 was taken for the header')
})

test('the first pass reports its progress', () => {
  const shares: number[] = []
  const path = bench.file(`a,b\n${`1,${'x'.repeat(1_021)}\n`.repeat(2_047)}`)
  readCsv(path, { onNote: () => undefined, onProgress: (share) => shares.push(share) })
  expect(shares).toEqual([expect.closeTo(0.5)])
})

describe.each([false, true])('an export (for spreadsheets: %s)', (spreadsheet) => {
  const dump = (path: string): string => readFileSync(bench.write(path, 'sql'), 'utf8').replace(/^CREATE.*$/m, '')
  test.each([
    `(1, '=1+1', -5.0, x'00ff'), (2, '007', NULL, NULL), (3, '', 1e20, x''), (4, NULL, 0.1 + 0.2, x'1234')`,
    `(9223372036854775807, ' 12 ', 9e999, x'ab'), (NULL, NULL, NULL, NULL), (-1, '''=x', 1, 'a' || char(0, 13, 10) || '"')`,
    `('1', '2', 3, NULL), ('NULL', '1,5', 4, NULL), ('Total', '"=', 7, NULL)`,
    `('x', 1, 2, 3), ('y', 1, 2, 3), ('Total', 2, 4, 6)`,
  ])('of %s comes back equal', (rows) => {
    const from = bench.database(`CREATE TABLE data (a, "=b", c, d); INSERT INTO data VALUES ${rows}`)
    const { path } = bench.load(bench.write(from, 'csv', 'data', spreadsheet))
    expect(dump(path)).toBe(dump(from))
    expect(bench.rows(path, `SELECT name FROM pragma_table_info('data')`).flat()).toEqual(['a', '=b', 'c', 'd'])
  })
})

test('the form for spreadsheets has an apostrophe before each text that one would change', () => {
  const from = bench.database(
    `CREATE TABLE t ("@a"); INSERT INTO t VALUES ('=1+1'), (-5), ('007'), ('"=x'), ('a"-'), (''), (x'12')`,
  )
  const lines = [`\ufeff"'@a"`, `"'=1+1"`, '-5', `"'007"`, '"""=x"', '"a""-"', '""', `x'12'`, '']
  expect(readFileSync(bench.write(from, 'csv', 't', true), 'utf8')).toBe(lines.join('\r\n'))
})

test('rows are divided as csv-parse divides them, wherever a piece of the file ends', () => {
  const field = fc.string({ unit: fc.constantFrom('a', 'é', '😀', ' ', ',', '"', '\r', '\n'), maxLength: 5 })
  const written = field.map((text) => (/[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text))
  const row = fc.tuple(written, written, fc.constantFrom('\n', '\r\n', '\r')).map(([a, b, end]) => `${a},${b}${end}`)
  const property = fc.property(fc.array(row, { minLength: 3 }), fc.nat(40), (rows, before) => {
    const path = bench.file(`${'x'.repeat(65_532 - before)},y\n${rows.join('')}`)
    const found = [...recordsOf({ path, encoding: 'utf-8', start: 0 }, { separator: ',', skip: 1 })]
    expect(found.map(({ fields }) => fields)).toEqual(parse(rows.join(''), { record_delimiter: ['\r\n', '\n', '\r'] }))
  })
  fc.assert(property, { seed: 1, numRuns: 100 })
})
