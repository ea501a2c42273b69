import { describe, expect, test } from '@jest/globals'
import { calculateCapacity } from '../../src/capacity/calculate.js'
import { databasesOn, factsOf, GB, MB, times } from './networks.js'

const summaryOf = (...args: Parameters<typeof factsOf>): string => calculateCapacity(factsOf(...args)).summary

describe('how many more databases fit', () => {
  test('equal nodes fill their places', () => {
    const { summary, network, nodes } = calculateCapacity(
      factsOf(times(3, { replicas: 12 }), { databases: databasesOn('abc', 12) }),
    )
    expect(summary).toBe('88 more databases fit. Places end first.')
    expect(network.resources.places).toEqual({ used: 36, total: 300, fits: 88 })
    expect(network.resources.ports).toEqual({ used: 0, total: 2_997, fits: null })
    // 32 cores are enough even if all 100 are awake.
    expect(network.resources.processor.fits).toBeNull()
    expect(nodes.map(({ fits, first_limit }) => [fits, first_limit])).toEqual(times(3, [88, 'places']))
  })

  test('max_awake bounds what replicas take of ports, processor and memory', () => {
    const small = (maxAwake: number, totalBytes = 4 * GB) =>
      ['a', 'b', 'c'].map((pool) => ({
        ...{ places: 10_000, maxAwake, ports: { total: 999, free: 999 } },
        ...{ processor: { pool, cores: 0.5375 }, memory: { pool, totalBytes, freeBytes: totalBytes } },
      }))
    expect(summaryOf(small(128))).toBe('10,000 more databases fit. Places end first.')
    // A tenth is taken to be awake, and 0.4875 free cores keep 243 replicas awake.
    expect(summaryOf(small(400))).toBe('2,437 more databases fit. The processor ends first.')
    expect(summaryOf(small(2_000))).toBe('999 more databases fit. Ports end first.')
    expect(summaryOf(small(128, GB))).toMatch(/^7\d\d more databases fit. Memory ends first/)
  })

  test('a large node holds only one replica of each database', () => {
    expect(summaryOf([{ places: 400 }, ...times(3, { places: 10 })])).toMatch(/^15 more/)
  })

  test('the coordinator fills the emptiest nodes first, although another order would fit 15', () => {
    expect(summaryOf([...times(3, { places: 10 }), { replicas: 50 }])).toMatch(/^12 more/)
  })

  test('a node that is alone in its zone, or on its host, gets a replica of every database', () => {
    const disk = { pool: 'a', totalBytes: 100 * GB, freeBytes: 2 * 2 ** 30 + 10 * 119_000 }
    expect(summaryOf([{ disk }, ...times(5, {})])).toBe('20 more databases fit. The disk ends first.')
    expect(summaryOf([{ disk, zone: 'x' }, ...times(5, {})])).toMatch(/^10 more/)
    expect(summaryOf([{ disk }, ...times(5, { host: 'one' })])).toMatch(/^10 more/)
    expect(summaryOf([{ disk, diskLow: true }, ...times(3, {})])).toMatch(/^100 more/)
  })

  test('ports end first where other programs have them', () => {
    expect(summaryOf([{}, {}, { ports: { total: 999, free: 1 } }])).toBe('1 more database fits. Ports end first.')
  })

  test('a node without ports is passed over, but one without memory is not', () => {
    expect(summaryOf([{}, {}, {}, { ports: { total: 999, free: 0 } }])).toMatch(/^100 more/)
    const memory = { pool: 'd', totalBytes: GB, freeBytes: 0 }
    expect(summaryOf([{}, {}, {}, { memory }])).toBe('No more databases fit. Memory ends first.')
  })

  test('replicas of a draining or silent node take their room first', () => {
    const databases = databasesOn('abd', 30)
    const others = [{ replicas: 30 }, { replicas: 30 }, { places: 50 }]
    const draining = calculateCapacity(factsOf([...others, { replicas: 30, draining: true }], { databases }))
    expect(draining.network.fits).toBe(20)
    expect(draining.nodes[3]).toMatchObject({ fits: 0, first_limit: 'places' })
    const silent = calculateCapacity(factsOf(others, { databases, silent: ['d'] }))
    expect(silent).toMatchObject({ silent_nodes: ['d'], network: { fits: 20, resources: { places: { total: 250 } } } })
  })

  test('none fit on too few nodes, or without a majority', () => {
    const few = calculateCapacity(factsOf([{ ports: { total: 9, free: 0 } }, {}, { places: 0 }]))
    expect(few.summary).toBe('No database can be created: it needs 3 nodes, and 2 can take replicas.')
    expect(few.network).toMatchObject({ fits: 0, first_limit: null })
    const minority = calculateCapacity(factsOf(times(3, {}), { silent: ['x', 'y', 'z'] }))
    expect(minority).toMatchObject({
      summary: expect.stringContaining('majority of the 6 nodes'),
      network: { fits: 0, first_limit: null },
    })
  })

  test('with one of three nodes down, each resource shows the room that it has with all three', () => {
    const roomOf = (count: number, silent: string[]) => {
      const facts = factsOf(times(count, { replicas: 5, awake: 5 }), { databases: databasesOn('abc', 5), silent })
      return Object.values(calculateCapacity(facts).network.resources).map(({ fits }) => fits)
    }
    expect(roomOf(2, ['c'])).toEqual(roomOf(3, []))
  })

  test('a very large network gets an estimate', () => {
    const node = { replicas: 1, places: 30_001, ports: { total: 30_000, free: 30_000 } }
    expect(summaryOf(times(7, node))).toBe('70,000 more databases fit. Places end first.')
  })

  test('a resource that does not end first is shared out as the places are', () => {
    const sizes = { diskBytes: GB, dataBytes: 0 }
    const { network } = calculateCapacity(factsOf([{ places: 200, replicas: 2, sizes }, ...times(6, { replicas: 1 })]))
    // The first node gets a quarter of all replicas, and has room for 897.85.
    expect(network.resources.disk.fits).toBe(1_197)
  })
})

