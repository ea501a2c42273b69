import { beforeEach, describe, expect, test } from '@jest/globals'
import type { Memory, NodeCount } from '../src/core/events.js'
import { EMPTY_MEMORY, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'
import { NAME, PEERS, recordAt, rememberedAt, start } from './support/repaired.js'

let cluster: LocalCluster
beforeEach(() => {
  cluster = start()
})

/** NodeC comes back with what its disk held now, after some time in which it has counted further. */
const setBack = (): LocalNode => {
  const memory = rememberedAt(cluster, 'NodeC')
  const counts = [
    { member: cluster.node('NodeC').core.roster?.members[2] ?? { peerId: '', incarnation: '' }, count: 1 },
  ]
  cluster.pass(5_000)
  cluster.drop('NodeC')
  return cluster.add('NodeC', { ...memory, counts })
}

describe('a node whose machine was set back to an older copy of its disk', () => {
  test('notices, neither votes nor starts a replica, and asks to go on as a new node', () => {
    const node = setBack()
    node.dispatch({
      type: 'messageReceived',
      from: 'NodeA',
      message: {
        type: 'DATABASE_CREATE_REQUEST',
        name: 'app_other',
        generation: 1,
        ballot: { round: 1, proposer: 'NodeA' },
        epoch: 1,
        rqliteMajor: 8,
      },
    })
    cluster.pass(60_000)
    expect(node.all('diskIsOld')).toHaveLength(1)
    expect(node.all('startReplica')).toEqual([])
    const promises = node.all('send').flatMap(({ message }) => ('promised' in message ? [message.promised] : []))
    expect(promises).not.toContain(true)
  })

  test.each(['works', 'hangs'] as const)('stops a replica that it has started alone, and that %s', (rqlited) => {
    const memory = { ...rememberedAt(cluster, 'NodeC'), level: 6, counts: [] }
    cluster.pass(5_000)
    cluster.drop('NodeC')
    cluster.rqlited = rqlited
    cluster.hold = ({ from, to }) => from === 'NodeC' || to === 'NodeC'
    const node = cluster.add('NodeC', memory, { healthCheckIntervalMs: 1_000 })
    for (const peerId of PEERS) node.dispatch({ type: 'peerDisconnected', peerId })
    cluster.pass(2_000)
    expect([node.all('startReplica').length, node.all('haltReplica').length]).toEqual([1, 0])
    cluster.hold = () => false
    node.dispatch({ type: 'peerConnected', peerId: 'NodeA' })
    cluster.pass(5_000)
    expect([node.all('startReplica').length, node.all('haltReplica').length]).toEqual([1, 1])
  })
})

describe('at level 6', () => {
  const NODES = ['NodeA', 'NodeB', 'NodeC']
  const memberOf = (peerId: string) => rosterOf([peerId]).members[0] ?? { peerId, incarnation: '' }
  /** Starts a node from a copy of its disk that was made when each node had counted so far. */
  const startAt = (peerId: string, count: number): LocalNode => {
    const counts = NODES.map((one) => ({ member: memberOf(one), count }))
    return cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES), level: 6, counts })
  }
  const recover = (peerId: string) => {
    cluster.node(peerId).dispatch({ type: 'asked', askId: 'recover', request: { kind: 'recoverNetwork' } })
    cluster.pass(10_000)
    return cluster.node(peerId).answers.get('recover')
  }
  const givenUp = (): readonly string[] => NODES.filter((one) => cluster.nodes.get(one)?.all('diskIsOld').length)

  beforeEach(() => {
    cluster = new LocalCluster()
    cluster.version = '0.6.0+6'
  })

  test('one old node gives its store up, but only when a majority can admit it again', () => {
    startAt('NodeA', 9)
    startAt('NodeC', 1)
    cluster.pass(30_000)
    expect(givenUp()).toEqual([])
    startAt('NodeB', 9)
    cluster.pass(5_000)
    expect(givenUp()).toEqual(['NodeC'])
  })

  test.each(NODES)('an old majority waits, also across a restart, until an operator recovers it on %s', (peerId) => {
    for (const [at, one] of NODES.entries()) startAt(one, 9 - 3 * at)
    cluster.pass(30_000)
    expect(cluster.node('NodeA').core.parts.setBack.doubtedMembers.old).toEqual(['NodeB', 'NodeC'])
    cluster.drop('NodeA')
    for (const one of ['NodeB', 'NodeC']) cluster.restart(one)
    cluster.pass(30_000)
    expect(['NodeB', 'NodeC'].map((one) => cluster.node(one).core.mayVote)).toEqual([false, false])
    startAt('NodeA', 9)
    cluster.pass(1_000)
    expect(recover(peerId)).toMatchObject({ ok: true })
    cluster.pass(30_000)
    expect([givenUp(), NODES.map((one) => cluster.node(one).core.mayVote)]).toEqual([[], [true, true, true]])
    expect(recover(peerId)).toMatchObject({ ok: false, error: { code: 'CONFLICT' } })
  })

  describe('a late answer about the store that a node had before its present one', () => {
    const answerLate = (node: LocalNode, count: number): void => {
      const member = { peerId: 'NodeC', incarnation: 'f'.repeat(16) }
      node.knowsLevelOf('NodeA')
      node.dispatch({ type: 'messageReceived', from: 'NodeA', message: { type: 'NODE_COUNT', member, count } })
      cluster.pass(30_000)
    }

    test('does not make its disk old', () => {
      for (const one of NODES) startAt(one, 3)
      answerLate(cluster.node('NodeC'), 9)
      expect([givenUp(), cluster.node('NodeC').core.mayVote]).toEqual([[], true])
    })

    test('does not confirm its disk', () => {
      answerLate(startAt('NodeC', 3), 0)
      expect(cluster.node('NodeC').core.mayVote).toBe(false)
    })
  })

  test('an old disk confirms no other one', () => {
    const [, middle] = [startAt('NodeA', 3), startAt('NodeB', 6)]
    cluster.pass(30_000)
    expect(middle.core.mayVote).toBe(false)
  })

  test('two equally old nodes wait a moment for a newer one', () => {
    for (const one of ['NodeA', 'NodeB']) startAt(one, 3)
    cluster.pass(1_000)
    expect(cluster.node('NodeA').core.mayVote).toBe(false)
    startAt('NodeC', 9)
    cluster.pass(30_000)
    expect([givenUp(), cluster.node('NodeC').core.parts.setBack.oldMembers]).toEqual([[], ['NodeA', 'NodeB']])
  })

  describe('after two nodes have gone on from old disks', () => {
    /** NodeC remembers the abandoned time. The others have counted past that. @returns its disk */
    const fork = (present = NODES): Memory => {
      for (const one of present) startAt(one, 1)
      work(2)
      const counts = countsAt('NodeC')
      for (const one of NODES) cluster.drop(one)
      for (const one of ['NodeA', 'NodeB']) startAt(one, 1)
      work(5)
      return { ...EMPTY_MEMORY, roster: rosterOf(NODES), level: 6, counts }
    }
    const work = (rounds: number): void => {
      for (let round = 0; round < rounds; round += 1) {
        for (const node of cluster.nodes.values()) node.core.hasChanged = true
        cluster.pass(15_000)
      }
    }
    const countsAt = (peerId: string): NodeCount[] =>
      cluster
        .node(peerId)
        .all('persist')
        .flatMap(({ writes }) =>
          writes.flatMap(({ key, value }) => (key.startsWith('count/') ? [value as NodeCount] : [])),
        )
    const voting = () => NODES.filter((one) => cluster.nodes.get(one)?.core.mayVote)

    test('the third gives its store up, and sends none of its records', () => {
      const node = cluster.add('NodeC', fork())
      cluster.pass(30_000)
      expect([givenUp(), voting()]).toEqual([['NodeC'], ['NodeA', 'NodeB']])
      expect(node.all('send').map(({ message }) => message.type)).not.toContain('METADATA_ENTRIES')
    })

    test('the third takes no part while it reaches only one of them', () => {
      const disk = fork()
      const counts = countsAt('NodeB')
      cluster.drop('NodeB')
      const node = cluster.add('NodeC', disk)
      cluster.pass(30_000)
      expect([givenUp(), voting(), node.core.mayStart]).toEqual([[], ['NodeA'], false])
      cluster.add('NodeB', { ...disk, counts })
      cluster.pass(30_000)
      expect([givenUp(), voting()]).toEqual([['NodeC'], ['NodeA', 'NodeB']])
    })

    test('the third stops neither of them, if it was suspended and has not noticed their restarts', () => {
      for (const one of NODES) startAt(one, 1)
      work(2)
      const suspended = cluster.node('NodeC')
      cluster.nodes.delete('NodeC')
      for (const one of ['NodeA', 'NodeB']) cluster.drop(one)
      for (const one of ['NodeA', 'NodeB']) startAt(one, 1)
      work(5)
      cluster.nodes.set('NodeC', suspended)
      for (const peerId of ['NodeA', 'NodeB']) {
        suspended.dispatch({ type: 'peerConnected', peerId })
        cluster.node(peerId).dispatch({ type: 'peerConnected', peerId: 'NodeC' })
      }
      cluster.pass(30_000)
      expect([givenUp(), voting()]).toEqual([['NodeC'], ['NodeA', 'NodeB']])
    })

    test('a single one gives its store up, if the other one was only absent', () => {
      cluster.add('NodeC', fork(['NodeA', 'NodeC']))
      cluster.pass(30_000)
      expect([givenUp(), voting()]).toEqual([['NodeA'], ['NodeB', 'NodeC']])
    })
  })

  test('a second process of a node is reported while it runs, and a restart is not', () => {
    const [node] = NODES.map((one) => startAt(one, 1))
    const cloned = () => node?.core.parts.setBack.doubtedMembers.cloned
    cluster.pass(20_000)
    cluster.restart('NodeB')
    cluster.pass(20_000)
    expect(cloned()).toEqual([])
    const member = memberOf('NodeB')
    const sender = { process: 'clone', incarnation: member.incarnation, disk: 'current', seen: 3, lineage: 0 } as const
    for (let round = 0; round < 5; round += 1) {
      cluster.deliver({ from: 'NodeB', to: 'NodeA', message: { type: 'NODE_COUNT', member, count: 1, sender } })
      cluster.pass(5_000)
    }
    expect(cloned()).toEqual(['NodeB'])
    cluster.pass(60_000)
    expect(cloned()).toEqual([])
  })
})

