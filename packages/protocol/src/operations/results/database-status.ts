import type { Settings } from '../../settings/settings-forms.js'
import type { Timestamp } from '../fields.js'
import type { Paged } from './lists.js'
import type { MoveStatus } from './placement-status.js'

/** Statuses that users see. */
export type DatabaseStatus = 'creating' | 'active' | 'hibernating' | 'waking' | 'unavailable'

/** One replica and what it has to do, as its own node knows. Null: that node cannot be asked. */
export interface ReplicaActivity {
  readonly peer_id: string
  /** `active`, `stopped` (asleep), `starting`, `failed`, `lost`; `unreachable` when its node does not answer. */
  readonly status: string
  /** What it takes on disk, its log and snapshots included. */
  readonly size_bytes: number | null
  /** RFC 3339. Null also when the node has served no query since its start. */
  readonly last_query: Timestamp | null
  /** What that query was: `execute`, `query`, … */
  readonly last_operation: string | null
  /** The operations in progress. */
  readonly in_flight: number | null
  /** Why it does not agree to sleep. Null also when it sleeps, or would. */
  readonly awake_because: string | null
  /** Present while it has been applying one write for over 30 s. Later writes wait for that one. @schema { type: 'boolean' } */
  readonly write_stuck?: true
}

/** A database as a whole. */
export interface DatabaseOverview {
  /** In a status the app's own name, in an inventory the full one: `myapp_users`. */
  readonly database: string
  readonly status: DatabaseStatus
  /** For people: `1 of 3 replicas up`. */
  readonly summary: string
  readonly replicas_up: number
  /** Those that are lost, failed or out of reach, or not there at all: above 0 somebody should look. */
  readonly replicas_missing: number
  /** How many replicas it should have. */
  readonly replication_factor: number
  /** Why it does not sleep; null when it sleeps. */
  readonly awake_because: string | null
  readonly replicas: readonly ReplicaActivity[]
  /** Only in an inventory. Absent if it has none. @unlisted */
  readonly labels?: Readonly<Record<string, string>>
}

export interface ReplicaStatus extends ReplicaActivity {
  /** Both ports are 0 for a replica that has never run. */
  readonly http_port: number
  readonly raft_port: number
  readonly leader: boolean
  /** Present while it is known to be damaged: what is wrong. With the status `lost` it is being replaced; otherwise it is kept. */
  readonly damage?: string
  /** Present while the replicas differ, and no majority agrees. @schema { type: 'boolean' } */
  readonly differs?: true
  /** Present if its node has the log of pages from which embedded replicas sync. */
  readonly page_log?: {
    readonly generation: number
    readonly size_bytes: number
    readonly last_sync: Timestamp
  }
}

export interface DatabaseStatusResult extends DatabaseOverview {
  readonly cluster_id: string
  readonly replicas: readonly ReplicaStatus[]
  readonly rqlite_version: string
  /** Present while the balancer or an operator moves one of its replicas. */
  readonly moving?: MoveStatus
  readonly settings: Settings
  /** The `max_size` that applies, its own or that of the nodes. Null: it has no limit. */
  readonly size_limit_bytes: number | null
}

/** Databases of all apps, or of one, sorted by name. */
export interface InventoryResult extends Paged {
  readonly databases: readonly DatabaseOverview[]
  /** Peer ids of nodes that hold replicas and did not answer: what only they know is missing. */
  readonly silent_nodes: readonly string[]
}
