import { type DatabaseRecord, DbClusterError, type NodeInfo, type Placement } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { LocalReplica } from '../src/core/events.js'
import { decreeOf } from './support/decrees.js'
import { EMPTY_MEMORY, INFO, LocalCluster, memberOf, rosterOf } from './support/local-cluster.js'
import { LocalRaft } from './support/local-raft.js'

const PEERS = ['NodeA', 'NodeB', 'NodeC', 'NodeD']
const NAMES = ['app_one', 'app_two']
const decree = {
  ...decreeOf(5),
  replicationFactor: 3,
  replicas: PEERS.slice(0, 3).map((peerId) => ({
    peerId,
    raftId: `${peerId}.${memberOf(peerId).incarnation}.1.1`,
    host: 'h',
    httpPort: 5_001,
    raftPort: 7_001,
  })),
}

interface Setting {
  /** @default both */
  readonly names?: readonly string[]
  /** What is special about the node that holds none of them. */
  readonly room?: Partial<NodeInfo>
  /** @default as it was created, on the first three */
  readonly placement?: Placement
  /** Nodes that an operator empties. */
  readonly draining?: readonly string[]
  /** Members of the zone of the first node, which hold nothing. */
  readonly neighbours?: readonly string[]
  /** @default 1 */
  readonly replacementsAtOnce?: number
  /** @default an hour */
  readonly hibernationTimeoutMs?: number
}

/** Four nodes, two databases asleep on the first three of them. */
const start = ({
  names = NAMES,
  room,
  placement,
  draining = [],
  neighbours = [],
  replacementsAtOnce = 1,
  hibernationTimeoutMs = 3_600_000,
}: Setting = {}): LocalCluster => {
  const cluster = new LocalCluster()
  const clock = { 'NodeZ/1': 1 }
  const about = {
    decree,
    established: true,
    deleted: false,
    replicas: {},
    clock,
    ...(placement === undefined ? {} : { placement }),
  }
  const records = names.map((name): DatabaseRecord => ({ kind: 'database', name, ...about }))
  const peers = [...PEERS, ...neighbours]
  for (const peerId of peers) {
    const assignment = (placement ?? decree).replicas.find((replica) => replica.peerId === peerId)
    const { generation, clusterId } = decree
    const replicas = names.flatMap((name): LocalReplica[] =>
      assignment === undefined
        ? []
        : [{ name, generation, clusterId, assignment, spawned: true, run: 1, asleep: true }],
    )
    const memory = { ...EMPTY_MEMORY, roster: rosterOf(peers), records, replicas, draining: draining.includes(peerId) }
    const times = { healthCheckIntervalMs: 1_000, repairLookMs: 500, hibernationTimeoutMs, replacementsAtOnce }
    const node = cluster.add(peerId, memory, { zoneGraceMs: 30_000, ...times })
    node.raft = { ...node.raft, voters: decree.replicas.map(({ raftId }) => raftId), isLeader: peerId === 'NodeC' }
  }
  for (const peerId of neighbours.length > 0 ? ['NodeA', ...neighbours] : [])
    cluster.node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, zone: 'a' } })
  if (room !== undefined) cluster.node('NodeD').dispatch({ type: 'selfChanged', info: { ...INFO, ...room } })
  cluster.run()
  return cluster
}

const wokenBy = (cluster: LocalCluster, peerId: string): readonly unknown[] =>
  cluster
    .node(peerId)
    .all('log')
    .filter(({ message }) => message.startsWith('Waking a database to'))
    .map(({ fields }) => fields.database)

const progressOf = (cluster: LocalCluster, peerId: string): unknown => cluster.node(peerId).core.parts.repairs.progress

test('a sleeping database wakes for an operator who wants another number of replicas', () => {
  const cluster = start({ names: ['app_one'] })
  cluster.raft = new LocalRaft(decree)
  const request = { kind: 'setReplication', name: 'app_one', replicationFactor: 4 } as const
  cluster.node('NodeD').dispatch({ type: 'asked', askId: 'op-1', request })
  cluster.run()
  cluster.pass(14_000)
  const [answer] = cluster.node('NodeD').all('answer')
  expect(answer?.result).toEqual({ ok: true, details: { replicationFactor: 4 } })
})

