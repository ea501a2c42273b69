/** A history continues only if the replica's log has the entries with which the store ends. An index alone proves nothing: disks that were set back use it again. */
import type { HistoryRecord } from '@dbcluster/protocol'
import { SET_BACK_STEP } from '@dbcluster/protocol'
import { SPREAD_MAX_MS, type Verdict } from '../../catalog/set-backs.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import { lastWriteOf, SEED_INDEX, SEGMENT_MAX_BYTES, type SegmentName, type Timeline } from '../segment-name.js'
import type { ReplicaRead } from './components.js'
import type { WriterContext } from './context.js'
import { lacksEntries, type ReplicaLog } from './replica-log.js'
import type { FoundEnd } from './stored-end.js'

/** A replica's log, and what the store has of it. */
export interface Continuation {
  readonly log: ReplicaLog
  readonly found: FoundEnd
  /** The entries up to this index were compared before. Undefined: this is the first comparison since the node's start. */
  readonly knownIndex: number | undefined
  /** What the other replicas have said of a log that cannot be compared. Absent: they were not asked. */
  readonly testimony?: Testimony | undefined
}

/** Whether another replica has compared its own log with the store. */
export type Testimony = 'compared' | 'none'

/** What a comparison has found. `open`: the log has entries that the store has lost, so they may differ. */
type Finding = 'same' | 'differs' | 'open'

/** Indexes from `first` to `last`. */
type Span = Pick<SegmentName, 'first' | 'last'>

/** A span in which the store has no write, except one at its first index. */
interface StoredSpan extends Span {
  readonly write?: HistoryRecord | undefined
}

/**
 * Checks a log against the store. It begins a new lineage if they differ, or if no replica can compare them.
 * @returns `incomparable` if the other replicas have to be asked
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const checkContinuity = async (
  context: WriterContext,
  continuation: Continuation,
  signal: AbortSignal,
): Promise<Verdict | 'incomparable'> => {
  const { log, found, knownIndex = 0, testimony } = continuation
  const { timeline, listing, end } = found
  const standing = await log.read({}, signal)
  if (standing === undefined) return 'unsure'
  if (standing.recovery !== timeline.recovery) return 'began'
  const { firstIndex, throughIndex: applied } = standing
  const span = { first: Math.max(firstIndex, knownIndex + 1), last: applied }
  const ofSegments = await compareSegments(context, { ...continuation, span }, signal)
  const finding = await compareImage(context, { ...continuation, span, ofSegments }, signal)
  const differs = finding === 'differs'
  // The index of a purge that covers the whole timeline is no position of this log.
  const storedIndex = end.index === Number.MAX_SAFE_INTEGER ? 0 : end.index
  const whole = log.subject.rest === 'ended' ? await log.read({ afterIndex: 0 }, signal) : undefined
  const wasUsed = whole !== undefined && (whole.entries.length > 0 || lacksEntries(whole, 0))
  const ended = { wasUsed, segmentIndex: found.lastSegmentIndex, removedAtMs: log.subject.removedAtMs }
  const verdict = await context.setBacks.review(timeline, { listing, storedIndex, applied, differs, ...ended }, signal)
  if (verdict !== 'continues' || testimony === 'compared' || continuation.knownIndex !== undefined) return verdict
  if (finding === 'same' && (await isComparable(continuation, standing, signal))) return verdict
  if (testimony === undefined) return 'incomparable'
  // The replica of an ended database may be stale, and a new lineage would make it the newest. Its last copy is stored without its log.
  return log.subject.rest === 'ended' ? 'unsure' : context.setBacks.beginUncompared(timeline, signal)
}

/**
 * False if the next segment would continue entries of the store that this log has lost without a comparison.
 * A hold releases only compared entries, and a hole after the store's end joins nothing.
 */
const isComparable = async (
  { log, found: { end, timeline } }: Continuation,
  { firstIndex, hasUnheldCut }: ReplicaRead,
  signal: AbortSignal,
): Promise<boolean> => {
  if (hasUnheldCut !== true || firstIndex <= SEED_INDEX + 1) return true
  const index = [end.index, end.imageIndex].find((one) => one >= firstIndex - 1)
  if (index === undefined || index === Number.MAX_SAFE_INTEGER) return true
  const write = await log.lastWriteUpTo({ recovery: timeline.recovery % SET_BACK_STEP, index }, signal)
  return write?.term !== undefined
}

