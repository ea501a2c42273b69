import type { LeasePacket } from '@dbcluster/protocol'

export type Message = LeasePacket['messages'][number]
export type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>

/** Identifies the node process that sent a lease message. */
export interface Sender {
  readonly peerId: string
  /** A random id that changes each time the node starts. */
  readonly run: string
}

/** The settings of a node's leases. */
export interface LeaseConfig extends Sender {
  /** How long the response to one heartbeat keeps lease promises valid. */
  readonly periodMs: number
  /** The earliest time at which this node may make lease promises. Until then, promises from before the node's restart may still be valid. */
  readonly startsAtMs: number
}

/** The terms of a lease. A majority of `voters` promises to let only `writer` acknowledge writes. */
export interface Terms {
  /** The only writer that the lease allows, as named by {@link writerOf}. A voter backs only one writer per database at a time. */
  readonly writer: string
  /** The peer ids of the voters in Raft's configuration, sorted. */
  readonly voters: readonly string[]
  /** The peer id of the leader's node, set only in a follower's lease. The leader's node must promise not to write while the lease lasts. */
  readonly grantor?: string
}

/** What keeps a lease valid. `epochs` has the ids of its heartbeat sessions, each an unbroken series of responses from one voter. */
export interface Basis {
  readonly epochs: readonly string[]
  /** The time at which the lease expires unless more heartbeats are answered. It is the earliest expiry time among the sessions. */
  readonly untilMs: number
}

/** A lease that this node no longer uses. The nodes in `givers` must be told to drop their promises for this lease. */
export interface Ended {
  readonly name: string
  readonly id: string
  readonly givers: readonly string[]
}

/** An action that the lease state machine asks its caller to perform. */
export type Effect =
  | { readonly type: 'send'; readonly to: string; readonly message: Message }
  /** Revoke the leases of this node's serving processes, then report `readsEnded`. */
  | { readonly type: 'endReads'; readonly lease: Ended }
  /** The writer's node has recalled the lease of this follower, usually for a write. The follower may want the next lease. */
  | { readonly type: 'grantRecalled'; readonly name: string; readonly terms: Terms }
  /** A follower has requested a lease. To grant it, read the data version and send a `versionRead` event at once. To refuse, do nothing. */
  | { readonly type: 'readVersion'; readonly from: Sender; readonly request: MessageOf<'request'> }

export type Emit = (effect: Effect) => void

/** Builds the id by which a lease names its writer. `lineage` identifies the Raft cluster, and changes if the database is replaced or recovered. */
export const writerOf = (lineage: string, who: string): string => `${lineage}/${who}`

export const isOfLineage = (writer: string, lineage: string): boolean => writer.startsWith(writerOf(lineage, ''))

export const majorityOf = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1

export const areSameVoters = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((voter, at) => voter === b[at])
