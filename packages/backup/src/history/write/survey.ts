import { backoffMs } from '@dbcluster/base/portable'
import { canonicalText } from '@dbcluster/metadata'
import { hasItsSize } from '../../catalog/backup-catalog.js'
import type { Backup } from '../../catalog/listing.js'
import type { Subject } from '../../schedule/backup-plan.js'
import { unlessDamaged } from '../../store/store-errors.js'
import { folderIndexOf, type SegmentName, type Timeline } from '../segment-name.js'
import { timelineOf, type WriterContext } from './context.js'
import { addGrowth, type Growth, growthOf, IMAGE_AFTER_MS, type ImagePlan, NO_GROWTH } from './image-plan.js'
import { sizeOf } from './log-tail.js'
import { imagesOf } from './stored-end.js'

/** A replica, and how far the store must have its history. */
export interface Surveyed {
  readonly subject: Subject
  readonly recovery: number
  readonly index: number
}

/** What the store has of a timeline, and what follows from that. */
export interface Survey extends ImagePlan {
  /** The newest image. Absent: there is none, or its segments do not lead to the index. */
  readonly image?: Backup | undefined
}

/** What a survey works with. */
export interface SurveyContext extends WriterContext {
  /** A change of an awake database's settings makes an image due, but only so long after the last one. */
  readonly settingsIntervalMs: number
}

/** Reads the names of the newest image and of all segments after it. @throws DbClusterError `BACKUP_STORE_FAILED` */
export const survey = async (context: SurveyContext, surveyed: Surveyed, signal: AbortSignal): Promise<Survey> => {
  const { subject, recovery, index } = surveyed
  const catalog = context.catalog()
  const timeline = timelineOf(catalog, subject, recovery)
  const images = imagesOf(await catalog.list(subject.database, signal), timeline)
  const newest = images.at(-1)
  const record = newest && (await unlessDamaged(catalog.read(newest.backup, signal)))
  const isPresent = newest !== undefined && record !== undefined && hasItsSize(newest.backup, record)
  const growth = isPresent ? await growthAfter(context, { timeline, from: newest.index, to: index }, signal) : undefined
  const nowMs = context.nowMs()
  if (!isPresent || growth === undefined) return { dueAtMs: nowMs, fileBytes: 0, growth: NO_GROWTH }

  const { backup: image } = newest
  const isAwake = subject.rest === undefined
  const hasOtherSettings = canonicalText(record.settings ?? {}) !== canonicalText(subject.settings ?? {})
  const settingsDueMs = isAwake ? Math.max(nowMs, image.takenAtMs + context.settingsIntervalMs) : nowMs
  // A sleeping database without later writes needs no replay, so an upgrade does not copy all of those.
  const hasOtherSqlite = record.sqlite_version !== context.source.sqliteVersion && (isAwake || growth.writes > 0)
  const dueAtMs = hasOtherSqlite ? nowMs : hasOtherSettings ? settingsDueMs : Number.POSITIVE_INFINITY
  // Lists and restores skip a generation whose backups have no table. The pause grows in case that all writes fail.
  const pauseMs = backoffMs(images.length - 1, { firstMs: context.intervalMs, maxMs: IMAGE_AFTER_MS })
  const emptyUntilMs = image.note?.isEmpty === true ? image.takenAtMs + pauseMs : undefined
  return { image, dueAtMs, fileBytes: record.bytes, emptyUntilMs, growth }
}

/** What the segments after an index hold. Undefined if they have a hole, or end before `to`. */
const growthAfter = async (
  { segments }: WriterContext,
  { timeline, from, to }: { readonly timeline: Timeline; readonly from: number; readonly to: number },
  signal: AbortSignal,
): Promise<Growth | undefined> => {
  const later: (readonly SegmentName[])[] = []
  for (const folder of (await segments.folders(timeline, signal)).toReversed()) {
    const names = await segments.segments(timeline, folder, signal)
    later.unshift(names.filter(({ last }) => last > from))
    if (folder <= folderIndexOf(from + 1) && names.some(({ first }) => first <= from + 1)) break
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
