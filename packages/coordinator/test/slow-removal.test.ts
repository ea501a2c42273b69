import { DbClusterError } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CallerResult } from '../src/core/caller-requests.js'
import { INFO, LocalCluster, type LocalNode } from './support/local-cluster.js'
import { NAME, PEERS, placedOn } from './support/repaired.js'

const THREE = PEERS.slice(0, 3)

/** A database was created on NodeA, NodeB and NodeC, and deleted. The `slow` nodes have not finished removing their replicas. */
const deleted = (peers: readonly string[], slow: readonly string[]): LocalCluster => {
  const cluster = LocalCluster.of(peers)
  cluster.ensure('NodeA', NAME, 'first')
  for (const peerId of slow) cluster.node(peerId).keeps.add(NAME)
  cluster.node('NodeA').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: NAME } })
  cluster.run()
  for (const peerId of slow) expect(cluster.node(peerId).all('removeReplica')).toHaveLength(1)
  return cluster
}

/** The host answers the node's last attempt to remove the replica. */
const endRemoval = (node: LocalNode, error?: DbClusterError): void => {
  const question = node.all('removeReplica').at(-1)
  if (question === undefined) throw new Error(`${node.peerId} removes nothing`)
  node.dispatch({ type: 'answered', question, ...(error && { error }) })
}

/** @returns the answer after this much time */
const createAgain = (cluster: LocalCluster, via: string, waitMs: number): CallerResult | undefined => {
  const askId = `again-${cluster.nowMs}`
  cluster.ensure(via, NAME, askId)
  cluster.pass(waitMs)
  return cluster.node(via).answers.get(askId)
}

describe('a deleted name is created again', () => {
  test.each(['hangs', 'fails'])('at once, without the node whose removal %s, if other nodes have room', (removal) => {
    const cluster = deleted(PEERS, ['NodeB'])
    // Another version of SQLite makes NodeD the last choice, so that load alone does not avoid NodeB.
    for (const [peerId, node] of cluster.nodes)
      node.dispatch({ type: 'selfChanged', info: { ...INFO, sqliteVersion: peerId === 'NodeD' ? '3.45.1' : '3.46.0' } })
    cluster.pass(30_000)
    if (removal === 'fails') endRemoval(cluster.node('NodeB'), new DbClusterError('INTERNAL', 'read-only file system'))
    expect(createAgain(cluster, 'NodeA', 0)).toMatchObject({ ok: true, created: true })
    expect(placedOn(cluster, 'NodeA')).toEqual(['NodeA', 'NodeC', 'NodeD'])
  })

  test.each([
    [0, 100],
    [7_000, 1_000],
  ])('on three nodes whose removals end %d ms after the request, at most %d ms later', (removalMs, delayMs) => {
    const cluster = deleted(THREE, THREE)
    expect(cluster.ensure('NodeB', NAME, 'again')).toBeUndefined()
    cluster.pass(removalMs)
    for (const node of cluster.nodes.values()) endRemoval(node)
    cluster.pass(delayMs)
    expect(cluster.node('NodeB').answers.get('again')).toMatchObject({ ok: true, created: true })
  })

  test.each(THREE)('through %s only after a removal on a node that it needs; the error names that node', (via) => {
    const cluster = deleted(THREE, ['NodeC'])
    expect(createAgain(cluster, via, 10_000)).toMatchObject({
      ok: false,
      error: {
        code: 'INSUFFICIENT_NODES',
        message: expect.stringContaining(`NodeC is still removing an earlier replica of ${NAME}`),
        hint: expect.stringContaining('removal'),
      },
    })
    cluster.pass(2_000)
    for (const node of cluster.nodes.values()) expect([...node.leases]).toEqual([])
    endRemoval(cluster.node('NodeC'))
    expect(createAgain(cluster, via, 0)).toMatchObject({ ok: true, created: true })
  })
})
