import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { CommitSlots, SLOT_MS, WAIT_MAX_MS } from '../src/writes/commit-slots.js'

beforeEach(() => void jest.useFakeTimers())
afterEach(() => void jest.useRealTimers())

/** A queue with two slots, and commits that end when the test says so. */
const setUp = (isMachineBusy: boolean) => {
  const queue = new CommitSlots(2, () => isMachineBusy)
  const running: { name: string; end: () => void; fail: () => void }[] = []
  const add = (names: string) => {
    for (const name of names)
      queue.run(() => new Promise<void>((end, fail) => running.push({ name, end, fail }))).catch(() => undefined)
  }
  const startedAfter = async (ms: number) => {
    await jest.advanceTimersByTimeAsync(ms)
    return running.map(({ name }) => name).join('')
  }
  return { add, running, startedAfter }
}

test('no commit waits while the machine has spare time', async () => {
  const { add, startedAfter } = setUp(false)
  add('abcde')
  expect(await startedAfter(0)).toBe('abcde')
})

test('on a busy machine, the next commit starts when one ends, fails or is slow', async () => {
  const { add, running, startedAfter } = setUp(true)
  add('abcdefg')
  expect(await startedAfter(0)).toBe('ab')
  running[0]?.end()
  expect(await startedAfter(0)).toBe('abc')
  running[1]?.fail()
  expect(await startedAfter(0)).toBe('abcd')
  expect(await startedAfter(SLOT_MS)).toBe('abcdef')
  // A slow commit has passed its slot on already.
  running[2]?.end()
  expect(await startedAfter(0)).toBe('abcdef')
})

test('any number of stalled databases delays a commit only up to the limit, and the slots come back', async () => {
  const { add, running, startedAfter } = setUp(true)
  add(`${'a'.repeat(100)}z`)
  expect(await startedAfter(WAIT_MAX_MS - 1)).not.toContain('z')
  expect(await startedAfter(1)).toContain('z')
  for (const { end } of running.splice(0)) end()
  add('abc')
  expect(await startedAfter(0)).toBe('ab')
})
