import { backupsInOrder } from '../../catalog/copy-order.js'
import type { Backup } from '../../catalog/listing.js'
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

/** Finds where a node has to go on: after the last segment, after the image that has outlived all segments, and never before a purge. */
export const findStoredEnd = async (
  context: Pick<WriterContext, 'segments' | 'packs' | 'catalog'>,
  { timeline, applied }: { readonly timeline: Timeline; readonly applied: number },
  signal: AbortSignal,
): Promise<StoredEnd> => {
  const endIn = async (segments: HistoryStore): Promise<StoredEnd> => {
    // A purge and the retention delete segments last, so this order cannot miss both a segment and what has replaced it.
    const last = await segments.last(timeline, signal)
    const { backups, purges } = await context.catalog().listing(timeline.database, signal)
    const images = imagesOf(backups, timeline)
    // An image of another database would make this node skip its entries up to that index.
    const ahead = images.filter(({ index }) => index > applied).map(({ backup }) => backup)
    const own = await context.catalog().lastOwn(ahead, signal)
    const { index: imageIndex = 0, backup: image } =
      images.findLast(({ index, backup }) => index <= applied || backup === own?.backup) ?? {}
    const throughMs = last?.throughMs ?? image?.note?.beganAtMs ?? 0
    return { index: Math.max(last?.last ?? imageIndex, purgedIndexOf(timeline, purges)), throughMs, imageIndex }
  }
  const merged = await endIn(context.segments)
  return merged.index >= applied ? merged : endIn(await wholeHistoryOf(context, timeline, signal))
}
