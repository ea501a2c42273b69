import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { expect, test } from '@jest/globals'
import { createExactInput } from '../src/mcp/exact-input.js'

test('the arguments of a tool keep their types and digits, wherever the input is cut', async () => {
  const line = '{"id":9007199254740993,"params":{"arguments":{"limit":4.0,"args":["é",4.0,4,9007199254740993]}}}\n'
  const bytes = [...Buffer.from(line + line)].map((byte) => Uint8Array.of(byte))
  const tagged = line.replace('4.0,4,9007199254740993', () => '{"$real":"4.0"},4,{"$int":"9007199254740993"}')
  expect(await text(Readable.from(bytes).pipe(createExactInput()))).toBe(tagged + tagged)
})
