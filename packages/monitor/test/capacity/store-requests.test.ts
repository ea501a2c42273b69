import { expect, test } from '@jest/globals'
import { calculateCapacity } from '../../src/capacity/calculate.js'
import { RequestTrend } from '../../src/capacity/store-requests.js'
import { factsOf } from './networks.js'

const MINUTE = 60_000
const puts = (put: number) => ({ put, list: 0, get: 0, delete: 0 })

test('a month is thirty times the last day, which forgets the start of the node', () => {
  const trend = new RequestTrend()
  const months = Array.from({ length: 3_000 }, (_, at) => trend.add(at * MINUTE, puts(at === 0 ? 0 : 5_000 + 30 * at)))
  expect([months[0], months.at(-1)]).toEqual([undefined, puts(30 * 43_200)])
})

test('the network has the sum of the nodes that have measured, and nothing without a bucket', () => {
  const measured = calculateCapacity(factsOf([{ storeRequests: puts(5) }, { storeRequests: puts(7) }, {}]))
  const without = calculateCapacity(factsOf([{}, {}, {}]), { databases: 10 })
  expect([measured.store_requests, without.store_requests, without.plan?.store_requests]).toEqual([
    puts(12),
    undefined,
    undefined,
  ])
})

test('a plan has a pack for each node and interval, and for each busy database its merges and images', () => {
  const facts = factsOf([{}, {}, {}])
  const settings = { ...facts.settings, bucket: { historyIntervalMs: 2_000, mergeIntervalMs: 15 * MINUTE } }
  const { plan } = calculateCapacity({ ...facts, settings }, { databases: 2_000, awakeShare: 0.5 })
  expect(plan?.store_requests?.put).toBe(Number(plan?.nodes) * 1_296_000 + 1_000 * (2_880 + 90))
})
