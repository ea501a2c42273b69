import { describe, expect, test } from '@jest/globals'
import { lose, NAME, recover, recoveriesOf, restart, start, written } from './support/recovered.js'
import { recordAt } from './support/repaired.js'

test('a database without a leader gets no advice to recover it while its nodes are up', () => {
  const { cluster, raft } = start()
  raft.leader = ''
  cluster.pass(20_000)
  const advice = cluster
    .node('NodeA')
    .all('log')
    .flatMap(({ fields }) => fields.advice ?? [])
  expect(advice).toEqual([expect.stringMatching(/^wait/)])
})

describe('a database that lost its majority', () => {
  test('is left alone, and said to be unavailable with what an operator can do', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    expect(raft.history).toEqual([])
    const said = cluster
      .node('NodeA')
      .all('log')
      .filter(({ message }) => message.startsWith('Database is unavailable'))
    expect(said).toHaveLength(1)
    expect(said[0]?.fields).toMatchObject({
      missing_nodes: ['NodeC', 'NodeD'],
      advice: expect.stringContaining('db recover'),
    })
  })

  test('tells an operator what is left, the best first, and changes nothing without a confirmation', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    expect(recover(cluster, false)).toMatchObject({
      ok: true,
      details: {
        survivors: [
          { peer_id: 'NodeB', last_index: 9, last_term: 2 },
          { peer_id: 'NodeA', last_index: 7, last_term: 2 },
        ],
        missing: ['NodeC', 'NodeD'],
        chosen: 'NodeB',
        recovered: false,
      },
    })
    expect(raft.history).toEqual([])
  })

  test('goes on from the replica with the most; other copies are set aside, and come back as newcomers', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    expect(recover(cluster, true)).toMatchObject({ ok: true, details: { chosen: 'NodeB', recovered: true } })
    expect(raft.history[0]).toBe('recovered from NodeB')
    cluster.pass(20_000)
    expect(
      cluster
        .node('NodeA')
        .all('removeReplica')
        .map(({ reason }) => reason),
    ).toContain('it is no member of its cluster any more')
    expect(cluster.node('NodeA').core.table.database(NAME)?.placement).toMatchObject({ recovery: 1 })
    expect(raft.voters.map(({ id }) => id.split('.')[0]).sort()).toEqual(['NodeA', 'NodeB'])
  })

  test('is not recovered from a second replica while the first one still starts', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    cluster.node('NodeB').rqlited = 'hangs'
    expect(recover(cluster, true, 30_000)).toMatchObject({ ok: false, error: { code: 'OUTCOME_UNKNOWN' } })
    raft.lastIndexes.set('NodeA', 20)
    recover(cluster, true, 30_000)
    expect(recoveriesOf(cluster.node('NodeB'))).toHaveLength(1)
    expect(recoveriesOf(cluster.node('NodeA'))).toEqual([])

    // Its node is lost too. What it may have become is another lineage than what is begun now.
    cluster.drop('NodeB')
    recover(cluster, true)
    expect(cluster.node('NodeA').core.table.database(NAME)?.placement).toMatchObject({ recovery: 2 })
  })

  test('is left alone until it is up, although it hears meanwhile where the others are', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    const node = cluster.node('NodeB')
    node.rqlited = 'hangs'
    recover(cluster, true)
    const before = node.all('startReplica').length
    const record = node.core.table.database(NAME)
    const [first] = record?.decree.replicas ?? []
    if (record === undefined || first === undefined) throw new Error('no replica')
    const address = { raftId: first.raftId, host: 'elsewhere', httpPort: 1, raftPort: 2 }
    const value = { clusterId: record.decree.clusterId, status: 'active', run: 9, address } as const
    const replicas = { ...record.replicas, [first.peerId]: { value, clock: { 'NodeZ/1': 99 } } }
    const records = [{ ...record, replicas }]
    node.dispatch({ type: 'messageReceived', from: 'NodeA', message: { type: 'METADATA_UPDATE', records } })
    cluster.pass(60_000)
    expect(node.all('startReplica').slice(before)).toEqual([])
  })

  test('starts nothing of the new lineage as what the old one would follow, or be followed by', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    const lineages = (peerId: string) =>
      cluster
        .node(peerId)
        .all('startReplica')
        .map(({ start: { kind }, recovery = 0 }) => [kind, recovery])
    const before = lineages('NodeA')
    recover(cluster, true)
    cluster.pass(20_000)
    expect(lineages('NodeB').at(-1)).toEqual(['recover', 1])
    expect(lineages('NodeA').slice(before.length)).toEqual([
      ['warm', 1],
      ['join', 1],
    ])
    const node = restart(cluster, 'NodeA')
    cluster.pass(10_000)
    expect(node.all('startReplica')).toMatchObject([{ start: { kind: 'restart' }, recovery: 1 }])
  })

  test('is recovered when an operator asks again, after the chosen replica failed to start', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    cluster.node('NodeB').rqlited = 'fails'
    expect(recover(cluster, true, 40_000)).toMatchObject({ ok: false, error: { code: 'OUTCOME_UNKNOWN' } })
    expect(raft.history).toEqual([])
    cluster.node('NodeB').rqlited = 'works'
    expect(recover(cluster, true)).toMatchObject({ ok: true, details: { chosen: 'NodeB', recovered: true } })
    expect(raft.history[0]).toBe('recovered from NodeB')
  })

  test('is recovered when an operator asks again, after the chosen node was killed with the order on its disk', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    cluster.node('NodeB').rqlited = 'hangs'
    expect(recover(cluster, true, 40_000)).toMatchObject({ ok: false, error: { code: 'OUTCOME_UNKNOWN' } })
    // Its rqlited never was of a new lineage: the others may come back, and it is one of them.
    expect(written(cluster, 'NodeB')).not.toHaveProperty('recovery')
    const node = restart(cluster, 'NodeB')
    cluster.pass(10_000)
    expect(recoveriesOf(node)).toEqual([])
    expect(recover(cluster, true)).toMatchObject({ ok: true, details: { chosen: 'NodeB', recovered: true } })
    expect(written(cluster, 'NodeB')).toMatchObject({ recovery: 2 })
    expect(recoveriesOf(node)).toHaveLength(1)
  })

  test('is not started for one recovery a second time while it starts, and the node says so', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    const node = cluster.node('NodeB')
    node.rqlited = 'hangs'
    recover(cluster, true, 40_000)
    recover(cluster, true, 40_000)
    expect(recoveriesOf(node)).toHaveLength(1)
    const said = node.all('log').filter(({ message }) => message === 'A database is not recovered from this replica')
    expect(said.map(({ fields }) => fields)).toEqual([
      { database: NAME, recovery: 1, reason: 'this replica is starting for that recovery already' },
    ])
  })

  test('is not placed by what leads in a lineage that was given up', () => {
    const { cluster } = start()
    cluster.pass(2_000)
    const { core } = cluster.node('NodeA')
    const { decree } = core.table.database(NAME) ?? {}
    const own = decree?.replicas.find(({ peerId }) => peerId === 'NodeA')
    if (decree === undefined || own === undefined) throw new Error('it is placed here')
    const { clusterId } = decree
    const placement = { recovery: 1, epoch: 5, replicas: [own] }
    core.table.putPlacement(NAME, { clusterId, placement })
    const voters = decree.replicas.map(({ raftId, host, raftPort }) => ({ id: raftId, address: `${host}:${raftPort}` }))
    const view = {
      raftId: own.raftId,
      isLeader: true,
      leaderId: own.raftId,
      lastLogIndex: 99,
      lastLogTerm: 2,
      commitIndex: 99,
      voters,
    }
    const node = cluster.node('NodeA')
    const question = { type: 'lookAtRaft', name: NAME, clusterId, run: 1, prove: true } as const
    node.dispatch({ type: 'answered', question, answer: view })
    expect(core.table.database(NAME)?.placement).toEqual(placement)
    node.dispatch({ type: 'replicaReady', name: NAME, clusterId, recovery: 1 })
    node.dispatch({ type: 'answered', question, answer: view })
    expect(core.table.database(NAME)?.placement).toMatchObject({ recovery: 1, epoch: 99 })
  })

  test('is not placed by a replica that came back and has not told of which recovery it is', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    recover(cluster, true)
    cluster.rqlited = 'hangs'
    const node = restart(cluster, 'NodeB')
    cluster.pass(1_000)
    const { decree, placement } = node.core.table.database(NAME) ?? {}
    const own = placement?.replicas.find(({ peerId }) => peerId === 'NodeB')
    if (decree === undefined || placement === undefined || own === undefined) throw new Error('it is placed here')
    // Its configuration holds one more than the placement.
    const others = decree.replicas.filter(({ peerId }) => peerId === 'NodeC')
    const voters = [...placement.replicas, ...others].map(({ raftId }, at) => ({ id: raftId, address: `h:${at + 1}` }))
    const view = {
      raftId: own.raftId,
      isLeader: true,
      leaderId: own.raftId,
      lastLogIndex: 99,
      lastLogTerm: 2,
      commitIndex: 99,
      voters,
    }
    const question = { type: 'lookAtRaft', name: NAME, clusterId: decree.clusterId, run: 1, prove: true } as const
    const seen = { type: 'answered', question, answer: view } as const
    node.dispatch(seen)
    expect(node.core.table.database(NAME)?.placement).toEqual(placement)
    node.dispatch({ type: 'replicaReady', name: NAME, clusterId: decree.clusterId, recovery: 1 })
    node.dispatch(seen)
    expect(node.core.table.database(NAME)?.placement).toMatchObject({ recovery: 1, epoch: 99 })
  })

  test('publishes its recovery at once after a restart, before a short hibernation timeout can end the run', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    recover(cluster, true)
    const { placement: _, ...record } = recordAt(cluster, 'NodeB')
    cluster.drop('NodeA')
    const node = restart(cluster, 'NodeB', {}, record)
    for (let left = 200; left > 0 && node.core.parts.replicas.get(NAME)?.process !== 'ready'; left -= 1)
      cluster.pass(50)
    cluster.pass(200)
    expect(node.core.table.database(NAME)?.placement).toMatchObject({ recovery: 1 })
  })

  test('comes up to tell the others, though they sleep in the lineage that was given up', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    recover(cluster, true)
    const { placement: _, ...record } = recordAt(cluster, 'NodeB')
    const value = { clusterId: record.decree.clusterId, status: 'stopped', run: 9 } as const
    const known = { ...record, replicas: { ...record.replicas, NodeC: { value, clock: { 'NodeZ/1': 99 } } } }
    cluster.hold = ({ message }) => message.type.startsWith('METADATA')
    const node = restart(cluster, 'NodeB', {}, known)
    cluster.pass(3_000)
    expect(node.all('sleepReplica')).toEqual([])
    expect(node.core.table.database(NAME)?.placement).toMatchObject({ recovery: 1 })
  })

  test('is recovered while it sleeps, and does not follow the lost replicas back to sleep', () => {
    const { cluster, raft } = start()
    const voters = raft.voters.map(({ id }) => id)
    for (const one of cluster.nodes.values()) one.raft = { ...one.raft, voters, isLeader: one.peerId === 'NodeA' }
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: NAME } })
    cluster.pass(5_000)
    expect(written(cluster, 'NodeB')).toMatchObject({ asleep: true })
    lose(cluster, raft)
    const node = cluster.node('NodeB')
    const stops = node.all('sleepReplica').length
    expect(recover(cluster, true)).toMatchObject({ ok: true, details: { chosen: 'NodeB', recovered: true } })
    expect(node.all('sleepReplica')).toHaveLength(stops)
    expect(node.gate.closed).toBe(false)
  })

  test('serves nobody before its node has the new lineage on disk', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    const node = cluster.node('NodeB')
    const before = node.effects.length
    node.rqlited = 'hangs'
    recover(cluster, true)
    const types = node.effects.slice(before).map(({ type }) => type)
    expect(types.indexOf('closeGate')).toBeGreaterThanOrEqual(0)
    expect(types.indexOf('closeGate')).toBeLessThan(types.indexOf('startReplica'))
    node.dispatch({ type: 'queryHeld', name: NAME })
    expect(node.gate.closed).toBe(true)
    const { clusterId } = node.core.table.database(NAME)?.decree ?? { clusterId: '' }
    const told = node.dispatch({ type: 'replicaReady', name: NAME, clusterId, recovery: 1 }).map(({ type }) => type)
    expect(told.indexOf('persist')).toBeLessThan(told.indexOf('openGate'))
    expect(node.gate.closed).toBe(false)
  })

  test('goes on alone at the address that the chosen replica has now, also where an older version wrote that down', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    const node = restart(cluster, 'NodeB', { address: { host: 'h', httpPort: 5_901, raftPort: 7_901 } })
    cluster.pass(10_000)
    expect(recover(cluster, true)).toMatchObject({ ok: true, details: { chosen: 'NodeB' } })
    expect(recoveriesOf(node)).toEqual([7901])
  })

  test('is recovered a second time, when it has lost its majority again', () => {
    const { cluster, raft } = start()
    lose(cluster, raft)
    recover(cluster, true)
    cluster.pass(20_000)
    expect(raft.voters).toHaveLength(2)
    raft.leader = ''
    raft.lastIndexes.clear()
    cluster.drop('NodeA')
    cluster.pass(20_000)
    const node = cluster.node('NodeB')
    const request = { kind: 'recover', name: NAME, confirmed: true } as const
    node.dispatch({ type: 'asked', askId: 'op-2', request })
    cluster.pass(10_000)
    expect(node.all('answer').at(-1)?.result).toMatchObject({ ok: true, details: { recovered: true } })
    expect(recoveriesOf(node)).toHaveLength(2)
    expect(node.core.table.database(NAME)?.placement).toMatchObject({ recovery: 2 })
  })

  test('is not recovered while it has a leader', () => {
    const { cluster } = start()
    expect(recover(cluster, true)).toMatchObject({ ok: false, error: { code: 'CONFLICT' } })
  })
})
