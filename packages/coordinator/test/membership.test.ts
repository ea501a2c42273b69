import type { AcceptorEntry } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { ballotOf, voteOf } from './support/decrees.js'
import { EMPTY_MEMORY, isA, LocalCluster, type LocalNode, memberOf, rosterOf } from './support/local-cluster.js'

const membersOf = (cluster: LocalCluster, peerId: string): string[] =>
  (cluster.node(peerId).core.roster?.members ?? []).map((member) => member.peerId)

const remembered = (name: string): AcceptorEntry => ({
  name,
  generation: 1,
  promised: ballotOf(1),
  accepted: voteOf(1, 1, true),
  deleted: false,
})

describe('a roster', () => {
  test('is founded by the first node and grows one epoch per node', () => {
    const cluster = new LocalCluster()
    const first = cluster.add('NodeA', EMPTY_MEMORY)
    first.dispatch({
      type: 'started',
      founder: true,
      info: { multiaddrs: [], maxDatabases: 1, databases: 0, rqliteVersion: '8', rqliteMajor: 8, version: '0' },
    })
    for (const peerId of ['NodeC', 'NodeB', 'NodeD']) cluster.add(peerId, EMPTY_MEMORY)
    cluster.pass(5_000)
    for (const peerId of ['NodeA', 'NodeB', 'NodeC', 'NodeD']) {
      expect(membersOf(cluster, peerId)).toEqual(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
      expect(cluster.node(peerId).core.roster?.epoch).toBe(4)
      expect(cluster.node(peerId).core.admitted).toBe(true)
    }
  })

  test('admits nobody while a majority is out of reach', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.drop('NodeB')
    cluster.drop('NodeC')
    cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(5_000)
    expect(membersOf(cluster, 'NodeA')).toEqual(['NodeA', 'NodeB', 'NodeC'])
    expect(cluster.node('NodeD').core.admitted).toBe(false)
  })

  test('admits a node only with what the others remember', () => {
    const roster = rosterOf(['NodeA', 'NodeB', 'NodeC'])
    const cluster = new LocalCluster()
    const names = Array.from({ length: 450 }, (_, index) => `app_db${String(index).padStart(4, '0')}`)
    for (const peerId of ['NodeA', 'NodeB', 'NodeC']) {
      const acceptors = peerId === 'NodeC' ? [] : names.map(remembered)
      cluster.add(peerId, { ...EMPTY_MEMORY, roster, acceptors })
    }
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(5_000)
    expect(newcomer.core.admitted).toBe(true)
    const stored = newcomer.all('persist').flatMap(({ writes }) => writes.map(({ key }) => key))
    for (const name of names) expect(stored).toContain(`acceptor/${name}`)
    const admittedAt = newcomer.effects.findIndex(
      (effect) => effect.type === 'rosterChanged' && effect.roster.members.some((member) => member.peerId === 'NodeD'),
    )
    const copiedAt = newcomer.effects.findLastIndex(
      (effect) => effect.type === 'persist' && effect.writes.some(({ key }) => key.startsWith('acceptor/')),
    )
    expect(admittedAt).toBeGreaterThan(copiedAt)
  })

  test('admits nobody that has not stored what the others remember', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB'])
    cluster.hold = (letter) => letter.from === 'NodeD' && isA('NODE_ACCEPTOR_STORED')(letter)
    cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(5_000)
    expect(membersOf(cluster, 'NodeA')).toEqual(['NodeA', 'NodeB'])
    cluster.hold = () => false
    cluster.pass(5_000)
    expect(membersOf(cluster, 'NodeA')).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('admits nobody that another node speaks for', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB'])
    const message = { type: 'NODE_JOIN_REQUEST', member: memberOf('NodeD') } as const
    cluster.deliver({ from: 'NodeE', to: 'NodeA', message })
    cluster.run()
    expect(
      cluster
        .node('NodeA')
        .all('send')
        .some(({ message }) => message.type === 'NODE_ACCEPTOR_READ'),
    ).toBe(false)
  })

  test('never sees one proposer use one ballot twice, not even after a restart', () => {
    const vote = { epoch: 2, promised: ballotOf(7, 'NodeA') }
    const cluster = new LocalCluster()
    const roster = rosterOf(['NodeA', 'NodeB', 'NodeC'])
    const restarted = cluster.add('NodeA', { ...EMPTY_MEMORY, roster, rosterVote: vote })
    for (const peerId of ['NodeB', 'NodeC']) cluster.add(peerId, { ...EMPTY_MEMORY, roster })
    cluster.run()
    cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(1_000)
    const [prepare] = restarted
      .all('send')
      .map(({ message }) => message)
      .filter((message) => message.type === 'NODE_ROSTER_PROPOSE')
    expect(prepare).toMatchObject({ epoch: 2, ballot: { round: 8, proposer: 'NodeA' } })
  })

  test('completes a change that somebody else began before it makes its own', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const begun = rosterOf(['NodeA', 'NodeB', 'NodeC', 'NodeX'], 2)
    for (const to of ['NodeB', 'NodeC']) {
      const message = { type: 'NODE_ROSTER_PROPOSE', epoch: 2, ballot: ballotOf(1, 'NodeC'), roster: begun } as const
      cluster.deliver({ from: 'NodeC', to, message })
    }
    cluster.run()
    cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(3_000)
    expect(membersOf(cluster, 'NodeA')).toEqual(['NodeA', 'NodeB', 'NodeC', 'NodeD', 'NodeX'])
  })

  test('lets a node that lost its store go and come back, once those who stay know what it knew', () => {
    const roster = rosterOf(['NodeA', 'NodeB', 'NodeC'])
    const old = { peerId: 'NodeC', incarnation: 'dddddddddddddddd' }
    const before = { ...roster, members: [...roster.members.slice(0, 2), old] }
    const cluster = new LocalCluster()
    cluster.add('NodeA', { ...EMPTY_MEMORY, roster: before, acceptors: [remembered('app_users')] })
    cluster.add('NodeB', { ...EMPTY_MEMORY, roster: before })
    const back = cluster.add('NodeC', EMPTY_MEMORY)
    cluster.pass(6_000)
    expect(back.core.admitted).toBe(true)
    expect(back.core.roster).toMatchObject({ epoch: 3, members: roster.members })
    for (const peerId of ['NodeB', 'NodeC']) {
      const keys = cluster
        .node(peerId)
        .all('persist')
        .flatMap(({ writes }) => writes.map(({ key }) => key))
      expect(keys).toContain('acceptor/app_users')
    }
  })

  test('goes on from one member by the word of an operator, and admits the others anew', () => {
    const peerIds = ['NodeA', 'NodeB', 'NodeC', 'NodeD', 'NodeE']
    const cluster = new LocalCluster()
    const add = (peerId: string): LocalNode =>
      cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(peerIds), acceptors: [remembered(`app_${peerId}`)] })
    for (const peerId of peerIds) add(peerId)
    cluster.run()
    const recover = (askId: string): void => {
      const request = { kind: 'recoverNetwork' } as const
      cluster.node('NodeA').dispatch({ type: 'asked', askId, request })
      cluster.pass(6_000)
    }
    const answers = (): unknown[] =>
      cluster
        .node('NodeA')
        .all('answer')
        .map(({ result }) => (result.ok ? 'done' : result.error.code))
    recover('too-soon')
    for (const peerId of ['NodeC', 'NodeD', 'NodeE']) cluster.drop(peerId)
    recover('now')
    expect(answers()).toEqual(['CONFLICT', 'done'])
    expect(membersOf(cluster, 'NodeB')).toEqual(['NodeA', 'NodeB'])
    const stored = cluster.node('NodeA').all('persist')
    expect(stored.flatMap(({ writes }) => writes.map(({ key }) => key))).toContain('acceptor/app_NodeB')

    // The old majority comes back, and has no vote until it has heard of the others and was admitted.
    cluster.hold = ({ message }) => message.type === 'NODE_ROSTER'
    for (const peerId of ['NodeC', 'NodeD', 'NodeE']) add(peerId)
    cluster.pass(1_000)
    expect(cluster.node('NodeC').core.roster?.epoch).toBe(1)
    cluster.hold = () => false
    cluster.pass(9_000)
    for (const peerId of peerIds) expect(membersOf(cluster, peerId)).toEqual(peerIds)
    expect(cluster.node('NodeC').core.admitted).toBe(true)
  })

  test('of another network is never taken over', () => {
    const cluster = LocalCluster.of(['NodeA'])
    const foreign = { ...rosterOf(['NodeZ'], 9), networkId: 'f'.repeat(32) }
    cluster.node('NodeA').knowsLevelOf('NodeZ')
    cluster.deliver({ from: 'NodeZ', to: 'NodeA', message: { type: 'NODE_ROSTER', roster: foreign } })
    expect(membersOf(cluster, 'NodeA')).toEqual(['NodeA'])
    expect(
      cluster
        .node('NodeA')
        .all('log')
        .some(({ level }) => level === 'error'),
    ).toBe(true)
  })

  test('is sent to a node that shows an older one', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB'])
    const taught: unknown[] = []
    cluster.hold = isA('NODE_ROSTER', 'NodeB')
    cluster.deliver({
      from: 'NodeB',
      to: 'NodeA',
      message: { type: 'NODE_ROSTER', roster: { ...rosterOf(['NodeA']), epoch: 1 } },
    })
    cluster.deliver({
      from: 'NodeB',
      to: 'NodeA',
      message: { type: 'NODE_ACCEPTOR_READ', readId: 'r', epoch: 7, after: '' },
    })
    cluster.run()
    taught.push(...cluster.held.map(({ message }) => message))
    expect(taught).toEqual([{ type: 'NODE_ROSTER', roster: rosterOf(['NodeA', 'NodeB']) }])
  })
})
