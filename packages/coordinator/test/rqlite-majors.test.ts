import { expect, test } from '@jest/globals'
import { EMPTY_MEMORY, INFO, type LocalCluster, rosterOf } from './support/local-cluster.js'
import { PEERS, recordAt, start, votersOf } from './support/repaired.js'

/** A database was created under rqlite 8 on the first three nodes. Then some nodes were upgraded to 9, and NodeC died. */
const afterFailure = (upgraded: readonly string[]): LocalCluster => {
  const cluster = start()
  if (upgraded.includes('NodeD')) {
    cluster.drop('NodeD')
    cluster.add('NodeD', { ...EMPTY_MEMORY, roster: rosterOf(PEERS) }, { rqliteMajor: 9, healthCheckIntervalMs: 1_000 })
  }
  for (const peerId of upgraded) upgrade(cluster, peerId)
  cluster.pass(60_000)
  cluster.drop('NodeC')
  cluster.pass(15_000)
  return cluster
}

const upgrade = (cluster: LocalCluster, peerId: string): unknown =>
  cluster.node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, rqliteMajor: 9 } })

const reasonsOf = (cluster: LocalCluster): string =>
  cluster
    .node('NodeA')
    .all('log')
    .map(({ fields }) => fields.reason)
    .join()

test('a database is repaired under a newer major than that of its creation, whatever the dead node ran', () => {
  const cluster = afterFailure(['NodeA', 'NodeB', 'NodeD'])
  expect(recordAt(cluster, 'NodeA').decree.rqliteMajor).toBe(8)
  expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
})

test.each([
  [['NodeD'], 'rqlite_major on'],
  [['NodeA', 'NodeB'], 'rqlite_major on'],
  [['NodeA'], 'its replicas run rqlite 8 and 9'],
])('nobody joins if only %j are upgraded', (upgraded, reason) => {
  const cluster = afterFailure(upgraded)
  expect(votersOf(cluster)).not.toContain('NodeD')
  expect(reasonsOf(cluster)).toContain(reason)
})

test('the repair goes on when the last replica is upgraded', () => {
  const cluster = afterFailure(['NodeA', 'NodeD'])
  expect(votersOf(cluster)).not.toContain('NodeD')
  upgrade(cluster, 'NodeB')
  cluster.pass(120_000)
  expect(votersOf(cluster)).toEqual(['NodeA', 'NodeB', 'NodeD'])
})
