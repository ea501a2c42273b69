import type { ContentHash, DbClusterError, Decree, ReplicaAssignment, StopRecord } from '@dbcluster/protocol'
import type { LogPosition, RaftPeer, RemovalReason, ReplicaDirectory, Verified } from '@dbcluster/rqlite'

/** The position of a snapshot that is past the entry that was asked for. */
interface LaterSnapshot {
  readonly ahead: LogPosition
}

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

/** A host and a pair of leased ports, before they are assigned to a replica. */
export type PortOffer = Pick<ReplicaAssignment, 'host' | 'httpPort' | 'raftPort'>

/** The Raft ports of one host that a database has used. */
export interface PortHistory {
  /** The ports that this replica has used. It prefers them to a new port. */
  readonly own: readonly number[]
  /** The ports of the other replicas, which this replica must not use. */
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

/** A replica of a database that is being created. */
interface NewReplica extends ReplicaRun {
  readonly decree: Decree
  readonly assignment: ReplicaAssignment
  readonly voters: readonly RaftPeer[]
  /** Whether rqlited is known to open the seed. */
  readonly isChecked: boolean
}

/** Identifies an operator's request for a recovery, and the node that handles it. */
interface Survey {
  readonly recoverId: string
  readonly from: string
}

/**
 * The questions that the core can ask the local host. Each method describes one effect, which has the fields of the parameter.
 * The shell responds with the event `answered`, which carries the question and the method's result.
 */
export interface HostQuestions {
  /** Leases ports for an offer. Fails with `PORTS_EXHAUSTED`. */
  leasePorts(about: PortWish & { readonly leaseKey: string }): PortOffer
  /** Leases ports for a replica that is about to start. */
  findPorts(about: ReplicaRun & PortWish & { readonly leaseKey: string }): PortOffer
  /** Writes and syncs the files of a replica of a new database. */
  writeReplica(about: NewReplica): StopRecord
  /** Gives the directory of a successor the name of the database that it has replaced. */
  renameReplica(about: ReplicaRun): void
  /** The Raft term in the files of a sleeping replica. Fails if they rule a copy out. */
  checkCopy(about: ReplicaRun & { readonly raftId: string; readonly newcomer: string; readonly from: string }): number
  /** Fetches and syncs the files of the sleeping replica on the node `source`, for the new replica `raftId`. */
  fetchCopy(
    about: ReplicaRun & {
      readonly raftId: string
      readonly source: string
      readonly decree: Decree
      readonly stopped: StopRecord
      readonly recovery: number
      readonly from: string
    },
  ): true
  /** Ends the read leases of all nodes on a sleeping database with these voters. */
  endLeases(about: ReplicaRun & { readonly newcomer: string; readonly voters: readonly RaftPeer[] }): true
  /** Whether the newest snapshot of a sleeping replica names its voters. */
  checkSnapshot(about: ReplicaRun): boolean
  /** Stops the process, then moves its directory into quarantine. Fails if disk space or permissions are missing. */
  removeReplica(about: RemovalReason & Pick<ReplicaRun, 'name' | 'clusterId'>): void
  /** The replica's operations in progress, and the time since the last one. `eviction` is set when a node needs the replica's place. */
  checkIdle(about: ReplicaRun & { readonly eviction?: { readonly askedBy: string; readonly idleForMs: number } }): {
    readonly inFlight: number
    readonly idleMs: number
  }
  /**
   * Closes the gate, then reads the status of the local rqlited; undefined if rqlited does not answer. Returns `busy` and leaves
   * the gate open if a query is running, or ran within `idleForMs`. With `drains`, the gate is already closed, and only running
   * queries count.
   */
  holdQueries(
    about: ReplicaRun & { readonly attempt: number; readonly idleForMs: number; readonly drains?: true },
  ): RaftSeen | 'busy' | undefined
  /** Stops the replica once it has applied `lastIndex`. Returns undefined if the replica did not stop cleanly at that index. */
  sleepReplica(about: ReplicaRun & { readonly lastIndex: number }): StopRecord | undefined
  /** Ends the process of a replica that is lost. */
  haltReplica(about: ReplicaRun): void
  /**
   * Verifies the files of a replica, and mends what it can; undefined if the replica starts or stops. `stopped` is the record of a
   * sleeping replica. `askId` or `repairId` names who waits for the answer.
   */
  verifyReplica(
    about: ReplicaRun & {
      readonly period: string
      readonly stopped: StopRecord | undefined
      readonly askId?: string
      readonly scrub?: 'routine' | 'now' | undefined
      readonly isForRead?: true | undefined
      readonly repairId?: string
    },
  ): Verified | undefined
  /**
   * Hashes the rows of a replica; undefined if a sleeping one wakes first. An awake one is hashed at the committed entry `at`. If its
   * snapshot is later, the answer is the position of that snapshot.
   */
  hashContent(
    about: ReplicaRun & { readonly period: string; readonly at: LogPosition; readonly isAwake: boolean },
  ): ContentHash | LaterSnapshot | undefined
  /**
   * Reads rqlited's view of its cluster; undefined if that fails. With `prove`, a read through Raft confirms the view. `wanted`
   * is the new replication factor, if an operator has requested one.
   */
  lookAtRaft(about: ReplicaRun & { readonly prove: boolean; readonly wanted?: number }): RaftSeen | undefined
  /** Answers when a replica that rests is used again, or stops. Its view of its cluster stays the same until then. */
  awaitActivity(about: ReplicaRun): void
  /** Whether this node can reach a new replica of the database at this address. */
  dialReplica(
    about: ReplicaRun & { readonly repairId: string; readonly host: string; readonly raftPort: number },
  ): boolean
  /** Truncates the leader's log, so that a new replica gets a snapshot instead of all past entries. */
  shortenLog(about: ReplicaRun): void
  /**
   * Removes a voter through the leader, and answers when the change is committed. With `whenQuiet`, new queries wait meanwhile,
   * and the removal fails with `CONFLICT` if running queries do not end soon.
   */
  removeVoter(about: ReplicaRun & { readonly raftId: string; readonly whenQuiet?: boolean }): void
  /** Reads the replica's status for an operator who may recover the database from it; undefined if rqlited does not answer. */
  surveyReplica(about: Omit<ReplicaRun, 'run'> & Survey): RaftSeen | undefined
  /** Lists the directories of replicas on this machine, except those with the given names. */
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
