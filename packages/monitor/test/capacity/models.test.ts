import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { calculateCapacity } from '../../src/capacity/calculate.js'
import { nodeLoss } from '../../src/capacity/node-loss.js'
import type { PlacedDatabase } from '../../src/capacity/report.js'
import { factsOf, nameOf } from './networks.js'

// fast-check prints the seed of a failure.
const RUNS = { numRuns: 100 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) }
const IDS = [0, 1, 2, 3, 4, 5].map(nameOf)
const DISK_FLOOR = 2 * 2 ** 30
const REPLICA_BYTES = 1_000

const upTo = (max: number) => fc.integer({ min: 0, max })
const databases = (min: number) =>
  fc.array(fc.record({ holders: fc.subarray(IDS, { minLength: min, maxLength: 5 }), more: upTo(1) }), { maxLength: 12 })

test('fits is what a coordinator would create, one database after the other', () => {
  const node = fc.record({ spare: upTo(25), ports: upTo(40), disk: upTo(2), draining: upTo(6).map((n) => n === 6) })
  const network = fc.record({
    given: fc.array(node, { minLength: 4, maxLength: 6 }),
    disks: fc.array(upTo(150), { minLength: 3, maxLength: 3 }),
    present: databases(1),
    replicationFactor: fc.integer({ min: 1, max: 5 }),
  })
  const check = fc.property(network, ({ given, disks: room, present, replicationFactor }) => {
    const placements = present.map(({ holders, more }) => ({ holders, wanted: holders.length + more }))
    const nodes = given.map((one, at) => {
      const replicas = placements.filter(({ holders }) => holders.includes(nameOf(at))).length
      return { ...one, id: nameOf(at), replicas, places: replicas + one.spare }
    })
    const reports = nodes.map(({ replicas, places, draining, ports, disk }) => ({
      ...{ replicas, places, draining, ports: { total: 99, free: ports } },
      disk: { pool: `${disk}`, totalBytes: 2 ** 40, freeBytes: DISK_FLOOR + (room[disk] ?? 0) * REPLICA_BYTES },
      sizes: { diskBytes: REPLICA_BYTES, dataBytes: 0 },
    }))
    fc.pre(nodes.some(({ replicas }) => replicas > 0))
    const facts = factsOf(reports, { databases: placements, silent: IDS.slice(nodes.length), replicationFactor })
    const { network: result } = calculateCapacity(facts)

    const disks = [...room]
    const offers = () =>
      nodes
        .filter((one) => !one.draining && one.replicas < one.places && one.ports > 0)
        .sort((a, b) => a.replicas / a.places - b.replicas / b.places)
    const place = (chosen: typeof nodes): boolean => {
      for (const one of chosen) {
        one.replicas += 1
        one.ports -= 1
        disks[one.disk] = (disks[one.disk] ?? 0) - 1
      }
      return chosen.every(({ disk }) => (disks[disk] ?? 0) >= 0)
    }
    for (const { holders, wanted } of placements) {
      const staying = nodes.filter(({ id, draining }) => holders.includes(id) && !draining)
      const others = offers().filter((one) => !staying.includes(one))
      place(others.slice(0, wanted - staying.length))
    }
    let fits = 0
    while (offers().length >= replicationFactor && disks.every((left) => left >= 0)) {
      if (place(offers().slice(0, replicationFactor))) fits += 1
    }
    expect(result.fits).toBe(fits)
    const hasNodes = nodes.filter(({ draining, places }) => !draining && places > 0).length >= replicationFactor
    expect(result.first_limit === 'disk').toBe(hasNodes && disks.some((left) => left < 0))
    if (result.first_limit === null) return expect(fits).toBe(0)
    expect(Math.min(...Object.values(result.resources).map((use) => use.fits ?? fits))).toBe(fits)
  })
  fc.assert(check, RUNS)
})

test('the loss of a node leaves as many replicas without a node as the best assignment does', () => {
  const others = IDS.slice(1)
  const rooms = fc.array(upTo(5), { minLength: 5, maxLength: 5 })
  const siblings = fc.array(fc.subarray(others, { minLength: 2, maxLength: 4 }), {
    minLength: 1,
    maxLength: 14,
    size: 'max',
  })
  const check = fc.property(rooms, siblings, (room, all) => {
    const placements: PlacedDatabase[] = all.map((some) => ({ holders: ['a', ...some], wanted: some.length + 1 }))
    const nodes = IDS.map((id, at) => ({ peer_id: id, name: id, replicas: at === 0 ? 99 : 0, fits: room[at - 1] ?? 0 }))
    // Hall's theorem: some set of nodes is short by exactly that many.
    const shortages = Array.from({ length: 2 ** others.length }, (_, bits) => {
      const inSet = (at: number): boolean => (bits & (1 << at)) !== 0
      const bound = all.filter((some) => others.every((id, at) => some.includes(id) || inSet(at)))
      return bound.length - room.reduce((sum, free, at) => sum + (inSet(at) ? free : 0), 0)
    })
    const left = Math.max(...shortages)
    const { fits, summary } = nodeLoss(nodes, placements, 4)
    expect(fits).toBe(left === 0)
    if (left > 0) expect(summary).toContain(left === all.length ? 'replace its' : `replace ${left} of its`)
  })
  fc.assert(check, RUNS)
})
