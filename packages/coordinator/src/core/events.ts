import type { StoreWrite } from '@dbcluster/metadata'
import type {
  AcceptorEntry,
  Ballot,
  CopyPlan,
  DbClusterError,
  MetadataRecord,
  NodeInfo,
  NodeMessage,
  NodeMessageOf,
  ReplicaAssignment,
  Roster,
  RosterMember,
  StopRecord,
} from '@dbcluster/protocol'
import type { HostedReplicaRequest, ReplicaNews } from '@dbcluster/rqlite'
import type { CallerRequest, CallerResult } from './caller-requests.js'
import type { HostAnswer, HostQuestion, PortOffer } from './host-questions.js'

/** The stored state of a replica on this node. It is written before the replica's first file. */
export interface LocalReplica {
  readonly name: string
  readonly generation: number
  readonly clusterId: string
  readonly assignment: ReplicaAssignment
  /** Whether the replica may have files, from its node or from rqlited. If so, the replica only restarts from its existing state. */
  readonly spawned: boolean
  /** The number of the replica's current or last run (awake period). It only grows. */
  readonly run: number
  /** Whether the replica was put to sleep at the end of `run`. */
  readonly asleep: boolean
  /**
   * Absent for a member of the cluster. A new replica is `warm` until it gets the request to join, and then `joining` until a
   * placement lists it. A copy of a sleeping replica is `copy` until then.
   */
  readonly role?: 'warm' | 'joining' | 'copy'
  /** It has replaced a database, and its directory may still have the successor's name. */
  readonly takesName?: true
  /** If set, the reason why the replica is lost. A lost replica is never started again. */
  readonly lost?: string
  /** The lineage of the replica's data: how often its cluster had been recovered. @default 0 */
  readonly recovery?: number
  /** The replica's state when it last fell asleep. The record is valid only for the run that it names. */
  readonly stopped?: StopRecord
  /** A copy whose outcome this node does not know. The replica is held meanwhile. */
  readonly copy?: PendingCopy
  /** The replica takes part only in copies with a higher term. */
  readonly copyTerm?: number
  /** The outcome of the last copy, while the replica's files may still have the old voters. */
  readonly copied?: NonNullable<HostedReplicaRequest['copied']>
}

/** A copy of a sleeping replica, with this node's promise and vote on it. */
export interface PendingCopy extends Pick<NodeMessageOf<'DATABASE_COPY_VOTE'>, 'newcomer' | 'promised' | 'accepted'> {
  readonly plan: CopyPlan
}

/** This node's vote on the roster that follows the current one. */
export interface RosterVote {
  readonly epoch: number
  readonly promised: Ballot
  readonly accepted?: { readonly ballot: Ballot; readonly roster: Roster }
}

/** The counter of a node's store. `SetBack` uses it to detect an older copy of a disk. */
export interface NodeCount {
  readonly member: RosterMember
  readonly count: number
  /** The last processes of the node, each with the first count that it wrote. */
  readonly starts?: { id: string; first: number }[]
  /** Only in a node's own counter, while its disk is old and it waits for a majority or an operator. */
  readonly old?: OldDisk
}

/** What a node knows about its old disk. */
export interface OldDisk {
  /** Of the roster when the node found out. A later one shows that an operator has recovered the network. */
  readonly lineage: number
  /** The sum of the counts on the disk. */
  readonly seen: number
  /** The nodes whose disks are newer. */
  readonly newer: readonly string[]
}

/** Everything that must survive a restart, as read from the store. */
export interface Memory {
  readonly roster?: Roster | undefined
  readonly rosterVote?: RosterVote | undefined
  /** The first roster of a network that several founders open together. */
  readonly draft?: Roster | undefined
  /** Whether this store was ever removed from the roster. @default false */
  readonly wasRemoved?: boolean
  readonly acceptors: readonly AcceptorEntry[]
  readonly records: readonly MetadataRecord[]
  readonly replicas: readonly LocalReplica[]
  /** @default none */
  readonly counts?: readonly NodeCount[]
  /** An operator is emptying this node. @default false */
  readonly draining?: boolean
  /** The level of the network. @default 1 */
  readonly level?: number | undefined
}

/** All events that the core handles. The core does no I/O of its own. */
export type CoordinatorEvent =
  | HostAnswer
  | { readonly type: 'started'; readonly founder: boolean; readonly info: NodeInfo }
  | { readonly type: 'ticked' }
  /** This node's description has changed: for example, its addresses are known, or it is `stopping`. */
  | { readonly type: 'selfChanged'; readonly info: NodeInfo }
  | { readonly type: 'peerConnected'; readonly peerId: string }
  | { readonly type: 'peerDisconnected'; readonly peerId: string }
  /** The result of a peer's health check has changed. */
  | { readonly type: 'peerChecked'; readonly peerId: string; readonly healthy: boolean }
  | { readonly type: 'messageReceived'; readonly from: string; readonly message: NodeMessage }
  /** A request from a caller on this node. */
  | { readonly type: 'asked'; readonly askId: string; readonly request: CallerRequest }
  | (ReplicaNews & { readonly name: string; readonly clusterId: string })
  /** Queries wait at a closed gate. The gate sends one event for all of them, and repeats it while they wait. */
  | { readonly type: 'queryHeld'; readonly name: string }

/** The actions that the shell carries out, in order. A `persist` is on disk before any later `send`, `publish`, start or answer. */
export type CoordinatorEffect =
  | HostQuestion
  | { readonly type: 'persist'; readonly writes: readonly StoreWrite[] }
  | { readonly type: 'send'; readonly to: string; readonly message: NodeMessage }
  | { readonly type: 'publish'; readonly message: NodeMessage }
  | { readonly type: 'releasePorts'; readonly leaseKey: string }
  | ({ readonly type: 'startReplica' } & HostedReplicaRequest)
  /** New queries wait, even if others are in progress. With `endsTransactions`, open transactions have little time left. */
  | { readonly type: 'closeGate'; readonly name: string; readonly endsTransactions?: true }
  /** Queries pass, also the waiting ones. With `woke` the database was asleep, and its idle time starts at 0. */
  | { readonly type: 'openGate'; readonly name: string; readonly woke: boolean }
  /** The disk is an older copy, and cannot be used. The node must join again as a new node. */
  | { readonly type: 'diskIsOld' }
  | { readonly type: 'levelRose'; readonly level: number }
  /** The network is at a level that this node does not know: the node must stop. */
  | { readonly type: 'networkIsNewer'; readonly error: DbClusterError }
  /** Reserves these ports for the replica. */
  | { readonly type: 'keepPorts'; readonly name: string; readonly ports: PortOffer }
  /** Frees the ports of a sleeping replica. Other replicas get them only when no other ports are free. */
  | { readonly type: 'restPorts'; readonly name: string; readonly ports: PortOffer }
  /** The answer to a caller on this node. */
  | { readonly type: 'answer'; readonly askId: string; readonly result: CallerResult }
  | { readonly type: 'recordChanged'; readonly record: MetadataRecord }
  | { readonly type: 'rosterChanged'; readonly roster: Roster }
  | LogEffect

/** A line in the log of this node. */
export interface LogEffect {
  readonly type: 'log'
  readonly level: 'info' | 'warn' | 'error' | 'debug'
  readonly message: string
  readonly fields: Readonly<Record<string, unknown>>
}
