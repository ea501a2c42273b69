import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { Deadlines } from '../src/core/deadlines.js'

const key = fc.constantFrom(...'abcdefghijklmnop')
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ key, atMs: fc.integer({ min: 0, max: 20 }) }) },
  { weight: 2, arbitrary: fc.record({ key, atMs: fc.constant(Number.POSITIVE_INFINITY) }) },
  { weight: 1, arbitrary: fc.record({ nowMs: fc.integer({ min: 0, max: 20 }) }) },
)

test('deadlines come due in the order of a sorted list, however they were set, moved and removed', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
      const deadlines = new Deadlines()
      const model = new Map<string, number>()
      for (const next of [...steps, { nowMs: 20 }]) {
        if ('key' in next) {
          deadlines.set(next.key, next.atMs)
          model.set(next.key, next.atMs)
        } else {
          const due = [...model].filter(([, atMs]) => atMs <= next.nowMs)
          due.sort(([a, aMs], [b, bMs]) => aMs - bMs || a.localeCompare(b))
          expect(deadlines.takeDue(next.nowMs)).toEqual(due.map(([name]) => name))
          for (const [name] of due) model.delete(name)
        }
        expect(deadlines.firstMs).toBe(Math.min(...model.values()))
      }
      expect(deadlines.size).toBe(0)
    }),
    { numRuns: 50 },
  )
})
