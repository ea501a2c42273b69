import type { Labels, Real, Timestamp } from '../fields.js'
import type { DatabaseStatus } from './database-status.js'
import type { Paged } from './lists.js'

/** What the nodes have counted for one database. Each node counts in memory, from its own start. */
export interface UsageCounts {
  /** Statements that changed nothing. */
  readonly reads: number
  /** Statements that may change something. */
  readonly writes: number
  /** Statements that failed. They also count as reads or writes. */
  readonly errors: number
  readonly rows_returned: number
  readonly rows_changed: number
  /** Time inside the nodes, of all requests together. */
  readonly time_ms: Real
  readonly seconds_awake: Real
  readonly wakes: number
}

/** All statements of a database that differ only in their values. */
export interface StatementUsage {
  /** The SQL with `?` in place of each literal and parameter. */
  readonly fingerprint: string
  readonly count: number
  readonly errors: number
  /** Rows returned or changed. */
  readonly rows: number
  /** The time that SQLite has worked on them. */
  readonly own_ms: Real
  /** The time inside the nodes: also the waits for a wake, a lock, other nodes and the commit. */
  readonly total_ms: Real
  /** Of that time. */
  readonly p99_ms: Real
  /** Whether SQLite's plan reads a whole table. Null: the plan is not known. */
  readonly full_scan: boolean | null
  /** The steps of that plan, with two spaces for each level of the tree. */
  readonly plan: readonly string[] | null
}

/** Orders of the top statements, the largest first. `mean` is the own time of one run. */
export const STATEMENT_SORTS = ['own', 'mean', 'total', 'p99', 'count', 'rows', 'errors'] as const
export type StatementSort = (typeof STATEMENT_SORTS)[number]

/** The usage of one database, summed over the nodes. */
export interface UsageResult extends UsageCounts {
  /** The app's own name. */
  readonly database: string
  /** RFC 3339. The counts are complete from this time on: the latest start of a node. */
  readonly since: Timestamp
  /** The top statements, by default those with the most own time. */
  readonly statements: readonly StatementUsage[]
  /** Peer ids of members that did not answer. Their counts are missing. */
  readonly silent_nodes: readonly string[]
}

/** Orders of a list of databases. `name` ascends; all others put the largest first. */
export const DATABASE_SORTS = ['name', 'size', 'requests', 'time', 'errors'] as const
export type DatabaseSort = (typeof DATABASE_SORTS)[number]

/** Filters of a list of databases. `unhealthy`: fewer replicas are up than the database should have. */
export const DATABASE_FILTERS = ['awake', 'asleep', 'unhealthy'] as const
export type DatabaseFilter = (typeof DATABASE_FILTERS)[number]

/** One database in a list. */
export interface DatabaseSummary extends UsageCounts {
  readonly app: string
  /** The app's own name. */
  readonly database: string
  readonly status: DatabaseStatus
  /** For people: `1 of 3 replicas up`. */
  readonly summary: string
  readonly replicas_up: number
  readonly replication_factor: number
  /** Why it does not sleep; null when it sleeps. */
  readonly awake_because: string | null
  /** The SQLite file of the largest replica. Null: no node with a replica answered. */
  readonly data_bytes: number | null
  /** All other files of that replica: Raft's log and snapshots. */
  readonly log_bytes: number | null
  /** RFC 3339. Null: no query since the nodes started. */
  readonly last_query: Timestamp | null
  /** Absent if it has none. */
  readonly labels?: Labels
}

/** One page of the databases. */
export interface DatabasePage extends Paged {
  readonly databases: readonly DatabaseSummary[]
  /** Databases that match, on all pages. */
  readonly total: number
  /** Peer ids of members that did not answer. */
  readonly silent_nodes: readonly string[]
}

/** An hour has 60 points, a day 96. */
export type ActivityPeriod = 'hour' | 'day'

/** What happened in one step of time. */
export interface ActivityPoint {
  /** RFC 3339: the beginning of the step. */
  readonly at: Timestamp
  /** Seconds that the point covers. The last one is not complete yet; 0 before the nodes started. */
  readonly seconds: Real
  /** Requests that ran SQL. */
  readonly requests: number
  readonly errors: number
  /** Null without requests. */
  readonly p50_ms: Real | null
  readonly p99_ms: Real | null
  /** The most databases that were awake at one time. */
  readonly awake: number
  readonly wakes: number
  /** The mean time of these wakes. Null without wakes. */
  readonly wake_ms: Real | null
}

/** The last hour or day of one app or of all, summed over the nodes. */
export interface ActivityResult {
  readonly step_seconds: number
  /** The oldest first. */
  readonly points: readonly ActivityPoint[]
  /** Peer ids of members that did not answer. */
  readonly silent_nodes: readonly string[]
}
