/** Databases that lack a replica, or have one on a node that is being drained. Each is counted by one node. */
export interface RepairProgress {
  /** They sleep until their turn comes. */
  readonly waiting: number
  readonly running: number
  /** They cannot be repaired now. */
  readonly stuck: number
  /** They were repaired. A node forgets this number a minute after its last repair. */
  readonly done: number
  /** Why one of them is stuck. */
  readonly reason?: string
}

/** A replica that moves. */
export interface MoveStatus {
  /** The peer id of the node that the replica leaves. */
  readonly from: string
  /** The peer id of the node that gets it. */
  readonly to: string
}

/** What the status of a node says about the placement of replicas. */
export interface NodePlacement {
  /** `node.zone` of its configuration. */
  readonly zone?: string
  /** Present while its disk is nearly full: it takes no new replicas. @schema { type: 'boolean' } */
  readonly disk_low?: true
  /** Whether its balancer is switched off, waits for its turn, or moves a replica. Absent: it has nothing to move. */
  readonly balancer?: 'off' | 'waiting' | 'moving'
}
