import { chooseBackup } from '@dbcluster/protocol'
import { SPREAD_MAX_MS } from '../../catalog/set-backs.js'
import { hasEnded, isSameGeneration, type Restorable, takenAtMs } from '../../restorable.js'
import { isSameTimeline, lastWriteIn, recordsOf } from './chain.js'
import { withContinuedCopies } from './continued-copies.js'
import { hasTableInHistory } from './generations.js'
import { beforeFirstCopy, uncopiedGeneration } from './next-generation.js'
import {
  chainOf,
  endOf,
  gapAfter,
  imagesOf,
  inGap,
  nameOf,
  type Planning,
  type RestoreInit,
  type RestorePlan,
  type Start,
  timelineOf,
} from './planning.js'

/**
 * Finds the way to the state at a time, or to the last one.
 * @returns undefined if there is no copy that is old enough
 * @throws DbClusterError `HISTORY_GAP`
 */
export const planAt = async (planning: Planning): Promise<RestorePlan | undefined> => {
  const { atMs = Number.POSITIVE_INFINITY } = planning
  const copies = withContinuedCopies(await withoutEmpty(planning))
  const copy = chooseCopy(copies, atMs)
  if (copy !== undefined && takenAtMs(copy) === atMs) return { copy, timeMs: atMs, notes: [] }
  const { start, notes } = await beforeFirstCopy(planning, { copies, previous: copy, atMs })
  const plan = await (start === undefined ? copy && inGenerationOf(planning, copy) : follow(planning, start, atMs))
  return plan && { ...plan, notes: [...notes, ...plan.notes] }
}

/** @param copy the newest one at the time */
const inGenerationOf = async (planning: Planning, copy: Restorable): Promise<RestorePlan> => {
  const { atMs = Number.POSITIVE_INFINITY } = planning
  const plan = await fromCopy(planning, copy, atMs)
  const missing = await uncopiedGeneration(planning, copy, atMs)
  if (missing !== undefined) {
    if (planning.atMs !== undefined) throw inGap(planning, { fromMs: missing.fromMs, toMs: undefined })
    const note = `generation ${missing.generation} has no backup, so this is the last state of the one before`
    return { ...plan, notes: [note, ...plan.notes] }
  }
  if (planning.atMs === undefined || atMs <= planning.nowMs) return plan
  return { ...plan, notes: [`${timeOf(atMs)} is in the future, so this is the last state`, ...plan.notes] }
}

/** The copy to restore where there is no store: a replica in quarantine. */
export const planWithoutHistory = (
  init: Pick<RestoreInit, 'database' | 'copies' | 'atMs'>,
): RestorePlan | undefined => {
  const copy = chooseCopy(init.copies, init.atMs ?? Number.POSITIVE_INFINITY)
  return copy && asItIs({ ...init, nowMs: Number.POSITIVE_INFINITY }, copy)
}

const chooseCopy = (copies: readonly Restorable[], atMs: number): Restorable | undefined => {
  const chosen = chooseBackup(
    copies.map(({ info }) => info),
    atMs,
  )
  return copies.find(({ info }) => info === chosen)
}

/** @param copy the newest one at the time */
const fromCopy = async (planning: Planning, copy: Restorable, atMs: number): Promise<RestorePlan> => {
  const { position, generation, image: isImage } = copy.info
  if (position === undefined) return asItIs(planning, copy)
  const key = { network: copy.stored?.network ?? planning.network, generation, recovery: position.recovery }
  const start = imagesOf(planning, key).findLast(({ timeMs }) => timeMs <= atMs)
  const alone = { copy, key, index: position.index, timeMs: takenAtMs(copy) }
  if (start === undefined) return withoutReplay(planning, alone)
  if (isImage === true) return follow(planning, start, atMs)
  // Nothing can be replayed on this copy. A replay from the image before it is better only if it leads further.
  const end = hasEnded(copy) ? {} : { atMs }
  const chain = await chainOf(planning, start, end)
  if (chain.lastIndex <= position.index) return withoutReplay(planning, alone)
  if (!hasEnded(copy)) return follow(planning, start, atMs)
  const plan = { ...asItIs(planning, copy), copy: start.copy, replay: { chain, end } }
  const written = lastWriteIn(chain)
  if (written === undefined || written.last <= position.index || takenAtMs(copy) - written.throughMs < SPREAD_MAX_MS)
    return plan
  // A replica is missing, so no node can say which of the two happened.
  const note = `this is the state of ${timeOf(written.throughMs)}. The last copy of ${nameOf(planning)} is behind it: its node was away, or the disks were set back`
  return { ...plan, timeMs: written.throughMs, notes: [note] }
}

