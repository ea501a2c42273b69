import type { AppName, Count, DatabaseName, OnDatabase, RandomId, ShortText, Wake } from './fields.js'
import type { Moment } from './history.js'
import type { JobInput } from './jobs.js'
import type { BackupInfo, BackupSummary } from './results/backup-info.js'
import type { ListRequest, Paged } from './results/lists.js'
import type { TransferStatus } from './results/transfer.js'

/** The operations on backups. */
export interface BackupOperations {
  /** Shows the latest backup of each database of this app, including deleted databases. */
  backups: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/backups' }
    input: BackupListRequest & {
      /** The app whose backups an operator wants to list. By default, an operator gets the backups of all apps. @unlisted */
      app?: AppName
    }
    output: Paged & {
      readonly databases: readonly BackupSummary[]
      /** The databases that this node cannot back up, with the reasons. Only other nodes get this list, instead of `databases`. @unlisted */
      readonly failing?: readonly { readonly database: string; readonly reason: string }[]
    }
  }

  /** Lists all backups of an existing or deleted database. The backup with the oldest data comes first. */
  backupsOf: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/backups/{database}' }
    input: OnDatabase
    output: { readonly backups: readonly BackupInfo[] }
  }

  /** Starts a job that backs up a database if its data has changed since the last backup. */
  backup: {
    traits: { scope: 'admin'; repeatable: true; http: 'POST /v1/transfers/backup' }
    input: JobInput
    output: TransferStatus
  }

  /** Starts a job that verifies the backups of a database. It reads all of them, and opens the latest one as a database. */
  checkBackups: {
    traits: { scope: 'admin'; repeatable: true; http: 'POST /v1/transfers/check' }
    input: JobInput
    output: TransferStatus
  }

  /** Shows which state of the database a restore would produce, without changing anything. */
  previewRestore: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/backups/{database}/preview' }
    input: OnDatabase & Pick<Moment, 'atMs'> & { network?: EarlierNetwork }
    output: RestorePreview
  }

  /** Starts a job that restores a database from its backups, under the name given in `as`. */
  restore: {
    traits: { scope: 'admin'; http: 'POST /v1/transfers/restore' }
    input: JobInput &
      Moment & {
        /** The name of the new database. In the SDK, it defaults to the name of the original database. @option as @guess target to into */
        as: DatabaseName
        /** Whether the restore may replace a database that has tables. @default false */
        replace?: boolean
        network?: EarlierNetwork
        wake?: Wake
      }
    output: TransferStatus
  }

  /** Prepares to restore a lost network from its backups. Reserves its database names, imports its API keys, and lists its databases. */
  restoreNetwork: {
    traits: { scope: 'operator'; repeatable: true; long: true; audit: 'restoreNetwork' }
    input: {
      /** The id of the lost network. Required if the backup store has several networks. */
      network?: RandomId
    }
    output: RestoredNetwork
  }

  /** Reserves or releases database names on all nodes. A reservation stops clients from recreating a lost database before it is restored. */
  reservations: {
    traits: { scope: 'operator'; repeatable: true; changes: true }
    input: ReservationsChange
    output: Reservations
  }
}

/**
 * The id of the network that made the backup. Use it to restore from an earlier network that used the same backup store.
 * @default this network if it has a non-empty backup of the database; otherwise any other network
 * @title 'the id of a network: 32 hex digits'
 */
type EarlierNetwork = RandomId

/** The filters for the list of backups. A filter by label or by status never matches a deleted database. */
export interface BackupListRequest extends ListRequest {
  /**
   * If true, lists only existing databases. If false, lists only deleted databases.
   * @default both
   * @guess deleted
   */
  readonly exists?: boolean
}

/** The database names to reserve or release. They are full names, such as `myapp_users`. */
export interface ReservationsChange {
  /** The names to reserve. A reservation ends once its database exists with a generation above `generation`. @maxItems LIMITS.reservedNames */
  readonly reserve?: { readonly name: ShortText; readonly generation: Count }[]
  readonly release?: 'all' | ReservedNames
}

/** A list of full database names, such as `myapp_users`. @maxItems LIMITS.reservedNames */
type ReservedNames = ShortText[]

/** The result of reserving or releasing database names. */
export interface Reservations {
  /** The reserved names that a caller has tried to use. */
  readonly requested: readonly string[]
  /** The names that this change has released. */
  readonly released: readonly string[]
}

/** The state of a database that a restore would produce. */
export interface RestorePreview {
  /** The time at which the database had this state (RFC 3339). */
  readonly time: string
  readonly generation: number
  /** True if the state comes from a database that has since been deleted or replaced, or from an earlier network. */
  readonly has_ended: boolean
  /** True if this state is known to be current: the database has had no write since `time`. */
  readonly is_present: boolean
  /** Messages that explain how the restored data would differ from the data at the requested time. */
  readonly notes: readonly string[]
}

/** A network that is being restored. */
export interface RestoredNetwork {
  /** Id of the network that is gone. */
  readonly network: string
  /** When the lost network last backed up its list of databases and API keys (RFC 3339). */
  readonly taken_at: string
  /** How many API keys were restored from the lost network. The count includes revoked keys, which stay revoked. */
  readonly keys: number
  /** Whether the names of the lost databases are now reserved on all nodes. */
  readonly reserved: boolean
  /** The databases of the lost network. `restoreNetwork` only lists them. Each must be restored separately. */
  readonly databases: readonly {
    /** The full name: `myapp_users`. */
    readonly database: string
    readonly replication_factor: number
    readonly foreign_keys: boolean
    /** Present if the current network has already restored the database. */
    readonly restored?: { readonly replication_factor: number }
  }[]
}
