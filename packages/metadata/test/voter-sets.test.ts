import { type Decree, sharedLogName } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { MetadataTable } from '../src/index.js'

const LOG = sharedLogName([...'abc'])
const ACTOR = 'a/00000000000000aa'

const decreeOn = (voters: string, generation = 1): Decree => ({
  generation,
  ballot: { round: 1, proposer: 'a' },
  clusterId: String(generation).repeat(32),
  replicationFactor: voters.length,
  foreignKeys: true,
  rqliteMajor: 8,
  replicas: [...voters].map((peerId) => ({ peerId, raftId: peerId, host: 'h', httpPort: 0, raftPort: 0 })),
})

test('a shared log is in no list and no count of databases', () => {
  const table = new MetadataTable({ actor: ACTOR })
  for (const name of [LOG, 'app_one']) table.putDecree({ name, decree: decreeOn('abc'), established: true })
  const lists = [table.usableDatabases('', { limit: 1 }), table.sharedLogs]
  expect([lists.map((list) => list.map(({ name }) => name)), table.countUsable()]).toEqual([[['app_one'], [LOG]], 1])
  table.putTombstone(LOG)
  expect([table.sharedLogs, table.countUsable()]).toEqual([[], 1])
})

test('the sets of voters follow creations, moves, replacements and deletions, as a scan finds them', () => {
  const table = new MetadataTable({ actor: ACTOR })
  const setsOf = (one: MetadataTable): string =>
    [...one.voterSets().values()]
      .map(({ voters, databases }) => `${[...voters].sort().join('')}${databases}`)
      .sort()
      .join()
  const expectSets = (sets: string): void => {
    const scanned = new MetadataTable({ actor: ACTOR })
    scanned.merge(table.records())
    expect([setsOf(table), setsOf(scanned)]).toEqual([sets, sets])
  }
  table.putDecree({ name: LOG, decree: decreeOn('abc'), established: true })
  expectSets('')
  table.putDecree({ name: 'app_one', decree: decreeOn('cab'), established: true })
  table.putDecree({ name: 'app_two', decree: decreeOn('abc'), established: false })
  expectSets('abc2')
  const { clusterId, replicas } = decreeOn('abd')
  table.putPlacement('app_one', { clusterId, placement: { epoch: 2, replicas } })
  table.putTombstone('app_two')
  expectSets('abd1')
  table.putDecree({ name: 'app_one.next', decree: decreeOn('bcd', 2), established: false })
  expectSets('abd1,bcd1')
  table.putDecree({ name: 'app_one', decree: decreeOn('bcd', 2), established: true })
  expectSets('bcd1')
  table.putTombstone('app_one')
  expectSets('')
})
