import { backupsInOrder } from '../../catalog/copy-order.js'
import type { Backup, Listing } from '../../catalog/listing.js'
import { purgedIndexOf } from '../../catalog/purge-mark.js'
import type { HistoryStore } from '../history-store.js'
import type { Timeline } from '../segment-name.js'
import { type WriterContext, wholeHistoryOf } from './context.js'

/** An image, and the index that it holds. */
export interface Image {
  readonly backup: Backup
  readonly index: number
}

/** Where the history of a timeline ends in the store. */
export interface StoredEnd {
  /** The next segment begins after this index. 0: the store has nothing, so it begins where the log does. */
  readonly index: number
  /** Every write that was acknowledged before this time has an index up to `index`. 0: unknown. */
  readonly throughMs: number
  /** Of the newest image; 0 without one. */
  readonly imageIndex: number
}

/** The images of a timeline among the backups of its database, the oldest state first. */
export const imagesOf = (backups: readonly Backup[], timeline: Timeline): readonly Image[] =>
  backupsInOrder(backups.filter(({ generation }) => generation === timeline.generation)).flatMap((backup) => {
    const { position, isImage } = backup.note ?? {}
    return isImage === true && position?.recovery === timeline.recovery ? { backup, index: position.index } : []
  })

/** The end of a timeline, and what it was found in. */
export interface FoundEnd {
  readonly timeline: Timeline
  readonly end: StoredEnd
  readonly listing: Listing
  readonly segments: HistoryStore
  /** Where the last segment ends; 0 without one. */
  readonly lastSegmentIndex: number
  readonly image: Image | undefined
}

/**
 * Finds where a node has to go on: after the last segment, after the image that has outlived all segments, and never before a purge.
 * @param search with `isFirst`, packs are searched even if merged segments reach `applied`, because they may have abandoned entries
 */
export const findStoredEnd = async (
  context: Pick<WriterContext, 'segments' | 'packs' | 'catalog' | 'clock'>,
  search: { readonly timeline: Timeline; readonly applied: number; readonly isFirst: boolean },
  signal: AbortSignal,
): Promise<FoundEnd> => {
  const { timeline, applied, isFirst } = search
  const endIn = async (segments: HistoryStore): Promise<FoundEnd> => {
    // A purge and the retention delete segments last, so this order cannot miss both a segment and what has replaced it.
    const last = await segments.last(timeline, signal)
    const listing = await context.catalog().listing(timeline.database, signal)
    const images = imagesOf(listing.backups, timeline)
    // An image of another database would make this node skip its entries up to that index.
    const ahead = images.filter(({ index }) => index > applied).map(({ backup }) => backup)
    const own = await context.catalog().lastOwn(ahead, signal)
    const image = images.findLast(({ index, backup }) => index <= applied || backup === own?.backup)
    const imageIndex = image?.index ?? 0
    // A first image may be stored long after its time.
    const imageMs = Math.min(image?.backup.note?.beganAtMs ?? 0, image?.backup.takenAtMs ?? 0)
    const throughMs = last?.throughMs ?? Math.max(0, imageMs - context.clock.doubtMs())
    const index = Math.max(last?.last ?? imageIndex, purgedIndexOf(timeline, listing.purges))
    return {
      timeline,
      end: { index, throughMs, imageIndex },
      listing,
      segments,
      lastSegmentIndex: last?.last ?? 0,
      image,
    }
  }
  const merged = isFirst ? undefined : await endIn(context.segments)
  // An image alone does not show the end: packs may have segments that end before it, and a log may have the entries between.
  return merged !== undefined && merged.lastSegmentIndex >= applied
    ? merged
    : endIn(await wholeHistoryOf(context, timeline, signal))
}
