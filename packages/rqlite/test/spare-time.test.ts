import { setTimeout as pause } from 'node:timers/promises'
import { expect, jest, test } from '@jest/globals'

/** What the processors have done since the machine started: times in milliseconds. */
let [idle, user] = [0, 0]
jest.unstable_mockModule('node:os', () => ({
  cpus: () => [{ times: { idle, user, nice: 0, sys: 0, irq: 0 } }],
}))
const { createSpareTime } = await import('../src/host/start/spare-time.js')

test('a machine has time to spare while its processors are idle for a fifth of it', async () => {
  const hasTime = createSpareTime()
  expect(hasTime()).toBe(false)
  const after = async (idleMs: number, busyMs: number): Promise<boolean> => {
    await pause(250)
    idle += idleMs
    user += busyMs
    return hasTime()
  }
  expect(await after(100, 150)).toBe(true)
  expect(await after(10, 240)).toBe(false)
  expect(await after(50, 200)).toBe(true)
})
