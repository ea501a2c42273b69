import { beforeEach, describe, expect, test } from '@jest/globals'
import { voteOnSleep } from '../src/core/replica/sleep-proofs.js'
import { isA, LocalCluster, type LocalNode } from './support/local-cluster.js'
import { proveAsleep } from './support/prove-asleep.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const TIMEOUT_MS = 1_000

let cluster: LocalCluster
const node = (peerId: string): LocalNode => cluster.node(peerId)
const clusterId = (): string => node('NodeA').core.table.database(NAME)?.decree.clusterId ?? ''

const begin = (): void => {
  cluster.ensure('NodeA', NAME)
  const voters = (node('NodeA').core.table.database(NAME)?.decree.replicas ?? []).map(({ raftId }) => raftId)
  for (const one of cluster.nodes.values()) {
    one.raft = { ...one.raft, voters, isLeader: one.peerId === 'NodeA' }
    one.dispatch({ type: 'replicaReady', name: NAME, clusterId: clusterId() })
  }
  // All have compared their metadata then.
  cluster.pass(10_000)
}

/** Three of four nodes have a replica. */
beforeEach(() => {
  cluster = LocalCluster.of([...NODES, 'NodeD'], { hibernationTimeoutMs: TIMEOUT_MS })
  begin()
  expect(node('NodeD').all('startReplica')).toEqual([])
})

/** Their run is over, and their processes are about to end. */
const stop = (): void => {
  cluster.node('NodeA').dispatch({ type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: NAME } })
  for (const one of cluster.nodes.values()) one.rqlited = 'hangs'
  cluster.pass(3_000)
}

/** The process of a replica has ended, with a log that ends here. */
const ended = (peerId: string, lastIndex = node(peerId).raft.lastIndex): void => {
  const one = node(peerId)
  one.rqlited = 'works'
  const voters = one.raft.voters.map((id) => ({ id, address: `h:${id}` }))
  const question = { type: 'sleepReplica', name: NAME, clusterId: clusterId(), run: 1, lastIndex: 9 } as const
  const answer = { clusterId: clusterId(), run: 1, lastTerm: one.raft.lastTerm, lastIndex, voters }
  one.dispatch({ type: 'answered', question, answer })
  cluster.run()
}

/** All fall asleep; a replica whose log ends elsewhere got there after it promised. */
const sleep = (lastIndexes: Readonly<Record<string, number>> = {}): void => {
  stop()
  for (const peerId of cluster.nodes.keys()) ended(peerId, lastIndexes[peerId])
}

/** The run that is proved to be over. */
const proof = (peerId: string): number | string => {
  const outcome = proveAsleep(cluster, peerId, NAME)
  return typeof outcome === 'object' ? outcome.run : outcome
}

test('a node votes only for a voter with its whole log, in a run that it has ended too', () => {
  const vote = (over: object, from = 'NodeA'): string | undefined => {
    const { lastTerm, lastIndex } = node('NodeB').raft
    const question = { name: NAME, clusterId: clusterId(), run: 1, lastTerm, lastIndex, ...over }
    return voteOnSleep(node('NodeB').core.parts.replicas.inspect(NAME), from, question)
  }
  expect(vote({})).toBeUndefined()
  sleep()
  expect(vote({})).toMatch(/^NodeB/)
  const refused = [{ lastIndex: node('NodeB').raft.lastIndex - 1 }, { run: 2 }, { clusterId: 'f'.repeat(32) }]
  expect([...refused.map((over) => vote(over)), vote({}, 'NodeD')].filter(Boolean)).toEqual([])
})

