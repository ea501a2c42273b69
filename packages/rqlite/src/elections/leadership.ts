import type { RaftView } from '../internals/raft-view.js'

/** What the query path knows of a replica's leader without a request. */
export interface Leadership {
  /** The highest term that rqlited has reported; 0 before its first status. */
  readonly term: number
  /** Whether the process has applied all that was committed when it started. */
  readonly isReady: boolean
  /** Resumes a paused leader ahead of a write. It then runs while the database has operations in progress. */
  resume(): void
  /** Whether a request may be forwarded to this node. If the node is silent and leads, the call hastens an election. */
  mayForwardTo(peerId: string): boolean
  /** The node that has led, if it has fallen silent and no other one leads yet. */
  readonly lostLeader: string | undefined
  /** Calls back once if this node falls silent and another one leads. @returns a function that cancels the call */
  onReplaced(peerId: string, call: () => void): () => void
  /** The last status, if a poll would hardly name another leader: it has just arrived, or an election is still to come. */
  readonly knownView?: RaftView | undefined
  /** Whether the replica does not lead, or may have lost that role since its last poll, for example by its removal. */
  readonly mayBeDeposed?: boolean
  /** Counts requests that the leader has served. @param enteredAt the node that the client has reached, if not this one */
  countRequest(enteredAt?: string, count?: number): void
}
