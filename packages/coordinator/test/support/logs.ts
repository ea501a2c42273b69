import { SHARED_LOG_LEVEL } from '@dbcluster/protocol'
import type { CallerResult } from '../../src/core/caller-requests.js'
import type { CoordinatorInit } from '../../src/index.js'
import { LocalCluster } from './local-cluster.js'

export const NODES = ['NodeA', 'NodeB', 'NodeC', 'NodeD', 'NodeE']

/** A network at the level of shared logs. */
export const networkOf = (peerIds: readonly string[], config: Partial<CoordinatorInit> = {}): LocalCluster => {
  const cluster = LocalCluster.of(peerIds, config, SHARED_LOG_LEVEL)
  cluster.pass(1_000)
  return cluster
}

/** Requests a log at a node, and returns the answer if it comes without a wait. */
export const createLog = (cluster: LocalCluster, at: string, voters: readonly string[]): CallerResult | undefined => {
  const askId = cluster.nextEntropy()
  cluster.node(at).dispatch({ type: 'asked', askId, request: { kind: 'createLog', voters } })
  cluster.run()
  return cluster.node(at).answers.get(askId)
}

/** The nodes that have a replica of this name. */
export const hostsOf = (cluster: LocalCluster, name: string): readonly string[] =>
  [...cluster.nodes.values()].flatMap(({ core, peerId }) => (core.parts.replicas.get(name) ? [peerId] : [])).sort()
