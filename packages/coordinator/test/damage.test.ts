import { LEVEL } from '@dbcluster/protocol'
import type { Damage } from '@dbcluster/rqlite'
import { beforeEach, describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/core/caller-requests.js'
import type { HostAnswer } from '../src/core/host-questions.js'
import { LocalCluster, type LocalNode } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const [SAME, OTHER] = ['a', 'b'].map((letter) => ({ hash: letter.repeat(64), madeBy: 'test', proofSum: 1 })) as [
  Hash,
  Hash,
]
const LOG: Damage = { kind: 'state', finding: 'raft.db does not match its checksum' }
const TWINS: Damage = { kind: 'twins', finding: 'its SQLite file differs from its snapshot' }
const ROWS: Damage = { kind: 'rows', finding: 'neither file matches its checksum' }

type Hash = NonNullable<HostAnswer<'hashContent'>['answer']>

let cluster: LocalCluster
let clusterId: string
let asks = 0
const node = (peerId: string): LocalNode => cluster.node(peerId)
const stateOf = (peerId: string) => node(peerId).core.table.database(NAME)?.replicas[peerId]?.value
const lost = (): readonly string[] => NODES.filter((peerId) => stateOf(peerId)?.status === 'lost')
const hashings = (): readonly number[] => NODES.map((peerId) => node(peerId).all('hashContent').length)

beforeEach(() => {
  cluster = LocalCluster.of(NODES, {}, LEVEL)
  for (const one of cluster.nodes.values()) one.checksum = 7
  cluster.ensure('NodeA', NAME)
  const { decree } = node('NodeA').core.table.database(NAME) ?? {}
  clusterId = decree?.clusterId ?? ''
  for (const one of cluster.nodes.values()) {
    one.raft = {
      ...one.raft,
      voters: decree?.replicas.map(({ raftId }) => raftId) ?? [],
      isLeader: one.peerId === 'NodeA',
    }
  }
  cluster.pass(10_000)
})

const sleep = (): void => {
  node('NodeA').dispatch({ type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: NAME } })
  cluster.pass(3_000)
}

/** @returns a function that gives the answer, once there is one */
const verify = (peerId: string, scrub?: CallerRequest<'verify'>['scrub']) => {
  const askId = `verify ${asks++}`
  node(peerId).dispatch({ type: 'asked', askId, request: { kind: 'verify', name: NAME, scrub } })
  cluster.pass(10)
  return () => node(peerId).answers.get(askId)
}

const hash = (found: Readonly<Record<string, Hash>>): void => {
  for (const [peerId, answer] of Object.entries(found)) {
    const question = node(peerId).all('hashContent').at(-1)
    if (question === undefined) throw new Error(`${peerId} was not asked to hash`)
    node(peerId).dispatch({ type: 'answered', question, answer })
    cluster.pass(10)
  }
}

