import type { StoreWrite } from '@dbcluster/metadata'
import type {
  AcceptorEntry,
  Ballot,
  DbClusterError,
  MetadataRecord,
  NodeInfo,
  NodeMessage,
  ReplicaAssignment,
  Roster,
  RosterMember,
  StopRecord,
} from '@dbcluster/protocol'
import type { HostedReplicaRequest, ReplicaNews } from '@dbcluster/rqlite'
import type { CallerRequest, CallerResult } from './caller-requests.js'
import type { HostAnswer, HostQuestion, PortOffer } from './host-questions.js'

/** What this node remembers of a replica it hosts; on disk before its rqlited is first spawned. */
export interface LocalReplica {
  readonly name: string
  readonly generation: number
  readonly clusterId: string
  readonly assignment: ReplicaAssignment
  /** Its rqlited was spawned once: from then on it only ever restarts with the state it has. */
  readonly spawned: boolean
  /** The awake period that it is in, or was in last; only grows. */
  readonly run: number
  /** It was stopped by plan at the end of `run`. */
  readonly asleep: boolean
  /**
   * `warm`: a newcomer that is a member of nothing. `joining`: a newcomer that got the request to join, and that no placement has held
   * yet. Absent: a member.
   */
  readonly role?: 'warm' | 'joining'
  /** Why its directory counts as lost: it is never started again. Absent: it does not. */
  readonly lost?: string
  /** The recovery of its cluster that its directory belongs to. @default 0 */
  readonly recovery?: number
  /** How it stood when it last fell asleep; it holds for the run that it names. */
  readonly stopped?: StopRecord
}

/** This node's vote on the roster that follows the current one. */
export interface RosterVote {
  readonly epoch: number
  readonly promised: Ballot
  readonly accepted?: { readonly ballot: Ballot; readonly roster: Roster }
}

/** How far a node has counted with the store that it has. */
export interface NodeCount {
  readonly member: RosterMember
  readonly count: number
}

/** Everything that must survive a restart, as read from the store. */
export interface Memory {
  readonly roster?: Roster | undefined
  readonly rosterVote?: RosterVote | undefined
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

/** Everything that can happen to a coordinator. Nothing else is read. */
export type CoordinatorEvent =
  | HostAnswer
  | { readonly type: 'started'; readonly founder: boolean; readonly info: NodeInfo }
  | { readonly type: 'ticked' }
  /** This node's description has changed: for example, its addresses are known, or it is `stopping`. */
  | { readonly type: 'selfChanged'; readonly info: NodeInfo }
  | { readonly type: 'peerConnected'; readonly peerId: string }
  | { readonly type: 'peerDisconnected'; readonly peerId: string }
  /** The network's checks of a peer came to another conclusion. */
  | { readonly type: 'peerChecked'; readonly peerId: string; readonly healthy: boolean }
  | { readonly type: 'messageReceived'; readonly from: string; readonly message: NodeMessage }
  /** By a caller on this node. */
  | { readonly type: 'asked'; readonly askId: string; readonly request: CallerRequest }
  | (ReplicaNews & { readonly name: string; readonly clusterId: string })
  /** A query waits at a closed gate. Report once for any number of them, and again while they wait. */
  | { readonly type: 'queryHeld'; readonly name: string }

/** What the shell is to do, in order. A `persist` is on disk before any later `send`, `publish`, start or answer. */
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
  /** This node can do nothing with its disk any more: it goes on as a new node. */
  | { readonly type: 'diskIsOld' }
  | { readonly type: 'levelRose'; readonly level: number }
  /** The network is at a level that this node does not know: the node must stop. */
  | { readonly type: 'networkIsNewer'; readonly error: DbClusterError }
  /** These are the ports of this replica: no other one gets them. */
  | { readonly type: 'keepPorts'; readonly name: string; readonly ports: PortOffer }
  /** This replica sleeps. Others get its ports when no other ones are free. */
  | { readonly type: 'restPorts'; readonly name: string; readonly ports: PortOffer }
  /** To a caller on this node. */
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
