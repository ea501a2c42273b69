import { describe, expect, test } from '@jest/globals'
import { highestVote, nextBallot, Tally } from '../src/core/network/consensus/proposal.js'
import { ballotOf, clusterIdOf, offerOf, voteOf } from './support/decrees.js'

describe('what must be proposed', () => {
  const cases = [
    { name: 'nothing where nobody voted', votes: [], must: undefined },
    { name: 'nothing where there are reservations only', votes: [voteOf(3, 1, false)], must: undefined },
    { name: 'the cluster of a vote for good', votes: [voteOf(3, 1, true)], must: 1 },
    {
      name: 'the cluster of a vote for good that was reserved again later',
      votes: [voteOf(2, 1, true), voteOf(3, 1, false)],
      must: 1,
    },
    {
      name: 'nothing where a later ballot went to another cluster: the earlier one cannot have been chosen',
      votes: [voteOf(1, 1, true), voteOf(2, 2, false)],
      must: undefined,
    },
    { name: 'the later of two votes for good', votes: [voteOf(1, 1, true), voteOf(2, 2, true)], must: 2 },
  ]
  for (const { name, votes, must } of cases) {
    test(name, () => {
      const expected = must === undefined ? undefined : clusterIdOf(must)
      for (const order of [votes, [...votes].reverse()]) {
        const vote = highestVote(order)
        expect(vote?.established ? vote.decree.clusterId : undefined).toBe(expected)
      }
    })
  }
})

describe('the tally of promises', () => {
  test('counts a node once, and an offer only for the node that makes it', () => {
    const tally = new Tally()
    tally.count('NodeA', { offer: offerOf('NodeA') })
    tally.count('NodeA', { declined: 'full' })
    tally.count('NodeB', { offer: offerOf('NodeC') })
    expect(tally.offers).toEqual([offerOf('NodeA')])
    expect(tally.declined.size).toBe(0)
    expect([...tally.promises.keys()]).toEqual(['NodeA', 'NodeB'])
  })

  test('says who declined and why, in the order of names', () => {
    const tally = new Tally()
    tally.count('NodeB', { declined: 'no_ports' })
    tally.count('NodeA', { declined: 'full' })
    const reasons = tally.reasons(['NodeA', 'NodeB', 'NodeC'], (peerId) => `<${peerId}>`)
    expect(reasons).toEqual(['declined: full on <NodeA>, no_ports on <NodeB>', 'no answer from <NodeC>'])
  })
})

test('the next ballot is above everything seen', () => {
  expect(nextBallot('NodeB', [])).toEqual(ballotOf(1, 'NodeB'))
  expect(nextBallot('NodeB', [ballotOf(4), undefined, ballotOf(2)])).toEqual(ballotOf(5, 'NodeB'))
})
