import { compareHistoryPositions, type HistoryGap, type HistoryPosition } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import type { HistoryStore } from '../history-store.js'
import { SEED_INDEX, type SegmentName, type Timeline } from '../segment-name.js'
import { afterRecovery, anchorsOf } from './chain.js'
import { gapAfterSeed } from './generations.js'

/** A time whose writes the store lacks. */
export interface Gap {
  readonly fromMs: number
  /** Undefined: no image has followed yet. */
  readonly toMs: number | undefined
}

/** What a walk meets. */
export type Step =
  | { readonly gap: Gap }
  | {
      readonly segment: SegmentName
      /** Its entries from this index on were in earlier steps. */
      readonly below: number
      /** The time of the segment before it, if that is in the same folder. */
      readonly earlierMs: number | undefined
    }

/** What a walk goes through. */
export interface WalkInit {
  readonly network: string
  readonly database: string
  /** Of the database, the oldest state first. */
  readonly backups: readonly Backup[]
  /** Selects the timelines. @default all */
  readonly only?: ((timeline: Timeline) => boolean) | undefined
  /** The walk begins before this position. @default at the end */
  readonly before?: HistoryPosition | undefined
  /** Segments before this time may have expired, so a hole there is no gap. */
  readonly keptSinceMs: number
}

/** A gap as callers see it. */
export const describeGap = ({ fromMs, toMs }: Gap): HistoryGap => ({
  from: new Date(fromMs).toISOString(),
  to: toMs === undefined ? null : new Date(toMs).toISOString(),
})

/** The segments of a database and the gaps between them, the newest first. */
export async function* walkBack(store: HistoryStore, init: WalkInit, signal: AbortSignal): AsyncGenerator<Step> {
  const { before, backups, keptSinceMs, only = () => true } = init
  const timelines = (await store.timelines(init, signal)).filter(only)
  for (const [at, timeline] of [...timelines.entries()].reverse()) {
    const order = before === undefined ? -1 : compareHistoryPositions({ ...timeline, index: before.index }, before)
    if (order > 0) continue
    const anchors = anchorsOf(backups, timeline)
    const recovered = afterRecovery(backups, timeline)
    const wasRecovered = recovered !== undefined || timelines[at + 1]?.generation === timeline.generation
    let below = order === 0 && before !== undefined ? before.index : Number.POSITIVE_INFINITY
    for await (const { first, last, timeMs, segment, earlierMs } of coversOf(
      store,
      { timeline, backups, below },
      signal,
    )) {
      if (first >= below) continue
      // A recovery loses the writes that only the other replicas had.
      const isHole = below === Number.POSITIVE_INFINITY ? wasRecovered : last + 1 < below
      if (isHole) {
        const toMs = (anchors.find(({ index }) => index + 1 >= below)?.backup ?? recovered)?.takenAtMs
        if ((toMs ?? Number.POSITIVE_INFINITY) > Math.max(keptSinceMs, timeMs)) yield { gap: { fromMs: timeMs, toMs } }
      }
      if (segment !== undefined) yield { segment, below, earlierMs }
      below = first
    }
    const gap =
      below === SEED_INDEX + 1 ? await gapAfterSeed({ store, signal, backups, timelines }, timeline) : undefined
    if (gap !== undefined && gap.toMs > Math.max(keptSinceMs, gap.fromMs)) yield { gap }
  }
}

/** A segment, or an image, which covers no entries. */
interface Cover {
  readonly first: number
  readonly last: number
  readonly timeMs: number
  readonly segment?: SegmentName
  readonly earlierMs?: number | undefined
}

/** What the store has of a timeline, by the last index, the newest first. */
async function* coversOf(
  store: HistoryStore,
  {
    timeline,
    backups,
    below,
  }: { readonly timeline: Timeline; readonly backups: readonly Backup[]; readonly below: number },
  signal: AbortSignal,
): AsyncGenerator<Cover> {
  const images = anchorsOf(backups, timeline).map(({ index, backup }) => ({
    first: index + 1,
    last: index,
    timeMs: backup.takenAtMs,
  }))
  const folders = (await store.folders(timeline, signal)).filter((one) => one < below).reverse()
  for await (const names of store.inFolders(timeline, folders, signal)) {
    const segments = names.toSorted((a, b) => b.last - a.last)
    for (const [at, segment] of segments.entries()) {
      const { first, last, throughMs } = segment
      const later = images.findIndex((image) => image.last >= last)
      if (later >= 0) yield* images.splice(later).reverse()
      yield { first, last, timeMs: throughMs, segment, earlierMs: segments[at + 1]?.throughMs }
    }
  }
  yield* images.reverse()
}
