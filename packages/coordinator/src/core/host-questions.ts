import type { ContentHash, DbClusterError, ReplicaAssignment, StopRecord } from '@dbcluster/protocol'
import type { RaftPeer, RemovalReason, ReplicaDirectory } from '@dbcluster/rqlite'

/** The view of a local rqlited: where its log ends, and which voters its configuration lists. */
export interface RaftSeen {
  readonly raftId: string
  readonly isLeader: boolean
  /** Undefined while no leader is known. */
  readonly leaderId?: string | undefined
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  readonly commitIndex: number
  readonly voters: readonly RaftPeer[]
  /** The database is idle, and the host has answered from memory. */
  readonly rests?: boolean
  /** The size of its SQLite database. */
  readonly dataBytes?: number
}

/** A directory of a replica, found on disk. */
export type FoundReplica = Pick<ReplicaDirectory, 'name' | 'member'>

/** Where leased ports are, before they become an assignment. */
export type PortOffer = Pick<ReplicaAssignment, 'host' | 'httpPort' | 'raftPort'>

/** The Raft ports of one host that a database has used. */
export interface PortHistory {
  /** Those of one replica. It takes one of them before a new one. */
  readonly own: readonly number[]
  /** Those of the other replicas. */
  readonly barred: readonly number[]
}

/** Which ports a lease should have. */
export interface PortWish {
  readonly preferred?: Pick<PortOffer, 'httpPort' | 'raftPort'> | undefined
  readonly history?: PortHistory | undefined
}

/** One awake period of a replica here. */
export interface ReplicaRun {
  readonly name: string
  readonly clusterId: string
  readonly run: number
}

/** The request of an operator, and the node that has it. */
interface Survey {
  readonly recoverId: string
  readonly from: string
}

/**
 * What the core asks of its machine. Each question is an effect with the fields of the parameter. The event `answered` carries
 * the question, and what is returned here.
 */
export interface HostQuestions {
  /** For an offer. Fails with `PORTS_EXHAUSTED`. */
  leasePorts(about: PortWish & { readonly leaseKey: string }): PortOffer
  /** The same for a replica that is about to start. */
  findPorts(about: ReplicaRun & PortWish & { readonly leaseKey: string }): PortOffer
  /** Whether the newest snapshot of a sleeping replica names its voters. */
  checkSnapshot(about: ReplicaRun): boolean
  /** Stops the process, then sets its directory aside. Fails for want of room or rights. */
  removeReplica(about: RemovalReason & Pick<ReplicaRun, 'name' | 'clusterId'>): void
  /** Operations in progress behind its gate, and the time since the last one. `eviction`: a node needs its place. */
  checkIdle(about: ReplicaRun & { readonly eviction?: { readonly askedBy: string; readonly idleForMs: number } }): {
    readonly inFlight: number
    readonly idleMs: number
  }
  /**
   * Closes the gate, then reads the view of the local rqlited; undefined when that does not answer. `busy`: a query is in progress, or was
   * within `idleForMs`, and the gate stays open. With `drains` the gate is closed already, and queries that wait at it do not count.
   */
  holdQueries(
    about: ReplicaRun & { readonly attempt: number; readonly idleForMs: number; readonly drains?: true },
  ): RaftSeen | 'busy' | undefined
  /** Stops it once it has applied this index. Without a record it did not stop where it was to. */
  sleepReplica(about: ReplicaRun & { readonly lastIndex: number }): StopRecord | undefined
  /** What its file holds; undefined when the database wakes before that is known. */
  hashContent(about: ReplicaRun): ContentHash | undefined
  /**
   * With `prove` by a read through Raft. Undefined when rqlited does not answer, or cannot prove it. `wanted`: replicas, where an operator asks
   * for another number.
   */
  lookAtRaft(about: ReplicaRun & { readonly prove: boolean; readonly wanted?: number }): RaftSeen | undefined
  /** Whether a replica of this database is reached from here at a newcomer's address. */
  dialReplica(
    about: ReplicaRun & { readonly repairId: string; readonly host: string; readonly raftPort: number },
  ): boolean
  /** Makes the way of a newcomer short: it is sent the database, and not all that led to it. */
  shortenLog(about: ReplicaRun): void
  /**
   * Through the cluster's leader; answered once that is committed. With `whenQuiet`, queries wait meanwhile, and it fails with
   * `CONFLICT` if those in progress do not end soon.
   */
  removeVoter(about: ReplicaRun & { readonly raftId: string; readonly whenQuiet?: boolean }): void
  /** For an operator who may recover the database from here; undefined when rqlited does not answer. */
  surveyReplica(about: Omit<ReplicaRun, 'run'> & Survey): RaftSeen | undefined
  /** The directories of replicas on this machine, but for those with these names. */
  findReplicas(about: { readonly except: readonly string[] }): readonly FoundReplica[]
}

type Asked = keyof HostQuestions

/** The effects that ask this machine something. */
export type HostQuestion<T extends Asked = Asked> = {
  readonly [P in T]: { readonly type: P } & Parameters<HostQuestions[P]>[0]
}[T]

/** The outcome of a question: an answer, or an error. */
export type HostAnswer<T extends Asked = Asked> = {
  readonly [P in T]: {
    readonly type: 'answered'
    readonly question: HostQuestion<P>
    readonly answer?: ReturnType<HostQuestions[P]> | undefined
    readonly error?: DbClusterError | undefined
  }
}[T]
