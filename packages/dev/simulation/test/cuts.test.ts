import { describe, expect, test } from '@jest/globals'
import { formatCuts, parseCuts } from '../src/plan.js'

describe('cuts', () => {
  test('are read as they are written', () => {
    const text = 'fault:1,3-5 query:2'
    expect(formatCuts(parseCuts(text))).toBe(text)
    expect(formatCuts(parseCuts(''))).toBe('')
  })

  test('that make no sense are refused', () => {
    expect(() => parseCuts('moon:1')).toThrow(RangeError)
    expect(() => parseCuts('fault:x')).toThrow(RangeError)
  })
})