describe('sleeping replicas', () => {
  test('with equal checksums are sound without a hash, and nothing wakes', () => {
    sleep()
    const starts = node('NodeB').all('startReplica').length
    expect(verify('NodeB', 'now')()).toMatchObject({ verdict: 'sound', mayCopy: true })
    expect(hashings()).toEqual([0, 0, 0])
    expect(node('NodeB').all('startReplica')).toHaveLength(starts)
  })

  test('with other bytes give no copy until their rows are compared', () => {
    node('NodeB').checksum = 8
    sleep()
    const answer = verify('NodeB')
    expect(answer()).toBeUndefined()
    expect(verify('NodeA')()).toMatchObject({ mayCopy: true })
    hash({ NodeB: SAME, NodeA: SAME })
    expect(answer()).toMatchObject({ verdict: 'sound', mayCopy: true })
    expect(lost()).toEqual([])
  })

  test('with other rows than the majority are replaced', () => {
    node('NodeB').checksum = 8
    sleep()
    const answer = verify('NodeB')
    hash({ NodeB: OTHER, NodeA: SAME, NodeC: SAME })
    expect(answer()).toMatchObject({ verdict: 'damaged', mayCopy: false })
    expect(lost()).toEqual(['NodeB'])
  })

  test('with other bytes than the majority are hashed after each sleep', () => {
    node('NodeB').checksum = 8
    sleep()
    hash({ NodeB: SAME, NodeA: SAME, NodeC: SAME })
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    expect(hashings()).toEqual([1, 2, 1])
    hash({ NodeB: OTHER, NodeA: SAME, NodeC: SAME })
    expect(lost()).toEqual(['NodeB'])
  })

  test('that are malformed lose against a sound one, even if they are the majority', () => {
    node('NodeB').checksum = 8
    sleep()
    const malformed = { ...OTHER, isMalformed: true } as const
    hash({ NodeB: SAME, NodeA: malformed, NodeC: malformed })
    expect(lost()).toEqual(['NodeA', 'NodeC'])
  })

  test('that all differ are reported, and kept', () => {
    node('NodeB').checksum = 8
    node('NodeC').checksum = 9
    sleep()
    const answer = verify('NodeA', 'routine')
    hash({ NodeA: SAME, NodeB: OTHER, NodeC: { ...SAME, hash: 'c'.repeat(64) } })
    expect(answer()).toMatchObject({ verdict: 'differing' })
    expect(NODES.map((peerId) => stateOf(peerId)?.differs)).toEqual([true, true, true])
    expect(lost()).toEqual([])
  })

  test('do not keep a caller waiting for a hash that never comes', () => {
    node('NodeB').checksum = 8
    sleep()
    const answer = verify('NodeB')
    hash({ NodeB: SAME })
    cluster.pass(40_000)
    expect(answer()).toMatchObject({ verdict: 'unknown', mayCopy: false })
  })

  test('give no copy if damage is found while a caller waits for their comparison', () => {
    node('NodeB').checksum = 8
    sleep()
    const answer = verify('NodeB')
    for (const peerId of NODES) node(peerId).verified = { damage: TWINS }
    verify('NodeB')
    expect(answer()).toMatchObject({ verdict: 'damaged', mayCopy: false })
  })

  test('are hashed again if a hash came while they counted as damaged', () => {
    node('NodeB').checksum = 8
    sleep()
    for (const peerId of NODES) node(peerId).verified = peerId === 'NodeB' ? { damage: LOG } : undefined
    verify('NodeB')
    hash({ NodeB: SAME })
    node('NodeB').verified = {}
    const answer = verify('NodeB')
    cluster.pass(5_000)
    expect(node('NodeB').all('hashContent')).toHaveLength(2)
    hash({ NodeB: SAME, NodeA: SAME })
    expect(answer()).toMatchObject({ verdict: 'sound' })
  })

  test('of an earlier release get their checksums together, and are compared', () => {
    for (const peerId of NODES) node(peerId).checksum = undefined
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(3_000)
    sleep()
    for (const peerId of NODES) cluster.restart(peerId).verified = { checksum: peerId === 'NodeC' ? 8 : 7 }
    cluster.pass(10_000)
    expect(NODES.flatMap((peerId) => node(peerId).all('verifyReplica'))).toEqual([])
    expect(verify('NodeA', 'routine')()).toMatchObject({ verdict: 'sound' })
    hash({ NodeC: OTHER, NodeA: SAME, NodeB: SAME })
    expect(lost()).toEqual(['NodeC'])
  })

  test('of an earlier release are hashed again, because they may have been damaged since their hash', () => {
    for (const peerId of NODES) node(peerId).checksum = undefined
    sleep()
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    for (const peerId of NODES) cluster.restart(peerId).verified = { checksum: peerId === 'NodeC' ? 8 : 7 }
    cluster.pass(10_000)
    const answer = verify('NodeC', 'routine')
    cluster.pass(2_000)
    expect(answer()).toBeUndefined()
    hash({ NodeC: OTHER, NodeA: SAME, NodeB: SAME })
    expect(lost()).toEqual(['NodeC'])
  })

  describe('that release 0.5.0 has hashed', () => {
    const OLD = { ...SAME, madeBy: 'dbcluster 0.5.0' }
    beforeEach(() => {
      for (const peerId of NODES) node(peerId).checksum = undefined
      sleep()
      hash({ NodeA: OLD, NodeB: OLD, NodeC: OLD })
      // With few places, a replica that wakes reports nothing until it has one.
      for (const peerId of NODES) cluster.restart(peerId, { maxAwake: 1 })
      cluster.pass(10_000)
    })

    test('wait for the new hash of a slow third one', () => {
      node('NodeA').verified = { checksum: 7 }
      node('NodeB').verified = undefined
      node('NodeC').verified = { checksum: 8 }
      const answer = verify('NodeC')
      hash({ NodeC: OTHER, NodeA: SAME })
      expect([answer(), stateOf('NodeA')?.differs, stateOf('NodeC')?.differs]).toEqual(Array(3).fill(undefined))
    })

    test('are hashed again if they can get no checksum', () => {
      const answer = verify('NodeC', 'routine')
      cluster.pass(2_000)
      expect([answer(), hashings()[2]]).toEqual([undefined, 1])
    })

    test('are compared when they wake before their first verification, and give no copy until then', () => {
      node('NodeC').dispatch({ type: 'queryHeld', name: NAME })
      cluster.pass(3_000)
      hash({ NodeC: { ahead: { index: 20, term: 2 } } })
      const answer = verify('NodeC')
      hash({ NodeC: OTHER, NodeA: SAME, NodeB: SAME })
      expect([lost(), answer()]).toMatchObject([['NodeC'], { mayCopy: false }])
      expect(verify('NodeA')()).toMatchObject({ mayCopy: true })
    })
  })
})

