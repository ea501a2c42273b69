import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { HINTS_MAX, Leaders, MISSES_BEFORE_PROBES } from '../src/http/leaders.js'
import type { Server } from '../src/http/server.js'
import { createClientOver, createHttpTransport } from '../src/index.js'

afterEach(() => void jest.restoreAllMocks())

/** A client of the hosts a, b and c, which are the nodes A, B and C. B leads `users`, and C leads `orders`. */
const start = async (hosts = 'abc') => {
  const world = {
    nowMs: 0,
    leaders: { users: 'B', orders: 'C' } as Record<string, string>,
    nodeAt: (host: string): string | undefined => host.toUpperCase(),
    /** By host: an error code, or `closed`. */
    faults: {} as Record<string, string>,
    /** The host of each request, and of each probe. */
    sent: '',
    probed: '',
  }
  jest.spyOn(performance, 'now').mockImplementation(() => world.nowMs)
  const send: typeof fetch = async (url, init) => {
    const { host, pathname } = new URL(String(url))
    world[new Headers(init?.headers).has('authorization') ? 'sent' : 'probed'] += host
    const code = world.faults[host]
    if (code === 'closed') throw new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } })
    const node = world.nodeAt(host)
    const headers = node === undefined ? {} : { 'x-node': node }
    if (pathname === '/readyz') return Response.json({}, { headers })
    if (code !== undefined) return Response.json({ error: { code, message: '' } }, { status: 400 })
    const { database, consistency = pathname.endsWith('query') ? 'weak' : undefined } = JSON.parse(String(init?.body))
    const meta = { consistency, served_by: ['weak', 'none'].includes(consistency) ? node : world.leaders[database] }
    return Response.json({ columns: [], rows: [], results: [{}], transaction: 't', meta }, { headers })
  }
  const transport = createHttpTransport({ url: [...hosts].map((host) => `http://${host}`), fetch: send })
  const open = (name: string, key = 'k') => createClientOver(transport, key).database(name, { open: false })
  const db = await open('users')
  /** Makes calls one after the other, and returns the hosts of their requests. */
  const hostsOf = async (times: number, call: () => Promise<unknown> = () => db.execute('I')): Promise<string> => {
    world.sent = ''
    for (let at = 0; at < times; at++) {
      await call()
      // Probes end within this turn of the event loop.
      await new Promise(setImmediate)
    }
    return world.sent
  }
  return { world, db, open, hostsOf }
}

const startAtLeader = async (): ReturnType<typeof start> => {
  const started = await start()
  await started.hostsOf(MISSES_BEFORE_PROBES)
  return started
}

describe('a client with the URLs of several nodes', () => {
  test('probes each once after some forwarded writes, and then goes to the leader', async () => {
    const { world, hostsOf } = await start()
    expect([await hostsOf(7), world.probed]).toEqual(['aaaaaaa', 'a'])
    expect([await hostsOf(4), world.probed]).toEqual(['abbb', 'abc'])
  })

  test('sends reads and open transactions there too, but no read that may be stale', async () => {
    const { db, hostsOf } = await startAtLeader()
    expect(await hostsOf(2, () => db.query('S', [], { consistency: 'none' }))).toBe('aa')
    expect(await hostsOf(2, () => db.query('S'))).toBe('bb')
    expect(await hostsOf(1, () => db.transaction((transaction) => transaction.execute('I')))).toBe('bb')
  })

  test('keeps databases and credentials apart, and learns from a forwarded read', async () => {
    const { open, hostsOf } = await startAtLeader()
    const [orders, foreign] = [await open('orders'), await open('users', 'other')]
    expect(await hostsOf(3, () => orders.query('S', [], { consistency: 'strong' }))).toBe('acc')
    expect([await hostsOf(2, () => foreign.query('S')), await hostsOf(1)]).toEqual(['aa', 'b'])
  })

  test('follows a moved leader after one request', async () => {
    const { world, hostsOf } = await startAtLeader()
    world.leaders.users = 'C'
    expect(await hostsOf(3)).toBe('bcc')
  })

  test('returns to the first URL a minute after the last write', async () => {
    const { world, db, hostsOf } = await startAtLeader()
    const read = () => db.query('S')
    let hosts = ''
    for (const call of [() => db.execute('I'), read, read]) {
      world.nowMs += 40_000
      hosts += await hostsOf(1, call)
    }
    expect(hosts).toBe('bba')
  })

  test.each(['D', 'http://d'])(
    'stays with its own URLs, and probes them rarely, if the leader is %s',
    async (leader) => {
      const { world, hostsOf } = await start()
      world.leaders.users = leader
      expect([await hostsOf(30), world.probed]).toEqual(['a'.repeat(30), 'abc'])
    },
  )

  test("avoids a leader's URL that it cannot reach, until that is back", async () => {
    const { world, hostsOf } = await startAtLeader()
    world.faults.b = 'closed'
    expect(await hostsOf(3)).toBe('baaa')
    world.faults = {}
    world.nowMs += 5_000
    expect(await hostsOf(3)).toBe('abb')
  })

  test.each([
    ['NO_LEADER', 'baa'],
    ['TIMEOUT', 'ba'],
    ['SQL_ERROR', 'bb'],
  ])('after %s at the leader, sends two reads to %s', async (code, hosts) => {
    const { world, db, hostsOf } = await startAtLeader()
    world.faults.b = code
    expect(await hostsOf(2, () => db.query('S').catch(() => undefined))).toBe(hosts)
  })

  test('finds a new node at a known URL', async () => {
    const { world, hostsOf } = await startAtLeader()
    world.nodeAt = (host) => (host === 'b' ? 'D' : host.toUpperCase())
    world.leaders.users = 'D'
    expect(await hostsOf(3)).toBe('baa')
    world.nowMs += 60_000
    expect(await hostsOf(MISSES_BEFORE_PROBES + 1)).toMatch(/^a+b+$/)
  })
})

describe('a client with other URLs', () => {
  test.each([
    ['a gateway or an old node', [undefined]],
    ['a load balancer', ['A', 'B', 'C']],
  ])('stays at %s, and probes no other URL', async (_name, nodes) => {
    const { world, hostsOf } = await start('xb')
    let turn = 0
    world.nodeAt = (host) => (host === 'b' ? 'B' : nodes[turn++ % nodes.length])
    expect([await hostsOf(20), world.probed]).toEqual(['x'.repeat(20), 'x'])
  })

  test("leaves a load balancer that it took for the leader's node", async () => {
    const { world, hostsOf } = await start('ax')
    let turn = 0
    world.nodeAt = (host) => (host === 'a' ? 'A' : 'BCA'[turn++ % 3])
    expect(await hostsOf(30)).toMatch(/^a+xa+$/)
  })

  test('never probes a single URL', async () => {
    const { world, hostsOf } = await start('a')
    expect([await hostsOf(20), world.probed]).toEqual(['a'.repeat(20), ''])
  })
})

test('the least recently used hint is dropped at the limit', () => {
  const server = { peerId: 'A' } as Server
  const leaders = new Leaders([server])
  for (let at = 0; at <= HINTS_MAX; at++) leaders.set(`db${at}`, 'A')
  expect([leaders.serverOf('db0'), leaders.serverOf('db1')]).toEqual([undefined, server])
})
