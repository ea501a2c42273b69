import { pendingMove } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeInfo, ReplicaMove } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { LocalCluster } from './support/local-cluster.js'
import { LocalRaft } from './support/local-raft.js'
import { publish, sleeper, startWithLarge } from './support/sleepers.js'

const CONFIG = { balanceIntervalMs: 100, repairLookMs: 500 }
/** Ten calm checks, and some more in which the nodes take turns. */
const SETTLED_MS = 2_000
const NAME = 'app_one'

/** The moves that have begun and not ended. */
const movesIn = (cluster: LocalCluster): readonly string[] =>
  cluster
    .node('NodeB')
    .core.table.databases()
    .flatMap((record) => pendingMove(record) ?? [])
    .map(({ from, to }) => `${from} to ${to}`)

const movesAfterAWhile = (cluster: LocalCluster): readonly string[] => {
  cluster.pass(SETTLED_MS)
  return movesIn(cluster)
}

/** What a node reports after its replica has moved away. */
const left = (to: string, by: ReplicaMove['by']) => ({ status: 'lost', move: { to, by } }) as const

const setZones = (cluster: LocalCluster, zones: string): void => {
  for (const [at, peerId] of [...cluster.nodes.keys()].entries()) publish(cluster, peerId, { zone: zones.charAt(at) })
}

describe('an empty node', () => {
  const two = (reports = {}): readonly DatabaseRecord[] =>
    [NAME, 'app_two'].map((name) => sleeper(name, 'ABC', reports))

  test('gets one replica at a time, from the fullest node', () => {
    const cluster = startWithLarge('ABCD', two(), CONFIG)
    publish(cluster, 'NodeC', { maxDatabases: 90 })
    expect(movesAfterAWhile(cluster)).toEqual(['NodeC to NodeD'])
  })

  test('gets nothing that would make it fuller than the source', () => {
    expect(movesAfterAWhile(startWithLarge('ABCD', [sleeper(NAME, 'ABC')], CONFIG))).toEqual([])
  })

  test('does not get a replica back that has left it', () => {
    expect(movesAfterAWhile(startWithLarge('ABCD', two({ NodeD: left('NodeA', 'balancer') }), CONFIG))).toEqual([])
  })

  test('does not get a replica that an operator has placed', () => {
    const cluster = startWithLarge('ABCDE', two({ NodeE: left('NodeA', 'operator') }), CONFIG)
    expect(movesAfterAWhile(cluster)).toEqual(['NodeB to NodeD'])
  })

  test('gets only a replica that leaves the zones as different as they are', () => {
    const cluster = startWithLarge('ABCD', two(), CONFIG)
    setZones(cluster, 'xyzz')
    expect(movesAfterAWhile(cluster)).toEqual(['NodeC to NodeD'])
  })

  test.each<Partial<NodeInfo>>([{ diskLow: true }, { rqliteMajor: 9 }])('with %j gets nothing', (info) => {
    const cluster = startWithLarge('ABCD', two(), CONFIG)
    publish(cluster, 'NodeD', info)
    expect(movesAfterAWhile(cluster)).toEqual([])
  })

  test('whose balancer is off gets nothing', () => {
    const cluster = startWithLarge('ABCD', two(), CONFIG)
    cluster.restart('NodeD', { ...CONFIG, balance: false })
    expect(movesAfterAWhile(cluster)).toEqual([])
  })

  test('gets nothing while another member is down', () => {
    const cluster = startWithLarge('ABCDE', two(), CONFIG)
    cluster.drop('NodeE')
    expect(movesAfterAWhile(cluster)).toEqual([])
  })
})

test.each([
  ['balancer', ['NodeA to NodeD']],
  ['operator', []],
] as const)('a replica in a crowded zone, after the %s has moved one away from the free zone: %j', (by, moves) => {
  const cluster = startWithLarge('ABCD', [sleeper(NAME, 'ABC', { NodeD: left('NodeC', by) })], CONFIG)
  setZones(cluster, 'xxyz')
  expect(movesAfterAWhile(cluster)).toEqual(moves)
})

describe('a move by an operator', () => {
  const record = sleeper(NAME, 'ABC')
  const move = (cluster: LocalCluster, from: string, to: string): unknown => {
    const [node, askId] = [cluster.node('NodeB'), cluster.nextEntropy()]
    node.dispatch({ type: 'asked', askId, request: { kind: 'move', name: NAME, from, to } })
    cluster.pass(1_000)
    return node.answers.get(askId)
  }

  test('adds the replica on the target before it removes the old one', () => {
    const cluster = startWithLarge('ABCDE', [record], CONFIG)
    cluster.raft = LocalRaft.of(record)
    expect(move(cluster, 'NodeC', 'NodeE')).toEqual({ ok: true, details: { from: 'NodeC' } })
    expect(movesAfterAWhile(cluster)).toEqual([])
    expect(cluster.raft.history.slice(-2)).toEqual(['joined NodeE', 'removed NodeC'])
    // The balancer reads this mark.
    expect(cluster.node('NodeB').core.usable(NAME)?.replicas.NodeC?.value).toMatchObject(left('NodeE', 'operator'))
  })

  test('is refused while the database lacks a replica', () => {
    const cluster = startWithLarge('ABCD', [record], CONFIG)
    cluster.drop('NodeA')
    expect(move(cluster, 'NodeC', 'NodeD')).toMatchObject({ error: { code: 'CONFLICT' } })
  })

  test('is given up when its target goes down, also after a restart of its node', () => {
    const cluster = startWithLarge('ABCD', [record], CONFIG)
    move(cluster, 'NodeC', 'NodeD')
    cluster.restart('NodeC', CONFIG)
    cluster.drop('NodeD')
    expect(movesAfterAWhile(cluster)).toEqual([])
  })

  test('is given up after 90 s if the target does not take the replica', () => {
    const cluster = startWithLarge('ABCD', [record], { balance: false })
    move(cluster, 'NodeC', 'NodeD')
    cluster.pass(85_000)
    expect(movesIn(cluster)).toEqual(['NodeC to NodeD'])
    cluster.pass(5_000)
    expect(movesIn(cluster)).toEqual([])
  })
})
