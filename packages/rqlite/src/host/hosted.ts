import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { WatchedReplica } from '../elections/watched-replica.js'
import type { RaftView } from '../internals/raft-view.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import type { ReplicaProof } from '../proof/replica-proof.js'
import type { HostedReplica, HostedReplicaListener } from './replica-host.js'
import { isChangeOfMembersPending, type SnapshotSubject } from './snapshots/snapshots.js'
import { VIEW_LIMIT_MS, viewOf } from './view-of.js'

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
  /** Aborted when its file may lack a write. Its end follows. */
  readonly condemned: AbortController
  /** Undefined for a newcomer that waits, and on a host without elections. */
  readonly watched: WatchedReplica | undefined
  readonly writeRunningMs: () => number
  readonly proof: ReplicaProof
  /** Whether its file has all that it has applied. If not, it is rebuilt. It never rejects. @param known as for `findMiss` */
  readonly prove: (known?: RaftView) => Promise<boolean>
  /** Whether its write-ahead log is sound. If not, it is rebuilt. */
  readonly verifyLog: () => Promise<boolean>
  /** Starts its process, and the first election if this replica is to stand. */
  readonly launch: () => void
  /** Which of all that this host has run. */
  readonly ordinal: number
  /** The voters that its newest snapshot names, as far as this host has seen to it. */
  votersKept?: KeptVoters | undefined
  /** Whether a check of them waits in a queue. */
  awaitsVotersCheck?: boolean
}

/** What a snapshot needs of it. @param view a status in which it had applied its whole log */
export const subjectOf = ({ spec, process, watched, prove, verifyLog }: Hosted, view?: RaftView): SnapshotSubject => ({
  name: spec.database,
  directory: spec.directory,
  client: process.client,
  view,
  prove: () => prove(view),
  verifyLog,
  restsAt: () => watched?.restingView?.lastLogIndex,
  untilActive: () => watched?.untilActive(),
})

/** What the query path may know of it. */
export const replicaOf = ({
  process,
  ordinal,
  file,
  raftId,
  clusterId,
  writeRunningMs,
  watched,
  proof,
}: Hosted): HostedReplica => {
  const { pid, launches } = process.state
  // Each request calls this several times. A spread would make it ten times slower.
  return {
    file,
    raftId,
    clusterId,
    writeRunningMs,
    proof,
    leadership: watched,
    client: process.client,
    pid,
    incarnation: `${ordinal}.${launches}`,
  }
}

/** Its status for routine work, which seldom needs a request; undefined when it does not answer. */
export const routineViewOf = ({ watched, process }: Hosted): Promise<RaftView | undefined> =>
  watched?.routine(() => watched.refresh({ timeoutMs: VIEW_LIMIT_MS })).catch(() => undefined) ?? viewOf(process.client)

/**
 * Its present status; undefined when it does not answer. Raft refuses a snapshot while a change of voters is the last entry. So a
 * leader first reads through Raft then, and its database can sleep where this status ends.
 */
export const presentViewOf = async ({ process: { client }, spec }: Hosted): Promise<RaftView | undefined> => {
  const view = await viewOf(client)
  const isIdleLeader = view?.isLeader === true && view.commitIndex === view.lastLogIndex
  if (!isIdleLeader || !(await isChangeOfMembersPending(spec.directory, view))) return view
  await client.readThroughRaft({ forward: false, timeoutMs: VIEW_LIMIT_MS }).catch(() => undefined)
  return viewOf(client)
}
