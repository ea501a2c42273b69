import type { ReplicaAssignment } from '@dbcluster/protocol'
import type { Site } from '../database/placement/spread.js'
import type { Tally } from '../network/consensus/proposal.js'

/** One attempt to bring in one newcomer. */
export interface Repair {
  readonly repairId: string
  /**
   * - `asking`: offers are collected
   * - `starting`: the chosen node starts its rqlited
   * - `shortening`: it was reached from here, and the log is cut for it
   * - `joining`: it joins as soon as there is room for it
   */
  readonly phase: 'asking' | 'starting' | 'shortening' | 'joining'
  readonly startedMs: number
  /** When this phase has taken too long. */
  readonly deadlineMs: number
  readonly asked: readonly string[]
  readonly answers: Tally
  /** The voters that stay. The newcomer should be far from them. */
  readonly staying: readonly Site[]
  /** The newcomer, from `starting` on. */
  readonly newcomer?: ReplicaAssignment
  /** When the leader's node repeats its request to the newcomer's node. */
  readonly againMs: number
  /** When it next tries to reach the newcomer. */
  readonly dialAtMs: number
}

/** What a node knows of the cluster of a replica that is awake there, from its rqlited; and what it does about it. */
export interface Watch {
  /** When this node polls Raft next. */
  readonly pollAtMs: number
  readonly isPolling?: boolean
  /** Deadline of the removal in progress. */
  readonly removingUntilMs: number
  /** The voter that was removed from here last: it will not come back. */
  readonly removed?: string
  /** A placed member on a live node is no voter since. */
  readonly absentSinceMs?: number | undefined
  /** No leader is known since. */
  readonly leaderlessSinceMs?: number | undefined
  /** Whether the replica here was the leader when Raft was last polled. */
  readonly leads?: boolean
  /** The size of its SQLite database when rqlited last answered a poll. */
  readonly dataBytes?: number | undefined
  /** This node has logged that the database is unavailable. */
  readonly isUnavailable: boolean
  readonly repair?: Repair | undefined
  /** It needs a newcomer, and this node leads as many attempts as it may. */
  readonly awaitsTurn?: boolean
  /** Attempts in a row that ended because the best node was busy. */
  readonly busyTries?: number
  /** Since when the leader here waits for a moment without queries, to remove its own replica. */
  readonly handoverSinceMs?: number | undefined
  /** This run began with a wake. With `sleep` it began for a repair, and the leader's node tries to end it afterwards. */
  readonly woken?: { readonly atMs: number; readonly sleep?: { readonly triesLeft: number; readonly atMs?: number } }
  /** The next attempt begins no earlier than this. */
  readonly retryAtMs: number
  readonly failures: number
  /** Why no newcomer was found last time. */
  readonly lastReason?: string
  /** Nodes that a newcomer failed on since one joined last: they are chosen last. */
  readonly failedOn: ReadonlySet<string>
}

/** Nothing was seen yet. */
export const UNWATCHED: Watch = {
  pollAtMs: 0,
  removingUntilMs: 0,
  isUnavailable: false,
  retryAtMs: 0,
  failures: 0,
  failedOn: new Set(),
}
