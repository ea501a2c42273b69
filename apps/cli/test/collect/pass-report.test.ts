import { expect, test } from '@jest/globals'
import { PassReport } from '../../src/selection/pass-report.js'

/** What a pass prints whose pages arrive at these times. */
const printed = (isTTY: boolean, timesMs: readonly number[]): string => {
  let text = ''
  let nowMs = 0
  const report = new PassReport({ isTTY, write: (more) => (text += more) }, () => nowMs)
  for (const [at, timeMs] of timesMs.entries()) {
    nowMs = timeMs
    report.progress({ done: 1_000 * (at + 1), total: 1_000 * timesMs.length, isLast: at === timesMs.length - 1 })
  }
  return text.replaceAll('\r\u001b[K', '|')
}

test('a log gets the progress of a slow pass every two seconds', () => {
  expect(printed(false, [100, 200])).toBe('')
  expect(printed(false, [1_000, 2_000, 3_000, 4_000, 9_000])).toBe(
    '2,000 of 5,000 databases\n4,000 of 5,000 databases\n',
  )
})

test('a terminal gets each page in one line, which is cleared at the end', () => {
  expect(printed(true, [1, 2])).toBe('|1,000 of 2,000 databases|2,000 of 2,000 databases|')
})

test('an outage is reported once, and a message cannot control the terminal', () => {
  let text = ''
  const report = new PassReport({ write: (more) => (text += more) })
  for (const _ of [1, 2]) report.retry({ message: 'down\u001b[2J' })
  report.progress({ done: 1, total: 1, isLast: true })
  expect(text).toBe('Trying again: down␛[2J\nThe nodes answer again\n')
})
