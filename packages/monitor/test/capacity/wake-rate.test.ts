import { expect, test } from '@jest/globals'
import { calculateCapacity } from '../../src/capacity/calculate.js'
import { WakeTrend } from '../../src/capacity/wake-rate.js'
import { factsOf } from './networks.js'

test('the rate of wakes is that of the last minute', () => {
  const trend = new WakeTrend()
  const add = (seconds: number, total: number) => trend.add(1_000 * seconds, { total, max: 2, meanMs: 500 })
  expect(add(0, 0)).toBeUndefined()
  expect(add(60, 600)).toEqual({ perSecond: 10, byTurns: 4 })
  expect(add(120, 660)).toEqual({ perSecond: 1, byTurns: 4 })
})

test('capacity names the node with the least reserve for wakes', () => {
  const wakesOf = (...rates: number[]) =>
    calculateCapacity(factsOf(rates.map((perSecond) => ({ wakes: { perSecond, byTurns: 4 } })))).wakes
  expect(wakesOf(1, 2, 1)).toEqual({
    per_second: 2,
    most_per_second: 4,
    fits: true,
    summary: 'b wakes 2.0 databases a second, and manages about 4.0.',
  })
  expect(wakesOf(1, 2, 3.9)).toMatchObject({ fits: false, summary: expect.stringContaining('hibernation_timeout') })
  expect(calculateCapacity(factsOf([{}, {}, {}])).wakes).toBeUndefined()
})

test('nodes that share busy processors manage fewer wakes than their turns allow', () => {
  const busy = {
    processor: { pool: 'one machine', cores: 2 },
    processorUse: { total: 0.6, ofReplicas: 0, replicas: 0 },
    wakes: { perSecond: 2, byTurns: 10 },
  }
  expect(calculateCapacity(factsOf([busy, busy, busy])).wakes?.most_per_second).toBeLessThan(2.5)
})
