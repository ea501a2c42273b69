import { expect, test } from '@jest/globals'
import { nextFree } from '../src/cluster/next-free.js'

const RANGE = { first: 10, last: 13 }

test.each([
  ['follows the latest one, although a lower one is free', 11, [11], 12],
  ['is the first one after the last', 13, [], 10],
  ['is none that is taken', 12, [10, 12, 13], 11],
])('the next number %s', (_how, latest, taken, expected) => {
  expect(nextFree(RANGE, latest, taken)).toBe(expected)
})

test('a range without a free number is an error', () => {
  expect(() => nextFree(RANGE, 10, [10, 11, 12, 13])).toThrow(RangeError)
})
