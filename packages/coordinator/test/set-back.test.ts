import { beforeEach, describe, expect, test } from '@jest/globals'
import { EMPTY_MEMORY, type LocalCluster, type LocalNode } from './support/local-cluster.js'
import { NAME, recordAt, rememberedAt, start } from './support/repaired.js'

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
