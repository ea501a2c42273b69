import { randomBytes } from 'node:crypto'
import type { BackupStore } from './backup-store.js'
import { writeJson } from './small-entries.js'

/**
 * Writes a small entry to the store, and deletes it.
 * @throws DbClusterError `BACKUP_STORE_FAILED`; the signal's reason
 */
export const probeStore = async (store: BackupStore, signal: AbortSignal): Promise<void> => {
  const key = `probes/${randomBytes(8).toString('hex')}`
  await writeJson(store, { key, value: {} }, signal)
  await store.delete(key, signal)
}
