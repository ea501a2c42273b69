import type { ReconcileContext } from './reconcile-context.js'
import { NEVER } from './replica.js'

/* When the rows of a replica are to be compared with those of the others. `comparing.ts` does it. */

/** How often the rows of one database are hashed, unless a caller waits. */
export const COMPARE_EVERY_MS = 24 * 60 * 60_000
const QUIET_AFTER_START_MS = 10 * 60_000
/** The attempts to hash the rows at one index. If the last one fails with an error, more follow at the longer pause. */
export const HASHING = { triesMax: 3, againMs: 2_000, afterFailureMs: 60 * 60_000 } as const

/**
 * The initial `hashedMs` of a replica that sleeps when its node starts. It makes a comparison due soon, because the node may
 * never run for a whole day. The delay of `QUIET_AFTER_START_MS` keeps a start from hashing all sleeping replicas at once.
 */
export const hashedMsAtStart = (nowMs: number): number => nowMs + QUIET_AFTER_START_MS - COMPARE_EVERY_MS

/** Whether the rows of the replica were hashed within a day. */
export const wasComparedToday = ({ replica, nowMs }: ReconcileContext): boolean =>
  nowMs < replica.hashedMs + COMPARE_EVERY_MS

/** Asks for a comparison now. Attempts that have failed begin again. */
export const wantComparison = (pass: ReconcileContext): void => {
  const { hashing } = pass.integrity
  const hasFailed = hashing !== undefined && hashing.againMs !== NEVER && hashing.tries >= HASHING.triesMax
  pass.noteIntegrity({
    wantsComparison: true,
    ...(hasFailed && {
      hashing: { ...hashing, tries: 0, againMs: Math.min(hashing.againMs, pass.nowMs + HASHING.againMs) },
    }),
  })
}
