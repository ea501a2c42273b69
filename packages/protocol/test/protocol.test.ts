import { describe, expect, test } from '@jest/globals'
import { decode } from 'cborg'
import {
  asReal,
  checkSqlValue,
  createChecker,
  createNodeMessageChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  fromJsonArgument,
  fromJsonValue,
  internalName,
  isInternalName,
  isSharedLog,
  isVoterOfLog,
  parseJsonExactly,
  type SqlValue,
  sharedLogName,
  splitInternalName,
  toJsonValue,
} from '../src/index.js'
import { InternalNameSchema } from '../src/records/internal-name-schema.js'

describe('values', () => {
  const values: SqlValue[] = [
    null,
    0,
    -1,
    1.5,
    -Infinity,
    5e-324,
    2n ** 63n - 1n,
    -(2n ** 63n),
    '',
    "x'00'",
    new Uint8Array([0, 255]),
  ]
  test.each(values.map((value) => [value]))('%p survives JSON and CBOR', (value) => {
    expect(fromJsonValue(JSON.parse(JSON.stringify(toJsonValue(value))), 'v')).toEqual(value)
    expect(checkSqlValue(decodeMessage(encodeMessage(value)), 'v')).toEqual(value)
  })
  test.each([undefined, Number.NaN, Number.POSITIVE_INFINITY, 2n ** 63n, {}, [], () => 1])('%p is refused', (value) => {
    expect(() => fromJsonValue(value, 'args[0]')).toThrow(DbClusterError)
  })

  test('a real without a fraction keeps its mark in CBOR, where an earlier release reads the number', () => {
    const args = [asReal(5), 5, -0, 1e20]
    expect(decodeMessage(encodeMessage(args))).toEqual([{ $real: 5 }, 5, -0, 1e20])
    expect(decode(encodeMessage(args))).toEqual([5, 5, -0, 1e20])
  })
  test.each(['NaN', '', '0x10', '1 ', 5])('a $real of %j is refused', ($real) => {
    expect(() => fromJsonArgument({ $real }, 'args[0]')).toThrow(/args\[0\]/)
  })

  test('a Date is refused with the way to store it', () => {
    const hint = expect.stringContaining('toISOString()')
    expect(() => checkSqlValue(new Date(0), 'args[0]')).toThrow(
      expect.objectContaining({ code: 'INVALID_VALUE', hint }),
    )
  })

  test('a blob of 9 MB survives JSON: checking its base64 takes no stack', () => {
    const bytes = Uint8Array.from({ length: 9_000_001 }, (_, at) => at)
    const back = fromJsonValue(toJsonValue(bytes), 'v') as Uint8Array
    expect(Buffer.compare(back, bytes)).toBe(0)
  })
  test.each(['A', 'AQI', 'AQ', 'AQ=', 'AQI=\n', 'AQ==AQ==', '====', 'AQ\n\n', 'A QI', 'AQ_-', 'AQI=====', 'éAAA'])(
    'a $blob of %j is refused',
    ($blob) => {
      expect(() => fromJsonValue({ $blob }, 'args[0]')).toThrow(/args\[0\]/)
    },
  )
})

describe('JSON is parsed with exact integers', () => {
  test.each([
    [
      '[9007199254740993,-9223372036854775808 ,[12345678901234567890]]',
      [9007199254740993n, -(2n ** 63n), [12345678901234567890n]],
    ],
    ['[{"$blob":"AQI="},9007199254740993]', [{ $blob: 'AQI=' }, 9007199254740993n]],
    ['[9007199254740993,{"$blob":"AQI="}]', [9007199254740993n, { $blob: 'AQI=' }]],
    ['["{\\"$blob\\":\\"",9007199254740993]', ['{"$blob":"', 9007199254740993n]],
    ['{"a":9007199254740993,"b":{"$int":"9007199254740993"}}', { a: 9007199254740993n, b: 9007199254740993n }],
    [
      '[12345678901234567.5,1234567890123456789e2,0.12345678901234566]',
      [12345678901234568, 1.2345678901234568e20, 0.12345678901234566],
    ],
    [
      '["[9007199254740993]","\\\\",9007199254740993,"\\",9007199254740993]"]',
      ['[9007199254740993]', '\\', 9007199254740993n, '",9007199254740993]'],
    ],
    [
      '[{"$int":"x"},{"$int":"1","b":1},[1,"9007199254740993"],9007199254740993]',
      [{ $int: 'x' }, { $int: '1', b: 1 }, [1, '9007199254740993'], 9007199254740993n],
    ],
  ])('%s', (text, value) => {
    expect(parseJsonExactly(text, BigInt)).toEqual(value)
  })
  test.each(['[9007199254740993', '[9007199254740993,"a]', '9007199254740993x,[1234567890123456789]'])(
    '%s is none',
    (text) => {
      expect(() => parseJsonExactly(text, BigInt)).toThrow(SyntaxError)
    },
  )
})

describe('names', () => {
  test('the first underscore splits the pair', () => {
    expect(splitInternalName(internalName('my-app', 'user_data'))).toEqual({ app: 'my-app', database: 'user_data' })
  })
  test.each(['', '../x', 'A', '1a', 'a_b', 'a'.repeat(33), 'a\0', 'ａ'])('app %p is refused', (name) => {
    expect(() => internalName(name, 'x')).toThrow(/not a valid app name/)
  })

  test('the name of a shared log is fixed, shows its voters, and belongs to no app', () => {
    const name = sharedLogName(['NodeC', 'NodeA', 'NodeB'])
    expect(name).toBe('0log_ebbd634da5ededbd668a14e1eebd67284c5a')
    expect(sharedLogName(['NodeA', 'NodeB', 'NodeC'])).toBe(name)
    expect(['NodeA', 'NodeC', 'NodeD'].map((peerId) => isVoterOfLog(name, peerId))).toEqual([true, true, false])
    expect([name, name.slice(1), `${name}.next`].map(isSharedLog)).toEqual([true, false, false])
    const { app, database } = splitInternalName(name)
    expect(() => internalName(app, database)).toThrow(/not a valid app name/)
  })

  const checker = createChecker(InternalNameSchema)
  const longest = `${'a'.repeat(32)}_${'b'.repeat(64)}`
  test.each([
    ...['app_users', 'my-app_user_data', 'app_007', 'app_3f2b8c1e-5a4d-4e6f-9b7a-0c1d2e3f4a5b', longest],
    ...[
      '',
      'users',
      '_users',
      'app_',
      'app_../x',
      '../x_y',
      'app_a/b',
      '/tmp/x_y',
      'app_users\0',
      'app_users\n',
      'App_users',
    ],
    ...[sharedLogName(['a']), sharedLogName([...'abcde']), sharedLogName([...'abcdef']), '0log_', '0log_users'],
    ...['app_us\u0435rs', `a${longest}`, `${longest}b`, 'app_\u2025/x', '__proto__', 'quarantine', '1_2', 'app_1'],
  ])('a message holds %j as a name if it is an internal one', (name) => {
    expect(checker.is(name)).toBe(isInternalName(name))
    const decree = { name, generation: 1, ballot: { round: 1, proposer: 'abcd' }, epoch: 1 }
    const message = { type: 'DATABASE_CREATE_ABORT', ...decree, error: { code: 'CREATION_FAILED', message: '' } }
    expect(createNodeMessageChecker().is(message)).toBe(isInternalName(name))
  })
})
