import { gzipSync } from 'node:zlib'
import { expect, test } from '@jest/globals'
import { decodeCommand } from '../src/index.js'

const field = (number: number, ...parts: readonly (Buffer | string)[]): Buffer => {
  const value = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.from([(number << 3) | 2, value.length]), value])
}
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex')
const execute = (...request: readonly Buffer[]): Buffer => Buffer.concat([hex('0802'), field(2, field(1, ...request))])
const statement = (sql: string, ...parameters: readonly Buffer[]): Buffer =>
  field(2, field(1, sql), ...parameters.map((parameter) => field(2, parameter)))

test('each type of argument is decoded', () => {
  const values = ['0800', '0803', '08ffffffffffffffffff01', '11000000000000f83f', '1801', '220200ff', '2a02c3a4', '']
  expect(decodeCommand(execute(statement('q', ...values.map(hex))))).toEqual({
    isTransaction: false,
    statements: [{ sql: 'q', args: [0, -2, -(2n ** 63n), 1.5, 1, new Uint8Array([0, 255]), 'ä', null] }],
  })
})

test('arguments with names are decoded by name', () => {
  const command = execute(statement('q', Buffer.concat([hex('0802'), field(6, 'id')]), field(6, 'none')))
  expect(decodeCommand(command)?.statements).toEqual([{ sql: 'q', args: { id: 1, none: null } }])
})

test('a compressed transaction is decoded, without the statement that takes the write lock', () => {
  const request = field(1, hex('0801'), statement('PRAGMA incremental_vacuum(1)'), statement('q'))
  const command = Buffer.concat([hex('0806'), field(2, gzipSync(request)), hex('1801')])
  expect(decodeCommand(command)).toEqual({ isTransaction: true, statements: [{ sql: 'q', args: [] }] })
})

test('a read through Raft is no SQL command', () => {
  expect(decodeCommand(Buffer.concat([hex('0801'), field(2, field(1, statement('SELECT 1')))]))).toBeUndefined()
})

test.each(['08', '08021205ff', '0802120200001801', '0f'])('the bytes %s are refused', (digits) => {
  expect(() => decodeCommand(hex(digits))).toThrow(expect.objectContaining({ code: 'INVALID_VALUE' }))
})
