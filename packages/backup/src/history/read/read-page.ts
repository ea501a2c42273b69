import { setImmediate as nextTurn } from 'node:timers/promises'
import { monotonicMs } from '@dbcluster/base'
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
import { fetchAhead } from '../../store/fetch-ahead.js'
import type { HistoryStore } from '../history-store.js'
import type { SegmentName } from '../segment-name.js'
import { describeGap, type Gap, type Step, type WalkInit, walkBack } from './walk-back.js'

/** Which writes a page has. */
export interface PageInit extends WalkInit {
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
  /** Only writes after this position. */
  readonly after?: HistoryPosition | undefined
  readonly limit: number
  /** After this time the page ends with a cursor. @default no limit */
  readonly withinMs?: number
  /** The writes of an entry that the page shows. */
  describe(record: HistoryRecord): readonly HistoryWrite[]
}

/** The node's other requests wait for a page so long at a time. */
const BUSY_MAX_MS = 5
/** A page ends when it holds so many characters. */
const CHARS_MAX = LIMITS.resultBytes / 8
/** The time of an entry is within the longest time limit of a request from the times of the segments around it. */
const MARGIN_MS = 600_000

/** Reads a page of a history, the newest write first. @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_STORE_FAILED` */
export const readPage = async (store: HistoryStore, init: PageInit, signal: AbortSignal): Promise<HistoryPage> => {
  const {
    sinceMs = 0,
    untilMs = Number.POSITIVE_INFINITY,
    after,
    limit,
    withinMs = Number.POSITIVE_INFINITY,
    describe,
  } = init
  const endMs = monotonicMs() + withinMs
  const entries: HistoryEntry[] = []
  const gaps: Gap[] = []
  const page = (next?: HistoryPosition): HistoryPage => ({
    entries,
    gaps: gaps.filter(({ fromMs, toMs = sinceMs }) => fromMs <= untilMs && toMs >= sinceMs).map(describeGap),
    cursor: next === undefined ? null : formatPosition(next),
  })
  const isKnown = (position: HistoryPosition): boolean =>
    after !== undefined && compareHistoryPositions(position, after) <= 0
  const isPast = ({ timeline, last, throughMs }: SegmentName): boolean =>
    isKnown({ ...timeline, index: last }) || throughMs + MARGIN_MS < sinceMs
  const wantedOf = (step: Step): SegmentName | undefined =>
    'gap' in step || step.segment.writes === 0 || isPast(step.segment) || (step.earlierMs ?? 0) - MARGIN_MS > untilMs
      ? undefined
      : step.segment
  const fetch = async (step: Step) => {
    const wanted = wantedOf(step)
    return { step, records: wanted === undefined ? [] : await store.get(wanted, signal) }
  }
  let [chars, busySinceMs] = [0, monotonicMs()]
  const steps = fetchAhead(walkBack(store, init, signal), fetch, (step) => wantedOf(step)?.bytes ?? 0)
  for await (const { step, records } of steps) {
    if ('gap' in step) {
      gaps.push(step.gap)
      continue
    }
    const { segment, below } = step
    const at = (index: number): HistoryPosition => ({ ...segment.timeline, index })
    if (isPast(segment)) break
    for (const record of records.filter(({ index }) => index < below).reverse()) {
      const { index, appendedAtMs } = record
      if (isKnown(at(index))) return page()
      if (appendedAtMs < sinceMs || appendedAtMs > untilMs) continue
      for (const write of describe(record).toReversed()) {
        entries.push({ position: formatPosition(at(index)), time: new Date(appendedAtMs).toISOString(), ...write })
        chars += JSON.stringify(write).length
      }
      if (entries.length >= limit || chars >= CHARS_MAX) return page(at(index))
      if (monotonicMs() - busySinceMs < BUSY_MAX_MS) continue
      if (monotonicMs() >= endMs) return page(at(index))
      await nextTurn()
      busySinceMs = monotonicMs()
    }
    if (monotonicMs() >= endMs) return page(at(segment.first))
  }
  return page()
}
