import type { LeasePacket } from '@dbcluster/protocol'

export type Message = LeasePacket['messages'][number]
export type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>

/** One run of a node. */
export interface Sender {
  readonly peerId: string
  /** Random, and new at each start. */
  readonly run: string
}

/** The settings of a node's leases. */
export interface LeaseConfig extends Sender {
  /** How long the support from one heartbeat lasts. */
  readonly periodMs: number
  /** When all support from earlier runs of this node has expired. */
  readonly startsAtMs: number
}

/** The terms of a lease: while a majority of `voters` keeps its promises, only `writer` can acknowledge writes. */
export interface Terms {
  /** From {@link writerOf}. Promises exclude each other if their writers differ. */
  readonly writer: string
  /** The node of each voter of Raft's configuration, sorted. */
  readonly voters: readonly string[]
  /** The writer's node, which must also promise not to write. Only a follower's lease has a grantor. */
  readonly grantor?: string
}

/** The support that a lease rests on. It holds as long as each of these epochs has time left. */
export interface Basis {
  readonly epochs: readonly string[]
  /** When the support of the first epoch expires, unless a heartbeat extends it. */
  readonly untilMs: number
}

/** A lease that this node no longer uses, and the nodes that get their promises back. */
export interface Ended {
  readonly name: string
  readonly id: string
  readonly givers: readonly string[]
}

/** What the core needs of its shell. */
export type Effect =
  | { readonly type: 'send'; readonly to: string; readonly message: Message }
  /** Revoke the leases of this node's serving processes, then report `readsEnded`. */
  | { readonly type: 'endReads'; readonly lease: Ended }
  /** Report `versionRead` at once, if the follower is to get a lease. */
  | { readonly type: 'readVersion'; readonly from: Sender; readonly request: MessageOf<'request'> }

export type Emit = (effect: Effect) => void

/** The name of a writer in promises. @param lineage changes when the database is replaced or recovered */
export const writerOf = (lineage: string, who: string): string => `${lineage}/${who}`

export const isOfLineage = (writer: string, lineage: string): boolean => writer.startsWith(writerOf(lineage, ''))

export const majorityOf = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1

export const areSameVoters = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((voter, at) => voter === b[at])
