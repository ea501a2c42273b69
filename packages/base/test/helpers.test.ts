import { execFileSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it } from '@jest/globals'
import {
  backoffMs,
  Deadline,
  diskSpace,
  freeBytes,
  KeyedLimit,
  LruMap,
  monotonicMs,
  suggest,
  withJitter,
} from '../src/index.js'

describe('backoff', () => {
  it('doubles the delay up to its limit', () => {
    const delays = [0, 1, 2, 3, 5_000].map((retries) => backoffMs(retries, { firstMs: 10, maxMs: 50 }))
    expect(delays).toEqual([10, 20, 40, 50, 50])
  })

  it('spreads a delay over its upper half', () => {
    expect([0, 0.5].map((random) => withJitter(100, random))).toEqual([50, 75])
  })
})

describe('LruMap', () => {
  it('evicts the least recently used entry', () => {
    const evicted: string[] = []
    const map = new LruMap<number>(2, { onEvict: (_, key) => evicted.push(key) })
    map.set('a', 1)
    map.set('b', 2)
    map.get('a')
    expect(map.peek('b')).toBe(2)
    map.set('c', 3)
    map.set('c', 4)
    expect([[...map.values()], evicted]).toEqual([[4, 1], ['b']])
  })

  it('limits the total size, and does not store an entry that is too large', () => {
    const map = new LruMap<number>(10, { size: { max: 10, of: (value) => value } })
    for (const [key, value] of Object.entries({ a: 4, b: 4, c: 5, d: 11 })) map.set(key, value)
    map.set('c', 6)
    expect([...map.values()]).toEqual([6, 4])
    map.clear()
    map.set('e', 10)
    expect([...map.values()]).toEqual([10])
  })
})

it('runs the tasks of a key one at a time, also after a failure, and those of another key meanwhile', async () => {
  const [limit, events] = [new KeyedLimit(1), [] as string[]]
  const task = (name: string) => async (): Promise<void> => {
    events.push(`${name} starts`)
    await nextTurn()
    events.push(`${name} ends`)
    if (name === 'a') throw new Error('a failed')
  }
  await Promise.allSettled(Object.entries({ a: 'x', b: 'x', c: 'y' }).map(([name, key]) => limit.run(key, task(name))))
  expect(events).toEqual(['a starts', 'c starts', 'a ends', 'b starts', 'c ends', 'b ends'])
})

describe('Deadline', () => {
  it('ends a wait with TIMEOUT', async () => {
    await expect(new Deadline(1).wait(new Promise(() => undefined))).rejects.toMatchObject({ code: 'TIMEOUT' })
  })

  it('aborts its signal when the caller cancels, also a signal that is created later', () => {
    const deadline = new Deadline(60_000)
    deadline.cancel()
    expect(deadline.signal.reason).toMatchObject({ code: 'CANCELLED' })
    expect(() => deadline.check()).toThrow('cancelled')
  })
})

it.each([
  ['timeoutMs', 'timeout_ms'],
  ['slq', 'sql'],
  ['databse', 'database'],
  ['colour', undefined],
  ['s'.repeat(81), undefined],
])('suggests for %s: %s', (word, expected) => {
  expect(suggest(word, ['sql', 'database', 'timeout_ms'])).toBe(expected)
})

it('measures a file system, and fails for a missing path', async () => {
  const space = await diskSpace(tmpdir())
  expect(space.freeBytes).toBeGreaterThan(0)
  expect(space.freeBytes + space.usedBytes).toBeLessThanOrEqual(space.totalBytes)
  await expect(freeBytes(join(tmpdir(), 'no', 'such', 'path'))).rejects.toMatchObject({ code: 'ENOENT' })
})

it('shares its monotonic clock with other processes', () => {
  const before = monotonicMs()
  const other = Number(execFileSync(process.execPath, ['-p', 'Number(process.hrtime.bigint()) / 1e6']))
  expect(other).toBeGreaterThan(before)
  expect(other).toBeLessThan(monotonicMs())
})
