import { describe, expect, test } from '@jest/globals'
import { EMPTY_MEMORY, isA, LocalCluster, rosterOf } from './support/local-cluster.js'

const [OLD, NEW, NEXT] = ['0.6.0+6', '0.7.0+7', '0.8.0+8']
const NODES = ['NodeA', 'NodeB', 'NodeC']

const networkOf = (version: string): LocalCluster => {
  const cluster = new LocalCluster()
  cluster.version = version
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES) })
  cluster.pass(1_000)
  return cluster
}

/** Starts a node with this release, on its store if it has one. */
const start = (cluster: LocalCluster, peerId: string, version: string): void => {
  cluster.version = version
  if (cluster.nodes.has(peerId)) cluster.restart(peerId)
  else cluster.add(peerId, EMPTY_MEMORY)
  cluster.pass(5_000)
}

const levels = (cluster: LocalCluster): number[] =>
  [...cluster.nodes.keys()].sort().map((peerId) => cluster.node(peerId).core.level)

const refusals = (cluster: LocalCluster, peerId: string): unknown[] =>
  cluster
    .node(peerId)
    .all('log')
    .flatMap(({ message, fields }) => (message === 'Refused a node of an older release' ? [fields.peer_id] : []))

describe('the level of the network', () => {
  test('rises with the last node, and nothing new is sent or stored until then', () => {
    const cluster = networkOf(OLD)
    cluster.hold = (letter) => isA('NODE_LEVEL')(letter) && letter.message.level > 6
    start(cluster, 'NodeA', NEW)
    start(cluster, 'NodeB', NEW)
    expect(cluster.ensure('NodeC', 'app_one')).toMatchObject({ ok: true })
    expect(levels(cluster)).toEqual([6, 6, 6])
    expect(cluster.held).toEqual([])
    const keys = NODES.flatMap((id) =>
      cluster
        .node(id)
        .all('persist')
        .flatMap(({ writes }) => writes.map(({ key }) => key)),
    )
    expect(keys).not.toContain('level')

    start(cluster, 'NodeC', NEW)
    expect(levels(cluster)).toEqual([7, 7, 7])
    expect(cluster.ensure('NodeC', 'app_two', 'ask-2')).toMatchObject({ ok: true })
  })

  test('is on disk before a node reports it', () => {
    const types = networkOf(NEW)
      .node('NodeA')
      .effects.flatMap((effect) => {
        if (effect.type === 'persist' && effect.writes[0]?.key === 'level') return ['stored']
        return effect.type === 'send' && effect.message.type === 'NODE_LEVEL' && effect.message.level === 7
          ? ['sent']
          : []
      })
    expect(types.slice(0, 2)).toEqual(['stored', 'sent'])
  })

  test('does not rise on the record of a node that is down to go back', () => {
    const cluster = networkOf(OLD)
    start(cluster, 'NodeA', NEW)
    start(cluster, 'NodeB', NEW)
    const down = cluster.node('NodeB')
    cluster.drop('NodeB')
    start(cluster, 'NodeC', NEW)
    expect(cluster.node('NodeA').core.table.node('NodeB')?.info.value.version).toBe(NEW)
    expect(levels(cluster)).toEqual([6, 6])

    cluster.nodes.set('NodeB', down)
    start(cluster, 'NodeB', OLD)
    expect(levels(cluster)).toEqual([6, 6, 6])
    expect(cluster.ensure('NodeB', 'app_one')).toMatchObject({ ok: true })
  })

  test('does not rise while an old node with a new store is between its removal and its admission', () => {
    const cluster = networkOf(OLD)
    start(cluster, 'NodeA', NEW)
    start(cluster, 'NodeB', NEW)
    cluster.drop('NodeC')
    cluster.deliver({
      from: 'NodeB',
      to: 'NodeA',
      message: { type: 'NODE_ROSTER', roster: rosterOf(['NodeA', 'NodeB'], 2) },
    })
    cluster.pass(10_000)
    expect(levels(cluster)).toEqual([6, 6])

    cluster.hold = isA('NODE_ACCEPTOR_STORE')
    start(cluster, 'NodeC', OLD)
    cluster.pass(60_000)
    expect([cluster.node('NodeC').core.admitted, levels(cluster)]).toEqual([false, [6, 6, 6]])

    cluster.drop('NodeC')
    cluster.pass(1_000)
    expect(levels(cluster)).toEqual([7, 7])
  })

  test('rises only to the lowest level among the members', () => {
    const cluster = networkOf(OLD)
    start(cluster, 'NodeA', NEXT)
    start(cluster, 'NodeB', NEXT)
    start(cluster, 'NodeC', NEW)
    expect(levels(cluster)).toEqual([7, 7, 7])
  })

  test('reaches a newcomer while a member is down', () => {
    const cluster = networkOf(NEW)
    cluster.drop('NodeC')
    start(cluster, 'NodeD', NEXT)
    expect(levels(cluster)).toEqual([7, 7, 7])
  })

  test('lets a member in whose announcement was lost', () => {
    const cluster = networkOf(NEW)
    cluster.hold = isA('METADATA_UPDATE')
    cluster.restart('NodeC')
    cluster.run()
    cluster.hold = () => false
    cluster.pass(35_000)
    expect(cluster.node('NodeC').core.mayVote).toBe(true)
    expect(NODES.flatMap((peerId) => refusals(cluster, peerId))).toEqual([])
  })
})

