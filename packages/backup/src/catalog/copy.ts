import { canonicalText } from '@dbcluster/metadata'
import type { CopyPosition } from '@dbcluster/protocol'
import type { AboutCopy, BackupRecord } from './backup-record.js'
import { comparePositions } from './copy-order.js'
import type { Backup } from './listing.js'

/** A copy of a database, ready for the store. */
export interface Copy {
  /** A SQLite file that nobody changes. */
  readonly file: string
  readonly takenAtMs: number
  readonly about: AboutCopy
  /** Whether the database was deleted or replaced then. @default false */
  readonly isFinal?: boolean
  /** What the copy holds. Without it, its time orders it among the other backups. */
  readonly position?: CopyPosition | undefined
  /** Whether it holds exactly the state after the entry at `position`. @default false */
  readonly isImage?: boolean | undefined
  /** Whether it is stored although the last backup has the same bytes, if that has another position. @default false */
  readonly needsPosition?: boolean | undefined
  /** The present time. @default `takenAtMs` */
  readonly nowMs?: number
  /** The backups of the database, if they were just listed. */
  readonly listed?: readonly Backup[] | undefined
  /** Called with the number of bytes that the store has received. */
  readonly onStored?: ((bytes: number) => void) | undefined
}

/** The last backup of a generation. */
export interface Last {
  readonly backup: Backup
  /** Undefined if it is damaged. */
  readonly record: BackupRecord | undefined
}

/**
 * Whether a copy would add nothing to the last backup. After a recovery the same bytes are stored again: their position must be above
 * all of the abandoned history.
 */
export const holdsSame = ({ backup, record }: Last, copy: Copy, sha256: string): boolean => {
  const { about, position, isImage, needsPosition } = copy
  const stored = backup.note?.position
  const isSamePosition = stored !== undefined && position !== undefined && comparePositions(stored, position) === 0
  if (needsPosition === true && !isSamePosition) return false
  if (isImage === true && backup.note?.isImage !== true) return false
  const isSameFile =
    record?.cluster_id === about.cluster_id &&
    record.sha256 === sha256 &&
    (isImage !== true || record.sqlite_version === about.sqlite_version) &&
    canonicalText(record.settings ?? {}) === canonicalText(about.settings ?? {})
  if (stored === undefined || position === undefined) return isSameFile
  return record === undefined ? isSamePosition : isSameFile && stored.recovery === position.recovery
}
