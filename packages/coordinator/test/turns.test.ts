import { describe, expect, test } from '@jest/globals'
import type { CoordinatorInit } from '../src/core/config.js'
import { isA, LocalCluster, type LocalNode } from './support/local-cluster.js'
import { proveAsleep } from './support/prove-asleep.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const CONFIG = { wakesAtOnce: 2, hibernationTimeoutMs: 0 }

const namesOf = (app: string, count: number): string[] => Array.from({ length: count }, (_, at) => `${app}_${at}`)
const MANY = namesOf('many', 8)

/** Three nodes with two turns each, and sleeping databases whose processes never get ready by themselves. */
const asleep = (names: readonly string[] = MANY, config: Partial<CoordinatorInit> = {}) => {
  const cluster = LocalCluster.of(NODES, { ...CONFIG, ...config })
  const nodes = NODES.map((peerId) => cluster.node(peerId)) as [LocalNode, LocalNode, LocalNode]
  for (const name of names)
    nodes[0].dispatch({ type: 'asked', askId: name, request: { kind: 'ensure', name, wake: false } })
  cluster.pass(1_000)
  for (const node of nodes) node.rqlited = 'hangs'
  const want = (wanted: readonly string[], node = nodes[0]): void => {
    for (const name of wanted) node.dispatch({ type: 'queryHeld', name })
    cluster.run()
  }
  const serve = (name: string): void => {
    const clusterId = nodes[0].core.usable(name)?.decree.clusterId ?? ''
    for (const node of cluster.nodes.values()) node.dispatch({ type: 'replicaReady', name, clusterId })
    cluster.run()
  }
  return { cluster, nodes, want, serve }
}

const started = (node: LocalNode): string[] => node.all('startReplica').map(({ name }) => name)

const readsFile = (cluster: LocalCluster, node: LocalNode, name: string): boolean =>
  typeof proveAsleep(cluster, node.peerId, name) === 'object'

describe('of many databases that want to wake', () => {
  test('all nodes start the same two, and the next when one serves', () => {
    const { nodes, want, serve } = asleep()
    want(MANY)
    expect(nodes.map(started)).toEqual(nodes.map(() => ['many_0', 'many_1']))
    serve('many_1')
    expect(nodes.map(started)).toEqual(nodes.map(() => ['many_0', 'many_1', 'many_2']))
  })

  test('a start that hangs gives its turn up after 8 s', () => {
    const { cluster, nodes, want } = asleep()
    for (let second = 0; second < 9; second += 1) {
      expect(started(nodes[0]).length).toBeLessThanOrEqual(second < 8 ? 2 : 4)
      want(MANY)
      cluster.pass(1_000)
    }
    expect(started(nodes[0])).toHaveLength(4)
  })

  test('those that wait are still read from their files', () => {
    const { cluster, nodes, want } = asleep()
    want(MANY)
    expect(nodes.map((node) => readsFile(cluster, node, 'many_5'))).toEqual([true, true, true])
  })

  test('one that cannot be read from its file is next', () => {
    const { nodes, want, serve } = asleep()
    for (const { core } of nodes)
      core.parts.replicas.update('many_7', (pass) => pass.save({ stopped: undefined } as never))
    want(MANY)
    serve('many_0')
    expect(nodes.map((node) => started(node).sort())).toEqual(nodes.map(() => ['many_0', 'many_1', 'many_7']))
  })

  test('one that nobody waits for any more stays asleep', () => {
    const { cluster, nodes, want, serve } = asleep()
    want(MANY)
    cluster.pass(3_000)
    serve('many_0')
    expect(nodes.map((node) => started(node).length)).toEqual([2, 2, 2])
  })

  test("another app's database is next, and expects a short wait", () => {
    const { nodes, want, serve } = asleep([...MANY, 'other_one'])
    want(MANY.slice(0, -1))
    const waitMs = (name: string): number => nodes[0].core.ownReplica(name).turnWaitMs ?? 0
    expect(waitMs('many_7')).toBe(5 * waitMs('other_one'))
    expect(waitMs('other_one')).toBeGreaterThan(0)
    want(['other_one'])
    serve('many_0')
    serve('many_1')
    expect(started(nodes[1])).toContain('other_one')
  })
})

test('a replica whose peer has begun alone waits asleep, also when the query is gone', () => {
  const { cluster, nodes, want } = asleep(MANY, { maxAwake: 1 })
  const [, second, third] = nodes
  cluster.rqlited = 'hangs'
  const back = cluster.restart('NodeA', { ...CONFIG, maxAwake: 5 })
  cluster.pass(1_000)
  want(['many_0'], second)
  want(['many_1'], back)
  expect(started(back)).toContain('many_1')
  expect([second, third].map((node) => readsFile(cluster, node, 'many_1'))).toEqual([true, true])
  cluster.pass(5_000)
  expect(second.core.parts.places.counts.waiting).toBe(1)
})

test.each([
  ['a query waits for', { type: 'queryHeld', name: 'many_6' }],
  ['a user wants asleep', { type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: 'many_6' } }],
] as const)('nodes that restart start their replicas in turns, and first the one that %s', (_, event) => {
  const { cluster, want, serve } = asleep()
  for (const name of MANY) {
    want([name])
    serve(name)
  }
  for (const peerId of NODES) cluster.node(peerId).rqlited = cluster.rqlited = 'hangs'
  cluster.hold = isA('DATABASE_WAKEUP_REQUEST')
  const nodes = NODES.map((peerId) => cluster.restart(peerId, CONFIG))
  cluster.pass(500)
  cluster.hold = () => false
  const before = nodes.map(started)
  for (const names of before) expect(names.length).toBeLessThanOrEqual(4)
  expect(before.flat()).not.toContain('many_6')
  nodes[2]?.dispatch(event)
  expect(nodes[2]?.core.ownReplica('many_7').isUp).toBe(true)
  cluster.pass(100)
  for (const name of new Set(before.flat())) serve(name)
  for (const node of nodes) expect(started(node)).toContain('many_6')
})

test('idle databases fall asleep two at a time, and the others serve meanwhile', () => {
  const { cluster, nodes, want, serve } = asleep(MANY, { hibernationTimeoutMs: 1_000 })
  for (const name of MANY) {
    want([name])
    serve(name)
  }
  const [leader] = nodes
  const closed = (): Set<string> => new Set(leader.all('holdQueries').map(({ name }) => name))
  const perform = leader.dispatch.bind(leader)
  leader.dispatch = (event) =>
    event.type === 'answered' && event.question.type === 'holdQueries' ? [] : perform(event)
  for (const node of nodes) node.gate.idleMs = 5_000
  cluster.pass(7_000)
  expect(closed().size).toBe(2)
})
