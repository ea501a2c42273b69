import type { HistoryPosition } from '@dbcluster/protocol'
import type { BackupsComponents } from '../backups-components.js'
import type { BackupCatalog } from '../catalog/backup-catalog.js'
import { purgeKeyOf } from '../catalog/purge-mark.js'
import { type SetBacks, SPREAD_MAX_MS } from '../catalog/set-backs.js'
import { erasePurged } from '../erase-deleted.js'
import type { Merger } from '../history/packs/merger.js'
import { noticeKeyOf } from '../history/packs/pack-name.js'
import { enforcePurge, type Purged, type Stores } from '../history/write/enforce-purge.js'
import type { HistoryWriter } from '../history/write/history-writer.js'
import { Marks } from '../store/marks.js'
import { type Copier, replicaMayLack } from './copier.js'

interface PurgeComponents extends Stores, Pick<BackupsComponents, 'stateOf' | 'generationOf' | 'nowMs' | 'clock'> {
  readonly setBacks: SetBacks
  readonly copier: Copier
  readonly merger: Merger
  readonly writer: HistoryWriter | undefined
}

/** The options of a purge. */
export interface PurgeOptions {
  readonly signal: AbortSignal
  /** The last generation to purge. It must already be deleted or replaced. @default everything before the current state */
  readonly through?: number | undefined
  /** Also purges generations after `through` that only abandoned disks had. The node's record of the name must be current. @default false */
  readonly withAbandoned?: boolean
  /** Called with the fraction of the work that is done, from 0 to 1. */
  readonly onProgress?: ((progress: number) => void) | undefined
}

/** The progress, from 0 to 1, that a purge reports after each step. */
const DONE = { image: 0.3, merge: 0.5, deletion: 0.9 } as const

/**
 * Stores a new backup image of a database, if the database still exists. Then deletes all its earlier backups and history.
 * @throws DbClusterError `NOT_REPLICA`, `BACKUP_STORE_FAILED`, `DISK_FULL`
 */
export const purgeDatabase = async (
  parts: PurgeComponents,
  database: string,
  { signal, onProgress, through, withAbandoned = false }: PurgeOptions,
): Promise<Purged> => {
  const { catalog, merger, setBacks, nowMs } = parts
  if (withAbandoned && through !== undefined) {
    // An erasure leaves no replica whose last copy would find the set-back.
    const times = { removedAtMs: nowMs() - SPREAD_MAX_MS, reachedMs: parts.clock.reachedMs() }
    await setBacks.reviewDeleted({ database, generation: through, ...times }, signal)
  }
  const position = await (through === undefined
    ? imageForPurge(parts, database, signal)
    : after(catalog, { database, generation: through }, signal))
  if (position === undefined) return erasePurged(catalog, database, signal).then(() => ({ backups: 0, segments: 0 }))
  onProgress?.(DONE.image)
  const mark = { network: catalog.network, database, position, purgedAtMs: nowMs() }
  // Write the purge markers before deleting anything. They stop nodes from uploading the data again, and let a cleanup finish an interrupted purge.
  for (const key of [purgeKeyOf(mark), noticeKeyOf(mark)]) await new Marks(catalog.store).write(key, signal)
  // Wait until this node has told the others which writes it has archived. If the database is asleep, its last leader's node could otherwise
  // assume that those writes are not archived, and upload them again after the purge.
  await parts.writer?.reporter.sent()
  const packed = await merger.merge(signal, { marks: [mark], dropsDamaged: true })
  onProgress?.(DONE.merge)
  const onDeleted = (share: number): void => onProgress?.(DONE.merge + share * (DONE.deletion - DONE.merge))
  if (through !== undefined) await parts.copier.lastCopiesEnded(database)
  const { backups, segments } = await enforcePurge(parts, mark, { signal, onDeleted })
  await erasePurged(catalog, database, signal)
  return { backups, segments: segments + packed }
}

/** The position after all of a generation. It lists the store for the marks of set-backs. */
const after = async (
  catalog: BackupCatalog,
  of: { readonly database: string; readonly generation: number },
  signal: AbortSignal,
): Promise<HistoryPosition> => {
  await catalog.list(of.database, signal)
  return { generation: of.generation + 1, recovery: catalog.setBackMarks.storedRecovery(of, 0), index: 0 }
}

/** Backs up the database, if it still exists. @returns the history position to purge up to; undefined if the database never existed */
const imageForPurge = async (
  { catalog, copier, stateOf, generationOf }: PurgeComponents,
  database: string,
  signal: AbortSignal,
): Promise<HistoryPosition | undefined> => {
  const generation =
    generationOf(database) ??
    (await catalog.list(database, signal)).reduce((last, backup) => Math.max(last, backup.generation), 0)
  if (generation === 0) return undefined
  if (stateOf(database, generation) === 'ended') return after(catalog, { database, generation }, signal)
  const copied = await copier.copy({ database }, { needsPosition: true, signal })
  if (copied?.position === undefined) throw replicaMayLack(database)
  return { generation: copied.about.generation, ...copied.position }
}
