import { expect, test } from '@jest/globals'
import { readTypedTime, toTypedTime } from '../src/pages/database/history/times.js'

const NOW_MS = Date.UTC(2030, 0, 31, 12)

test.each([
  ['2030-01-31T11:59:30.25Z', '2030-01-31T11:59:30.250Z'],
  [' 2030-01-31 9:05 +01:00', '2030-01-31T08:05:00.000Z'],
  ['2030-01-31 utc', '2030-01-31T00:00:00.000Z'],
  ['15m', '2030-01-31T11:45:00.000Z'],
  ['2 d ago', '2030-01-29T12:00:00.000Z'],
  [toTypedTime(NOW_MS), '2030-01-31T12:00:00.000Z'],
])('%j is %s', (text, time) => {
  expect(readTypedTime(text, NOW_MS)).toBe(time)
})

test.each(['noon', '15', '2030-02-30 10:00', '2030-02-30 10:00Z', '2030-01-31 24:00', '1969-01-01', '999999d'])(
  '%j is refused',
  (text) => {
    expect(() => readTypedTime(text, NOW_MS)).toThrow(`"${text}" is no time`)
  },
)
