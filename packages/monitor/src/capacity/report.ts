import type { StoreRequests } from '@dbcluster/protocol'

/** Memory in bytes, or processor in cores, that the processes of one node use. */
export interface ProcessesUse {
  /** All of them together. */
  readonly total: number
  /** The part of `total` that `replicas` awake replicas use. */
  readonly ofReplicas: number
  readonly replicas: number
}

/** The memory of a node's processes. */
export interface MemoryUse extends ProcessesUse {
  /** How much more the node itself has used at its peak. Its heap grows and shrinks by half. */
  readonly belowPeak: number
}

/** How many replicas of a node start in a second. */
export interface WakeRate {
  /** In the last minute. */
  readonly perSecond: number
  /** What its turns allow, at the present time of a start. */
  readonly byTurns: number
}

/** What a node has measured of itself. Nodes that report the same `pool` share that resource. */
export interface CapacityReport {
  readonly name: string
  readonly draining: boolean
  /** `node.zone`, and the address of its host. Nodes without a zone count as one zone. */
  readonly zone?: string
  readonly host: string
  /** Its disk is nearly full, so it takes no new replicas. */
  readonly diskLow: boolean
  readonly replicas: number
  readonly awake: number
  /** The most replicas that were awake at one time in the last day. */
  readonly awakePeak: number
  /** `database.max_databases`. */
  readonly places: number
  /** `database.max_awake`. */
  readonly maxAwake: number
  /** Absent: not measured yet. */
  readonly wakes?: WakeRate | undefined
  /** In pairs. Those of sleeping replicas are free. */
  readonly ports: { readonly total: number; readonly free: number }
  /** Null here and below: not measured. */
  readonly memory: { readonly pool: string; readonly totalBytes: number; readonly freeBytes: number | null }
  readonly processor: { readonly pool: string; readonly cores: number }
  readonly disk: { readonly pool: string; readonly totalBytes: number; readonly freeBytes: number }
  readonly memoryUse: MemoryUse | null
  readonly processorUse: ProcessesUse | null
  readonly diskGrowthBytesPerSecond: number | null
  /** To the bucket for backups, in a month like the last day. */
  readonly storeRequests?: StoreRequests | undefined
  /** Averages of its replicas: the whole directory, and the SQLite file alone. */
  readonly sizes: { readonly diskBytes: number; readonly dataBytes: number } | null
}

/** Where one database is. */
export interface PlacedDatabase {
  /** Peer ids of the nodes with a replica. */
  readonly holders: readonly string[]
  /** Its replication factor. */
  readonly wanted: number
  /** How many databases are placed like this. @default 1 */
  readonly count?: number
}

export const countOf = (databases: readonly PlacedDatabase[]): number =>
  databases.reduce((sum, { count = 1 }) => sum + count, 0)

/** The settings of the answering node that the calculation needs. */
export interface CapacitySettings {
  readonly replicationFactor: number
  /** False if `database.hibernation_timeout` is 0. */
  readonly sleeps: boolean
  /** `database.replacements_at_once`. */
  readonly replacementsAtOnce: number
  readonly databasesPerApp: number
  /** Present if a bucket gets the history. */
  readonly bucket?: { readonly historyIntervalMs: number; readonly mergeIntervalMs: number } | undefined
}

/** All that the calculation knows. */
export interface CapacityFacts {
  /** By peer id. At least one. */
  readonly reports: ReadonlyMap<string, CapacityReport>
  readonly silent: readonly string[]
  readonly databases: readonly PlacedDatabase[]
  readonly settings: CapacitySettings
  readonly nowMs: number
}