/** A node that was away stores a stale last copy if the others cannot store theirs. The history may show that. */
const withoutReplay = async (planning: Planning, start: Start): Promise<RestorePlan> => {
  const plan = asItIs(planning, start.copy)
  if (!hasEnded(start.copy)) return plan
  const chain = await chainOf(planning, start, {})
  const { done } = await recordsOf(chain, planning.signal).next()
  if (done === true && !chain.isBroken) return plan
  return {
    ...plan,
    notes: [`this last copy of ${nameOf(planning)} may lack its last writes: the history goes on after it`],
  }
}

/** Follows the history up to the time. If it ends earlier, the plan says so, or fails. */
const follow = async (planning: Planning, start: Start, atMs: number): Promise<RestorePlan> => {
  const end = { atMs }
  const chain = await chainOf(planning, start, end)
  const replayed = { copy: start.copy, replay: { chain, end } }
  const endMs = endOf(planning, start, chain)
  if (endMs >= atMs) return { ...replayed, timeMs: atMs, notes: [] }
  const gap = gapAfter(planning, start, chain)
  // Writes that a wrong clock has dated can be later than the time up to which the history is complete.
  const timeMs = Math.max(endMs, Math.min(atMs, lastWriteIn(chain)?.throughMs ?? 0))
  if (gap === undefined) {
    const { shipped, network, nowMs } = planning
    const isCurrent = shipped !== undefined && isSameTimeline({ network, ...shipped }, start.key)
    if (isCurrent) return { ...replayed, timeMs: Math.min(atMs, nowMs), notes: [] }
    const note = `the history ends at ${timeOf(timeMs)}: if there were later writes, they are not in the store`
    return { ...replayed, timeMs, notes: [note] }
  }
  const isLast = atMs > planning.nowMs
  if (!isLast && atMs >= planning.keptSinceMs) throw inGap(planning, gap)
  const note = isLast ? `the store lacks the writes after ${timeOf(timeMs)}` : notKept(atMs, timeMs)
  return { ...replayed, timeMs, notes: [note] }
}

/** The copies, without the mark `empty` where a generation got its first table after its last copy. */
const withoutEmpty = async (planning: Planning): Promise<readonly Restorable[]> => {
  const copies: Restorable[] = []
  for (const [at, copy] of planning.copies.entries()) {
    const { empty, ...info } = copy.info
    const isLast = empty === true && !isSameGeneration(copy, planning.copies[at + 1])
    const key = copy.stored && info.position && { ...copy.stored, ...info.position }
    const hasTable =
      isLast && key !== undefined && (await hasTableInHistory(planning, timelineOf(planning, key), key.index))
    copies.push(hasTable || !planning.skipsEmpty ? { ...copy, info } : copy)
  }
  return copies
}

/** The copy without a replay. */
const asItIs = (planning: Pick<Planning, 'database' | 'atMs' | 'nowMs'>, copy: Restorable): RestorePlan => {
  const { atMs, nowMs } = planning
  const timeMs = takenAtMs(copy)
  if (atMs === undefined || atMs === timeMs || atMs > nowMs) return { copy, timeMs, notes: [] }
  const ended = `${nameOf(planning)} was deleted or replaced no later than ${timeOf(timeMs)}: this is what it held then`
  return { copy, timeMs, notes: [hasEnded(copy) ? ended : notKept(atMs, timeMs)] }
}

const notKept = (atMs: number, timeMs: number): string =>
  `no history covers ${timeOf(atMs)}, so this is the last state that the store has from before: that of ${timeOf(timeMs)}`

const timeOf = (timeMs: number): string => new Date(timeMs).toISOString()
