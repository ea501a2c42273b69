import { effectiveReplicas } from '@dbcluster/metadata'
import { sharedLogName } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/core/caller-requests.js'
import type { CoordinatorInit } from '../src/index.js'
import { isA, type LocalCluster } from './support/local-cluster.js'
import { LocalRaft } from './support/local-raft.js'
import { createLog, hostsOf, NODES, networkOf } from './support/logs.js'
import { publish, sleeper, startWith } from './support/sleepers.js'

const ABC = NODES.slice(0, 3)
const LOG = sharedLogName(ABC)
const QUICK = { healthCheckIntervalMs: 1_000, balanceIntervalMs: 100 }

const ask = (cluster: LocalCluster, peerId: string, request: CallerRequest) => {
  const askId = cluster.nextEntropy()
  cluster.node(peerId).dispatch({ type: 'asked', askId, request })
  cluster.run()
  return cluster.node(peerId).answers.get(askId)
}
const query = (cluster: LocalCluster, name: string): void => {
  cluster.node('NodeA').dispatch({ type: 'queryHeld', name })
  cluster.pass(1_500)
}
const logAt = (cluster: LocalCluster, peerId = 'NodeA') => cluster.node(peerId).core.usable(LOG)
const phaseOf = (cluster: LocalCluster, name: string) => cluster.node('NodeA').core.parts.replicas.get(name)?.phase
const starts = (cluster: LocalCluster) =>
  [...cluster.nodes.values()].flatMap((node) => node.all('startReplica')).filter(({ name }) => name === LOG)
const whyNotReady = (cluster: LocalCluster, peerId: string) =>
  cluster.node(peerId).core.parts.readiness.check().next().value

describe('a shared log stays on its voters', () => {
  /** A log on three of four nodes, which is never deleted. */
  const withLog = (): LocalCluster => {
    const cluster = startWith('ABCD', [sleeper(LOG, 'ABC'), sleeper('app_one', 'ABC')], QUICK)
    cluster.hold = isA('DATABASE_END_PROPOSE')
    return cluster
  }

  test.each<[string, (cluster: LocalCluster) => void]>([
    ['dies', (cluster) => cluster.drop('NodeC')],
    ['is drained', (cluster) => ask(cluster, 'NodeC', { kind: 'drain', on: true })],
    [
      'is forgotten',
      (cluster) => {
        cluster.drop('NodeC')
        ask(cluster, 'NodeA', { kind: 'forget', peerId: 'NodeC' })
      },
    ],
  ])('and causes no work when one of them %s', (_, act) => {
    const cluster = withLog()
    act(cluster)
    cluster.pass(8_000)
    expect(hostsOf(cluster, 'app_one')).toEqual(['NodeA', 'NodeB', 'NodeD'])
    expect([hostsOf(cluster, LOG).includes('NodeD'), starts(cluster)]).toEqual([false, []])
    expect(cluster.node('NodeA').core.parts.repairs.progress).toEqual({ waiting: 0, running: 0, stuck: 0, done: 1 })
    expect(['NodeA', 'NodeD'].map((peerId) => whyNotReady(cluster, peerId))).toEqual([undefined, undefined])
  })

  test('against the balancer and operators', () => {
    const cluster = startWith(
      'ABCD',
      [LOG, 'app_a', 'app_b', 'app_c'].map((name) => sleeper(name, 'ABC')),
      QUICK,
    )
    cluster.pass(5_000)
    const moved = ABC.flatMap((peerId) => cluster.node(peerId).all('log'))
      .filter(({ message }) => message === 'Moving a replica')
      .map(({ fields }) => fields.database)
    expect(moved).toContain('app_a')
    expect(moved).not.toContain(LOG)
    const refused = { error: { code: 'INVALID_REQUEST' } }
    expect(ask(cluster, 'NodeA', { kind: 'move', name: LOG, to: 'NodeD' })).toMatchObject(refused)
    expect(ask(cluster, 'NodeA', { kind: 'setReplication', name: LOG, replicationFactor: 4 })).toMatchObject(refused)
  })

  test('and a lost replica is rebuilt on its own node, even if that is full and drained', () => {
    const records = [sleeper(LOG, 'ABC'), sleeper('app_one', 'ABCD')]
    const cluster = startWith('ABCD', records, { ...QUICK, maxDatabases: 1 })
    publish(cluster, 'NodeC', { maxDatabases: 1 })
    ask(cluster, 'NodeC', { kind: 'drain', on: true })
    const saved = () => cluster.node('NodeC').core.parts.replicas.get(LOG)?.saved
    const { clusterId = '', assignment } = saved() ?? {}
    cluster.node('NodeC').dispatch({ type: 'replicaLost', name: LOG, clusterId, reason: 'its directory is gone' })
    cluster.pass(3_000)
    expect(hostsOf(cluster, LOG)).toEqual(ABC)
    expect(saved()?.assignment.raftId).not.toBe(assignment?.raftId)
    expect(logAt(cluster)?.placement?.replicas).toContainEqual(saved()?.assignment)
  })

  test('and waits in silence for a voter that was away at its creation', () => {
    const cluster = networkOf(NODES, QUICK)
    cluster.drop('NodeC')
    createLog(cluster, 'NodeA', ABC)
    query(cluster, LOG)
    cluster.raft = LocalRaft.of(logAt(cluster) ?? sleeper(LOG, ''))
    cluster.pass(8_000)
    const warnings = cluster
      .node('NodeA')
      .all('log')
      .filter(({ level, fields }) => level === 'warn' && fields.database)
    expect([warnings, cluster.node('NodeA').core.parts.repairs.progress]).toEqual([[], undefined])
    cluster.add(
      'NodeC',
      { acceptors: [], records: [], replicas: [], roster: cluster.node('NodeA').core.roster, level: 7 },
      QUICK,
    )
    cluster.pass(8_000)
    const record = logAt(cluster)
    expect(record && effectiveReplicas(record).map(({ peerId }) => peerId)).toEqual(ABC)
  })
})

