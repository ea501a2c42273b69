import type { HistoryRecord, LogEntry, LogRead } from '@dbcluster/protocol'

/** The settings of the history. */
export interface HistoryConfig {
  /** How often the new entries of an awake database are stored. */
  readonly intervalMs: number
  /** How far back a restore can go to any moment. At most the retention of backups. */
  readonly keepMs: number
  /** How often a node merges its packs. @default 15 minutes */
  readonly mergeIntervalMs?: number
}

/** Which part of a log is read. */
interface LogRange {
  readonly afterIndex: number
  readonly maxBytes: number
}

/** A part of the log of a replica on this node, and the state of that replica. */
export interface ReplicaRead extends LogRead {
  readonly clusterId: string
  readonly recovery: number
  readonly isLeader: boolean
  readonly isAsleep: boolean
}

/** What the history needs of its node. */
export interface HistoryComponents {
  /** The Raft logs of the replicas on this node, by the names of their databases. */
  readonly logs: {
    /** @returns undefined if there is no such replica, or if it cannot be read now */
    read(name: string, range: LogRange & { readonly signal: AbortSignal }): Promise<ReplicaRead | undefined>
    /** While this stays the same, a read of an awake replica finds nothing new. Undefined unless the replica is idle. */
    idleStamp(name: string): string | undefined
    /** Keeps the entries after this index in the log. Undefined: none need to stay. */
    hold(name: string, afterIndex: number | undefined): void
  }
  /** The same for replicas whose databases were deleted or replaced. */
  readonly removedReplicas: { readLog(clusterId: string, range: LogRange): Promise<LogRead | undefined> }
  /** Leaves out the trials of open transactions, and adds the outcomes that this node remembers. */
  annotate(name: string, entries: readonly LogEntry[]): Promise<readonly HistoryRecord[]>
  /** Of this node's rqlited. */
  readonly sqliteVersion: string
  /** False if this node cannot read or replay the log of its rqlited. It then copies databases as it does without a history. */
  readonly shipsLog: boolean
  /** Sends a request on `HISTORY_REPORT_PROTOCOL`, with a time limit. */
  report(peerId: string, payload: Uint8Array, signal: AbortSignal): Promise<unknown>
  /** The same on `HISTORY_FILL_PROTOCOL`. */
  requestFill(peerId: string, payload: Uint8Array, signal: AbortSignal): Promise<unknown>
}
