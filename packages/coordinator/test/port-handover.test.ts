import { describe, expect, test } from '@jest/globals'
import { isA, type LocalCluster } from './support/local-cluster.js'
import { LocalRaft } from './support/local-raft.js'
import { assignmentOf, publish, sleeper, startWith } from './support/sleepers.js'

const NAME = 'app_users'
const CONFIG = { portPairs: 10, repairLookMs: 500 }

const start = (record = sleeper(NAME, 'ABC')): LocalCluster => startWith('ABC', [record], CONFIG)

const wake = (cluster: LocalCluster): void => {
  cluster.node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
  cluster.run()
}

test.each([
  ['names its voters leaves its ports to others', true, 'restPorts', 0],
  ['lacks its voters keeps its ports, and wakes to take another one', false, 'keepPorts', 1],
])('a sleeper whose snapshot %s', (_, answer, effect, starts) => {
  const cluster = startWith('ABC', [sleeper(NAME, 'ABC')], CONFIG, { haveStopRecords: false })
  const node = cluster.node('NodeB')
  const effects = node.all('checkSnapshot').flatMap((question) => node.dispatch({ type: 'answered', question, answer }))
  expect(effects.map(({ type }) => type).filter((type) => type.endsWith('Ports'))).toEqual([effect])
  cluster.pass(8_000)
  expect(node.all('startReplica')).toHaveLength(starts)
})

test('a replica whose rqlited may have outlived its node keeps its ports', () => {
  const cluster = start()
  wake(cluster)
  const node = cluster.restart('NodeB', CONFIG)
  expect([node.all('keepPorts').length, node.all('restPorts').length]).toEqual([1, 0])
})

describe('a node that comes back on the host of another replica', () => {
  const startMoved = (): LocalCluster => {
    const cluster = start()
    cluster.host = assignmentOf('NodeA').host
    cluster.lastPort = 5_100
    cluster.restart('NodeB', CONFIG)
    cluster.run()
    return cluster
  }

  test('does not take its old port, which belongs to that replica there', () => {
    const cluster = startMoved()
    wake(cluster)
    cluster.pass(6_000)
    const [started] = cluster.node('NodeB').all('startReplica')
    expect(started?.assignment.host).toBe(cluster.host)
    expect(started?.assignment.raftPort).not.toBe(assignmentOf('NodeA').raftPort)
  })

  test('does not count the answers to another claim', () => {
    const cluster = startMoved()
    cluster.hold = isA('DATABASE_ADDRESS_NOTED')
    wake(cluster)
    const answers = cluster.held.filter(isA('DATABASE_ADDRESS_NOTED'))
    expect(answers).toHaveLength(2)
    for (const { message, ...letter } of answers)
      cluster.deliver({ ...letter, message: { ...message, question: message.question + 1 } })
    cluster.pass(6_000)
    expect(cluster.node('NodeB').all('startReplica')).toEqual([])
  })

  test('has its claim stored by the nodes that answer, although they miss all other news', () => {
    const cluster = startMoved()
    cluster.hold = isA('METADATA_UPDATE')
    wake(cluster)
    const claimAt = (peerId: string) => cluster.restart(peerId, CONFIG).core.usable(NAME)?.replicas.NodeB?.value.claim
    expect(claimAt('NodeC')).toMatchObject({ host: cluster.host })
  })
})

test('a replica that keeps its port on another shared host claims that address first', () => {
  const cluster = start()
  publish(cluster, 'NodeC', { address: 'shared' })
  cluster.host = 'shared'
  const node = cluster.restart('NodeB', CONFIG)
  cluster.hold = isA('DATABASE_ADDRESS_NOTED')
  wake(cluster)
  cluster.pass(6_000)
  expect(node.all('startReplica')).toEqual([])
  cluster.hold = () => false
  cluster.pass(1_000)
  expect(node.all('startReplica')).toMatchObject([{ assignment: { host: 'shared', raftPort: 7_001 } }])
})

test('a replica frees the addresses of a former voter only when it has committed the placement without it', () => {
  const { peerId: _, ...address } = assignmentOf('NodeD')
  const record = sleeper(NAME, 'ABC', { NodeD: { status: 'lost', address, former: [{ host: 'h', raftPort: 7_002 }] } })
  const cluster = start({ ...record, placement: { epoch: 1_000, replicas: record.decree.replicas } })
  const seenEpoch = () => cluster.node('NodeA').core.usable(NAME)?.replicas.NodeB?.value.seenEpoch
  cluster.raft = LocalRaft.of(record)
  wake(cluster)
  cluster.pass(3_000)
  expect(seenEpoch()).toBeUndefined()
  cluster.raft.index = 1_000
  cluster.pass(3_000)
  expect(seenEpoch()).toBe(1_000)
})

test('an address in an earlier cluster of the same name is no lost replica', () => {
  const { peerId: _, ...address } = assignmentOf('NodeD')
  const record = sleeper(NAME, 'ABC', { NodeD: { clusterId: 'e'.repeat(32), address } })
  const cluster = startWith('ABCD', [record], CONFIG)
  cluster.pass(3_000)
  expect(cluster.node('NodeD').core.usable(NAME)?.replicas.NodeD?.value.status).not.toBe('lost')
})
