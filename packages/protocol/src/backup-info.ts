import type { ListRequest, Paged } from './lists.js'
import type { TransferStatus } from './transfer.js'

/** Selects from the list of backups. Filters by labels and by status select only databases that exist. */
export interface BackupListRequest extends ListRequest {
  /** False: only deleted databases. True: only the others. @default both */
  readonly exists?: boolean
}

/** What can be asked about backups. */
export type BackupOperation =
  /** Stores a copy of the database as it is now, unless its last backup holds the same. */
  | { readonly op: 'backup'; readonly database: string }
  /** Makes the database `as` from what `database` held at a moment. There must be none of this name, unless it is replaced. */
  | {
      readonly op: 'restore'
      readonly database: string
      readonly as: string
      readonly atMs?: number
      /** In place of a time: the state just before the write at this position. */
      readonly before?: string
      readonly replace?: boolean
      /** Id of the network that made the backup. Absent: this one, or else any. */
      readonly network?: string
    }
  /** Finds the state that a restore with these fields would give, and changes nothing. */
  | { readonly op: 'previewRestore'; readonly database: string; readonly atMs?: number; readonly network?: string }
  /** Every database that exists or has a backup, with its last one; of all apps or of one for an operator. */
  | ({ readonly op: 'backups'; readonly app?: string } & BackupListRequest)
  /** All backups of a database, even if it was deleted. */
  | { readonly op: 'backupsOf'; readonly database: string }
  /** Reads all backups of a database from the store, and opens the last one. {@link TransferStatus} tells how far it is. */
  | { readonly op: 'checkBackups'; readonly database: string }
  /**
   * Reserves the names of a network that is gone, takes over its API keys, and lists its databases. For operators.
   * `network` is its id, where the store has several.
   */
  | { readonly op: 'restoreNetwork'; readonly network?: string }
  /** Changes the names that are reserved for that restore, on all nodes, and lists the requested ones. For operators. */
  | ({ readonly op: 'reservations' } & ReservationsChange)

/** Full names, such as `myapp_users`. */
export interface ReservationsChange {
  /** Each stays reserved until it has a database of a later generation than this. */
  readonly reserve?: { readonly name: string; readonly generation: number }[]
  readonly release?: string[] | 'all'
}

/** The reserved names after a change. */
export interface Reservations {
  /** Those that a caller has tried to use. */
  readonly requested: readonly string[]
  /** Those that the change has given up. */
  readonly released: readonly string[]
}

/** Result of each, by name. */
export interface BackupResults {
  readonly backup: TransferStatus
  readonly restore: TransferStatus
  readonly previewRestore: RestorePreview
  readonly backups: Paged & {
    readonly databases: readonly BackupSummary[]
    /** Only between nodes, in place of the databases: why the answering node cannot back up some of them. */
    readonly failing?: readonly { readonly database: string; readonly reason: string }[]
  }
  readonly backupsOf: { readonly backups: readonly BackupInfo[] }
  readonly checkBackups: TransferStatus
  readonly restoreNetwork: RestoredNetwork
  readonly reservations: Reservations
}

/** The state that a restore would give. */
export interface RestorePreview {
  /** RFC 3339: when the database held it. */
  readonly time: string
  readonly generation: number
  /** That generation was deleted or replaced, or its network is gone. */
  readonly has_ended: boolean
  /** The database has had no write since then. False also where that is not known. */
  readonly is_present: boolean
  /** How the state differs from the requested moment. */
  readonly notes: readonly string[]
}

/** A network that is being restored. */
export interface RestoredNetwork {
  /** Id of the network that is gone. */
  readonly network: string
  /** RFC 3339: when its record was written. */
  readonly taken_at: string
  /** API keys that it had, revoked ones included. They are valid, or revoked, as they were. */
  readonly keys: number
  /** Whether all nodes have reserved the names. That needs level 4. */
  readonly reserved?: boolean
  /** Its databases. This operation restores none of them. */
  readonly databases: readonly {
    /** The full name: `myapp_users`. */
    readonly database: string
    readonly replication_factor: number
    readonly foreign_keys: boolean
    /** Present if this network has restored it already. */
    readonly restored?: { readonly replication_factor: number }
  }[]
}

/**
 * How much of a generation's history a copy holds. All replicas apply the same entry at the same index, so these two numbers order
 * the copies of one generation without Raft's term and without a clock.
 */
export interface CopyPosition {
  /** How often an operator had recovered the database from a single replica. Each recovery begins a new history. */
  readonly recovery: number
  /** The replica had applied the Raft log up to this index. */
  readonly index: number
  /** The replica had crashed, so `index` is the end of its log. It may have applied less. */
  readonly estimated?: true
}

/** One backup. */
export interface BackupInfo {
  /** RFC 3339, by the clock of the node that made it. */
  readonly taken_at: string
  /** What it takes in the store, compressed. */
  readonly stored_bytes: number
  /** Rises when the database is deleted or replaced. */
  readonly generation: number
  /** Absent: a node of version 0.1.0 made the copy. */
  readonly position?: CopyPosition
  /** It is exactly the state at its position, so the history can be replayed on it. */
  readonly image?: true
  /** The generation had never had a table when it was copied. */
  readonly empty?: true
  /** Absent: it is in the store. Else a node still has the replica of the database that was deleted or replaced then. */
  readonly quarantine?: {
    readonly peer_id: string
    /** 0: of the leader, which had everything. */
    readonly rank: number
  }
}

/** A backup that cannot be restored. */
export interface DamagedBackup {
  /** RFC 3339. */
  readonly taken_at: string
  /** For people. */
  readonly reason: string
}

/** Why a node cannot back a database up. */
export interface BackupFailure {
  readonly peer_id: string
  /** The name of the node, or its peer id if it has none. */
  readonly node: string
  /** For people. */
  readonly reason: string
}

/** The backups of one database together. */
export interface BackupSummary {
  /** The full name: `myapp_users`. */
  readonly database: string
  /** Whether there is a database of this name now. */
  readonly exists: boolean
  readonly backups: number
  readonly stored_bytes: number
  /** Null: there is none. */
  readonly last: BackupInfo | null
}

/**
 * The backup that a restore takes. A time that is exactly that of a backup selects this backup. Any other time selects the newest
 * state among the backups made until then. Generations that never had a table count only if there is nothing else: any request
 * creates such a generation after a deletion.
 * @param backups of one database, the oldest state first
 * @param atMs milliseconds since 1970; `Infinity` for the last backup
 */
export const chooseBackup = (backups: readonly BackupInfo[], atMs: number): BackupInfo | undefined => {
  const until = backups.filter(({ taken_at }) => Date.parse(taken_at) <= atMs)
  // A later copy of the generation may have its first table. The numbers begin again in each network, so only neighbours count.
  const hadTable = (backup: BackupInfo): boolean => {
    const later = backups.slice(backups.indexOf(backup))
    const next = later.findIndex(({ generation }) => generation !== backup.generation)
    return (next < 0 ? later : later.slice(0, next)).some(({ empty }) => empty !== true)
  }
  return until.findLast(({ taken_at }) => Date.parse(taken_at) === atMs) ?? until.findLast(hadTable) ?? until.at(-1)
}
