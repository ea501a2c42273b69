import { SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol/internal'
import { hasEnded, isSameGeneration, type Restorable, takenAtMs } from '../../restorable.js'
import { SEED_INDEX } from '../segment-name.js'
import { beginningOf, gapAfterSeed, hasTableInHistory, lastSeenMs } from './generations.js'
import { inGap, type Planning, type Start, timelineOf } from './planning.js'

/*
 * A generation gets its first copy some seconds after it has begun, or when the store works again. For a time in between, the newest
 * copy is of the generation before, which must not pass for it.
 */

interface Search {
  /** The oldest state first. */
  readonly copies: readonly Restorable[]
  /** The newest one at the time. */
  readonly previous: Restorable | undefined
  readonly atMs: number
}

/**
 * @returns the beginning of the next generation, if the time is between that and its first copy
 * @throws DbClusterError `HISTORY_GAP` if the store lacks that beginning
 */
export const beforeFirstCopy = async (planning: Planning, search: Search): Promise<Start | undefined> => {
  const { atMs, previous } = search
  const copy = firstCopyOfNext(search)
  if (copy === undefined || takenAtMs(copy) <= atMs) return undefined
  if (copy.stored === undefined) {
    // It was deleted before the store had a copy, so its beginning is not known yet.
    if (previous === undefined || !hasEnded(previous) || takenAtMs(copy) <= planning.keptSinceMs) return undefined
    throw inGap(planning, { fromMs: takenAtMs(previous), toMs: undefined })
  }
  const key = { ...copy.stored, recovery: setBacksIn(copy) * SET_BACK_STEP }
  const timeline = timelineOf(planning, key)
  // A cluster that goes on after a set-back does not begin again, even if its log still has the first entry.
  if (planning.timelines.some((one) => one.clusterId === timeline?.clusterId && one.recovery < key.recovery))
    return undefined
  const began = await beginningOf(planning, timeline)
  if (timeline === undefined || began === undefined) return undefined
  const index = began.index - 1
  const hasBeginning = index === 0 || (index === SEED_INDEX && copy.info.position?.index === SEED_INDEX)
  if (hasBeginning) return began.timeMs <= atMs ? { copy, key, index, timeMs: began.timeMs } : undefined
  const gap = (await gapAfterSeed(planning, timeline)) ?? { fromMs: began.timeMs - 1, toMs: takenAtMs(copy) }
  if (gap.fromMs < atMs && gap.toMs > planning.keptSinceMs) throw inGap(planning, gap)
  return undefined
}

/** Generations that never had a table are skipped. */
const firstCopyOfNext = ({ copies, previous, atMs }: Search): Restorable | undefined => {
  const next = copies
    .slice(previous === undefined ? 0 : copies.indexOf(previous))
    .find((one) => one.info.empty !== true && takenAtMs(one) > atMs && !isSameGeneration(one, previous))
  return next && copies.find((one) => isSameGeneration(one, next) && setBacksIn(one) === setBacksIn(next))
}

const setBacksIn = ({ info }: Restorable): number => setBacksOf(info.position?.recovery)

/** A later generation with a table that may have begun by the time, and of which the store has only segments. */
export const uncopiedGeneration = async (
  planning: Planning,
  previous: Restorable,
  atMs: number,
): Promise<{ readonly generation: number; readonly fromMs: number } | undefined> => {
  const network = previous.stored?.network ?? planning.network
  const copied = new Set(planning.backups.filter((one) => one.network === network).map((one) => one.generation))
  for (const timeline of planning.timelines) {
    const { generation } = timeline
    if (timeline.network !== network || generation <= previous.info.generation || copied.has(generation)) continue
    if (setBacksOf(timeline.recovery) < setBacksIn(previous)) continue
    const began = await beginningOf(planning, timeline)
    if (began === undefined) continue
    const stored = planning.backups.findLast((one) => one.network === network && one.generation < generation)
    const before = stored ?? { network, generation: previous.info.generation, takenAtMs: takenAtMs(previous) }
    // A database from a file has its rows before its first write.
    const fromMs = began.index > 1 ? await lastSeenMs(planning, before) : began.timeMs - 1
    if (fromMs < atMs && (await hasTableInHistory(planning, timeline, 0))) return { generation, fromMs }
  }
  return undefined
}
