import type { Deadline } from '@dbcluster/base'
import type { ExecuteOptions, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { SentWrites } from '../entries/sent-writes.js'
import type { ReplicaLeases } from '../leases/replica-leases.js'
import type { RunningReplica } from '../leases/running-replica.js'

/** How the statements of one entry are run. */
export interface WriteCall extends Omit<ExecuteOptions, 'forward'> {
  /** The callers' statements among them. Absent for writes that are only tried and then rolled back. */
  readonly writes?: SentWrites | undefined
}

/** Where the writes of a database go. The write path knows nothing else about what runs them. */
export interface WriteTarget {
  readonly clusterId: string
  /** Whether each write updates a checksum (the proof). A replica uses this checksum to detect that it has missed a write. */
  readonly proves: boolean
  /**
   * Commits statements as one entry of the database's log, with the results and errors of `RqliteClient.execute`. Reads of the
   * replica's file see the entry afterwards.
   */
  execute(statements: readonly RqliteStatement[], call: WriteCall): Promise<readonly RqliteResult[]>
}

/** A target with the writer's lease, which keeps other nodes from reading a file without the write. */
export interface LeasedTarget extends WriteTarget {
  /** Resolves when a write may be sent. */
  beforeCommit(deadline: Deadline): Promise<void>
  /** Resolves when a committed write may be acknowledged. @throws DbClusterError `OUTCOME_UNKNOWN` */
  afterCommit(deadline: Deadline): Promise<void>
}

/** The rqlited of an awake replica. */
export const rqlitedTarget = (replica: RunningReplica, leases: ReplicaLeases): LeasedTarget => ({
  clusterId: replica.hosted.clusterId,
  proves: replica.hosted.proof !== undefined,
  beforeCommit: (deadline) => leases.beforeCommit(replica, deadline),
  afterCommit: (deadline) => leases.afterCommit(() => replica.presentRaft(), deadline),
  async execute(statements, call) {
    try {
      return await replica.client.execute(statements, call)
    } finally {
      replica.renewFile()
    }
  },
})
