import type { SqlArgs, SqlValue } from '@dbcluster/protocol'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { bind, planStatement } from '../src/index.js'
import { type Judge, openJudge } from './support/sqlite.js'
import { withCode } from './support/with-code.js'

const bound = (sql: string, args?: SqlArgs) => bind(planStatement(sql), args)
const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values)
/** As the client of rqlited sends it. */
const asSent = (param: SqlValue): SqlValue => (param instanceof Uint8Array ? Buffer.from(param).toString('hex') : param)

describe('values that JSON can carry', () => {
  test('the text stays and the parameters go in SQLite order', () => {
    expect(bound('SELECT 1 -- c')).toEqual({ sql: 'SELECT 1', params: [] })
    expect(bound('SELECT ?, :a, ?1, :a', [1, 2])).toEqual({ sql: 'SELECT ?, :a, ?1, :a', params: [1, 2] })
    expect(bound('SELECT :b, @a, $c', { a: 1, b: 2, c: 3 })).toEqual({ sql: 'SELECT :b, @a, $c', params: [2, 1, 3] })
    expect(bound('SELECT :a, @a', { a: 1 }).params).toEqual([1, 1])
    expect(bound('SELECT ?3', [1, 2, 3]).params).toEqual([1, 2, 3])
    expect(bound('SELECT ?', [2n ** 63n - 1n]).params).toEqual([2n ** 63n - 1n])
    expect(bound('SELECT ?', [true as never]).params).toEqual([1])
  })
})

describe('arguments that do not fit are refused', () => {
  test.each<[string, SqlArgs | undefined, RegExp]>([
    ['SELECT ?', undefined, /takes 1 argument, 0 given/],
    ['SELECT ?, ?', [1], /takes 2 arguments, 1 given/],
    ['SELECT ?', [1, 2], /takes 1 argument, 2 given/],
    ['SELECT 1', [1], /takes 0 arguments, 1 given/],
    ['SELECT ?5', [1], /takes 5 arguments, 1 given/],
    ['SELECT :a, :b, @c', { b: 1 }, /missing arguments: :a, @c/],
    ['SELECT :a', { a: 1, ':a': 2, z: 3 }, /unused arguments: :a, z/],
    ['SELECT 1', { a: 1 }, /unused arguments: a/],
    ['SELECT ?, :a', { a: 1 }, /missing arguments: \?/],
    ['SELECT ?2', {}, /missing arguments: \?2/],
    ['SELECT :toString', {}, /missing arguments: :toString/],
    ['SELECT ?', [undefined as never], /args\[0\] is undefined/],
    ['SELECT ?', [Number.NaN], /args\[0\] is NaN/],
    ['SELECT :n', { n: 2n ** 63n }, /args\.n is 9223372036854775808/],
    ['SELECT ?', ['\ud800'], /args\[0\] is a text with invalid Unicode/],
  ])('%s with %j', (sql, args, message) => {
    expect(() => bound(sql, args)).toThrow(withCode('INVALID_VALUE'))
    expect(() => bound(sql, args)).toThrow(message)
  })
})

describe('values that some rqlited would change travel as hexadecimal digits', () => {
  test.each<[string, SqlArgs, string, unknown[]]>([
    ['SELECT ?', [bytes(0, 255)], 'SELECT  unhex(?1)', [bytes(0, 255)]],
    ['SELECT?FROM t', [bytes()], 'SELECT unhex(?1)FROM t', [bytes()]],
    ["SELECT ?'a'", ["x''"], "SELECT  (unhex(?1)||'')'a'", [Buffer.from("x''")]],
    ['SELECT ?2, ?1, ?2', [bytes(1), 7], 'SELECT ?2,  unhex(?1), ?2', [bytes(1), 7]],
    ['SELECT ?, ?, ?', [5, bytes(2), 6], 'SELECT ?,  unhex(?2), ?', [5, bytes(2), 6]],
    ['SELECT :a, :b, :a, :c', { a: 5, b: bytes(2), c: 6 }, 'SELECT :a,  unhex(?2), :a, :c', [5, bytes(2), 6]],
    ['SELECT $a(b)c, ?', [5, bytes(2)], 'SELECT $a(b)c,  unhex(?2)', [5, bytes(2)]],
    ['SELECT ?', ["\r\nX'ff'\u0085"], "SELECT  (unhex(?1)||'')", [Buffer.from("\r\nX'ff'\u0085")]],
    ['SELECT ?', ["x'a\0b'"], "SELECT  (unhex(?1)||'')", [Buffer.from("x'a\0b'")]],
  ])('%s', (sql, args, text, params) => {
    expect(bound(sql, args)).toEqual({
      sql: text,
      params: params.map((one) => (one instanceof Uint8Array ? bytes(...one) : one)),
    })
  })

  test('only those', () => {
    const shaped = ["x'", "x'a", "xx''", "y''", "'x'", "a x''", 'x']
    expect(bound('SELECT ?, ?, ?, ?, ?, ?, ?', shaped).params).toEqual(shaped)
  })
})

describe('SQLite reads back what was bound', () => {
  let judge: Judge
  beforeAll(async () => {
    judge = await openJudge('SELECT 1')
  })
  afterAll(() => judge.close())

  const value: fc.Arbitrary<SqlValue> = fc.oneof(
    fc.constant(null),
    fc.integer(),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    fc.string({ unit: 'grapheme' }),
    fc.string({ unit: fc.constantFrom("'", '\0', 'x', '\\', '0', 'é', '-') }).map((inner) => `x'${inner}'`),
    fc.uint8Array({ maxLength: 20 }),
  )
  const typeOf = (each: SqlValue): string =>
    each === null ? 'null' : each instanceof Uint8Array ? 'blob' : typeof each === 'string' ? 'text' : 'integer'

  test('whatever it is', () => {
    fc.assert(
      fc.property(value, value, (a, b) => {
        const { sql, params } = bound('SELECT typeof(?1),hex(?1),typeof(:b),hex(:b),?1=:b,typeof(?1)', [a, b])
        const direct = judge.rows('SELECT typeof(?1),hex(?1),typeof(?2),hex(?2),?1=?2,typeof(?1)', [a, b])
        expect(judge.rows(sql, params.map(asSent))).toEqual(direct)
        expect(direct[0]?.[0]).toBe(typeOf(a))
      }),
      { numRuns: 600 },
    )
  })
})
