import type { BackupCatalog } from '../../catalog/backup-catalog.js'
import { isPurged, lastPurgeOf, type PurgeMark, purgedIndexOf, purgeKeyOf } from '../../catalog/purge-mark.js'
import { runAhead } from '../../store/fetch-ahead.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import { partAfter } from '../segment.js'
import type { SegmentName, Timeline } from '../segment-name.js'

/** How much a purge has deleted. */
export interface Purged {
  readonly backups: number
  readonly segments: number
}

/** The backups and the histories in one store. */
export interface Stores {
  readonly catalog: BackupCatalog
  readonly segments: HistoryStore
}

/** How a deletion is watched and ended. */
interface Deleting {
  readonly signal: AbortSignal
  /** Called with the share of the segments that is deleted, from 0 to 1. */
  readonly onDeleted?: ((share: number) => void) | undefined
}

/** What S3 deletes in one request. */
const BATCH_MAX = 1_000

/** Deletes all backups and segments of a database that are before the position of a purge. It leaves packs alone. */
export const enforcePurge = async (
  stores: Stores,
  mark: PurgeMark,
  { signal, onDeleted }: Deleting,
): Promise<Purged> => {
  const { catalog, segments } = stores
  const { backups, halves, purges } = await catalog.listing(mark.database, signal)
  const timelines = await segments.timelines(mark, signal)
  let deleted = 0
  for (const [at, timeline] of timelines.entries()) {
    const untilIndex = purgedIndexOf(timeline, [mark])
    const how = { signal, onDeleted: (share: number) => onDeleted?.((at + share) / timelines.length) }
    if (untilIndex > 0) deleted += await deleteSegments(segments, { timeline, untilIndex }, how)
  }
  const purged = backups.filter((backup) => isPurged({ ...backup, position: backup.note?.position }, mark))
  await runAhead(purged, (backup) => catalog.remove(backup, signal))
  const keys = [
    ...halves.filter(({ name, note }) => isPurged({ ...name, position: note?.position }, mark)).map(({ key }) => key),
    ...purges.filter((one) => one !== lastPurgeOf(purges)).map(purgeKeyOf),
  ]
  await runAhead(keys, (key) => catalog.store.delete(key, signal))
  return { backups: purged.length, segments: deleted }
}

/**
 * Deletes the segments of a timeline up to an index, the oldest first. A segment that reaches beyond the index is replaced by its later part.
 * @returns how many were deleted
 */
export const deleteSegments = async (
  segments: HistoryStore,
  { timeline, untilIndex }: { readonly timeline: Timeline; readonly untilIndex: number },
  { signal, onDeleted }: Deleting,
): Promise<number> => {
  const folders = (await segments.folders(timeline, signal)).filter((first) => first <= untilIndex)
  const names: SegmentName[] = []
  for await (const found of segments.inFolders(timeline, folders, signal))
    for (const name of found) if (name.first <= untilIndex) names.push(name)
  for (const name of names.filter(({ last }) => last > untilIndex)) {
    const records = await unlessDamaged(segments.get(name, signal))
    const kept = records && partAfter({ name, records }, untilIndex)
    if (kept !== undefined) await segments.put(kept, signal)
  }
  for (let from = 0; from < names.length; from += BATCH_MAX) {
    await segments.deleteAll(names.slice(from, from + BATCH_MAX), signal)
    onDeleted?.(Math.min(1, (from + BATCH_MAX) / names.length))
  }
  return names.length
}
