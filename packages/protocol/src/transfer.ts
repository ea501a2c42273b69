import type { BackupFailure, BackupInfo, DamagedBackup } from './backup-info.js'

/** How a database is written into a file: as a SQLite database, as SQL text, or one table as CSV. */
export type ExportFormat = 'sqlite' | 'sql' | 'csv'

/** Work on a node that takes as long as it takes: a file with a database on its way, or backups. */
export interface TransferStatus {
  /** Names the transfer and its node. */
  readonly transfer: string
  readonly phase: TransferPhase
  /** Size of the file, or how much of it is done; null while that is not known. */
  readonly bytes: number | null
  /** How much of this phase is done, from 0 to 1; absent where nobody can tell. */
  readonly progress?: number
  /** What an import or a restore has brought, once it is `done`. */
  readonly tables?: number
  readonly rows?: number
  /** Internal tables of the file that an import left out, once it is `done`. Absent if there are none. */
  readonly left_out?: readonly string[]
  /** The backup that was made or restored, or the last one that was checked, once that is `done`. */
  readonly backup?: BackupInfo
  /** False when the last backup held the very same already. */
  readonly is_new?: boolean
  /** What a check of backups has found, once it is `done`. */
  readonly checked?: number
  readonly damaged?: readonly DamagedBackup[]
  /** Nodes with a replica that cannot back the database up: its last backup may lack any number of changes. */
  readonly failures?: readonly BackupFailure[]
}

/**
 * - export: `copying` the database, `writing` the file from the copy, `ready` to be read
 * - import: `receiving` the file, `loading` its content into a database, `checking` that, `replicating` the new database, `done`
 * - backup: `copying` the database, `storing` the copy, `done`
 * - restore: `fetching` the backup, `replicating` the new database, `done`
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
  'done',
] as const

/** Names a transfer. Whoever knows the id still needs a credential of the same app. */
export const transferId = (peerId: string, random: string): string => `${peerId}-${random}`

/** Peer id of the node that has the transfer's file. */
export const nodeOfTransfer = (transfer: string): string => transfer.split('-', 1)[0] ?? ''
