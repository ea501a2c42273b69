import type { RaftReport } from '@dbcluster/protocol'
import type { RaftView } from '../internals/raft-view.js'

/** Raft's own timeouts where nodes start the elections. They are a last resort. */
export const QUIET_TIMEOUT_MS = 30 * 60_000

/** The times of a node's elections. */
export interface Times {
  /** The election timeout of the timing profile. */
  readonly periodMs: number
  /** A node that has sent nothing for this long is silent. */
  readonly silenceMs: number
}

/** A busy node often stalls for longer than two periods of the timing `local`. */
export const timesOf = (periodMs: number): Times => ({ periodMs, silenceMs: Math.max(2 * periodMs, 2_000) })

/**
 * - `silent`: no packet for `silenceMs`
 * - `gone`: none for three times as long, or no connection
 */
export type Contact = 'heard' | 'silent' | 'gone'

/** The last report of another node on the same database. */
export interface Other {
  readonly peerId: string
  readonly contact: Contact
  /** When that node last reported a candidate for any database. */
  readonly stoodAtMs: number
  readonly report: RaftReport
}

/** All that the decisions about one replica depend on. */
export interface Situation {
  readonly nowMs: number
  readonly times: Times
  readonly peerId: string
  /** The last status of the rqlited here, when it arrived, and when it was requested. */
  readonly view: RaftView
  readonly viewAtMs: number
  readonly polledAtMs: number
  /** The node of each voter in that view, in the order in which they stand with equal logs. */
  readonly voters: readonly string[]
  readonly others: readonly Other[]
  readonly isReady: boolean
  /** The node is about to stop. */
  readonly isNodeLeaving: boolean
  /** The node allows pauses, and Raft's own timeouts are long. */
  readonly isQuiet: boolean
  /** When the node last needed the leader's rqlited to run. */
  readonly usedAtMs: number
  /** When the node last forwarded a request to the leader's node. */
  readonly wantedAtMs: number
  /** Since when requests have waited for rqlited without any success. */
  readonly stalledSinceMs: number | undefined
}

/**
 * - `poll`: request the status
 * - `refresh`: update the status, from the replica's files if they show it
 * - `probe`: try the Raft ports of all voters
 */
export type Action = 'poll' | 'refresh' | 'probe' | 'stand' | 'stepDown'

/** What a replica reports and does now. */
export interface Decision {
  readonly report: RaftReport
  readonly action?: Action | undefined
  /** It has applied the whole log, which will not grow without notice. So its last status holds. */
  readonly rests?: boolean
  /** The leader's process may be paused. */
  readonly pauses?: boolean
  /** The leader should run, but no request waits for that. So it takes turns with others of its kind. */
  readonly canWait?: boolean
}

/** Polls if the last status is at least this old. */
export const pollAfter = ({ nowMs, viewAtMs }: Situation, ageMs: number): Action | undefined =>
  nowMs - viewAtMs >= ageMs ? 'poll' : undefined

/** Refreshes if the last status is at least this old. */
export const refreshAfter = (at: Situation, ageMs: number): Action | undefined => pollAfter(at, ageMs) && 'refresh'

export const heardOf = ({ others }: Situation): readonly Other[] => others.filter(({ contact }) => contact === 'heard')

/** Whether these replicas and the one here are a majority. */
export const isMajorityWith = ({ voters }: Situation, others: readonly Other[]): boolean =>
  1 + others.filter(({ peerId }) => voters.includes(peerId)).length > voters.length / 2