describe('memory, processor and disk', () => {
  const busy = {
    replicas: 20,
    awake: 10,
    memoryUse: { total: 300 * MB, ofReplicas: 200 * MB, replicas: 10, belowPeak: 100 * MB },
    processorUse: { total: 0.5, ofReplicas: 0.2, replicas: 10 },
    sizes: { diskBytes: GB, dataBytes: 400 * MB },
  }
  const machine = {
    memory: { pool: 'one', totalBytes: 8 * GB, freeBytes: 3 * GB },
    processor: { pool: 'one', cores: 3 },
    disk: { pool: 'one', totalBytes: 400 * GB, freeBytes: 301 * GB },
  }

  test('nodes on one machine count it once', () => {
    const { network, nodes, summary } = calculateCapacity(factsOf(times(3, { ...busy, ...machine })))
    expect(network.resources).toMatchObject({
      memory: { used: 900 * MB, total: 3_900 * MB, fits: 89 },
      processor: { used: 1.5, total: 3, fits: 50 },
      disk: { used: 99 * GB, total: 400 * GB, fits: 99 },
    })
    expect(summary).toBe('50 more databases fit. The processor ends first.')
    expect(nodes[0]?.resources.memory).toEqual({ used: 300 * MB, total: 3_900 * MB, fits: 89 })
  })

  test('the basis says what was measured', () => {
    const basisOf = (node: object) => calculateCapacity(factsOf(times(3, node))).basis
    const name = 'memory of an awake replica'
    expect(basisOf(busy)).toContainEqual({ name, value: 20 * MB, unit: 'bytes', measured: true })
    expect(basisOf(busy).find((one) => one.name === 'peak memory of a node itself')?.value).toBe(200 * MB - 60_000)
    expect(basisOf({})).toContainEqual({ name, value: 9 * 2 ** 20, unit: 'bytes', measured: false })
    expect(basisOf({}).filter(({ measured }) => measured)).toEqual([])
  })

  test('a system that reports no use gets the defaults', () => {
    const memory = { pool: 'mac', totalBytes: 8 * GB, freeBytes: null }
    const { resources } = calculateCapacity(factsOf([{ memory, replicas: 10, awake: 10 }])).network
    expect(resources.memory).toMatchObject({ used: (280 + 90) * 2 ** 20 + 30_000, total: 8 * GB })
    expect(resources.processor.used).toBeCloseTo(0.07)
  })

  test('the first disk that fills gives the date', () => {
    const disk = { pool: 'b', totalBytes: GB, freeBytes: 86_400_000 }
    const growths = [{ diskGrowthBytesPerSecond: 1e-9 }, { disk, diskGrowthBytesPerSecond: 1_000 }]
    const { network, nodes } = calculateCapacity(factsOf([...growths, { diskGrowthBytesPerSecond: -5 }]))
    expect(nodes.map((node) => node.disk_full_at)).toEqual([null, '2027-01-02T00:00:00.000Z', null])
    expect(network.disk_full_at).toBe('2027-01-02T00:00:00.000Z')
  })
})

