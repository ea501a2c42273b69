import { DbClusterError, type HistoryPosition, type HistoryRecord, splitInternalName } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import { SPREAD_MAX_MS } from '../../catalog/set-backs.js'
import { type Restorable, takenAtMs } from '../../restorable.js'
import type { HistoryStore } from '../history-store.js'
import type { Timeline } from '../segment-name.js'
import {
  afterRecovery,
  anchorsOf,
  type Chain,
  findChain,
  isSameTimeline,
  lastWriteIn,
  type ReplayEnd,
  type TimelineKey,
} from './chain.js'
import { describeGap, type Gap } from './walk-back.js'

/** The request for a restore, and the known copies and position of its database. */
export interface RestoreInit {
  /** Internal name. */
  readonly database: string
  /** Id of the network that the copies in quarantine and `shipped` belong to. */
  readonly network: string
  /** The oldest state first. */
  readonly copies: readonly Restorable[]
  /** With neither, the last stored state is restored. */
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
  /** For the user: how the state differs from the requested moment. */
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
  /** The earliest time that the date of a backup can stand for. */
  earliestMsOf(backup: Backup): Promise<number>
}

/** Where a replay can begin: at an image, or at index 0 with an empty database. */
export interface Start {
  readonly copy: Restorable
  readonly key: TimelineKey
  readonly index: number
  readonly timeMs: number
}

/** The images of a timeline, the oldest state first. */
export const imagesOf = ({ backups, copies }: Planning, key: TimelineKey): readonly Start[] =>
  anchorsOf(backups, key).flatMap(({ backup, index }) => {
    const copy = copies.find(({ stored }) => stored === backup)
    return copy?.info.image === true ? { copy, key, index, timeMs: backup.takenAtMs } : []
  })

/** Undefined if the store has no segments of it. */
export const timelineOf = ({ timelines }: Planning, key: TimelineKey): Timeline | undefined =>
  timelines.find((one) => isSameTimeline(one, key))

/** The segments from a start towards an end. */
export const chainOf = (planning: Planning, { key, index }: Start, end: ReplayEnd): Promise<Chain> =>
  findChain(planning.store, { timeline: timelineOf(planning, key), afterIndex: index, end }, planning.signal)

/** The gap in which a chain ends, if the database is known to have had more entries. */
export const gapAfter = (planning: Planning, start: Start, chain: Chain): Gap | undefined => {
  const { backups, shipped, network, timelines } = planning
  const { key } = start
  const overMs = overAtMs(planning, key)
  const toMs =
    statesOf(planning, key).find(({ index }) => index > chain.lastIndex)?.timeMs ??
    afterRecovery(backups, key)?.takenAtMs ??
    (chain.segments.some(({ throughMs }) => throughMs > overMs) ? overMs : undefined)
  const isRecovery = (one: TimelineKey): boolean =>
    isSameTimeline({ ...one, recovery: key.recovery }, key) && one.recovery > key.recovery
  const head = shipped && { network, ...shipped }
  const isAhead =
    head !== undefined && (isRecovery(head) || (isSameTimeline(head, key) && head.index > chain.lastIndex))
  if (toMs === undefined && !chain.isBroken && !isAhead && !timelines.some(isRecovery)) return undefined
  return { fromMs: endOf(planning, start, chain), toMs }
}

/** The last time at which the database is known to have had no writes beyond a chain. */
export const endOf = (planning: Planning, start: Start, chain: Chain): number => {
  const { segments, lastIndex } = chain
  // A copy without the chain's last write proves nothing about later times: its replica lagged, or its disk was set back.
  const writtenIndex = lastWriteIn(chain)?.last ?? 0
  const overMs = overAtMs(planning, start.key)
  const state = statesOf(planning, start.key).findLast(
    ({ index, timeMs, mayLag }) => index >= writtenIndex && index <= lastIndex && timeMs <= overMs && !mayLag,
  )
  const segment = segments.findLast(({ throughMs }) => throughMs <= overMs)
  return Math.max(start.timeMs, segment?.throughMs ?? 0, state?.timeMs ?? 0)
}

/**
 * The time by which a recovery or the end of its generation had ended a timeline. A later segment or copy of it comes from disks that were
 * set back, or from a node that was away. So it does not show that the timeline had no other writes until then.
 */
const overAtMs = ({ backups }: Planning, key: TimelineKey): number =>
  Math.min(
    afterRecovery(backups, key)?.takenAtMs ?? Number.POSITIVE_INFINITY,
    ...anchorsOf(backups, key).flatMap(({ backup }) => (backup.isFinal ? backup.takenAtMs + SPREAD_MAX_MS : [])),
  )

/** The index that a copy had at its time. */
interface State extends Pick<Start, 'index' | 'timeMs'> {
  /** A follower in quarantine may lack the last writes. */
  readonly mayLag?: boolean
}

/** The states of a timeline that the store and the quarantine show, the oldest first. */
const statesOf = ({ backups, copies, network }: Planning, key: TimelineKey): readonly State[] => [
  ...anchorsOf(backups, key).map(({ backup, index }) => ({ index, timeMs: backup.takenAtMs })),
  ...copies.flatMap((copy) => {
    const { quarantine, generation, position } = copy.info
    if (quarantine === undefined || position === undefined || position.estimated === true) return []
    if (!isSameTimeline({ network, generation, ...position }, key)) return []
    return { index: position.index, timeMs: takenAtMs(copy), mayLag: quarantine.rank > 0 }
  }),
]

/** The error for a moment in a gap. */
export const inGap = (planning: Planning, gap: Gap): DbClusterError => {
  const { from, to } = describeGap(gap)
  return new DbClusterError(
    'HISTORY_GAP',
    `the history of ${nameOf(planning)} has a gap from ${from} ${to === null ? 'on' : `to ${to}`}, and the moment is in it`,
    {
      hint:
        to === null
          ? `restore ${from} or an earlier moment, or try again when the next image is stored`
          : `restore ${from} or ${to}, or a moment outside the gap`,
      details: { from, to },
    },
  )
}

/** The name of the database as its app knows it. */
export const nameOf = ({ database }: Pick<Planning, 'database'>): string => splitInternalName(database).database