describe('sleeping databases that lost a replica', () => {
  test('sleep on while all is well', () => {
    const cluster = start()
    cluster.pass(30_000)
    expect(PEERS.flatMap((peerId) => wokenBy(cluster, peerId))).toEqual([])
  })

  test('stay awake until they are whole, and no longer than 20 s where nobody can take the place', () => {
    const cluster = start({ hibernationTimeoutMs: 1_000 })
    cluster.node('NodeB').gate.idleMs = 1_000
    cluster.drop('NodeA')
    cluster.pass(10_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual(['app_one'])
    const saysIdle = (): boolean =>
      cluster
        .node('NodeB')
        .all('send')
        .some(({ message }) => message.type === 'DATABASE_IDLE_NOTIFICATION')
    cluster.pass(6_000)
    expect(saysIdle()).toBe(false)
    expect(cluster.node('NodeB').core.ownReplica(NAMES[0] ?? '').awakeBecause).toBe('it is being repaired')
    cluster.pass(20_000)
    expect(saysIdle()).toBe(true)
  })

  test('are woken several at a time, by the lowest live node that holds one, as soon as the node counts as dead', () => {
    const cluster = start({ names: [...NAMES, 'app_three'], replacementsAtOnce: 2 })
    cluster.drop('NodeA')
    cluster.pass(3_500)
    expect(wokenBy(cluster, 'NodeB')).toEqual(NAMES)
    expect(wokenBy(cluster, 'NodeC')).toEqual([])
    expect(progressOf(cluster, 'NodeB')).toEqual({ waiting: 1, running: 2, stuck: 0, done: 0 })
    cluster.pass(20_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual([...NAMES, 'app_three'])
  })
})

describe('sleeping databases with a replica in a silent zone', () => {
  const withoutZone = (): LocalCluster => {
    const cluster = start({ names: ['app_one'], neighbours: ['NodeE'] })
    for (const peerId of ['NodeA', 'NodeE']) cluster.drop(peerId)
    cluster.pass(20_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual([])
    return cluster
  }

  test('are repaired when the grace of the zone is over', () => {
    const cluster = withoutZone()
    cluster.pass(15_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual(['app_one'])
  })

  test('are repaired at once when an operator forgets their node', () => {
    const cluster = withoutZone()
    cluster.node('NodeB').dispatch({ type: 'asked', askId: 'forget', request: { kind: 'forget', peerId: 'NodeA' } })
    cluster.pass(3_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual(['app_one'])
  })
})

describe('sleeping databases on a node that is being emptied', () => {
  /** One of them, whose replicas have a Raft, and which falls asleep as soon as it may. */
  const startOne = (): LocalCluster => {
    const cluster = start({ names: ['app_one'], draining: ['NodeB'], hibernationTimeoutMs: 1_000 })
    cluster.raft = new LocalRaft(decree)
    for (const node of cluster.nodes.values()) node.gate.idleMs = 1_000
    return cluster
  }
  const statusOn = (cluster: LocalCluster, peerId: string): unknown =>
    cluster.node('NodeA').core.table.database('app_one')?.replicas[peerId]?.value.status

  test('are woken, and moved to another one', () => {
    const cluster = startOne()
    cluster.pass(30_000)
    expect(cluster.raft?.history).toEqual(['warm NodeD', 'dialled', 'shortened', 'joined NodeD', 'removed NodeB'])
    expect(wokenBy(cluster, 'NodeA')).toEqual(['app_one'])
    expect(cluster.node('NodeB').core.table.node('NodeB')?.info.value).toMatchObject({ databases: 0 })
    const ids = cluster.raft?.voters.map(({ id }) => id) ?? []
    for (const node of cluster.nodes.values()) node.raft = { ...node.raft, voters: ids }
    cluster.pass(30_000)
    expect(['NodeA', 'NodeC', 'NodeD'].map((peerId) => statusOn(cluster, peerId))).toEqual(Array(3).fill('stopped'))
    expect(wokenBy(cluster, 'NodeA')).toEqual(['app_one'])
  })

  test('are woken one after the other, the next as soon as the one before has moved or had its time', () => {
    const cluster = start({ draining: ['NodeB'] })
    cluster.pass(15_000)
    expect(wokenBy(cluster, 'NodeA')).toEqual(['app_one'])
    cluster.pass(20_000)
    expect(wokenBy(cluster, 'NodeA')).toEqual(['app_one', 'app_two'])
    expect(['NodeB', 'NodeC'].flatMap((peerId) => wokenBy(cluster, peerId))).toEqual([])
  })

  test('are woken once more when they fell asleep with the newcomer in and the other one not yet out', () => {
    const [first] = decree.replicas
    if (first === undefined) throw new Error('no replica')
    const replicas = [
      ...decree.replicas,
      { ...first, peerId: 'NodeD', raftId: `NodeD.${memberOf('NodeD').incarnation}.1.1` },
    ]
    const cluster = start({ draining: ['NodeB'], placement: { epoch: 20, replicas } })
    cluster.pass(6_000)
    expect(wokenBy(cluster, 'NodeA')).toEqual(['app_one'])
  })

  test('are woken when all nodes run a newer major version of rqlite than at their creation', () => {
    const cluster = start({ names: ['app_one'] })
    for (const peerId of PEERS)
      cluster.node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, rqliteMajor: 9 } })
    cluster.drop('NodeA')
    cluster.pass(10_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual(['app_one'])
  })

  test('are woken later and later where nobody takes them in after all', () => {
    const cluster = startOne()
    cluster.node('NodeD').exhausted = true
    cluster.node('NodeB').copyError = new DbClusterError('CONFLICT', 'it is too large for a copy')
    cluster.pass(900_000)
    // Each wake has 20 s. The pauses between them double from 30 s on, once all nodes have connected.
    expect(wokenBy(cluster, 'NodeA')).toHaveLength(6)
    expect(progressOf(cluster, 'NodeA')).toMatchObject({ waiting: 0, running: 0, stuck: 1 })
  })
})

describe('sleeping databases that cannot be repaired', () => {
  test.each([
    ['is being emptied', { draining: ['NodeD'] }],
    ['is stopping', { room: { stopping: true } }],
    ['runs another major version of rqlite', { room: { rqliteMajor: 9 } }],
    ['is full', { room: { maxDatabases: 0 } }],
  ])('sleep on where the only other node %s', (_, setting) => {
    const cluster = start(setting)
    cluster.drop('NodeA')
    cluster.pass(30_000)
    expect(wokenBy(cluster, 'NodeB')).toEqual([])
    expect(progressOf(cluster, 'NodeB')).toMatchObject({ stuck: 2, reason: expect.stringContaining('node') })
  })

  test('are woken as soon as a node has room', () => {
    const cluster = start({ room: { maxDatabases: 0 } })
    cluster.drop('NodeA')
    cluster.pass(30_000)
    cluster.node('NodeD').dispatch({ type: 'selfChanged', info: INFO })
    cluster.run()
    expect(wokenBy(cluster, 'NodeB')).toEqual(['app_one'])
  })
})
