import { describe, expect, test } from '@jest/globals'
import { nodeCondition } from '../src/core/database/placement/repair-facts.js'
import { INFO, LocalCluster } from './support/local-cluster.js'

const PEERS = ['NodeA', 'NodeB', 'NodeC', 'NodeD']
const CHECK_MS = 1_000

const start = (): LocalCluster =>
  LocalCluster.of(PEERS, { healthCheckIntervalMs: CHECK_MS, replacementGraceMs: 20_000 })

const misses = (cluster: LocalCluster, observer: string, missed: string): void => {
  cluster.node(observer).dispatch({ type: 'peerChecked', peerId: missed, healthy: false })
  cluster.run()
}

const seesDead = (cluster: LocalCluster, observer: string, peerId: string): boolean =>
  cluster.node(observer).core.parts.health.isDead(peerId)

describe('a member that is missed', () => {
  test('by one observer, or by half of the roster, is not dead', () => {
    const cluster = start()
    misses(cluster, 'NodeA', 'NodeD')
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
    misses(cluster, 'NodeB', 'NodeD')
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
  })

  test('by a majority is dead for those who miss it themselves', () => {
    const cluster = start()
    for (const observer of ['NodeA', 'NodeB', 'NodeC']) misses(cluster, observer, 'NodeD')
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(true)
    const other = start()
    for (const observer of ['NodeB', 'NodeC', 'NodeD']) misses(other, observer, 'NodeA')
    expect(seesDead(other, 'NodeA', 'NodeD')).toBe(false)
  })

  test('and answers again is well again at once, everywhere', () => {
    const cluster = start()
    for (const observer of ['NodeA', 'NodeB', 'NodeC']) misses(cluster, observer, 'NodeD')
    cluster.node('NodeB').dispatch({ type: 'peerChecked', peerId: 'NodeD', healthy: true })
    cluster.run()
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
  })

  test('by its closed connection alone is claimed after two checks’ time', () => {
    const cluster = start()
    cluster.drop('NodeD')
    cluster.pass(CHECK_MS)
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
    cluster.pass(2 * CHECK_MS)
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(true)
  })

  test('is not dead any more by the word of somebody who has fallen silent', () => {
    const cluster = start()
    for (const observer of ['NodeA', 'NodeB', 'NodeC']) misses(cluster, observer, 'NodeD')
    misses(cluster, 'NodeA', 'NodeB')
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
  })

  test('after a stop that it announced is dead only when its grace is over', () => {
    const cluster = start()
    cluster.node('NodeD').dispatch({ type: 'selfChanged', info: { ...INFO, stopping: true } })
    cluster.run()
    cluster.drop('NodeD')
    cluster.pass(10_000)
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(false)
    cluster.pass(20_000)
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(true)
  })
})

describe('a zone', () => {
  const GRACE_MS = 60_000

  /** Five nodes, of which the last two are silent. @param zones a letter for each node; `-` is no zone */
  const withoutTwo = (zones: string): LocalCluster => {
    const peers = [...PEERS, 'NodeE']
    const cluster = LocalCluster.of(peers, { healthCheckIntervalMs: CHECK_MS, zoneGraceMs: GRACE_MS })
    for (const [at, peerId] of peers.entries())
      if (zones[at] !== '-')
        cluster.node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, zone: zones.charAt(at) } })
    cluster.run()
    for (const observer of PEERS.slice(0, 3)) for (const peerId of ['NodeD', 'NodeE']) misses(cluster, observer, peerId)
    return cluster
  }
  const forRepairs = (cluster: LocalCluster, peerId: string): string => {
    const { core } = cluster.node('NodeA')
    return nodeCondition({ context: core, health: core.parts.health }, peerId)
  }

  test('that is silent as a whole is repaired only after its grace, but delays no sleep', () => {
    const cluster = withoutTwo('xxyzz')
    cluster.pass(GRACE_MS - CHECK_MS)
    expect([forRepairs(cluster, 'NodeD'), forRepairs(cluster, 'NodeE')]).toEqual(['away', 'away'])
    expect(seesDead(cluster, 'NodeA', 'NodeD')).toBe(true)
    cluster.pass(2 * CHECK_MS)
    expect([forRepairs(cluster, 'NodeD'), forRepairs(cluster, 'NodeE')]).toEqual(['dead', 'dead'])
  })

  test.each([
    ['is that of the observer', 'zyzzz'],
    ['has one node', 'xxxyz'],
    ['has no name', 'xxy--'],
  ])('that %s gets no grace', (_, zones) => {
    expect(forRepairs(withoutTwo(zones), 'NodeE')).toBe('dead')
  })

  test('with a node that answers gets two checks, in case that node is only missed later', () => {
    const cluster = withoutTwo('xyzzz')
    cluster.pass(CHECK_MS)
    expect(forRepairs(cluster, 'NodeE')).toBe('away')
    cluster.pass(CHECK_MS)
    expect(forRepairs(cluster, 'NodeE')).toBe('dead')
  })

  test('that returns node by node keeps the grace of the others, and the next failure of one node gets none', () => {
    const cluster = withoutTwo('xxyzz')
    const answers = (peerId: string): void => {
      cluster.node('NodeA').dispatch({ type: 'peerChecked', peerId, healthy: true })
      cluster.run()
    }
    answers('NodeD')
    expect(forRepairs(cluster, 'NodeE')).toBe('away')
    answers('NodeE')
    misses(cluster, 'NodeA', 'NodeE')
    cluster.pass(2 * CHECK_MS)
    expect(forRepairs(cluster, 'NodeE')).toBe('dead')
  })
})
