import { afterAll, expect, test } from '@jest/globals'
import { type CsvInit, readCsv } from '../src/files.js'
import { Bench } from './support/in-process.js'

const bench = new Bench()
afterAll(() => bench.remove())

/** @param definition such as `id INTEGER, sum INTEGER generated` */
const read = (content: string, definition: string, settings: Partial<CsvInit> = {}) => {
  const columns = definition.split(', ').map((column) => {
    const [name = '', type = '', trait] = column.split(' ')
    return { name, type, isGenerated: trait === 'generated', needsValue: trait === 'key', isNotNull: false }
  })
  const notes: string[] = []
  const csv = readCsv(bench.file(content), {
    ...settings,
    into: { name: 't', columns },
    onNote: (note) => notes.push(note),
  })
  const rows = [...csv.rows()].map(({ values }) =>
    Object.fromEntries(csv.columns.map(({ name }, at) => [name, values[at]])),
  )
  return { rows, notes: notes.join('\n') }
}

const CONTACT = [{ name: 'Ann', email: 'ann@example.com' }]

test.each<[string, string, Partial<CsvInit>, string]>([
  ['in another spelling', 'Name,E-Mail\r\nAnn,ann@example.com\r\n', {}, '"E-Mail" was taken for the column "email"'],
  ['in another order', 'EMAIL ,name\nann@example.com,Ann\n', {}, ''],
  ['below a title', 'Name\n\nname;email\nAnn;ann@example.com\n', {}, 'the header is in line 3'],
  ['without a header', 'Ann,ann@example.com\n', {}, ''],
  ['whose header is skipped', 'Vorname,Post\nAnn,ann@example.com\n', { skip: 1 }, ''],
  ['whose skipped rows have several lines', 'email,name\nx,"y\nz,w"\nann@example.com,Ann\n', { skip: 2 }, ''],
  ['with the separator of the shell', 'name:email\nAnn:ann@example.com\n', { likelySeparator: ':' }, ''],
  ['with another separator', 'name,email\nAnn,ann@example.com\n', { likelySeparator: '|' }, 'separated by ","'],
  ['after a long separator', 'name,email\nAnn,ann@example.com\n', { likelySeparator: ' | ' }, ''],
  ['whose first rows are skipped', 'email,name\nx,y\nann@example.com,Ann\n', { skip: 2 }, ''],
])('a file %s finds its columns', (_, content, settings, note) => {
  expect(read(content, 'name, email', settings)).toEqual({
    rows: CONTACT,
    notes: note === '' ? '' : expect.stringContaining(note),
  })
})

test.each([
  ['name,phone\nAnn,x\n', 'line 1: the header names "phone", and t has the columns: "name", "email"'],
  ['Full name,Mail address\nAnn,x\n', 'line 1: the header names "Full name", "Mail address"'],
  ['Wer,Post\nAnn,ann@example.com\n', 'line 1: the header names "Wer", "Post"'],
  ['name,Name\nAnn,x\n', 'names a column twice'],
  ['name,email,\nAnn,x,\nBob,y,z\n', 'line 3: "z" is in field 3'],
  ['1,2,3\n', 'the file has 3 fields in a row, and t has 2 columns'],
])('%j is refused', (content, message) => expect(() => read(content, 'name, email')).toThrow(message))

test('the values of the only column may have a separator', () => {
  expect(read('tags\na;b\nc;d\n', 'tags')).toEqual({ rows: [{ tags: 'a;b' }, { tags: 'c;d' }], notes: '' })
})

test.each([
  [
    'a,b\n1,x\n2,y\n',
    1,
    [
      [1n, 'x'],
      [2n, 'y'],
    ],
  ],
  ['a,b\nv,"w\nw"\nx,y\n', 2, [['x', 'y']]],
  ['Sales,Shop\na,b\n1,x\n', 1, [[1n, 'x']]],
  ['Sales,\na,b\nx,y\n', 1, [['x', 'y']]],
])('a new table of the shell has the names of %j with --skip %i', (content, skip, rows) => {
  const csv = readCsv(bench.file(content), { skip, mayResume: true, onNote: () => undefined })
  expect(csv.columns.map(({ name }) => name)).toEqual(['a', 'b'])
  expect([...csv.rows()].map(({ values }) => values)).toEqual(rows)
})

test('a number for a day is reported in a column of texts too', () => {
  expect(read('joined\n45366\n', 'joined TEXT').notes).toContain('number for a day')
})

test('a first row that may be a header is reported', () => {
  expect(read('Ann,Bonn\n', 'name, city').notes).toContain('line 1 does not name the columns of t, so it is a row')
})

