import { expect, test } from '@jest/globals'
import { ClientRequestSchema, createChecker, decodeMessage, encodeMessage } from '../src/index.js'

test.each([0, 1, 30, 300, 70_000])(
  'a text keeps the U+FEFF before its %d other characters, also as a key',
  (length) => {
    const text = `\ufeff${'a'.repeat(length)}`
    const message = { [text]: [text, `\ufeff${text}`, '', 2n ** 62n], [text.slice(1)]: 1 }
    expect(decodeMessage(encodeMessage(message))).toEqual(message)
  },
)

test('a blob is a copy, also of a Buffer that is used again', () => {
  const frame = Buffer.from(encodeMessage([Uint8Array.of(1, 2)]))
  const message = decodeMessage(frame)
  frame.fill(0)
  expect(message).toEqual([Uint8Array.of(1, 2)])
})

test.each([
  [{}, "operation must have required property 'op'"],
  [{ op: 1 }, 'operation tag "op" must be string'],
  [{ op: 'constructor' }, 'operation value of tag "op" must be in oneOf'],
  [{ op: 'whoami', extra: 1 }, 'operation must NOT have additional properties (extra)'],
  [{ op: 'open', database: 1 }, 'operation.database must be string'],
  [null, 'operation must be object'],
])('the operation %j is refused with its place and reason', (operation, fault) => {
  const checker = createChecker(ClientRequestSchema)
  const request = { requestId: 'a', timeoutMs: 1 }
  expect(() => checker.check({ ...request, operation })).toThrow(`a message was refused: ${fault}`)
  expect(checker.is({ ...request, operation: { op: 'open', database: 'shop' } })).toBe(true)
})
