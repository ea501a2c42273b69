import type { BackupName } from './backup-name.js'

/** How long the last backup of a database that was deleted or replaced is kept at least. */
export const KEEP_LAST_MS = 7 * 86_400_000

/** What became of one generation of a database. `unknown`: this node has no record of it. */
export type LifeState = 'living' | 'ended' | 'unknown'

/** Which backups of a generation are kept. */
export interface Retention<B> {
  readonly nowMs: number
  /** For each moment that is at most this long ago, the backup that was the newest then is kept. */
  readonly keepMs: number
  /** How long the last backup of a generation is kept after its end. At least `keepMs`. */
  readonly keepEndedMs: number
  /** The end of the generation, as the store has it on record. Absent: it exists, or nothing says when it ended. */
  readonly endedAtMs?: number | undefined
  /** Reads a backup, and compares it with its checksum. */
  isIntact(backup: B): Promise<boolean>
}

/**
 * The backups of one generation that may be deleted. A backup is needed until its successor is older than the retention, because it
 * holds the database for all the time between the two. A damaged backup is no successor. Neither is the copy of a replica that was set
 * aside: that replica may have been behind.
 * @param backups the oldest state first
 */
export const expiredBackups = async <B extends Pick<BackupName, 'takenAtMs' | 'isFinal'>>(
  backups: readonly B[],
  { nowMs, keepMs, keepEndedMs, endedAtMs, isIntact }: Retention<B>,
): Promise<readonly B[]> => {
  if (endedAtMs !== undefined && nowMs - endedAtMs > keepEndedMs) return backups
  const old = backups.filter(({ takenAtMs, isFinal }) => !isFinal && nowMs - takenAtMs > keepMs)
  for (const [at, successor] of [...old.entries()].slice(1).reverse())
    if (await isIntact(successor)) return old.slice(0, at)
  return []
}
