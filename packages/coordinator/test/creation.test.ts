import { MetadataTable } from '@dbcluster/metadata'
import { LEVEL } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { decreeOf } from './support/decrees.js'
import { EMPTY_MEMORY, INFO, isA, LocalCluster, LocalNode, rosterOf } from './support/local-cluster.js'

const errorOf = (result: unknown): { code: string; message: string; hint?: string } => {
  const { error } = result as { error: { code: string; message: string; hint?: string } }
  return error
}

describe('a creation', () => {
  test('through any node makes one established database with all its replicas', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const result = cluster.ensure('NodeB', 'app_users')
    expect(result).toMatchObject({ ok: true, created: true, record: { name: 'app_users', established: true } })
    const clusterIds = [...cluster.nodes.values()].map(({ core }) => core.table.database('app_users')?.decree.clusterId)
    expect(new Set(clusterIds).size).toBe(1)
    const starts = [...cluster.nodes.values()].flatMap((node) =>
      node.all('startReplica').map(({ start }) => start.kind),
    )
    expect(starts).toEqual(['restart', 'restart', 'restart'])
    expect(cluster.ensure('NodeC', 'app_users', 'again')).toMatchObject({ ok: true, created: false })
  })

  test('is coordinated by the lowest live peer id, whichever node was asked', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
    const proposersOf = (name: string): readonly string[] =>
      [...cluster.nodes].flatMap(([peerId, node]) => {
        const sent = node.all('send').map(({ message }) => message)
        return sent.some((message) => message.type === 'DATABASE_CREATE_REQUEST' && message.name === name)
          ? [peerId]
          : []
      })
    cluster.ensure('NodeD', 'app_users')
    expect(proposersOf('app_users')).toEqual(['NodeA'])
    cluster.drop('NodeA')
    cluster.ensure('NodeD', 'app_orders', 'ask-2')
    expect(proposersOf('app_orders')).toEqual(['NodeB'])
  })

  test('that the coordinator cannot make is refused at once, with its reasons', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB'])
    expect(errorOf(cluster.ensure('NodeB', 'app_users'))).toMatchObject({
      code: 'INSUFFICIENT_NODES',
      message: 'insufficient nodes responded: got 2, need 3 (the network has 2 nodes)',
      hint: expect.stringContaining('start more nodes'),
    })
  })

  test('has the settings of the node that was asked, whichever node coordinates it', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const { roster } = cluster.node('NodeC').core
    cluster.drop('NodeC')
    const settings = { replicationFactor: 1, foreignKeys: false }
    cluster.add('NodeC', { ...EMPTY_MEMORY, ...(roster === undefined ? {} : { roster }) }, settings)
    cluster.pass(10_000)
    expect(cluster.ensure('NodeC', 'app_users')).toMatchObject({ ok: true, record: { decree: settings } })
    expect(cluster.node('NodeA').all('startReplica')).toHaveLength(1)
  })

  test('is never proposed by a node that is no member any more', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const node = cluster.node('NodeC')
    // It waits for the coordinator. Meanwhile the others forget it, and end the generation that it waits for.
    cluster.hold = isA('DATABASE_CREATE_ASK')
    cluster.ensure('NodeC', 'app_users')
    const ended = { name: 'app_users', decree: decreeOf(1), established: false, deleted: true }
    const record = new MetadataTable({ actor: 'NodeA' }).putDecree(ended)
    const records = record === undefined ? [] : [record]
    const roster = rosterOf(['NodeA', 'NodeB'], 2)
    cluster.deliver({ from: 'NodeA', to: 'NodeC', message: { type: 'NODE_ROSTER', roster } })
    cluster.deliver({ from: 'NodeA', to: 'NodeC', message: { type: 'METADATA_UPDATE', records } })
    cluster.run()
    expect(node.all('send').map(({ message }) => message.type)).not.toContain('DATABASE_CREATE_REQUEST')
    expect(errorOf(node.answers.get('ask-1')).code).toBe('NOT_ADMITTED')
  })

  test('asked thirty times at once is one creation', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const names = ['NodeA', 'NodeB', 'NodeC']
    for (let index = 0; index < 30; index += 1) {
      const peerId = names[index % 3] ?? 'NodeA'
      cluster
        .node(peerId)
        .dispatch({ type: 'asked', askId: `ask-${index}`, request: { kind: 'ensure', name: 'app_users' } })
    }
    cluster.run()
    const results = [...cluster.nodes.values()].flatMap((node) => [...node.answers.values()])
    expect(results).toHaveLength(30)
    expect(results.every((result) => result.ok)).toBe(true)
    expect([...cluster.nodes.values()].flatMap((node) => node.all('startReplica'))).toHaveLength(3)
  })

  test('that finds too few nodes says how many, how many are needed, and why, at once', () => {
    const alone = LocalCluster.of(['NodeA'])
    const error = errorOf(alone.ensure('NodeA', 'app_users'))
    expect(error.code).toBe('INSUFFICIENT_NODES')
    expect(error.message).toBe('insufficient nodes responded: got 1, need 3 (the network has 1 node)')
    expect(error.hint).toContain('replication_factor')
    expect(alone.node('NodeA').leases.size).toBe(0)
  })

  test('that finds all nodes full advises room, not fewer replicas', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'], { maxDatabases: 1 })
    cluster.ensure('NodeA', 'app_first', 'ask-0')
    const { hint } = errorOf(cluster.ensure('NodeA', 'app_users'))
    expect(hint).toContain('raise database.max_databases')
    expect(hint).not.toContain('replication_factor')
  })

  test('names those that declined and those that did not answer', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', '12D3KooWNodeC', 'NodeD'])
    cluster.node('12D3KooWNodeC').dispatch({ type: 'selfChanged', info: { ...INFO, name: 'db3' } })
    cluster.node('NodeB').dispatch({ type: 'selfChanged', info: { ...INFO, diskLow: true } })
    cluster.pass(2_000)
    cluster.drop('12D3KooWNodeC')
    const error = errorOf(cluster.ensure('NodeA', 'app_users'))
    expect(error.message).toBe(
      'insufficient nodes responded: got 2, need 3 (declined: disk on NodeB; no answer from db3 (12D3Koo…odeC))',
    )
    for (const node of cluster.nodes.values()) expect(node.leases.size).toBe(0)
  })

  test('without a majority of the roster is refused even where the nodes would do', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC', 'NodeD', 'NodeE'], { replicationFactor: 1 })
    for (const peerId of ['NodeC', 'NodeD', 'NodeE']) cluster.drop(peerId)
    const error = errorOf(cluster.ensure('NodeA', 'app_users'))
    expect(error.code).toBe('INSUFFICIENT_NODES')
    expect(error.message).toContain('insufficient nodes responded: got 2, need 3 (no answer from')
    expect(cluster.node('NodeA').all('startReplica')).toHaveLength(0)
  })

  test('asked for before the members have connected waits for them', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const { roster } = cluster.node('NodeA').core
    cluster.drop('NodeA')
    const node = new LocalNode(cluster, 'NodeA', { ...EMPTY_MEMORY, roster }, { replicationFactor: 1 })
    cluster.nodes.set('NodeA', node)
    node.dispatch({ type: 'started', founder: false, info: INFO })
    expect(cluster.ensure('NodeA', 'app_users')).toBeUndefined()
    cluster.pass(200)
    for (const peerId of ['NodeB', 'NodeC']) {
      node.dispatch({ type: 'peerConnected', peerId })
      cluster.node(peerId).dispatch({ type: 'peerConnected', peerId: 'NodeA' })
    }
    cluster.run()
    expect(node.answers.get('ask-1')).toMatchObject({ ok: true })
  })

  test('that has waited for members in vain says which did not answer', () => {
    const cluster = new LocalCluster()
    cluster.add('NodeA', { ...EMPTY_MEMORY, roster: rosterOf(['NodeA', 'NodeB', 'NodeC']) })
    cluster.ensure('NodeA', 'app_users')
    cluster.pass(1_000)
    const error = errorOf(cluster.node('NodeA').answers.get('ask-1'))
    expect(error.code).toBe('INSUFFICIENT_NODES')
    expect(error.message).toContain('no answer from NodeB, NodeC')
  })

  test('on full nodes is declined, but a name that is hosted already takes no second place', () => {
    const cluster = LocalCluster.of(['NodeA'], { replicationFactor: 1, maxDatabases: 1 })
    expect(cluster.ensure('NodeA', 'app_one')).toMatchObject({ ok: true })
    expect(errorOf(cluster.ensure('NodeA', 'app_two', 'ask-2')).message).toContain('declined: full on NodeA')
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: 'app_one' } })
    cluster.run()
    expect(cluster.ensure('NodeA', 'app_one', 'ask-3')).toMatchObject({
      ok: true,
      record: { decree: { generation: 2 } },
    })
  })

  test('whose replica fails is tried on another node', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
    cluster.node('NodeB').files = 'fails'
    const result = cluster.ensure('NodeA', 'app_users')
    expect(result).toMatchObject({ ok: true })
    const record = cluster.node('NodeA').core.table.database('app_users')
    expect(record?.decree.replicas.map(({ peerId }) => peerId).sort()).toEqual(['NodeA', 'NodeC', 'NodeD'])
    expect(cluster.node('NodeB').leases.size).toBe(0)
  })

  test('that cannot succeed leaves nothing behind: its generation is closed, replicas and ports are given back', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.node('NodeC').files = 'fails'
    const error = errorOf(cluster.ensure('NodeB', 'app_users'))
    expect(error.message).toContain('got 2, need 3')
    expect(error.message).toContain('no luck (on NodeC)')
    for (const node of cluster.nodes.values()) {
      expect(node.all('removeReplica').length).toBe(node.all('writeReplica').length)
      expect(node.all('removeReplica').flatMap(({ ended }) => ended ?? [])).toEqual([])
      expect(node.leases.size).toBe(0)
      expect(node.core.table.database('app_users')).toMatchObject({ deleted: true, established: false })
    }
    cluster.node('NodeC').files = 'works'
    expect(cluster.ensure('NodeB', 'app_users', 'ask-2')).toMatchObject({
      ok: true,
      record: { decree: { generation: 2 } },
    })
  })

  test('through a node that is not admitted is refused with what to look at', () => {
    const cluster = LocalCluster.of(['NodeA'])
    const outsider = cluster.add('NodeX', { acceptors: [], records: [], replicas: [] })
    outsider.dispatch({ type: 'asked', askId: 'ask', request: { kind: 'ensure', name: 'app_users' } })
    expect(errorOf(outsider.answers.get('ask')).code).toBe('NOT_ADMITTED')
  })

  test('makes different ids for two databases that are decided in one step', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'], { replicationFactor: 1 })
    cluster.hold = (letter) => letter.to === 'NodeC'
    for (const name of ['app_one', 'app_two'])
      cluster.node('NodeA').dispatch({ type: 'asked', askId: name, request: { kind: 'ensure', name } })
    cluster.run()
    cluster.pass(2_000)
    const ids = ['app_one', 'app_two'].map((name) => cluster.node('NodeA').core.table.database(name)?.decree.clusterId)
    expect(ids.every((id) => id !== undefined)).toBe(true)
    expect(new Set(ids).size).toBe(2)
  })

  test('is completed by the node that was asked when its coordinator falls silent', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.hold = (letter) =>
      letter.from === 'NodeA' && letter.to !== 'NodeA' && isA('DATABASE_CREATE_CONFIRM')(letter)
    cluster.ensure('NodeC', 'app_users')
    expect(cluster.node('NodeC').answers.size).toBe(0)
    cluster.pass(9_000)
    expect(cluster.node('NodeC').answers.get('ask-1')).toMatchObject({ ok: true })
    for (const node of cluster.nodes.values()) {
      const written = node.all('writeReplica').map(({ clusterId }) => clusterId)
      expect(new Set(written).size).toBe(written.length)
    }
    const running = [...cluster.nodes.values()].map(
      (node) => node.all('writeReplica').length - node.all('removeReplica').length,
    )
    expect(running).toEqual([1, 1, 1])
  })

  test('asked of a second node does not disturb the first one, which is at work', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    for (const node of cluster.nodes.values()) node.files = 'hangs'
    cluster.ensure('NodeC', 'app_users')
    cluster.ensure('NodeB', 'app_users', 'ask-2')
    cluster.pass(1_700)
    const asked = cluster
      .node('NodeB')
      .effects.some((effect) => effect.type === 'send' && effect.message.type === 'DATABASE_CREATE_REQUEST')
    expect(asked).toBe(false)
  })

  test('with a long time limit gives slow replicas a third of it, before it tries another cluster', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'], { creationTimeoutMs: 60_000 })
    for (const node of cluster.nodes.values()) node.files = 'hangs'
    cluster.ensure('NodeC', 'app_users')
    const clusterId = () => cluster.node('NodeA').core.table.database('app_users')?.decree.clusterId
    const first = clusterId()
    cluster.pass(19_000)
    expect(clusterId()).toBe(first)
    cluster.pass(10_000)
    expect(clusterId()).not.toBe(first)
  })
})

