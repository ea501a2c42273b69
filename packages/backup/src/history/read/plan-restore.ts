import {
  chooseBackup,
  DbClusterError,
  formatPosition,
  type HistoryPosition,
  type HistoryRecord,
  splitInternalName,
} from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import type { Restorable } from '../../restorable.js'
import type { HistoryStore } from '../history-store.js'
import type { Timeline } from '../segment-name.js'
import {
  type Anchor,
  afterRecovery,
  anchorsOf,
  type Chain,
  findChain,
  isSameTimeline,
  type ReplayEnd,
  type TimelineKey,
} from './chain.js'
import { beginningOf, hasTableInHistory } from './generations.js'
import { describeGap, type Gap } from './walk-back.js'

/** What is to be restored, and what the node knows of it. */
export interface RestoreInit {
  /** Internal name. */
  readonly database: string
  /** Id of the network that the copies in quarantine and `shipped` belong to. */
  readonly network: string
  /** The oldest state first. */
  readonly copies: readonly Restorable[]
  /** With neither, the last state is restored. */
  readonly atMs?: number | undefined
  readonly before?: HistoryPosition | undefined
  /** The database has just confirmed that it had no writes beyond this position. */
  readonly shipped?: HistoryPosition | undefined
  /** Whether a generation whose copies are empty gives way to an earlier one. */
  readonly skipsEmpty: boolean
  /** Whether an entry may have created a table. */
  createsTable(record: HistoryRecord): boolean
}

/** How a state is restored: a copy, and the entries that are replayed on it. */
export interface RestorePlan {
  readonly copy: Restorable
  /** Absent: the copy is the state. If `afterIndex` is 0, the replay begins from an empty database, and the copy gives only settings. */
  readonly replay?: { readonly chain: Chain; readonly end: ReplayEnd }
  /** When the database held the state. Absent: just before the entry at which the replay stops. */
  readonly timeMs?: number
  /** For the user: how the state differs from the one that was requested. */
  readonly notes: readonly string[]
}

/** What a plan is made with. */
export interface Planning extends RestoreInit {
  readonly store: HistoryStore
  readonly signal: AbortSignal
  readonly backups: readonly Backup[]
  readonly timelines: readonly Timeline[]
  readonly nowMs: number
  /** Segments before this time may have expired. */
  readonly keptSinceMs: number
}

/**
 * Finds the way to a past state.
 * @returns undefined if there is no copy that is old enough
 * @throws DbClusterError `HISTORY_GAP`; `BACKUP_NOT_FOUND` for a position that the history does not have
 */
export const planRestore = async (planning: Planning): Promise<RestorePlan | undefined> => {
  const { before, atMs, nowMs } = planning
  if (before !== undefined) return planBefore(planning, before)
  const plan = await planAt(planning, atMs ?? Number.POSITIVE_INFINITY)
  if (plan === undefined || atMs === undefined || atMs <= nowMs) return plan
  return { ...plan, notes: [`${timeOf(atMs)} is in the future, so this is the last state`, ...plan.notes] }
}

