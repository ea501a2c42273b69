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
  /** This node makes no lease promises before this time, because promises from before its restart may still be valid. */
  readonly startsAtMs: number
}

/** The terms of a lease. A majority of `voters` promises to let only `writer` acknowledge writes. */
export interface Terms {
  /** The writer's name, from {@link writerOf}. A voter never has valid lease promises for two writers of one database. */
  readonly writer: string
  /** The peer ids of the voters in Raft's configuration, sorted. */
  readonly voters: readonly string[]
  /** Set only for a follower's lease. It is the leader's node, which must promise not to write while the follower has the lease. */
  readonly grantor?: string
}

/** What keeps a lease valid. Each of the `epochs` names an unbroken series of heartbeat responses from a voter. If one ends, so does the lease. */
export interface Basis {
  readonly epochs: readonly string[]
  /** The earliest time at which one of the epochs expires, unless a heartbeat extends that epoch. */
  readonly untilMs: number
}

/** A lease that this node no longer uses. `givers` are the nodes that made promises for it, and are now released from them. */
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
  /** A follower requests a lease. If it may have one, read the data version and send the event `versionRead` at once. Otherwise do nothing. */
  | { readonly type: 'readVersion'; readonly from: Sender; readonly request: MessageOf<'request'> }

export type Emit = (effect: Effect) => void

/** Builds the name that identifies a writer in lease promises. @param lineage changes when the database is replaced or recovered */
export const writerOf = (lineage: string, who: string): string => `${lineage}/${who}`

export const isOfLineage = (writer: string, lineage: string): boolean => writer.startsWith(writerOf(lineage, ''))

export const majorityOf = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1

export const areSameVoters = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((voter, at) => voter === b[at])
