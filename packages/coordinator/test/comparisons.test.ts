import { DbClusterError, UNCOMPARED_LEVEL } from '@dbcluster/protocol'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { INFO, LocalCluster, type LocalNode } from './support/local-cluster.js'
import { start, votersOf } from './support/repaired.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const SAME = 'a'.repeat(64)
const OTHER = 'b'.repeat(64)
const DAY_MS = 24 * 60 * 60_000

let cluster: LocalCluster
const node = (peerId: string): LocalNode => cluster.node(peerId)

const begin = (level?: number): void => {
  cluster = LocalCluster.of(NODES, {}, level)
  cluster.ensure('NodeA', NAME)
  const { replicas = [], clusterId = '' } = node('NodeA').core.table.database(NAME)?.decree ?? {}
  for (const one of cluster.nodes.values()) {
    one.raft = { ...one.raft, voters: replicas.map(({ raftId }) => raftId), isLeader: one.peerId === 'NodeA' }
    one.dispatch({ type: 'replicaReady', name: NAME, clusterId })
  }
  cluster.pass(10_000)
}
beforeEach(() => begin())

const sleep = (): void => {
  node('NodeA').dispatch({ type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: NAME } })
  cluster.pass(3_000)
  expect(NODES.map((peerId) => node(peerId).core.ownReplica(NAME).stopped)).not.toContain(undefined)
}

/** Each node has found this in its file. */
const hash = (found: Readonly<Record<string, string>>, madeBy = 'SQLite 3.51.0'): void => {
  for (const [peerId, hashed] of Object.entries(found)) {
    const asked = node(peerId).all('hashContent').at(-1)
    if (asked === undefined) throw new Error(`${peerId} was not asked to hash`)
    node(peerId).dispatch({ type: 'answered', question: asked, answer: { hash: hashed, madeBy } })
    cluster.run()
  }
}

/** These replicas get no checksums, so each wake compares them too. */
const sleepingHashes = (peerId: string): number =>
  node(peerId)
    .all('hashContent')
    .filter(({ isAwake }) => !isAwake).length

const lost = (): readonly string[] =>
  NODES.filter((peerId) => node('NodeA').core.table.database(NAME)?.replicas[peerId]?.value.status === 'lost')

describe('when a database falls asleep, its replicas are compared', () => {
  test('and one that differs from the majority is given up', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: OTHER })
    expect(lost()).toEqual([])
    hash({ NodeC: SAME })
    expect(lost()).toEqual(['NodeB'])
  })

  test('and nothing is given up when all hold the same', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    expect(lost()).toEqual([])
  })

  test('and when all differ, the log says so: nobody knows which one is right', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: OTHER, NodeC: 'c'.repeat(64) })
    expect(lost()).toEqual([])
    const errors = node('NodeC')
      .all('log')
      .filter(({ level }) => level === 'error')
    expect(errors).toMatchObject([{ message: 'The replicas of a database differ, and no majority agrees' }])
  })

  test('once a day, and by all as soon as one node begins', () => {
    const asked = (): readonly number[] => NODES.map((peerId) => sleepingHashes(peerId))
    const wake = (): void => {
      node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
      cluster.pass(3_000)
    }
    sleep()
    expect(asked()).toEqual([1, 1, 1])
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    wake()
    sleep()
    expect(asked()).toEqual([1, 1, 1])
    wake()
    cluster.nowMs += DAY_MS
    sleep()
    expect(asked()).toEqual([2, 2, 2])
  })

  test('but not in the middle of a sleep, when all sleepers are visited at once', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    cluster.nowMs += DAY_MS
    node('NodeA').core.parts.replicas.onChange()
    cluster.pass(1_000)
    expect(sleepingHashes('NodeA')).toBe(1)
  })

  test('but not again because a node has started', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    const back = cluster.restart('NodeB')
    cluster.pass(10_000)
    expect(back.core.ownReplica(NAME).stopped).toBeDefined()
    expect(back.all('hashContent')).toEqual([])
  })

  test('also if all nodes restart several times a day', () => {
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    cluster.nowMs += DAY_MS
    for (const peerId of NODES) {
      const { raft } = node(peerId)
      cluster.restart(peerId).raft = raft
    }
    cluster.pass(10_000)
    cluster.nowMs += DAY_MS / 24
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    expect(sleepingHashes('NodeA')).toBe(1)
  })

  test('but not with hashes that another version has made', () => {
    sleep()
    hash({ NodeA: SAME, NodeC: SAME })
    hash({ NodeB: OTHER }, 'SQLite 3.52.0')
    expect(lost()).toEqual([])
  })

  test('but not while one of those who agree is away: ours may be needed', () => {
    sleep()
    hash({ NodeA: SAME, NodeC: SAME })
    cluster.drop('NodeC')
    hash({ NodeB: OTHER })
    expect(lost()).toEqual([])
  })

  test('and again after the next run, if a wake came first', () => {
    sleep()
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    hash({ NodeA: SAME, NodeB: OTHER, NodeC: SAME })
    expect(lost()).toEqual(['NodeB'])
  })

  test('but not where a log ends elsewhere', () => {
    node('NodeB').raft = { ...node('NodeB').raft, lastIndex: 8, commitIndex: 8 }
    sleep()
    hash({ NodeA: SAME, NodeB: OTHER, NodeC: SAME })
    expect(lost()).toEqual([])
  })
})

