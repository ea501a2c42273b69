import { describe, expect, test } from '@jest/globals'
import type { LocalCluster } from './support/local-cluster.js'
import { publish, sleeper, startWith } from './support/sleepers.js'

const MINUTE_MS = 60_000

const probe = (cluster: LocalCluster, peerId: string): { reason: string | undefined; pauses: number } => {
  const check = cluster.node(peerId).core.parts.readiness.check()
  for (let pauses = 0; ; pauses += 1) {
    const step = check.next()
    if (step.done) return { reason: step.value, pauses }
  }
}
const whyNot = (cluster: LocalCluster, peerId: string) => probe(cluster, peerId).reason

/** NodeZ has left the network. No node begins a repair. */
const withLostReplica = (): LocalCluster => {
  const cluster = startWith('ABC', [sleeper('app_whole', 'ABC'), sleeper('app_short', 'ABZ')], {
    replacementsAtOnce: 0,
  })
  cluster.pass(1_000)
  return cluster
}

describe('readiness', () => {
  test('waits on the node that can take a missing replica, and not on those that have one', () => {
    const cluster = withLostReplica()
    expect(whyNot(cluster, 'NodeC')).toBe('the replicas of 1 database catch up or are rebuilt: app_short')
    expect(whyNot(cluster, 'NodeA')).toBeUndefined()
  })

  test('ignores a database that has lost its majority, and one for which no node has room', () => {
    const lost = startWith('ABC', [sleeper('app_lost', 'AYZ')])
    expect(whyNot(lost, 'NodeC')).toBeUndefined()
    const full = withLostReplica()
    publish(full, 'NodeC', { diskLow: true })
    expect(whyNot(full, 'NodeC')).toBeUndefined()
  })

  test('waits for a repair that does not advance, because emptying the next node could lose writes', () => {
    const cluster = withLostReplica()
    whyNot(cluster, 'NodeC')
    cluster.pass(6 * MINUTE_MS)
    expect(whyNot(cluster, 'NodeC')).toContain('app_short')
  })

  test('does not come to a node that has met no majority', () => {
    const cluster = startWith('ABC', [])
    for (const peerId of ['NodeB', 'NodeC']) cluster.drop(peerId)
    cluster.restart('NodeA')
    cluster.pass(10 * MINUTE_MS)
    expect(whyNot(cluster, 'NodeA')).toBe('this node has not caught up with its network')
  })

  test('pauses between batches of many databases, and examines a whole one only once', () => {
    const records = Array.from({ length: 450 }, (_, index) => sleeper(`app_db${index}`, 'ABC'))
    const cluster = startWith('ABC', records)
    cluster.pass(1_000)
    expect([probe(cluster, 'NodeA'), probe(cluster, 'NodeA')]).toEqual([
      { reason: undefined, pauses: 2 },
      { reason: undefined, pauses: 0 },
    ])
  })
})
