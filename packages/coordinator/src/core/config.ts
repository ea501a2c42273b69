/** What the embedding node may change; every duration in milliseconds. */
const DEFAULTS = {
  /** Replicas of each database created through this node. */
  replicationFactor: 3,
  /** Whether a database created through this node may begin with a majority of its replicas while nodes are away. */
  createOnMajority: false,
  /** Whether databases created through this node enforce foreign keys. */
  foreignKeys: true,
  /** Replicas placed on this node at most, reservations included. */
  maxDatabases: 100,
  /** Replicas that are awake on this node at most. Each has an rqlited. */
  maxAwake: 128,
  /** Pairs of ports that the port source has. 0: not known, and sleeping replicas keep their ports. */
  portPairs: 0,
  /** Time a creation may take in all, waiting for a successor of a silent coordinator included. */
  creationTimeoutMs: 10_000,
  /** How long a coordinator may be silent before the next lowest peer id is asked. */
  successorAfterMs: 3_000,
  /** How long promises are collected before those that came must do. */
  collectMs: 1_000,
  /** How long the last answers are waited for once enough nodes have offered room. */
  spreadMs: 100,
  /** How long the replicas of a decree may take to gather before another decree supersedes it. At least a third of `creationTimeoutMs`. */
  gatherMs: 6_000,
  /** How long ports stay leased for an offer that is not taken. Shorter than the port source's own limit. */
  offerMs: 20_000,
  /** How long a replica of a cluster that is not established may run, before this node ends the creation. It outlasts `creationTimeoutMs`. */
  abandonMs: 15_000,
  /** How often one peer's digests are compared with ours. */
  antiEntropyMs: 5_000,
  /** Time without a query after which this node votes for a database's sleep; 0: it never does. */
  hibernationTimeoutMs: 60_000,
  /** How often the network checks each peer; a member that is not connected for two of them is missed. */
  healthCheckIntervalMs: 10_000,
  /** How long the replicas of a node that stopped in order are kept for it. */
  replacementGraceMs: 300_000,
  /** Databases that this node wakes for a repair at once. It brings in as many newcomers, and takes in as many. */
  replacementsAtOnce: 4,
  /** Whether the balancer moves replicas from and to this node. */
  balance: true,
  /** The balancer's pause between two moves from this node, and between two checks. */
  balanceIntervalMs: 3_000,
  /** How often the Raft configuration of each awake database is compared with what it should be. */
  repairLookMs: 3_000,
  /** How often admission and lost messages are tried again. */
  retryMs: 500,
}

/** Settings of a coordinator. */
export type CoordinatorConfig = Readonly<typeof DEFAULTS> & {
  /** Major version of this node's rqlited; fixed in the record of a database at its creation. */
  readonly rqliteMajor: number
}

/** What the embedding node sets. */
export type CoordinatorInit = Partial<CoordinatorConfig> & Pick<CoordinatorConfig, 'rqliteMajor'>

/**
 * Fills in the defaults. An operator sets a long `creationTimeoutMs` for slow or busy machines, so replicas get more time to gather then.
 * Otherwise each cluster would be superseded just before it is complete.
 */
export const resolveConfig = (init: CoordinatorInit): CoordinatorConfig => {
  const { creationTimeoutMs = DEFAULTS.creationTimeoutMs } = init
  const gatherMs = Math.max(DEFAULTS.gatherMs, Math.round(creationTimeoutMs / 3))
  return { ...DEFAULTS, gatherMs, abandonMs: Math.max(DEFAULTS.abandonMs, 1.5 * creationTimeoutMs), ...init }
}
