import type { DatabaseRecord, Placement } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import type { LocalReplica } from '../src/core/events.js'
import { DIFFERS, disownedBy, fateOf } from '../src/core/replica/disowned.js'

const replica = {
  generation: 1,
  clusterId: 'c1',
  recovery: 2,
  assignment: { raftId: 'NodeB.1' },
} as LocalReplica

const record = (placement: Partial<Placement>): DatabaseRecord =>
  ({
    decree: { generation: 1, clusterId: 'c1' },
    deleted: false,
    established: true,
    placement: { replicas: [{ raftId: 'NodeC.1' }], ...placement },
  }) as unknown as DatabaseRecord

test('a replica that was recovered is not given up for a placement from before its recovery', () => {
  expect(disownedBy(record({ recovery: 1 }), replica)).toBeUndefined()
  expect(disownedBy(record({ recovery: 2 }), replica)).toBe('it is no member of its cluster any more')
})

test('a node that returns after the next owner of a name has set its labels knows that it lacks the settings', () => {
  const reused = (origin: number) =>
    ({ ...record({}), decree: { generation: 2, clusterId: 'c2' }, settings: { origin, entries: [] } }) as never
  expect(fateOf(reused(1), replica)).toEqual({ ended: 1, settings: {} })
  expect(fateOf(reused(2), replica)).toEqual({ ended: 1, lostSettings: true })
})

test('the directory of a lost replica may go when the disk is full, but not one that holds other rows than its cluster', () => {
  const lost = { ...replica, spawned: true, lost: 'its directory was emptied' }
  expect(fateOf(record({ recovery: 2 }), lost)).toEqual({ replaced: true })
  expect(fateOf(record({ recovery: 2 }), { ...lost, lost: DIFFERS })).toEqual({})
})
