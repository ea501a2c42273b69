import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import type { BackupStore } from '../store/backup-store.js'
import { readJson } from '../store/small-entries.js'
import { upgradeRecord } from '../upgrader.js'
import { type BackupName, contentKeyOf, recordKeyOf, stemOf } from './backup-name.js'
import { ANY_POSITION, BACKUP_FORMAT, type BackupRecord } from './backup-record.js'
import { type Backup, positionTextOf } from './listing.js'

/** A backup as a listing has found it. */
export type NotedName = BackupName & Partial<Pick<Backup, 'note' | 'storedBytes'>>

/**
 * Reads the record of a backup, and compares it with the keys under which the backup was found. Encryption does not cover keys, and the
 * record has the checksum of the file. So this comparison is what ties the rows to their database and their time.
 * @throws DbClusterError `BACKUP_NOT_FOUND`; `BACKUP_DAMAGED` if it is no record, that of another backup, or one of a newer version
 */
export const readRecord = async (store: BackupStore, name: NotedName, signal: AbortSignal): Promise<BackupRecord> => {
  const record = upgradeRecord(await readJson(store, recordKeyOf(name), signal), name)
  if (record === undefined) throw damagedBackup(name, 'its record is not JSON, or lacks fields')
  if (record.format > BACKUP_FORMAT)
    throw damagedBackup(name, `its format ${record.format} is newer than this version of dbcluster knows`)
  const difference = differenceOf(name, record)
  if (difference === undefined) return record
  // The message does not quote the record, which may be that of another app.
  throw new DbClusterError(
    'BACKUP_DAMAGED',
    `the backup ${recordKeyOf(name)} cannot be used: it was written under another name, with another ${difference}`,
    {
      hint: `somebody has copied or renamed it. Move ${stemOf(name)}.* out of the store, or restore another backup with --at`,
      details: { database: name.database, misplaced: true },
    },
  )
}

/** A note may be missing, and then claims nothing. */
const differenceOf = (name: NotedName, record: BackupRecord): string | undefined => {
  const { note } = name
  if (record.database !== name.database) return 'database'
  if (record.generation !== name.generation) return 'generation'
  if (Date.parse(record.taken_at) !== name.takenAtMs) return 'time'
  if (note?.isEmpty === true && record.schema_version > 0) return 'note'
  if (record.key !== recordKeyOf(name)) return 'network or id'
  if (note?.position === undefined || record.position === ANY_POSITION) return undefined
  return positionTextOf(note) === record.position ? undefined : 'position'
}

/** Whether {@link readRecord} has failed because the record belongs elsewhere. */
export const isMisplaced = (error: unknown): boolean => isDbClusterError(error) && error.details?.misplaced === true

/** The error for a backup that cannot be read. */
export const damagedBackup = (name: BackupName, reason: string): DbClusterError =>
  new DbClusterError('BACKUP_DAMAGED', `the backup ${recordKeyOf(name)} cannot be used: ${reason}`, {
    hint: 'restore an earlier one with --at: `dbcluster backup list` shows the times. `dbcluster backup now` makes a new one',
    details: { database: name.database },
  })

/** The error for a backup that the store has lost while it was written. */
export const notKept = ({ place }: BackupStore, name: BackupName): DbClusterError =>
  new DbClusterError(
    'BACKUP_STORE_FAILED',
    `the backup store ${place} accepted ${contentKeyOf(name)}, but has not kept it`,
    {
      hint: 'check that no other program deletes or changes files in the store',
      details: { place },
    },
  )
