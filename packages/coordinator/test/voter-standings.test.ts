import type { DatabaseRecord, ReplicaState } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { standingsOf } from '../src/core/database/placement/repair-facts.js'
import { memberOf } from './support/local-cluster.js'
import { recordAt, start } from './support/repaired.js'

const cluster = start()
const record = recordAt(cluster, 'NodeA')
const { clusterId, replicas } = record.decree
const raftIdOf = (last: string): string => `NodeC.${memberOf('NodeC').incarnation}.1.${last}`
const addressOf = (raftId: string) => ({ raftId, host: 'h', httpPort: 1, raftPort: 2 })
const former = replicas.find(({ peerId }) => peerId === 'NodeC')?.raftId ?? ''

/** How a voter on NodeC stands, where that node told this last and these are placed there. */
const conditionOf = (voter: string, placed: string, told: Partial<ReplicaState>): string | undefined => {
  const known: DatabaseRecord = {
    ...record,
    placement: { epoch: 99, replicas: [{ peerId: 'NodeC', ...addressOf(placed) }] },
    replicas: { NodeC: { value: { clusterId, status: 'starting', ...told }, clock: { 'NodeC/1': 9 } } },
  }
  const { core } = cluster.node('NodeA')
  return standingsOf({ context: core, health: core.parts.health }, known, [voter])[0]?.condition
}

test('a voter is dead as soon as its node tells of a later replica', () => {
  expect(conditionOf(former, former, { address: addressOf(raftIdOf('2')) })).toBe('dead')
  expect(conditionOf(raftIdOf('2'), raftIdOf('2'), { address: addressOf(raftIdOf('3')) })).toBe('dead')
})

test('a newcomer that has just joined is not taken for the replica that was there before, and is lost', () => {
  expect(conditionOf(raftIdOf('2'), former, { status: 'lost' })).toBe('sound')
  expect(conditionOf(raftIdOf('3'), raftIdOf('2'), { status: 'lost', address: addressOf(raftIdOf('2')) })).toBe('sound')
  expect(conditionOf(former, former, { status: 'lost' })).toBe('dead')
})
