import type { CapacityPlan, CapacityWish } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { calculateCapacity } from '../../src/capacity/calculate.js'
import { factsOf, GB, MB, times } from './networks.js'

const small = (at: number) => ({
  memory: { pool: `${at}`, totalBytes: 4 * GB, freeBytes: 4 * GB },
  processor: { pool: `${at}`, cores: 0.55 },
  disk: { pool: `${at}`, totalBytes: 120 * GB, freeBytes: 100 * GB },
})
const SMALL = [0, 1, 2].map(small)
const planOf = (wish: CapacityWish, facts = factsOf(SMALL)): CapacityPlan =>
  calculateCapacity(facts, wish).plan as CapacityPlan

describe('a plan', () => {
  test.each([
    [{ databases: 50 }, 3, null],
    // 80 % of 98 GB hold 1,282 replicas of 61 MB. 15,000 replicas need 12 nodes, and one may be lost.
    [{ databases: 5_000, awakeShare: 0.05, sizeBytes: 20 * MB }, 13, 'disk'],
    // 0.44 cores keep 195 replicas awake.
    [{ databases: 1_000, awakeShare: 1 }, 17, 'processor'],
    [{ databases: 10_000, awakeShare: 0.01 }, 3, null],
    [{ databases: 100_000, awakeShare: 0 }, 3, null],
    [{ databases: 200_000, awakeShare: 0 }, 5, 'places'],
  ])('for %j has %i nodes because of %s', (wish, nodes, limit) => {
    expect(planOf(wish)).toMatchObject({ nodes, first_limit: limit })
  })

  test('takes the share and the sizes of this network, and its smallest node that stays', () => {
    const now = { replicas: 10, awake: 4, sizes: { diskBytes: 5 * MB, dataBytes: 2 * MB } }
    const tiny = { ...now, draining: true, processor: { pool: 'tiny', cores: 1 } }
    const plan = planOf({ databases: 100 }, factsOf([now, now, { ...now, ...small(2) }, tiny]))
    expect(plan).toMatchObject({ awake_share: 0.4, size_bytes: 2 * MB })
    expect(plan.per_node).toMatchObject({
      disk: { used: 500 * MB, total: 100_050 * MB - 2 * 2 ** 30 },
      processor: { total: 0.55 },
    })
  })

  test.each([
    [0, 0.1, false],
    [5, 0.1, false],
    [60, 0.6, true],
    [500, 1, true],
  ])('on a network that sleeps now, after a peak of %i in 100, has the share %d', (awakePeak, share, measured) => {
    const facts = factsOf(times(3, { replicas: 100, awake: 0, awakePeak }))
    const { plan, basis } = calculateCapacity(facts, { databases: 4_000 })
    expect(plan?.awake_share).toBe(share)
    expect(basis[0]).toMatchObject({ value: share, measured })
    expect(planOf({ databases: 4_000, awakeShare: 0 }, facts).awake_share).toBe(0)
  })

  test.each([
    [{ databases: 50 }, 'A further node is needed to replace'],
    [{ databases: 10_000, awakeShare: 1 }, 'at most 64 nodes'],
    [{ databases: 120_000, awakeShare: 0 }, 'largest tested number of replicas'],
    [{ databases: 10_001 }, 'limits.databases_per_app'],
    [{ databases: 1, sizeBytes: 3 * GB }, 'largest tested size of a database is 2 GB'],
    [{ databases: 1, sizeBytes: 50 * GB }, 'No number of these nodes is enough: each needs more disk'],
    [{ databases: 1_000_000 }, 'No number of these nodes is enough: each needs more memory'],
  ])('for %j warns: %s', (wish, text) => {
    expect(planOf(wish).warnings).toContainEqual(expect.stringContaining(text))
  })

  test('sizes the port ranges by max_awake, which has room for a repair and is at least the present one', () => {
    const settings = (databases: number, maxAwake: number) =>
      planOf({ databases, awakeShare: 0.1 }, factsOf(times(3, { maxAwake })))
    expect(settings(1_000, 20).configuration).toContain('max_awake: 126\n  port_range_http_start: 5001\n')
    expect(settings(1_000, 300).max_awake).toBe(300)
    expect(settings(8_000, 20).warnings).toContainEqual(expect.stringContaining('ports 21200-23201'))
  })

  test('warns if the present max_awake is too high for the memory', () => {
    const facts = factsOf(SMALL.map((node) => ({ ...node, maxAwake: 900 })))
    expect(planOf({ databases: 1_000, awakeShare: 0.01 }, facts).warnings).toContainEqual(
      expect.stringContaining('Lower database.max_awake'),
    )
  })

  test('has a spare node in each of three zones', () => {
    const facts = factsOf(SMALL.map((node, at) => ({ ...node, zone: `z${at}` })))
    // Each zone has all 1,000, and a node keeps 195 awake.
    expect(planOf({ databases: 1_000, awakeShare: 1 }, facts)).toMatchObject({
      nodes: 21,
      per_node: { places: { used: 167 } },
    })
  })

  test('that the product can do has no warning', () => {
    expect(planOf({ databases: 300, awakeShare: 1 })).toMatchObject({ nodes: 6, warnings: [] })
  })

  test('warns that nodes share a machine', () => {
    expect(planOf({ databases: 1 }, factsOf(times(3, small(0)))).warnings.at(-1)).toContain('share a machine')
  })

  test('holds its load after the loss of a node, within 80 % of each resource', () => {
    const wish = fc.record({
      databases: fc.integer({ min: 1, max: 50_000 }),
      awakeShare: fc.double({ min: 0, max: 1, noNaN: true }),
      sizeBytes: fc.integer({ min: 0, max: GB }),
    })
    fc.assert(
      fc.property(wish, fc.integer({ min: 1, max: 5 }), (load, replicationFactor) => {
        const { nodes, per_node: each } = planOf(load, factsOf(SMALL, { replicationFactor }))
        const survivors = Math.max(replicationFactor, nodes - 1)
        expect(survivors * each.places.used).toBeGreaterThanOrEqual(load.databases * replicationFactor)
        for (const { used, total } of Object.values(each)) expect(used / total).toBeLessThanOrEqual(0.8 + 1e-9)
      }),
      { numRuns: 25 },
    )
  })
})
