import {
  compareHistoryPositions,
  formatPosition,
  type HistoryEntry,
  type HistoryPage,
  type HistoryPosition,
  type HistoryRecord,
  type HistoryWrite,
  LIMITS,
} from '@dbcluster/protocol'
import type { HistoryStore } from '../history-store.js'
import { describeGap, type Gap, type WalkInit, walkBack } from './walk-back.js'

/** Which writes a page has. */
export interface PageInit extends WalkInit {
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
  /** Only writes after this position. */
  readonly after?: HistoryPosition | undefined
  readonly limit: number
  /** The writes of an entry that the page shows. */
  describe(record: HistoryRecord): readonly HistoryWrite[]
}

/** A page ends after it has read so many segments, */
const SEGMENTS_MAX = 200
/** or passed so many that are empty or too new, */
const SKIPPED_MAX = 20_000
/** or looked at so many entries, so that the node's other requests do not wait for it, */
const RECORDS_MAX = 20_000
/** or holds so many characters. */
const CHARS_MAX = LIMITS.resultBytes / 8
/** The time of an entry is within the longest time limit of a request from the times of the segments around it. */
const MARGIN_MS = 600_000

/** Reads a page of a history, the newest write first. @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_STORE_FAILED` */
export const readPage = async (store: HistoryStore, init: PageInit, signal: AbortSignal): Promise<HistoryPage> => {
  const { sinceMs = 0, untilMs = Number.POSITIVE_INFINITY, after, limit, describe } = init
  const entries: HistoryEntry[] = []
  const gaps: Gap[] = []
  const page = (next?: HistoryPosition): HistoryPage => ({
    entries,
    gaps: gaps.filter(({ fromMs, toMs = sinceMs }) => fromMs <= untilMs && toMs >= sinceMs).map(describeGap),
    cursor: next === undefined ? null : formatPosition(next),
  })
  const isKnown = (position: HistoryPosition): boolean =>
    after !== undefined && compareHistoryPositions(position, after) <= 0
  let [read, skipped, records, chars] = [0, 0, 0, 0]
  for await (const step of walkBack(store, init, signal)) {
    if ('gap' in step) {
      gaps.push(step.gap)
      continue
    }
    const { segment, below, earlierMs = 0 } = step
    const at = (index: number): HistoryPosition => ({ ...segment.timeline, index })
    if (isKnown(at(segment.last)) || segment.throughMs + MARGIN_MS < sinceMs) break
    if (segment.writes === 0 || earlierMs - MARGIN_MS > untilMs) skipped += 1
    else {
      read += 1
      for (const record of (await store.get(segment, signal)).filter(({ index }) => index < below).reverse()) {
        const { index, appendedAtMs } = record
        if (isKnown(at(index))) return page()
        if (appendedAtMs < sinceMs || appendedAtMs > untilMs) continue
        const about = { position: formatPosition(at(index)), time: new Date(appendedAtMs).toISOString() }
        for (const write of describe(record).toReversed()) {
          entries.push({ ...about, ...write })
          chars += JSON.stringify(write).length
        }
        records += 1
        if (entries.length >= limit || chars >= CHARS_MAX || records >= RECORDS_MAX) return page(at(index))
      }
    }
    if (read >= SEGMENTS_MAX || skipped >= SKIPPED_MAX) return page(at(segment.first))
  }
  return page()
}
