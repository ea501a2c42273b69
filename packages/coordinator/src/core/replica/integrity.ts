/** How far a node has come with verifying and comparing its replica, in one sleep or one awake period. */
export interface Integrity {
  /** Names that sleep or period. */
  readonly period: string
  /** When the host last answered a request to verify the files. */
  readonly verifiedMs?: number
  /** When the node may next verify them on its own. It is `NEVER` while the host is at work. */
  readonly verifyAtMs?: number
  /** The replica was started although it is damaged. */
  readonly startedDamaged?: boolean
  /** The replica has woken with files that nothing has verified (`hasEarlierFiles`). It gives no copy until a comparison has ended. */
  readonly wokeUnverified?: boolean
  /** An operator has asked to recover the database. */
  readonly isSurveyed?: boolean
  /** A caller or a copy waits for a comparison, so the daily limit does not apply. */
  readonly wantsComparison?: boolean
  /** The attempts to hash the content at one index. `againMs` is `NEVER` while the host is at work. */
  readonly hashing?: {
    readonly index: number
    readonly tries: number
    readonly sinceMs: number
    readonly againMs: number
  }
  /** Until when callers wait for the hashes of the other replicas. */
  readonly waitsUntilMs?: number
}

/** A caller whose replica has sound files, and who waits for its comparison with the others. */
export interface Verifier {
  readonly askId: string
  readonly period: string
  readonly isScrub: boolean
  readonly mended: string | undefined
}

/** What verifying a replica has shown. */
export interface Verification {
  /**
   * - `mended`: the host has repaired a file from the replica's own sound files
   * - `damaged`: the replica is replaced, unless no other replica is sound
   * - `differing`: the replicas differ, and no majority agrees
   * - `unknown`: the replica starts, stops or moves, or another node is silent
   */
  readonly verdict: 'sound' | 'mended' | 'damaged' | 'differing' | 'unknown'
  readonly finding?: string | undefined
  /** Whether its rows may go into a backup, an export or another database. */
  readonly mayCopy: boolean
}