describe('a damaged replica', () => {
  test.each([LOG, TWINS, ROWS])('is replaced if the others are sound: $finding', (damage) => {
    sleep()
    node('NodeB').verified = { damage }
    expect(verify('NodeB')()).toMatchObject({ verdict: 'damaged', finding: damage.finding, mayCopy: false })
    expect(stateOf('NodeB')).toMatchObject({ status: 'lost', damage: damage.finding })
    expect(lost()).toEqual(['NodeB'])
    expect(stateOf('NodeA')).not.toHaveProperty('verified')
  })

  test('is stopped if it runs', () => {
    node('NodeA').verified = { damage: TWINS }
    verify('NodeA')
    expect(lost()).toEqual(['NodeA'])
    expect(node('NodeA').all('haltReplica')).toHaveLength(1)
  })

  test('is kept if all others turn out to be damaged too, and then starts', () => {
    sleep()
    for (const peerId of NODES) node(peerId).verified = { damage: LOG }
    verify('NodeB')
    expect(NODES.map((peerId) => stateOf(peerId)?.damage)).toEqual(NODES.map(() => LOG.finding))
    expect(verify('NodeB')()).toMatchObject({ verdict: 'damaged', mayCopy: true })
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(10_000)
    expect(lost()).toEqual([])
    expect(NODES.map((peerId) => stateOf(peerId)?.status)).toEqual(['active', 'active', 'active'])
  })

  test('that runs with its damage is kept while the sound ones are no majority', () => {
    sleep()
    for (const peerId of NODES) node(peerId).verified = { damage: LOG }
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(10_000)
    // The log of a running replica has no checksum.
    node('NodeA').verified = {}
    verify('NodeA')
    expect(lost()).toEqual([])
  })

  test('is not given up for one that waits for its start, and was never verified', () => {
    sleep()
    node('NodeC').taken.add(node('NodeC').core.parts.replicas.get(NAME)?.saved.assignment.raftPort ?? 0)
    node('NodeC').verified = undefined
    for (const peerId of ['NodeA', 'NodeB']) node(peerId).verified = { damage: LOG }
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(100)
    expect(NODES.map((peerId) => stateOf(peerId)?.status)).toEqual(['failed', 'failed', 'failed'])
  })

  test('starts without the sound majority only for an operator’s recovery', () => {
    sleep()
    for (const peerId of ['NodeA', 'NodeC']) node('NodeB').dispatch({ type: 'peerDisconnected', peerId })
    node('NodeB').verified = { damage: LOG }
    node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(500)
    expect(stateOf('NodeB')?.damage).toBe(LOG.finding)
    expect(node('NodeB').all('startReplica').at(-1)).not.toHaveProperty('despiteDamage')
    node('NodeB').dispatch({ type: 'asked', askId: 'r', request: { kind: 'recover', name: NAME, confirmed: false } })
    cluster.pass(10)
    for (const question of node('NodeB').all('surveyReplica')) node('NodeB').dispatch({ type: 'answered', question })
    cluster.pass(500)
    expect(node('NodeB').all('startReplica').at(-1)).toHaveProperty('despiteDamage')
  })

  test('never starts while a sound one is up', () => {
    sleep()
    node('NodeB').verified = { damage: LOG }
    node('NodeA').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(10_000)
    expect(
      node('NodeB')
        .all('startReplica')
        .filter(({ despiteDamage }) => despiteDamage),
    ).toEqual([])
    expect(NODES.map((peerId) => stateOf(peerId)?.status)).toEqual(['active', 'lost', 'active'])
  })
})

