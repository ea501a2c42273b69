import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { BackupCatalog } from '../catalog/backup-catalog.js'
import { DATABASES } from '../catalog/backup-name.js'
import { readListing } from '../catalog/listing.js'
import { purgeKeyOf } from '../catalog/purge-mark.js'
import { DecryptionError, decrypt, peek } from '../encryption/age.js'
import type { BackupKey, BackupKeys } from '../encryption/backup-keys.js'
import { ALLOWANCE, EncryptedStore, KEY_MARKS, keyMarkOf } from '../encryption/encrypted-store.js'
import { HistoryStore } from '../history/history-store.js'
import { enforcePurge } from '../history/write/enforce-purge.js'
import { type BackupStore, deleteAllIn } from '../store/backup-store.js'
import { fetchAhead } from '../store/fetch-ahead.js'
import { Marks } from '../store/marks.js'

/** The folders of the store that contain a network's data. */
const FOLDERS = ['databases', 'history', 'packs', 'networks'] as const

/** What {@link encryptAll} has done. */
export interface Encrypted {
  /** How many entries were rewritten. */
  readonly rewritten: number
  /** The names of the entries that no encryption key can decrypt, or that may be forged. They are left unchanged. */
  readonly damaged: readonly string[]
  /** The number of old object versions that the bucket refused to erase. */
  readonly keptVersions: number
}

interface Encrypting {
  readonly signal: AbortSignal
  /** False: unencrypted entries are encrypted although the nodes do not allow them. Otherwise they count as damaged. */
  readonly isStrict?: boolean | undefined
  readonly onProgress?: (done: number, all: number) => void
}

/**
 * Encrypts every entry of a backup store with the first key in `keys`, so that the store needs no other key. Safe to repeat after an interruption.
 * Nodes may use the store meanwhile, if that key is also the first in their own key lists.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const encryptAll = async (
  store: BackupStore,
  keys: BackupKeys,
  { signal, onProgress, isStrict }: Encrypting,
): Promise<Encrypted> => {
  const encrypted = new EncryptedStore(store, { keys, isStrict: isStrict === false ? false : undefined })
  await encrypted.checkKeys(signal)
  // A node marks the store at its first encrypted write. Refuse an unmarked store, because the nodes may be unable to read encrypted entries.
  if (!encrypted.isMarked)
    throw new DbClusterError('BACKUP_STORE_FAILED', `no node has used a key in the backup store ${store.place} yet`, {
      hint: 'check that the store is mounted. Start the nodes with backup.encryption_key_file, and try again in two minutes',
    })
  const entries = (await Promise.all(FOLDERS.map((folder) => encrypted.list(folder, signal)))).flat()
  const damaged: string[] = []
  let [done, rewritten, keptVersions] = [0, 0, 0]
  const rewrite = async (key: string): Promise<void> => {
    try {
      if (await opensWith(store.get(key, signal), keys[0])) return
      await encrypted.put(key, encrypted.get(key, signal), signal)
      rewritten += 1
    } catch (error) {
      const code = isDbClusterError(error) ? error.code : undefined
      if (code === 'BACKUP_DAMAGED') damaged.push(key)
      // `BACKUP_NOT_FOUND` means that a node has deleted the entry meanwhile.
      else if (code !== 'BACKUP_NOT_FOUND') throw error
    }
  }
  for await (const _ of fetchAhead(
    entries,
    ({ key }) => rewrite(key),
    ({ bytes }) => bytes,
  )) {
    done += 1
    onProgress?.(done, entries.length)
  }
  // Apply all recorded purges again. The loop above may have written back an entry that a concurrent purge had just deleted.
  const purges = rewritten === 0 ? [] : readListing(await encrypted.list(DATABASES, signal)).purges
  for (const mark of await new Marks(encrypted).genuine(purges, purgeKeyOf, signal)) {
    const stores = { catalog: new BackupCatalog(encrypted, mark.network), segments: new HistoryStore(encrypted) }
    await enforcePurge(stores, mark, { signal })
  }
  const oldMarks = keys.flatMap(({ id }) => (id === keys[0].id ? [] : keyMarkOf(id)))
  await deleteAllIn(store, [...oldMarks, ALLOWANCE], signal)
  for (const folder of [...FOLDERS, KEY_MARKS])
    keptVersions += (await encrypted.eraseDeleted(folder, Number.POSITIVE_INFINITY, signal)).count
  return { rewritten, damaged, keptVersions }
}

/** Whether the content is encrypted with this key. Reads only the beginning of the content. */
const opensWith = async (source: AsyncIterable<Uint8Array>, key: BackupKey): Promise<boolean> => {
  const { isEncrypted, content, close } = await peek(source)
  try {
    if (isEncrypted) for await (const _ of decrypt(content, [key])) break
    return isEncrypted
  } catch (error) {
    if (error instanceof DecryptionError) return false
    throw error
  } finally {
    await close()
  }
}
