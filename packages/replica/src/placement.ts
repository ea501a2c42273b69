import { peerOfRaftId } from '@dbcluster/coordinator'
import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'

/** Identifies a database's Raft cluster. When an operator rebuilds the cluster from one replica, `clusterId` stays and `recovery` increases. */
export interface Lineage {
  readonly clusterId: string
  readonly recovery: number
}

export const lineageOf = ({ decree, placement }: DatabaseRecord): Lineage => ({
  clusterId: decree.clusterId,
  recovery: placement?.recovery ?? 0,
})

/** The cluster id and the recovery count as one string; empty if there is no record. */
export const lineageKeyOf = (record: DatabaseRecord | undefined): string =>
  record === undefined ? '' : `${record.decree.clusterId}.${record.placement?.recovery ?? 0}`

/** The peer ids of the voters in a Raft configuration, sorted. */
export const nodesOfVoters = (voters: readonly { readonly id: string }[]): readonly string[] =>
  voters.map(({ id }) => peerOfRaftId(id)).sort()

/** Whether the database still runs on the given Raft cluster. False once the database has been deleted, replaced or recovered. */
export const hasLineage = (record: DatabaseRecord | undefined, { clusterId, recovery }: Lineage): boolean =>
  record?.decree.clusterId === clusterId && lineageOf(record).recovery === recovery

/** Peer ids of the nodes that hold a database. */
export const holdersOf = (record: DatabaseRecord): readonly string[] =>
  effectiveReplicas(record).map(({ peerId }) => peerId)

/** Peer id of the node that holds the replica with this Raft id. */
export const nodeOf = (record: DatabaseRecord, raftId: string | undefined): string | undefined =>
  effectiveReplicas(record).find((replica) => replica.raftId === raftId)?.peerId
