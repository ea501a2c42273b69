import type { Authenticator } from '@dbcluster/auth'
import type { Backups } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Answers } from '@dbcluster/monitor'
import type { InviteResult, JoinRole, Logger } from '@dbcluster/protocol'
import type { DatabaseComponents } from '@dbcluster/replica'
import type { Remains, RemovedReplicas, ReplicaLogs, ReplicaSizes } from '@dbcluster/rqlite'

/** Limits on how much of a node one credential or one database may use. They come from the section `limits` of the node's configuration. */
export interface AdmissionLimits {
  /** The maximum requests per second of one credential on this node. 0 means no limit. */
  readonly keyRatePerSecond: number
  /** The maximum number of concurrent requests of one credential on this node. */
  readonly keyConcurrency: number
  /** The maximum requests per second to one database on this node. 0 means no limit. */
  readonly databaseRatePerSecond: number
  /** The maximum number of concurrent requests to one database on this node. */
  readonly databaseConcurrency: number
  /** The maximum number of databases of one app. 0 means no limit. */
  readonly databasesPerApp: number
  /** The size limit of an imported file. */
  readonly importMaxBytes: number
}

/** What a node needs to manage keys, nodes, backups and whole databases. */
export interface AdminComponents extends DatabaseComponents {
  readonly coordinator: DatabaseComponents['coordinator'] &
    Pick<Coordinator, 'databases' | 'nodes' | 'roster' | 'admitted' | 'key' | 'keys'> &
    Pick<Coordinator, 'countDatabases' | 'records' | 'requireLevel' | 'upgradeWait' | 'hasCaughtUp' | 'admissionWait'>
  /** The directory in which the coordinator finds seeds: the files that new databases start from. Each is named `ID.sqlite`. */
  readonly seedsDirectory: string
  /** Measures the disk space that each replica on this node uses. */
  readonly sizes: Pick<ReplicaSizes, 'of'>
  /** Lists this node's quarantined replicas of deleted or replaced databases, oldest first. */
  readonly removedReplicas: Pick<RemovedReplicas, 'list' | 'verify' | 'isSound'>
  /** All replicas in this node's quarantine. */
  readonly remains: Pick<Remains, 'list' | 'present' | 'erase'>
  /** Copies a replica at an exact Raft index, and replays archived writes. Undefined if the node cannot read the log of its rqlited. */
  readonly logs: Pick<ReplicaLogs, 'takeImage' | 'replay'> | undefined
  /** The SQLite version of this node's rqlited. A restore warns if the history was written with another version. */
  readonly sqliteVersion: string | undefined
  /** The idle time before a database without its own `hibernation_timeout` sleeps. If undefined, the network's status has no default settings. */
  readonly hibernationTimeoutMs: number | undefined
  /** Manages the backups. Undefined if the node has no backup store. */
  readonly backups: Backups | undefined
  /** Answers requests for usage, health and capacity. */
  readonly monitor: Answers
  /** Stores the invitations that let other machines join the network. */
  readonly inviter: { invite(role: JoinRole, hash: string): Promise<InviteResult> }
  readonly logger: Logger
  readonly authenticator: Authenticator
  readonly admission: AdmissionLimits
  /** The time, in milliseconds since 1970. */
  nowMs(): number
}

/** What a node needs to work with the backup store. */
export type StoreComponents = Pick<AdminComponents, 'backups' | 'coordinator' | 'logger' | 'network'>