test('the loss of a zone stops the databases that have most replicas there', () => {
  const lossOf = (zones: string) =>
    calculateCapacity(
      factsOf(
        [...zones].map((zone) => ({ zone })),
        { databases: databasesOn('abc', 2) },
      ),
    ).zone_loss
  expect(lossOf('xxx')).toBeUndefined()
  expect(lossOf('xyz')).toEqual({ survives: true, summary: 'The loss of one of the 3 zones stops no database.' })
  expect(lossOf('xyyz')).toEqual({
    survives: false,
    summary: expect.stringContaining('zone y is lost, 2 databases will'),
  })
})

describe('the loss of the largest node', () => {
  test('says how many replicas are replaced at a time', () => {
    const facts = factsOf([...times(3, { replicas: 10 }), {}, {}], { databases: databasesOn('abc', 10) })
    const { node_loss: loss } = calculateCapacity({ ...facts, settings: { ...facts.settings, replacementsAtOnce: 4 } })
    expect(loss.summary).toContain('its 10 replicas, up to 8 at a time.')
  })

  const three = times(3, { replicas: 10 })
  test.each([
    [three, 'abc', false, 'the databases keep working. A further node is needed to replace its 10 replicas.'],
    [[...three, {}], 'abc', true, 'the other nodes can take its 10 replicas, up to 4 at a time.'],
    [[...three, { places: 6 }], 'abc', false, 'More room or a further node is needed to replace 4 of its 10 replicas.'],
    [[...three, { draining: true }], 'abc', false, 'More room or a further node is needed to replace its 10'],
    [three, 'ab', false, '10 databases will have no majority and stop.'],
    [three, 'abz', false, '10 databases will have no majority and stop.'],
  ])('case %#', (nodes, holders, fits, text) => {
    const { node_loss: loss } = calculateCapacity(factsOf(nodes, { databases: databasesOn(holders, 10) }))
    expect(loss).toEqual({ peer_id: 'a', fits, summary: expect.stringContaining(text) })
  })
})

test('a group of databases counts as its members do one by one', () => {
  const facts = factsOf(
    ['a', 'a', 'b', 'c'].map((zone, at) => ({ zone, replicas: at < 3 ? 7 : 0, draining: at === 2 })),
  )
  const placed = { holders: [...facts.reports.keys()].slice(0, 3), wanted: 3 }
  const single = calculateCapacity({ ...facts, databases: Array.from({ length: 7 }, () => placed) })
  expect(calculateCapacity({ ...facts, databases: [{ ...placed, count: 7 }] })).toEqual(single)
})
