import { expect, jest, test } from '@jest/globals'
import { fromHex, toHex } from '../src/hex.js'

test.each([0, 256])('%i bytes become digits and bytes again without the Buffer of Node.js', (length) => {
  const bytes = Uint8Array.from({ length }, (_, at) => at)
  const lower = Buffer.from(bytes).toString('hex')
  const upper = lower.toUpperCase()
  const from = jest.spyOn(Buffer, 'from')
  try {
    expect([toHex(bytes), fromHex(upper), fromHex(lower)]).toEqual([upper, bytes, bytes])
    expect(from).not.toHaveBeenCalled()
  } finally {
    from.mockRestore()
  }
})
