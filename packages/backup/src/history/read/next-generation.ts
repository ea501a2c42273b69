import { SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import { SPREAD_MAX_MS } from '../../catalog/set-backs.js'
import { hasEnded, isSameGeneration, type Restorable, setBacksIn, takenAtMs } from '../../restorable.js'
import { SEED_INDEX } from '../segment-name.js'
import { CLOCKS_APART_MS } from './doubtful-times.js'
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

/** Which of two generations had the name at a time. */
interface Owner {
  /** The beginning of the next generation. Absent: the previous one counts. */
  readonly start?: Start | undefined
  /** For the user, if it may have been the other one. */
  readonly notes: readonly string[]
}

/**
 * Finds out whether the time is between the beginning of the next generation and its first copy.
 * @throws DbClusterError `HISTORY_GAP` if the store lacks that beginning
 */
export const beforeFirstCopy = async (planning: Planning, search: Search): Promise<Owner> => {
  const { atMs, previous } = search
  const copy = firstCopyOfNext(search)
  if (copy === undefined || takenAtMs(copy) <= atMs) return { notes: [] }
  const { start, notBeforeMs = Number.POSITIVE_INFINITY } = (await startOf(planning, search, copy)) ?? {}
  if (previous === undefined || previous.info.generation >= copy.info.generation) return { start, notes: [] }
  const isPast = (timeMs: number): boolean => timeMs <= planning.nowMs + CLOCKS_APART_MS
  const notes = [
    `a wrong clock may have dated the beginning of generation ${copy.info.generation}, so the name may have belonged to another generation at that time`,
  ]
  if (start === undefined) {
    const datedMs = copy.stored === undefined ? takenAtMs(copy) : await planning.earliestMsOf(copy.stored)
    const mayHaveBegun = Math.min(notBeforeMs, datedMs) <= atMs || !isPast(takenAtMs(copy))
    return { notes: mayHaveBegun && (await servedUntilMs(planning, previous)) < atMs ? notes : [] }
  }
  // A generation cannot begin before its predecessor ends. But a node that was away dates the last copy too late.
  const endedMs = Math.min(
    ...search.copies.filter((one) => isSameGeneration(one, previous) && hasEnded(one)).map(takenAtMs),
  )
  if (Math.min(endedMs, takenAtMs(copy)) - start.timeMs <= SPREAD_MAX_MS) return { start, notes: [] }
  const isTimely = isPast(endedMs) && endedMs <= takenAtMs(copy) + SPREAD_MAX_MS
  return atMs < (isTimely ? endedMs : await servedUntilMs(planning, previous)) ? { notes } : { start, notes }
}

/** The time of the last segment of a copy's timeline; 0 without one. A first segment may have a late guess, so the end limits it. */
const servedUntilMs = async (planning: Planning, copy: Restorable): Promise<number> => {
  const { stored, info } = copy
  const key = { network: stored?.network ?? planning.network, generation: info.generation }
  const timeline = timelineOf(planning, { ...key, recovery: info.position?.recovery ?? 0 })
  const segment = timeline && (await planning.store.last(timeline, planning.signal))
  return Math.min(segment?.throughMs ?? 0, hasEnded(copy) ? takenAtMs(copy) : Number.POSITIVE_INFINITY)
}

/** @param copy the first one of the next generation @returns its start if it had begun by the time, or else how early it may have begun */
const startOf = async (
  planning: Planning,
  { atMs, previous }: Search,
  copy: Restorable,
): Promise<{ readonly start?: Start; readonly notBeforeMs?: number | undefined } | undefined> => {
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
  // The segments of its abandoned time may have expired.
  if (previous !== undefined && setBacksIn(previous) < setBacksIn(copy) && began.timeMs < takenAtMs(previous))
    return undefined
  const index = began.index - 1
  const hasBeginning = index === 0 || (index === SEED_INDEX && copy.info.position?.index === SEED_INDEX)
  if (hasBeginning) return began.timeMs <= atMs ? { start: { copy, key, index, timeMs: began.timeMs } } : began
  // The entries that the store lacks may be from any time after the end of the previous generation.
  const isOver = previous !== undefined && hasEnded(previous) && previous.info.generation < copy.info.generation
  const fromMs = Math.min(began.timeMs - 1, isOver ? takenAtMs(previous) : began.timeMs)
  const gap = (await gapAfterSeed(planning, timeline)) ?? { fromMs, toMs: takenAtMs(copy) }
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
