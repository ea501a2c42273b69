import type { Timestamp } from '../fields.js'
import type { Paged } from './lists.js'
import type { ScrubStatus } from './scrub.js'

/** Something that an operator should act on. */
export interface Problem {
  /** The name of its alert in `configs/prometheus/alerts.yml`: `DbclusterNodeDown`. */
  readonly condition: string
  readonly severity: 'critical' | 'warning'
  /** One sentence: what is wrong. */
  readonly summary: string
  /** One or two sentences: what to do. Commands stand in backticks. */
  readonly next_step: string
  /** RFC 3339: since when the node that answers has seen it. */
  readonly since: Timestamp
  /** Peer id of the node that it is about. */
  readonly node?: string
}

/** Something that happened to a database or a node. */
export interface NetworkEvent {
  /** RFC 3339, by the clock of the node that saw it. */
  readonly at: Timestamp
  /** Later releases may add kinds. @schema { type: 'string', examples: ['woke'] } */
  readonly kind:
    | 'created'
    | 'deleted'
    | 'slept'
    | 'woke'
    | 'replica_moved'
    | 'node_joined'
    | 'node_down'
    | 'node_up'
    | 'node_draining'
    | 'node_forgotten'
  /** For people. It does not repeat the name of the database: `woke up`, `moved from db1 to db4`, `db2 is down`. */
  readonly text: string
  readonly app?: string
  /** The app's own name. */
  readonly database?: string
  /** Peer id of the node that it is about. */
  readonly node?: string
}

/** Whether all is well, for the databases that the caller may see. */
export interface OverviewResult {
  /** `214 databases are healthy, 12 are awake` */
  readonly summary: string
  readonly databases: {
    readonly total: number
    /** All their replicas are up, awake or asleep. */
    readonly healthy: number
    readonly awake: number
    /** They work, and lack a replica. */
    readonly degraded: number
    /** A majority of their replicas is missing, or stuck in a write. */
    readonly unavailable: number
  }
  readonly nodes: { readonly total: number; readonly up: number }
  /** The worst first. Empty when all is well. */
  readonly problems: readonly Problem[]
  /** Risky settings of nodes, each with its next step. Only for operators, and absent if there are none. */
  readonly warnings?: readonly string[]
  /** The last scheduled test of a restore, by any node. Only for operators, and absent before the first. */
  readonly restore_test?: {
    readonly at: Timestamp
    readonly passed: boolean
    /** How many databases have failed their last test. `problems` names them. */
    readonly failing: number
  }
  /** Only for operators. */
  readonly scrub?: ScrubStatus
  /** The newest first, at most 50. */
  readonly events: readonly NetworkEvent[]
}

/** The replicas on one node. The two fields have one entry for each replica. */
export interface NodeReplicas {
  readonly peer_id: string
  /** Indexes into {@link ReplicaMap.databases}, ascending. */
  readonly databases: readonly number[]
  /** `L`: awake, and leads. `a`: awake. `s`: asleep. `w`: starting or waking. `x`: failed, lost or out of reach. */
  readonly states: string
}

/** Where each replica is, in a form that stays small with 10,000 databases. */
export interface ReplicaMap extends Paged {
  /** Full names (`myapp_users`), sorted. */
  readonly databases: readonly string[]
  /** Every member of the network. */
  readonly nodes: readonly NodeReplicas[]
}
