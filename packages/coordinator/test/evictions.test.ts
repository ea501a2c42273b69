import type { NodeMessageOf } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { clusterIdOf } from './support/decrees.js'
import type { LocalCluster, LocalNode } from './support/local-cluster.js'
import { assignmentOf, sleeper, startWith } from './support/sleepers.js'

const started = (node: LocalNode): readonly string[] => node.all('startReplica').map(({ name }) => name)
const stopped = (node: LocalNode): readonly string[] => node.all('sleepReplica').map(({ name }) => name)

/** One node that leads these databases, and gets a query for each in this order. */
const startAlone = (maxAwake: number, names: readonly string[], asleep: readonly string[] = []) => {
  const records = [...names, ...asleep].map((name) => sleeper(name, 'A'))
  const cluster = startWith('A', records, { maxAwake })
  const node = cluster.node('NodeA')
  node.raft = { ...node.raft, isLeader: true, voters: [assignmentOf('NodeA').raftId] }
  for (const name of names) {
    node.dispatch({ type: 'queryHeld', name })
    cluster.pass(100)
  }
  return { cluster, node }
}

test('a free place goes to the app that has none, although another app has waited longer', () => {
  const { cluster, node } = startAlone(2, ['big_a', 'big_b', 'big_c', 'small_a'])
  node.gate.idleMs = 5_000
  cluster.pass(1_000)
  expect(started(node).slice(0, 3)).toEqual(['big_a', 'big_b', 'small_a'])
})

test('a node that evicts tries the next database when the first one is in use', () => {
  const { cluster, node } = startAlone(2, ['app_a', 'app_b', 'app_c'])
  node.gate.inFlight = 1
  cluster.pass(1_500)
  const checked = node.all('checkIdle').flatMap(({ name, eviction }) => (eviction === undefined ? [] : name))
  expect(checked.slice(0, 2)).toEqual(['app_a', 'app_b'])
})

test('a node learns sizes from its polls of Raft, and evicts the small database', () => {
  const { cluster, node } = startAlone(2, ['app_large', 'app_small'], ['app_next'])
  const { raftId } = assignmentOf('NodeA')
  const log = { lastLogIndex: 9, lastLogTerm: 2, commitIndex: 9 }
  const answer = { ...log, raftId, leaderId: raftId, isLeader: true, voters: [], dataBytes: 200_000_000 }
  cluster.pass(3_000)
  const question = node.all('lookAtRaft').find(({ name }) => name === 'app_large')
  if (question !== undefined) node.dispatch({ type: 'answered', question, answer })
  node.gate.idleMs = 5_000
  node.dispatch({ type: 'queryHeld', name: 'app_next' })
  cluster.pass(200)
  expect(stopped(node)).toEqual(['app_small'])
})

test('the last place of a node goes to a database only after the nodes with lower peer ids have given theirs', () => {
  const cluster = startWith('ABC', [sleeper('app_a', 'ABC')], { maxAwake: 1 })
  const used = () => [...cluster.nodes.values()].map(({ core }) => core.parts.places.counts.used)
  cluster.hold = ({ to }) => to === 'NodeA'
  cluster.node('NodeB').dispatch({ type: 'queryHeld', name: 'app_a' })
  cluster.pass(500)
  expect(used()).toEqual([0, 0, 0])
  cluster.hold = () => false
  for (const letter of cluster.held) cluster.deliver(letter)
  cluster.pass(500)
  expect(used()).toEqual([1, 1, 1])
})

describe('a request to give a place up', () => {
  const name = 'app_a'
  const request = (cluster: LocalCluster, more: Partial<NodeMessageOf<'DATABASE_IDLE_NOTIFICATION'>> = {}): void => {
    const about = { name, clusterId: clusterIdOf(1), run: 2, idleMs: 1_000, demand: true, ...more } as const
    cluster.post({ from: 'NodeA', to: 'NodeA', message: { type: 'DATABASE_IDLE_NOTIFICATION', ...about } })
    cluster.pass(100)
  }

  test('stops a database only if it has been idle as long as the request says', () => {
    const { cluster, node } = startAlone(2, [name])
    node.gate.idleMs = 999
    request(cluster)
    expect(node.all('send').at(-1)?.message).toMatchObject({ type: 'DATABASE_STAYS_AWAKE', idleMs: 999 })
    node.gate.idleMs = 1_000
    request(cluster)
    expect(stopped(node)).toEqual([name])
  })

  test('from an earlier run stops nothing', () => {
    const { cluster, node } = startAlone(2, [name])
    request(cluster, { run: 1, drainMs: 1_000 })
    expect(stopped(node)).toEqual([])
  })

  test('is refused for a database with hibernation_timeout 0, which its sender may not know yet', () => {
    const { cluster, node } = startAlone(2, [name])
    node.core.share(node.core.table.putSettings(name, { hibernation_timeout: 0 }))
    request(cluster, { drainMs: 1_000 })
    expect(stopped(node)).toEqual([])
  })

  test('with a drain waits for the query in progress, and may end open transactions', () => {
    const { cluster, node } = startAlone(2, [name])
    node.gate.inFlight = 1
    request(cluster, { drainMs: 1_000, endsTransactions: true })
    expect([stopped(node), node.all('closeGate').at(-1)?.endsTransactions]).toEqual([[], true])
    node.gate.inFlight = 0
    cluster.pass(100)
    expect(stopped(node)).toEqual([name])
  })
})
