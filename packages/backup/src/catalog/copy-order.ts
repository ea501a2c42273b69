import type { CopyPosition } from '@dbcluster/protocol'
import { setBacksOf } from '@dbcluster/protocol'
import type { Backup } from './listing.js'

/** What orders a copy of a database, in the store or in the quarantine of a node. */
export interface Standing {
  readonly generation: number
  readonly position?: CopyPosition | undefined
  /** Whether it is the copy of a replica that was set aside when its generation ended. */
  readonly isFinal: boolean
  readonly takenAtMs: number
  /** Among copies of the same state, the lowest rank counts as the newest. */
  readonly rank: number
}

/** Nodes that are up set their replicas aside within seconds. A node that does it this much later was absent. */
const LATE_MS = 60_000
/** A backup in the store is preferred to a replica with the same state, unless its file is missing. */
const STORED_RANK = -1
const MISSING_RANK = 1_000

/** The standing of a backup in the store. */
export const standingOf = ({ generation, note, isFinal, takenAtMs, storedBytes }: Backup): Standing => ({
  generation,
  position: note?.position,
  isFinal,
  takenAtMs,
  rank: storedBytes > 0 ? STORED_RANK : MISSING_RANK,
})

/** Backups of one database in one network, the oldest state first. */
export const backupsInOrder = (backups: readonly Backup[]): readonly Backup[] =>
  inOrder(backups.map((backup) => ({ ...standingOf(backup), backup }))).map(({ backup }) => backup)

/** Copies of one database in one network, the oldest state first: by set-backs, generation, recovery and applied index. */
export const inOrder = <T extends Standing>(copies: readonly T[]): readonly T[] =>
  byGeneration(copies).flatMap(orderGeneration)

/** The copies of each generation, the oldest generation first. One that goes on after a set-back counts as two. */
export const byGeneration = <T extends Standing>(copies: readonly T[]): readonly (readonly T[])[] => {
  const setBacks = ({ position }: Standing): number => setBacksOf(position?.recovery)
  return groupsOf(copies, (copy) => `${setBacks(copy)} ${copy.generation}`).sort(
    ([a], [b]) => setBacks(a) - setBacks(b) || a.generation - b.generation,
  )
}

/** Negative if `a` is older than `b`, and 0 if they are the same. */
export const comparePositions = (a: CopyPosition, b: CopyPosition): number =>
  a.recovery - b.recovery || a.index - b.index

/** Items with the same key together, each group in the order of the items. */
export const groupsOf = <T>(items: readonly T[], keyOf: (item: T) => string | number): [T, ...T[]][] => {
  const groups = new Map<string | number, [T, ...T[]]>()
  for (const item of items) {
    const group = groups.get(keyOf(item))
    if (group === undefined) groups.set(keyOf(item), [item])
    else group.push(item)
  }
  return [...groups.values()]
}

/** Positions decide where they are certain. Time only orders the other copies among those. */
const orderGeneration = <T extends Standing>(copies: readonly T[]): readonly T[] => {
  const byTime = copies.toSorted((a, b) => a.takenAtMs - b.takenAtMs)
  const ordered = byTime
    .filter(isCertain)
    .sort((a, b) => compare(a, b) || Number(a.isFinal) - Number(b.isFinal) || b.rank - a.rank)
  const uncertain = byTime.filter((copy) => !isCertain(copy))
  // The leader made these, so each has what was there at its time.
  for (const copy of uncertain.filter(({ isFinal }) => !isFinal))
    ordered.splice(ordered.findLastIndex(({ takenAtMs }) => takenAtMs <= copy.takenAtMs) + 1, 0, copy)

  const endMs = byTime.find(({ isFinal }) => isFinal)?.takenAtMs ?? 0
  const isLate = ({ takenAtMs }: Standing): boolean => takenAtMs > endMs + LATE_MS
  const trustOf = (copy: Standing): number => (copy.position !== undefined ? 1 : isLate(copy) ? 0 : 2)
  const finals = uncertain
    .filter(({ isFinal }) => isFinal)
    .sort((a, b) => trustOf(a) - trustOf(b) || compare(a, b) || b.rank - a.rank)
  const best = ordered.findLast(isCertain)
  // The end of a crashed replica's log may have entries that were never committed. A replica that saw the end is the better witness.
  const isNewer = ({ position }: Standing): boolean => {
    if (best?.position === undefined) return true
    const sawEnd = best.isFinal && !isLate(best)
    if (position === undefined) return !sawEnd
    return position.recovery > best.position.recovery || (!sawEnd && comparePositions(position, best.position) > 0)
  }
  ordered.splice(best === undefined ? 0 : ordered.indexOf(best), 0, ...finals.filter((copy) => !isNewer(copy)))
  return [...ordered, ...finals.filter(isNewer)]
}

const isCertain = ({ position }: Standing): boolean => position !== undefined && position.estimated !== true

const compare = ({ position: a }: Standing, { position: b }: Standing): number =>
  a === undefined || b === undefined ? 0 : comparePositions(a, b)
