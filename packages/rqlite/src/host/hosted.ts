import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import type { HostedReplica, HostedReplicaListener } from './replica-host.js'
import type { SnapshotSubject } from './snapshots.js'

/** Up to where the log of a replica is known to name no other voters than its newest snapshot. */
export interface KeptVoters {
  readonly text: string
  readonly index: number
  /** Where the log ended at the last look. */
  readonly seenIndex: number
}

/** A replica that a host runs. */
export interface Hosted {
  readonly process: ReplicaProcess
  readonly spec: ReplicaSpec
  /** Path of the SQLite file that it writes. Each request asks for it, and to join paths takes longer than many a read. */
  readonly file: string
  readonly raftId: string
  readonly clusterId: string
  readonly listener: HostedReplicaListener
  readonly end: AbortController
  /** Whether it still leads in this term; false also when that is not known. */
  readonly stillLeads: (term: number) => Promise<boolean>
  /** Which of all that this host has run. */
  readonly ordinal: number
  /** The voters that its newest snapshot names, as far as this host has seen to it. */
  votersKept?: KeptVoters | undefined
}

/** What a snapshot needs of it. */
export const subjectOf = ({ spec, process }: Hosted): SnapshotSubject => ({
  name: spec.database,
  directory: spec.directory,
  client: process.client,
})

/** What the query path may know of it. */
export const replicaOf = ({ process, ordinal, file, raftId, clusterId, stillLeads }: Hosted): HostedReplica => {
  const { pid, launches } = process.state
  // Each request calls this several times. A spread would make it ten times slower.
  return { file, raftId, clusterId, stillLeads, client: process.client, pid, incarnation: `${ordinal}.${launches}` }
}
