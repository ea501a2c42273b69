import type { SegmentRange } from '../segment-name.js'

/** An image is due so long after the first write since the last one. */
export const IMAGE_AFTER_MS = 86_400_000
/** It is due at once after so many writes, which bounds the time of a replay. */
const WRITES_MAX = 1_000_000
/** Or after as many bytes as the file has, and at least these. */
const BYTES_MIN = 16 * 1024 * 1024
/** Or after so many segments without a write. A database that only wakes for reads leaves one each time, and only an image lets them expire. */
const SILENT_SEGMENTS_MAX = 1_000

/** What segments have added to the history. */
export interface Growth {
  readonly writes: number
  readonly bytes: number
  readonly silentSegments: number
  /** `Infinity` without writes. */
  readonly firstWriteMs: number
}

/** The growth of a history without segments. */
export const NO_GROWTH: Growth = { writes: 0, bytes: 0, silentSegments: 0, firstWriteMs: Number.POSITIVE_INFINITY }

/** What makes the next image of a database due. */
export interface ImagePlan {
  /** When it is due if nothing is written; may be `Infinity`. */
  readonly dueAtMs: number
  /** Size of the last image before compression. */
  readonly fileBytes: number
  /** Present if the last image has never had a table: the first write makes an image due, but not before this time. */
  readonly emptyUntilMs?: number | undefined
  /** Since the last image. */
  readonly growth: Growth
}

/** The growth by one segment. */
export const growthOf = ({ writes, bytes, throughMs }: Pick<SegmentRange, 'writes' | 'bytes' | 'throughMs'>): Growth =>
  writes === 0 ? { ...NO_GROWTH, silentSegments: 1 } : { writes, bytes, silentSegments: 0, firstWriteMs: throughMs }

/** Both growths together. */
export const addGrowth = (a: Growth, b: Growth): Growth => ({
  writes: a.writes + b.writes,
  bytes: a.bytes + b.bytes,
  silentSegments: a.silentSegments + b.silentSegments,
  firstWriteMs: Math.min(a.firstWriteMs, b.firstWriteMs),
})

/** When the next image is due. `Infinity`: not before the next write. */
export const imageDueMs = ({ dueAtMs, fileBytes, emptyUntilMs, growth }: ImagePlan, nowMs: number): number => {
  const { writes, bytes, silentSegments, firstWriteMs } = growth
  const isLong =
    writes >= WRITES_MAX || bytes >= Math.max(fileBytes, BYTES_MIN) || silentSegments >= SILENT_SEGMENTS_MAX
  const byWriteMs = emptyUntilMs === undefined ? firstWriteMs + IMAGE_AFTER_MS : Math.max(firstWriteMs, emptyUntilMs)
  return Math.min(dueAtMs, byWriteMs, isLong ? nowMs : Number.POSITIVE_INFINITY)
}
