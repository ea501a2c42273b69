import { type BackupListRequest, checkDatabaseName } from '@dbcluster/protocol/client'
import type { BackupInfo, BackupSummary, JobStatus, RestorePreview } from '../../generated/operations.js'
import type { Caller, CallOptions } from '../caller.js'
import { createList, type DatabaseList } from '../lists.js'
import type { OptionsOf } from '../options.js'
import { type BackupOptions, follow } from './run-job.js'

/** Settings of a restore. */
export interface RestoreOptions extends BackupOptions, OptionsOf<'restore'> {}

type PreviewOptions = OptionsOf<'previewRestore'> & CallOptions

/**
 * Manages the backups of an app's databases. Listings show the newest backup of each database, and include deleted databases that have a backup.
 * All methods need an `admin` key, and throw `BACKUP_STORE_FAILED` if the store fails.
 */
export interface ClientBackups extends DatabaseList<BackupSummary, BackupListRequest> {
  /** Lists all backups of a database, even of a deleted database. The backup with the oldest data comes first. */
  of(name: string, options?: CallOptions): Promise<readonly BackupInfo[]>
  /** Backs up a database now. In the result, `backup` identifies the backup, and `isNew` is false if the previous backup already had the same data. */
  create(name: string, options?: BackupOptions): Promise<JobStatus>
  /**
   * Restores a database from a backup, and replays the archived writes that followed the backup.
   * The result reports the restored state (`reached`), the chosen `backup`, and the numbers of `tables` and `rows`.
   * @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED`, `HISTORY_GAP`; `CONFLICT` if the target database has tables and `replace` is not set
   */
  restore(name: string, options?: RestoreOptions): Promise<JobStatus>
  /** Shows which state a restore would reach, without changing anything. @throws DbClusterError `BACKUP_NOT_FOUND`, `HISTORY_GAP` */
  preview(name: string, options?: PreviewOptions): Promise<RestorePreview>
  /** Verifies all backups of a database by reading them. They are intact if the result has a `backup` and lists nothing in `damaged` or `failures`. */
  check(name: string, options?: BackupOptions): Promise<JobStatus>
}

/** The part of a client that works with backups. */
export const createBackups = (caller: Caller): ClientBackups => ({
  ...createList<BackupSummary>(caller, 'backups'),
  of: async (name, options) =>
    (await caller.send({ op: 'backupsOf', database: checkDatabaseName(name) }, options)).backups,
  create: async (name, options) => follow(caller, { op: 'backup', database: checkDatabaseName(name) }, options),
  check: async (name, options) => follow(caller, { op: 'checkBackups', database: checkDatabaseName(name) }, options),
  preview: async (name, options) => caller.send({ op: 'previewRestore', database: checkDatabaseName(name) }, options),
  restore: async (name, options) =>
    follow(caller, { op: 'restore', database: checkDatabaseName(name), as: name, replace: false }, options),
})