describe('a deletion', () => {
  test('ends the generation on all nodes, and the next life of the name is another one', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const first = cluster.ensure('NodeA', 'app_users')
    cluster.node('NodeB').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: 'app_users' } })
    cluster.run()
    expect(cluster.node('NodeB').answers.get('delete')).toMatchObject({ ok: true })
    for (const node of cluster.nodes.values()) {
      expect(node.core.table.database('app_users')?.deleted).toBe(true)
      expect(node.all('removeReplica')).toMatchObject([{ ended: 1 }])
      // Nodes of the last release would refuse the field.
      expect(node.core.table.database('app_users')).not.toHaveProperty('lifeEnd')
    }
    const second = cluster.ensure('NodeC', 'app_users', 'ask-2')
    expect(second).toMatchObject({ ok: true, record: { decree: { generation: 2 } } })
    const idOf = (result: unknown): unknown =>
      (result as { record: { decree: { clusterId: string } } }).record.decree.clusterId
    expect(idOf(second)).not.toBe(idOf(first))
  })

  test('is answered when the other nodes have its tombstone, with its time and its erasure', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'], {}, LEVEL)
    cluster.ensure('NodeA', 'app_users')
    cluster.hold = ({ to }) => to === 'NodeC'
    const request = { kind: 'delete', name: 'app_users', erases: true } as const
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request })
    cluster.run()
    expect(cluster.node('NodeA').core.table.database('app_users')?.deleted).toBe(true)
    expect(cluster.node('NodeA').answers.get('delete')).toBeUndefined()
    cluster.hold = () => false
    cluster.pass(1_500)
    expect(cluster.node('NodeA').answers.get('delete')).toMatchObject({ ok: true })
    const ended = { lifeEnd: { generation: 1, atMs: expect.any(Number) }, erasure: { generation: 1 } }
    expect(cluster.node('NodeC').core.table.database('app_users')).toMatchObject({ deleted: true, ...ended })
    expect(cluster.ensure('NodeB', 'app_users', 'again')).toMatchObject({ record: { deleted: false, ...ended } })
  })

  test('of what is not there says so', () => {
    const cluster = LocalCluster.of(['NodeA'])
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: 'app_users' } })
    expect(errorOf(cluster.node('NodeA').answers.get('delete')).code).toBe('DATABASE_NOT_FOUND')
  })

  test('that loses its majority after the vote has an unknown outcome', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.ensure('NodeA', 'app_users')
    cluster.hold = (letter) => letter.message.type === 'DATABASE_DELETE_REQUEST' && letter.to !== letter.from
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: 'app_users' } })
    cluster.run()
    cluster.pass(11_000)
    expect(errorOf(cluster.node('NodeA').answers.get('delete')).code).toBe('OUTCOME_UNKNOWN')
    expect(cluster.node('NodeA').core.table.database('app_users')?.deleted).toBe(false)
  })

  test('that was left half done is completed by the acceptors that remember it', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.ensure('NodeA', 'app_users')
    cluster.hold = isA('DATABASE_DELETE_RESPONSE', 'NodeA')
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: 'app_users' } })
    cluster.run()
    cluster.drop('NodeA')
    expect(cluster.node('NodeB').core.table.database('app_users')?.deleted).toBe(false)
    cluster.pass(60_000)
    expect(cluster.node('NodeB').core.table.database('app_users')?.deleted).toBe(true)
  })
})
