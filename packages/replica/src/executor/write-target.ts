import type { ExecuteOptions, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { SentWrites } from '../entries/sent-writes.js'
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

/** The rqlited of an awake replica. */
export const rqlitedTarget = (replica: RunningReplica): WriteTarget => ({
  clusterId: replica.hosted.clusterId,
  proves: replica.hosted.proof !== undefined,
  async execute(statements, call) {
    try {
      return await replica.client.execute(statements, call)
    } finally {
      replica.renewFile()
    }
  },
})
