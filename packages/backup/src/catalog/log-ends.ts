/** No majority can confirm the position of a deleted database. But a committed entry stays in some log, so the logs together can. */
import type { CopyPosition } from '@dbcluster/protocol'
import { comparePositions } from './copy-order.js'

/** Where the log ends that a member has of a cluster in its quarantine. `silent`: the member has not said that. */
export type LogEnd = CopyPosition | 'none' | 'silent'

/** The furthest position of a cluster in the store, with `recovery` as the replicas count it. */
export interface StoredReach {
  readonly position: CopyPosition
  /** Undefined if no record names it. */
  readonly replicationFactor: number | undefined
  /** Whether a replica has stored it as its last copy. */
  readonly isFinal: boolean
}

/**
 * - `reached`: a replica has come as far as the store.
 * - `lost`: all replicas end earlier, so their disks were set back.
 * - `few`: the replicas that are left end earlier, but they may be stale ones.
 * - `silent`: so far they end earlier, and a member has not responded.
 * @param ends one for each member of the roster
 */
export const compareLogEnds = (
  ends: readonly LogEnd[],
  { position, replicationFactor = ends.length, isFinal }: StoredReach,
): 'reached' | 'lost' | 'few' | 'silent' => {
  const logs = ends.filter((end) => typeof end !== 'string')
  if (logs.some((end) => comparePositions(end, position) >= 0)) return 'reached'
  if (ends.includes('silent')) return 'silent'
  // A node that was away for long may have the only replica that is left, although the database has ended on another node.
  const needed = Math.min(ends.length, Math.max(replicationFactor, isFinal ? 2 : 1))
  return logs.length > 0 && logs.length >= needed ? 'lost' : 'few'
}
