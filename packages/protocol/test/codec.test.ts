import { expect, test } from '@jest/globals'
import { decodeMessage, encodeMessage } from '../src/index.js'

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
