import { createHash } from 'node:crypto'
import { canonicalText } from '@dbcluster/metadata'
import type { HistoryGrowth, SettingValues, StoredImage } from '@dbcluster/protocol'
import type { Subject } from '../../schedule/backup-plan.js'
import type { SegmentRange } from '../segment-name.js'

/** An image is due so long after the first write since the last one. */
export const IMAGE_AFTER_MS = 86_400_000
/** It is due at once after so many writes, which bounds the time of a replay. */
const WRITES_MAX = 1_000_000
/** Or after as many bytes as the file has, and at least these. */
const BYTES_MIN = 16 * 1024 * 1024
/** Or after so many segments without a write. A database that only wakes for reads leaves one each time, and only an image lets them expire. */
const SILENT_SEGMENTS_MAX = 1_000

/** New settings make an image due at once, unless the database has had this many images in this time. */
export const FREQUENT = { images: 10, withinMs: 3_600_000 } as const

/** The newest image, as this node has found it. Reports to other nodes have only the fields of {@link StoredImage}. */
export type SurveyedImage = StoredImage & { readonly isFrequent?: boolean }

/** The growth of a history without segments. */
export const NO_GROWTH: HistoryGrowth = { writes: 0, bytes: 0, silentSegments: 0, firstWriteMs: 0 }

/** The growth by one segment. */
export const growthOf = ({
  writes,
  bytes,
  throughMs,
}: Pick<SegmentRange, 'writes' | 'bytes' | 'throughMs'>): HistoryGrowth =>
  writes === 0 ? { ...NO_GROWTH, silentSegments: 1 } : { writes, bytes, silentSegments: 0, firstWriteMs: throughMs }

/** Both growths together. */
export const addGrowth = (earlier: HistoryGrowth, later: HistoryGrowth): HistoryGrowth => ({
  writes: earlier.writes + later.writes,
  bytes: earlier.bytes + later.bytes,
  silentSegments: earlier.silentSegments + later.silentSegments,
  firstWriteMs: earlier.writes > 0 ? earlier.firstWriteMs : later.firstWriteMs,
})

/** `settings` of a {@link StoredImage}. */
export const digestOfSettings = (settings: SettingValues | undefined): string =>
  settings === undefined || Object.keys(settings).length === 0
    ? ''
    : createHash('sha256').update(canonicalText(settings)).digest('base64').slice(0, 16)

/** What decides, beside the database, when an image is due. */
export interface ImageRules {
  /** If an awake database gets images frequently, new settings wait so long after the last one. */
  readonly settingsIntervalMs: number
  readonly source: { readonly sqliteVersion: string }
  nowMs(): number
}

/** When the next image of a database is due. `Infinity`: not before the next write. */
export const imageDueMs = (
  image: SurveyedImage | undefined,
  { rest, settings, damagedAtMs = -1 }: Pick<Subject, 'rest' | 'settings' | 'damagedAtMs'>,
  { source, settingsIntervalMs, nowMs }: ImageRules,
): number => {
  if (image === undefined) return nowMs()
  const { writes, bytes, silentSegments, firstWriteMs } = image.growth
  const isAwake = rest === undefined
  const isLong =
    writes >= WRITES_MAX || bytes >= Math.max(image.fileBytes, BYTES_MIN) || silentSegments >= SILENT_SEGMENTS_MAX
  // A sleeping database without later writes needs no replay, so an upgrade does not copy all of those.
  if (isLong || (image.sqliteVersion !== source.sqliteVersion && (isAwake || writes > 0))) return nowMs()
  // A damaged leader may have stored wrong outcomes of its writes, and no replay gets past those.
  if (writes > 0 && image.takenAtMs < damagedAtMs && damagedAtMs <= nowMs()) return nowMs()
  // While the clocks differ, segments have the earliest possible time, and images have the latest.
  const sinceMs = Math.max(firstWriteMs, image.takenAtMs <= nowMs() ? image.takenAtMs : 0)
  const { emptyUntilMs = sinceMs + IMAGE_AFTER_MS } = image
  const byWriteMs = writes === 0 ? Number.POSITIVE_INFINITY : Math.max(firstWriteMs, emptyUntilMs)
  if (image.settings === digestOfSettings(settings)) return byWriteMs
  return Math.min(
    byWriteMs,
    isAwake && image.isFrequent ? Math.max(nowMs(), image.takenAtMs + settingsIntervalMs) : nowMs(),
  )
}

/** Whether that time has come. */
export const isImageDue = (...[image, subject, rules]: Parameters<typeof imageDueMs>): boolean =>
  imageDueMs(image, subject, rules) <= rules.nowMs()
