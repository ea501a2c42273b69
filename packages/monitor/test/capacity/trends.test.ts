import { afterEach, expect, jest, test } from '@jest/globals'
import { AverageSizes } from '../../src/capacity/average-sizes.js'
import { recent } from '../../src/capacity/recent.js'
import { DailyPeak, DiskTrend, memoryUseOf, ProcessorTrend } from '../../src/capacity/trends.js'

const MINUTE = 60_000
const sample = (id: string, processorMs: number) => ({
  id,
  processorMs,
  isReplica: id !== 'node',
  memoryBytes: 10,
  peakBytes: 13,
})

test('memory is summed, and that of replicas apart', () => {
  expect(memoryUseOf([sample('node', 0), sample('a', 0)])).toEqual({
    total: 20,
    ofReplicas: 10,
    replicas: 1,
    belowPeak: 3,
  })
  expect(memoryUseOf([])).toBeNull()
})

test('processor use is that of the last minute, and only lasting replicas show the cost of one', () => {
  const trend = new ProcessorTrend()
  expect(trend.add(0, [sample('node', 0)])).toBeNull()
  expect(trend.add(10_000, [sample('node', 9_000), sample('a', 100), sample('ends', 500)])).toBeNull()
  // The time of a process that has ended is now part of its parent's.
  const use = trend.add(70_000, [sample('node', 14_600), sample('a', 700), sample('new', 300)])
  expect(use).toEqual({ total: 0.1, ofReplicas: 0.01, replicas: 1 })
})

test('disk growth is known after half an hour, and forgets what is older than a day', () => {
  const trend = new DiskTrend()
  const growths = Array.from({ length: 3_000 }, (_, at) => trend.add(at * MINUTE, 6_000 * Math.min(at, 1_000)))
  expect(growths[29]).toBeNull()
  expect(growths[30]).toBeCloseTo(100)
  expect(growths.at(-1)).toBeCloseTo(0)
})

test('average sizes measure a bounded, fair part each time, and follow changes', async () => {
  const names = Array.from({ length: 1_000 }, (_, at) => `${at}`)
  let [measured, factor] = [0, 1]
  const sizes = new AverageSizes((name) => {
    measured += 1
    return Promise.resolve({ diskBytes: factor * (Number(name) < 500 ? 100 : 300), dataBytes: 7 })
  })
  expect(await sizes.update(names)).toEqual({ diskBytes: 200, dataBytes: 7 })
  expect(measured).toBe(100)
  factor = 2
  expect(await sizes.update(['0', '1'])).toMatchObject({ diskBytes: 200 })
  expect(await sizes.update([])).toBeNull()
})

afterEach(() => void jest.useRealTimers())

test('callers share a measurement, and get the last one while the next is slow', async () => {
  jest.useFakeTimers()
  let count = 0
  const read = recent(async () => {
    count += 1
    if (count === 2) await new Promise((resolve) => setTimeout(resolve, 20_000))
    if (count === 3) throw new Error('gone')
    return { count }
  })
  expect(await Promise.all([read(), read()])).toEqual([{ count: 1 }, { count: 1 }])
  await jest.advanceTimersByTimeAsync(5_000)
  const slow = read()
  await jest.advanceTimersByTimeAsync(10_000)
  expect(await Promise.all([slow, read()])).toEqual([{ count: 1 }, { count: 1 }])
  await jest.advanceTimersByTimeAsync(10_000)
  expect(await read()).toEqual({ count: 2 })
  await jest.advanceTimersByTimeAsync(5_000)
  await expect(read()).rejects.toThrow('gone')
  await jest.advanceTimersByTimeAsync(5_000)
  expect(await read()).toEqual({ count: 4 })
})

test('a peak is remembered for a day', () => {
  const peak = new DailyPeak()
  const at = (hours: number, value: number): number => peak.add(hours * 60 * MINUTE, value)
  expect([at(0, 9), at(0.5, 0), at(5, 4), at(24, 0), at(25, 0), at(30, 0)]).toEqual([9, 9, 9, 9, 4, 0])
})
