import type { Coordinator } from '@dbcluster/coordinator'
import type { Copies } from '@dbcluster/copies'
import type { Caller, FileReader, ReadOutcome, ReadsJob } from '@dbcluster/reader'
import type { ReplicaHost } from '@dbcluster/rqlite'
import type { SqlPlanner } from '@dbcluster/sql'
import type { QueryGates } from './gates.js'
import type { StandingLeases, StandingLeasesComponents } from './leases/standing-leases.js'

/** The replicas that this node hosts. */
export type LocalReplicas = Pick<ReplicaHost, 'get' | 'file' | 'stopRecord' | 'readFile' | 'seeds'>

/** What the query path needs of the network. */
export interface QueryNetwork {
  readonly peerId: string
  request(
    peerId: string,
    protocol: string,
    payload: Uint8Array,
    options?: {
      readonly signal?: AbortSignal
      readonly timeoutMs?: number
      readonly onSilent?: () => void
      readonly requestsMax?: number
    },
  ): Promise<Uint8Array>
  /** Sends a message that gets no response. Standing leases need this method. */
  notify?(peerId: string, protocol: string, payload: Uint8Array): void
  multiaddrs(): readonly string[]
  connectedPeers(): readonly string[]
  health(peerId: string): {
    readonly state: 'healthy' | 'suspect' | 'unhealthy'
    readonly lastSeenAt: Date | undefined
    readonly silent?: boolean
  }
}

/**
 * The limits of one request and its result: the section `sql` of a node's configuration. The planner limits the length and the
 * parameters of a statement.
 */
export interface QueryLimits {
  /** Statements of one batch or transaction. */
  readonly statementsMax: number
  /** Rows of one result. The statements of a batch or transaction count together. */
  readonly resultRowsMax: number
  /** Approximate size of one encoded result, in bytes. */
  readonly resultBytesMax: number
}

/** What the databases of a node work with. */
export interface DatabaseComponents {
  readonly coordinator: Pick<Coordinator, 'ask' | 'database' | 'record' | 'ownReplica' | 'level'>
  readonly network: QueryNetwork
  readonly replicas: LocalReplicas
  readonly copies: Copies
  /** The directory for imported and exported files, and for the pages of private views. */
  readonly transfersDirectory: string
  /** Reads the files of replicas. */
  readonly reader: Pick<FileReader, 'read' | 'schemaVersion' | 'copy' | 'applicationId' | 'hiddenRows'> & {
    /** @returns undefined if rqlited has to run the reads */
    readTogether(job: ReadsJob, caller: Caller, times?: number[]): Promise<readonly ReadOutcome[] | undefined>
    /** Without private views, writes get no trial, and rqlited runs open transactions. */
    readonly views: FileReader['views'] | undefined
  }
  createLeases(databases: Pick<StandingLeasesComponents, 'endReads' | 'versionToGrant'>): StandingLeases
  /** One gate in front of each replica here. */
  readonly gates: QueryGates
  readonly planner: SqlPlanner
  readonly limits: QueryLimits
  /** The limit of databases without a `max_size` of their own, in bytes. 0: no limit. */
  readonly maxSizeBytes: number
  /** Whether writes get a note with their callers, and the node remembers their outcomes. */
  readonly keepsHistory: boolean
}
