import type { NetworkTime } from '@dbcluster/base'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Copies } from '@dbcluster/copies'
import type { CancelSignal, Logger } from '@dbcluster/protocol'
import type { FileReader } from '@dbcluster/reader'
import type { ReplicaHost } from '@dbcluster/rqlite'
import type { Dialect, SqlPlanner } from '@dbcluster/sql'
import type { QueryGates } from './gates.js'
import type { StandingLeases, StandingLeasesComponents } from './leases/standing-leases.js'

/** The replicas that this node hosts. */
export type LocalReplicas = Pick<
  ReplicaHost,
  'get' | 'file' | 'readFile' | 'seeds' | 'integrity' | 'sleepers' | 'logs' | 'view'
>

/** The network functions that a node uses to serve queries. */
export interface QueryNetwork {
  readonly peerId: string
  request(
    peerId: string,
    protocol: string,
    payload: Uint8Array,
    options?: {
      readonly signal?: CancelSignal
      readonly timeoutMs?: number
      readonly onSilent?: () => void
      readonly requestsMax?: number
    },
  ): Promise<Uint8Array>
  /** Sends a message that gets no response. */
  notify(peerId: string, protocol: string, payload: Uint8Array): void
  multiaddrs(): readonly string[]
  connectedPeers(): readonly string[]
  health(peerId: string): {
    readonly state: 'healthy' | 'suspect' | 'unhealthy'
    readonly lastSeenAt: Date | undefined
    readonly silent?: boolean
  }
}

/** The limits of one request and its result, from the configuration's `sql` section. `SqlPlanner` has the limits on SQL length and parameters. */
export interface QueryLimits {
  /** The maximum number of statements in a batch or transaction. */
  readonly statementsMax: number
  /** The maximum number of rows in a result. For a batch or transaction, the rows of all statements are added up. */
  readonly resultRowsMax: number
  /** The approximate maximum size of an encoded result, in bytes. */
  readonly resultBytesMax: number
}

/** How a node uses shared logs. */
export interface SharedLogSettings {
  /** `off`: each write wakes its sleeper. `always`: also a calm node uses a log. Any node keeps its pledges, and applies its logs. */
  readonly mode: 'off' | 'on' | 'always'
  /** What a log keeps for an absent node. Tests lower it. @default 256 MiB */
  readonly keptBytes?: number | undefined
  /** Counts a write that wakes its database although the mode allows a log, by its reason. */
  readonly countWake: (reason: string) => void
}

/** The components and settings that all databases of a node share. */
export interface DatabaseComponents {
  readonly coordinator: Pick<
    Coordinator,
    | 'ask'
    | 'database'
    | 'databases'
    | 'record'
    | 'ownReplica'
    | 'level'
    | 'certainStop'
    | 'voteOnSleep'
    | 'ownSleep'
    | 'places'
    | 'records'
    | 'roster'
  >
  readonly network: QueryNetwork
  readonly replicas: LocalReplicas
  readonly copies: Copies
  /** The directory for imported and exported files, and for the pages of private views. */
  readonly transfersDirectory: string
  /** Reads the files of replicas. */
  readonly reader: Omit<FileReader, 'release' | 'close' | 'views'> & {
    readonly views: Pick<FileReader['views'], 'open' | 'pendingCheckpoint' | 'execute' | 'checkpoint'>
  }
  /** Counts messages to other nodes by their kind, and the requests of clients that another node has answered. */
  readonly countTraffic: (kind: 'forward' | 'lease' | 'heartbeat' | 'forwardedRequest', count: number) => void
  /** Whether the processors have no spare time. Requests then wait a moment for others, to share a message or a Raft entry. */
  readonly isMachineBusy: () => boolean
  createLeases(
    databases: Pick<StandingLeasesComponents, 'endReads' | 'versionToGrant' | 'onGrantRecalled'>,
  ): StandingLeases
  /** The gates that count the requests to each local replica, and make requests wait while the replica sleeps. */
  readonly gates: QueryGates
  readonly planner: SqlPlanner
  /** That of the network's rqliteds. */
  readonly dialect: Dialect
  readonly sharedLog: SharedLogSettings
  readonly logger: Logger
  readonly limits: QueryLimits
  /** The size limit in bytes for databases without their own `max_size`. 0 means no limit. */
  readonly maxSizeBytes: number
  /** Whether the node archives writes in the backup store. If so, it also records who sent each write and what the outcome was. */
  readonly keepsHistory: boolean
  /** The time of the network: for the times in writes, and for all that expires. */
  readonly time: NetworkTime
}
