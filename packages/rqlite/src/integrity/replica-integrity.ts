import type { StopRecord } from '@dbcluster/protocol'
import type { LogPosition } from '../history/state-at.js'
import type { Verified } from './verified.js'

/** A replica to verify. */
export interface VerifyRequest {
  readonly name: string
  /** Of a replica that sleeps: what its directory must have. */
  readonly stopped?: Pick<StopRecord, 'clusterId' | 'run' | 'checksum'> | undefined
  /** A running replica takes a snapshot afterwards, so that a comparison covers its latest writes. @default false */
  readonly takesSnapshot?: boolean
}

/** Where a copy of a replica's state at one entry goes. */
export interface CopyAtRequest {
  readonly at: LogPosition
  readonly to: string
  readonly foreignKeys: boolean
  readonly signal: AbortSignal
}

/** Finds damage in the files of a host's replicas, and mends what a replica can mend alone. DESIGN.md has the reasons. */
export interface ReplicaIntegrity {
  /**
   * Reads all files of a replica. Its start and its snapshots wait meanwhile.
   * @returns undefined if it starts or stops
   * @throws Error if this process cannot read or write the files
   */
  verify(request: VerifyRequest): Promise<Verified | undefined>
  /**
   * Builds the state of an awake replica at a committed entry, from its snapshot and its log. Its rqlited need not run.
   * @returns the position of its snapshot if that is later. There is no copy then
   * @throws Error as `collectState` and `ReplicaLogs.replay` do
   */
  copyAt(name: string, request: CopyAtRequest): Promise<LogPosition | undefined>
}
