import { CLOCK_TOLERANCE_MS } from '@dbcluster/base/portable'
import type { HistoryRecord } from '@dbcluster/protocol'

/** Where a replay to a moment ends. */
export interface Cut {
  /** The entries up to this index are replayed, whatever their times. */
  readonly lastIndex: number
  /** For the user, if the database may have held another state at the moment. */
  readonly note?: string | undefined
}

/** Two right clocks can differ by this much. */
export const CLOCKS_APART_MS = 2 * CLOCK_TOLERANCE_MS

/**
 * Decides on entries that a wrong clock may have dated too late. An entry is no later than any entry after it, and none is in the future.
 * If that rules out the latest possible time of an entry, its earliest one counts.
 * @param records from the first entry that is dated after the moment
 */
export const cutAmong = async (
  records: AsyncIterable<HistoryRecord>,
  { atMs, nowMs }: { readonly atMs: number; readonly nowMs: number },
): Promise<Cut> => {
  let [sureIndex, possibleIndex, limitMs] = [0, 0, nowMs]
  /** The first entry after `sureIndex`. */
  let open: HistoryRecord | undefined
  for await (const record of records) {
    const { index, appendedAtMs, notBeforeMs = appendedAtMs } = record
    if (notBeforeMs > atMs) {
      limitMs = Math.min(limitMs, appendedAtMs)
      break
    }
    possibleIndex = index
    if (appendedAtMs <= atMs) sureIndex = index
    open = appendedAtMs <= atMs ? undefined : (open ?? record)
  }
  if (open === undefined) return { lastIndex: sureIndex }
  if (open.appendedAtMs <= limitMs + CLOCKS_APART_MS) return { lastIndex: sureIndex, note: mayLack(open) }
  return { lastIndex: possibleIndex, note: `${datedUpTo(open)}, so this state may have some that came later` }
}

/** The note for a replay that stops before an entry with a doubtful time. */
export const mayLack = (record: HistoryRecord): string => `${datedUpTo(record)}, so this state may lack some`

const datedUpTo = ({ appendedAtMs }: HistoryRecord): string =>
  `a wrong clock has dated writes up to ${new Date(appendedAtMs).toISOString()}`
