import type { Real } from '../fields.js'
import type { BackupFailure, BackupInfo, DamagedBackup } from './backup-info.js'
import type { ErasureReport } from './erasure.js'

/** Rows of one table whose foreign key names a row that does not exist. */
export interface OrphanRows {
  readonly table: string
  /** The table that they refer to. */
  readonly parent: string
  readonly rows: number
}

/** What a user should know of an import. Each list is absent if it is empty. */
export interface ImportReport {
  /** Internal tables of the file that the import left out, such as `_cf_KV`. */
  readonly left_out?: readonly string[]
  /** The import has kept these rows, as SQLite does. */
  readonly orphans?: readonly OrphanRows[]
  /** One line for each guess about a text file, and for each kind of value that may surprise. */
  readonly notes?: readonly string[]
}

/** The state that a restore or a branch has reached. */
export interface Reached {
  /** The database holds all writes up to this one. Absent: the backup names none. */
  readonly position?: string
  /** RFC 3339: when the source held this state. */
  readonly time: string
}

/** The progress of a job, and in the end its result. */
export interface TransferStatus extends ImportReport {
  /** Names the job and its node, for requests that poll or cancel it. */
  readonly transfer: string
  /** The id of its job. Absent: the caller may not see it, or the SDK reports its own progress. */
  readonly job?: string
  /** The step that the job is in. The last is `done`, or `ready` for an export. */
  readonly phase: TransferPhase
  /** Size of the file, or how much of it is done; null while that is not known. */
  readonly bytes: number | null
  /** How much of this phase is done, from 0 to 1; absent where nobody can tell. */
  readonly progress?: Real
  /** What an import or a restore has brought, once it is `done`. */
  readonly tables?: number
  readonly rows?: number
  /** The backup that was made or restored, or the last backup that was checked, once that is `done`. */
  readonly backup?: BackupInfo
  /** The state that a restore or a branch holds, once it is `done`. */
  readonly reached?: Reached
  /** Whether a promotion has replaced writes that came after the branch was made. `notes` says so too. Absent: unknown, or no branch of the target. */
  readonly original_changed?: boolean
  /** Present if the new database lacks a migration of its template. `notes` says so too. @schema { type: 'boolean' } */
  readonly is_behind?: true
  /** What a purge has deleted from the store, once it is `done`. */
  readonly purged?: { readonly backups: number; readonly segments: number }
  /** What an erasure has done and left, once it is `done`. */
  readonly erased?: ErasureReport
  /** False when the last backup held the very same already. */
  readonly is_new?: boolean
  /** What a check of backups has found, once it is `done`. */
  readonly checked?: number
  readonly damaged?: readonly DamagedBackup[]
  /** Entries of the history that the check has replayed. */
  readonly replayed?: number
  /** Times that cannot be restored. `to` is null while no image has followed. */
  readonly gaps?: readonly { readonly from: string; readonly to: string | null }[]
  /** Nodes with a replica that cannot back the database up: its last backup may lack any number of changes. */
  readonly failures?: readonly BackupFailure[]
}

/**
 * - export: `copying` the database, `writing` the file from the copy, `ready` to be read
 * - import: `receiving` the file, `loading` its content into a database, `checking` that, `replicating` the new database, `done`
 * - backup: `copying` the database, `storing` the copy, `done`
 * - restore: `fetching` the backup, `loading` the history since then, `replicating` the new database, `done`
 * - branch, promotion: `copying` the database, `replicating` the new one, `done`; of the past, like a restore
 * - purge of a history: `storing` an image and deleting the rest, `done`
 * - erasure: `erasing`, `done`
 * - check of backups: `checking`, `done`
 */
export type TransferPhase = (typeof TRANSFER_PHASES)[number]

/** See {@link TransferPhase}. */
export const TRANSFER_PHASES = [
  'copying',
  'writing',
  'ready',
  'receiving',
  'loading',
  'checking',
  'storing',
  'fetching',
  'replicating',
  'erasing',
  'done',
] as const

/** Names a job and the node that runs it. A caller that knows the id still needs a credential of the same app. */
export const transferId = (peerId: string, job: string): string => `${peerId}-${job}`

/** Peer id of the node that has the job's file. */
export const nodeOfTransfer = (transfer: string): string => transfer.split('-', 1)[0] ?? ''

/** The job's own id, without the node. */
export const jobOfTransfer = (transfer: string): string => transfer.split('-')[1] ?? ''
