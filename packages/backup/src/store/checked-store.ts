import type { StoreRequests } from '@dbcluster/protocol'
import { type BackupStore, deleteAllIn, foldersIn, keysIn, type StoredEntry } from './backup-store.js'

/** Passes listings and deletions on to another store, each after a check. A subclass adds the check, and what touches contents. */
export abstract class CheckedStore {
  readonly place: string
  protected readonly store: BackupStore

  constructor(store: BackupStore) {
    this.place = store.place
    this.store = store
  }

  /** @throws DbClusterError `BACKUP_STORE_FAILED` if the store must not be used */
  protected abstract check(use: 'read' | 'write', signal: AbortSignal): Promise<void>

  get requests(): StoreRequests | undefined {
    return this.store.requests
  }

  async list(folder: string, signal: AbortSignal): Promise<readonly StoredEntry[]> {
    await this.check('read', signal)
    return this.store.list(folder, signal)
  }

  async listKeys(folder: string, signal: AbortSignal): Promise<readonly string[]> {
    await this.check('read', signal)
    return keysIn(this.store, folder, signal)
  }

  async folders(folder: string, signal: AbortSignal): Promise<readonly string[]> {
    await this.check('read', signal)
    return foldersIn(this.store, folder, signal)
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    await this.check('write', signal)
    await this.store.delete(key, signal)
  }

  async deleteAll(keys: readonly string[], signal: AbortSignal): Promise<void> {
    await this.check('write', signal)
    await deleteAllIn(this.store, keys, signal)
  }
}