test('a new database goes to nodes with the same SQLite, if there are enough of them', () => {
  cluster = LocalCluster.of([...NODES, 'NodeD'])
  const versions = { NodeA: '3.46.0', NodeB: '3.45.1', NodeC: '3.46.0', NodeD: '3.46.0' }
  for (const [peerId, sqliteVersion] of Object.entries(versions))
    node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, sqliteVersion } })
  cluster.pass(60_000)
  cluster.ensure('NodeA', NAME)
  const { replicas = [] } = node('NodeA').core.table.database(NAME)?.decree ?? {}
  expect(replicas.map(({ peerId }) => peerId)).toEqual(['NodeA', 'NodeC', 'NodeD'])
})

test.each([
  { other: ['NodeD'], newcomer: 'NodeE' },
  { other: ['NodeE'], newcomer: 'NodeD' },
  { other: ['NodeD', 'NodeE'], newcomer: 'NodeD' },
])('a replacement prefers a node with the same SQLite: with another version on $other it goes to $newcomer', (row) => {
  cluster = start([...NODES, 'NodeD', 'NodeE'])
  for (const [peerId, member] of cluster.nodes) {
    const sqliteVersion = row.other.includes(peerId) ? '3.45.1' : '3.46.0'
    member.dispatch({ type: 'selfChanged', info: { ...INFO, sqliteVersion } })
  }
  cluster.pass(60_000)
  cluster.drop('NodeC')
  cluster.pass(15_000)
  expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', row.newcomer])
})

describe('a comparison that keeps failing', () => {
  const uncompared = (): unknown => node('NodeB').core.table.database(NAME)?.replicas.NodeA?.value.uncompared
  const fail = (): void => {
    const question = node('NodeA').all('hashContent').at(-1)
    if (question === undefined) throw new Error('NodeA was not asked to hash')
    node('NodeA').dispatch({ type: 'answered', question, error: new DbClusterError('INTERNAL', 'no room') })
    cluster.pass(3_000)
  }

  test('is not published to nodes of the last release', () => {
    sleep()
    for (let tries = 0; tries < 3; tries += 1) fail()
    expect(node('NodeA').core.table.database(NAME)?.replicas.NodeA?.value).not.toHaveProperty('uncompared')
  })

  test('is published, and tried again each hour until it succeeds', () => {
    begin(UNCOMPARED_LEVEL)
    sleep()
    const seen = [1, 2, 3].map(() => {
      fail()
      return uncompared()
    })
    expect([seen, sleepingHashes('NodeA')]).toEqual([[undefined, undefined, true], 3])
    cluster.nowMs += 60 * 60_000
    cluster.pass(10_000)
    expect([uncompared(), sleepingHashes('NodeA')]).toEqual([true, 4])
    hash({ NodeA: SAME })
    expect(uncompared()).toBeUndefined()
  })
})
