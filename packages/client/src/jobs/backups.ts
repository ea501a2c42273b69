import {
  type BackupInfo,
  type BackupListRequest,
  type BackupSummary,
  checkDatabaseName,
  type RestorePreview,
  type TransferStatus,
} from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions } from '../caller.js'
import type { OptionNames } from '../check-options.js'
import { createList, type DatabaseList } from '../lists.js'
import { MOMENT_OPTIONS, type MomentOptions, momentOf } from '../moment.js'
import { BACKUP_OPTIONS, type BackupOptions, follow } from './run-job.js'

/** Settings of a restore. */
export interface RestoreOptions extends MomentOptions, BackupOptions {
  /** Name of the new database. @default the name of the database that was backed up */
  readonly as?: string | undefined
  /** The backup takes the place of a database that has tables. @default false */
  readonly replace?: boolean | undefined
  /** Id of the earlier network that made the backup. @default this network, or any other if it has no backup with a table */
  readonly network?: string | undefined
}

type PreviewOptions = Pick<RestoreOptions, 'at' | 'network'> & CallOptions

const RESTORE_OPTIONS: OptionNames<RestoreOptions> = {
  ...MOMENT_OPTIONS,
  ...BACKUP_OPTIONS,
  as: 'target to into',
  replace: '',
  network: '',
}
const PREVIEW_OPTIONS: OptionNames<PreviewOptions> = { ...CALL_OPTIONS, at: MOMENT_OPTIONS.at, network: '' }

/**
 * The backups of an app's databases. Its lists have every database that exists or has a backup, with its last one. All methods need
 * an `admin` key, and throw `BACKUP_STORE_FAILED` when the store fails.
 */
export interface ClientBackups extends DatabaseList<BackupSummary, BackupListRequest> {
  /** All backups of a database, also of a deleted one; the oldest state first. */
  of(name: string, options?: CallOptions): Promise<readonly BackupInfo[]>
  /** Backs a database up now. The result has `backup` and `is_new`. */
  create(name: string, options?: BackupOptions): Promise<TransferStatus>
  /**
   * Makes a database from a backup and the history since then. The result has the state that it `reached`, the `backup` that it took, and
   * the number of `tables` and `rows`.
   * @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED`, `HISTORY_GAP`, `CONFLICT` when the name has tables and `replace` is not set
   */
  restore(name: string, options?: RestoreOptions): Promise<TransferStatus>
  /** The state that a restore would give. It changes nothing. @throws DbClusterError `BACKUP_NOT_FOUND`, `HISTORY_GAP` */
  preview(name: string, options?: PreviewOptions): Promise<RestorePreview>
  /** Reads all backups of a database. They are fine if the result has a `backup`, and `damaged` and `failures` are empty. */
  check(name: string, options?: BackupOptions): Promise<TransferStatus>
}

/** The part of a client that works with backups. */
export const createBackups = (caller: Caller): ClientBackups => ({
  ...createList<BackupSummary>(caller, 'backups'),
  of: async (name, options) =>
    (await caller.call<'backupsOf'>({ op: 'backupsOf', database: checkDatabaseName(name) }, options)).result.backups,
  create: async (name, options) => follow(caller, { op: 'backup', database: checkDatabaseName(name) }, options),
  check: async (name, options) => follow(caller, { op: 'checkBackups', database: checkDatabaseName(name) }, options),
  preview: async (name, options = {}) => {
    const { at, network } = options
    const choice = { database: checkDatabaseName(name), ...momentOf({ at }), ...(network !== undefined && { network }) }
    return (await caller.call<'previewRestore'>({ op: 'previewRestore', ...choice }, options, PREVIEW_OPTIONS)).result
  },
  restore: async (name, options = {}) => {
    const { as = name, replace = false, network } = options
    const names = { database: checkDatabaseName(name), as: checkDatabaseName(as) }
    const choice = { ...momentOf(options), ...(network !== undefined && { network }) }
    return follow(caller, { op: 'restore', ...names, replace, ...choice }, options, RESTORE_OPTIONS)
  },
})