test.each<[string, string, unknown]>([
  ['INTEGER', '', null],
  ['TEXT', '', ''],
  ['DATE', '', null],
  ['DATE', '15.03.2024', '15.03.2024'],
  ['REAL', '1234,50', 1234.5],
  ['DECIMAL(9,2)', '1 234,5', 1234.5],
  ['REAL', '5.', 5],
  ['REAL', '0.10000000000000000555', 0.1],
  ['REAL', '9.0e+999', Number.POSITIVE_INFINITY],
  ['INTEGER', 'true', 'true'],
  ['NUMERIC', '2024-03-15', '2024-03-15'],
  ['TEXT', '1234,50', '1234,50'],
  ['TEXT', '007', '007'],
  ['', '007', '007'],
  ['INTEGER', '9223372036854775807', 9223372036854775807n],
])('a column of the type %j reads %j', (type, field, value) => {
  expect(read(`a;b\nx;${field}\n`, `a TEXT, b ${type}`).rows).toEqual([{ a: 'x', b: value }])
})

test.each([
  ['REAL', 'n/a', 'is not a number'],
  ['REAL', '1,234', 'has no certain decimal mark'],
  ['REAL', '9007199254740993', 'has more digits than REAL keeps'],
  ['NUMERIC', '12345678901234567890', 'has more digits than NUMERIC keeps'],
  ['DECIMAL(20,2)', '1234567890123456.78', 'has more digits than DECIMAL(20,2) keeps'],
  ['REAL', '4711.00000000000000001', 'has more digits than REAL keeps'],
  ['INTEGER', '9007199254740993.0', 'has more digits than INTEGER keeps'],
  ['UUID', '1234e567', 'has more digits than UUID keeps'],
  ['REAL', '1e-400', 'has more digits than REAL keeps'],
  ['TEXT key', '', 'is no key'],
])('a column of the type %j refuses %j', (type, field, cause) => {
  expect(() => read(`a;b\nx;5\ny;${field}\n`, `a TEXT, b ${type}`)).toThrow(
    `line 3: "${field}" in the column "b" ${cause}`,
  )
})

test.each(['$5', 'EUR 5,20', '(5)', '5 kg'])('a column for numbers refuses %j also as its only value', (field) => {
  expect(() => read(`a;b\nx;${field}\n`, 'a TEXT, b REAL')).toThrow('is not a number')
})

test('another column settles the decimal mark, and a leading zero that is lost is reported', () => {
  expect(read('a;b;c\n1,234;0,5;01\n', 'a REAL, b REAL, c INT')).toEqual({
    rows: [{ a: 1.234, b: 0.5, c: 1n }],
    notes: expect.stringContaining('"01" in the column "c" loses its leading zeros'),
  })
})

test('an export comes back equal, without its generated columns', () => {
  const content = '"t","n","b","g"\r\n"",-5.0,1234,1\r\n,,"",2\r\n"007","x",,3\r\n'
  expect(read(content, 't TEXT, n REAL, b BLOB, g INT generated').rows).toEqual([
    { t: '', n: -5, b: Buffer.of(0x12, 0x34) },
    { t: null, n: null, b: new Uint8Array() },
    { t: '007', n: 'x', b: null },
  ])
})

test('a BOOLEAN column takes TRUE and FALSE as numbers, except from an export', () => {
  expect(read('id,on\n1,TRUE\n2,false\n3,\n', 'id INTEGER, on BOOLEAN')).toEqual({
    rows: [1n, 0n, null].map((on, at) => ({ id: BigInt(at + 1), on })),
    notes: expect.stringContaining('TRUE was read as 1'),
  })
  expect(read('"id","on"\r\n1,"TRUE"\r\n', 'id INTEGER, on BOOLEAN').rows).toEqual([{ id: 1n, on: 'TRUE' }])
})

test.each(['REAL', 'NUMERIC', 'INTEGER'])('two values that become one number in a %s column are reported', (type) => {
  expect(read('id,n\n1,1.1\n2,1.10\n', `id INTEGER, n ${type}`).notes).toMatch(
    new RegExp(`"1.1" in the column "n" would be the same number as "1.10".* ${type} and not TEXT`),
  )
  expect(read('id,n\n1,1.10\n2,1.25\n', `id INTEGER, n ${type}`).notes).toBe('')
  expect(read('id,n\n1,1.1\n2,1.10\n', 'id INTEGER, n TEXT').notes).toBe('')
})

test.each(['+4930123', '12E3'])('%s in a column for numbers is reported', (code) => {
  expect(read(`id,n\n1,${code}\n`, 'id INTEGER, n BIGINT').notes).toContain(
    `"${code}" in the column "n" becomes a number`,
  )
})
