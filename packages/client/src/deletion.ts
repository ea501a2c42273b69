import { checkDatabaseName } from '@dbcluster/protocol/client'
import type { DeleteResult, ErasurePreview, ErasureReport } from '../generated/operations.js'
import type { Caller, CallOptions } from './caller.js'
import type { OptionNames } from './check-options.js'
import { type BackupOptions, follow } from './jobs/run-job.js'
import type { OptionsOf } from './options.js'

/** The result of an erasure. */
export interface EraseResult extends ErasureReport {
  /** What is left, in sentences for people. */
  readonly notes: readonly string[]
}

/** The ways to end a database. */
export interface DatabaseDeletion {
  /** Deletes a database with all its rows, on every node. Its backups stay. @throws DbClusterError `DATABASE_NOT_FOUND` */
  delete(name: string, options?: CallOptions): Promise<void>
  /** The same as {@link delete}. The result names the keys that would open the next database of this name. */
  deleteAndListKeys(name: string, options?: CallOptions): Promise<Required<DeleteResult>>
  /**
   * Deletes a database unless that is done, and removes its replicas, backups and history, and its name from all keys. Nothing can restore
   * it afterwards. It takes an `admin` key for the whole app.
   * @throws DbClusterError `DATABASE_NOT_FOUND` if the name never had a database, `DATABASE_PROTECTED`; after `OUTCOME_UNKNOWN`, call it again
   */
  erase(name: string, options?: BackupOptions & OptionsOf<'erase'>): Promise<EraseResult>
  /** Lists the copies that {@link erase} would take and leave with `withCopies`. It changes nothing. @throws DbClusterError `DATABASE_NOT_FOUND` */
  previewErasure(name: string, options?: CallOptions): Promise<ErasurePreview>
}

const DELETE_HINTS: OptionNames = { 'databases.erase()': 'erase' }

/** The part of `client.databases` that ends them. */
export const createDeletion = (caller: Caller): DatabaseDeletion => {
  const deleteAndListKeys: DatabaseDeletion['deleteAndListKeys'] = async (name, options) => {
    const result = await caller.send({ op: 'delete', database: checkDatabaseName(name) }, options, DELETE_HINTS)
    return { keys: [], ...result }
  }
  return {
    deleteAndListKeys,
    delete: async (name, options) => void (await deleteAndListKeys(name, options)),
    previewErasure: async (name, options) =>
      caller.send({ op: 'previewErasure', database: checkDatabaseName(name) }, options),
    erase: async (name, options) => {
      const { erased, notes = [] } = await follow(caller, { op: 'erase', database: checkDatabaseName(name) }, options)
      return { ...(erased as ErasureReport), notes }
    },
  }
}
