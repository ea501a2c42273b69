import { type SqlValue, valuesOf } from '@dbcluster/protocol'
import { afterAll, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { Connection } from '../src/connection.js'
import { addFastDistances } from '../src/functions/fast-distances.js'
import { WrittenFile } from './support/written-file.js'

const written = new WrittenFile()
const connection = new Connection(written.file, 10_000_000)
afterAll(() => {
  connection.close()
  written.remove()
})

const select = (results: string, ...params: SqlValue[]) =>
  valuesOf(connection.read({ sql: `SELECT ${results}`, params }, { rowsMax: 1, bytesMax: 100_000 })).rows[0]

// The values are those of libSQL 0.5.29, except for `(?i)`, which only its server has.
test.each([
  ["'abc' REGEXP 'B', 'abc' REGEXP '(?i)B', NULL REGEXP 'a', 'a' NOT REGEXP NULL", [0, 1, null, null]],
  ["12 REGEXP '^1', 1.0 REGEXP '^1\\.0$', x'61' REGEXP 'a', 'é' REGEXP '^.$', 'é' REGEXP '\\w'", [1, 1, 1, 1, 0]],
  ["char(97, 10) REGEXP 'a$', char(10) REGEXP '.', 'a' REGEXP '\\u0061', 'aa' REGEXP '^a{,2}$'", [0, 1, 1, 1]],
  ["uuid() GLOB '????????-????-4???-????-????????????', uuid() = uuid()", [1, 0]],
  ["hex(vector32(' [ +1, .5,-0 ] ')), hex(vector(x'0000803f01'))", ['0000803F0000003F00000080', '0000803F']],
  [
    "vector_extract('[0.1,1.23456789,100000.5,999999.5,1e-4,1e-5,-0,-1e10,1e39]')",
    ['[0.1,1.23457,100001,1e+06,0.0001,1e-05,0,-1e+10,Inf]'],
  ],
  [
    "vector_distance_cos('[1,2]', '[3,4]'), vector_distance_l2('[1,2]', '[3,4]'), vector_distance_cos('[0]', '[1]')",
    [0.01613008975982666, 2.8284270763397217, null],
  ],
])('%s', (results, row) => expect(select(results)).toEqual(row))

test.each([
  ["'a' REGEXP '(a)\\1'", 'invalid escape sequence: `\\1`. Write the pattern in the syntax of RE2'],
  ["'a' REGEXP printf('%.4097c', 'a')", 'has 4097 characters, and the limit is 4096'],
  ["'a' REGEXP replace(printf('%.20c', 'x'), 'x', '.{999}')", 'and the limit is 10000'],
  ['vector32(NULL)', 'got NULL, expected TEXT or BLOB'],
  ["vector32('[1,0x10]')", "invalid float at position 1: '0x10'"],
  ["vector32('[1,]')", "invalid float at position 1: ''"],
  ['vector32(zeroblob(4 * 65537))', 'max size exceeded: 65537 > 65536'],
  ["vector_extract(x'000000000000f03f02')", 'no vector of 32-bit floats'],
  ["vector_distance_l2('[1,2]', '[3]')", 'same length: 2 != 1'],
])('%s fails', (results, message) => expect(() => select(results)).toThrow(message))

test('a pattern that would backtrack for ever ends', () => {
  expect(select("? REGEXP '^(a+)+$'", `${'a'.repeat(100_000)}!`)).toEqual([0])
})

test('the fast distances give the bits of the plain ones, with or without the library', () => {
  const plain = new DatabaseSync(':memory:', { allowExtension: true, returnArrays: true })
  Object.defineProperty(plain, 'loadExtension', { value: () => plain.exec('not for this platform') })
  addFastDistances(plain)
  const fast = 'vec_distance_cosine(?1, ?2), vec_distance_l2(?1, ?2)'
  let angle = 0
  for (const length of [1, 3, 16, 100, 1_536]) {
    const random = () => new Uint8Array(Float32Array.from({ length }, () => Math.sin((++angle) ** 2) / 2).buffer)
    for (const pair of [
      [random(), random()],
      [random(), new Uint8Array(4 * length)],
    ]) {
      const expected = select('vector_distance_cos(?1, ?2), vector_distance_l2(?1, ?2)', ...pair)
      expect(select(fast, ...pair)).toEqual(expected)
      expect([...plain.prepare(`SELECT ${fast}`).get(...pair)]).toEqual(expected)
    }
  }
  expect(() => select("load_extension('vec0')")).toThrow('not authorized')
})
