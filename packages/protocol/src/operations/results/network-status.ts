import type { Timestamp } from '../fields.js'
import type { NodePlacement, RepairProgress } from './placement-status.js'

export interface NodeStatus extends NodePlacement {
  readonly peer_id: string
  /** `node.name` of its configuration, by default its host name. */
  readonly name: string
  /** Host name or IP address by which the other nodes reach it. */
  readonly address: string
  readonly health: 'healthy' | 'suspect' | 'unhealthy'
  /** RFC 3339 by the asked node's clock; null when it has not been seen since that node's start. */
  readonly last_seen: Timestamp | null
  readonly databases: number
  readonly max_databases: number
  /** Replicas that are awake there. Absent, like `max_awake`, until the node has reported them. */
  readonly awake?: number
  readonly max_awake?: number
  readonly rqlite_version: string
  /** Its release of dbcluster. Absent: the node that was asked has no record of this one yet. */
  readonly version?: string
  /** The newest level that this release knows. */
  readonly level?: number
  /** Present while an operator is emptying it. @schema { type: 'boolean' } */
  readonly draining?: true
  /** Told to operators of a node that is being emptied: databases with a replica there, by full name, the first 100. @unlisted */
  readonly leaving?: readonly string[]
  /** For operators, of a drained node without replicas. Absent also if it does not answer. @unlisted */
  readonly quarantine?: {
    /** Directories that it deletes once their databases have all replicas. */
    readonly waiting: number
    /** Databases of which it may have the only copy, by full name, the first 100. It keeps those. */
    readonly kept: readonly string[]
  }
}

/** The network as one node sees it. */
export interface NetworkStatus {
  readonly nodes: readonly NodeStatus[]
  /** The level in use (docs/upgrading.md). */
  readonly level: number
  /** The sum over the nodes that answer. Absent: nothing is to repair. */
  readonly repairs?: RepairProgress
  /** What applies on the asked node to a database without its own setting. Absent: see `waiting`. */
  readonly default_settings?: {
    /** A duration such as `1m`. With `0`, databases stay awake. */
    readonly hibernation_timeout: string
    /** In bytes. 0 means no limit. */
    readonly max_size: number
  }
  /** Present where the node that was asked is not admitted yet, or waits for the upgrade of its network: why, and what to do. @unlisted */
  readonly waiting?: { readonly reason: string; readonly advice: string }
}
