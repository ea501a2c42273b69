import type { SyncClaim, SyncMark } from '@dbcluster/protocol'
import { type DatabaseRecord, lifeOf } from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { incrementClock } from './clock.js'

/** Clients count generations in 32 bits. The first one is even, and in the lower half. */
const STARTS = 2 ** 30
/** The distance between the starts of two lineages. */
const LINEAGE_STARTS = 2 ** 24

/** A log of pages that wants the next generation. */
export interface Claimant extends Required<Pick<SyncClaim, 'lineage' | 'source'>> {
  /** Decides the first generation of the name. All nodes must give the same number. */
  readonly seed: number
  /** Claims that the backup store remembers. After a set-back of the disks, the record lacks them. @default none */
  readonly marks?: readonly SyncMark[] | undefined
}

/**
 * The later claim wins. Two claims of one generation cancel each other, because either may be confirmed already.
 * Returns `a` itself if `b` adds nothing.
 */
export const joinSyncClaims = (a?: SyncClaim, b?: SyncClaim): SyncClaim | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  const order = a.lineage - b.lineage || a.generation - b.generation
  if (order !== 0 || compareCanonical(a, b) === 0) return order < 0 ? b : a
  // The earlier life stays, so the next claim of the later one begins above this generation.
  const kept = (a.life - b.life || a.first - b.first) <= 0 ? a : b
  const { source, ...cancelled } = kept
  return source === undefined ? kept : cancelled
}

/** Claims the next even generation that no client has had. If a forgotten one was of another life, all earlier clients are refused. */
export const withSyncClaim = (
  record: DatabaseRecord,
  actor: string,
  { lineage, source, seed, marks = [] }: Claimant,
): DatabaseRecord => {
  if (lineage < (record.sync?.lineage ?? 0)) return record
  const last = record.sync?.lineage === lineage ? record.sync : undefined
  const known = last?.generation ?? 2 * ((seed + lineage * LINEAGE_STARTS) % STARTS)
  const forgotten = marks.filter((mark) => mark.lineage === lineage && mark.generation > known)
  const generation = 2 + Math.max(known, ...forgotten.map((mark) => mark.generation))
  const life = lifeOf(record)
  const first = last?.life === life && forgotten.every((mark) => mark.life === life) ? last.first : generation
  return { ...record, sync: { lineage, life, first, generation, source }, clock: incrementClock(record.clock, actor) }
}
