import { expect, test } from '@jest/globals'
import { FakeNetwork, keyOf } from './fake-network.js'

test.each([
  ['DbclusterDisksSetBack', { doubtedMembers: { old: ['b', 'c'], cloned: [] } }, 'start replicas: db-b, db-c.'],
  ['DbclusterNodeCloned', { doubtedMembers: { old: [], cloned: ['c'] } }, 'Two machines run as db-c.'],
  ['DbclusterDatabasesSetBack', { setBacks: 2 }, '2 databases were set back'],
])('%s is a problem for the operator, whichever node has found it', async (condition, vitals, words) => {
  const network = new FakeNetwork({ records: [] })
  network.vitals.set('b', vitals)
  expect((await network.overview('a')).problems).toMatchObject([{ condition, summary: expect.stringContaining(words) }])
  expect((await network.overview('a', keyOf('shop'))).problems).toEqual([])
  network.stop()
})
