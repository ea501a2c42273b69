import type { LogEntry, LogRead } from '@dbcluster/protocol'
import type { StoredReader } from './stored-commands.js'

/** Which part of a log to read. */
export interface LogRange {
  /** The read begins with the next index. */
  readonly afterIndex: number
  /** The read ends before the command that would exceed this. It has at least one command, if there is one. */
  readonly maxBytes: number
  readonly signal?: AbortSignal | undefined
}

/** The lineage in which indexes count. A recovery from one replica uses indexes again. */
export interface LogOrigin {
  readonly clusterId: string
  readonly recovery: number
}

/** A part of a replica's log. `throughIndex` is below `afterIndex` if the replica has not come that far. */
export interface ReplicaLogRead extends LogRead, LogOrigin {
  /** It leads, and has applied all entries of earlier leaders. A leader that lost contact may report this for 10 s more. */
  readonly isLeader: boolean
  readonly isAsleep: boolean
}

/** A copy of a database that holds exactly the entries up to an index. */
export interface ReplicaImage extends LogOrigin {
  readonly index: number
}

/** Where an image goes. */
export interface ImageRequest {
  /** Path of the copy, in a directory that exists. */
  readonly to: string
  readonly signal?: AbortSignal | undefined
}

/** An entry to replay. */
export interface ReplayEntry extends LogEntry {
  /** The `application_id` that the database had after it. With another one, the replay fails. @default not checked */
  readonly dataVersion?: number
}

/** What to replay, and onto which image. */
export interface ReplayRequest {
  /** A SQLite file without a write-ahead log, which nobody has open. A file of 0 bytes is an empty database. It may be gone after a failure. */
  readonly file: string
  /** As the database had them. */
  readonly foreignKeys: boolean
  /** The commands that follow the image, in the order of their indexes. */
  readonly entries: AsyncIterable<ReplayEntry> | Iterable<ReplayEntry>
  readonly signal?: AbortSignal | undefined
  /** Called with the number of entries that are applied so far. */
  readonly onProgress?: ((entries: number) => void) | undefined
}

/** The Raft logs of a host's replicas, as a source of history. An image and the entries after its index give each later state. */
export interface ReplicaLogs {
  /**
   * Reads committed commands that may write: of a running replica in any role, or of a sleeping one.
   * @returns undefined when there is no such replica, or it is starting or stopping
   * @throws Error when the log is damaged; the reason of the signal
   */
  read(name: string, range: LogRange): Promise<ReplicaLogRead | undefined>
  /** Reads all that a replica has stored, committed or not. It needs no leader. @throws Error if its files are damaged or busy */
  readStored(name: string, reader: StoredReader): Promise<void>
  /** While this stays the same, a read of an awake replica finds nothing new. Undefined unless the replica is idle. */
  idleStamp(name: string): string | undefined
  /**
   * Keeps the entries after an index in the log: through snapshots, the cut for a newcomer, and sleep. The log keeps at most 1 GiB for
   * that, and at most the free space of the disk. Call it on followers too, because each may become the leader.
   * @param afterIndex 0 keeps all; undefined keeps none
   */
  hold(name: string, afterIndex: number | undefined): void
  /**
   * Takes a snapshot of a running replica in any role, and copies its SQLite file.
   * @returns undefined when the replica does not run, stops meanwhile, or takes no snapshot now. There is no file then
   * @throws Error when the copy cannot be written; the reason of the signal
   */
  takeImage(name: string, request: ImageRequest): Promise<ReplicaImage | undefined>
  /**
   * Turns an image into the state after the entries, in place. An rqlited of its own applies them, in `replays/` of the data directory.
   * Two replays run at a time, and 64 may wait.
   * @throws DbClusterError `BACKUP_DAMAGED`, `DISK_FULL`, `OVERLOADED`, `RQLITED_START_FAILED`, `RQLITED_REFUSED`, `SHUTTING_DOWN`; what `entries` throws; the reason of the signal
   */
  replay(request: ReplayRequest): Promise<void>
}
