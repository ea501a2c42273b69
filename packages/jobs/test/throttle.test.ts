import { setImmediate as turnOfEventLoop } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { Throttle } from '../src/files/throttle.js'

test('parts of files pass at once while nobody uses a database', async () => {
  const pace = new Throttle(() => 60_000)
  const passed = Promise.all(Array.from({ length: 100 }, () => pace.wait())).then(() => 'passed')
  expect(await Promise.race([passed, turnOfEventLoop('waits')])).toBe('passed')
})

test('and one after the other while somebody does', async () => {
  const pace = new Throttle(() => 0)
  const startedMs = performance.now()
  await Promise.all([pace.wait(), pace.wait(), pace.wait()])
  // Timers may be early by a millisecond.
  expect(performance.now() - startedMs).toBeGreaterThan(95)
})
