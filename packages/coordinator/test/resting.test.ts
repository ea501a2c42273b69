import { beforeEach, describe, expect, test } from '@jest/globals'
import type { RaftSeen } from '../src/core/host-questions.js'
import { LocalCluster, type LocalNode } from './support/local-cluster.js'

const NAME = 'app_users'
const MIB = 1024 * 1024

let cluster: LocalCluster
let node: LocalNode
/** What the host adds to each status. */
let seen: Partial<RaftSeen>

beforeEach(() => {
  seen = {}
  cluster = LocalCluster.of(['NodeA'], { replicationFactor: 1, hibernationTimeoutMs: 1_000 })
  node = cluster.node('NodeA')
  cluster.ensure('NodeA', NAME)
  const raftId = node.core.usable(NAME)?.decree.replicas[0]?.raftId ?? ''
  node.raft = { ...node.raft, isLeader: true, voters: [raftId] }
  const dispatch = node.dispatch.bind(node)
  const view = { raftId, leaderId: raftId, isLeader: true, term: 2, lastLogIndex: 9, lastLogTerm: 2, commitIndex: 9 }
  node.dispatch = (event) =>
    event.type === 'answered' && event.question.type === 'lookAtRaft'
      ? dispatch({ ...event, answer: { ...view, voters: [{ id: raftId, address: 'h:1' }], ...seen } } as typeof event)
      : dispatch(event)
  cluster.pass(5_000)
})

const pollsIn = (durationMs: number): number => {
  const before = node.all('lookAtRaft').length
  cluster.pass(durationMs)
  return node.all('lookAtRaft').length - before
}

describe('a database that rests', () => {
  beforeEach(() => {
    seen = { rests: true }
    cluster.pass(3_000)
  })

  test('is polled once a minute, and its host is asked once for the end of the rest', () => {
    expect(pollsIn(180_000)).toBe(3)
    expect(node.all('awaitActivity')).toHaveLength(1)
  })

  test('is polled as usual when its host reports activity', () => {
    seen = {}
    for (const question of node.all('awaitActivity')) node.dispatch({ type: 'answered', question })
    expect(pollsIn(9_000)).toBe(3)
  })

  test('is polled once when its record changes', () => {
    node.core.share(node.core.table.putSettings(NAME, { protected: true }))
    node.dispatch({ type: 'ticked' })
    expect(pollsIn(9_000)).toBe(1)
  })
})

describe('an idle database', () => {
  const phaseAfterIdling = (dataBytes: number): string | undefined => {
    seen = { dataBytes }
    cluster.pass(3_000)
    node.gate.idleMs = 60_000
    cluster.pass(7_000)
    return node.core.parts.replicas.get(NAME)?.phase
  }

  test('of 255 MiB falls asleep', () => {
    expect(phaseAfterIdling(255 * MIB)).toBe('asleep')
  })

  test('of 256 MiB stays awake and says why, until it is told to sleep', () => {
    expect(phaseAfterIdling(256 * MIB)).toBe('up')
    expect(node.core.ownReplica(NAME).awakeBecause).toMatch(/256 MiB/)
    node.dispatch({ type: 'asked', askId: 'sleep', request: { kind: 'hibernate', name: NAME } })
    cluster.pass(3_000)
    expect(node.answers.get('sleep')).toMatchObject({ ok: true })
  })

  test('of any size falls asleep by a timeout of its own', () => {
    node.core.share(node.core.table.putSettings(NAME, { hibernation_timeout: 1_000 }))
    expect(phaseAfterIdling(2_000 * MIB)).toBe('asleep')
  })
})