describe('a shared log has a place of its own', () => {
  const withLog = (config: Partial<CoordinatorInit>): LocalCluster => {
    const cluster = networkOf(ABC, config)
    createLog(cluster, 'NodeA', ABC)
    return cluster
  }

  test('beside those of databases, and neither evicts the other', () => {
    const cluster = withLog({ maxAwake: 1, hibernationTimeoutMs: 0 })
    cluster.ensure('NodeA', 'app_one')
    for (const node of cluster.nodes.values()) node.gate.idleMs = 20_000
    query(cluster, LOG)
    expect([phaseOf(cluster, LOG), phaseOf(cluster, 'app_one')]).toEqual(['up', 'up'])
    cluster.hold = isA('DATABASE_IDLE_NOTIFICATION')
    cluster.ensure('NodeA', 'app_two', 'two')
    cluster.pass(12_000)
    expect(new Set(cluster.held.map(({ message }) => 'name' in message && message.name))).toEqual(new Set(['app_one']))
    expect(cluster.node('NodeA').core.parts.places.counts.used).toBe(1)
  })

  test('and only the ports that those cannot need', () => {
    const cluster = networkOf(ABC, { maxAwake: 4, portPairs: 5 })
    expect([ABC, ['NodeA']].map((voters) => createLog(cluster, 'NodeA', voters)?.ok)).toEqual([true, false])
  })

  test.each([0, 250])('and sleeps after 30 s, if the timeout of the nodes is %d ms', (hibernationTimeoutMs) => {
    const cluster = networkOf(['NodeA'], { hibernationTimeoutMs })
    const name = sharedLogName(['NodeA'])
    const node = cluster.node('NodeA')
    createLog(cluster, 'NodeA', ['NodeA'])
    query(cluster, name)
    const voters = node.core.usable(name)?.decree.replicas.map(({ raftId }) => raftId) ?? []
    node.raft = { ...node.raft, isLeader: true, voters }
    const phases = [29_000, 30_000].map((idleMs) => {
      node.gate.idleMs = idleMs
      cluster.pass(32_000)
      return phaseOf(cluster, name)
    })
    expect(phases).toEqual(['up', 'asleep'])
  })
})

