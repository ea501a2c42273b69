import type { ReplicaAssignment } from '@dbcluster/protocol'
import type { Site } from '../database/placement/spread.js'
import type { Tally } from '../network/consensus/proposal.js'

/** One attempt to add a new replica (a newcomer). */
export interface Repair {
  readonly repairId: string
  /**
   * - `asking`: this node collects offers
   * - `starting`: the chosen node starts the newcomer's rqlited
   * - `shortening`: the newcomer is reachable, and the leader truncates its log
   * - `joining`: the newcomer joins, after any dead voter has been removed
   */
  readonly phase: 'asking' | 'starting' | 'shortening' | 'joining'
  readonly startedMs: number
  /** The deadline of the current phase. */
  readonly deadlineMs: number
  readonly asked: readonly string[]
  readonly answers: Tally
  /** The voters that stay. The newcomer should not share a zone or a host with them. */
  readonly staying: readonly Site[]
  /** The newcomer, from `starting` on. */
  readonly newcomer?: ReplicaAssignment
  /** When the leader's node repeats its request to the newcomer's node. */
  readonly againMs: number
  /** When the leader's node next tries to reach the newcomer. */
  readonly dialAtMs: number
}

/** What this node has observed of an awake replica's Raft cluster, and the state of any repair that it leads. */
export interface Watch {
  /** When this node polls Raft next. */
  readonly pollAtMs: number
  readonly isPolling?: boolean
  /** Deadline of the removal in progress. */
  readonly removingUntilMs: number
  /** The Raft id of the voter that this node removed last. Its absence is permanent. */
  readonly removed?: string
  /** Since when a member of the placement has been absent from the voters, although its node is live. */
  readonly absentSinceMs?: number | undefined
  /** Since when rqlited has known no leader. */
  readonly leaderlessSinceMs?: number | undefined
  /** Whether the replica here was the leader when Raft was last polled. */
  readonly leads?: boolean
  /** The size of its SQLite database when rqlited last answered a poll. */
  readonly dataBytes?: number | undefined
  /** This node has logged that the database is unavailable. */
  readonly isUnavailable: boolean
  readonly repair?: Repair | undefined
  /** Whether the repair must wait, because this node already leads `replacementsAtOnce` attempts. */
  readonly awaitsSlot?: boolean
  /** Attempts in a row that ended because the best node was busy. */
  readonly busyTries?: number
  /** Since when the leader here waits for a moment without queries, to remove its own replica. */
  readonly handoverSinceMs?: number | undefined
  /** Set if this run began with a wake. `sleep` is set if the wake was for a repair; the leader's node then tries to end the run afterwards. */
  readonly woken?: { readonly atMs: number; readonly sleep?: { readonly triesLeft: number; readonly atMs?: number } }
  /** The next attempt begins no earlier than this. */
  readonly retryAtMs: number
  readonly failures: number
  /** Why no newcomer was found last time. */
  readonly lastReason?: string
  /** The nodes on which a newcomer has failed since the last successful join. They are chosen last. */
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
