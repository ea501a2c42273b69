import { backoffMs } from '@dbcluster/base/portable'
import type { HistoryGrowth } from '@dbcluster/protocol'
import { hasItsSize } from '../../catalog/backup-catalog.js'
import type { Subject } from '../../schedule/backup-plan.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import { sizeOf } from '../segment.js'
import type { SegmentName, Timeline } from '../segment-name.js'
import { timelineOf, type WriterContext, wholeHistoryOf } from './context.js'
import {
  addGrowth,
  digestOfSettings,
  FREQUENT,
  growthOf,
  IMAGE_AFTER_MS,
  NO_GROWTH,
  type SurveyedImage,
} from './image-plan.js'
import { imagesOf } from './stored-end.js'

/** A replica, and how far the store must have its history. */
export interface Surveyed {
  readonly subject: Subject
  readonly recovery: number
  readonly index: number
}

/**
 * Reads the names of the newest image and of all segments after it.
 * @returns undefined if there is no image, or its segments do not lead to the index
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const survey = async (
  context: WriterContext,
  { subject, recovery, index }: Surveyed,
  signal: AbortSignal,
): Promise<SurveyedImage | undefined> => {
  const catalog = context.catalog()
  const timeline = timelineOf(catalog, subject, recovery)
  const images = imagesOf(await catalog.list(subject.database, signal), timeline)
  const backups = images.map(({ backup }) => backup)
  const { backup: own, record } = (await catalog.lastOwn(backups, signal)) ?? {}
  const newest = images.find(({ backup }) => backup === own)
  if (newest === undefined || record === undefined || !hasItsSize(newest.backup, record)) return undefined
  const range = { timeline, from: newest.index, to: index }
  // A node surveys all its sleeping databases after a start, and most have nothing in packs.
  const growth =
    (await growthAfter(context.segments, range, signal)) ??
    (await growthAfter(await wholeHistoryOf(context, timeline, signal), range, signal))
  if (growth === undefined) return undefined
  const { id, takenAtMs, note } = newest.backup
  const lately = backups.filter((one) => one.takenAtMs > takenAtMs - FREQUENT.withinMs)
  // Lists and restores skip a generation whose backups have no table. The pause grows in case that all writes fail.
  const pauseMs = backoffMs(images.length - 1, { firstMs: context.intervalMs, maxMs: IMAGE_AFTER_MS })
  return {
    ...{ id, takenAtMs, growth, fileBytes: record.bytes, settings: digestOfSettings(record.settings) },
    ...(record.sqlite_version !== undefined && { sqliteVersion: record.sqlite_version }),
    ...(lately.length >= FREQUENT.images && { isFrequent: true }),
    ...(note?.isEmpty === true && { emptyUntilMs: takenAtMs + pauseMs }),
  }
}

/** What the segments after an index hold. Undefined if they have a hole, or end before `to`. */
const growthAfter = async (
  segments: HistoryStore,
  { timeline, from, to }: { readonly timeline: Timeline; readonly from: number; readonly to: number },
  signal: AbortSignal,
): Promise<HistoryGrowth | undefined> => {
  const later: (readonly SegmentName[])[] = []
  const folders = (await segments.folders(timeline, signal)).toReversed()
  for await (const names of segments.inFolders(timeline, folders, signal)) {
    later.unshift(names.filter(({ last }) => last > from))
    if (names.some(({ first }) => first <= from + 1)) break
  }
  let [growth, end] = [NO_GROWTH, from]
  for (const name of later.flat()) {
    if (name.first > end + 1) return undefined
    end = Math.max(end, name.last)
    // All writes of a segment that begins before the image may be in the image.
    const isMixed = name.first <= from && name.writes > 0
    const records = isMixed ? await unlessDamaged(segments.get(name, signal)) : []
    if (records === undefined) return undefined
    const size = isMixed ? sizeOf(records.filter(({ index }) => index > from)) : name
    growth = addGrowth(growth, growthOf({ ...size, throughMs: name.throughMs }))
  }
  return end < to ? undefined : growth
}
