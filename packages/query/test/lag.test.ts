import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { Lag } from '../src/server/lag.js'

let nowMs = 0

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['performance'] })
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs)
})
afterEach(() => {
  jest.restoreAllMocks()
  jest.useRealTimers()
})

/** Each turn of the event loop takes a request, and then runs its timers. @returns the code of each request */
const turns = (lag: Lag, lengthsMs: readonly number[]) =>
  lengthsMs.map((ms) => {
    let code = 'taken'
    try {
      lag.check()
    } catch (error) {
      code = (error as { code: string }).code
    }
    nowMs += ms
    jest.runOnlyPendingTimers()
    return code
  })

test('a node that stays behind refuses requests, until it has caught up', () => {
  const lag = new Lag()
  expect(new Set(turns(lag, Array(8).fill(1_000)))).toEqual(new Set(['taken']))
  expect(() => lag.check()).toThrow('this node is 900 ms behind')
  expect(turns(lag, [1_000, 100, 1_000, 1_000])).toEqual(['OVERLOADED', 'OVERLOADED', 'taken', 'taken'])
})

test.each([
  ['one long stall', [100, 60_000, 100]],
  ['steady load', Array(100).fill(300)],
])('%s refuses nothing', (_what, lengthsMs) => {
  expect(new Set(turns(new Lag(), lengthsMs))).toEqual(new Set(['taken']))
})

test('a node without requests has no timer', () => {
  turns(new Lag(), [1_000, 100])
  expect(jest.getTimerCount()).toBe(0)
})
