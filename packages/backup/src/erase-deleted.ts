import { DbClusterError } from '@dbcluster/protocol'
import type { BackupsComponents } from './backups-components.js'
import type { BackupCatalog } from './catalog/backup-catalog.js'
import { folderOf } from './catalog/backup-name.js'
import { packsFolderOf } from './history/packs/pack-name.js'
import { historyFolderOf } from './history/segment-name.js'
import type { KeptVersions } from './store/backup-store.js'

/** An operator has this long to bring back what somebody else has deleted by mistake. */
const GRACE_MS = 24 * 3_600_000

/**
 * Erases what a versioned bucket still has of a purged database.
 * @throws DbClusterError `BACKUP_STORE_FAILED`, also if the bucket keeps any of it
 */
export const erasePurged = async (catalog: BackupCatalog, database: string, signal: AbortSignal): Promise<void> => {
  const { count, reason } = await erase(catalog, { database, beforeMs: Number.POSITIVE_INFINITY }, signal)
  if (count === 0) return
  const { place } = catalog.store
  throw new DbClusterError(
    'BACKUP_STORE_FAILED',
    `the past of ${database} is purged and cannot be restored, but ${place} keeps ${count} old versions of its objects (${reason})`,
    {
      hint: 'the nodes delete them when their Object Lock has ended. If there is no lock, allow s3:DeleteObjectVersion and purge again',
      details: { place, kept_versions: count },
    },
  )
}

/** Erases what a versioned bucket still has of this network's deleted backups, segments and packs. An operator may forbid that, so a failure is only logged. */
export const eraseExpired = async (
  catalog: BackupCatalog,
  node: Pick<BackupsComponents, 'clock' | 'logger' | 'nowMs'>,
  signal: AbortSignal,
): Promise<void> => {
  const { logger } = node
  try {
    const { count, reason } = await erase(catalog, { beforeMs: node.clock.reachedMs() - GRACE_MS }, signal)
    if (count > 0) logger.info('The backup store keeps versions of deleted objects', { versions: count, reason })
  } catch (error) {
    signal.throwIfAborted()
    logger.warn('Versions of deleted objects could not be erased', { error: String(error) })
  }
}

const erase = async (
  { store, network }: BackupCatalog,
  { beforeMs, ...of }: { readonly database?: string; readonly beforeMs: number },
  signal: AbortSignal,
): Promise<KeptVersions> => {
  const kept: KeptVersions[] = []
  // Any pack may have held the database.
  for (const folder of [folderOf({ network, ...of }), historyFolderOf(network, of.database), packsFolderOf(network)])
    kept.push((await store.eraseDeleted?.(folder, beforeMs, signal)) ?? { count: 0 })
  return { count: kept.reduce((sum, { count }) => sum + count, 0), reason: kept.find(({ reason }) => reason)?.reason }
}
