import type { BackupInfo, BackupSummary } from './backup-info.js'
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
