import type { DatabaseRecord, ReplicaState } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { usedPorts } from '../src/core/network/addresses.js'
import { clusterIdOf, decreeOf, offerOf } from './support/decrees.js'

const at = (peerId: string, raftPort: number) => ({ ...offerOf(peerId), raftPort })
const [A, B, GONE] = [at('NodeA', 7001), at('NodeB', 7002), at('NodeC', 7003)]
const SEEN = { status: 'active', seenEpoch: 9 } as const

/** The replica on NodeC has had two ports, and has left in epoch 9. */
const recordWith = (states: Readonly<Record<string, Partial<ReplicaState>>>): DatabaseRecord => {
  const all = {
    NodeA: { ...SEEN, former: [{ host: 'h', raftPort: 7011 }] },
    NodeB: SEEN,
    NodeC: { status: 'lost', former: [{ host: 'h', raftPort: 7013 }] },
  } satisfies Record<string, Partial<ReplicaState>>
  const replicas = Object.entries(all).map(([peerId, state]) => [
    peerId,
    { value: { clusterId: clusterIdOf(1), ...state, ...states[peerId] }, clock: {} },
  ])
  return {
    ...{ kind: 'database', name: 'app_users', established: true, deleted: false, clock: {} },
    decree: { ...decreeOf(1), replicas: [A, B, GONE] },
    placement: { epoch: 9, replicas: [A, B] },
    replicas: Object.fromEntries(replicas),
  }
}

const barredOf = (record: DatabaseRecord, members = ['NodeA', 'NodeB', 'NodeC']): ReadonlySet<number> =>
  new Set(usedPorts({ isMember: (peerId) => members.includes(peerId) }, record, { raftId: 'new', host: 'h' }).barred)

describe('a newcomer may not take', () => {
  test('any port that a member has, had or claims', () => {
    const record = recordWith({ NodeB: { claim: { host: 'h', raftPort: 7022 } } })
    expect(barredOf(record)).toEqual(new Set([7001, 7011, 7002, 7022]))
  })

  test.each<[string, Record<string, Partial<ReplicaState>>]>([
    ['a member has not seen it leave', { NodeB: { seenEpoch: 8 } }],
    ['it may still run', { NodeC: { status: 'active', seenEpoch: 5 } }],
  ])('the ports of a replica that has left, while %s', (_, states) => {
    expect(barredOf(recordWith(states))).toEqual(new Set([7001, 7011, 7002, 7003, 7013]))
  })
})

test('a node that has left the roster bars no port of a replica that has left', () => {
  const record = recordWith({ NodeC: { status: 'active' } })
  expect(barredOf(record, ['NodeA', 'NodeB'])).toEqual(new Set([7001, 7011, 7002]))
})

test('ports on other hosts are not barred', () => {
  const history = usedPorts({ isMember: () => true }, recordWith({}), { raftId: A.raftId, host: 'elsewhere' })
  expect(history).toEqual({ own: [], barred: [] })
})