const planAt = async (planning: Planning, atMs: number): Promise<RestorePlan | undefined> => {
  const copies = await withoutEmpty(planning)
  const chosen = chooseBackup(
    copies.map(({ info }) => info),
    atMs,
  )
  const copy = copies.find(({ info }) => info === chosen)
  if (copy !== undefined && takenAtMs(copy) === atMs) return { copy, timeMs: atMs, notes: [] }

  // The generation of that time may have got its first copy later.
  const generation = copies.find(
    (one, at) =>
      at > copies.indexOf(copy as Restorable) &&
      one.info.empty !== true &&
      takenAtMs(one) > atMs &&
      !isSameGeneration(one, copy),
  )
  const next = generation && copies.find((one) => isSameGeneration(one, generation))
  if (next?.stored !== undefined && takenAtMs(next) > atMs) {
    const key = { ...next.stored, recovery: 0 }
    const began = await beginningOf(planning, timelineOf(planning, key))
    if (began !== undefined && began.timeMs <= atMs) {
      if (began.index === 1) return follow(planning, { copy: next, key, index: 0, timeMs: began.timeMs }, atMs)
      if (takenAtMs(next) > planning.keptSinceMs)
        throw inGap(planning, { fromMs: began.timeMs - 1, toMs: takenAtMs(next) })
    }
  }
  if (copy === undefined) return undefined

  const { position, generation: number } = copy.info
  const key = {
    network: copy.stored?.network ?? planning.network,
    generation: number,
    recovery: position?.recovery ?? 0,
  }
  const image = imagesOf(planning, key).findLast(({ backup }) => backup.takenAtMs <= atMs)
  if (image === undefined || position === undefined) return asItIs(planning, copy)
  const start = startAt(planning, key, image)
  if (copy.info.image === true) return follow(planning, start, atMs)
  // The copy is the last one of a deleted database, or no image. The history counts only if it leads further.
  const { lastIndex } = await chainOf(planning, start, { atMs })
  if (lastIndex <= position.index) return asItIs(planning, copy)
  return hasEnded(copy) ? follow(planning, start, Number.POSITIVE_INFINITY, copy) : follow(planning, start, atMs)
}

/** Where a replay begins. */
interface Start {
  readonly copy: Restorable
  readonly key: TimelineKey
  readonly index: number
  readonly timeMs: number
}

/** @param last the last copy of the generation, if it had ended by then */
const follow = async (planning: Planning, start: Start, atMs: number, last?: Restorable): Promise<RestorePlan> => {
  const end = { atMs }
  const chain = await chainOf(planning, start, end)
  const replayed = { copy: start.copy, replay: { chain, end } }
  const endMs = endOf(planning, start, chain)
  if (endMs >= atMs) return { ...replayed, timeMs: atMs, notes: [] }
  if (last !== undefined) return { ...asItIs(planning, last), ...replayed }
  const gap = gapAfter(planning, start, chain)
  if (gap === undefined) {
    const { shipped, network, nowMs } = planning
    const isCurrent = shipped !== undefined && isSameTimeline({ network, ...shipped }, start.key)
    if (isCurrent) return { ...replayed, timeMs: Math.min(atMs, nowMs), notes: [] }
    const note = `the history ends at ${timeOf(endMs)}: if there were later writes, they are not in the store`
    return { ...replayed, timeMs: endMs, notes: [note] }
  }
  const isLast = atMs > planning.nowMs
  if (!isLast && atMs >= planning.keptSinceMs) throw inGap(planning, gap)
  const note = isLast ? `the store lacks the writes after ${timeOf(endMs)}` : notKept(atMs, endMs)
  return { ...replayed, timeMs: endMs, notes: [note] }
}