describe('awake replicas', () => {
  const at = (index: number): Hash => ({ ahead: { index, term: 2 } })
  const positions = () => NODES.map((peerId) => node(peerId).all('hashContent').at(-1)?.at.index)

  const dispute = (): void => {
    for (const peerId of ['NodeB', 'NodeC']) {
      node(peerId).rqlited = 'hangs'
      node(peerId).dispatch({ type: 'replicaFailed', name: NAME, clusterId, error: 'it differs', disputes: true })
    }
    cluster.pass(10)
  }
  const mayOverrule = (peerId: string): boolean => {
    node(peerId).dispatch({ type: 'replicaFailed', name: NAME, clusterId, error: 'it differs', disputes: true })
    cluster.pass(5_000)
    return node(peerId).all('startReplica').at(-1)?.overrules === true
  }

  test('are compared by the scrub at the latest snapshot that any of them has', () => {
    const answer = verify('NodeA', 'routine')
    hash({ NodeA: at(20) })
    hash({ NodeB: at(30) })
    expect(positions()).toEqual([30, 30, 30])
    hash({ NodeA: SAME, NodeB: SAME, NodeC: OTHER })
    expect(answer()).toMatchObject({ verdict: 'sound' })
    expect(lost()).toEqual(['NodeC'])
  })

  test('are compared once a day by the routine scrub, and always on request', () => {
    verify('NodeA', 'routine')
    hash({ NodeA: at(20) })
    hash({ NodeA: SAME, NodeB: SAME, NodeC: SAME })
    expect(verify('NodeB', 'routine')()).toMatchObject({ verdict: 'sound' })
    const answer = verify('NodeB', 'now')
    expect(answer()).toBeUndefined()
    hash({ NodeB: OTHER })
    expect(answer()).toMatchObject({ verdict: 'damaged' })
  })

  test('overrule a leader whose files are damaged', () => {
    node('NodeA').verified = { damage: TWINS }
    dispute()
    expect(lost()).toEqual(['NodeA'])
    expect(mayOverrule('NodeB')).toBe(true)
  })

  test('overrule a leader that had other rows before the disputed write', () => {
    dispute()
    hash({ NodeB: at(20) })
    expect(mayOverrule('NodeB')).toBe(false)
    hash({ NodeA: OTHER, NodeB: SAME, NodeC: SAME })
    expect(lost()).toEqual(['NodeA'])
    expect(mayOverrule('NodeB')).toBe(true)
  })

  test('that have missed the same write never outvote the leader (I16)', () => {
    dispute()
    hash({ NodeB: at(20) })
    const missed = { ...OTHER, proofSum: 2 }
    hash({ NodeA: SAME, NodeB: missed, NodeC: missed })
    expect(lost()).toEqual([])
    expect(mayOverrule('NodeB')).toBe(false)
  })

  test('do not overrule a sound leader because another follower is damaged (I16)', () => {
    node('NodeC').verified = { damage: TWINS }
    verify('NodeC')
    expect(lost()).toEqual(['NodeC'])
    expect(mayOverrule('NodeB')).toBe(false)
  })
})
