import { COPY_OF, MetadataTable } from '@dbcluster/metadata'
import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import type { Remnant } from '@dbcluster/rqlite'
import { expect, test } from '@jest/globals'
import { isErased } from '../src/erasure/eraser.js'
import { findCopies } from '../src/erasure/find-copies.js'
import { HERE, recordOf } from './support/world.js'

const [name, next] = ['app_acme', 'app_acme.next']
const withDecree = (of: string, decree: Partial<Decree>): DatabaseRecord => {
  const record = recordOf(of)
  return { ...record, decree: { ...record.decree, ...decree } }
}

/** Generation 2 is erased. Generation 4 lives, and 5 is about to replace it. */
test.each<[string, Remnant, boolean, boolean]>([
  ['an erased generation', { name, clusterId: 'old', generation: 2 }, true, true],
  ['a later generation that has ended', { name, clusterId: 'three', generation: 3 }, false, false],
  ['the living database', { name, clusterId: 'four' }, false, false],
  ['its successor', { name: next, clusterId: 'five' }, false, false],
  ['a successor that failed', { name: next, clusterId: 'old', generation: 3 }, true, false],
  ['a replica that was moved away', { name, clusterId: 'old' }, true, false],
])(
  'whether an erasure covers the directory of %s, before and after this node has done it',
  (_, remnant, ...expected) => {
    const successor = withDecree(next, { generation: 5, clusterId: 'five', replaces: 4 })
    const covers = (pending: string[]): boolean => {
      const record = { ...withDecree(name, { generation: 4, clusterId: 'four' }), erasure: { generation: 2, pending } }
      return isErased(remnant, { record, successor, peerId: HERE })
    }
    expect([covers([HERE]), covers([])]).toEqual(expected)
  },
)

test('copies are found through deleted and erased ones, and an erasure keeps no other setting', () => {
  const table = new MetadataTable({ actor: `${HERE}/1` })
  const make = (database: string, settings: NonNullable<Decree['settings']>) =>
    table.putDecree({ name: `app_${database}`, decree: { ...recordOf(name).decree, settings }, established: true })
  make('acme', { [COPY_OF]: 'grandchild' })
  make('erased', { [COPY_OF]: 'acme', 'labels.owner': 'Alice' })
  make('deleted', { 'labels.branch_of': 'acme' })
  make('grandchild', { [COPY_OF]: 'erased' })
  make('other', { [COPY_OF]: 'template' })
  for (const one of ['app_erased', 'app_deleted']) table.putTombstone(one)
  expect(JSON.stringify(table.putErasure('app_erased', { generation: 1, pending: [] })?.settings)).not.toContain(
    'Alice',
  )
  expect(findCopies(table.databases('app_'), 'acme')).toEqual([
    { database: 'deleted', deleted: true },
    { database: 'grandchild', deleted: false },
  ])
})
