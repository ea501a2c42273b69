import {
  announceVersion,
  type DatabaseRecord,
  DbClusterError,
  LEVEL,
  type NodeInfo,
  type ReplicaAssignment,
  type ReplicaState,
  recordKey,
} from '@dbcluster/protocol'
import type { CoordinatorInit } from '../../src/core/config.js'
import type { LocalReplica } from '../../src/core/events.js'
import { clusterIdOf, decreeOf } from './decrees.js'
import { EMPTY_MEMORY, INFO, LocalCluster, memberOf, rosterOf } from './local-cluster.js'

const clusterId = clusterIdOf(1)
const version = announceVersion('0.5.0')

/** `AB` means NodeA and NodeB. */
const peersOf = (letters: string): readonly string[] => [...letters].map((letter) => `Node${letter}`)

/** Each node has a host of its own, so all replicas have the same ports. */
export const assignmentOf = (peerId: string): ReplicaAssignment => ({
  peerId,
  raftId: `${peerId}.${memberOf(peerId).incarnation}.1.1`,
  host: `host-${peerId}`,
  httpPort: 5_001,
  raftPort: 7_001,
})

/** A database that sleeps on these nodes. @param reports what nodes have reported besides that */
export const sleeper = (
  name: string,
  letters: string,
  reports: Readonly<Record<string, Partial<ReplicaState>>> = {},
): DatabaseRecord => {
  const peerIds = peersOf(letters)
  const clock = { 'NodeZ/1': 1 }
  const states = [...peerIds, ...Object.keys(reports)].map((peerId) => [
    peerId,
    { value: { clusterId, status: 'stopped', run: 1, ...reports[peerId] }, clock },
  ])
  const decree = { ...decreeOf(1), replicationFactor: peerIds.length, replicas: peerIds.map(assignmentOf) }
  const replicas = Object.fromEntries(states)
  return { kind: 'database', name, decree, established: true, deleted: false, replicas, clock }
}

const stopRecordOf = (replicas: readonly ReplicaAssignment[]) => {
  const voters = replicas.map(({ raftId, host }) => ({ id: raftId, address: host }))
  return { clusterId, run: 1, lastIndex: 9, lastTerm: 2, voters, checksum: 7 }
}

/** Nodes that have just started with these databases on their disks. Large ones are woken for a repair, not copied. */
export const startWith = (
  letters: string,
  records: readonly DatabaseRecord[],
  config: Partial<CoordinatorInit> = {},
  { areLarge = false, haveStopRecords = true } = {},
): LocalCluster => {
  const cluster = new LocalCluster()
  cluster.version = version
  const roster = rosterOf(peersOf(letters))
  for (const { peerId } of roster.members) {
    const replicas = records.flatMap(({ name, decree }): readonly LocalReplica[] =>
      decree.replicas
        .filter((assignment) => assignment.peerId === peerId)
        .map((assignment) => ({
          name,
          generation: 1,
          clusterId,
          assignment,
          spawned: true,
          run: 1,
          asleep: true,
          ...(haveStopRecords && { stopped: stopRecordOf(decree.replicas) }),
        })),
    )
    cluster.host = assignmentOf(peerId).host
    const node = cluster.add(peerId, { ...EMPTY_MEMORY, roster, records, replicas, level: LEVEL }, config)
    if (areLarge) node.copyError = new DbClusterError('CONFLICT', 'it is too large for a copy')
    // A restart reads the disk from these effects.
    const writes = [
      ...records.map((value) => ({ key: `record/${recordKey(value)}`, value })),
      ...replicas.map((value) => ({ key: `replica/${value.name}`, value })),
    ]
    node.effects.unshift({ type: 'persist', writes })
  }
  cluster.run()
  // The second greeting finds equal records, so all nodes catch up at the same time.
  for (const node of cluster.nodes.values())
    for (const peerId of node.core.connected) node.dispatch({ type: 'peerConnected', peerId })
  cluster.run()
  return cluster
}

/** The same with large databases. */
export const startWithLarge = (
  letters: string,
  records: readonly DatabaseRecord[],
  config: Partial<CoordinatorInit>,
): LocalCluster => startWith(letters, records, config, { areLarge: true })

/** Changes what a node publishes about itself. */
export const publish = (cluster: LocalCluster, peerId: string, info: Partial<NodeInfo>): void => {
  cluster.node(peerId).dispatch({ type: 'selfChanged', info: { ...INFO, version, ...info } })
  cluster.run()
}
