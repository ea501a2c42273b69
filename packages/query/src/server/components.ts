import type { Authenticator } from '@dbcluster/auth'
import type { Backups } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Copies } from '@dbcluster/copies'
import type { Answers } from '@dbcluster/monitor'
import type { UsageCounter } from '@dbcluster/monitor/usage'
import type { AuditLog, ClientRequest, DataOperation, Logger, Principal } from '@dbcluster/protocol'
import type { FileReader } from '@dbcluster/reader'
import type { RemovedReplicas, ReplicaHost, ReplicaSizes } from '@dbcluster/rqlite'
import type { SqlPlanner } from '@dbcluster/sql'
import type { AuditTrail } from '../admin/audit-trail.js'
import type { Transfers } from '../admin/transfers/transfers.js'
import type { CheckedOperation } from '../database/check-statements.js'
import type { Deadline } from '../database/deadline.js'
import type { QueryGates } from '../database/gates.js'
import type { ReplicaSessions } from '../database/leases/running-replica.js'
import type { SleepingFiles } from '../database/leases/sleeping-file.js'
import type { Router } from '../routing/router.js'

/** The replicas that this node hosts. */
export type LocalReplicas = Pick<ReplicaHost, 'get' | 'file' | 'stopRecord' | 'readFile' | 'seeds'>

/** What the query path needs of the network. */
export interface QueryNetwork {
  readonly peerId: string
  request(
    peerId: string,
    protocol: string,
    payload: Uint8Array,
    options?: { readonly signal?: AbortSignal; readonly timeoutMs?: number },
  ): Promise<Uint8Array>
  multiaddrs(): readonly string[]
  connectedPeers(): readonly string[]
  health(peerId: string): {
    readonly state: 'healthy' | 'suspect' | 'unhealthy'
    readonly lastSeenAt: Date | undefined
  }
}

/** How much of a node one credential, and one database, may take; the section `limits` of its configuration. */
export interface AdmissionLimits {
  /** Requests a second of one credential on this node; 0: any number. */
  readonly keyRatePerSecond: number
  /** Requests of one credential that this node works on at once. */
  readonly keyConcurrency: number
  /** Requests a second to one database on this node; 0: any number. */
  readonly databaseRatePerSecond: number
  /** Requests to one database that are in progress at the same time. */
  readonly databaseConcurrency: number
  /** Databases of one app; 0: any number. */
  readonly databasesPerApp: number
  /** Size of a file that becomes a database. */
  readonly importMaxBytes: number
}

/**
 * What one request may bring and take with it; the section `sql` of a node's configuration. Length and parameters of a
 * statement are bounds of the planner.
 */
export interface QueryLimits {
  /** Statements of one batch or transaction. */
  readonly statementsMax: number
  /** Rows of one result, those of all statements of a batch or transaction together. */
  readonly resultRowsMax: number
  /** Size of one result in bytes, about as it is encoded. */
  readonly resultBytesMax: number
}

/** Everything the query path works with. */
export interface QueryComponents {
  readonly coordinator: Pick<
    Coordinator,
    'ask' | 'database' | 'record' | 'databases' | 'ownReplica' | 'nodes' | 'roster' | 'admitted' | 'key' | 'keys'
  > &
    Partial<Pick<Coordinator, 'level' | 'requireLevel'>>
  readonly network: QueryNetwork
  readonly replicas: LocalReplicas
  readonly copies: Copies
  /** For files on their way in or out. */
  readonly transfersDirectory: string
  /** Where the coordinator finds the files that databases begin from, as `ID.sqlite`. */
  readonly seedsDirectory: string
  /** What replicas here take on disk. */
  readonly sizes: Pick<ReplicaSizes, 'of'>
  /** Reads their files. Without `readTogether`, rqlited runs the requests that have several reads. */
  readonly reader: Pick<FileReader, 'read' | 'schemaVersion' | 'copy'> & Partial<Pick<FileReader, 'readTogether'>>
  /** Replicas in the quarantine of this node whose databases were deleted or replaced, the oldest first. */
  readonly removedReplicas: Pick<RemovedReplicas, 'list'>
  /** Absent where the node has no store for them. */
  readonly backups?: Backups | undefined
  /** Answers for usage, health and capacity. Without it, these operations are refused. */
  readonly monitor?: Answers | undefined
  /** Counts the statements that clients send to this node. Without it, nothing is counted. */
  readonly usage?: Pick<UsageCounter, 'count' | 'countRequest'> | undefined
  /** One of them in front of each replica here. */
  readonly gates: QueryGates
  readonly authenticator: Authenticator
  readonly planner: SqlPlanner
  readonly limits: QueryLimits
  readonly admission: AdmissionLimits
  readonly audit: AuditLog
  readonly logger: Logger
  /** The time, in milliseconds since 1970. */
  nowMs(): number
}

/** A node as its query path works with it: its components, and what the path keeps from one request to the next. */
export interface QueryNode extends QueryComponents {
  readonly sessions: ReplicaSessions
  readonly sleepingFiles: SleepingFiles
  readonly transfers: Transfers
  readonly trail: AuditTrail
  readonly router: Router
}

/** One request on this node, from its arrival to its answer. */
export interface RequestContext {
  /** Peer id that it came from. */
  readonly from: string
  readonly principal: Principal
  readonly request: ClientRequest
  /** 0 where the application asked; one more with each node that passed it on. */
  readonly hops: number
  readonly deadline: Deadline
}

/** One that a replica must answer. */
export interface DataContext extends RequestContext, Pick<CheckedOperation, 'given' | 'readOnly'> {
  readonly request: ClientRequest & { readonly operation: DataOperation }
}
