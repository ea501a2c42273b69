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

/** A replica that moves, by the peer ids of the two nodes. */
export interface MoveStatus {
  readonly from: string
  readonly to: string
}

/** Moves one replica of a database; for operators. A node is given by its name or its peer id. */
export interface MoveRequest {
  readonly to: string
  /** @default the node in the most crowded zone, or the fullest */
  readonly from?: string
}

/** What the status of a node says about the placement of replicas. Nodes report it from level 3 on. */
export interface NodePlacement {
  /** `node.zone` of its configuration. */
  readonly zone?: string
  /** Present while its disk is nearly full: it takes no new replicas. */
  readonly disk_low?: true
  /** Whether its balancer is switched off, waits for its turn, or moves a replica. Absent: it has nothing to move. */
  readonly balancer?: 'off' | 'waiting' | 'moving'
}