describe('a feature of a higher level', () => {
  test('names the nodes to upgrade', () => {
    const cluster = networkOf(OLD)
    start(cluster, 'NodeA', NEW)
    start(cluster, 'NodeB', NEW)
    const use = (): void => cluster.node('NodeA').core.parts.levels.require(7, 'this feature')
    expect(use).toThrow(expect.objectContaining({ code: 'UPGRADE_REQUIRED', details: { level: 7, nodes: ['NodeC'] } }))
    start(cluster, 'NodeC', NEW)
    expect(use).not.toThrow()
  })
})

describe('a node below the level of the network', () => {
  test('is refused by name, may not vote or start replicas, and returns when it is upgraded', () => {
    const cluster = networkOf(NEW)
    expect(cluster.ensure('NodeA', 'app_one')).toMatchObject({ ok: true })
    start(cluster, 'NodeC', OLD)
    cluster.pass(30_000)
    expect([refusals(cluster, 'NodeA'), refusals(cluster, 'NodeB')]).toEqual([['NodeC'], ['NodeC']])
    expect(cluster.node('NodeC').core.mayVote).toBe(false)
    expect(cluster.node('NodeC').all('startReplica')).toEqual([])
    expect(cluster.node('NodeA').core.parts.health.missed).toEqual(['NodeC'])

    start(cluster, 'NodeC', NEW)
    expect(cluster.node('NodeC').core.mayVote).toBe(true)
    expect(cluster.node('NodeA').core.parts.health.missed).toEqual([])
  })

  test('is not admitted', () => {
    const cluster = networkOf(NEW)
    // Like release 0.1.0, it announces nothing, and would refuse the level.
    cluster.hold = (letter) =>
      isA('NODE_LEVEL', 'NodeD')(letter) || (letter.from === 'NodeD' && isA('METADATA_UPDATE')(letter))
    start(cluster, 'NodeD', OLD)
    cluster.pass(10_000)
    expect(cluster.node('NodeA').core.isMember('NodeD')).toBe(false)
    expect(refusals(cluster, 'NodeA')).toEqual(['NodeD'])
    expect(cluster.held.filter(isA('NODE_LEVEL'))).toEqual([])
  })

  test('is admitted while the network still has its level', () => {
    const cluster = networkOf(OLD)
    start(cluster, 'NodeA', NEW)
    start(cluster, 'NodeD', OLD)
    expect(cluster.node('NodeD').core.admitted).toBe(true)
  })

  test('stops with the reason, if its release knows levels', () => {
    const cluster = networkOf(NEXT)
    start(cluster, 'NodeD', NEW)
    expect(cluster.node('NodeD').core.admitted).toBe(false)
    expect(cluster.node('NodeD').all('networkIsNewer')[0]?.error).toMatchObject({
      code: 'VERSION_TOO_OLD',
      details: { level: 8, known: 7 },
    })
  })
})
