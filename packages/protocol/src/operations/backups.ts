import type { BackupInfo, BackupSummary } from '../backup-info.js'
import type { ListRequest, Paged } from '../lists.js'
import type { TransferStatus } from '../transfer.js'
import type { AppName, Count, DatabaseName, OnDatabase, RandomId, ShortText } from './fields.js'
import type { Moment } from './history.js'
import type { JobInput } from './jobs.js'

/** The operations on backups. */
export interface BackupOperations {
  /** Lists every database of this app that exists or has a backup, with its last backup. */
  backups: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/backups' }
    input: BackupListRequest & {
      /** For operators, who otherwise get all apps. @unlisted */
      app?: AppName
    }
    output: Paged & {
      readonly databases: readonly BackupSummary[]
      /** Only between nodes, in place of the databases: why the responding node cannot back up some of them. @unlisted */
      readonly failing?: readonly { readonly database: string; readonly reason: string }[]
    }
  }

  /** Lists all backups of a database, also of a deleted one; the oldest state first. */
  backupsOf: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/backups/{database}' }
    input: OnDatabase
    output: { readonly backups: readonly BackupInfo[] }
  }

  /** Begins to copy a database into the backup store, unless its last backup holds the same. */
  backup: {
    traits: { scope: 'admin'; repeatable: true; http: 'POST /v1/transfers/backup' }
    input: JobInput
    output: TransferStatus
  }

  /** Begins to read all backups of a database, and to open the last one. */
  checkBackups: {
    traits: { scope: 'admin'; repeatable: true; http: 'POST /v1/transfers/check' }
    input: JobInput
    output: TransferStatus
  }

  /** Shows the state that a restore would give. It changes nothing. */
  previewRestore: {
    traits: { scope: 'admin'; repeatable: true; level: 4; http: 'GET /v1/backups/{database}/preview' }
    input: OnDatabase & Pick<Moment, 'atMs'> & { network?: EarlierNetwork }
    output: RestorePreview
  }

  /** Begins to make a database from a backup and the history since then. */
  restore: {
    traits: { scope: 'admin'; http: 'POST /v1/transfers/restore' }
    input: JobInput &
      Moment & {
        /** The name of the new database. The SDK's default is the name that was backed up. @option as @guess target to into */
        as: DatabaseName
        /** The backup takes the place of a database that has tables. @default false */
        replace?: boolean
        network?: EarlierNetwork
      }
    output: TransferStatus
  }

  /** Reserves the names of a network that is gone, takes over its API keys, and lists its databases. */
  restoreNetwork: {
    traits: { scope: 'operator'; repeatable: true; long: true; audit: 'restoreNetwork' }
    input: {
      /** Needed if the store has several networks. */
      network?: RandomId
    }
    output: RestoredNetwork
  }

  /** Changes the names that are reserved for the restore of a network, on all nodes. */
  reservations: {
    traits: { scope: 'operator'; repeatable: true; changes: true; level: 4 }
    input: ReservationsChange
    output: Reservations
  }
}

/**
 * The id of the earlier network that made the backup.
 * @default this network, or any other if it has no backup with a table @title 'the id of a network: 32 hex digits'
 */
type EarlierNetwork = RandomId

/** Selects from the list of backups. Filters by labels and by status select only databases that exist. */
export interface BackupListRequest extends ListRequest {
  /** False: only deleted databases. True: only the others. @default both @level 3 @guess deleted */
  readonly exists?: boolean
}

/** Full names, such as `myapp_users`. */
export interface ReservationsChange {
  /** Each stays reserved until it has a database of a later generation than this. @maxItems LIMITS.reservedNames */
  readonly reserve?: { readonly name: ShortText; readonly generation: Count }[]
  readonly release?: 'all' | ReservedNames
}

/** @maxItems LIMITS.reservedNames */
type ReservedNames = ShortText[]

/** The reserved names after a change. */
export interface Reservations {
  /** Those that a caller has tried to use. */
  readonly requested: readonly string[]
  /** Those that the change has given up. */
  readonly released: readonly string[]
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