describe('a node that starts again', () => {
  test('starts its replicas as soon as a majority knows of nothing later', () => {
    const node = cluster.restart('NodeC')
    cluster.pass(500)
    expect(node.all('startReplica')).toHaveLength(1)
    expect(node.all('diskIsOld')).toEqual([])
  })

  test('does not take itself for alone because its own start was slow', () => {
    const memory = { ...EMPTY_MEMORY, ...rememberedAt(cluster, 'NodeC'), records: [recordAt(cluster, 'NodeC')] }
    for (const peerId of [...cluster.nodes.keys()]) cluster.drop(peerId)
    const node = cluster.add('NodeC', memory, { healthCheckIntervalMs: 10_000 })
    cluster.nowMs += 30_000
    cluster.pass(9_000)
    expect(node.all('startReplica')).toEqual([])
    cluster.pass(2_000)
    expect(node.all('startReplica')).toHaveLength(1)
  })

  test('starts them after a while where there is nobody to ask', () => {
    const records = [recordAt(cluster, 'NodeC')]
    const memory = { ...EMPTY_MEMORY, ...rememberedAt(cluster, 'NodeC'), records }
    for (const peerId of [...cluster.nodes.keys()]) cluster.drop(peerId)
    const node = cluster.add('NodeC', memory, { healthCheckIntervalMs: 1_000 })
    cluster.pass(900)
    expect(node.all('startReplica')).toEqual([])
    cluster.pass(1_000)
    expect(node.all('startReplica').map(({ name }) => name)).toEqual([NAME])
  })
})
