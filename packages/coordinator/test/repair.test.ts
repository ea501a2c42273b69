import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/core/caller-requests.js'
import { isA, isJoin, type LocalCluster } from './support/local-cluster.js'
import {
  NAME,
  PEERS,
  placedOn,
  raftOf,
  recordAt,
  rememberedAt,
  removedAt,
  start,
  votersOf,
} from './support/repaired.js'

describe('a dead node', () => {
  test('is replaced in order: the newcomer is up and reached, the dead voter goes, the newcomer joins (I3)', () => {
    const cluster = start()
    cluster.drop('NodeC')
    cluster.pass(15_000)
    expect(raftOf(cluster).history).toEqual(['warm NodeD', 'dialled', 'shortened', 'removed NodeC', 'joined NodeD'])
    for (const peerId of ['NodeA', 'NodeB', 'NodeD'])
      expect(placedOn(cluster, peerId)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test.each(['fails', 'hangs'] as const)('is replaced all the same when cutting the log %s', (cutting) => {
    const cluster = start()
    raftOf(cluster).cutting = cutting
    cluster.drop('NodeC')
    cluster.pass(20_000)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('does not hide from the node of the leader that the majority is lost during the join', () => {
    const cluster = start()
    const raft = raftOf(cluster)
    const leader = cluster.node(raft.leader.split('.')[0] ?? '')
    cluster.hold = isJoin
    cluster.drop('NodeC')
    while (cluster.held.length === 0) cluster.pass(100)
    raft.leader = ''
    cluster.pass(15_000)
    expect(leader.core.ownReplica(NAME).leaderless).toBe(true)
  })

  test('that nobody can take the place of stays a voter: fewer replicas are no repair', () => {
    const cluster = start(PEERS.slice(0, 3))
    cluster.drop('NodeC')
    cluster.pass(30_000)
    expect(raftOf(cluster).history).toEqual([])
    const reasons = cluster
      .node('NodeA')
      .all('log')
      .filter(({ message }) => message === 'A failed node is not replaced')
    expect(reasons.length).toBeGreaterThan(1)
    expect(reasons.filter(({ level }) => level === 'warn')).toHaveLength(1)
  })

  test('that nobody can take the place of causes no reads through Raft, which hundreds of databases would make at once', () => {
    const cluster = start(PEERS.slice(0, 3))
    const proofs = (): number =>
      cluster
        .node('NodeA')
        .all('lookAtRaft')
        .filter(({ prove }) => prove).length
    const before = proofs()
    cluster.drop('NodeC')
    cluster.pass(30_000)
    expect(proofs()).toBe(before)
  })

  test('stays a voter while the chosen newcomer does not come up', () => {
    const cluster = start()
    cluster.node('NodeD').rqlited = 'hangs'
    cluster.drop('NodeC')
    cluster.pass(60_000)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeC'])
    cluster.node('NodeD').rqlited = 'works'
    cluster.pass(120_000)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('whose rqlited goes on leading is removed through that leader by the lowest of the others', () => {
    const cluster = start()
    const raft = raftOf(cluster)
    raft.leader = raft.voters.find(({ id }) => id.startsWith('NodeC'))?.id ?? ''
    cluster.drop('NodeC')
    cluster.pass(20_000)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('finds its copy disowned when it returns, but acts on that only once it has compared its store (I5)', () => {
    const cluster = start()
    const memory = rememberedAt(cluster, 'NodeC')
    cluster.drop('NodeC')
    cluster.pass(15_000)
    cluster.hold = isA('METADATA_DIGEST')
    const back = cluster.add('NodeC', memory)
    back.dispatch({
      type: 'messageReceived',
      from: 'NodeA',
      message: { type: 'METADATA_UPDATE', records: [recordAt(cluster, 'NodeA')] },
    })
    cluster.run()
    expect(removedAt(back)).toEqual([])
    cluster.hold = () => false
    cluster.pass(20_000)
    expect(removedAt(back)).toEqual(['it is no member of its cluster any more'])
    // Its leader need not ask for what has gone.
    expect(
      Object.entries(recordAt(cluster, 'NodeA').replicas).find(([peerId]) => peerId === 'NodeC')?.[1].value.status,
    ).toBe('lost')
    const proofs = (): number => {
      const looks = cluster.node('NodeA').all('lookAtRaft')
      return looks.filter(({ prove }) => prove).length
    }
    const before = proofs()
    cluster.pass(20_000)
    expect(proofs()).toBe(before)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })
})

describe('a newcomer', () => {
  test('that was started for nothing goes again, and gives its ports back (I8)', () => {
    const cluster = start()
    raftOf(cluster).isCutOff = true
    cluster.drop('NodeC')
    cluster.pass(8_000)
    expect(raftOf(cluster).history).toEqual(['warm NodeD'])
    cluster.hold = isA('NODE_REPLACEMENT_NEEDED')
    cluster.pass(120_000)
    expect(removedAt(cluster.node('NodeD'))).toContain('its replacement was cancelled')
    expect(cluster.node('NodeD').leases.size).toBe(0)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeC'])
  })

  test('is a member of nothing, whatever it hears of sleeping and waking', () => {
    const cluster = start()
    raftOf(cluster).isCutOff = true
    cluster.drop('NodeC')
    cluster.pass(8_000)
    const { name, decree } = recordAt(cluster, 'NodeD')
    const about = { name, clusterId: decree.clusterId, run: 3 }
    const over = { type: 'DATABASE_SHUTDOWN_COORDINATED', ...about, lastIndex: 9, lastTerm: 2 } as const
    cluster.deliver({ from: 'NodeA', to: 'NodeD', message: { type: 'DATABASE_WAKEUP_REQUEST', ...about } })
    cluster.deliver({ from: 'NodeA', to: 'NodeD', message: over })
    cluster.run()
    expect(recordAt(cluster, 'NodeA').replicas.NodeD?.value).toMatchObject({ status: 'starting', run: 1 })
    expect(cluster.node('NodeD').all('holdQueries')).toEqual([])
  })

  test('that two nodes ask for at once comes once, and the ports of the other offer go back (I8)', () => {
    const cluster = start()
    const about = { name: NAME, clusterId: recordAt(cluster, 'NodeA').decree.clusterId }
    const asking = ['NodeA', 'NodeB'].map((from) => ({ from, repairId: from.slice(-1).repeat(32).toLowerCase() }))
    cluster.hold = isA('NODE_REPLACEMENT_OFFER')
    for (const { from, repairId } of asking) {
      const record = recordAt(cluster, from)
      cluster.deliver({ from, to: 'NodeD', message: { type: 'NODE_REPLACEMENT_NEEDED', ...about, repairId, record } })
    }
    cluster.run()
    expect(cluster.node('NodeD').leases.size).toBe(2)
    for (const { from, repairId } of asking) {
      const letter = cluster.held.filter(isA('NODE_REPLACEMENT_OFFER', from)).at(-1)
      const assignment = letter?.message.offer
      if (assignment === undefined) throw new Error(`${from} was offered nothing`)
      const message = { type: 'NODE_REPLACEMENT_CONFIRM' as const, ...about, repairId, assignment, joins: false }
      cluster.deliver({ from, to: 'NodeD', message })
    }
    cluster.run()
    expect(cluster.node('NodeD').leases.size).toBe(0)
    expect(raftOf(cluster).history).toEqual(['warm NodeD'])
  })

  test('that missed the order to join gets it again', () => {
    const cluster = start()
    cluster.drop('NodeC')
    let lost = 0
    cluster.hold = (letter) => {
      if (!isJoin(letter) || lost > 0) return false
      lost += 1
      return true
    }
    cluster.pass(25_000)
    expect(lost).toBe(1)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })
})

describe('operators', () => {
  const ask = (cluster: LocalCluster, peerId: string, request: Parameters<typeof asked>[1]): void => {
    cluster.node(peerId).dispatch(asked('op-1', request))
    cluster.run()
  }
  const asked = (askId: string, request: CallerRequest) => ({ type: 'asked', askId, request }) as const
  const answerOf = (cluster: LocalCluster, peerId: string) => cluster.node(peerId).all('answer').at(-1)?.result

  test('empty a node: the newcomer joins before the replica there goes', () => {
    const cluster = start()
    ask(cluster, 'NodeB', { kind: 'drain', on: true })
    expect(answerOf(cluster, 'NodeB')).toMatchObject({ ok: true, details: { draining: true, databases: 1 } })
    cluster.pass(20_000)
    expect(raftOf(cluster).history).toEqual(['warm NodeD', 'dialled', 'shortened', 'joined NodeD', 'removed NodeB'])
    expect(removedAt(cluster.node('NodeB'))).toHaveLength(1)
    expect(cluster.node('NodeB').core.table.node('NodeB')?.info.value).toMatchObject({ draining: true, databases: 0 })
  })

  test('empty a node whose database has slept: the replica there stays until the newcomer serves (I3)', () => {
    const cluster = start()
    const { decree } = recordAt(cluster, 'NodeA')
    const newcomer = cluster.node('NodeD')
    const later = { type: 'DATABASE_WAKEUP_REQUEST', name: NAME, clusterId: decree.clusterId, run: 3 } as const
    for (const peerId of PEERS.slice(0, 3)) cluster.deliver({ from: 'NodeZ', to: peerId, message: later })
    cluster.hold = (letter) => {
      if (isJoin(letter)) newcomer.rqlited = 'hangs'
      return false
    }
    ask(cluster, 'NodeB', { kind: 'drain', on: true })
    for (let steps = 0; steps < 100 && newcomer.rqlited === 'works'; steps += 1) cluster.pass(100)
    const { assignment } = newcomer.all('startReplica').at(-1) ?? {}
    if (assignment === undefined) throw new Error('it was never started')
    raftOf(cluster).join(assignment)
    cluster.pass(10_000)
    expect(votersOf(cluster)).toEqual(PEERS)
    newcomer.dispatch({ type: 'replicaReady', name: NAME, clusterId: decree.clusterId })
    cluster.pass(10_000)
    expect(votersOf(cluster)).toEqual(['NodeA', 'NodeC', 'NodeD'])
  })

  test('change the number of replicas, up and down', () => {
    const cluster = start()
    ask(cluster, 'NodeD', { kind: 'setReplication', name: NAME, replicationFactor: 4 })
    cluster.pass(10_000)
    expect(answerOf(cluster, 'NodeD')).toEqual({ ok: true, details: { replicationFactor: 4 } })
    expect(votersOf(cluster)).toEqual(PEERS)
    ask(cluster, 'NodeD', { kind: 'setReplication', name: NAME, replicationFactor: 1 })
    cluster.pass(20_000)
    expect(votersOf(cluster)).toEqual(['NodeA'])
  })

  test('are refused what cannot be', () => {
    const cluster = start()
    ask(cluster, 'NodeA', { kind: 'setReplication', name: NAME, replicationFactor: 5 })
    expect(answerOf(cluster, 'NodeA')).toMatchObject({ ok: false, error: { code: 'INSUFFICIENT_NODES' } })
    ask(cluster, 'NodeA', { kind: 'forget', peerId: 'NodeB' })
    expect(answerOf(cluster, 'NodeA')).toMatchObject({ ok: false, error: { code: 'CONFLICT' } })
    ask(cluster, 'NodeA', { kind: 'setReplication', name: 'app_nothing', replicationFactor: 1 })
    expect(answerOf(cluster, 'NodeA')).toMatchObject({ ok: false, error: { code: 'DATABASE_NOT_FOUND' } })
  })

  test('forget a node that is gone, which then counts for no majority any more', () => {
    const cluster = start()
    cluster.drop('NodeD')
    ask(cluster, 'NodeA', { kind: 'forget', peerId: 'NodeD' })
    cluster.pass(5_000)
    expect(answerOf(cluster, 'NodeA')).toMatchObject({ ok: true, details: { members: 3 } })
    expect(cluster.node('NodeB').core.roster?.members.map(({ peerId }) => peerId)).toEqual(['NodeA', 'NodeB', 'NodeC'])
  })
})

describe('a replica that knows no leader', () => {
  const starts = (cluster: LocalCluster): readonly unknown[] =>
    cluster
      .node('NodeC')
      .all('startReplica')
      .slice(1)
      .map(({ start }) => start)

  // The others may not know the first address of a replica that was created without ports.
  test('though the others serve is left alone for 6 s, and then joins them again until it sees one', () => {
    const aloneMs = 6_000
    const cluster = start()
    raftOf(cluster).blind.add('NodeC')
    cluster.pass(aloneMs - 1_000)
    expect(starts(cluster)).toEqual([])
    cluster.pass(4_000)
    const addresses = expect.arrayContaining([expect.stringMatching(/^h:\d+$/)])
    expect(starts(cluster)).toEqual([{ kind: 'rejoin', addresses, voters: expect.any(Array) }])
    cluster.pass(aloneMs + 2_000)
    expect(starts(cluster)).toHaveLength(2)
    raftOf(cluster).blind.clear()
    cluster.pass(120_000)
    expect(starts(cluster)).toHaveLength(2)
    expect(raftOf(cluster).history).toEqual([])
  })

  test('and that the record has struck off does not join again, though it may not go yet (I5)', () => {
    const cluster = start()
    raftOf(cluster).blind.add('NodeC')
    const record = recordAt(cluster, 'NodeC')
    const replicas = record.decree.replicas.filter(({ peerId }) => peerId !== 'NodeC')
    const memory = rememberedAt(cluster, 'NodeC')
    cluster.drop('NodeC')
    cluster.hold = isA('METADATA_DIGEST')
    const back = cluster.add('NodeC', memory)
    cluster.pass(500)
    back.dispatch({
      type: 'messageReceived',
      from: 'NodeA',
      message: { type: 'METADATA_UPDATE', records: [{ ...record, placement: { epoch: 99, replicas } }] },
    })
    cluster.pass(70_000)
    expect(removedAt(back)).toEqual([])
    expect(back.all('startReplica').map(({ start }) => start.kind)).toEqual(['restart'])
  })

  test('starts although the record has struck it off, if an operator has recovered the database from it and nobody has heard', () => {
    const cluster = start()
    const record = recordAt(cluster, 'NodeC')
    const replicas = record.decree.replicas.filter(({ peerId }) => peerId !== 'NodeC')
    const memory = rememberedAt(cluster, 'NodeC')
    cluster.drop('NodeC')
    const back = cluster.add('NodeC', {
      ...memory,
      records: [{ ...record, placement: { epoch: 99, replicas } }],
      replicas: memory.replicas.map((replica) => ({ ...replica, recovery: 1 })),
    })
    cluster.pass(500)
    expect(back.all('startReplica').map(({ start }) => start.kind)).toEqual(['restart'])
  })

  test('waits where the others do not serve either', () => {
    const cluster = start()
    for (const peerId of ['NodeA', 'NodeB', 'NodeC']) raftOf(cluster).blind.add(peerId)
    cluster.drop('NodeA')
    cluster.pass(120_000)
    expect(starts(cluster)).toEqual([])
  })
})
