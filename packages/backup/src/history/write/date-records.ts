import { CLOCK_TOLERANCE_MS } from '@dbcluster/base/portable'
import type { HistoryRecord } from '@dbcluster/protocol'
import type { BackupClock } from '../../backup-clock.js'

/** A write may be acknowledged this long after its entry was appended. */
const COMMIT_MAX_MS = 60_000

/**
 * Gives entries the time of the network. rqlited dates an entry by the clock of the leader's machine, which may be wrong. An entry with
 * several possible times, or with none, gets the latest possible one, and `notBeforeMs`.
 * @param afterMs all writes that were acknowledged before this time have lower indexes; 0 if unknown
 */
export const dateRecords = (
  records: readonly HistoryRecord[],
  afterMs: number,
  clock: BackupClock,
): readonly HistoryRecord[] => {
  const nowMs = clock.nowMs()
  // After all clocks were set back, the stored time is no bound.
  let earliestMs = afterMs <= nowMs ? afterMs : 0
  // Only the leader's node knows outcomes, and a term has one leader. Its earlier entries may be from before this node's start.
  const firstOwn = new Map<number, number>()
  for (const { term, index, outcome } of records)
    if (outcome !== undefined && !firstOwn.has(term)) firstOwn.set(term, index)
  // Each entry is bounded by those before it, and then by those after it.
  const bounded = records.map((record) => {
    const times = clock
      .timesOf(record.appendedAtMs, record.index >= (firstOwn.get(record.term) ?? Number.POSITIVE_INFINITY))
      .filter((atMs) => atMs >= earliestMs - COMMIT_MAX_MS)
    const [firstMs = Math.min(earliestMs, record.appendedAtMs)] = times
    earliestMs = Math.max(earliestMs, firstMs)
    return { record, times, firstMs }
  })
  let nextMs = nowMs
  const date = ({ record, times, firstMs }: (typeof bounded)[number]): HistoryRecord => {
    const machineMs = record.appendedAtMs
    const appendedAtMs = times.at(-1) ?? nextMs
    const isSure = times.length > 0 && appendedAtMs - firstMs <= CLOCK_TOLERANCE_MS
    nextMs = appendedAtMs
    if (isSure && appendedAtMs === machineMs) return record
    return { ...record, appendedAtMs, machineMs, ...(!isSure && { notBeforeMs: firstMs }) }
  }
  return bounded.toReversed().map(date).reverse()
}
