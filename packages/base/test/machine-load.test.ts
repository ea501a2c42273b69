import { afterEach, expect, jest, test } from '@jest/globals'
import { MachineLoad } from '../src/machine-load.js'

afterEach(() => void jest.useRealTimers())

test('a machine has time to spare while its processors are idle for a fifth of it', () => {
  jest.useFakeTimers()
  const times = { idle: 0, all: 0 }
  const load = new MachineLoad(200, () => times)
  const after = (idleMs: number, busyMs: number) => {
    jest.advanceTimersByTime(idleMs + busyMs)
    times.idle += idleMs
    times.all += idleMs + busyMs
    return load.state
  }
  expect(load.state).toBe('unknown')
  expect([after(100, 150), after(10, 240), after(50, 200)]).toEqual(['spare', 'busy', 'spare'])
  expect([after(0, 199), after(0, 1), after(0, 1_001)]).toEqual(['spare', 'busy', 'unknown'])
})
