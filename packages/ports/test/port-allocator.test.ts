import { createServer } from 'node:net'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { createNetPortProbe, createPortAllocator } from '../src/index.js'
import type { PortAllocatorComponents } from '../src/port-allocator.js'

const always: PortAllocatorComponents = {
  probeHttp: async () => true,
  probeRaft: async () => true,
  random: () => 0.5,
  nowMs: () => 0,
}
const ranges = (size: number) => ({ http: { start: 5001, end: 5000 + size }, raft: { start: 7001, end: 7000 + size } })

describe('port allocator', () => {
  test('a pair that rests goes back to its owner, and to others last', async () => {
    const ports = createPortAllocator(ranges(2))(always)
    const { httpPort, raftPort } = await ports.lease('sleeper')
    ports.rest('sleeper')
    expect(await ports.lease('other')).not.toMatchObject({ httpPort })
    expect(await ports.lease('sleeper')).toMatchObject({ httpPort, raftPort })
    ports.rest('sleeper')
    expect(await ports.lease('third')).toMatchObject({ httpPort, raftPort })
  })

  test('the port of the longest sleeper goes first, also when many sleepers name the same ports', async () => {
    const ports = createPortAllocator(ranges(3))(always)
    for (const [at, offset] of [1, 2, 3, 3, 1].entries())
      ports.rest(`sleeper-${at}`, { httpPort: 5000 + offset, raftPort: 7000 + offset })
    expect(await ports.lease('first')).toMatchObject({ httpPort: 5002, raftPort: 7002 })
    expect(await ports.lease('sleeper-1')).toMatchObject({ httpPort: 5003, raftPort: 7003 })
    expect(await ports.lease('sleeper-0')).toMatchObject({ httpPort: 5001, raftPort: 7001 })
  })

  test('an owner returns to a Raft port of its own before it takes a new one, and never takes a barred one', async () => {
    const ports = createPortAllocator(ranges(4))(always)
    const home = ports.reserve('awake', { httpPort: 5001, raftPort: 7001 })
    ports.rest('sleeper', { httpPort: 5002, raftPort: 7002 })
    const history = { own: [6000, 7002], barred: [7003] }
    expect(await ports.lease('a', home, history)).toMatchObject({ raftPort: 7002 })
    expect(await ports.lease('b', home, history)).toMatchObject({ raftPort: 7004 })
    await expect(ports.lease('c', home, history)).rejects.toThrow('other replicas of this database have used 1')
  })

  test('a barred port is not taken from a sleeper either', async () => {
    const ports = createPortAllocator(ranges(2))(always)
    for (const offset of [1, 2]) ports.rest(`sleeper-${offset}`, { httpPort: 5000 + offset, raftPort: 7000 + offset })
    expect(await ports.lease('a', undefined, { own: [], barred: [7001] })).toMatchObject({ raftPort: 7002 })
  })

  test('never gives one port to two owners, and exhaustion comes exactly when nothing is left', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 1, max: 8 }),
        fc.array(fc.tuple(fc.constantFrom('lease', 'release', 'rest', 'confirm'), fc.integer({ min: 0, max: 9 })), {
          maxLength: 60,
        }),
        fc.infiniteStream(fc.double({ min: 0, max: 0.999, noNaN: true })),
        async (size, steps, chance) => {
          const random = (): number => chance.next().value
          const ports = createPortAllocator(ranges(size))({ ...always, random })
          const held = new Map<string, { httpPort: number; raftPort: number }>()
          for (const [step, who] of steps) {
            const owner = `owner-${who}`
            if (step === 'lease') {
              const lease = await ports.lease(owner).catch((error: { code: string }) => error.code)
              if (typeof lease === 'string') {
                expect(lease).toBe('PORTS_EXHAUSTED')
                expect(held.size).toBe(size)
              } else held.set(owner, lease)
            } else if (step === 'confirm' && held.has(owner)) ports.confirm(owner)
            else if (step !== 'confirm') {
              ports[step](owner)
              held.delete(owner)
            }
            const used = [...held.values()].flatMap((pair) => [pair.httpPort, pair.raftPort])
            expect(new Set(used).size).toBe(used.length)
            expect(ports.free()).toBe(size - held.size)
          }
        },
      ),
      { numRuns: 200 },
    )
  })

  test('ports of other programs are not free, and those of replicas count once', async () => {
    const ports = createPortAllocator(ranges(5))(always)
    const { httpPort } = await ports.lease('replica', { httpPort: 5001, raftPort: 7001 })
    expect(ports.free({ http: [httpPort, 5002, 80], raft: [] })).toBe(3)
    expect(ports.free({ http: [5002], raft: [7002, 7003, 7003] })).toBe(2)
  })

  test('leases asked for at once get different ports', async () => {
    const ports = createPortAllocator(ranges(20))(always)
    const leases = await Promise.all(Array.from({ length: 20 }, (_, at) => ports.lease(`owner-${at}`)))
    expect(new Set(leases.map((lease) => lease.httpPort)).size).toBe(20)
    expect(new Set(leases.map((lease) => lease.raftPort)).size).toBe(20)
  })

  test('a lease that nobody confirms ends, a confirmed one stays', async () => {
    let nowMs = 0
    const ports = createPortAllocator({ ...ranges(2), leaseMs: 100 })({ ...always, nowMs: () => nowMs })
    await ports.lease('loser')
    await ports.lease('winner')
    ports.confirm('winner', 'myapp_users')
    nowMs = 100
    expect(ports.of('loser')).toBeUndefined()
    expect(ports.of('myapp_users')).toBeDefined()
    expect(ports.free()).toBe(1)
    expect(() => ports.confirm('loser')).toThrow(/ended before it was confirmed/)
  })

  test('an owner that is given another pair gives its former one back', async () => {
    const ports = createPortAllocator(ranges(2))(always)
    const former = await ports.lease('myapp_users')
    ports.confirm('myapp_users')
    await ports.lease('move')
    expect(ports.confirm('move', 'myapp_users').httpPort).not.toBe(former.httpPort)
    expect(ports.free()).toBe(1)
  })

  test('a port that another program holds is passed over, and the error counts it', async () => {
    const server = createServer()
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    try {
      const address = server.address()
      const port = typeof address === 'object' && address !== null ? address.port : 0
      const probe = createNetPortProbe('127.0.0.1')
      expect(await probe(port)).toBe(false)
      const ports = createPortAllocator({ http: { start: port, end: port }, raft: { start: 7001, end: 7001 } })({
        ...always,
        probeHttp: probe,
      })
      await expect(ports.lease('owner')).rejects.toMatchObject({
        code: 'PORTS_EXHAUSTED',
        message: expect.stringContaining('1 by other programs'),
      })
      expect(ports.free()).toBe(1)
    } finally {
      await new Promise((resolve) => server.close(resolve))
    }
  })

  test('two replicas that claim one port are told', () => {
    const ports = createPortAllocator(ranges(4))(always)
    ports.reserve('a', { httpPort: 5001, raftPort: 7001 })
    expect(() => ports.reserve('b', { httpPort: 5001, raftPort: 7002 })).toThrow(/held by a/)
  })

  test('an owner that reserves another pair gives its former one back', async () => {
    const ports = createPortAllocator(ranges(2))(always)
    const former = await ports.lease('a')
    const other = { httpPort: former.httpPort === 5001 ? 5002 : 5001, raftPort: former.raftPort === 7001 ? 7002 : 7001 }
    ports.reserve('a', other)
    expect(ports.free()).toBe(1)
    expect(await ports.lease('b')).toMatchObject({ httpPort: former.httpPort, raftPort: former.raftPort })
  })

  test('a lease that ended stands in nobody’s way', async () => {
    let nowMs = 0
    const ports = createPortAllocator({ ...ranges(1), leaseMs: 100 })({ ...always, nowMs: () => nowMs })
    const lost = await ports.lease('loser')
    nowMs = 100
    expect(ports.reserve('a', lost)).toMatchObject({ owner: 'a', httpPort: lost.httpPort })
  })
})
