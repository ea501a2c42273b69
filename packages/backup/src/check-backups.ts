import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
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
  /** For the file of the last backup. */
  readonly directory: string
  /** Writes a backup to a new file. @throws DbClusterError `BACKUP_DAMAGED`, `DISK_FULL` */
  fetch(backup: Backup, file: string, signal: AbortSignal): Promise<unknown>
  /** @throws DbClusterError `FILE_INVALID` */
  checkCopy(file: string, signal: AbortSignal): Promise<void>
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
      if (backup === backups.at(-1)) await open(backup, init, signal)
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

const open = async (backup: Backup, init: CheckInit, signal: AbortSignal): Promise<void> => {
  const file = join(init.directory, `${randomBytes(8).toString('hex')}.sqlite`)
  try {
    await init.fetch(backup, file, signal)
    await init.checkCopy(file, signal)
  } finally {
    await rm(file, { force: true })
  }
}

/** How the backups of a database are checked. */
export interface CheckOptions {
  readonly signal: AbortSignal
  /** Called with the number of bytes that have been read. */
  readonly onProgress: (bytes: number) => void
  /** Selects the backups. @default all */
  readonly only?: (backup: Backup) => boolean
}