/** Compares the last stored write, and the absence of writes after it. */
const compareSegments = async (
  context: WriterContext,
  continuation: Continuation & { readonly span: Span },
  signal: AbortSignal,
): Promise<Finding> => {
  const [{ source }, { log, found, span }] = [context, continuation]
  if (span.first > Math.min(span.last, found.lastSegmentIndex)) return 'open'
  const stored = await lastStoredSpan(found.segments, { ...span, timeline: found.timeline }, signal)
  const read = stored && (await log.read({ afterIndex: stored.first - 1, maxBytes: SEGMENT_MAX_BYTES }, signal))
  if (stored === undefined || read?.recovery !== found.timeline.recovery) return 'open'
  const entries = read.entries.filter(({ index }) => index <= stored.last)
  const own = entries.length === 0 ? [] : await source.annotate(log.subject.database, entries)
  const { write } = stored
  if (write === undefined && stored.first > span.first)
    return own.length > 0 || (await isLaterThanImage(context, continuation, signal)) ? 'differs' : 'open'
  if (write === undefined || write.index < read.firstIndex) return own.length > 0 ? 'differs' : 'same'
  return own.length === 1 && isSameEntry(write, own[0]) ? 'same' : 'differs'
}

/** A gap has no write to compare. But the image after it cannot hold a write that was made later. */
const isLaterThanImage = async (
  { clock }: WriterContext,
  { log, found: { image, timeline } }: Continuation,
  signal: AbortSignal,
): Promise<boolean> => {
  if (image === undefined) return false
  const position = { recovery: timeline.recovery % SET_BACK_STEP, index: image.index }
  const machineMs = (await log.lastWriteUpTo(position, signal))?.machine_ms
  const [earliestMs = 0] = machineMs === undefined ? [] : clock.timesOf(machineMs, false)
  return earliestMs > image.backup.takenAtMs + SPREAD_MAX_MS
}

/** A purge or a gap leaves an image without its segments. The record of that image has its last write, which is compared in the same way. */
const compareImage = async (
  { catalog }: WriterContext,
  { log, found, span, ofSegments }: Continuation & { readonly span: Span; readonly ofSegments: Finding },
  signal: AbortSignal,
): Promise<Finding> => {
  const { image, timeline } = found
  if (ofSegments === 'differs') return ofSegments
  const comparedIndex = Math.max(span.first - 1, ofSegments === 'same' ? found.lastSegmentIndex : 0)
  if (image === undefined || image.index <= comparedIndex) return 'same'
  const stored = (await catalog().lastOwn([image.backup], signal))?.record?.last_write
  if (stored === undefined || stored.index > Math.min(image.index, span.last)) return 'same'
  const afterIndex = Math.max(span.first - 1, stored.term === undefined ? stored.index : stored.index - 1)
  const read = await log.read({ afterIndex, maxBytes: SEGMENT_MAX_BYTES }, signal)
  if (read?.recovery !== timeline.recovery) return 'same'
  const [own, ...more] = read.entries.filter(({ index }) => index <= image.index)
  if (stored.index <= Math.max(afterIndex, read.firstIndex - 1)) {
    if (own !== undefined) return 'differs'
    return stored.term === undefined && stored.index > Math.max(comparedIndex, SEED_INDEX) ? 'open' : 'same'
  }
  const isSame = own?.index === stored.index && own.term === stored.term && own.appendedAtMs === stored.machine_ms
  return isSame && more.length === 0 ? 'same' : 'differs'
}

/** Goes back through the segments within a span, until a write or a hole. Undefined if none is in the span, or one is damaged. */
const lastStoredSpan = async (
  segments: HistoryStore,
  { timeline, first, last }: Span & { readonly timeline: Timeline },
  signal: AbortSignal,
): Promise<StoredSpan | undefined> => {
  let span: Span | undefined
  for (const folder of (await segments.folders(timeline, signal)).filter((one) => one <= last).reverse()) {
    const names = (await segments.segments(timeline, folder, signal)).filter((name) => name.first <= last)
    for (const name of names.sort((a, b) => b.last - a.last)) {
      if (name.last < first || name.last + 1 < (span?.first ?? 0)) return span
      span = {
        first: Math.max(first, Math.min(name.first, span?.first ?? last)),
        last: span?.last ?? Math.min(name.last, last),
      }
      const records = (lastWriteOf(name)?.last ?? 0) < first ? [] : await unlessDamaged(segments.get(name, signal))
      if (records === undefined) return undefined
      const write = records.findLast(({ index }) => index >= first && index <= last)
      if (write !== undefined) return { first: write.index, last: span.last, write }
      if (span.first === first) return span
    }
  }
  return span
}

const isSameEntry = (stored: HistoryRecord, own: HistoryRecord | undefined): boolean =>
  stored.index === own?.index &&
  stored.term === own.term &&
  (stored.machineMs ?? stored.appendedAtMs) === own.appendedAtMs &&
  Buffer.compare(stored.command, own.command) === 0
