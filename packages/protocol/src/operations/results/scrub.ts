import type { Timestamp } from '../fields.js'

/** The routine scrub of one node. */
export interface NodeScrub {
  readonly peer_id: string
  readonly name: string
  /** `database.scrub_interval` of the node. 0: its routine scrub is off. */
  readonly interval_seconds: number
  /** The node has verified each of its replicas within this time. Null: it has not verified all of them yet. */
  readonly age_seconds: number | null
  /** Replicas that the last pass could not verify. The node keeps trying them. */
  readonly unverified: number
  /** Present during a pass: how many of its replicas the node has visited. */
  readonly pass?: { readonly visited: number; readonly total: number }
}

/** A scrub that an operator has requested. Its numbers count replicas, on the nodes that answer. */
export interface RequestedScrub {
  readonly id: string
  /** The full name. Absent: all databases. */
  readonly database?: string
  readonly started_at: Timestamp
  /** `ended`: no node that answers works on it any more. */
  readonly state: 'running' | 'ended' | 'cancelled'
  readonly total: number
  readonly sound: number
  /** A damaged file was rewritten from the replica's own second copy. */
  readonly mended: number
  readonly damaged: number
  /** The replicas of the database differ, and no majority agrees. */
  readonly differing: number
  /** Those that could not be verified. While the scrub runs, they are tried again. */
  readonly unverified: number
  /** The full names of their databases, the first 20. */
  readonly unverified_databases: readonly string[]
  /** Peer ids of nodes that should take part, and do not answer or never got the request. */
  readonly missing_nodes: readonly string[]
}

/** A database that has a damaged replica now, or replicas that differ or cannot be compared. */
export interface DamagedDatabase {
  /** The full name. */
  readonly database: string
  /**
   * `repairing`: a sound replica replaces the damaged one. `no_majority`: a sound replica is left, and needs a recovery. `no_sound_copy`: the damaged
   * files are kept. `differing`: the replicas differ, and no majority agrees. `uncompared`: the comparison of a replica keeps failing.
   */
  readonly state: 'repairing' | 'no_majority' | 'no_sound_copy' | 'differing' | 'uncompared'
  /** Peer ids of the nodes with those replicas. */
  readonly nodes: readonly string[]
  /** What is wrong with the first damaged replica. */
  readonly finding?: string
}

/** Damage that a node has found in one of its replicas, and what became of it. */
export interface DamageRepair {
  /** When the node found the damage. */
  readonly at: Timestamp
  /** The full name. */
  readonly database: string
  /** The peer id. */
  readonly node: string
  readonly finding: string
  /**
   * `mended`: the file was rewritten from the replica's own second copy. `replacing`, `replaced`: from another replica.
   * `kept`: no sound replica exists. `dropped`: the database was deleted or restored before a repair.
   */
  readonly outcome: 'mended' | 'replacing' | 'replaced' | 'kept' | 'dropped'
}

/** How recently the replicas were verified, and which damage the nodes have found. */
export interface ScrubStatus {
  /** The largest `age_seconds` of the nodes that answer. Null: one of them has not verified all its replicas yet. */
  readonly oldest_age_seconds: number | null
  readonly nodes: readonly NodeScrub[]
  /** The newest first. */
  readonly requested: readonly RequestedScrub[]
  /** The worst first, at most 100. */
  readonly damaged: readonly DamagedDatabase[]
  /** The newest first, at most 50. */
  readonly repairs: readonly DamageRepair[]
  /** Peer ids of members that did not answer. */
  readonly silent_nodes: readonly string[]
}
