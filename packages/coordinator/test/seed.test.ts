import { describe, expect, test } from '@jest/globals'
import { isA, LocalCluster, rosterOf } from './support/local-cluster.js'

const SEED = '5eed'.repeat(8)
/** Of a file that comes after that. */
const THIRD = 'f11e'.repeat(8)
const NAMES = ['NodeA', 'NodeB', 'NodeC', 'NodeD']

const seed = (cluster: LocalCluster, peerId: string, id = SEED) => {
  cluster
    .node(peerId)
    .dispatch({ type: 'asked', askId: id, request: { kind: 'seed', name: 'app_users', seed: id, bytes: 500_000_000 } })
  cluster.run()
  return cluster.node(peerId).answers.get(id)
}

const errorOf = (result: unknown): { code: string; message: string } =>
  (result as { error: { code: string; message: string } }).error

describe('a database that begins from a file', () => {
  test('has its first replica on the node with the file, however full that is', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.ensure('NodeA', 'app_other')
    const result = seed(cluster, 'NodeC')
    expect(result).toMatchObject({ ok: true, created: true, record: { established: true, decree: { seed: SEED } } })
    expect(result).toHaveProperty('record.decree.replicas.0.peerId', 'NodeC')
  })

  test.each([1, 4])('keeps the replication factor %i of the database that it replaces', (replicationFactor) => {
    const cluster = LocalCluster.of(NAMES)
    const message = { type: 'DATABASE_CREATE_ASK', name: 'app_users', replicationFactor, foreignKeys: true } as const
    cluster.deliver({ from: 'NodeD', to: 'NodeA', message })
    cluster.pass(1_000)
    expect(seed(cluster, 'NodeA')).toMatchObject({ ok: true, record: { decree: { generation: 2, replicationFactor } } })
  })

  test('has the settings of its own node, though another node has asked for the name before', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.hold = isA('DATABASE_CREATE_RESPONSE')
    const settings = { replicationFactor: 1, foreignKeys: false }
    const message = { type: 'DATABASE_CREATE_ASK', name: 'app_users', ...settings } as const
    cluster.deliver({ from: 'NodeD', to: 'NodeA', message })
    cluster.run()
    cluster.hold = () => false
    const result = seed(cluster, 'NodeA')
    expect(result).toMatchObject({ ok: true, record: { decree: { replicationFactor: 3, foreignKeys: true } } })
  })

  test('changes nothing where nodes or room are too few', () => {
    const small = LocalCluster.of(['NodeA', 'NodeB'])
    expect(errorOf(seed(small, 'NodeA')).code).toBe('INSUFFICIENT_NODES')
    const cluster = LocalCluster.of(NAMES)
    cluster.node('NodeB').exhausted = true
    expect(errorOf(seed(cluster, 'NodeB')).message).toContain('cannot hold a replica of app_users: no_ports')
    for (const node of [...small.nodes.values(), ...cluster.nodes.values()]) {
      expect(node.core.table.database('app_users')).toBeUndefined()
      expect(node.leases.size).toBe(0)
    }
  })

  test('on a node that is full names the setting, and no import: a sign-up begins from a file too', () => {
    expect(errorOf(seed(LocalCluster.of(NAMES, { maxDatabases: 0 }), 'NodeB'))).toMatchObject({
      message: expect.stringContaining('cannot hold a replica of app_users: full'),
      hint: expect.stringMatching(/^delete databases, or raise database.max_databases .*; or use another node/),
    })
  })

  test('fails with what the node with the file says, and leaves the name free', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.node('NodeB').files = 'fails'
    const error = errorOf(seed(cluster, 'NodeB'))
    expect(error.code).toBe('CREATION_FAILED')
    expect(error.message).toContain('no luck (on NodeB)')
    cluster.node('NodeB').files = 'works'
    const result = cluster.ensure('NodeA', 'app_users')
    expect(result).toMatchObject({ ok: true })
    expect(result).not.toHaveProperty('record.decree.seed')
  })

  test('is left alone by the others for as long as its file takes', () => {
    const cluster = LocalCluster.of(NAMES)
    for (const node of cluster.nodes.values()) node.files = 'hangs'
    seed(cluster, 'NodeD')
    const clusterId = cluster.node('NodeA').core.table.database('app_users')?.decree.clusterId
    const impatient = cluster.ensure('NodeA', 'app_users')
    cluster.pass(60_000)
    expect(impatient).toBeUndefined()
    expect(errorOf(cluster.node('NodeA').answers.get('ask-1')).message).toContain('being made from a file on NodeD')
    expect(cluster.node('NodeA').core.table.database('app_users')?.decree.clusterId).toBe(clusterId)
  })

  test.each([
    [2, { ok: true }],
    [11, { ok: false, error: { code: 'CREATION_FAILED' } }],
  ])('whose replicas need %i minutes for a small file ends as %j', (minutes, expected) => {
    const cluster = LocalCluster.of(NAMES.slice(0, 3))
    const nodes = [...cluster.nodes.values()]
    for (const node of nodes) node.files = 'hangs'
    const request = { kind: 'seed', name: 'app_users', seed: SEED, bytes: 8_192 } as const
    cluster.node('NodeA').dispatch({ type: 'asked', askId: SEED, request })
    cluster.pass(minutes * 60_000)
    for (const node of nodes) node.finishFiles()
    cluster.pass(5_000)
    expect(cluster.node('NodeA').answers.get(SEED)).toMatchObject(expected)
  })

  test('replaces nothing after its caller has cancelled it', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.ensure('NodeA', 'app_users')
    const before = cluster.node('NodeA').core.usable('app_users')?.decree
    for (const node of cluster.nodes.values()) node.files = 'hangs'
    const cancel = (id: string): void => {
      const request = { kind: 'cancelSeed', name: 'app_users', seed: id } as const
      cluster.node('NodeD').dispatch({ type: 'asked', askId: `cancel-${id}`, request })
      cluster.pass(1_000)
    }
    seed(cluster, 'NodeD')
    cancel(THIRD)
    expect(cluster.node('NodeD').answers.has(SEED)).toBe(false)
    cancel(SEED)
    expect(errorOf(cluster.node('NodeD').answers.get(SEED)).code).toBe('CANCELLED')
    for (const { core } of cluster.nodes.values()) expect(core.usable('app_users')?.decree).toEqual(before)
    expect([...cluster.nodes.values()].reduce((sum, { core }) => sum + core.parts.replicas.size, 0)).toBe(3)
  })

  test('is given up when the node with the file dies', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.hold = isA('METADATA_UPDATE', 'NodeD')
    seed(cluster, 'NodeD')
    cluster.drop('NodeD')
    cluster.hold = () => false
    expect(cluster.ensure('NodeA', 'app_users')).toMatchObject({ ok: true })
  })

  test('is given up when the node with the file comes back with an empty store', () => {
    const cluster = LocalCluster.of(NAMES)
    for (const node of cluster.nodes.values()) node.files = 'hangs'
    seed(cluster, 'NodeD')
    for (const node of cluster.nodes.values()) node.files = 'works'
    cluster.hold = ({ from }) => from === 'NodeD'
    const { members, ...roster } = rosterOf(NAMES, 2)
    const present = members.map((member) =>
      member.peerId === 'NodeD' ? { ...member, incarnation: 'f'.repeat(16) } : member,
    )
    const message = { type: 'NODE_ROSTER', roster: { ...roster, members: present } } as const
    for (const to of ['NodeA', 'NodeB', 'NodeC']) cluster.deliver({ from: 'NodeB', to, message })
    cluster.ensure('NodeA', 'app_users')
    cluster.pass(5_000)
    expect(cluster.node('NodeA').answers.get('ask-1')).toMatchObject({ ok: true })
  })
})

