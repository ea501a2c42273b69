import { DbClusterError } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/core/caller-requests.js'
import { isA, LocalCluster } from './support/local-cluster.js'
import { proveAsleep } from './support/prove-asleep.js'

const PEERS = ['NodeA', 'NodeB', 'NodeC']
const CONFIG = { portPairs: 20 }
const NAME = 'app_db'
const ASLEEP = { kind: 'ensure', name: NAME, wake: false } as const
const SEED = { kind: 'seed', name: NAME, seed: 'a'.repeat(32), bytes: 4_096, wake: false } as const

const start = () => {
  const cluster = LocalCluster.of(PEERS, CONFIG)
  cluster.pass(5_000)
  const ask = (request: CallerRequest, askId: string = request.kind) => {
    cluster.node('NodeA').dispatch({ type: 'asked', askId, request })
    cluster.run()
    return cluster.node('NodeA').answers.get(askId)
  }
  const all: ReturnType<LocalCluster['node']>['all'] = (type) =>
    PEERS.flatMap((peerId) => cluster.node(peerId).all(type))
  return { cluster, ask, all }
}

describe('a database that is created by files', () => {
  test('needs no port or process, and can be read', () => {
    const { cluster, ask, all } = start()
    expect(ask(ASLEEP)).toMatchObject({ ok: true, created: true })
    expect([...all('leasePorts'), ...all('findPorts'), ...all('startReplica'), ...all('hashContent')]).toEqual([])
    expect(proveAsleep(cluster, 'NodeA', NAME)).toMatchObject({ run: 0, lastIndex: 1 })
  })

  test('is awake at the answer, unless its caller wants it asleep', () => {
    const { ask, all } = start()
    const active = { value: { status: 'active', run: 1 } }
    expect(ask({ kind: 'ensure', name: NAME })).toMatchObject({
      record: { replicas: { NodeA: active, NodeB: active, NodeC: active } },
    })
    expect(all('startReplica').map(({ start }) => start.kind)).toEqual(['restart', 'restart', 'restart'])
  })

  describe.each([true, false])('with wake: %s', (wake) => {
    /** Creates the database in a network whose fourth node takes no replica, and gets only these messages. */
    const create = (arriving: RegExp): LocalCluster => {
      const cluster = LocalCluster.of([...PEERS, 'NodeD'], CONFIG)
      cluster.pass(5_000)
      cluster.hold = ({ to, message }) => to === 'NodeD' && !arriving.test(message.type)
      cluster.node('NodeA').dispatch({ type: 'asked', askId: 'ask', request: { ...ASLEEP, wake } })
      cluster.run()
      expect([cluster.node('NodeA').core.usable(NAME)?.name, cluster.node('NodeD').all('writeReplica')]).toEqual([
        NAME,
        [],
      ])
      return cluster
    }

    test('is known to each connected node at the answer, also if its news was lost', () => {
      const cluster = create(/^DATABASE_(?:CREATE|SETTINGS)_REQUEST$/)
      expect(cluster.node('NodeA').answers.get('ask')).toMatchObject({ ok: true, created: true })
      expect(cluster.node('NodeD').core.usable(NAME)?.name).toBe(NAME)
    })

    test('waits a second for a node that is silent', () => {
      const cluster = create(/^DATABASE_CREATE_REQUEST$/)
      expect(cluster.node('NodeA').answers.get('ask')).toBeUndefined()
      cluster.pass(1_100)
      expect(cluster.node('NodeA').answers.get('ask')).toMatchObject({ ok: true, created: true })
    })
  })

  test('is a success although it cannot wake, because it exists (I15)', () => {
    const { cluster, ask } = start()
    for (const node of cluster.nodes.values()) node.rqlited = 'hangs'
    expect(ask({ kind: 'ensure', name: NAME })).toBeUndefined()
    cluster.pass(10_100)
    expect(cluster.node('NodeA').answers.get('ensure')).toMatchObject({ ok: true })
  })

  test('is not established or woken before all replicas have their files', () => {
    const { cluster, ask, all } = start()
    cluster.node('NodeC').files = 'hangs'
    ask({ kind: 'ensure', name: NAME })
    cluster.node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(1_000)
    expect(cluster.node('NodeA').core.usable(NAME)).toBeUndefined()
    expect(cluster.node('NodeB').core.ownReplica(NAME).stopped).toBeUndefined()
    expect(all('startReplica')).toEqual([])
  })

  test('gets another cluster if a node restarts while it writes, so no replica is written twice (I6)', () => {
    const { cluster, ask, all } = start()
    cluster.node('NodeC').files = 'hangs'
    ask(ASLEEP)
    const clusterId = all('writeReplica')[0]?.clusterId
    const restarted = cluster.restart('NodeC', CONFIG)
    cluster.pass(9_000)
    expect(cluster.node('NodeA').answers.get('ensure')).toMatchObject({ ok: true })
    expect(restarted.all('writeReplica').map((effect) => effect.clusterId)).not.toContain(clusterId)
    expect(restarted.all('removeReplica')).toMatchObject([{ clusterId }])
  })

  test('is completed by another node if its proposer dies before the last vote', () => {
    const { cluster, ask, all } = start()
    cluster.hold = (letter) => isA('DATABASE_CREATE_CONFIRM')(letter) && letter.message.established
    ask(ASLEEP)
    const clusterId = all('writeReplica')[0]?.clusterId
    cluster.hold = () => false
    cluster.restart('NodeA', CONFIG)
    cluster.pass(30_000)
    expect(cluster.node('NodeB').core.usable(NAME)?.decree.clusterId).toBe(clusterId)
  })

  test('holds ports only while a large file is sent', () => {
    const { cluster, ask, all } = start()
    expect(ask({ ...SEED, bytes: 50_000_000 })).toMatchObject({ ok: true })
    expect(all('keepPorts')).toHaveLength(3)
    expect(cluster.node('NodeB').all('releasePorts').at(-1)).toMatchObject({ leaseKey: NAME })
  })

  test('takes the name of the database that it replaces without a wake, also after an error and a restart', () => {
    const { cluster, ask, all } = start()
    ask(ASLEEP)
    cluster.node('NodeC').renameError = new DbClusterError('DISK_FULL', 'no room')
    ask(SEED)
    cluster.pass(1_500)
    expect(cluster.node('NodeC').all('renameReplica')).toHaveLength(2)
    expect(cluster.node('NodeC').core.ownReplica(NAME).stopped).toBeUndefined()
    const restarted = cluster.restart('NodeC', CONFIG)
    cluster.pass(1_000)
    expect(restarted.all('renameReplica')).toHaveLength(1)
    expect(restarted.core.ownReplica(NAME).stopped?.clusterId).toBe(restarted.core.usable(NAME)?.decree.clusterId)
    expect(all('startReplica')).toEqual([])
  })
})
