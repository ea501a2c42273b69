import type { Decree, FileRequest, Logger, ReplicaAssignment, SettingValues, StopRecord } from '@dbcluster/protocol'
import type { ReplicaStart } from '../arguments/replica-spec.js'
import type { ReplicaTiming, TimingProfile } from '../arguments/timing.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import type { RqliteClient, RqliteClientInit } from '../client/rqlite-client.js'
import type { Elections } from '../elections/elections.js'
import type { Leadership } from '../elections/leadership.js'
import type { ReplicaLogs } from '../history/replica-logs.js'
import type { ReplicaIntegrity } from '../integrity/replica-integrity.js'
import type { Damage } from '../integrity/verified.js'
import type { RaftView } from '../internals/raft-view.js'
import type { ProcessHost } from '../process/process-host.js'
import type { Proof } from '../proof/replica-proof.js'
import type { ReplicaSecurity } from '../security/replica-security.js'
import type { ReplicaDirectory } from './inspect.js'
import type { FetchFile, Seeds } from './seeds/seeds.js'
import type { SeedPace } from './seeds/send-seed.js'
import type { NewReplica } from './seeds/write-replica.js'
import type { CopiedVoters, SleeperCopies } from './sleeper-copies.js'
import type { Sleepers } from './sleepers.js'
import type { SnapshotPolicy } from './snapshots/snapshot-keeper.js'
import type { BetweenViews } from './snapshots/snapshots.js'

/** Settings of a host. */
export interface ReplicaHostInit {
  /** Each database gets a directory of its own in it. */
  readonly dataDir: string
  readonly binary: RqliteBinary
  readonly timing: TimingProfile | ReplicaTiming
  /** The local address on which Raft listens. @default the host of each assignment */
  readonly raftListenHost?: string
  /** The time that a directory gets when it is set aside. @default that of this machine */
  readonly dateMs?: () => Promise<number>
  /**
   * With less free room than this under `dataDir`, replicas are stopped, and start again once there is twice as much.
   * @default 16 MiB
   */
  readonly roomFloorBytes?: number
  /** When replicas that run are due for a snapshot. @default rqlited's own: 4 MiB of WAL or 8,192 log entries */
  readonly snapshots?: Partial<SnapshotPolicy>
  /**
   * A replica keeps its whole log until the first `ReplicaLogs.hold`, but at most for 10 minutes after its start. Set it where the node
   * ships history. @default false
   */
  readonly holdsLogs?: boolean
}

/** Where the ports of a replica that is known from before are taken, and given back. */
export interface ReplicaPorts {
  reserve(name: string, ports: { readonly httpPort: number; readonly raftPort: number }): unknown
  release(name: string): void
}

/** What a host works with. The checks of an rqlited run a host without the optional ones. */
export interface ReplicaHostComponents {
  /** Resolves when nobody reads a replica's SQLite file: until then its rqlited is neither stopped nor started. */
  readonly releaseFile: (path: string) => Promise<unknown>
  /**
   * Takes back what a sleeper has pledged to a shared log, before it starts or is checked for a copy. It may take deltas meanwhile.
   * Its result is undefined if there is nothing to wait for, and rejects if the replica must stay asleep. @default it has no pledges
   */
  readonly beforeLeavingSleep?: (name: string, isRecovery?: boolean) => Promise<void> | undefined
  /** Fits snapshots between the private views of a file. @default there are none */
  readonly betweenViews?: BetweenViews
  /** Each change of voters follows a `proveVoters`. That waits for this function, and fails with it. */
  readonly beforeVotersChange: (name: string, committed: RaftView) => Promise<void>
  /** Starts the elections of the replicas, and pauses idle leaders. @default Raft's timers start elections */
  readonly elections?: Elections
  /** Reads numbers from the SQLite file of a running replica; no rows if the table is missing. Without it, the host polls. */
  readonly readRows?: (
    file: { readonly path: string; readonly run: string },
    sql: string,
  ) => readonly (readonly number[])[]
  /** Called for each HTTP request to the rqlited of a replica. */
  readonly onRequest?: RqliteClientInit['onRequest']
  readonly logger: Logger
  readonly ports: ReplicaPorts
  readonly security: ReplicaSecurity
  /** How fast the file that a database begins from is brought to other nodes. */
  readonly pace: () => SeedPace
  /** Reaches `serveFile` of another node. */
  readonly fetchFile: FetchFile
  /** Where rqlited processes are started. */
  readonly processes: ProcessHost
}

