/** What a node can run out of. Here `places` is the room for replicas, `database.max_databases`. */
export const RESOURCES = ['places', 'ports', 'memory', 'processor', 'disk'] as const
export type Resource = (typeof RESOURCES)[number]

/** With fewer free bytes than this, a disk is nearly full, and its node takes no new replicas: 5 % of the disk, and at most 2 GiB. */
export const nearlyFullBelow = (totalBytes: number): number => Math.min(0.05 * totalBytes, 2 * 1024 ** 3)

/** How much of one resource is used. `places` counts replicas, ports count pairs of awake replicas, the processor counts cores, and the others bytes. */
export interface ResourceUse {
  readonly used: number
  readonly total: number
  /** Further replicas (of a node) or databases (of the network) that this resource has room for. Null: it sets no limit. */
  readonly fits: number | null
}

/** What is used and what still fits, on one node or in the network. */
export interface Headroom {
  readonly resources: Readonly<Record<Resource, ResourceUse>>
  /** The resource that ends first. */
  readonly first_limit: Resource
  /** Further replicas (of a node) or databases (of the network) like the present ones. */
  readonly fits: number
  /** RFC 3339: when the (first) disk is full at the present growth. Null: it does not grow, or it was not watched for long enough. */
  readonly disk_full_at: string | null
}

/** One node that answered. */
export interface NodeCapacity extends Headroom {
  readonly peer_id: string
  readonly name: string
  readonly replicas: number
  readonly awake: number
  /** `database.max_awake`. */
  readonly max_awake?: number
}

/** One figure that the calculation uses. */
export interface CapacityBasis {
  /** For people: `memory of an awake replica`. */
  readonly name: string
  readonly value: number
  readonly unit: 'bytes' | 'cores' | 'share'
  /** False: this network has no measurement yet, and the value is a default. */
  readonly measured: boolean
}

/** Requests to a bucket, by the kinds that providers bill differently. */
export type StoreRequests = Readonly<Record<'put' | 'list' | 'get' | 'delete', number>>

/** What a load needs, on nodes like the present ones. */
export interface CapacityPlan {
  readonly databases: number
  readonly awake_share: number
  readonly size_bytes: number
  /** Enough for the load after the loss of one of them. */
  readonly nodes: number
  /** `database.max_awake` of each. */
  readonly max_awake?: number
  /** The resource that decides the number of nodes. Null: the replication factor does. */
  readonly first_limit: Resource | null
  /** What each of these nodes would use. */
  readonly per_node: Readonly<Record<Resource, Pick<ResourceUse, 'used' | 'total'>>>
  /** YAML: the section `database` of a node's configuration. */
  readonly configuration: string
  /** To the bucket for backups in 30 days, if all awake databases write all the time. Absent: no bucket has a history. */
  readonly store_requests?: StoreRequests
  /** What stands against the plan, as sentences. */
  readonly warnings: readonly string[]
}

/** How much more fits. */
export interface CapacityResult {
  /** `88 more databases fit. Places end first.` */
  readonly summary: string
  readonly databases: number
  readonly replication_factor: number
  readonly network: Omit<Headroom, 'first_limit'> & {
    /** The resource that ends first. Null: too few nodes can create a database, whatever is free. `summary` says why. */
    readonly first_limit: Resource | null
  }
  readonly nodes: readonly NodeCapacity[]
  /** Whether the other nodes could take the replicas of the node that has the most. */
  readonly node_loss: { readonly peer_id: string; readonly fits: boolean; readonly summary: string }
  /** Whether all databases outlive the loss of any one zone. Present if the nodes are in several. */
  readonly zone_loss?: { readonly survives: boolean; readonly summary: string }
  /** The wakes of the last minute on the node with the least reserve, and an estimate of what it manages. Absent: the nodes have just started. */
  readonly wakes?: {
    readonly per_second: number
    readonly most_per_second: number
    readonly fits: boolean
    readonly summary: string
  }
  /** To the bucket for backups in 30 days, at the rate of the last day. Absent: there is no bucket, or the nodes have just started. */
  readonly store_requests?: StoreRequests
  readonly basis: readonly CapacityBasis[]
  /** Present if the request had a wish. */
  readonly plan?: CapacityPlan
  /** Peer ids of members that did not answer. The figures leave them out. */
  readonly silent_nodes: readonly string[]
}
