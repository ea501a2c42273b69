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
  /** The peer id of the leader's node, set only in a follower's lease. The leader's node must promise not to write while the lease lasts. */
  readonly grantor?: string
}

/** The heartbeat sessions that keep a lease valid. A session is an unbroken series of responses from one voter, and its id is called an epoch. */
export interface Basis {
  readonly epochs: readonly string[]
  /** The expiry time of the lease, which ends as soon as any of the sessions in `epochs` ends. Further heartbeats can extend this time. */
  readonly untilMs: number
}

/** A lease that this node no longer uses. `givers` lists the nodes to notify, so that they can drop their promises for this lease. */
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
  /** Handle a follower's lease request. To grant it, read the data version and dispatch `versionRead` at once. To refuse it, do nothing. */
  | { readonly type: 'readVersion'; readonly from: Sender; readonly request: MessageOf<'request'> }

export type Emit = (effect: Effect) => void

/** Builds the name of a writer for lease promises. The name includes the lineage, so it changes when the database is replaced or recovered. */
export const writerOf = (lineage: string, who: string): string => `${lineage}/${who}`

export const isOfLineage = (writer: string, lineage: string): boolean => writer.startsWith(writerOf(lineage, ''))

export const majorityOf = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1

export const areSameVoters = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((voter, at) => voter === b[at])