const planBefore = async (planning: Planning, before: HistoryPosition): Promise<RestorePlan> => {
  const { backups, copies, network: own, database } = planning
  const network = backups.at(-1)?.network ?? own
  const key = { network, ...before }
  const image = imagesOf(planning, key).findLast(({ index }) => index < before.index)
  const first = copies.find(({ stored }) => stored?.network === network && stored.generation === before.generation)
  const began =
    image === undefined && before.recovery === 0 ? await beginningOf(planning, timelineOf(planning, key)) : undefined
  const fromEmpty =
    began?.index === 1 && first !== undefined ? { copy: first, key, index: 0, timeMs: began.timeMs } : undefined
  const start = image === undefined ? fromEmpty : startAt(planning, key, image)
  const missing = (why: string): DbClusterError =>
    new DbClusterError('BACKUP_NOT_FOUND', `the history of ${nameOf(database)} ${why} ${formatPosition(before)}`, {
      hint: '`dbcluster db history` shows the positions, and `dbcluster backup list` the backups that can be restored by their time',
    })
  if (start === undefined) throw missing('has no image from before')
  const chain = await chainOf(planning, start, { lastIndex: before.index })
  if (chain.lastIndex >= before.index)
    return { copy: start.copy, replay: { chain, end: { lastIndex: before.index - 1 } }, notes: [] }
  const gap = gapAfter(planning, start, chain)
  if (gap === undefined) throw missing('ends before')
  throw (gap.toMs ?? planning.nowMs) < planning.keptSinceMs ? missing('is no longer kept at') : inGap(planning, gap)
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

/** The gap in which a chain ends, if the database is known to have had more entries. */
const gapAfter = (planning: Planning, start: Start, chain: Chain): Gap | undefined => {
  const { backups, shipped, network, timelines } = planning
  const { key } = start
  const later =
    anchorsOf(backups, key).find(({ index }) => index > chain.lastIndex)?.backup ?? afterRecovery(backups, key)
  const isRecovery = (one: TimelineKey): boolean =>
    isSameTimeline({ ...one, recovery: key.recovery }, key) && one.recovery > key.recovery
  const head = shipped && { network, ...shipped }
  const isAhead =
    head !== undefined && (isRecovery(head) || (isSameTimeline(head, key) && head.index > chain.lastIndex))
  if (later === undefined && !chain.isBroken && !isAhead && !timelines.some(isRecovery)) return undefined
  return { fromMs: endOf(planning, start, chain), toMs: later?.takenAtMs }
}

/** The last time at which the database is known to have had no writes beyond a chain. */
const endOf = ({ backups }: Planning, start: Start, { segments, lastIndex }: Chain): number => {
  const copy = anchorsOf(backups, start.key).findLast(({ index }) => index <= lastIndex)
  return Math.max(start.timeMs, segments.at(-1)?.throughMs ?? 0, copy?.backup.takenAtMs ?? 0)
}

const asItIs = ({ atMs, nowMs, database }: Planning, copy: Restorable): RestorePlan => {
  const timeMs = takenAtMs(copy)
  if (atMs === undefined || atMs > nowMs) return { copy, timeMs, notes: [] }
  const ended = `${nameOf(database)} was deleted or replaced at ${timeOf(timeMs)}: this is what it held then`
  return { copy, timeMs, notes: [hasEnded(copy) ? ended : notKept(atMs, timeMs)] }
}

const notKept = (atMs: number, timeMs: number): string =>
  `no history covers ${timeOf(atMs)}, so this is the last state that the store has from before: that of ${timeOf(timeMs)}`

const inGap = ({ database }: Planning, gap: Gap): DbClusterError => {
  const { from, to } = describeGap(gap)
  return new DbClusterError(
    'HISTORY_GAP',
    `the history of ${nameOf(database)} has a gap from ${from} ${to === null ? 'on' : `to ${to}`}, and the moment is in it`,
    { hint: `restore ${from}${to === null ? '' : ` or ${to}`}, or a moment outside the gap`, details: { from, to } },
  )
}

const imagesOf = ({ backups }: Planning, key: TimelineKey): readonly Anchor[] =>
  anchorsOf(backups, key).filter(({ backup }) => backup.note?.isImage === true)

const startAt = ({ copies }: Planning, key: TimelineKey, { backup, index }: Anchor): Start => ({
  copy: copies.find(({ stored }) => stored === backup) as Restorable,
  key,
  index,
  timeMs: backup.takenAtMs,
})

const chainOf = (planning: Planning, { key, index }: Start, end: ReplayEnd): Promise<Chain> =>
  findChain(planning.store, { timeline: timelineOf(planning, key), afterIndex: index, end }, planning.signal)

const timelineOf = ({ timelines }: Planning, key: TimelineKey): Timeline | undefined =>
  timelines.find((one) => isSameTimeline(one, key))

const isSameGeneration = (a: Restorable, b: Restorable | undefined): boolean =>
  a.info.generation === b?.info.generation &&
  (a.stored?.network ?? b.stored?.network) === (b.stored?.network ?? a.stored?.network)

const hasEnded = ({ stored }: Restorable): boolean => stored?.isFinal ?? true
const takenAtMs = ({ info }: Restorable): number => Date.parse(info.taken_at)
const timeOf = (timeMs: number): string => new Date(timeMs).toISOString()
const nameOf = (database: string): string => splitInternalName(database).database
