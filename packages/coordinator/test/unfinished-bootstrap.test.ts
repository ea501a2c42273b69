/** What a release below level 5 has left when all nodes stopped during a creation. */
import { MetadataTable } from '@dbcluster/metadata'
import type { Decree } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { vacant } from '../src/core/replica/replica.js'
import { decreeOf, offerOf } from './support/decrees.js'
import { EMPTY_MEMORY, LocalCluster, memberOf, rosterOf } from './support/local-cluster.js'

const NAME = 'app_users'
const NODES = ['NodeA', 'NodeB', 'NodeC']

const startAfter = (votes: { readonly established: boolean }, more: Partial<Decree>): LocalCluster => {
  const { byFiles: _, ...plain } = decreeOf(1)
  const replicas = NODES.map((peerId, at) => {
    const raftId = `${peerId}.${memberOf(peerId).incarnation}.1`
    return { ...offerOf(peerId), raftId, httpPort: 4_001 + at, raftPort: 6_001 + at }
  })
  const decree = { ...plain, replicationFactor: 3, replicas, ...more }
  const table = new MetadataTable({ actor: 'NodeA.0' })
  const record = table.putDecree({ name: NAME, decree, established: false, deleted: false })
  if (record === undefined) throw new Error('there is no record')
  const { ballot } = decree
  const acceptors = [
    { name: NAME, generation: 1, deleted: false, promised: ballot, accepted: { ballot, decree, ...votes } },
  ]
  const cluster = new LocalCluster()
  for (const assignment of replicas) {
    const saved = { ...vacant(record, assignment), spawned: true }
    const memory = { ...EMPTY_MEMORY, roster: rosterOf(NODES), acceptors, records: [record], replicas: [saved] }
    cluster.add(assignment.peerId, memory)
  }
  cluster.pass(30_000)
  return cluster
}

const SEEDS = [{}, { seed: '5eed'.repeat(8) }]

test.each(SEEDS)('a cluster that was chosen is established, and restarts with its state (I4, I6), with %j', (more) => {
  for (const node of startAfter({ established: true }, more).nodes.values()) {
    expect(node.core.usable(NAME)?.decree.clusterId).toBe(decreeOf(1).clusterId)
    expect(node.all('startReplica').map(({ start }) => start.kind)).toEqual(['restart'])
    expect([node.all('writeReplica'), node.all('removeReplica')]).toEqual([[], []])
  }
})

test.each(SEEDS)('a cluster that was only reserved never starts, and frees its name (I1), with %j', (more) => {
  const cluster = startAfter({ established: false }, more)
  for (const node of cluster.nodes.values())
    expect([node.all('startReplica').length, node.all('removeReplica').length]).toEqual([0, 1])
  expect(cluster.ensure('NodeB', NAME)).toMatchObject({
    ok: true,
    record: { decree: { generation: 2, byFiles: true } },
  })
})

test('a successor that was chosen starts under the name of its database', () => {
  const { byFiles: _, ...decree } = { ...decreeOf(2), generation: 2, replaces: 1 }
  const record = new MetadataTable({ actor: 'NodeA.0' }).putDecree({
    name: NAME,
    decree,
    established: true,
    deleted: false,
  })
  if (record === undefined) throw new Error('there is no record')
  const saved = { ...vacant(record, offerOf('NodeA')), name: `${NAME}.next`, spawned: true }
  const cluster = new LocalCluster()
  const node = cluster.add('NodeA', {
    ...EMPTY_MEMORY,
    roster: rosterOf(['NodeA']),
    records: [record],
    replicas: [saved],
  })
  cluster.pass(5_000)
  expect(node.all('startReplica').map(({ name, start }) => [name, start.kind])).toEqual([[NAME, 'restart']])
})