describe('the file of a replica that sleeps holds everything', () => {
  test('when a majority sleeps with it, in one round, and nobody starts for the question', () => {
    sleep()
    expect(NODES.map(proof)).toEqual([1, 1, 1])
    expect(node('NodeB').all('startReplica')).toHaveLength(1)
  })

  test('also when one of three nodes is away; two of three are too many', () => {
    sleep()
    cluster.drop('NodeC')
    expect(proof('NodeA')).toBe(1)
    cluster.drop('NodeB')
    expect(proof('NodeA')).toBe('none')
  })

  test('of two replicas only when both sleep: half is no majority', () => {
    cluster = LocalCluster.of(['NodeA', 'NodeB'], { hibernationTimeoutMs: TIMEOUT_MS, replicationFactor: 2 })
    begin()
    sleep()
    expect(proof('NodeA')).toBe(1)
    cluster.drop('NodeB')
    expect(proof('NodeA')).toBe('none')
  })

  test('not while the database is awake, or wakes elsewhere', () => {
    expect(proof('NodeA')).toBe('none')
    sleep()
    cluster.hold = (letter) => letter.to === 'NodeA'
    node('NodeB').gate.closed = true
    node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
    cluster.run()
    expect(proof('NodeA')).toBe('none')
  })

  test('not of a replica whose log ends before that of one in every majority', () => {
    sleep({ NodeA: 5, NodeB: 6, NodeC: 6 })
    expect(NODES.map(proof)).toEqual(['none', 1, 1])
  })

  test('and one that is ahead alone holds nothing that was committed', () => {
    sleep({ NodeA: 6, NodeB: 5, NodeC: 5 })
    expect(NODES.map(proof)).toEqual([1, 1, 1])
  })

  test('by the word of a node that has started again only once it has compared its metadata', () => {
    sleep()
    cluster.drop('NodeC')
    cluster.hold = isA('METADATA_DIGEST')
    cluster.restart('NodeB', { hibernationTimeoutMs: TIMEOUT_MS })
    cluster.run()
    cluster.pass(2_500)
    expect(proof('NodeA')).toBe('waits')
    cluster.hold = () => false
    cluster.pass(10_000)
    expect(proof('NodeA')).toBe(1)
  })

  test('not by the word of a node that was set back to an older state of its disk', () => {
    sleep()
    const before = node('NodeB').effects.length
    // It wakes, and of the others only the node without a replica hears of that.
    cluster.hold = ({ from, to }) => /[BD]$/.test(from) && /[AC]$/.test(to)
    node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(10_000)
    expect(node('NodeD').core.table.database(NAME)?.replicas.NodeB?.value).toMatchObject({ run: 2 })
    node('NodeB').effects.length = before
    cluster.drop('NodeC')
    cluster.restart('NodeB', { hibernationTimeoutMs: TIMEOUT_MS })
    cluster.pass(10_000)
    expect(node('NodeB').core.ownReplica(NAME).stopped).toMatchObject({ run: 1 })
    cluster.hold = ({ from, to }) => /[D]$/.test(from) && /[A]$/.test(to)
    node('NodeA').knowsLevelOf('NodeB')
    expect(proof('NodeA')).toBe('none')
  })
})

test.each(['NodeA', 'NodeB'])('a proof waits while a replica that it needs still stops: %s', (last) => {
  stop()
  ended(last === 'NodeA' ? 'NodeB' : 'NodeA')
  expect(proof('NodeA')).toBe('waits')
  ended(last)
  expect(proof('NodeA')).toBe(1)
})

test('a node of release 0.6.0 gets the same votes, and no answer while the replica stops', () => {
  const { lastTerm, lastIndex } = node('NodeB').raft
  const votes = (over: object = {}): readonly boolean[] => {
    const key = { name: NAME, clusterId: clusterId(), run: 2, question: 1 }
    const message = { type: 'DATABASE_SLEEP_ASK', ...key, lastTerm, lastIndex, ...over } as const
    return node('NodeB')
      .dispatch({ type: 'messageReceived', from: 'NodeA', message })
      .flatMap((one) => (one.type === 'send' && one.message.type === 'DATABASE_SLEEP_TOLD' ? [one.message.vote] : []))
  }
  expect(votes()).toEqual([false])
  stop()
  expect(votes()).toEqual([])
  ended('NodeB')
  expect([votes(), votes({ lastIndex: lastIndex - 1 })]).toEqual([[true], [false]])
})
