import type { HistoryPosition } from '@dbcluster/protocol'
import type { BackupsComponents } from '../../backups-components.js'
import type { BackupCatalog } from '../../catalog/backup-catalog.js'
import { compareTimelines, isPurged, lastPurgeOf, type PurgeMark, purgeKeyOf } from '../../catalog/purge-mark.js'
import { erasePurged } from '../../erase-deleted.js'
import { type Copier, replicaMayLack } from '../../schedule/copier.js'
import { writeJson } from '../../store/small-entries.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import type { SegmentName, Timeline } from '../segment-name.js'
import { sizeOf } from './log-tail.js'

/** How much a purge has deleted. */
export interface Purged {
  readonly backups: number
  readonly segments: number
}

/** The backups and the histories in one store. */
interface Stores {
  readonly catalog: BackupCatalog
  readonly segments: HistoryStore
}

/** What a purge works with. */
interface PurgeComponents extends Stores, Pick<BackupsComponents, 'stateOf' | 'generationOf' | 'nowMs'> {
  readonly copier: Copier
}

/**
 * Makes an image of a database unless it was deleted, and deletes all before that.
 * @throws DbClusterError `NOT_REPLICA`, `BACKUP_STORE_FAILED`, `DISK_FULL`
 */
export const purgeDatabase = async (parts: PurgeComponents, database: string, signal: AbortSignal): Promise<Purged> => {
  const { catalog, copier, stateOf, generationOf, nowMs } = parts
  const generation =
    generationOf?.(database) ??
    (await catalog.list(database, signal)).reduce((last, backup) => Math.max(last, backup.generation), 0)
  if (generation === 0) return erasePurged(catalog, database, signal).then(() => ({ backups: 0, segments: 0 }))
  let position: HistoryPosition = { generation: generation + 1, recovery: 0, index: 0 }
  if (stateOf(database, generation) !== 'ended') {
    const copied = await copier.copy({ database }, { needsPosition: true, signal })
    if (copied?.position === undefined) throw replicaMayLack(database)
    position = { generation: copied.about.generation, ...copied.position }
  }
  const mark = { network: catalog.network, database, position, purgedAtMs: nowMs() }
  // The mark comes first: from then on no node stores the past again, and the cleaner completes a purge that was interrupted.
  await writeJson(catalog.store, { key: purgeKeyOf(mark), value: {} }, signal)
  const purged = await enforcePurge(parts, mark, signal)
  await erasePurged(catalog, database, signal)
  return purged
}

/** Deletes all backups and segments of a database that are before the position of a purge. */
export const enforcePurge = async (stores: Stores, mark: PurgeMark, signal: AbortSignal): Promise<Purged> => {
  const { catalog, segments } = stores
  const { backups, halves, purges } = await catalog.listing(mark.database, signal)
  let deleted = 0
  for (const timeline of await segments.timelines(mark, signal)) {
    const order = compareTimelines(timeline, mark.position)
    if (order > 0) continue
    const untilIndex = order < 0 ? Number.POSITIVE_INFINITY : mark.position.index
    deleted += await deleteSegments(segments, { timeline, untilIndex, splits: true }, signal)
  }
  const purged = backups.filter((backup) => isPurged({ ...backup, position: backup.note?.position }, mark))
  for (const backup of purged) await catalog.remove(backup, signal)
  const keys = [
    ...halves.filter(({ name, note }) => isPurged({ ...name, position: note?.position }, mark)).map(({ key }) => key),
    ...purges.filter((one) => one !== lastPurgeOf(purges)).map(purgeKeyOf),
  ]
  for (const key of keys) await catalog.store.delete(key, signal)
  return { backups: purged.length, segments: deleted }
}

/**
 * Deletes the segments of a timeline that end at an index or before it. The oldest goes first, so that the rest never has a hole.
 * With `splits`, a segment that reaches beyond the index is replaced by its later part.
 * @returns how many were deleted
 */
export const deleteSegments = async (
  segments: HistoryStore,
  {
    timeline,
    untilIndex,
    splits,
  }: { readonly timeline: Timeline; readonly untilIndex: number; readonly splits?: boolean },
  signal: AbortSignal,
): Promise<number> => {
  let deleted = 0
  for (const folder of (await segments.folders(timeline, signal)).filter((first) => first <= untilIndex))
    for (const name of await segments.segments(timeline, folder, signal)) {
      if ((splits === true ? name.first : name.last) > untilIndex) continue
      if (name.last > untilIndex) await keepAfter(segments, { name, index: untilIndex }, signal)
      await segments.delete(name, signal)
      deleted += 1
    }
  return deleted
}

const keepAfter = async (
  segments: HistoryStore,
  { name, index }: { readonly name: SegmentName; readonly index: number },
  signal: AbortSignal,
): Promise<void> => {
  const records = (await unlessDamaged(segments.get(name, signal)))?.filter((record) => record.index > index)
  if (records !== undefined) await segments.put({ ...name, first: index + 1, ...sizeOf(records) }, records, signal)
}
