import type { DatabaseRecord, ReplicaState } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { Census } from '../../src/census.js'
import { nodeGauges } from '../../src/node/node-gauges.js'
import { nodeRecord } from '../health/fake-network.js'
import { QUIET_GAUGES } from './quiet-gauges.js'

const clusterId = 'c'.repeat(32)

/** A database whose replicas said this of themselves last. */
const record = (name: string, told: Readonly<Record<string, ReplicaState['status']>>): DatabaseRecord => ({
  kind: 'database',
  name,
  decree: {
    generation: 1,
    ballot: { round: 1, proposer: 'a' },
    clusterId,
    replicationFactor: 3,
    foreignKeys: true,
    rqliteMajor: 8,
    replicas: Object.keys(told).map((peerId) => ({ peerId, raftId: peerId, host: 'h', httpPort: 1, raftPort: 2 })),
  },
  established: true,
  deleted: false,
  replicas: Object.fromEntries(
    Object.entries(told).map(([peerId, status]) => [peerId, { value: { clusterId, status }, clock: {} }]),
  ),
  clock: {},
})

const DATABASES = [
  record('x_awake', { a: 'active', b: 'active', c: 'active' }),
  record('x_asleep', { a: 'stopped', b: 'stopped', c: 'stopped' }),
  record('x_elsewhere', { b: 'active', c: 'active', d: 'active' }),
]

const censusOf = (records: readonly DatabaseRecord[]): Census => {
  const census = new Census()
  for (const one of records) census.observe(one)
  return census
}

/** The gauges of node `a`, connected to these nodes; the last ones fail their health checks. */
const gaugesOf = (
  connected: readonly string[],
  failing: readonly string[] = [],
  { admitted = true, census = censusOf(DATABASES), zones = '' } = {},
) =>
  nodeGauges(
    {
      config: { node: { dataDir: '.' }, database: { replicationFactor: 3 } },
      version: '0.2.0',
      rqliteVersion: '8.26.7',
      coordinator: {
        admitted,
        level: 2,
        ownReplica: () => ({}),
        nodes: () => [...zones].map((zone, at) => nodeRecord('abcd'.charAt(at), { zone })),
        roster: {
          networkId: '0'.repeat(32),
          epoch: 1,
          members: ['a', 'b', 'c', 'd'].map((peerId) => ({ peerId, incarnation: '0'.repeat(16) })),
        },
      },
      network: {
        peerId: 'a',
        connectedPeers: () => connected,
        health: (peerId: string) => ({ state: failing.includes(peerId) ? 'unhealthy' : 'healthy' }),
        stats: () => ({ guestsDisconnected: 0 }),
      },
      sizes: { of: async (name: string) => name.length },
    } as never,
    census,
    QUIET_GAUGES.scrub,
  )

test.each<readonly [string, readonly string[], readonly string[], number, number]>([
  ['all nodes answer', ['b', 'c', 'd'], [], 0, 0],
  ['one node is down', ['c', 'd'], [], 0, 3],
  ['a node is connected but fails its checks', ['b', 'c', 'd'], ['b'], 0, 3],
  ['two nodes are down', ['d'], [], 3, 6],
])('databases and missing replicas are counted where %s', (_, connected, failing, unavailable, replicasMissing) => {
  expect(gaugesOf(connected, failing).health()).toEqual({ unavailable, replicasMissing })
})

test('a node that is not admitted raises no alarm about databases', () => {
  expect(gaugesOf([], [], { admitted: false }).health()).toEqual({ unavailable: 0, replicasMissing: 0 })
})

test('sizes and statuses are those of the replicas on this node', async () => {
  const gauges = gaugesOf(['b', 'an application'])
  expect([...(await gauges.sizes())]).toEqual([
    ['x_awake', 7],
    ['x_asleep', 8],
  ])
  expect([...gauges.replicas()]).toEqual([
    ['active', 1],
    ['stopped', 1],
  ])
  expect([gauges.members(), gauges.connectedNodes()]).toEqual([4, 1])
  const { free, size } = await gauges.disk()
  expect(free).toBeGreaterThan(0)
  expect(size).toBeGreaterThanOrEqual(free)
})

test('a thousand sleeping databases are one group, and have no size of their own unless they were used', async () => {
  const asleep = { a: 'stopped', b: 'stopped', c: 'stopped' } as const
  const census = censusOf([...DATABASES, ...Array.from({ length: 999 }, (_, at) => record(`y_${at}`, asleep))])
  const gauges = gaugesOf(['c', 'd'], [], { census })
  expect(census.groups()).toHaveLength(3)
  expect([...(await gauges.sizes(['y_7', 'x_elsewhere'])).keys()]).toEqual(['x_awake', 'y_7'])
  expect(gauges.health()).toEqual({ unavailable: 0, replicasMissing: 1_002 })

  census.observe(record('y_1', { a: 'active', b: 'active', c: 'active' }))
  census.observe({ ...record('y_2', asleep), deleted: true })
  census.observe({ ...record('x_elsewhere', asleep), deleted: true })
  expect(Object.fromEntries(gauges.replicas())).toEqual({ active: 2, stopped: 998 })
  expect([gauges.databases(), census.groups().length]).toEqual([1_000, 2])
})

test('databases with their majority in one zone are counted only where there are several zones', () => {
  expect(['xxxx', 'xxyz', 'xyzx'].map((zones) => gaugesOf([], [], { zones }).inOneZone?.())).toEqual([0, 2, 0])
})
