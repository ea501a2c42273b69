import { expect, test } from '@jest/globals'
import { blankMemory } from '../src/core/network/consensus/acceptor-memory.js'
import { MemoryReader } from '../src/core/network/consensus/memory-reader.js'
import { contextOf } from './support/contexts.js'
import { isA, LocalCluster, rosterOf } from './support/local-cluster.js'

test('what half of the members remember is not enough: the other half may have chosen something else', () => {
  const roster = rosterOf(['NodeA', 'NodeB', 'NodeC', 'NodeD'], 3)
  const reader = new MemoryReader(contextOf(), roster)
  const about = { type: 'NODE_ACCEPTOR_PAGE', readId: reader.readId } as const
  const complete = ['NodeA', 'NodeB', 'NodeB', 'NodeC'].map((peerId) => {
    reader.onPage(peerId, { ...about, entries: [], last: true })
    return reader.complete
  })
  expect(complete).toEqual([false, false, false, true])
})

test.each([
  [5, false],
  [6, true],
])('at level %i, it is %s that a request for a page of a large memory has a hash', (level, hasHash) => {
  const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
  const node = cluster.node('NodeA')
  for (let at = 0; at < 300; at += 1) node.core.acceptors.set(`app_d${at}`, blankMemory(`app_d${at}`, 1))
  cluster.drop('NodeC')
  cluster.hold = isA('NODE_ACCEPTOR_READ', 'NodeB')
  node.core.level = level
  node.dispatch({ type: 'asked', askId: '1', request: { kind: 'forget', peerId: 'NodeC' } })
  cluster.run()
  expect(cluster.held.map(({ message }) => 'hash' in message)).toEqual([hasHash])
})