/** A replica that the host should start. */
export interface HostedReplicaRequest {
  readonly name: string
  readonly decree: Decree
  readonly assignment: ReplicaAssignment
  readonly start: ReplicaStart
  /**
   * The recovery of its cluster that a newcomer comes into, or that this start makes. A member that comes back is of the
   * recovery that its directory records. @default 0
   */
  readonly recovery?: number
  /** The outcome of a copy that the directory may not have yet. */
  readonly copied?: CopiedVoters
  /**
   * Its position among the replicas of its database that all start now, from 0. The first stands for election as soon as a
   * majority is up.
   */
  readonly rank?: number
  /** It is the last copy, so it starts unless its rows are known to be wrong. */
  readonly despiteDamage?: boolean
  /** The claims of the proof that it contradicts are those of a damaged leader. */
  readonly overrules?: boolean
}

/** What becomes of a replica that a host was asked to run; each any number of times. */
export type ReplicaNews =
  /** It serves: a read through Raft worked. Its directory is of this recovery. A newcomer waits, and names none. */
  | { readonly type: 'replicaReady'; readonly recovery?: number }
  /** `cause`: another program has its ports, or the disk is full. `disputes`: its proof has failed, also after a replay. */
  | {
      readonly type: 'replicaFailed'
      readonly error: string
      readonly cause?: 'portsTaken' | 'noRoom'
      readonly disputes?: true
    }
  /** It was not started, because its files do not match their checksums. */
  | { readonly type: 'replicaDamaged'; readonly damage: Damage }
  /** Its directory is not the one it left: it was not started, and must be removed as a voter and added again. */
  | { readonly type: 'replicaLost'; readonly reason: string }
  /** A write has found that an import sealed the database. A pending seal ends with its import. After a final one, the database must be deleted. */
  | { readonly type: 'replicaSealed'; readonly isPending?: boolean }

export type HostedReplicaListener = (news: ReplicaNews) => void

/** Why a replica is removed. */
export interface RemovalReason {
  /** Of the replica: its directory may still have the name that it had as a successor. @default it has its own */
  readonly clusterId?: string
  /** For people. */
  readonly reason: string
  /** The generation of its database that has ended: `removedReplicas` finds what it held then. */
  readonly ended?: number | undefined
  /** The settings of the generation that has ended. They are kept with its files. */
  readonly settings?: SettingValues | undefined
  /** This node has missed those settings, so the copies of other nodes come first. */
  readonly lostSettings?: boolean
  /** Its voters after a copy, which its stop record on disk lacks. */
  readonly voters?: CopiedVoters['voters']
  /** A majority of its cluster holds all that it held: what is kept of it goes first when the disk is full. */
  readonly replaced?: boolean | undefined
}

/** Stops a replica when nothing is under way on it. */
export type WhenQuiet = (name: string, stop: () => Promise<void>) => Promise<void>

/** A replica as the query path uses it. */
export interface HostedReplica {
  /** Absolute path of the SQLite file that its rqlited writes. */
  readonly file: string
  readonly client: RqliteClient
  readonly raftId: string
  readonly clusterId: string
  /** Of its rqlited, while there is one. */
  readonly pid?: number | undefined
  /** Names this run of its process, on this node for good: what was learnt of another one is void. */
  readonly incarnation: string
  /** Undefined on a host without elections. */
  readonly leadership?: Leadership | undefined
  /** Shows that its file has all that it has applied. Without it, writes get no proof. */
  readonly proof?: Proof | undefined
  /** For how long its rqlited is known to have been applying one write; 0 if it is not. It sends no request. */
  readonly writeRunningMs?: () => number
}

/** The end of an awake period. */
export interface PlannedStop {
  readonly run: number
  /** Where the leader's log ended. @default 0 */
  readonly lastIndex?: number
}

/** Makes replicas by writing their files. */
export interface NewReplicas {
  /** Writes a sleeping replica. Its files are on disk when this resolves. */
  write(replica: NewReplica): Promise<StopRecord>
  /** Gives the directory of a successor the name of its database. It can be repeated. */
  rename(replica: { readonly name: string; readonly clusterId: string }): Promise<void>
  readonly copies: SleeperCopies
  /** Answers the `fetchFile` of another host. */
  serveFile(request: FileRequest): Promise<Uint8Array>
}

