import { DbClusterError, formatPosition, type HistoryPosition, SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import type { TimelineKey } from './chain.js'
import { beginningOf } from './generations.js'
import {
  chainOf,
  gapAfter,
  imagesOf,
  inGap,
  nameOf,
  type Planning,
  type RestorePlan,
  type Start,
  timelineOf,
} from './planning.js'

/**
 * Finds the way to the state just before a position.
 * @throws DbClusterError `HISTORY_GAP`; `BACKUP_NOT_FOUND` if the history does not have the position
 */
export const planBefore = async (planning: Planning, before: HistoryPosition): Promise<RestorePlan> => {
  const missing = (why: string): DbClusterError =>
    new DbClusterError('BACKUP_NOT_FOUND', `the history of ${nameOf(planning)} ${why} ${formatPosition(before)}`, {
      hint: '`dbcluster db history` shows the positions, and `dbcluster backup list` the backups that can be restored by their time',
    })
  const key = { network: planning.backups.at(-1)?.network ?? planning.network, ...before }
  const start =
    imagesOf(planning, key).findLast(({ index }) => index < before.index) ?? (await emptyStart(planning, key))
  if (start === undefined) throw missing('has no image from before')
  const chain = await chainOf(planning, start, { lastIndex: before.index })
  if (chain.lastIndex >= before.index)
    return { copy: start.copy, replay: { chain, end: { lastIndex: before.index - 1 } }, notes: [] }
  const gap = gapAfter(planning, start, chain)
  if (gap === undefined) throw missing('ends before')
  throw (gap.toMs ?? planning.nowMs) < planning.keptSinceMs ? missing('is no longer kept at') : inGap(planning, gap)
}

/** Undefined unless the database began empty, and the store still has its first entries. */
const emptyStart = async (planning: Planning, key: TimelineKey): Promise<Start | undefined> => {
  const copy = planning.copies.find(
    ({ stored }) =>
      stored?.network === key.network &&
      stored.generation === key.generation &&
      setBacksOf(stored.note?.position?.recovery) === setBacksOf(key.recovery),
  )
  if (copy === undefined || key.recovery % SET_BACK_STEP > 0) return undefined
  const began = await beginningOf(planning, timelineOf(planning, key))
  return began?.index === 1 ? { copy, key, index: 0, timeMs: began.timeMs } : undefined
}
