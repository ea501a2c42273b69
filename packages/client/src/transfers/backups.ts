import {
  type BackupInfo,
  type BackupListRequest,
  type BackupSummary,
  checkDatabaseName,
  DbClusterError,
  type TransferStatus,
} from '@dbcluster/protocol/client'
import type { Caller, CallOptions } from '../caller.js'
import { createList, type DatabaseList } from '../lists.js'
import type { OperationOf } from '../transport.js'

/** How work on backups is followed. It takes as long as it needs. `signal` ends it, but a restore that is `replicating` goes on. */
export interface BackupOptions extends Pick<CallOptions, 'requestId' | 'signal'> {
  /** Called about once a second. */
  readonly onProgress?: ((status: TransferStatus) => void) | undefined
}

/** Settings of a restore. */
export interface RestoreOptions extends BackupOptions {
  /** Name of the new database. @default the name of the database that was backed up */
  readonly as?: string | undefined
  /** The last backup at this time, such as `taken_at` of a backup. @default the last one */
  readonly at?: Date | string | undefined
  /** The backup takes the place of a database that has tables. @default false */
  readonly replace?: boolean | undefined
  /** Id of the earlier network that made the backup. @default this network, or any other if it has no backup with a table */
  readonly network?: string | undefined
}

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
   * Makes a database from a backup. The result has the `backup` that it took, and the number of `tables` and `rows`.
   * @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED`, `CONFLICT` when the name has tables and `replace` is not set
   */
  restore(name: string, options?: RestoreOptions): Promise<TransferStatus>
  /** Reads all backups of a database. They are fine if the result has a `backup`, and `damaged` and `failures` are empty. */
  check(name: string, options?: BackupOptions): Promise<TransferStatus>
}

/** The part of a client that works with backups. */
export const createBackups = (caller: Caller): ClientBackups => {
  const follow = async (
    operation: OperationOf<'backup' | 'restore' | 'checkBackups'>,
    { requestId, signal, onProgress }: BackupOptions = {},
  ): Promise<TransferStatus> => {
    const ask = caller.steps(requestId)
    // An abort waits for this answer, which a node gives within a second: only it has the id by which the work is ended.
    let status = await ask<'backup' | 'restore' | 'checkBackups'>(operation, signal?.aborted ? signal : undefined)
    const { transfer } = status
    try {
      while (status.phase !== 'done') {
        onProgress?.(status)
        status = await ask<'transfer'>({ op: 'transfer', transfer }, signal)
      }
      return status
    } finally {
      // Without this request, the node ends the work a minute later.
      void ask<'endTransfer'>({ op: 'endTransfer', transfer }).catch(() => undefined)
    }
  }
  return {
    ...createList(
      async (fields, options) => (await caller.call<'backups'>({ op: 'backups', ...fields }, options)).result,
    ),
    of: async (name, options) =>
      (await caller.call<'backupsOf'>({ op: 'backupsOf', database: checkDatabaseName(name) }, options)).result.backups,
    create: async (name, options) => follow({ op: 'backup', database: checkDatabaseName(name) }, options),
    check: async (name, options) => follow({ op: 'checkBackups', database: checkDatabaseName(name) }, options),
    restore: async (name, { as = name, at, replace = false, network, ...options } = {}) => {
      const names = { database: checkDatabaseName(name), as: checkDatabaseName(as) }
      const choice = { ...(at !== undefined && { atMs: timeOf(at) }), ...(network !== undefined && { network }) }
      return follow({ op: 'restore', ...names, replace, ...choice }, options)
    },
  }
}

const timeOf = (at: Date | string): number => {
  const timeMs = new Date(at).getTime()
  if (timeMs >= 0) return timeMs
  throw new DbClusterError('INVALID_REQUEST', `${JSON.stringify(String(at))} is no time after 1970`, {
    hint: 'pass a Date, or a text such as 2026-12-17T16:30Z',
  })
}
