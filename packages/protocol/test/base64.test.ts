import { describe, expect, test } from '@jest/globals'
import { fromBase64, toBase64 } from '../src/encoding/base64.js'

const { Buffer } = globalThis

/** Runs something as in a browser, which has no Buffer. */
const withoutBuffer = <T>(run: () => T): T => {
  Reflect.set(globalThis, 'Buffer', undefined)
  try {
    return run()
  } finally {
    Reflect.set(globalThis, 'Buffer', Buffer)
  }
}

describe.each([
  ['Node.js', <T>(run: () => T): T => run()],
  ['a browser', withoutBuffer],
])('base64 in %s', (_, inside) => {
  test.each([[[]], [[0]], [[255, 254]], [[1, 2, 3]]])('%j survives, in memory of its own', (values) => {
    const bytes = Uint8Array.from([7, ...values, 7]).subarray(1, -1)
    const back = inside(() => fromBase64(toBase64(bytes)))
    expect(back).toEqual(Uint8Array.from(values))
    expect(back?.buffer.byteLength).toBe(values.length)
  })

  test.each(['A', 'AQI', 'AQ=', 'AQI=\n', 'AQ==AQ==', '====', 'A QI', 'AQ_-', 'AQI=====', 'éAAA', 'A=QI', '=AQI'])(
    '%j is refused',
    (text) => {
      expect(inside(() => fromBase64(text))).toBeUndefined()
    },
  )
})
