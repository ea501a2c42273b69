import { expect, test } from '@jest/globals'
import type { MomentOptions } from '../src/moment.js'
import { fieldsFrom } from '../src/options.js'

const momentOf = (options: MomentOptions): object => fieldsFrom('restore', options)

test.each([
  '2026-02-30T10:00Z',
  '2026-02-29',
  '2026-04-31T00:30:30+14:00',
  '2026-02-31T23:30-12:00',
  '30 February 2026',
  '2/30/2026 10:30',
  '2026-13-01',
  '1969-12-31',
  'yesterday',
])('%s is refused', (at) => {
  expect(() => momentOf({ at })).toThrow(expect.objectContaining({ code: 'INVALID_REQUEST' }))
})

test.each([
  '2028-02-29T00:30:31.030+14:00',
  '2026-02-28T23:30:30-11:30',
  '2026-03-31T23:59:29Z',
  '2030-02-01',
  'Thu, 31 Dec 2026 10:30:00 GMT',
])('%s is a time', (at) => {
  expect(momentOf({ at })).toEqual({ atMs: Date.parse(at) })
})

test('a moment is a time or a position, and not both', () => {
  expect(() => momentOf({ at: new Date(), before: '1.0.5' })).toThrow('at and before are both set')
  expect(() => momentOf({ before: '5812' })).toThrow(expect.objectContaining({ code: 'INVALID_VALUE' }))
})
