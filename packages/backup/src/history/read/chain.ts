import type { HistoryRecord, Moment } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import { fetchAhead } from '../../store/fetch-ahead.js'
import type { HistoryStore } from '../history-store.js'
import type { Segment } from '../segment.js'
import { folderIndexOf, lastWriteOf, type SegmentEnd, type SegmentName, type Timeline } from '../segment-name.js'

/** Segments without a hole between them. */
export interface Chain {
  /** Where they were found. */
  readonly store: HistoryStore
  /** The entries up to this index are not needed. */
  readonly afterIndex: number
  readonly segments: readonly SegmentName[]
  /** The index up to which they cover the log. */
  readonly lastIndex: number
  /** Whether a hole has ended the chain: the timeline has later segments. */
  readonly isBroken: boolean
}

/** Where a replay stops: before the first entry that is later than either. */
export interface ReplayEnd extends Pick<Moment, 'atMs'> {
  readonly lastIndex?: number
}

/** Which segments a chain needs. */
export interface ChainInit {
  /** Undefined: the store has no segments of it. */
  readonly timeline: Timeline | undefined
  readonly afterIndex: number
  readonly end: ReplayEnd
}

/** Follows a timeline from an index, until it has all entries up to the end, or meets a hole. It reads only names. */
export const findChain = async (store: HistoryStore, init: ChainInit, signal: AbortSignal): Promise<Chain> => {
  const { timeline, afterIndex, end } = init
  const { atMs = Number.POSITIVE_INFINITY, lastIndex: wanted = Number.POSITIVE_INFINITY } = end
  const segments: SegmentName[] = []
  let lastIndex = afterIndex
  if (timeline !== undefined) {
    for await (const segment of segmentsFrom(store, { timeline, index: afterIndex + 1 }, signal)) {
      // A write that was in progress at the time is in the segment after the segment that covers the time.
      if (lastIndex >= wanted || (segments.at(-2)?.throughMs ?? 0) > atMs) break
      if (segment.first > lastIndex + 1) return { store, afterIndex, segments, lastIndex, isBroken: true }
      if (segment.last <= lastIndex) continue
      segments.push(segment)
      lastIndex = segment.last
    }
  }
  return { store, afterIndex, segments, lastIndex, isBroken: false }
}

/** The segments of a timeline by their first index, from the folder before the one of an index. A segment there may reach beyond it. */
async function* segmentsFrom(
  store: HistoryStore,
  { timeline, index }: { readonly timeline: Timeline; readonly index: number },
  signal: AbortSignal,
): AsyncGenerator<SegmentName> {
  const folders = await store.folders(timeline, signal)
  const from = folders.findLastIndex((folder) => folder < folderIndexOf(index))
  for await (const names of store.inFolders(timeline, folders.slice(Math.max(0, from)), signal)) yield* names
}

/** The entries of a chain, each once. @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_NOT_FOUND` */
export async function* recordsOf(
  { store, afterIndex, segments }: Chain,
  signal: AbortSignal,
): AsyncGenerator<HistoryRecord> {
  const fetch = async (name: SegmentName): Promise<Segment> => ({ name, records: await store.get(name, signal) })
  let lastIndex = afterIndex
  for await (const { name, records } of fetchAhead(segments, fetch, ({ bytes }) => bytes)) {
    for (const record of records) if (record.index > lastIndex) yield record
    lastIndex = name.last
  }
}

/** Where the last write of a chain is. Undefined if it has none. */
export const lastWriteIn = ({ segments }: Chain): SegmentEnd | undefined =>
  segments.map(lastWriteOf).findLast((end) => end !== undefined)

/** Whether a replay stops before this entry. */
export const isBeyond = ({ index, appendedAtMs }: HistoryRecord, end: ReplayEnd): boolean =>
  index > (end.lastIndex ?? index) || appendedAtMs > (end.atMs ?? appendedAtMs)

/** A backup that is exactly the state at a known index. */
export interface Anchor {
  readonly backup: Backup
  readonly index: number
}

/** Which timeline something belongs to. */
export type TimelineKey = Pick<Timeline, 'network' | 'generation' | 'recovery'>

/** Whether both are of the same timeline of a database. */
export const isSameTimeline = (a: TimelineKey, b: TimelineKey): boolean =>
  a.network === b.network && a.generation === b.generation && a.recovery === b.recovery

/** The images of a timeline, and its last copy, the oldest state first. */
export const anchorsOf = (backups: readonly Backup[], timeline: TimelineKey): readonly Anchor[] =>
  backups
    .flatMap((backup) => {
      const { position, isImage } = backup.note ?? {}
      if (position === undefined || position.estimated === true || !(isImage === true || backup.isFinal)) return []
      return isSameTimeline({ ...backup, ...position }, timeline) ? { backup, index: position.index } : []
    })
    .sort((a, b) => a.index - b.index || a.backup.takenAtMs - b.backup.takenAtMs)

/** The first backup of a generation after a recovery has ended this timeline. */
export const afterRecovery = (
  backups: readonly Backup[],
  { network, generation, recovery }: TimelineKey,
): Backup | undefined =>
  backups.find(
    (one) => one.network === network && one.generation === generation && (one.note?.position?.recovery ?? 0) > recovery,
  )