/** Runs the rqlited processes of one node, one for each database that has a replica here. */
export interface ReplicaHost {
  readonly logs: ReplicaLogs
  readonly newReplicas: NewReplicas
  readonly integrity: ReplicaIntegrity
  readonly sleepers: Sleepers
  /** Resolves when the status of a replica may have changed: at once, unless it rests. */
  untilActive(name: string): Promise<void>
  /** Starts it, after ending what runs of it. What a planned stop left is void before its process can exist. */
  start(request: HostedReplicaRequest, listener: HostedReplicaListener): void
  /**
   * The planned stop of an awake period: a snapshot, so that nothing is evaluated again at the next start, then SIGTERM.
   * Before that it waits a moment for the entry at which the leader's log ended. Nothing may be writing to the database.
   * @returns how it stood, if its file on disk holds all that it knew: then
   * its file may be read while it sleeps. Undefined where it had not applied everything
   */
  sleep(name: string, about: PlannedStop): Promise<StopRecord | undefined>
  /** Stops the process; ports and directory stay as they are. */
  halt(name: string): Promise<void>
  /** Stops the process, sets its directory aside and frees its ports. A replica that isn't here is no error. */
  remove(name: string, why: RemovalReason): Promise<void>
  get(name: string): HostedReplica | undefined
  /**
   * Lets the SQLite file of a replica be read for as long as that takes. Snapshots wait meanwhile: they would wait for the
   * end of the read too, and all writes with them. The signal is aborted when the replica has to stop.
   * @throws DbClusterError `NOT_REPLICA`; `DATABASE_UNAVAILABLE` if what was read may lack a write
   */
  readFile<T>(name: string, read: (path: string, stopping: AbortSignal) => Promise<T>): Promise<T>
  /**
   * What the local rqlited knows of Raft; undefined when none answers.
   * @param mayLag the status of an idle follower may lack the writes of the last second, and any status the last snapshot
   */
  view(name: string, mayLag?: boolean): Promise<RaftView | undefined>
  /**
   * What the local rqlited knew of Raft before a read through Raft that worked: its voters are those of a configuration
   * that is committed, as of its last log index. Also of a follower. Undefined when no leader could be read through.
   */
  proveVoters(name: string): Promise<RaftView | undefined>
  /**
   * Removes a voter through the local rqlited, or the leader that it follows; resolves once that is committed.
   * @throws DbClusterError what rqlited answers
   */
  removeVoter(name: string, raftId: string): Promise<void>
  /**
   * Whether this node reaches a process on a Raft port.
   * @param name a database with a running replica here. The process must show its certificate. @default any process will do
   */
  dial(host: string, raftPort: number, name?: string): Promise<boolean>
  /** Whether the newest snapshot of a stopped replica names its voters. Only then can a start correct their addresses. */
  hasVotersInSnapshot(name: string): Promise<boolean>
  /** Leaves so little of the log that a newcomer is sent the database instead. Where that fails it takes longer. */
  shortenLog(name: string): Promise<void>
  /** Absolute path of the SQLite file of a replica, whether it runs or sleeps. */
  file(name: string): string
  /** The files on this node that databases may begin from. */
  readonly seeds: Pick<Seeds, 'bytes' | 'progress'>
  /**
   * What the last planned stop left; undefined once the replica was started again, or when it wasn't planned.
   * Its term and its index count the deltas since. It has no checksum while those are in a WAL.
   */
  stopRecord(name: string): Promise<StopRecord | undefined>
  /** Every replica's directory on this node's disk, known to anybody or not. @param except names that are left out */
  inspect(except?: readonly string[]): Promise<readonly ReplicaDirectory[]>
  /**
   * Stops all by plan, each after a snapshot, and waits until they are gone. Ports stay theirs. None is started any more.
   * @param whenQuiet calls `stop` when the replica may go. @default at once
   * @param unadopted replicas whose processes may have outlived an earlier run of this node. Those that it has not started are stopped too
   */
  stopAll(whenQuiet?: WhenQuiet, unadopted?: readonly string[]): Promise<void>
}