describe('a file for a database that lives', () => {
  const rowsIn = (cluster: LocalCluster) =>
    [...cluster.nodes.values()].flatMap(({ core }) => core.table.database('app_users')?.decree ?? [])

  test('takes its place on all nodes, with the next generation', () => {
    const cluster = LocalCluster.of(NAMES.slice(0, 3))
    cluster.ensure('NodeA', 'app_users')
    expect(seed(cluster, 'NodeB')).toMatchObject({ ok: true, record: { name: 'app_users', decree: { generation: 2 } } })
    expect(rowsIn(cluster).map((decree) => decree.seed)).toEqual([SEED, SEED, SEED])
    for (const node of cluster.nodes.values()) {
      expect(node.all('removeReplica')).toMatchObject([{ name: 'app_users', ended: 1 }])
      expect(node.all('startReplica').at(-1)).toMatchObject({ name: 'app_users', start: { kind: 'restart' } })
    }
  })

  test('lives until the next one is whole, also where the first is still being removed', () => {
    const cluster = LocalCluster.of(NAMES.slice(0, 3))
    const nodes = [...cluster.nodes.values()]
    cluster.ensure('NodeA', 'app_users')
    for (const node of nodes) node.keeps.add('app_users')
    seed(cluster, 'NodeB')
    expect(seed(cluster, 'NodeC', THIRD)).toBeUndefined()
    const removed = nodes.flatMap((node) => node.all('removeReplica'))
    expect(removed.map(({ name, ended }) => [name, ended])).toEqual(nodes.map(() => ['app_users', 1]))
    for (const node of nodes) {
      node.keeps.clear()
      for (const question of node.all('removeReplica')) node.dispatch({ type: 'answered', question })
    }
    cluster.pass(5_000)
    for (const [peerId, id, generation] of [
      ['NodeB', SEED, 2],
      ['NodeC', THIRD, 3],
    ] as const)
      expect(cluster.node(peerId).answers.get(id)).toMatchObject({ ok: true, record: { decree: { generation } } })
  })

  test('is reported as imported only once that is certain, else as an unknown outcome', () => {
    const cluster = LocalCluster.of(NAMES.slice(0, 3))
    cluster.ensure('NodeA', 'app_users')
    // Nobody hears that the new one was chosen, under the first five ballots of its coordinator.
    const isVote = isA('DATABASE_CREATE_RESPONSE')
    cluster.hold = (letter) => isVote(letter) && letter.message.established === true && letter.message.ballot.round <= 5
    expect(seed(cluster, 'NodeB')).toBeUndefined()
    cluster.pass(60_000)
    expect(cluster.node('NodeB').answers.get(SEED)).toMatchObject({ ok: true, record: { decree: { generation: 2 } } })

    cluster.hold = (letter) => isVote(letter) && letter.message.established === true
    expect(seed(cluster, 'NodeB', THIRD)).toBeUndefined()
    cluster.pass(600_000)
    expect(errorOf(cluster.node('NodeB').answers.get(THIRD)).code).toBe('OUTCOME_UNKNOWN')
  })

  test('leaves it as it was when the new one does not come up', () => {
    const cluster = LocalCluster.of(NAMES.slice(0, 3))
    cluster.ensure('NodeA', 'app_users')
    cluster.node('NodeB').files = 'fails'
    expect(errorOf(seed(cluster, 'NodeB')).message).toContain('no luck')
    cluster.pass(1_000)
    expect(cluster.ensure('NodeC', 'app_users', 'later')).toMatchObject({
      ok: true,
      record: { decree: { generation: 1 } },
    })
    for (const node of cluster.nodes.values())
      expect(node.all('removeReplica').map(({ name }) => name)).not.toContain('app_users')
  })
})
