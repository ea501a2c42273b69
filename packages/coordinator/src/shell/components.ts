import type { KeyValueStore } from '@dbcluster/metadata'
import type { Network } from '@dbcluster/network'
import type { ContentHash, DbClusterError, Logger, NodeInfo, StopRecord } from '@dbcluster/protocol'
import type { LogPosition, ReplicaNews, Verified } from '@dbcluster/rqlite'
import type { CoordinatorEffect } from '../core/events.js'
import type { FoundReplica, HostAnswer, PortOffer, PortWish, RaftSeen } from '../core/host-questions.js'
import type { WrittenFiles } from '../core/written-files.js'

/** The effects of one or more types. */
export type EffectOf<T extends CoordinatorEffect['type']> = Extract<CoordinatorEffect, { readonly type: T }>

/** How nodes speak to each other. */
export type Messenger = Pick<
  Network,
  | 'peerId'
  | 'connectedPeers'
  | 'notify'
  | 'publish'
  | 'handleMessages'
  | 'subscribe'
  | 'onPeerConnected'
  | 'onPeerDisconnected'
  | 'onHealthChanged'
>

/** Where ports come from. */
export interface PortSource {
  /** The name or address at which other nodes reach this node's ports. */
  readonly host: string
  /** @throws DbClusterError `PORTS_EXHAUSTED` */
  lease(leaseKey: string, wish?: PortWish): PromiseLike<PortOffer>
  release(leaseKey: string): void
  /** Reserves the ports for this database's replica. @throws DbClusterError `CONFLICT` if another replica has them */
  keep(name: string, ports: PortOffer): void
  /** Frees the ports of a sleeping replica. Other replicas get these ports last. */
  rest(name: string, ports: PortOffer): void
}

/** The gates of this node's replicas. Every operation passes the gate of its replica, and waits while that is closed. */
export interface QueryGates {
  /** Operations in progress, and the time since the last one (0 while there is one). */
  activity(name: string): { readonly inFlight: number; readonly idleMs: number }
  /** Closes the gate if it has been idle for this long. @returns whether it is closed */
  hold(name: string, idleForMs: number): boolean
  /** Closes the gate, even while operations are in progress. With `endsTransactions`, open transactions have little time left. */
  close(name: string, endsTransactions?: boolean): void
  /** Opens the gate, and lets waiting queries pass. `woke`: the database was asleep. */
  open(name: string, passed: { readonly woke: boolean }): void
  /**
   * Holds new operations, and does the work when those in progress have ended.
   * @throws DbClusterError `CONFLICT` if they do not end soon
   */
  whenQuiet(name: string, work: () => PromiseLike<void>): PromiseLike<void>
  /** Calls the listener when the first query waits at a gate, and periodically while any query waits. */
  onHeld(listener: (name: string) => void): () => void
}

/** Runs the rqlited processes. `HostQuestions` in the core documents the requests and their answers. */
export interface ReplicaHost {
  start(request: Omit<EffectOf<'startReplica'>, 'type'>, tell: (news: ReplicaNews) => void): void
  readonly newReplicas: {
    write(replica: EffectOf<'writeReplica'>): PromiseLike<StopRecord>
    rename(replica: EffectOf<'renameReplica'>): PromiseLike<void>
    readonly copies: {
      check(replica: EffectOf<'checkCopy'>): PromiseLike<number>
      fetch(replica: EffectOf<'fetchCopy'>): PromiseLike<true>
    }
  }
  readonly integrity: {
    verify(
      replica: Pick<EffectOf<'verifyReplica'>, 'name' | 'stopped'> & { readonly takesSnapshot: boolean },
    ): PromiseLike<Verified | undefined>
  }
  /** Ends the process of a replica, and keeps its directory. */
  halt(name: string): PromiseLike<void>
  /** Removes the replica, and frees its ports. */
  remove(name: string, why: Omit<EffectOf<'removeReplica'>, 'type' | 'name'>): PromiseLike<void>
  view(name: string, mayLag?: boolean): PromiseLike<RaftSeen | undefined>
  /** Resolves when a replica no longer rests. */
  untilActive(name: string): PromiseLike<void>
  /** Like `view`, but a read through Raft proves that the configuration is committed. */
  proveVoters(name: string): PromiseLike<RaftSeen | undefined>
  sleep(name: string, about: { readonly run: number; readonly lastIndex: number }): PromiseLike<StopRecord | undefined>
  removeVoter(name: string, raftId: string): PromiseLike<void>
  dial(host: string, raftPort: number, name?: string): PromiseLike<boolean>
  /** Whether the newest snapshot lists the replica's voters. */
  hasVotersInSnapshot(name: string): PromiseLike<boolean>
  shortenLog(name: string): PromiseLike<void>
  inspect(except?: readonly string[]): PromiseLike<readonly FoundReplica[]>
}

/** The clocks and timers of a coordinator. */
export interface CoordinatorClock {
  nowMs(): number
  /** Milliseconds since 1970. */
  wallMs(): number
  /** The time that the clocks of a majority have reached; 0 if that is unknown. */
  reachedMs(): number
  /** Calls back once after the delay. The returned function cancels the call. */
  callAfter(delayMs: number, callback: () => void): () => void
}

/** Everything a coordinator works with. */
export interface CoordinatorComponents {
  /** Stores the state that must survive a restart. */
  readonly store: Pick<KeyValueStore, 'entries' | 'write'>
  readonly messenger: Messenger
  readonly ports: PortSource
  readonly replicas: ReplicaHost
  readonly gates: QueryGates
  /** @default sleeping replicas take no writes */
  readonly files?: WrittenFiles
  /** Hashes the content of a sleeping replica; undefined if it wakes meanwhile. */
  readonly hashContent: (name: string) => PromiseLike<ContentHash | undefined>
  /** Hashes an awake replica at a committed entry. */
  readonly hashAt: (name: string, at: LogPosition) => PromiseLike<HostAnswer<'hashContent'>['answer']>
  /** Ends the read leases of all nodes on a sleeping database. */
  readonly endLeases: (database: EffectOf<'endLeases'>) => PromiseLike<true | undefined>
  readonly clock: CoordinatorClock
  readonly logger: Logger
  /** Unguessable hex characters, two for each byte. */
  randomHex(bytes: number): string
  /** The incarnation of the store: 16 hex characters, chosen when the store was created. */
  readonly incarnation: string
  /** What this node publishes about itself. */
  describeSelf(): NodeInfo
  /** Called when the store refused a write. The coordinator then stops working; a new one continues from what is on disk. */
  readonly onStoreFailed: (error: DbClusterError) => void
  /** Called when this machine runs on an older copy of its disk: the node must start again with an empty store. */
  readonly onDiskIsOld: () => void
  /** Called when the level of the network has risen and the store holds it. */
  readonly onLevelRose: (level: number) => void
  /** Called when the network is at a level that this node does not know: the node must stop. */
  readonly onNetworkIsNewer: (error: DbClusterError) => void
}
