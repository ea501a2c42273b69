import { afterEach, expect, jest, test } from '@jest/globals'
import { type Budget, inOrder } from '../src/across/in-order.js'

afterEach(() => void jest.useRealTimers())

/** Works on 100 items in virtual time. */
const run = async ({ itemMs, itemBytes = 0, ...budget }: Partial<Budget> & { itemMs: number; itemBytes?: number }) => {
  jest.useFakeTimers()
  let [running, most] = [0, 0]
  const done = inOrder(Array.from({ length: 100 }), { lanes: 8, ms: 1_000, bytes: 1_000, ...budget }, async () => {
    most = Math.max(most, ++running)
    await new Promise((resolve) => setTimeout(resolve, itemMs))
    running -= 1
    return itemBytes
  }).then((count) => ({ count, most, running }))
  // Other files share this process, and their repeating timers would never let `runAllTimers` end.
  await jest.advanceTimersByTimeAsync(2_000)
  return done
}

test.each([
  ['quick items use all lanes', { itemMs: 1 }, { count: 100, most: 8 }],
  ['slow items run two at a time, until the time is over', { itemMs: 300 }, { count: 8, most: 2 }],
  ['large results end the work early', { itemMs: 300, itemBytes: 1_000 }, { count: 2, most: 2 }],
  ['one lane stays one', { itemMs: 1, lanes: 1 }, { count: 100, most: 1 }],
  ['the first item needs no budget', { itemMs: 1, ms: 0 }, { count: 1, most: 1 }],
])('%s', async (_, init, expected) => {
  expect(await run(init)).toEqual({ running: 0, ...expected })
})
