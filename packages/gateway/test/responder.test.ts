import { expect, test } from '@jest/globals'
import { createResponder, type ResponderComponents } from '../src/http/responder.js'

test.each(['', 'x'])('a long body arrives whole, wherever its surrogate pairs stand (%j first)', async (first) => {
  const components = { metrics: { begin: () => () => 0 }, logger: { debug: () => undefined } }
  const respond = createResponder(components as unknown as ResponderComponents)
  const body = first + '😀'.repeat(2_200_000)
  const response = await respond({} as never, {} as never, async () => ({ status: 200, headers: {}, body }))
  expect(Buffer.from(body).equals(response.body as Buffer)).toBe(true)
  expect(response.headers.at(-1)).toBe(String(Buffer.byteLength(body)))
})
