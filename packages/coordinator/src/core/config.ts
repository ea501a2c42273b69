/** Every duration is in milliseconds. */
const DEFAULTS = {
  /** Replicas of each database created through this node. */
  replicationFactor: 3,
  /** Whether a database created through this node may begin with a majority of its replicas while nodes are away. */
  createOnMajority: false,
  /** Whether databases created through this node enforce foreign keys. */
  foreignKeys: true,
  /** The most replicas that this node hosts, including those for which it has offered room. */
  maxDatabases: 100,
  /** The most replicas that can be awake on this node. Each runs an rqlited. */
  maxAwake: 128,
  /** How many pairs of ports the port source has. 0 means unknown; sleeping replicas then keep their ports. */
  portPairs: 0,
  /** Time limit of a whole creation. It includes the wait for a coordinator that does not answer. */
  creationTimeoutMs: 10_000,
  /** How long a node waits for another proposer before it proposes by itself. */
  successorAfterMs: 3_000,
  /** How long a proposer collects promises before it decides with those that have arrived. */
  collectMs: 1_000,
  /** How long a proposer waits for the remaining answers once enough nodes have offered room. */
  spreadMs: 100,
  /**
   * How long the replicas of a decree may take to form their cluster, before another decree supersedes it. At least a third of
   * `creationTimeoutMs`.
   */
  gatherMs: 6_000,
  /** How long ports stay leased for an offer that is not taken. Shorter than the port source's own limit. */
  offerMs: 20_000,
  /** How long a replica of a cluster that is not established may wait, before this node ends the creation. It outlasts `creationTimeoutMs`. */
  abandonMs: 15_000,
  /** How often one peer's digests are compared with ours. */
  antiEntropyMs: 5_000,
  /** Time without a query after which this node votes for a database's sleep; 0: it never does. */
  hibernationTimeoutMs: 60_000,
  /** The `hibernation_timeout` of shared logs that are created through this node. It outlasts their `shiftIdleMs`. */
  logIdleMs: 30_000,
  /** How long a shared log outlives the last database of its voters. */
  logUnusedMs: 600_000,
  /** How often the network checks each peer. A member counts as missing after two intervals without a connection. */
  healthCheckIntervalMs: 10_000,
  /** How long the network waits for a node after a planned stop, before it replaces the node's replicas. */
  replacementGraceMs: 300_000,
  /** How long the network waits for the nodes of a zone that is silent as a whole, before it replaces their replicas. */
  zoneGraceMs: 1_800_000,
  /**
   * Limit of concurrent repairs. It applies separately to the databases that this node wakes for a repair, the replacements that
   * it leads, and the new replicas that it accepts.
   */
  replacementsAtOnce: 4,
  /** Whether the balancer moves replicas from and to this node. */
  balance: true,
  /** The balancer's pause between two moves from this node, and between two checks. */
  balanceIntervalMs: 3_000,
  /** How often the Raft configuration of each awake database is compared with what it should be. */
  repairLookMs: 3_000,
  /** How often admission and lost messages are tried again. */
  retryMs: 500,
  /** The names of the nodes that found the network together. With none, `started.founder` founds it alone. */
  founders: [] as readonly string[],
  /** How many replicas start at the same time, and how many fall asleep. At least 2. */
  wakesAtOnce: 4,
}

/** Settings of a coordinator. */
export type CoordinatorConfig = Readonly<typeof DEFAULTS> & {
  /** Major version of this node's rqlited; fixed in the record of a database at its creation. */
  readonly rqliteMajor: number
}

/** The settings that a node gives; the others have defaults. */
export type CoordinatorInit = Partial<CoordinatorConfig> & Pick<CoordinatorConfig, 'rqliteMajor'>

/**
 * Fills in the defaults. `gatherMs` grows with `creationTimeoutMs`, which an operator raises for slow or busy machines. Otherwise
 * each cluster on those machines would be superseded just before it is complete.
 */
export const resolveConfig = (init: CoordinatorInit): CoordinatorConfig => {
  const { creationTimeoutMs = DEFAULTS.creationTimeoutMs } = init
  const gatherMs = Math.max(DEFAULTS.gatherMs, Math.round(creationTimeoutMs / 3))
  return { ...DEFAULTS, gatherMs, abandonMs: Math.max(DEFAULTS.abandonMs, 1.5 * creationTimeoutMs), ...init }
}