describe('a shared log goes', () => {
  const CONFIG = { logUnusedMs: 20_000, balance: false }
  const withDatabase = (): LocalCluster => startWith('ABCD', [sleeper(LOG, 'ABC'), sleeper('app_one', 'ABC')], CONFIG)

  test('a while after its last database, and can be created again', () => {
    const cluster = withDatabase()
    cluster.pass(30_000)
    ask(cluster, 'NodeD', { kind: 'delete', name: 'app_one' })
    cluster.pass(18_000)
    expect(hostsOf(cluster, LOG)).toEqual(ABC)
    cluster.pass(6_000)
    expect([hostsOf(cluster, LOG), logAt(cluster, 'NodeD')]).toEqual([[], undefined])
    expect(createLog(cluster, 'NodeB', ABC)).toMatchObject({ created: true, record: { decree: { generation: 2 } } })
  })

  test('soon after a drain, and when all its voters have left the network', () => {
    const gone = sharedLogName(['NodeX', 'NodeY', 'NodeZ'])
    const cluster = startWith('ABCD', [sleeper(LOG, 'ABC'), sleeper('app_one', 'ABC'), sleeper(gone, 'XYZ')])
    ask(cluster, 'NodeC', { kind: 'drain', on: true })
    cluster.pass(15_000)
    expect([hostsOf(cluster, LOG), cluster.node('NodeD').core.table.sharedLogs]).toEqual([[], []])
  })

  test('not while a voter knows a database that the others have missed', () => {
    const cluster = startWith('ABC', [sleeper(LOG, 'ABC')], CONFIG)
    cluster.hold = ({ from, message }) => from === 'NodeB' && message.type.startsWith('METADATA_')
    cluster.node('NodeB').core.merge([sleeper('app_one', 'ABC')])
    cluster.drop('NodeC')
    cluster.pass(50_000)
    expect(
      cluster
        .node('NodeA')
        .all('log')
        .map(({ message }) => message),
    ).toContain('Deleting a shared log that has no databases')
    expect(logAt(cluster)).toBeDefined()
  })

  test('not by nodes that have not compared their metadata', () => {
    const cluster = startWith('ABC', [sleeper(LOG, 'ABC')], CONFIG)
    cluster.hold = isA('METADATA_DIGEST')
    for (const peerId of ABC) cluster.restart(peerId, CONFIG)
    cluster.pass(50_000)
    expect(logAt(cluster)).toBeDefined()
    cluster.hold = () => false
    cluster.pass(30_000)
    expect(hostsOf(cluster, LOG)).toEqual([])
  })

  test('not while it runs', () => {
    const cluster = startWith('ABC', [sleeper(LOG, 'ABC')], CONFIG)
    query(cluster, LOG)
    cluster.pass(50_000)
    expect(hostsOf(cluster, LOG)).toEqual(ABC)
  })

  test('and does not wake during the vote on its end', () => {
    const cluster = startWith('ABC', [sleeper(LOG, 'ABC')], CONFIG)
    cluster.hold = isA('DATABASE_END_VOTE')
    cluster.pass(25_000)
    query(cluster, LOG)
    expect([cluster.held.length > 0, starts(cluster)]).toEqual([true, []])
    cluster.held.length = 0
    cluster.hold = () => false
    for (const node of cluster.nodes.values()) node.core.merge([sleeper('app_one', 'ABC')])
    cluster.pass(10_000)
    query(cluster, LOG)
    expect(starts(cluster)).toHaveLength(3)
  })
})
