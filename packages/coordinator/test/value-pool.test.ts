import { decodeMessage, encodeMessage } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ValuePool } from '../src/shell/value-pool.js'
import { sleeper } from './support/sleepers.js'

const pool = new ValuePool()
const text = fc.oneof(fc.string({ maxLength: 130, size: 'max' }), fc.constantFrom('é', '\ufeffa', '__proto__', '0'))
const usual = fc.anything({ key: text, values: [text, fc.boolean(), fc.nat(3), fc.maxSafeNat()] })
const encoded = fc.oneof(usual, fc.jsonValue(), fc.uint8Array(), fc.bigInt(0n, 2n ** 64n - 1n)).map(encodeMessage)

const outcomeOf = (decode: () => unknown): unknown => {
  try {
    return { value: decode() }
  } catch (error) {
    return String(error)
  }
}

test('a pool decodes and refuses the same as the general decoder', () => {
  const property = fc.property(encoded, fc.nat(), (bytes, cut) => {
    for (const input of [bytes, bytes, bytes.subarray(0, cut % bytes.length), Uint8Array.of(...bytes, 0)])
      expect(outcomeOf(() => pool.decode(input))).toEqual(outcomeOf(() => decodeMessage(input)))
  })
  fc.assert(property, { numRuns: 300 })
})

test('values stay apart when there are more of them than the pool has slots', () => {
  const values = Array.from({ length: 40_000 }, (_, at) => [`id-${at}`])
  expect(JSON.stringify(pool.decode(encodeMessage(values)))).toBe(JSON.stringify(values))
})

test('equal parts of two messages become one object', () => {
  const [first, second] = ['app_a', 'app_b'].map(
    (name) => pool.decode(encodeMessage(sleeper(name, 'ABC'))) as { decree: object },
  )
  expect(first).not.toEqual(second)
  expect(first?.decree).toBe(second?.decree)
})
