import { expect, test } from '@jest/globals'
import { mustInline } from '../src/index.js'

test('mustInline names the values that an rqlited would change', () => {
  const values = [Uint8Array.of(1), "x'00'", 'text', 1]
  const ofOld = values.map((value) => mustInline({ blobParameters: 'inline', hexTextIsBlob: false }, value))
  const ofNew = values.map((value) => mustInline({ blobParameters: 'array', hexTextIsBlob: true }, value))
  expect([ofOld, ofNew]).toEqual([
    [true, false, false, false],
    [false, true, false, false],
  ])
})
