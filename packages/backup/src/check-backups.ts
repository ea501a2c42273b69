import { type ErrorCode, toDbClusterError } from '@dbcluster/protocol'
import type { BackupCatalog } from './catalog/backup-catalog.js'
import type { Backup } from './catalog/listing.js'

/** A backup that cannot be restored, and why. */
export interface Damage {
  readonly backup: Backup
  readonly reason: string
}

/** What backups are checked with. */
export interface CheckInit {
  readonly catalog: BackupCatalog
  /** Fetches a backup and checks it as a database. @throws DbClusterError `BACKUP_DAMAGED`, `FILE_INVALID`, `DISK_FULL` */
  readonly open: (backup: Backup, signal: AbortSignal) => Promise<void>
  /** Told before each backup how many bytes of the store have been read. */
  readonly onProgress: (storedBytes: number) => void
}

/** These are about the backup; all other errors end the check. */
const DAMAGE: ReadonlySet<ErrorCode> = new Set(['BACKUP_DAMAGED', 'BACKUP_NOT_FOUND', 'FILE_INVALID'])

/**
 * Compares backups of one database with their checksums, and opens the last one.
 * @param backups the oldest first
 * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`
 */
export const checkBackups = async (
  backups: readonly Backup[],
  init: CheckInit,
  signal: AbortSignal,
): Promise<readonly Damage[]> => {
  const damages: Damage[] = []
  let storedBytes = 0
  for (const backup of backups) {
    init.onProgress(storedBytes)
    try {
      if (backup === backups.at(-1)) await init.open(backup, signal)
      else await init.catalog.verify(backup, signal)
    } catch (thrown) {
      const { code, message } = toDbClusterError(thrown)
      if (!DAMAGE.has(code)) throw thrown
      if (await init.catalog.has(backup, signal)) damages.push({ backup, reason: message })
    }
    storedBytes += backup.storedBytes
  }
  return damages
}
