import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'
import type { Candidate } from '../database/placement/spread.js'
import type { Tally } from '../network/consensus/proposal.js'

/** One attempt to add a new replica (a newcomer). */
export interface Repair {
  readonly repairId: string
  /**
   * - `asking`: this node asks other nodes whether they can host the new replica (the newcomer)
   * - `starting`: the chosen node starts the newcomer's rqlited
   * - `verifying`: the newcomer is reachable, and the leader's node verifies the files that it will get
   * - `shortening`: the leader truncates its log
   * - `joining`: the newcomer joins, after any dead voter has been removed
   */
  readonly phase: 'asking' | 'starting' | 'verifying' | 'shortening' | 'joining'
  readonly startedMs: number
  /** The deadline of the current phase. */
  readonly deadlineMs: number
  readonly asked: readonly string[]
  readonly answers: Tally
  /** The voters that remain in the cluster after the repair. The new replica should not share a zone or a host with them. */
  readonly staying: readonly Candidate[]
  /** The chosen new replica. Set in every phase after `asking`. */
  readonly newcomer?: ReplicaAssignment
  /** The time at which this node next resends `NODE_REPLACEMENT_CONFIRM` to the node that hosts the new replica. */
  readonly againMs: number
  /** The time at which the leader's node next tries to reach the newcomer. */
  readonly dialAtMs: number
}

/** What this node has observed of an awake replica's Raft cluster, and the state of any repair that this node leads. */
export interface Watch {
  /** The time at which this node next polls Raft. */
  readonly pollAtMs: number
  readonly isPolling?: boolean
  /** The record at the last poll, if the replica rested then and its cluster needed nothing. Polls are rare until either changes. */
  readonly restsWith?: DatabaseRecord | undefined
  /** Whether the host will report the end of the rest. */
  readonly awaitsActivity?: boolean
  /** The deadline for a pending removal of a voter. Until then, this node starts no other membership change. */
  readonly removingUntilMs: number
  /** The Raft id of the voter that this node removed most recently. Unlike other missing voters, it is not expected to rejoin. */
  readonly removed?: string
  /** The time since which Raft's voters have lacked a live node's replica. The repair waits, because an address change briefly removes a voter. */
  readonly absentSinceMs?: number | undefined
  /** The time since which the local rqlited has known no leader. */
  readonly leaderlessSinceMs?: number | undefined
  /** Whether the replica here was the leader when Raft was last polled. */
  readonly leads?: boolean
  /** The size of the replica's SQLite database when rqlited last responded to a poll. */
  readonly dataBytes?: number | undefined
  /** Whether the database has had no leader for so long that this node has logged it as unavailable. */
  readonly isUnavailable: boolean
  readonly repair?: Repair | undefined
  /** Whether the repair must wait, because this node already runs the maximum number of concurrent repairs (`replacementsAtOnce`). */
  readonly awaitsSlot?: boolean
  /** The number of consecutive repair attempts that ended because the best node for the new replica was busy. */
  readonly busyTries?: number
  /** The time at which the leader's node first tried to remove its own replica from the cluster. Running queries postpone that removal. */
  readonly handoverSinceMs?: number | undefined
  /** Set if the replica has woken from sleep. If it woke for a repair, `sleep` tracks the attempts to put the database back to sleep. */
  readonly woken?: { readonly atMs: number; readonly sleep?: { readonly triesLeft: number; readonly atMs?: number } }
  /** The earliest time for the next repair attempt. */
  readonly retryAtMs: number
  readonly failures: number
  /** The reason why the last repair attempt failed. */
  readonly lastReason?: string
  /** The nodes on which a new replica has failed since the last successful join. The next repair attempt prefers other nodes. */
  readonly failedOn: ReadonlySet<string>
}

/** The state before the first poll. */
export const UNWATCHED: Watch = {
  pollAtMs: 0,
  removingUntilMs: 0,
  isUnavailable: false,
  retryAtMs: 0,
  failures: 0,
  failedOn: new Set(),
}
