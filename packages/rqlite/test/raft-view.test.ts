import { expect, test } from '@jest/globals'
import { raftViewOf } from '../src/internals/raft-view.js'

test.each([[undefined], [{}], [{ open: false }], [{ node_id: 'a', raft: {} }]])(
  'a store that is not open yet (%j) makes its replica unavailable, and is no fault of ours',
  (store) => {
    expect(() => raftViewOf(store)).toThrow(expect.objectContaining({ code: 'DATABASE_UNAVAILABLE', retryable: true }))
  },
)

test.each([
  ['Voter', 'Nonvoter'],
  ['voter', 'nonvoter'],
])('a member with the suffrage %s is a voter, and one with %s is not', (...suffrages) => {
  const nodes = suffrages.map((suffrage, index) => ({ id: `n${index}`, addr: 'h:1', suffrage }))
  expect(raftViewOf({ node_id: 'n0', raft: { state: 'Leader' }, nodes }).voters.map(({ id }) => id)).toEqual(['n0'])
})
