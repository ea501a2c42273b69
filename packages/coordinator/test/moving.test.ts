import { beforeEach, describe, expect, test } from '@jest/globals'
import { LocalCluster, type LocalNode } from './support/local-cluster.js'
import { LocalRaft } from './support/local-raft.js'
import { recordAt } from './support/repaired.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const TIMEOUT_MS = 1_000

let cluster: LocalCluster
const node = (peerId: string): LocalNode => cluster.node(peerId)

/** A database on three nodes, which sleeps. */
beforeEach(() => {
  cluster = LocalCluster.of(NODES, { hibernationTimeoutMs: TIMEOUT_MS })
  cluster.ensure('NodeA', NAME)
  const decree = node('NodeA').core.table.database(NAME)?.decree
  const voters = (decree?.replicas ?? []).map(({ raftId }) => raftId)
  for (const one of cluster.nodes.values()) {
    one.raft = { ...one.raft, voters, isLeader: one.peerId === 'NodeA' }
    one.gate.idleMs = TIMEOUT_MS
    one.dispatch({ type: 'replicaReady', name: NAME, clusterId: decree?.clusterId ?? '' })
  }
  cluster.pass(7_000)
  expect(NODES.map((peerId) => node(peerId).all('sleepReplica').length)).toEqual([1, 1, 1])
  for (const one of cluster.nodes.values()) one.gate.idleMs = 0
})

const wake = (peerId = 'NodeA'): void => {
  node(peerId).dispatch({ type: 'queryHeld', name: NAME })
  cluster.run()
}
const homeOf = (peerId: string): number => node(peerId).all('startReplica')[0]?.assignment.raftPort ?? 0
const lastStart = (peerId: string) => node(peerId).all('startReplica').at(-1)

describe('a replica whose ports another program has', () => {
  test('waits a moment for them, and comes back at its address if it can', () => {
    node('NodeC').taken.add(homeOf('NodeC'))
    wake()
    node('NodeC').taken.clear()
    cluster.pass(2_000)
    expect(lastStart('NodeC')).toMatchObject({ start: { kind: 'restart' }, assignment: { raftPort: homeOf('NodeC') } })
  })

  test('moves to others, and joins those who serve: so they know where it is', () => {
    node('NodeC').taken.add(homeOf('NodeC'))
    wake()
    cluster.pass(3_000)
    expect(lastStart('NodeC')).toMatchObject({ start: { kind: 'rejoin', addresses: expect.any(Array) } })
    expect(lastStart('NodeC')?.assignment.raftPort).not.toBe(homeOf('NodeC'))
    const told = node('NodeA').core.table.database(NAME)?.replicas.NodeC?.value
    expect(told).toMatchObject({ status: 'active', address: { raftPort: lastStart('NodeC')?.assignment.raftPort } })
  })

  test('stays at its new address through the next sleep', () => {
    node('NodeC').taken.add(homeOf('NodeC'))
    wake()
    cluster.pass(3_000)
    const moved = lastStart('NodeC')?.assignment
    for (const one of cluster.nodes.values()) one.gate.idleMs = TIMEOUT_MS
    cluster.pass(7_000)
    for (const one of cluster.nodes.values()) one.gate.idleMs = 0
    wake('NodeB')
    cluster.pass(1_000)
    expect(lastStart('NodeC')).toMatchObject({ start: { kind: 'restart' }, assignment: moved })
  })

  test('sends its new address to replicas that start too: each restarts with the current addresses', () => {
    for (const peerId of NODES) node(peerId).taken.add(homeOf(peerId))
    wake()
    for (const one of cluster.nodes.values()) one.rqlited = 'hangs'
    cluster.raft = Object.assign(LocalRaft.of(recordAt(cluster, 'NodeA')), { leader: '' })
    cluster.pass(8_000)
    const addresses = NODES.map((peerId) => `h:${lastStart(peerId)?.assignment.raftPort}`).sort()
    for (const peerId of NODES) {
      const start = lastStart(peerId)?.start
      expect(start?.kind === 'restart' && start.voters?.map(({ address }) => address).sort()).toEqual(addresses)
    }
  })
})

test('a node with another host than before has its replicas there, on the same ports', () => {
  const before = homeOf('NodeB')
  cluster.host = 'elsewhere'
  const back = cluster.restart('NodeB', { hibernationTimeoutMs: TIMEOUT_MS })
  cluster.pass(1_000)
  expect(back.all('startReplica')).toEqual([])
  back.dispatch({ type: 'queryHeld', name: NAME })
  cluster.pass(2_000)
  expect(back.all('startReplica').at(-1)?.assignment).toMatchObject({ host: 'elsewhere', raftPort: before })
})
