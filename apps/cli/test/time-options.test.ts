import { expect, test } from '@jest/globals'
import { durationOption, readTime } from '../src/terminal/time-options.js'

const NOW = Date.parse('2026-12-17T12:00:00Z')

test.each([
  ['2026-12-17T16:30Z', '2026-12-17T16:30:00.000Z'],
  ['2026-12-17t16:30:05.123456z', '2026-12-17T16:30:05.123Z'],
  ['2026-12-17 17:30+01:00', '2026-12-17T16:30:00.000Z'],
  ['2026-12-17 11:00:00 -0530', '2026-12-17T16:30:00.000Z'],
  ['2028-03-01T00:30+01', '2028-02-29T23:30:00.000Z'],
  ['2026-12-17 16:30 UTC', '2026-12-17T16:30:00.000Z'],
  ['now', '2026-12-17T12:00:00.000Z'],
  ['10m', '2026-12-17T11:50:00.000Z'],
  ['1d12h', '2026-12-16T00:00:00.000Z'],
])('%s is exactly %s', (text, time) => {
  expect(readTime(text, NOW, -1)).toEqual({ ms: Date.parse(time), isGuessed: false })
})

test.each([
  ['2026-12-17T16:30', new Date(2026, 11, 17, 16, 30).getTime()],
  ['2026-12-17', Date.UTC(2026, 11, 17)],
  ['Thu Dec 17 16:30:00 UTC 2026', Date.UTC(2026, 11, 17, 16, 30)],
  ['Thu, 31 Dec 2026 23:30:00 -0100', Date.UTC(2027, 0, 1, 0, 30)],
])('%s is marked as a guess', (text, ms) => {
  expect(readTime(text, NOW, -1)).toEqual({ ms, isGuessed: true })
})

test.each(['2026-02-29T10:00Z', '2026-04-31', '2026-13-01', '2026-12-17T25:00Z', 'Feb 30 2026 10:02 UTC', '99999d'])(
  'there is no time %s',
  (text) => expect(() => readTime(text, NOW, -1)).toThrow('no such time'),
)

test.each(['', '10', '14:02', '1.0.5812', '-5m', 'yesterday'])('%j is refused with examples', (text) => {
  expect(() => readTime(text, NOW, -1)).toThrow('10m for 10 minutes ago')
})

test('the duration of an expiry counts forward', () => {
  expect(readTime('2d', NOW, 1).ms).toBe(Date.parse('2026-12-19T12:00:00Z'))
  expect(durationOption('90d')).toBe(90 * 86_400_000)
  expect(() => durationOption('0d')).toThrow('Expected a duration')
})
