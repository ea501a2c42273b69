/** A history continues only if the replica's log has the entries with which the store ends. An index alone proves nothing: disks that were set back use it again. */
import type { HistoryRecord } from '@dbcluster/protocol'
import { SET_BACK_STEP } from '@dbcluster/protocol/internal'
import { SPREAD_MAX_MS, type Verdict } from '../../catalog/set-backs.js'
import { unlessDamaged } from '../../store/store-errors.js'
import type { HistoryStore } from '../history-store.js'
import { lastWriteOf, SEGMENT_MAX_BYTES, type SegmentName, type Timeline } from '../segment-name.js'
import type { WriterContext } from './context.js'
import type { ReplicaLog } from './replica-log.js'
import type { FoundEnd } from './stored-end.js'

/** A replica's log, and what the store has of it. */
export interface Continuation {
  readonly log: ReplicaLog
  readonly found: FoundEnd
  /** The entries up to this index were compared before. */
  readonly knownIndex: number
}

/** Indexes from `first` to `last`. */
type Span = Pick<SegmentName, 'first' | 'last'>

/** A span in which the store has no write, except one at its first index. */
interface StoredSpan extends Span {
  readonly write?: HistoryRecord | undefined
}

/** Checks a log against the store, and begins a new lineage if they differ. @throws DbClusterError `BACKUP_STORE_FAILED` */
export const checkContinuity = async (
  context: WriterContext,
  continuation: Continuation,
  signal: AbortSignal,
): Promise<Verdict> => {
  const { log, found, knownIndex } = continuation
  const { timeline, listing, end } = found
  const standing = await log.read({}, signal)
  if (standing === undefined) return 'unsure'
  if (standing.recovery !== timeline.recovery) return 'began'
  const { firstIndex, throughIndex: applied } = standing
  const span = { first: Math.max(firstIndex, knownIndex + 1), last: applied }
  const differs =
    (await differsFromSegments(context, { ...continuation, span }, signal)) ||
    (await differsFromImage(context, { ...continuation, span }, signal))
  // The index of a purge that covers the whole timeline is no position of this log.
  const storedIndex = end.index === Number.MAX_SAFE_INTEGER ? 0 : end.index
  return context.setBacks.review(timeline, { listing, storedIndex, applied, differs }, signal)
}

/** Compares the last stored write, and the absence of writes after it. A log that was cut there was compared before the cut. */
const differsFromSegments = async (
  context: WriterContext,
  continuation: Continuation & { readonly span: Span },
  signal: AbortSignal,
): Promise<boolean> => {
  const [{ source }, { log, found, span }] = [context, continuation]
  if (span.first > Math.min(span.last, found.lastSegmentIndex)) return false
  const stored = await lastStoredSpan(found.segments, { ...span, timeline: found.timeline }, signal)
  const read = stored && (await log.read({ afterIndex: stored.first - 1, maxBytes: SEGMENT_MAX_BYTES }, signal))
  if (stored === undefined || read?.recovery !== found.timeline.recovery) return false
  const entries = read.entries.filter(({ index }) => index <= stored.last)
  const own = entries.length === 0 ? [] : await source.annotate(log.subject.database, entries)
  const { write } = stored
  if (write === undefined && stored.first > span.first && (await isLaterThanImage(context, continuation, signal)))
    return true
  if (write === undefined || write.index < read.firstIndex) return own.length > 0
  return own.length !== 1 || !isSameEntry(write, own[0])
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

/** A purge leaves an image without its segments. The record of that image has its last write, which is compared in the same way. */
const differsFromImage = async (
  { catalog }: WriterContext,
  { log, found: { image, lastSegmentIndex, timeline }, span }: Continuation & { readonly span: Span },
  signal: AbortSignal,
): Promise<boolean> => {
  if (image === undefined || image.index <= Math.max(lastSegmentIndex, span.first - 1)) return false
  const stored = (await catalog().lastOwn([image.backup], signal))?.record?.last_write
  if (stored === undefined || stored.index > Math.min(image.index, span.last)) return false
  const afterIndex = Math.max(span.first - 1, stored.term === undefined ? stored.index : stored.index - 1)
  const read = await log.read({ afterIndex, maxBytes: SEGMENT_MAX_BYTES }, signal)
  if (read?.recovery !== timeline.recovery) return false
  const [own, ...more] = read.entries.filter(({ index }) => index <= image.index)
  if (stored.index <= Math.max(afterIndex, read.firstIndex - 1)) return own !== undefined
  return (
    more.length > 0 || own?.index !== stored.index || own.term !== stored.term || own.appendedAtMs !== stored.machine_ms
  )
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
