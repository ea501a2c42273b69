import { describe, expect, test } from '@jest/globals'
import { EMPTY_MEMORY, isA, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const CONFIG = { hibernationTimeoutMs: 1_000, portPairs: 10 }

let cluster: LocalCluster
const node = (peerId: string): LocalNode => cluster.node(peerId)
const starts = (peerId: string) => node(peerId).all('startReplica')
const portOf = (peerId: string): number => starts(peerId).at(-1)?.assignment.raftPort ?? 0

const fallAsleep = (): void => {
  for (const one of cluster.nodes.values()) one.gate.idleMs = CONFIG.hibernationTimeoutMs
  cluster.pass(7_000)
  for (const one of cluster.nodes.values()) one.gate.idleMs = 0
}

/** A database on three nodes of one host, which sleeps. */
const begin = (config = CONFIG): void => {
  cluster = new LocalCluster()
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES) }, config)
  cluster.pass(1_000)
  cluster.ensure('NodeA', NAME)
  const voters =
    node('NodeA')
      .core.table.database(NAME)
      ?.decree.replicas.map(({ raftId }) => raftId) ?? []
  for (const one of cluster.nodes.values()) one.raft = { ...one.raft, voters, isLeader: one.peerId === 'NodeA' }
  fallAsleep()
}

const wake = (): void => {
  node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
  cluster.run()
}

describe('a sleeping replica', () => {
  test('lets its ports rest, also after a restart of its node, and has no deadline', () => {
    begin()
    expect(node('NodeB').all('restPorts')).toHaveLength(1)
    const back = cluster.restart('NodeB', CONFIG)
    cluster.pass(1_000)
    expect([back.all('restPorts').length, back.all('keepPorts').length]).toEqual([1, 0])
    expect(back.core.parts.replicas.deadlineCount).toBe(0)
  })

  test('keeps its ports without the setting portPairs', () => {
    begin({ ...CONFIG, portPairs: 0 })
    expect(node('NodeB').all('sleepReplica')).toHaveLength(1)
    expect(node('NodeB').all('restPorts')).toEqual([])
  })
})

describe('a wake with ports that others have taken', () => {
  test('starts each replica once, at once, and with the new addresses of all', () => {
    begin()
    for (const peerId of NODES) node(peerId).taken.add(portOf(peerId))
    wake()
    const addresses = NODES.map((peerId) => `h:${portOf(peerId)}`).sort()
    for (const peerId of NODES) {
      expect(starts(peerId)).toHaveLength(2)
      const start = starts(peerId)[1]?.start
      expect(start && 'voters' in start && start.voters?.map(({ address }) => address).sort()).toEqual(addresses)
    }
  })

  test('does not wait for a replica that reports nothing: both others start, whatever their order', () => {
    for (const late of ['NodeB', 'NodeC']) {
      begin()
      for (const one of cluster.nodes.values()) one.rqlited = 'hangs'
      cluster.hold = ({ to }) => to === late
      wake()
      cluster.pass(300)
      expect(NODES.map((peerId) => starts(peerId).length)).toEqual(NODES.map((peerId) => (peerId === late ? 1 : 2)))
    }
  })

  test('tells the next search which ports are its own, and which belong to the others', () => {
    begin()
    const [first, ofOthers] = [portOf('NodeB'), [portOf('NodeA'), portOf('NodeC')]]
    node('NodeB').taken.add(first)
    wake()
    fallAsleep()
    wake()
    const { history } = node('NodeB').all('findPorts').at(-1) ?? {}
    expect(new Set(history?.own)).toEqual(new Set([first, portOf('NodeB')]))
    expect(new Set(history?.barred)).toEqual(new Set(ofOthers))
  })

  test('starts no replica at a new address before a majority has stored its claim', () => {
    begin()
    node('NodeB').taken.add(portOf('NodeB'))
    cluster.hold = isA('DATABASE_ADDRESS_NOTED')
    wake()
    cluster.pass(3_000)
    expect(starts('NodeB')).toHaveLength(1)
    cluster.hold = () => false
    cluster.pass(1_000)
    expect(starts('NodeB')).toHaveLength(2)
  })

  test('gives an address that two nodes claim at once to one of them at most', () => {
    begin()
    for (const peerId of ['NodeB', 'NodeC']) {
      node(peerId).taken.add(portOf(peerId))
      node(peerId).nextPort = 5_900
    }
    wake()
    cluster.pass(3_000)
    expect(NODES.map((peerId) => starts(peerId).length)).toEqual([2, 2, 2])
    expect(new Set(NODES.map(portOf)).size).toBe(3)
  })
})
